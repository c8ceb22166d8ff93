/* tokens/daemon/status.c: the access tokens that expire soon or have hit their patient limit,
 * and the department codes that callers sent and nobody has mapped. */
#include "proto/base.h"
#include <time.h>

#include "node/core/engine/parts.h"
#include "node/core/engine/warnings.h"
#include "node/core/home/home_io.h"
#include "node/core/tokens/account_io.h"
#include "node/core/tokens/changes_io.h"
#include "node/core/tokens/daemon/current.h"
#include "node/core/tokens/staff_number.h"
#include "node/core/tokens/token_io.h"
#include "proto/day.h"
#include "proto/json/json_set.h"

enum { PERSONS_NAMED_MAX = 20, HOUR_S = 3600, URGENT_S = 3 * DAY_S, EXPIRED_S = 7 * DAY_S };

static void
add(json_t *list, const struct live_token *token, const char *state, int64_t at_s)
{
    char at[CHARTER_TIME_CHARS], name[2 * LIVE_TOKEN_NAME_CHARS];
    charter_time_text(at_s, at);
    text_show(text_view(token->name), name, sizeof name);
    json_array_append_new(list, json_pack("{s:s,s:s,s:s,s:s,s:s}", "id", token->id, "role",
                                          live_role_name(token->role), "name", name, "state",
                                          state, "at", at));
}

static const char *
label_of(const struct live_token *token)
{
    return token->name[0] == '\0' ? live_role_name(token->role) : token->name;
}

/* The expiry of a hospital system's token is urgent, because that system's look-ups then
 * stop. */
static void
warn_of_expiry(json_t *status, const struct live_token *token, int64_t left_s)
{
    char command[WARNING_COMMAND_CHARS], at[CHARTER_TIME_CHARS];
    const bool urgent = token->role == LIVE_INTEGRATION && left_s < URGENT_S;
    snprintf(command, sizeof command, "huren token set %s --expires DATE", token->id);
    charter_time_text(token->expires_s, at);
    const struct warning warning = {urgent ? WARNING_NOW : WARNING_SOON, "token_expiry",
                                    .about = token->id, .command = command};
    if (left_s > 0) {
        warning_raise(
            status, ENDS_ON("/tokens"), warning,
            _("The token %s (%s) expires on %.10s. Extend it, or replace and revoke it."),
            token->id, label_of(token), at);
    } else {
        warning_raise(
            status, ENDS_ON("/tokens"), warning,
            _("The token %s (%s) expired on %.10s and is refused. Extend it, or revoke it."),
            token->id, label_of(token), at);
    }
}

static void
warn_of_limit(json_t *status, struct ending ending, const struct live_token *token,
              int64_t limited_s, int64_t now_s)
{
    char command[WARNING_COMMAND_CHARS];
    snprintf(command, sizeof command, "huren token set %s --patients N", token->id);
    const struct warning warning = {now_s - limited_s < HOUR_S ? WARNING_NOW : WARNING_SOON,
                                    "token_limit", .about = token->id, .since_s = limited_s,
                                    .command = command};
    warning_raise(
        status, ending, warning,
        _("The token %s (%s) asked for more different patients in an hour than it may, and was "
          "refused. Revoke it if it is misused; otherwise raise its limit."),
        token->id, label_of(token));
}

/* Warn about a token that expires soon or has expired.  A short-lived token is announced only
 * in the last quarter of its life.  An expired one is reported for a week, or for longer if a
 * caller has presented it since.  Returns false if a person's token is omitted because the list
 * is full, as when a whole staff expires on one day. */
static bool
add_expiry(json_t *status, json_t *list, const struct live_token *token,
           const struct usage *usage, int64_t now_s)
{
    if (token->revoked_s != 0 || token->expires_s == 0) {
        return true;
    }

    const int64_t left_s = token->expires_s - now_s;
    const bool near = live_token_ends_soon(token, now_s);
    const bool forgotten =
        left_s <= -EXPIRED_S && usage_of(usage, token->id).used_s < token->expires_s;
    const bool of_system = !live_token_is_personal(token);
    if (!near || forgotten) {
        return true;
    }
    if (!of_system && json_array_size(list) >= PERSONS_NAMED_MAX) {
        return false;
    }

    add(list, token, left_s > 0 ? "expiring" : "expired", token->expires_s);
    warn_of_expiry(status, token, left_s);
    return true;
}

