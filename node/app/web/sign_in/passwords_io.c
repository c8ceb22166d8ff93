#include "node/app/web/sign_in/passwords.h"

#include "crypto/totp.h"
#include "node/app/web/sign_in/forms.h"
#include "node/app/web/sign_in/sign_in.h"
#include "node/core/events/event.h"
#include "node/core/tokens/account_io.h"
#include "node/core/tokens/password.h"

enum { FAILURES_MAX = 5, CODE_CHARS = 16, DRIFT_S = 900 };

/* A sign-in attempt.  It holds copies of the form and the account, because other requests run
 * while a password is hashed. */
struct attempt {
    char password[SIGN_IN_BODY_BYTES], fresh[SIGN_IN_BODY_BYTES], again[SIGN_IN_BODY_BYTES],
        code[CODE_CHARS];
    struct live_token token;
    char credential[ACCOUNT_CREDENTIAL_CHARS], hash[PASSWORD_HASH_CHARS];
    char secret[TOTP_SECRET_CHARS];
    enum account_level level;
    int64_t now_s, since_s;
    int64_t step; /* the TOTP time step of the code, or 0 if the code is missing or wrong */
    bool changes; /* The form has a new password. */
    bool enrols;  /* The account has no authenticator yet, so `secret` comes from the form. */
    bool matches;
    bool was_locked; /* The file of locked accounts already lists this account. */
    bool is_last;    /* If this attempt fails, it locks the account. */
    bool is_reused;  /* The authenticator's code was used before. */
    bool sets_level; /* This sign-in activates the pending security level 3. */
    enum status saved;
    char error[FILE_ERROR_CHARS];
};

/* `token` is NULL if there is no such account. */
static void
read_attempt(struct turn *turn, const struct accounts *all, const struct live_token *token,
             struct attempt *attempt)
{
    *attempt = (struct attempt){.level = all->level, .now_s = turn->q->now_s};
    if (token != NULL) {
        attempt->token = *token;
        memcpy(turn->shown, token->id, sizeof turn->shown);
    }

    const json_t *row = json_object_get(all->rows, attempt->token.id);
    snprintf(attempt->credential, sizeof attempt->credential, "%s",
             json_text(row, "credential"));
    snprintf(attempt->hash, sizeof attempt->hash, "%s", json_text(row, "password"));
    snprintf(attempt->secret, sizeof attempt->secret, "%s", json_text(row, "secret"));
    attempt->since_s = json_number(row, "since");
    turn_field(turn, "password", attempt->password, sizeof attempt->password);
    turn_field(turn, "again", attempt->again, sizeof attempt->again);
    attempt->changes =
        turn_field(turn, "new", attempt->fresh, sizeof attempt->fresh)[0] != '\0';
    if (attempt->level == LEVEL_2) {
        return;
    }

    char *blank = strchr(sign_in_field(turn, "code", attempt->code, sizeof attempt->code), ' ');
    if (blank != NULL) { /* Remove the blank, because apps show a code as "123 456". */
        memmove(blank, blank + 1, strlen(blank));
    }

    attempt->enrols =
        attempt->secret[0] == '\0' && (attempt->level == LEVEL_3 || attempt->code[0] != '\0');
    if (attempt->enrols) {
        turn_field(turn, "secret", attempt->secret, sizeof attempt->secret);
    }
    attempt->step = totp_step(attempt->secret, attempt->code, attempt->now_s);
}

/* Return a message about what the user must still correct or add in the form, or NULL. */
static const char *
find_lack(const struct attempt *attempt)
{
    const bool is_aged =
        attempt->level == LEVEL_3 && attempt->since_s <= attempt->now_s - ACCOUNT_PASSWORD_S;
    if (is_aged && !attempt->changes) {
        return _("Your password is 90 days old. Choose a new one.");
    }
    if (strcmp(attempt->fresh, attempt->again) != 0) {
        return _("The two new passwords differ.");
    }

    const char *fault =
        attempt->changes ? password_fault(attempt->fresh, attempt->token.name) : NULL;
    if (fault != NULL) {
        return fault;
    }
    if (attempt->changes && strcmp(attempt->fresh, attempt->password) == 0) {
        return _("The new password must differ from the present one.");
    }
    if (attempt->enrols && attempt->step == 0) {
        return _("Add the key below to your authenticator, and enter its code. If the code is "
                 "refused, check the clocks of the phone and the server.");
    }
    return NULL;
}

