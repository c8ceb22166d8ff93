#include "node/app/web/sign_in/forms.h"

#include <ctype.h>

#include "crypto/totp.h"
#include "node/app/web/root_offer.h"
#include "node/core/tokens/password.h"
#include "node/exchange/paper/qr.h"
#include "proto/encoding/percent.h"

static void
begin_page(struct turn *turn, struct page *page, const char *title, const char *alert)
{
    turn_begin(turn, page, title);
    if (alert != NULL) {
        page_html(page, "<p class=alert role=alert>%s</p>", alert);
    }
}

static void
begin_form(struct page *page, const char *action)
{
    page_html(page, "<form class=\"card in form narrow\" method=post action=%s>", action);
}

static void
put_password(struct page *page, const char *label, const char *name, bool required)
{
    page_html(page, "<label>%s<input name=%s type=password autocomplete=off%s></label>", label,
              name, required ? " required" : "");
}

/* Write the field for the authenticator's code.  Show the server's time too, since the user
 * cannot otherwise tell that its clock has drifted. */
static void
put_code(const struct turn *turn, struct page *page, const char *label)
{
    char now[CHARTER_TIME_CHARS];
    charter_time_text(turn->q->now_s, now);
    now[strlen("YYYY-MM-DD")] = ' ';
    now[strlen("YYYY-MM-DD hh:mm:ss")] = '\0';
    page_html(
        page,
        "<label>%s<input name=code inputmode=numeric autocomplete=off></label><p class=note>",
        label);
    page_html(page,
              _("The server's time was %s (Beijing) when this page opened. If it is half a "
                "minute off, codes fail: tell the IT department."),
              now);
    page_html(page, "</p>");
}

static const char *
choice_of(const char *member)
{
    return member[0] == '\0' ? FORMS_HOST : member;
}

void
forms_remember_member(struct turn *turn)
{
    turn_set_cookie(turn, "works_for", choice_of(turn->token.member), "",
                    "Max-Age=31536000; HttpOnly; SameSite=Lax");
    memcpy(turn->a->second_cookie, turn->a->cookie, sizeof turn->a->second_cookie);
    turn->a->cookie[0] = '\0';
}

/* Let the user choose her institution, because staff numbers are unique only within one.  There
 * is no default, since her failures would lock whoever has her number there. */
static void
put_institutions(struct turn *turn, struct page *page)
{
    const json_t *members = turn_members(turn);
    char chosen[sizeof turn->token.member];
    if (json_array_size(members) < 2) {
        return;
    }
    if (turn->token.role != LIVE_NOBODY) {
        snprintf(chosen, sizeof chosen, "%s", choice_of(turn->token.member));
    } else if (turn_field(turn, "member", chosen, sizeof chosen)[0] == '\0') {
        live_cookie_value(turn->q->cookie, "works_for", chosen, sizeof chosen);
    }

    page_html(page, "<label>%s<select name=member required><option value=\"\">%s",
              _("Works for"), _("Choose your institution."));
    JSON_EACH (one, members) {
        const char *code = one_at == 0 ? FORMS_HOST : json_text(one, "institution");
        html_option(page, code, json_text(one, "name"), chosen);
    }
    page_html(page, "</select></label>");
}

/* Where people have accounts, few use a token, so its form is folded until one is tried. */
static void
put_token_form(const struct turn *turn, struct page *page, bool has_accounts)
{
    const bool was_tried = turn->q->post && strcmp(turn->q->path, "/login") == 0;
    if (has_accounts) {
        page_html(page, "<details%s><summary>%s</summary>", was_tried ? " open" : "",
                  _("Sign in with a token"));
    }
    page_html(page,
              "<form class=\"card fields\" method=post action=/login><label>%s<input "
              "name=token type=password required%s autocomplete=off></label><label>%s<input "
              "name=user maxlength=21 autocomplete=off></label><button%s>%s</button></form>",
              _("Token"), has_accounts ? "" : " autofocus",
              _("Staff number, if colleagues use the same token"),
              has_accounts ? "" : " class=main", _("Sign in"));
    page_markup(page, has_accounts ? "</details>" : "");
}

void
forms_sign_in(struct turn *turn, const char *alert, const char *done)
{
    const enum account_level level = gate_accounts(turn)->level;
    const bool has_accounts = json_object_size(gate_accounts(turn)->rows) > 0;
    struct page page = {0};
    begin_page(turn, &page, _("Sign in"), alert);
    if (done != NULL) {
        page_html(&page, "<p class=done role=status>%s</p>", done);
    }
    if (has_accounts) {
        begin_form(&page, "/login/password");
        put_institutions(turn, &page);
        page_html(&page,
                  "<label>%s<input name=user required autofocus autocomplete=off></label>",
                  _("Staff number"));
        put_password(&page, _("Password"), "password", true);
        if (level != LEVEL_2) {
            put_code(turn, &page, _("Code from your authenticator, if you have one"));
        }
        page_html(&page,
                  "<button class=main>%s</button> <a href=/login/invitation>%s</a></form>",
                  _("Sign in"), _("I have an invitation"));
    }
    if (level != LEVEL_3) {
        put_token_form(turn, &page, has_accounts);
    }

    page_html(
        &page, "<p class=note>%s</p>",
        _("Physicians open this page from the order in the hospital's system. If you need "
          "an account or have forgotten your password, ask the IT department for an "
          "invitation."));
    root_offer(turn, &page);
    turn_page(turn, &page);
}