static bool
was_raised_since(const char *home, const struct live_token *token, int64_t limited_s)
{
    json_auto_t *changes = token_changes_read(home);
    json_int_t limit = 0; /* the one that the token hit */
    JSON_EACH (change, changes) {
        const bool is_earlier = limit == 0 || json_number(change, "at") < limited_s;
        if (json_says(change, "id", token->id) && is_earlier) {
            limit = json_number(change, "patients");
        }
    }
    return limit != 0 && live_token_patients(token) > limit;
}

/* Warn about a token that hit its patient limit within the last day, unless it has been revoked
 * or given a higher one.  An ID that is not in HOME/tokens is taken for a JWT client. */
static void
add_limit(json_t *status, json_t *list, const char *home, const struct live_tokens *tokens,
          const struct token_use *use, int64_t now_s)
{
    if (now_s - use->limited_s >= DAY_S) {
        return;
    }
    struct live_token client = {.role = LIVE_INTEGRATION, .name = "JWT"};
    const struct live_token *token = live_token_by_id(tokens, use->id);
    snprintf(client.id, sizeof client.id, "%s", use->id);
    if (token == NULL) {
        add(list, &client, "limited", use->limited_s);
        warn_of_limit(status, ENDS_BY_ITSELF, &client, use->limited_s, now_s);
    } else if (token->revoked_s == 0 && !was_raised_since(home, token, use->limited_s)) {
        add(list, token, "limited", use->limited_s);
        warn_of_limit(status, ENDS_ON("/todo/limits"), token, use->limited_s, now_s);
    }
}

enum { CODES_CHARS = USAGE_CODES_MAX * (USAGE_CODE_CHARS + 2) };

/* Add the codes to `status` as the array `name`, and join them with commas in `text`.  Returns
 * false, adding nothing, if there are none. */
static bool
set_codes(json_t *status, const char *name, const struct usage_codes *list,
          char text[CODES_CHARS])
{
    json_t *codes = json_array();
    for (size_t i = 0, used = 0; i < list->count; i++) {
        json_array_append_new(codes, json_string(list->at[i]));
        used += (size_t)snprintf(text + used, CODES_CHARS - used, "%s%s", i == 0 ? "" : ", ",
                                 list->at[i]);
    }
    json_set_if_any(status, name, codes);
    return list->count > 0;
}

static void
add_unknown_codes(json_t *status, const struct usage *usage)
{
    char codes[CODES_CHARS];
    if (set_codes(status, "unmapped_departments", &usage->departments, codes)) {
        warning_raise(
            status, ENDS_ON("/todo/departments"),
            (struct warning){WARNING_SOON, "departments", .command = "huren help launch"},
            _("Calls were logged without a department, because departments.csv lacks these "
              "codes or cannot be read: %s"),
            codes);
    }
    if (set_codes(status, "unknown_orders", &usage->orders, codes)) {
        warning_raise(status, ENDS_ON("/dictionary"),
                      (struct warning){WARNING_WATCH, "order_names",
                                       .command = "huren map NAME ITEM --system order",
                                       .advice = true},
                      _("These orders were not understood, or are panels whose tests you must "
                        "list on the page Order dictionary: %s"),
                      codes);
    }
}

static void
warn_of_accounts(json_t *status, const struct accounts *all)
{
    if (all->rows == NULL) {
        warning_raise(status, ENDS_IN_SHELL,
                      (struct warning){WARNING_NOW, "tokens", .about = ACCOUNTS_FILE,
                                       .command = "huren help accounts"},
                      _("The file of accounts cannot be read, so no password works. Restore "
                        "it, or move it away and invite everybody again."));
    }
    if (all->level == LEVEL_3_PENDING) {
        warning_raise(
            status, ENDS_BY_ITSELF,
            (struct warning){WARNING_SOON, "tokens", .about = "level",
                             .command = "huren token level"},
            _("Level 3 is not in effect, because no operator has signed in with a code yet."));
    }
}

