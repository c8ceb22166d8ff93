/* bundle/cli/bundle.c: huren bundle: copies that travel as files. */
#include "node/exchange/bundle/cli/bundle.h"

#include <errno.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <unistd.h>

#include "node/core/home/config.h"
#include "node/core/net/todo.h"
#include "node/exchange/bundle/cli/stick.h"
#include "node/exchange/bundle/make.h"
#include "node/exchange/bundle/services.h"
#include "proto/list.h"
#include "proto/memory.h"
#include "proto/text.h"
#include "proto/words.h"

cli_run cmd_bundle;

/* What a FAT32 stick can hold in one file, with room to spare. */
#define PART_BYTES UINT64_C(4000000000)

/* ---- create ---- */

/* Read a number of bytes.  False: an error was written. */
static bool
read_size(struct cli *cli, const char *text, uint64_t *out)
{
    char *end = NULL;
    errno = 0;
    *out = text == NULL ? PART_BYTES : strtoull(text, &end, 10);
    if (text != NULL && (errno != 0 || *end != '\0' || text[0] < '0' || text[0] > '9' ||
                         *out < BUNDLE_PART_BYTES_MIN)) {
        return cli_fail(cli, "--max-size: name a number of bytes from %d on",
                        BUNDLE_PART_BYTES_MIN);
    }
    return true;
}

/* Say that the folder can be taken away.  One on the disk of the home is no stick: that may
 * have been forgotten to mount, and then nothing would travel. */
static void
say_ready(struct cli *cli, const char *folder)
{
    if (bundle_is_on_disk(cli, folder)) {
        cli_print(cli,
                  "%s is on the disk of this machine. If it should be a USB drive, that is not "
                  "mounted.\n",
                  folder);
    } else {
        cli_print(cli, "The USB drive can be pulled out.\n");
    }
}

/* Whether this names a folder that is not there.  A new file has an ending, such as .hrb, in a
 * folder that is. */
static bool
misses_folder(const char *output)
{
    char folder[FILE_PATH_CHARS_MAX];
    struct stat sb;
    const char *slash = strrchr(output, '/'), *name = slash == NULL ? output : slash + 1;
    if (strcmp(output, "-") == 0 || stat(output, &sb) == 0) {
        return false;
    }
    snprintf(folder, sizeof folder, "%.*s", slash == NULL ? 1 : (int)(slash + 1 - output),
             slash == NULL ? "." : output);
    return strchr(name, '.') == NULL || stat(folder, &sb) != 0 || !S_ISDIR(sb.st_mode);
}

static int
create(struct cli *cli, int argc, char **argv)
{
    const char *since, *size;
    bool all;
    struct bundle_order order = {.output = NULL};
    const struct cli_option options[] = {{"--for", .value = &order.for_whom},
                                         {"--all", .flag = &all},
                                         {"--since", .value = &since},
                                         {"--max-size", .value = &size},
                                         {"--network", .value = &order.network},
                                         {"-o", .value = &order.output},
                                         {0}};
    if (!cli_options(cli, options, &argc, argv) || !read_size(cli, size, &order.part_bytes)) {
        return CLI_TROUBLE;
    }
    if (argc != 1 || all == (order.for_whom != NULL)) {
        return cli_error(cli, CLI_TROUBLE, "say --for INSTITUTION[,INSTITUTION...], or --all");
    }
    if (since != NULL && strcmp(since, "auto") != 0 && strcmp(since, "start") != 0) {
        return cli_error(cli, CLI_TROUBLE, "--since is auto or start");
    }
    order.from_start = since != NULL && strcmp(since, "start") == 0;
    bool named = order.output != NULL;
    order.output = named ? order.output : ".";
    if (misses_folder(order.output)) {
        return cli_error(
            cli, CLI_TROUBLE,
            "%s: there is no such folder; is the USB drive in?  The name of a file "
            "ends in .hrb",
            order.output);
    }
    int code = bundle_create(cli, &order);
    struct stat sb;
    bool folder = stat(order.output, &sb) == 0 && S_ISDIR(sb.st_mode);
    if (code == CLI_YES && folder) {
        code = images_pack(cli, order.output, order.network, order.for_whom);
        if (named && !cli->json) {
            say_ready(cli, order.output);
        }
    }
    return code;
}

/* ---- apply ---- */

static int
apply(struct cli *cli, int argc, char **argv)
{
    const char *root;
    bool stop;
    const struct cli_option options[] = {{"--root", .value = &root}, {0}};
    if (!cli_operands(cli, options, &argc, argv, 1, INT_MAX,
                      "name the files, or the folder of the USB drive")) {
        return CLI_TROUBLE;
    }
    int code = bundle_apply(cli, argv + 1, (size_t)argc - 1, root, &stop);
    for (int i = 1; i < argc && !stop; i++) {
        int images = images_take(cli, argv[i], false);
        code = images > code ? images : code;
    }
    return code;
}

