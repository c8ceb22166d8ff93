#include "node/app/web/clinic/unsaved.h"

#include <sodium.h>

#include "proto/base.h"

enum { FORMS_MAX = 256, MAC_CHARS = 2 * crypto_auth_BYTES };

/* The text is the token's id, the MAC in hex, and the user's name, which a shared token lacks.
 */
enum { MAC_AT = LIVE_TOKEN_ID_CHARS - 1, USER_AT = MAC_AT + MAC_CHARS };
struct author {
    char text[USER_AT + LIVE_USER_CHARS];
};

static struct author
author_of(const struct live_token *token, const char *user)
{
    char message[sizeof "huren typed form " + LIVE_USER_CHARS], hex[MAC_CHARS + 1];
    uint8_t mac[crypto_auth_BYTES];
    static_assert(sizeof token->hash.bytes == crypto_auth_KEYBYTES);
    snprintf(message, sizeof message, "huren typed form %.64s", user);
    (void)crypto_auth(mac, (const uint8_t *)message, strlen(message), token->hash.bytes);

    struct author author = {};
    snprintf(author.text, sizeof author.text, "%.8s%s%.64s", token->id,
             sodium_bin2hex(hex, sizeof hex, mac, sizeof mac), user);
    return author;
}

void
unsaved_put_author(struct page *page, const struct turn *turn)
{
    page_html(page, "<input type=hidden name=author value=\"%s\">",
              author_of(&turn->token, turn->session->user).text);
}

static bool
is_genuine(const struct site *site, const struct author *claimed)
{
    char id[LIVE_TOKEN_ID_CHARS];
    snprintf(id, sizeof id, "%.8s", claimed->text);
    const struct live_token *token =
        live_token_by_id(site->options.tokens(site->options.ctx), id);
    if (token == NULL || strlen(claimed->text) < USER_AT) {
        return false;
    }
    const struct author author = author_of(token, claimed->text + USER_AT);
    return sodium_memcmp(author.text, claimed->text, USER_AT) == 0;
}

void
unsaved_keep(struct turn *turn)
{
    struct site *site = turn->site;
    struct author author = {};
    if (strcmp(turn->q->path, UNSAVED_PATH) != 0 || turn_is_ticked(turn, "discard")) {
        return;
    }
    turn_field(turn, "author", author.text, sizeof author.text);
    if (!is_genuine(site, &author) || json_object_size(site->unsaved_forms) >= FORMS_MAX) {
        return;
    }

    site->unsaved_forms = site->unsaved_forms != NULL ? site->unsaved_forms : json_object();
    json_t *form = json_pack("{s:s%,s:I}", "body", turn->q->body.bytes, turn->q->body.count,
                             "at_s", (json_int_t)turn->q->now_s);
    turn->keeps_form = json_object_set_new(site->unsaved_forms, author.text, form) == 0;
}

void
unsaved_answer(struct turn *turn, void (*answer)(struct turn *turn))
{
    json_t *forms = turn->site->unsaved_forms;
    if (json_object_size(forms) == 0) {
        answer(turn);
        return;
    }

    const struct live_request *sent = turn->q;
    const struct author author = author_of(&turn->token, turn->session->user);
    json_auto_t *form = json_incref(json_object_get(forms, author.text));
    struct live_request request = *sent;
    if (form != NULL && !sent->post && strcmp(turn->path, "/today") == 0) {
        request.body = text_view(json_text(form, "body"));
    } else if (strcmp(turn->path, UNSAVED_PATH) == 0 && turn_is_ticked(turn, "unsaved")) {
        json_object_del(forms, author.text);
    }

    turn->q = &request;
    answer(turn);
    turn->q = sent;
}

void
unsaved_sweep(struct site *site, int64_t now_s)
{
    const char *author;
    json_t *form;
    void *next;
    json_object_foreach_safe(site->unsaved_forms, next, author, form)
    {
        if (now_s - json_number(form, "at_s") > LIVE_IDLE_S) {
            json_object_del(site->unsaved_forms, author);
        }
    }
}