static void
warn_of_locks(json_t *status, const char *home, const struct live_tokens *tokens, int64_t now_s)
{
    const json_t *rows = accounts_current(home)->rows;
    json_auto_t *locks = accounts_locks(home, now_s);
    size_t named = 0;
    for (size_t i = 0; i < tokens->count && named < PERSONS_NAMED_MAX; i++) {
        const struct live_token *token = &tokens->at[i];
        const char *credential = json_text(json_object_get(rows, token->id), "credential");
        if (token->revoked_s == 0 && account_was_locked_twice(locks, credential)) {
            named++;
            warning_raise(
                status, ENDS_BY_NOTED,
                (struct warning){WARNING_SOON, "account_locks", .about = token->id,
                                 .since_s = json_number(locks, credential),
                                 .details = "/tokens", .command = "huren token list"},
                _("The account %s was locked more than once within a day. Ask its holder "
                  "whether it was she; the event log has the reasons and the addresses."),
                token->name);
        }
    }
}

/* Earlier releases let staff numbers differ only in case or width.  Such accounts still work
 * under their exact spelling. */
static void
warn_of_namesakes(json_t *status, const json_t *accounts, const struct live_tokens *tokens)
{
    json_auto_t *names = json_object();
    size_t named = 0;
    for (size_t i = 0; i < tokens->count && named < PERSONS_NAMED_MAX; i++) {
        const struct live_token *token = &tokens->at[i];
        if (token->revoked_s != 0 || json_object_get(accounts, token->id) == NULL) {
            continue;
        }

        const struct staff_key key = staff_key_of(token->name);
        json_t *of_member = json_object_in(names, token->member);
        if (json_has_text(of_member, key.text)) {
            named++;
            warning_raise(
                status, ENDS_ON("/tokens"),
                (struct warning){WARNING_SOON, "account_names", .about = token->id,
                                 .command = "huren token list", .advice = true},
                _("The accounts %s and %s have the same staff number, apart from case or "
                  "width. Revoke one. If they are two people, invite one under another "
                  "number."),
                json_text(of_member, key.text), token->name);
        }
        json_set_text(of_member, key.text, token->name);
    }
}

static void
on_status(const struct engine *engine, json_t *status)
{
    const struct live_tokens *current = tokens_current(engine->path);
    const struct live_tokens tokens = current == NULL ? (struct live_tokens){0} : *current;
    size_t unnamed = 0;
    static struct usage usage;
    static struct file_seen usage_seen;
    char path[HOME_IO_PATH_CHARS];
    const int64_t now_s = (int64_t)time(NULL);
    json_t *list = json_array();
    if (current == NULL) {
        add(list, &(struct live_token){.role = LIVE_NOBODY}, "unreadable", now_s);
        warning_raise(status, ENDS_IN_SHELL,
                      (struct warning){WARNING_NOW, "tokens", .command = "huren token list"},
                      _("The file of access tokens cannot be read, so nobody can sign in."));
    }
    if (home_io_path(engine->path, "http-usage", path) == STATUS_OK &&
        file_changed(path, &usage_seen)) {
        usage_load(engine->path, &usage);
    }

    for (size_t i = 0; i < tokens.count; i++) {
        unnamed += !add_expiry(status, list, &tokens.at[i], &usage, now_s);
    }

    if (unnamed > 0) {
        warning_raise(status, ENDS_ON("/tokens"),
                      (struct warning){WARNING_SOON, "token_expiry", .about = "others",
                                       .command = "huren token list"},
                      _("%zu more tokens expire soon or have expired."), unnamed);
    }

    for (size_t i = 0; i < usage.token_count; i++) {
        add_limit(status, list, engine->path, &tokens, &usage.tokens[i], now_s);
    }

    json_set_if_any(status, "tokens", list);
    add_unknown_codes(status, &usage);
    warn_of_accounts(status, accounts_current(engine->path));
    warn_of_locks(status, engine->path, &tokens, now_s);
    warn_of_namesakes(status, accounts_current(engine->path)->rows, &tokens);
}

const struct part engine_tokens_part = {.status = on_status};
