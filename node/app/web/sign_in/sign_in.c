#include "node/app/web/sign_in/sign_in.h"

#include "proto/base.h"

#include "node/app/web/sign_in/forms.h"

char *
sign_in_field(const struct turn *turn, const char *name, char *out, size_t cap)
{
    const struct view trimmed = text_trim(text_view(turn_field(turn, name, out, cap)));
    memmove(out, trimmed.bytes, trimmed.count);
    out[trimmed.count] = '\0';
    return out;
}

bool
sign_in_admit_member(struct turn *turn)
{
    const json_t *members = turn->token.member[0] == '\0' ? NULL : turn_members(turn);
    bool left = false;
    JSON_EACH (one, members) {
        left |= json_says(one, "institution", turn->token.member) && json_flag(one, "left");
    }
    if (!left) {
        return true;
    }

    if (turn->session != NULL) {
        live_session_end(turn->session);
        turn->session = NULL;
    }

    turn->token = (struct live_token){.role = LIVE_NOBODY};
    turn->refusal = N_("its clinic has left the network");
    return false;
}

void
sign_in_begin(struct turn *turn, enum live_sign_in how)
{
    turn->session = live_session_begin(&turn->site->sessions, &turn->token, turn->q->chance,
                                       turn->q->now_s);
    turn->session->how = how;
    snprintf(turn->session->user, sizeof turn->session->user, "%s",
             turn->token.role == LIVE_INTEGRATION ? "" : turn->token.name);
    turn_remember(turn);
}

/* Chromium keeps even a no-store page for its Back button, until a cookie changes. */
static void
delete_cookie(struct turn *turn)
{
    char name[TURN_COOKIE_CHARS];
    turn_cookie(turn, name);
    turn_set_cookie(turn, name, "", "", "Max-Age=0; HttpOnly; SameSite=Lax");
}

void
sign_in_end(struct turn *turn)
{
    if (!turn->session->launched) {
        delete_cookie(turn);
    }
    live_session_end(turn->session);
    turn->session = NULL;
    turn_go(turn, "/");
}

void
sign_in_by_token(struct turn *turn)
{
    turn->act = "/login";
    char text[LIVE_TOKEN_CHARS + 8], user[LIVE_USER_CHARS];
    const bool is_valid = gate_text(turn, sign_in_field(turn, "token", text, sizeof text)) &&
                          sign_in_admit_member(turn);
    sodium_memzero(text, sizeof text);
    if (!is_valid) {
        turn->a->status = 401;
        forms_sign_in(turn,
                      turn->expired
                          ? _("This token has expired. Ask the IT department for a new one.")
                          : _("This token is not valid, or was revoked."),
                      NULL);
        return;
    }

    sign_in_begin(turn, SIGNED_IN_BY_TOKEN);
    if (!turn->token.bound && sign_in_field(turn, "user", user, sizeof user)[0] != '\0') {
        snprintf(turn->session->user, sizeof turn->session->user, "%s", user);
    }
    turn_go(turn, "/");
}

bool
sign_in_hashes(const struct live_request *request)
{
    return request->post && (strcmp(request->path, "/login/password") == 0 ||
                             strcmp(request->path, "/login/invitation") == 0);
}

bool
sign_in_is_posted(const struct live_request *request)
{
    return sign_in_hashes(request) || (request->post && strcmp(request->path, "/login") == 0);
}

/* ---- single sign-on through a proxy ---- */

static bool
names_user(const struct live_request *request)
{
    return request->proxy_user != NULL && request->proxy_user[0] != '\0';
}

/* The account is searched for only in the institution that the proxy's token belongs to. */
const struct live_token *
sign_in_proxied_account(struct turn *turn)
{
    const struct site_options *options = &turn->site->options;
    char member[sizeof turn->token.member];
    if (!names_user(turn->q) || !gate_proxy(turn, member)) {
        return NULL;
    }
    return account_by_name(gate_accounts(turn)->rows, options->tokens(options->ctx), member,
                           turn->q->proxy_user);
}

/* Say what became of a form that was sent without a session, or return NULL. */
static const char *
loss_of(const struct turn *turn)
{
    if (turn->keeps_form) {
        return _(
            "Your session had ended, so nothing was saved. Sign in within half an hour, and "
            "open \"Today's reports\": the form there has what you typed.");
    }
    if (turn->q->post && strcmp(turn->q->path, "/logout") != 0) {
        return _("Your session had ended, so nothing was saved. Sign in, and enter it again.");
    }
    return NULL;
}

bool
sign_in_by_proxy(struct turn *turn)
{
    if (!names_user(turn->q)) {
        if (turn->session_id[0] != '\0') { /* The cookie names a session that has ended. */
            delete_cookie(turn);
        }

        /* The first page gets status 200, because browsers would report a 401 as an error. */
        turn->a->status = strcmp(turn->q->path, "/") == 0 ? 200 : 401;
        forms_sign_in(turn, loss_of(turn), NULL);
        return false;
    }

    const struct live_token *account = sign_in_proxied_account(turn);
    const struct live_token named = account == NULL ? turn->token : *account;
    turn->act = "/login/proxy";
    if (account == NULL || !gate_id(turn, named.id) || !sign_in_admit_member(turn)) {
        turn->refusal =
            turn->refusal != NULL ? turn->refusal : N_("its proxy names no account");
        turn_say(turn, 403,
                 _("Single sign-on failed: you have no valid account here, or the proxy has no "
                   "valid token. Ask the IT department."));
        return false;
    }

    sign_in_begin(turn, SIGNED_IN_BY_PROXY);
    return true;
}

bool
sign_in_holds(struct turn *turn, const struct live_session *session)
{
    if (session->how == SIGNED_IN_BY_PROXY || names_user(turn->q)) {
        const struct live_token *account = sign_in_proxied_account(turn);
        return account != NULL && strcmp(account->id, session->token) == 0;
    }
    const struct accounts *all = gate_accounts(turn);
    const bool is_person = (session->roles & LIVE_SYSTEM_ROLES) == 0;
    if (all->level == LEVEL_3 && is_person && session->how != SIGNED_IN_BY_CODE) {
        return false;
    }
    return session->how == SIGNED_IN_BY_TOKEN ||
           json_says(json_object_get(all->rows, session->token), "credential",
                     session->credential);
}