/* ---- inspect ---- */

static int
inspect_one(struct cli *cli, const char *path)
{
    char error[FILE_ERROR_CHARS];
    struct bundle_input in;
    enum status st = bundle_input_open(path, cli->home, &in, error);
    if (st != STATUS_OK) {
        bundle_input_close(&in);
        return cli_error(cli, st == STATUS_MALFORMED ? CLI_NO : CLI_TROUBLE, "%s: %s", path,
                         st == STATUS_MALFORMED ? _("not a file of \"huren bundle\"")
                         : error[0] != '\0'     ? error
                                                : status_text(st));
    }
    const struct bundle_label *l = &in.label;
    if (cli->json) {
        json_t *o = json_pack("{s:s,s:I,s:s,s:s,s:s,s:s,s:i,s:s%}", "file", path, "bytes",
                              (json_int_t)in.bytes, "network", l->network, "maker", l->maker,
                              "day", l->day, "set", l->set, "part", (int)l->part, "for",
                              (const char *)l->for_whom.bytes, l->for_whom.count);
        cli_answer_new(cli, o);
    } else {
        char shown[FILE_PATH_CHARS_MAX];
        text_show(text_view(path), shown, sizeof shown);
        fprintf(cli->out, _("%s: %s, by %s on %s, part %u, for %.*s; %" PRIu64 " bytes\n"),
                shown, l->network, l->maker, l->day, (unsigned)l->part, (int)l->for_whom.count,
                (const char *)l->for_whom.bytes, in.bytes);
    }
    bundle_input_close(&in);
    return CLI_YES;
}

static int
inspect(struct cli *cli, int argc, char **argv)
{
    int worst = CLI_YES;
    if (!cli_operands(cli, NULL, &argc, argv, 1, INT_MAX, "name the files")) {
        return CLI_TROUBLE;
    }
    for (int i = 1; i < argc; i++) {
        int code = inspect_one(cli, argv[i]);
        worst = code > worst ? code : worst;
    }
    return worst;
}

/* ---- exchange ---- */

/* An exchange with a folder, and what it wrote there: older files of ours for the same members
 * say nothing more. */
struct written {
    struct cli *cli;
    const char *folder;
    const struct config *config;
    char network[NETWORK_CHARS_MAX + 1];
    size_t count, room;
    struct {
        char set[BUNDLE_SET_CHARS + 1];
        char *for_whom;
    } * at;
};

static void
note_written(void *ctx, const struct bundle_label *label)
{
    struct written *w = ctx;
    if (w->count > 0 && strcmp(w->at[w->count - 1].set, label->set) == 0) {
        return; /* another part */
    }
    memcpy(w->network, label->network, sizeof label->network);
    list_grow(&w->at, &w->room, w->count + 1, sizeof *w->at);
    memcpy(w->at[w->count].set, label->set, sizeof label->set);
    w->at[w->count++].for_whom =
        xstrndup((const char *)label->for_whom.bytes, label->for_whom.count);
}

/* Whether everybody in `names` gets one of the new files. */
static bool
is_replaced(const struct written *w, struct view names)
{
    for (size_t at = 0; at < names.count;) {
        const uint8_t *name = names.bytes + at;
        const uint8_t *comma = memchr(name, ',', names.count - at);
        size_t n = comma == NULL ? names.count - at : (size_t)(comma - name);
        bool found = false;
        for (size_t i = 0; i < w->count && !found; i++) {
            found = text_lists(text_view(w->at[i].for_whom), (struct view){name, n});
        }
        if (!found) {
            return false;
        }
        at += n + 1;
    }
    return true;
}

/* Remove our older files.  The new ones hold all that their readers have not acknowledged. */
static void
remove_old(struct cli *cli, const char *folder, const char *institution,
           const struct written *w)
{
    struct bundle_found *list;
    size_t count;
    char error[FILE_ERROR_CHARS];
    if (bundle_find(cli, folder, false, &list, &count) != CLI_YES) {
        free(list);
        return;
    }
    for (size_t i = 0; i < count; i++) {
        struct bundle_input in;
        bool old = strcmp(list[i].label.maker, institution) == 0 &&
                   strcmp(list[i].label.network, w->network) == 0;
        for (size_t k = 0; k < w->count; k++) {
            old = old && strcmp(list[i].label.set, w->at[k].set) != 0;
        }
        if (old && bundle_input_open(list[i].path, folder, &in, error) == STATUS_OK) {
            old = is_replaced(w, in.label.for_whom);
            bundle_input_close(&in);
            if (old) {
                (void)unlink(list[i].path);
            }
        }
    }
    free(list);
}

/* The new files would not fit beside our older ones: remove these first.  What they held is at
 * home, and goes into the new ones. */
