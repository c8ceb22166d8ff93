/* commands/token.c: huren token: who may use the pages and calls of this node. */
#include <errno.h>
#include <fcntl.h>
#include <sodium.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <time.h>
#include <unistd.h>

#include "node/commands/cli.h"
#include "node/commands/tokens.h"
#include "node/home/home_io.h"
#include "proto/text.h"
#include "proto/words.h"

bool
tokens_load(const char *home, struct live_tokens *out, char error[FILE_ERROR_CHARS])
{
    char path[HOME_IO_PATH_CHARS];
    uint8_t *bytes;
    size_t count, line;
    out->count = 0;
    if (home_io_path(home, "tokens", path) != STATUS_OK) {
        snprintf(error, FILE_ERROR_CHARS, _("the name of the home is too long"));
        return false;
    }
    enum status st = file_read_own(path, LIVE_TOKENS_BYTES_MAX, &bytes, &count, error);
    if (st == STATUS_NOT_FOUND) {
        return true;
    }
    if (st != STATUS_OK) {
        return false;
    }
    st = live_tokens_read((struct view){bytes, count}, out, &line);
    free(bytes);
    if (st != STATUS_OK) {
        out->count = 0;
        snprintf(error, FILE_ERROR_CHARS, _("%.300s:%zu: this is no token; remove the line"),
                 path, line);
    }
    return st == STATUS_OK;
}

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
        cli_error(cli, CLI_TROUBLE, "%s is no huren home; make one with huren init", cli->home);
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

bool
tokens_issue(struct cli *cli, enum live_role role, const char *name,
             char text[LIVE_TOKEN_CHARS], struct live_token *out)
{
    static struct live_tokens tokens;
    uint8_t chance[16];
    int held = lock(cli);
    if (held < 0) {
        return false;
    }
    bool good = load(cli, &tokens);
    if (good && tokens.count == LIVE_TOKENS_MAX) {
        cli_error(cli, CLI_TROUBLE, "there are 512 tokens: remove old lines of %s/tokens",
                  cli->home);
        good = false;
    }
    if (good) {
        *out = (struct live_token){0};
        randombytes_buf(chance, sizeof chance);
        live_token_make(chance, text, out);
        out->role = role;
        out->made_s = (int64_t)time(NULL);
        snprintf(out->name, sizeof out->name, "%s", name == NULL ? "" : name);
        tokens.at[tokens.count++] = *out;
        good = save(cli, &tokens);
    }
    (void)close(held);
    return good;
}

static int
token_new(struct cli *cli, int argc, char **argv)
{
    struct live_token made;
    const char *role_name, *name;
    const struct cli_option options[] = {
        {"--role", .value = &role_name}, {"--name", .value = &name}, {0}};
    char text[LIVE_TOKEN_CHARS];
    if (!cli_options(cli, options, &argc, argv)) {
        return CLI_TROUBLE;
    }
    enum live_role role = role_name == NULL ? LIVE_NOBODY : live_role_find(role_name);
    if (role == LIVE_NOBODY || argc > 1) {
        return cli_error(cli, CLI_TROUBLE,
                         "wants --role doctor, operator, auditor, integration, affairs, "
                         "commission or official");
    }
    if (name != NULL && (strlen(name) >= LIVE_TOKEN_NAME_CHARS || strchr(name, '\n') != NULL ||
                         !text_is_utf8(text_view(name), NULL))) {
        return cli_error(cli, CLI_TROUBLE, "the name is one line of at most 63 bytes of UTF-8");
    }
    if (!tokens_issue(cli, role, name, text, &made)) {
        return CLI_TROUBLE;
    }
    if (cli->json) {
        fprintf(cli->out, "{\"id\":\"%s\",\"role\":\"%s\",\"token\":\"%s\"}\n", made.id,
                live_role_name(role), text);
    } else {
        fprintf(cli->out, "%s\n", text);
        fflush(cli->out);
        fprintf(cli->err,
                _("This token is shown only now.  Revoke it with: huren token revoke %s\n"),
                made.id);
    }
    return CLI_YES;
}

static int
token_list(struct cli *cli, int argc, char **argv)
{
    static struct live_tokens tokens;
    if (!cli_options(cli, NULL, &argc, argv) || !load(cli, &tokens)) {
        return CLI_TROUBLE;
    }
    for (size_t i = 0; i < tokens.count; i++) {
        const struct live_token *t = &tokens.at[i];
        if (cli->json) {
            json_t *o = json_pack(
                "{s:s,s:s,s:I,s:o,s:s}", "id", t->id, "role", live_role_name(t->role), "made",
                (json_int_t)t->made_s, "revoked",
                t->revoked_s == 0 ? json_null() : json_integer(t->revoked_s), "name", t->name);
            cli_answer_new(cli, o);
        } else {
            char name[2 * LIVE_TOKEN_NAME_CHARS], day[32] = "";
            time_t made = (time_t)t->made_s;
            struct tm tm;
            text_show(text_view(t->name), name, sizeof name);
            if (localtime_r(&made, &tm) != NULL) {
                strftime(day, sizeof day, "%Y-%m-%d", &tm);
            }
            fprintf(cli->out, "%s  %-12s %s  %s  %s\n", t->id, live_role_name(t->role), day,
                    t->revoked_s == 0 ? _("valid") : _("revoked"), name);
        }
    }
    return CLI_YES;
}

static int
token_revoke(struct cli *cli, int argc, char **argv)
{
    static struct live_tokens tokens;
    if (!cli_operands(cli, NULL, &argc, argv, 1, 1,
                      "name one token; huren token list shows them")) {
        return CLI_TROUBLE;
    }
    if (lock(cli) < 0 || !load(cli, &tokens)) { /* the end of the process unlocks */
        return CLI_TROUBLE;
    }
    struct live_token *t = live_token_by_id(&tokens, argv[1]);
    if (t == NULL) {
        return cli_error(cli, CLI_NO, "there is no token %s; huren token list shows them",
                         argv[1]);
    }
    t->revoked_s = t->revoked_s != 0 ? t->revoked_s : (int64_t)time(NULL);
    return save(cli, &tokens) ? CLI_YES : CLI_TROUBLE;
}

int
cmd_token(struct cli *cli, int argc, char **argv)
{
    static const struct cli_command commands[] = {
        {"new", token_new}, {"list", token_list}, {"revoke", token_revoke}, {NULL, NULL}};
    return cli_subcommand(cli, commands, argc, argv);
}
