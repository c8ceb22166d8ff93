/* bundle/cli/call.c: what all commands of `huren bundle` need: calls of the owner, and the
 * files of a folder. */
#include <dirent.h>
#include <errno.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#include "node/core/commands/reasons.h"
#include "node/exchange/bundle/cli/bundle.h"
#include "node/exchange/bundle/output_io.h"
#include "proto/list.h"
#include "proto/memory.h"
#include "proto/text.h"

enum { FILES_MAX = 10000, FOLDERS_DEEP = 4 };

/* ---- calls ---- */

static void
take_data(void *ctx, struct view json)
{
    struct bundle_answer *a = ctx;
    call_keep_last(&a->data, json);
}

static void
take_note(void *ctx, struct view json)
{
    struct bundle_answer *a = ctx;
    json_decref(a->note);
    a->note = json_loadb((const char *)json.bytes, json.count, 0, NULL);
    snprintf(a->reason, sizeof a->reason, "%s", json_text(a->note, "reason"));
}

static void
take_blob(void *ctx, const char *name, struct view bytes)
{
    struct bundle_answer *a = ctx;
    struct bundle_blob *b = a->first.bytes == NULL ? &a->first : &a->second;
    (void)name;
    if (b->bytes == NULL) {
        b->bytes = xmemdup(bytes.bytes, bytes.count);
        b->count = bytes.count;
    }
}

int
bundle_call(struct caller *caller, const char *command, json_t *args, const struct view *blobs,
            size_t blob_count, struct bundle_answer *out)
{
    struct call_sink sink = {
        .ctx = out, .data = take_data, .note = take_note, .blob = take_blob};
    struct call call = {
        .command = command, .args = args, .blobs = blobs, .blob_count = blob_count};
    *out = (struct bundle_answer){.data = NULL};
    int exit_code = caller_run(caller, &call, &sink);
    json_decref(args);
    return exit_code;
}

void
bundle_answer_free(struct bundle_answer *a)
{
    json_decref(a->data);
    json_decref(a->note);
    free(a->first.bytes);
    free(a->second.bytes);
    *a = (struct bundle_answer){.data = NULL};
}

void
bundle_count_lookups(struct caller *caller, const char *network, bool is_leaving)
{
    for (bool has_more = true; has_more;) {
        struct bundle_answer a;
        (void)bundle_call(caller, "lookup-rate",
                          json_pack("{s:s,s:b}", "network", network, "leaving", is_leaving),
                          NULL, 0, &a);
        has_more = json_flag(a.data, "more");
        bundle_answer_free(&a);
    }
}

int
bundle_say_why(struct cli *cli, const struct bundle_answer *a, int exit_code)
{
    char *text = a->note == NULL ? NULL : json_dumps(a->note, JSON_COMPACT);
    if (text != NULL) {
        reason_print(cli, text_view(text));
    }
    free(text);
    return exit_code;
}

/* ---- progress ---- */

void
bundle_progress(struct cli *cli, const char *path, uint64_t bytes, int64_t *shown_s)
{
    int64_t now_s = (int64_t)time(NULL);
    if (*shown_s == 0) { /* a small file is done before the first line */
        *shown_s = now_s;
    } else if (now_s > *shown_s && isatty(fileno(cli->progress)) == 1) {
        char name[64];
        const char *slash = strrchr(path, '/');
        *shown_s = now_s;
        (void)text_show(text_view(slash == NULL ? path : slash + 1), name, sizeof name);
        fprintf(cli->progress, "\r\033[K%s: %" PRIu64 " MB", name, bytes / 1000000);
        fflush(cli->progress);
    }
}

void
bundle_progress_end(struct cli *cli, const int64_t *shown_s)
{
    if (*shown_s != 0 && isatty(fileno(cli->progress)) == 1) {
        fputs("\r\033[K", cli->progress);
    }
}

/* ---- folders ---- */

