/* audit/cli/log.c: huren log: export the signed logs of this home, so that anybody can check
 * them. */
#include <errno.h>
#include <jansson.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "node/core/commands/cli.h"
#include "node/core/commands/files.h"
#include "node/core/net/call.h"
#include "node/oversight/audit/cli/log_export.h"
#include "proto/json/json_read.h"
#include "proto/text.h"
#include "proto/words.h"

cli_run cmd_log;

/* ---- log fork ---- */

struct fork_sink {
    struct cli *cli;
    const char *path;
    int exit_code; /* not 0 when the file could not be written */
};

static void
fork_blob(void *ctx, const char *name, struct view bytes)
{
    struct fork_sink *s = ctx;
    (void)name;
    if (strcmp(s->path, "-") == 0) {
        fwrite(bytes.bytes, 1, bytes.count, s->cli->bytes);
    } else {
        s->exit_code = write_or_say(s->cli, s->path, bytes, 0644, false);
    }
}

/* The name of a log begins with that of its network. */
static void
name_network(const char *log, json_t *args)
{
    const char *slash = strchr(log, '/');
    if (slash != NULL && json_object_get(args, "network") == NULL) {
        json_object_set_new(args, "network", json_stringn(log, (size_t)(slash - log)));
    }
}

static int
fork_file(struct cli *cli, const char *origin, const char *path, json_t *args)
{
    if (args == NULL || json_object_set_new(args, "origin", json_string(origin)) != 0) {
        json_decref(args);
        return args == NULL ? CLI_TROUBLE
                            : cli_error(cli, CLI_TROUBLE, "the origin is not UTF-8 text");
    }
    name_network(origin, args);
    struct call call = {.command = "fork", .args = args};
    struct fork_sink s = {.cli = cli, .path = path};
    struct call_sink sink = {.ctx = &s, .blob = fork_blob};
    int exit_code = call_run_sink(cli, &call, &sink);
    json_decref(args);
    return s.exit_code != 0 ? s.exit_code : exit_code;
}

static bool
read_index(const char *text, json_t *args)
{
    char *end;
    errno = 0;
    unsigned long long index = strtoull(text, &end, 10);
    if (text[0] < '0' || text[0] > '9' || *end != '\0' || errno != 0 || index > INT64_MAX) {
        return false;
    }
    json_object_set_new(args, "index", json_integer((json_int_t)index));
    return true;
}

/* ---- the call ---- */

/* A signed head, a proof or a key is text of its own format. */
static void
print_blob(void *ctx, const char *name, struct view bytes)
{
    struct cli *cli = ctx;
    fwrite(bytes.bytes, 1, bytes.count, cli->out);
    if (strcmp(name, "vkey") == 0) {
        fputc('\n', cli->out);
    }
}

static void
show_retired(struct cli *cli, const json_t *o, void *ctx)
{
    (void)ctx;
    cli_print(cli,
              "%s is given up. New results are published in\n%s\nImport this hospital's "
              "reports again, and ask the authority of %s to accept that log\nwith \"huren "
              "network link\". Until then the other members ignore it.\n",
              json_text(o, "given_up"), json_text(o, "next"), json_text(o, "network"));
}

static void
show_dropped(struct cli *cli, const json_t *o, void *ctx)
{
    (void)ctx;
    cli_print(cli, "dropped: %lld entries of %s\n", json_number(o, "entries"),
              json_text(o, "dropped"));
}

static int
drop_copy(struct cli *cli, const char *origin, json_t *args)
{
    if (args == NULL || json_object_set_new(args, "origin", json_string(origin)) != 0) {
        json_decref(args);
        return args == NULL ? CLI_TROUBLE
                            : cli_error(cli, CLI_TROUBLE, "the origin is not UTF-8 text");
    }
    return call_run_shown(cli, "log-drop", args, show_dropped, NULL);
}

int
cmd_log(struct cli *cli, int argc, char **argv)
{
    const char *network;
    const struct cli_option options[] = {{"--network", "network", .value = &network}, {0}};
    if (!cli_options(cli, options, &argc, argv)) {
        return CLI_TROUBLE;
    }
    const char *what = argc > 1 ? argv[1] : "";
    if (strcmp(what, "fork") == 0 && argc == 4) {
        return fork_file(cli, argv[2], argv[3], cli_arguments(cli, options));
    }
    if (strcmp(what, "retire") == 0 && argc == 3 && strcmp(argv[2], "pub") == 0) {
        return call_run_shown(cli, "retire", cli_arguments(cli, options), show_retired, NULL);
    }
    if (strcmp(what, "drop") == 0 && argc == 3) {
        return drop_copy(cli, argv[2], cli_arguments(cli, options));
    }
    bool prove = strcmp(what, "prove") == 0;
    bool tiles = strcmp(what, "tiles") == 0;
    bool plain = strcmp(what, "checkpoint") == 0 || strcmp(what, "vkey") == 0;
    if (argc != (prove || tiles ? 4 : 3) || !(prove || tiles || plain)) {
        return cli_error(cli, CLI_TROUBLE,
                         "give an action and a log, for example: huren log checkpoint pub. "
                         "huren log --help explains all actions");
    }
    json_t *args = cli_arguments(cli, options);
    if (args == NULL) {
        return CLI_TROUBLE;
    }
    json_object_set_new(args, "what", json_string(what));
    json_object_set_new(args, "log", json_string(argv[2]));
    name_network(argv[2], args);
    struct call call = {.command = "log", .args = args};
    struct call_sink print = {.ctx = cli, .blob = print_blob};
    int exit_code;
    if (prove && !read_index(argv[3], args)) {
        exit_code =
            cli_error(cli, CLI_TROUBLE, "%s is not an index: give a number from 0", argv[3]);
    } else {
        exit_code = tiles ? log_export(cli, argv[3], &call) : call_run_sink(cli, &call, &print);
    }
    json_decref(args);
    return exit_code;
}