/* ---- steps that run without the site's lock ---- */

static void
check_password(const char *home, void *attempt)
{
    struct attempt *checked = attempt;
    json_auto_t *locks = accounts_locks(home, checked->now_s);
    checked->was_locked = account_is_locked(locks, checked->credential, checked->now_s);
    checked->matches = password_matches(checked->password, checked->hash);
}

/* Write the file of locked accounts after every failure, so that the response time does not
 * reveal which accounts exist. */
static void
save_failure(const char *home, void *attempt)
{
    struct attempt *failed = attempt;
    const bool locks = failed->is_last && !failed->was_locked;
    failed->saved =
        accounts_lock(home, locks ? failed->credential : "", failed->now_s, failed->error);
}

static enum status
replace_credential(json_t *rows, void *attempt)
{
    struct attempt *accepted = attempt;
    if (!json_says(json_object_get(rows, accepted->token.id), "credential",
                   accepted->credential)) {
        return STATUS_REFUSED; /* Another request has replaced the credential meanwhile. */
    }
    account_replace(rows, accepted->token.id,
                    json_pack("{s:s,s:s,s:I}", "password", accepted->hash, "secret",
                              accepted->secret, "since", (json_int_t)accepted->since_s));
    snprintf(accepted->credential, sizeof accepted->credential, "%s",
             json_text(json_object_get(rows, accepted->token.id), "credential"));
    return STATUS_OK;
}

static void
save_attempt(const char *home, void *attempt)
{
    struct attempt *accepted = attempt;
    const bool runs_node =
        (live_token_roles(&accepted->token) & ROUTE_FOR(LIVE_OPERATOR)) != 0 &&
        accepted->token.member[0] == '\0';
    if (accepted->changes) {
        accepted->since_s = accepted->now_s;
        accepted->saved =
            password_hash(accepted->fresh, accepted->hash) ? STATUS_OK : STATUS_NO_MEMORY;
    }
    if (accepted->step != 0) {
        THEN(accepted->saved,
             accounts_spend_code(home, accepted->token.id, accepted->step, accepted->error));
        accepted->is_reused = accepted->saved == STATUS_REFUSED;
    }
    if (accepted->changes || accepted->enrols) {
        THEN(accepted->saved,
             accounts_change(home, replace_credential, accepted, accepted->error));
    }

    accepted->sets_level = accepted->level == LEVEL_3_PENDING && runs_node &&
                           accepted->matches && accepted->step != 0;
    if (accepted->sets_level) {
        THEN(accepted->saved, accounts_set_level(home, LEVEL_3, accepted->error));
    }
}

/* ---- request handlers ---- */

/* Save the attempt's changes.  On failure, set an error response and return false; `refuse`
 * sets it if the code or credential was already used up. */
static bool
save(struct turn *turn, struct attempt *attempt, void (*refuse)(struct turn *, const char *))
{
    const struct site_options *options = &turn->site->options;
    options->unlocked(options->ctx, save_attempt, attempt);
    if (attempt->saved == STATUS_REFUSED) {
        refuse(turn, attempt->is_reused ? N_("its code was used before")
                                        : N_("another request has replaced its password"));
    } else if (attempt->saved != STATUS_OK) {
        options->log(options->ctx,
                     attempt->error[0] != '\0' ? attempt->error : status_text(attempt->saved));
        turn_say(turn, 503, _("Your account could not be saved. Tell the IT department."));
    }

    return attempt->saved == STATUS_OK;
}

/* An attempt counts as failed until it succeeds, so parallel guesses gain nothing.  The count
 * belongs to the credential, so a new invitation lifts a lock.  False: the account is locked.
 */