/* Write the TOTP secret as a hidden field.  A redisplayed form keeps its secret, which the user
 * may have scanned already. */
static void
put_secret(const struct turn *turn, struct page *page, char secret[TOTP_SECRET_CHARS])
{
    if (turn_field(turn, "secret", secret, TOTP_SECRET_CHARS)[0] == '\0') {
        totp_make_secret(turn->q->chance + LIVE_CHANCE_BYTES / 2, secret);
    }
    page_html(page, "<input type=hidden name=secret value=\"%s\">", secret);
}

static void
put_encoded(struct page *uri, const char *before, const char *text)
{
    page_markup(uri, before);
    percent_put(uri, text_view(text), "");
}

/* Write the QR code that sets up an authenticator app.  Its label names both the institution
 * and the person, because some apps overwrite an entry of the same name. */
static void
put_authenticator(struct turn *turn, struct page *page, const struct live_token *account)
{
    char secret[TOTP_SECRET_CHARS];
    struct page uri = {0};
    struct qr qr;
    (void)turn_members(turn);
    put_secret(turn, page, secret);
    put_encoded(&uri, "otpauth://totp/", turn_member_name(turn, account->member));
    put_encoded(&uri, ":", account->name);
    put_encoded(&uri, "?secret=", secret);
    put_encoded(&uri, "&issuer=", turn_member_name(turn, account->member));
    char *link = page_take(&uri);
    char *svg = qr_make_link(link, &qr) == STATUS_OK ? qr_svg(&qr) : NULL;
    free(link);
    page_html(page, "<p>%s <code>%s</code></p>",
              _("Scan this with an authenticator app, or type this key into it:"), secret);
    page_html(page, "<p class=authenticator>");
    page_markup(page, svg == NULL ? "" : svg);
    page_html(page, "</p>");
    free(svg);
    qr_free(&qr);
}

/* `enrols` is the account that gets an authenticator, or NULL. */
static void
end_with_new_password(struct turn *turn, struct page *page, bool required,
                      const struct live_token *enrols)
{
    put_password(page,
                 required ? _("New password") : _("New password, if you want to change it"),
                 "new", required);
    put_password(page, _("New password again"), "again", required);
    page_html(page, "<p class=note>%s</p>", password_rule());
    if (gate_accounts(turn)->level != LEVEL_2) {
        if (enrols != NULL) {
            put_authenticator(turn, page, enrols);
        }
        put_code(turn, page, _("Code from your authenticator"));
    }
    page_html(page, "<button class=main>%s</button></form>", _("Save"));
    turn_page(turn, page);
}

void
forms_invitation(struct turn *turn, const struct live_token *account, const char *alert)
{
    char typed[FORMS_INVITATION_CHARS], secret[TOTP_SECRET_CHARS];
    struct page page = {0};
    begin_page(turn, &page, _("Set your password"), alert);
    begin_form(&page, "/login/invitation");
    page_html(&page,
              "<label>%s<input name=invitation value=\"%s\" required%s "
              "autocomplete=off></label>",
              _("Invitation code"), turn_field(turn, "invitation", typed, sizeof typed),
              account == NULL ? " autofocus" : "");
    if (account != NULL || gate_accounts(turn)->level == LEVEL_2) {
        end_with_new_password(turn, &page, true, account);
        return;
    }

    /* The secret's QR code is drawn in the next step, once the account is known. */
    put_secret(turn, &page, secret);
    page_html(&page, "<button class=main name=next value=1>%s</button></form>",
              _("Go on to the password"));
    turn_page(turn, &page);
}

static void
show_renewal(struct turn *turn, const struct live_token *account, bool enrols,
             const char *alert)
{
    struct page page = {0};
    begin_page(turn, &page, _("Change your password"), alert);
    begin_form(&page, "/login/password");
    page_html(&page,
              "<input type=hidden name=user value=\"%s\"><input type=hidden name=member "
              "value=\"%s\"><input type=hidden name=renewal value=1>",
              account->name, choice_of(account->member));
    put_password(&page, _("Current password"), "password", true);
    end_with_new_password(turn, &page, !enrols, enrols ? account : NULL);
}

void
forms_renewal(struct turn *turn, const struct live_token *account, const char *alert)
{
    const struct accounts *all = gate_accounts(turn);
    const bool enrols = all->level != LEVEL_2 &&
                        !json_has_text(json_object_get(all->rows, account->id), "secret");
    show_renewal(turn, account, enrols, alert);
}

void
forms_renewal_again(struct turn *turn, const char *alert)
{
    struct live_token typed = {0};
    turn_field(turn, "user", typed.name, sizeof typed.name);
    if (strcmp(turn_field(turn, "member", typed.member, sizeof typed.member), FORMS_HOST) ==
        0) {
        typed.member[0] = '\0';
    }
    show_renewal(turn, &typed, turn_is_ticked(turn, "secret"), alert);
}

void
forms_renewed(struct turn *turn)
{
    struct page page = {0};
    turn_begin(turn, &page, _("Change your password"));
    page_html(&page, "<p class=done role=status>%s</p><p><a href=/>%s</a></p>",
              _("Your password is changed, and your other sessions have ended."),
              _("Go to the first page"));
    turn_page(turn, &page);
}