static int
compare_found(const void *a, const void *b)
{
    const struct bundle_label *x = &((const struct bundle_found *)a)->label;
    const struct bundle_label *y = &((const struct bundle_found *)b)->label;
    int c = strcmp(x->day, y->day);
    c = c != 0 ? c : strcmp(x->maker, y->maker);
    c = c != 0 ? c : strcmp(x->set, y->set);
    return c != 0 ? c : (x->part > y->part) - (x->part < y->part);
}

static bool
ends_with(const char *name, const char *end)
{
    size_t n = strlen(name), count = strlen(end);
    return n > count && strcmp(name + n - count, end) == 0;
}

/* Read the label of a file in the folder.  False: it is something else. */
static bool
look_at(const char *folder, const char *name, struct bundle_found *out)
{
    char error[FILE_ERROR_CHARS];
    struct bundle_input in;
    struct stat sb;
    int n = snprintf(out->path, sizeof out->path, "%s/%s", folder, name);
    if (n < 0 || (size_t)n >= sizeof out->path || ends_with(name, BUNDLE_DRAFT) ||
        lstat(out->path, &sb) != 0 || !S_ISREG(sb.st_mode)) {
        return false;
    }
    /* A bundle that cannot be read, or is cut in its header, is listed, too: whoever applies it
     * says so. */
    bool good = bundle_input_open(out->path, folder, &in, error) == STATUS_OK ||
                in.trouble != 0 || ends_with(name, BUNDLE_ENDING);
    out->label = in.label;
    out->label.for_whom = (struct view){NULL, 0};
    bundle_input_close(&in);
    return good;
}

/* The files that are found in a folder, and in those below. */
struct finding {
    struct cli *cli;
    struct bundle_found *list;
    size_t count, room;
};

static void
add_found(struct finding *f, const char *folder, const char *name)
{
    list_grow(&f->list, &f->room, f->count + 1, sizeof *f->list);
    f->count += look_at(folder, name, &f->list[f->count]);
}

/* `below`: how many folders deep to look, beside this one. */
static int
find_in(struct finding *f, const char *folder, unsigned below, bool top)
{
    const struct dirent *entry;
    DIR *dir = opendir(folder);
    if (dir == NULL) {
        return top ? cli_error(f->cli, CLI_TROUBLE, "read %s: %s", folder, strerror(errno))
                   : CLI_YES;
    }
    while (f->count < FILES_MAX && (entry = readdir(dir)) != NULL) {
        char path[FILE_PATH_CHARS_MAX];
        struct stat sb;
        int n = snprintf(path, sizeof path, "%s/%s", folder, entry->d_name);
        bool is_folder =
            n > 0 && (size_t)n < sizeof path && lstat(path, &sb) == 0 && S_ISDIR(sb.st_mode);
        if (is_folder && below > 0 && entry->d_name[0] != '.') { /* not what was deleted */
            (void)find_in(f, path, below - 1, false);
        } else if (!is_folder &&
                   (top || text_has_nocase(text_view(entry->d_name), BUNDLE_ENDING))) {
            add_found(f, folder, entry->d_name);
        }
    }
    (void)closedir(dir);
    return CLI_YES;
}

int
bundle_find(struct cli *cli, const char *folder, bool deep, struct bundle_found **list,
            size_t *count)
{
    struct finding f = {.cli = cli};
    int code = find_in(&f, folder, deep ? FOLDERS_DEEP : 0, true);
    list_sort(f.list, f.count, sizeof *f.list, compare_found);
    *list = f.list;
    *count = f.count;
    return code;
}

bool
bundle_is_on_disk(const struct cli *cli, const char *folder)
{
    struct stat home, top, there; /* it may have been pulled out meanwhile */
    return stat(cli->home, &home) == 0 && stat("/", &top) == 0 && stat(folder, &there) == 0 &&
           (there.st_dev == home.st_dev || there.st_dev == top.st_dev);
}
