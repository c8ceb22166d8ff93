/* commands/token.c: huren token: who may use the pages and calls of this node. */
#include <errno.h>
#include <fcntl.h>
#include <sodium.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <time.h>
#include <unistd.h>

#include "node/charter/charter.h"
#include "node/commands/actor.h"
#include "node/commands/cli.h"
#include "node/commands/own_members.h"
#include "node/commands/services.h"
#include "node/commands/tokens.h"
#include "node/home/home_io.h"
#include "node/tokens/changes_io.h"
#include "proto/civil.h"
#include "proto/json/json_printable.h"
#include "proto/text.h"
#include "proto/words.h"

enum { DAY_S = 86400, DAYS_MAX = 36500 };

/* Nobody else changes the tokens until the result is closed: a token that is revoked while
 * another is made must stay revoked.  -1: an error was written. */
static int
lock(struct cli *cli)
{
    int home = open(cli->home, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    if (home >= 0 && flock(home, LOCK_EX) == 0) {
        return home;
    }
    cli_error(cli, CLI_TROUBLE, "%s: %s", cli->home, _(strerror(errno)));
    if (home >= 0) {
        (void)close(home);
    }
    return -1;
}

static bool
load(struct cli *cli, struct live_tokens *tokens)
{
    char error[FILE_ERROR_CHARS];
    if (!home_io_is_home(cli->home)) {
        cli_error(
            cli, CLI_TROUBLE,
            "%s is no huren data directory; create one with huren join or huren network create",
            cli->home);
        return false;
    }
    if (!tokens_load(cli->home, tokens, error)) {
        cli_error(cli, CLI_TROUBLE, "%s", error);
        return false;
    }
    return true;
}

static bool
save(struct cli *cli, const struct live_tokens *tokens)
{
    char path[HOME_IO_PATH_CHARS], error[FILE_ERROR_CHARS], *text;
    size_t count;
    enum status st = live_tokens_write(tokens, &text, &count);
    if (st == STATUS_OK && home_io_path(cli->home, "tokens", path) == STATUS_OK) {
        st = file_write(path, (struct view){(uint8_t *)text, count}, 0600, true, error);
    } else {
        snprintf(error, sizeof error, "%s", _(status_text(st)));
    }
    free(text);
    if (st != STATUS_OK) {
        cli_error(cli, CLI_TROUBLE, "%s", error);
    }
    return st == STATUS_OK;
}

/* Log a change of a token before it takes effect.  False: an error was written. */
static bool
log_change(struct cli *cli, const char *what, const struct live_token *t, const char *person)
{
    char roles[LIVE_ROLES_CHARS];
    json_auto_t *change = json_pack(
        "{s:I,s:s,s:o,s:s,s:s,s:s,s:s,s:b,s:I,s:I}", "at", (json_int_t)time(NULL), "what", what,
        "by", actor_name(cli, person), "by_token", cli->token == NULL ? "" : cli->token->id,
        "id", t->id, "role", live_token_role_names(t, roles), "name", t->name, "bound",
        t->bound, "expires", (json_int_t)t->expires_s, "patients",
        (json_int_t)live_token_patients(t));
    if (t->member[0] != '\0') {
        json_set_text(change, "member", t->member);
    }
    if (change == NULL || !token_changes_append(cli->home, change)) {
        cli_error(cli, CLI_TROUBLE, "the change could not be written to %s/token-log: %s",
                  cli->home, _(strerror(change == NULL ? EINVAL : errno)));
        return false;
    }
    return true;
}

static bool
may_bind(struct cli *cli, const struct live_token *t, const char *name)
{
    const bool of_system = t->role == LIVE_INTEGRATION || t->role == LIVE_SOURCE;
    if (of_system || text_trim(text_view(name)).count == 0) {
        cli_error(cli, CLI_TROUBLE, "only a person's token with a name can be bound");
        return false;
    }
    return true;
}

/* The host manages all tokens, and a clinic its own. */
static bool
is_managed(const struct cli *cli, const char *member)
{
    return cli->member[0] == '\0' || strcmp(cli->member, member) == 0;
}

/* ---- creating ---- */

/* Store a new token with the role, name and limits of *t, and fill in the rest of *t. */
static bool
issue(struct cli *cli, const char *name, const char *person, char text[LIVE_TOKEN_CHARS],
      struct live_token *t)
{
    static struct live_tokens tokens;
    const struct live_token wanted = *t;
    uint8_t chance[16];
    name = name == NULL ? "" : name;
    if (strlen(name) >= LIVE_TOKEN_NAME_CHARS || strchr(name, '\n') != NULL ||
        !text_is_utf8(text_view(name), NULL)) {
        cli_error(cli, CLI_TROUBLE, "the name is one line of at most 63 bytes of UTF-8");
        return false;
    }
    if (t->bound && !may_bind(cli, t, name)) {
        return false;
    }
    int held = lock(cli);
    if (held < 0) {
        return false;
    }
    bool good = load(cli, &tokens);
    if (good && tokens.count == LIVE_TOKENS_MAX) {
        cli_error(
            cli, CLI_TROUBLE,
            "this node has reached its limit of 512 tokens, including revoked ones. Find the "
            "revoked ones with huren token list, and delete their lines from %s/tokens",
            cli->home);
        good = false;
    }
    if (good) {
        randombytes_buf(chance, sizeof chance);
        live_token_make(chance, text, t);
        t->role = wanted.role;
        t->more_roles = wanted.more_roles;
        t->bound = wanted.bound;
        memcpy(t->member, cli->member, sizeof t->member);
        t->expires_s = wanted.expires_s;
        t->patients = wanted.patients;
        t->made_s = (int64_t)time(NULL);
        snprintf(t->name, sizeof t->name, "%s", name);
        tokens.at[tokens.count++] = *t;
        good = log_change(cli, "created", t, person) && save(cli, &tokens);
    }
    (void)close(held);
    return good;
}

bool
tokens_issue(struct cli *cli, enum live_role role, const char *name,
             char text[LIVE_TOKEN_CHARS], struct live_token *out)
{
    *out = (struct live_token){.role = role};
    const bool added = role != LIVE_OFFICIAL || live_token_add_roles(out, "commission");
    assert(added);
    return issue(cli, name, NULL, text, out);
}

static int
issue_and_show(struct cli *cli, const char *name, const char *person, struct live_token t)
{
    char text[LIVE_TOKEN_CHARS];
    if (!own_members_check(cli)) {
        return CLI_TROUBLE;
    }
    if (cli->member[0] != '\0' && (live_token_roles(&t) & LIVE_HOST_ROLES) != 0) {
        return cli_error(
            cli, CLI_TROUBLE,
            "a clinic's token cannot have the role auditor, commission or official");
    }
    if (!issue(cli, name, person, text, &t)) {
        return CLI_TROUBLE;
    }
    if (cli->json) {
        cli_answer_new(cli, json_pack("{s:s,s:s,s:s}", "id", t.id, "role",
                                      live_role_name(t.role), "token", text));
    } else {
        fprintf(cli->out, "%s\n", text);
        fflush(cli->out);
        fprintf(cli->err,
                _("This token is shown only now.  Revoke it with: huren token revoke %s\n"),
                t.id);
    }
    return CLI_YES;
}

/* Read "never" (0), "90d", the last day of use, or a time.  -1: it is none of these, or past.
 */
static int64_t
read_expiry(const char *text, int64_t now_s)
{
    struct view v = text_view(text);
    struct civil t;
    uint32_t days;
    if (strcmp(text, "never") == 0) {
        return 0;
    }
    if (v.count > 1 && text[v.count - 1] == 'd' &&
        text_to_u32((struct view){v.bytes, v.count - 1}, &days)) {
        return days > 0 && days <= DAYS_MAX ? now_s + (int64_t)days * DAY_S : -1;
    }
    if (civil_parse_rfc3339(v, &t) != STATUS_OK || t.precision < CIVIL_DAY) {
        return -1;
    }
    int64_t at_s =
        civil_unix_ms(&t, CIVIL_CHINA_MIN) / 1000 + (t.precision == CIVIL_DAY ? DAY_S - 1 : 0);
    return at_s > now_s ? at_s : -1;
}

/* Apply --expires and --patients, each if it was given. */
static bool
set_limits(struct cli *cli, const char *expires, const char *patients, struct live_token *t)
{
    if (expires != NULL && (t->expires_s = read_expiry(expires, (int64_t)time(NULL))) < 0) {
        cli_error(
            cli, CLI_TROUBLE,
            "--expires wants a future date such as 2030-12-31, days such as 90d, or never");
        return false;
    }
    if (patients != NULL && (!text_to_u32(text_view(patients), &t->patients) ||
                             t->patients == 0 || t->patients > LIVE_PATIENTS_MAX)) {
        cli_error(cli, CLI_TROUBLE, "--patients wants a number from 1 to 1000000");
        return false;
    }
    return true;
}

static int
refuse_roles(struct cli *cli)
{
    return cli_error(
        cli, CLI_TROUBLE,
        "wants --role doctor, operator, auditor, integration, affairs, commission, official or "
        "source; only a person's roles can be combined, with commas");
}

int
token_create(struct cli *cli, const char *roles, const char *name, uint32_t days, bool bound,
             const char *person, const char *member)
{
    if (cli->member[0] == '\0') {
        snprintf(cli->member, sizeof cli->member, "%s", member);
    }
    int64_t expires_s =
        (int64_t)time(NULL) + (int64_t)(days < DAYS_MAX ? days : DAYS_MAX) * DAY_S;
    struct live_token t = {.bound = bound, .expires_s = days == 0 ? 0 : expires_s};
    if (!live_token_add_roles(&t, roles)) {
        return refuse_roles(cli);
    }
    return issue_and_show(cli, name, person, t);
}

static int
token_new(struct cli *cli, int argc, char **argv)
{
    const char *role, *name, *expires, *patients, *person;
    bool bound;
    const struct cli_option options[] = {{"--role", .value = &role},
                                         {"--name", .value = &name},
                                         {"--bound", .flag = &bound},
                                         {"--person", .value = &person},
                                         {"--expires", .value = &expires},
                                         {"--patients", .value = &patients},
                                         {0}};
    if (!cli_options(cli, options, &argc, argv)) {
        return CLI_TROUBLE;
    }
    struct live_token t = {.bound = bound};
    if (role == NULL || !live_token_add_roles(&t, role) || argc > 1) {
        return refuse_roles(cli);
    }
    return set_limits(cli, expires, patients, &t) ? issue_and_show(cli, name, person, t)
                                                  : CLI_TROUBLE;
}

/* ---- listing ---- */

static json_t *
time_or_null(int64_t at_s)
{
    return at_s == 0 ? json_null() : json_integer(at_s);
}

/* "2026-12-14 08:30" in China, or "-" for the time 0. */
static const char *
time_text(int64_t at_s, char out[CHARTER_TIME_CHARS])
{
    enum { DAY_CHARS = 10, MINUTE_CHARS = 16 };
    charter_time_text(at_s, out);
    out[DAY_CHARS] = ' ';
    out[MINUTE_CHARS] = '\0';
    return at_s == 0 ? "-" : out;
}

static void
show(struct cli *cli, const struct live_token *t, int64_t used_s)
{
    static const char *const states[] = {N_("valid"), N_("expired"), N_("revoked")};
    char name[2 * LIVE_TOKEN_NAME_CHARS], made[CHARTER_TIME_CHARS], used[CHARTER_TIME_CHARS],
        expires[CHARTER_TIME_CHARS];
    char roles[LIVE_ROLES_CHARS];
    text_show(text_view(t->name), name, sizeof name);
    fprintf(cli->out, "%s  %-12s %.10s  %s  %s  ", t->id, live_token_role_names(t, roles),
            time_text(t->made_s, made), _(states[live_token_state(t, (int64_t)time(NULL))]),
            name);
    if (t->member[0] != '\0') {
        fprintf(cli->out, "[%s]  ", t->member);
    }
    if (t->bound) {
        fprintf(cli->out, "%s  ", _("bound to its holder"));
    }
    cli_print(cli, "(last used: %s; expires: %s; patients per hour: %u)\n",
              time_text(used_s, used), time_text(t->expires_s, expires),
              (unsigned)live_token_patients(t));
}

int
token_list_all(struct cli *cli)
{
    static struct live_tokens tokens;
    static struct usage usage;
    if (!load(cli, &tokens)) {
        return CLI_TROUBLE;
    }
    usage_load(cli->home, &usage);
    for (size_t i = 0; i < tokens.count; i++) {
        const struct live_token *t = &tokens.at[i];
        if (!is_managed(cli, t->member)) {
            continue;
        }
        char roles[LIVE_ROLES_CHARS];
        int64_t used_s = usage_of(&usage, t->id).used_s;
        if (cli->json) {
            cli_answer_new(
                cli, json_pack(
                         "{s:s,s:s,s:s,s:I,s:o,s:s,s:o,s:o,s:I,s:b,s:s*}", "id", t->id, "role",
                         live_role_name(t->role), "roles", live_token_role_names(t, roles),
                         "made", (json_int_t)t->made_s, "revoked", time_or_null(t->revoked_s),
                         "name", t->name, "expires", time_or_null(t->expires_s), "used",
                         time_or_null(used_s), "patients", (json_int_t)live_token_patients(t),
                         "bound", t->bound, "member", t->member[0] == '\0' ? NULL : t->member));
        } else {
            show(cli, t, used_s);
        }
    }
    return CLI_YES;
}

static int
token_list(struct cli *cli, int argc, char **argv)
{
    return cli_options(cli, NULL, &argc, argv) ? token_list_all(cli) : CLI_TROUBLE;
}

int
token_list_changes(struct cli *cli)
{
    json_auto_t *changes = token_changes_read(cli->home);
    if (changes == NULL) {
        return cli_error(cli, CLI_TROUBLE, "%s: %s", "token-log", _(strerror(errno)));
    }
    JSON_EACH (change, changes) {
        if (!is_managed(cli, json_text(change, "member"))) {
            continue;
        }
        if (cli->json) {
            cli_answer(cli, change);
            continue;
        }
        char at[CHARTER_TIME_CHARS];
        json_auto_t *o = json_printable(change);
        fprintf(cli->out, "%s  %s %s  %s %s  %s  %s\n", time_text(json_number(o, "at"), at),
                json_text(o, "by"), json_text(o, "by_token"),
                live_token_change_words(json_text(o, "what")), json_text(o, "id"),
                json_text(o, "role"), json_text(o, "name"));
    }
    return CLI_YES;
}

static int
token_log(struct cli *cli, int argc, char **argv)
{
    static struct live_tokens tokens;
    return cli_options(cli, NULL, &argc, argv) && load(cli, &tokens) ? token_list_changes(cli)
                                                                     : CLI_TROUBLE;
}

/* ---- changing ---- */

/* Set a token's limits; without any, revoke it. */
static int
change(struct cli *cli, const char *id, const char *expires, const char *patients, bool bind,
       const char *person)
{
    static struct live_tokens tokens;
    struct live_token *t;
    int held = lock(cli), code;
    if (held < 0) {
        return CLI_TROUBLE;
    }
    if (!load(cli, &tokens)) {
        code = CLI_TROUBLE;
    } else if ((t = live_token_by_id(&tokens, id)) == NULL || !is_managed(cli, t->member)) {
        code = cli_error(cli, CLI_NO, "there is no token %s; huren token list shows them", id);
    } else if (expires == NULL && patients == NULL && !bind) {
        /* A stolen token is revoked even if the log cannot be written. */
        const bool logged = t->revoked_s != 0 || log_change(cli, "revoked", t, person);
        t->revoked_s = t->revoked_s != 0 ? t->revoked_s : (int64_t)time(NULL);
        code = save(cli, &tokens) && logged ? CLI_YES : CLI_TROUBLE;
    } else if (t->revoked_s != 0) {
        code = cli_error(cli, CLI_TROUBLE, "the token %s was revoked; create a new one", id);
    } else {
        t->bound = t->bound || bind;
        const bool valid =
            set_limits(cli, expires, patients, t) && (!bind || may_bind(cli, t, t->name));
        code = valid && log_change(cli, "changed", t, person) && save(cli, &tokens)
                   ? CLI_YES
                   : CLI_TROUBLE;
    }
    (void)close(held);
    return code;
}

int
token_revoke_id(struct cli *cli, const char *id, const char *person)
{
    return change(cli, id, NULL, NULL, false, person);
}

static int
token_revoke(struct cli *cli, int argc, char **argv)
{
    const char *person;
    const struct cli_option options[] = {{"--person", .value = &person}, {0}};
    if (!cli_operands(cli, options, &argc, argv, 1, 1,
                      "name one token; huren token list shows them")) {
        return CLI_TROUBLE;
    }
    return token_revoke_id(cli, argv[1], person);
}

static int
token_set(struct cli *cli, int argc, char **argv)
{
    const char *expires, *patients, *person;
    bool bind;
    const struct cli_option options[] = {{"--bound", .flag = &bind},
                                         {"--person", .value = &person},
                                         {"--expires", .value = &expires},
                                         {"--patients", .value = &patients},
                                         {0}};
    if (!cli_operands(cli, options, &argc, argv, 1, 1,
                      "name one token; huren token list shows them")) {
        return CLI_TROUBLE;
    }
    if (expires == NULL && patients == NULL && !bind) {
        return cli_error(cli, CLI_TROUBLE, "wants --expires or --patients");
    }
    return change(cli, argv[1], expires, patients, bind, person);
}

int
cmd_token(struct cli *cli, int argc, char **argv)
{
    static const struct cli_command commands[] = {
        {"new", token_new}, {"list", token_list},     {"log", token_log},
        {"set", token_set}, {"revoke", token_revoke}, {NULL, NULL}};
    return cli_subcommand(cli, commands, argc, argv);
}