static void
make_room(void *ctx)
{
    const struct written *w = ctx;
    const struct config *config = w->config;
    struct bundle_found *list = NULL;
    struct statvfs disk;
    struct stat sb;
    size_t count = 0;
    uint64_t ours = 0;
    if (statvfs(w->folder, &disk) == 0 &&
        bundle_find(w->cli, w->folder, false, &list, &count) == CLI_YES) {
        for (int pass = 0; pass < 2; pass++) { /* the first one counts */
            bool full = (uint64_t)disk.f_bavail * disk.f_frsize < ours;
            for (size_t i = 0; i < count; i++) {
                const struct bundle_label *l = &list[i].label;
                if (strcmp(l->maker, config->institution) == 0 &&
                    strcmp(l->network, config->networks[0].name) == 0 &&
                    stat(list[i].path, &sb) == 0) {
                    ours += (uint64_t)sb.st_size;
                    (void)(full && unlink(list[i].path));
                }
            }
        }
    }
    free(list);
}

int
drive_tasks(struct cli *cli)
{
    json_auto_t *status = NULL;
    int code = call_run_read(cli, "status", json_object(), &status);
    json_auto_t *tasks = code == CLI_YES ? todo_list(status) : NULL;
    JSON_EACH (task, tasks) {
        /* An exchange by command needs no daemon. */
        const bool is_urgent =
            json_says(task, "level", "now") && !json_says(task, "kind", "stopped");
        const bool is_recall = text_is_any(text_view(json_text(task, "kind")), "recall|used") &&
                               !json_says(task, "level", "watch");
        if (!is_urgent && !is_recall) {
            continue;
        }
        if (cli->json) {
            cli_answer(cli, task);
        } else {
            cli_print(cli, "To do now: %s  %s\n", json_text(task, "text"),
                      json_text(task, "command"));
        }
    }
    return code;
}

/* The one network in which this node has no line, or NULL. */
static const char *
only_offline_network(const struct config *c)
{
    const char *found = NULL;
    size_t count = 0;
    for (size_t i = 0; i < c->network_count; i++) {
        if (c->networks[i].listen[0] == '\0') {
            found = c->networks[i].name;
            count++;
        }
    }
    return count == 1 ? found : NULL;
}

static int
exchange(struct cli *cli, int argc, char **argv)
{
    struct bundle_order order = {.part_bytes = PART_BYTES};
    struct written w = {.cli = cli};
    struct config *config = NULL;
    struct stat sb;
    char error[CONFIG_ERROR_CHARS] = "";
    const char *root;
    const struct cli_option options[] = {{"--for", .value = &order.for_whom},
                                         {"--network", .value = &order.network},
                                         {"--root", .value = &root},
                                         {0}};
    if (!cli_operands(cli, options, &argc, argv, 1, 1, "name the folder of the USB drive")) {
        return CLI_TROUBLE;
    }
    if (stat(argv[1], &sb) != 0 || !S_ISDIR(sb.st_mode)) {
        return cli_error(cli, CLI_TROUBLE, "%s: there is no such folder; is the USB drive in?",
                         argv[1]);
    }
    enum status st = config_load(cli->home, &config, error, sizeof error);
    if (st != STATUS_OK) {
        return cli_error(cli, CLI_TROUBLE, "%s", error[0] != '\0' ? error : status_text(st));
    }
    bool stop;
    int applied = bundle_apply(cli, argv + 1, 1, root, &stop);
    if (stop) {
        config_free(config);
        return applied;
    }
    int images = images_take(cli, argv[1], true);
    applied = images > applied ? images : applied;
    if (order.for_whom == NULL && config->network_count == 1 &&
        (order.network == NULL || strcmp(order.network, config->networks[0].name) == 0)) {
        order.begins = make_room;
    }
    order.network = order.network != NULL ? order.network : only_offline_network(config);
    w.folder = argv[1];
    w.config = config;
    order.output = argv[1];
    order.wrote = note_written;
    order.ctx = &w;
    int created = bundle_create(cli, &order);
    if (created != CLI_TROUBLE) {
        remove_old(cli, argv[1], config->institution, &w);
        if (created == CLI_YES) {
            created = images_pack(cli, argv[1], order.network, order.for_whom);
        }
        sync();
        if (!cli->json) {
            say_ready(cli, argv[1]);
        }
    }
    if (!cli->json) {
        (void)drive_tasks(cli);
    }
    for (size_t i = 0; i < w.count; i++) {
        free(w.at[i].for_whom);
    }
    free(w.at);
    config_free(config);
    return applied > created ? applied : created;
}

int
cmd_bundle(struct cli *cli, int argc, char **argv)
{
    static const struct cli_command commands[] = {{"create", create},
                                                  {"apply", apply},
                                                  {"inspect", inspect},
                                                  {"exchange", exchange},
                                                  {NULL, NULL}};
    return cli_subcommand(cli, commands, argc, argv);
}