static bool
count_attempt(struct gate *gate, struct attempt *attempt)
{
    if (gate->attempts == NULL) {
        gate->attempts = json_object();
    }
    const json_t *last = json_object_get(gate->attempts, attempt->credential);
    const bool is_recent = llabs(attempt->now_s - json_number(last, "at")) < ACCOUNT_LOCK_S;
    const json_int_t count = is_recent ? json_number(last, "count") : 0;
    attempt->is_last = count + 1 == FAILURES_MAX;
    if (count < FAILURES_MAX) {
        json_object_set_new(
            gate->attempts, attempt->credential,
            json_pack("{s:I,s:I}", "count", count + 1, "at", (json_int_t)attempt->now_s));
    }
    return count < FAILURES_MAX;
}

/* Why the attempt fails, for the event log, or NULL. */
static const char *
find_refusal(const struct attempt *attempt, bool is_open)
{
    if (attempt->token.role == LIVE_NOBODY) {
        return N_("its staff number has no account, or a revoked one");
    }
    if (!is_open || attempt->was_locked) {
        return N_("its account is locked");
    }
    if (!attempt->matches) {
        return attempt->hash[0] == '\0' ? N_("its account has no password")
                                        : N_("its password is wrong");
    }

    const bool needs_code =
        !attempt->enrols && (attempt->level == LEVEL_3 || attempt->code[0] != '\0');
    if (!needs_code || attempt->step != 0) {
        return NULL;
    }

    for (int64_t drift_s = -DRIFT_S; drift_s <= DRIFT_S; drift_s += 60) {
        if (totp_step(attempt->secret, attempt->code, attempt->now_s + drift_s) != 0) {
            return drift_s > 0 ? N_("its code is early, so the server's clock may be slow")
                               : N_("its code is late, so the server's clock may be fast");
        }
    }
    return attempt->code[0] == '\0' ? N_("its code is missing") : N_("its code is wrong");
}

static void
record_level(struct turn *turn, const struct attempt *attempt)
{
    const struct site_options *options = &turn->site->options;
    json_auto_t *details = json_pack("{s:s}", "level", account_level_name(LEVEL_3));
    struct event event = {.act = "level set", .outcome = "done", .details = details};
    snprintf(event.user, sizeof event.user, "%s", attempt->token.name);
    snprintf(event.token, sizeof event.token, "%s", attempt->token.id);
    if (options->record != NULL) {
        options->record(options->ctx, &event);
    }
}

/* Refuse a sign-in.  The response is the same for every `reason`, so it does not reveal which
 * accounts exist. */
static void
refuse_password(struct turn *turn, const char *reason)
{
    turn->token = (struct live_token){.role = LIVE_NOBODY};
    turn->refusal = reason;
    turn->a->status = 401;
    if (turn_is_ticked(turn, "renewal")) {
        forms_renewal_again(
            turn, _("The password was not changed, because the current password or the code is "
                    "wrong. Five failures lock the account for ten minutes."));
        return;
    }
    forms_sign_in(
        turn,
        _("The staff number, password or code is wrong, or the account is locked. Five "
          "failures lock it for ten minutes. Each code works only once."),
        NULL);
}

static void
sign_in(struct turn *turn, struct attempt *attempt)
{
    const struct site_options *options = &turn->site->options;
    const bool is_open = count_attempt(&turn->site->gate, attempt);
    options->unlocked(options->ctx, check_password, attempt);
    if (attempt->was_locked) { /* Attempts during a lock do not prolong it. */
        json_object_del(turn->site->gate.attempts, attempt->credential);
    }

    const char *refusal = find_refusal(attempt, is_open);
    if (refusal != NULL) {
        refuse_password(turn, refusal);
        return;
    }
    if (!gate_id(turn, attempt->token.id) || !sign_in_admit_member(turn)) {
        turn->a->status = 401;
        forms_sign_in(turn, _("This account has expired. Ask the IT department to extend it."),
                      NULL);
        return;
    }

    if (attempt->changes || attempt->enrols) {
        turn->act = "/login/password/change";
    }

    const char *lack = find_lack(attempt);
    if (lack == NULL && !save(turn, attempt, refuse_password)) {
        return;
    }

    json_object_del(turn->site->gate.attempts, attempt->credential);
    if (lack != NULL) {
        turn->a->status = 422;
        forms_renewal(turn, &attempt->token, lack);
        return;
    }

    if (attempt->sets_level) {
        record_level(turn, attempt);
    }

    forms_remember_member(turn);
    sign_in_begin(turn, attempt->step != 0 ? SIGNED_IN_BY_CODE : SIGNED_IN_BY_PASSWORD);
    memcpy(turn->session->credential, attempt->credential, sizeof attempt->credential);
    turn->session->password_ends_s =
        attempt->level == LEVEL_3 ? attempt->since_s + ACCOUNT_PASSWORD_S : 0;
    turn_go(turn, attempt->changes && turn_is_ticked(turn, "renewal")
                      ? "/login/password/changed"
                      : "/");
}

static void
post_password(struct turn *turn)
{
    const struct site_options *options = &turn->site->options;
    char staff[2 * LIVE_TOKEN_NAME_CHARS], member[sizeof turn->token.member];
    struct attempt attempt;
    sign_in_field(turn, "user", staff, sizeof staff);
    if (live_form_value(turn->q->body, "member", 0, member, sizeof member) != NULL &&
        member[0] == '\0') {
        turn->a->status = 422;
        forms_sign_in(turn, _("Choose your institution."), NULL);
        return;
    }
    if (strcmp(turn_field(turn, "member", member, sizeof member), FORMS_HOST) == 0) {
        member[0] = '\0';
    }

    const struct accounts *all = gate_accounts(turn);
    read_attempt(turn, all,
                 account_by_name(all->rows, options->tokens(options->ctx), member, staff),
                 &attempt);
    sign_in(turn, &attempt);
    if (turn->a->status == 401) {
        options->unlocked(options->ctx, save_failure, &attempt);
        if (attempt.saved != STATUS_OK && attempt.is_last) {
            options->log(options->ctx, attempt.error);
        }
    }
    sodium_memzero(&attempt, sizeof attempt);
}

static void
refuse_invitation(struct turn *turn, const char *reason)
{
    turn->token = (struct live_token){.role = LIVE_NOBODY};
    turn->refusal = reason;
    turn->a->status = 401;
    forms_invitation(turn, NULL,
                     _("This invitation is mistyped, used or expired. Check it, or ask the IT "
                       "department for a new one."));
}

static void
post_invitation(struct turn *turn)
{
    char invitation[FORMS_INVITATION_CHARS];
    struct attempt attempt;
    turn_field(turn, "invitation", invitation, sizeof invitation);
    const struct accounts *all = gate_accounts(turn);
    const char *id = account_by_invitation(all->rows, invitation, turn->q->now_s);
    if (id == NULL || !gate_id(turn, id)) {
        refuse_invitation(turn, id == NULL ? N_("its invitation is not valid") : turn->refusal);
        return;
    }
    if (turn_is_ticked(turn, "next")) {
        turn->act = "/login/invitation/next";
        forms_invitation(turn, &turn->token, NULL);
        return;
    }

    read_attempt(turn, all, &turn->token, &attempt);
    attempt.changes = true;
    const char *lack = find_lack(&attempt);
    if (lack != NULL) {
        turn->a->status = 422;
        forms_invitation(turn, &attempt.token, lack);
    } else if (save(turn, &attempt, refuse_invitation)) {
        json_auto_t *done = json_sprintf(
            attempt.enrols ? _("Your password is set. Sign in as %s with the next code.")
                           : _("Your password is set. Sign in as %s."),
            attempt.token.name);
        forms_remember_member(turn);
        forms_sign_in(turn, NULL, json_string_value(done));
    }
    sodium_memzero(&attempt, sizeof attempt);
}

bool
passwords_answer(struct turn *turn)
{
    const bool post = turn->q->post;
    const bool invitation = strcmp(turn->q->path, "/login/invitation") == 0;
    const bool password = strcmp(turn->q->path, "/login/password") == 0;
    if (invitation && post) {
        turn->act = "/login/invitation";
        post_invitation(turn);
    } else if (invitation) {
        forms_invitation(turn, NULL, NULL);
    } else if (password && post) {
        turn->act = "/login/password";
        post_password(turn);
    } else if (password && turn->session != NULL && turn->session->credential[0] != '\0') {
        forms_renewal(turn, &turn->token, NULL);
    } else if (strcmp(turn->q->path, "/login/password/changed") == 0 && !post &&
               turn->session != NULL) {
        forms_renewed(turn);
    } else {
        return false;
    }
    return true;
}
