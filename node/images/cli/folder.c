#include "node/images/cli/folder.h"

#include <errno.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#include "node/commands/caller.h"
#include "node/commands/reasons.h"
#include "node/home/file_io.h"
#include "node/home/home_io.h"
#include "node/images/dcmtk_io.h"
#include "proto/words.h"

enum { TRIES = 40, AGAIN_MS = 250 };

/* What a call answers: an image in parts, or the list of series. */
struct part {
    struct cli *cli;
    struct file_draft file;
    json_t *data;
    bool empty;
    enum status written;
    char error[FILE_ERROR_CHARS];
};

static void
take_data(void *ctx, struct view json)
{
    struct part *p = ctx;
    json_decref(p->data);
    p->data = json_loadb((const char *)json.bytes, json.count, 0, NULL);
}

static void
take_note(void *ctx, struct view json)
{
    const struct part *p = ctx;
    reason_print(p->cli, json);
}

static void
take_blob(void *ctx, const char *name, struct view bytes)
{
    struct part *p = ctx;
    (void)name;
    p->empty = p->empty && bytes.count == 0;
    p->written =
        p->written == STATUS_OK ? file_draft_write(&p->file, bytes, p->error) : p->written;
}

/* Fetch one image to `path`.  Exit code 1: too many are under way. */
static int
fetch(struct cli *cli, struct caller *caller, json_t *args, const char *path, bool *empty)
{
    struct part p = {.cli = cli, .empty = true};
    struct call_sink sink = {
        .ctx = &p, .data = take_data, .note = take_note, .blob = take_blob};
    const struct call call = {.command = "images", .args = args};
    p.written = file_draft_begin(&p.file, path, ".new", 0644, p.error);
    int code = p.written == STATUS_OK ? caller_run(caller, &call, &sink) : CLI_YES;
    if (code == CLI_YES && p.written == STATUS_OK && !p.empty) {
        p.written = file_draft_keep(&p.file, true, p.error);
    }
    file_draft_drop(&p.file);
    json_decref(p.data);
    *empty = p.empty;
    return code == CLI_YES && p.written != STATUS_OK
               ? cli_error(cli, CLI_TROUBLE, "%s", p.error)
               : code;
}

static void
say_progress(struct cli *cli, size_t done, size_t total)
{
    static time_t shown;
    if (time(NULL) > shown && isatty(fileno(cli->progress)) == 1) {
        shown = time(NULL);
        fprintf(cli->progress, "\r\033[K%zu / %zu%s", done, total, done == total ? "\n" : "");
        fflush(cli->progress);
    }
}

/* Write all images of what was opened; *count is how many files there are. */
static int
fetch_all(struct cli *cli, struct caller *caller, const json_t *film, const char *folder,
          size_t *count)
{
    const json_t *all = json_object_get(film, "series");
    size_t total = 0, done = 0;
    int code = CLI_YES;
    for (size_t i = 0; i < json_array_size(all); i++) {
        total += (size_t)json_number(json_array_get(all, i), "slices");
    }
    for (size_t i = 0; code == CLI_YES && i < json_array_size(all); i++) {
        size_t slices = (size_t)json_number(json_array_get(all, i), "slices");
        for (size_t k = 0; code == CLI_YES && k < slices; k++) {
            char name[32], path[HOME_IO_PATH_CHARS];
            bool empty = false;
            snprintf(name, sizeof name, "DICOM/%08zu", *count + 1);
            if (home_io_path(folder, name, path) != STATUS_OK) {
                return cli_error(cli, CLI_TROUBLE, "%.64s...: the path is too long", folder);
            }
            json_t *args = json_pack("{s:s,s:O,s:O,s:I,s:I}", "do", "original", "institution",
                                     json_object_get(film, "institution"), "door",
                                     json_object_get(film, "door"), "series", (json_int_t)i,
                                     "slice", (json_int_t)k);
            code = fetch(cli, caller, args, path, &empty);
            for (int tries = 0; code == CLI_NO && tries < TRIES; tries++) {
                (void)nanosleep(&(struct timespec){0, AGAIN_MS * 1000000L}, NULL);
                code = fetch(cli, caller, args, path, &empty);
            }
            json_decref(args);
            *count += !empty; /* a later frame of the same image has no file */
            say_progress(cli, ++done, total);
        }
    }
    return code;
}

/* Write DICOMDIR for what is in the folder. */
static bool
list_files(const char *folder)
{
    char from[HOME_IO_PATH_CHARS], out[HOME_IO_PATH_CHARS];
    uint8_t *said;
    size_t count;
    if (home_io_path(folder, "DICOMDIR", out) != STATUS_OK) {
        return false;
    }
    snprintf(from, sizeof from, "%s", folder);
    char *const argv[] = {(char[]){"dcmmkdir"},
                          (char[]){"+r"},
                          (char[]){"+I"},
                          (char[]){"-Nxc"},
                          (char[]){"-Nec"},
                          (char[]){"-Nrc"},
                          (char[]){"-nb"},
                          (char[]){"+D"},
                          out,
                          (char[]){"+id"},
                          from,
                          NULL};
    bool good = dcmtk_run(argv, NULL, 0, 0, &said, &count) && access(out, F_OK) == 0;
    free(said);
    return good;
}

int
images_folder(struct cli *cli, json_t *args, const char *folder)
{
    struct caller *caller = caller_open(cli);
    char inside[HOME_IO_PATH_CHARS] = "";
    struct part p = {.cli = cli};
    struct call_sink sink = {
        .ctx = &p, .data = take_data, .note = take_note, .blob = take_blob};
    const struct call call = {.command = "images", .args = args};
    size_t count = 0;
    int code = CLI_TROUBLE;
    if (caller == NULL || home_io_path(folder, "DICOM", inside) != STATUS_OK ||
        (mkdir(folder, 0700) != 0 && errno != EEXIST) || mkdir(inside, 0700) != 0) {
        if (errno == EEXIST) {
            cli_error(cli, CLI_TROUBLE,
                      "%s is there already, maybe of a copy that broke off: remove it, or name "
                      "another folder",
                      inside);
        } else {
            cli_error(cli, CLI_TROUBLE, "make %s: %s", inside, strerror(errno));
        }
    } else {
        code = caller_run(caller, &call, &sink);
    }
    code = code == CLI_YES ? fetch_all(cli, caller, p.data, folder, &count) : code;
    if (code == CLI_YES && !list_files(folder)) {
        code = cli_error(cli, CLI_TROUBLE,
                         "the images are there, but dcmmkdir wrote no DICOMDIR: is dcmtk "
                         "installed?");
    }
    if (code == CLI_YES) {
        cli_print(cli, _("%s: %zu images, with a DICOMDIR, as on a CD\n"), folder, count);
    }
    json_decref(p.data);
    json_decref(args);
    caller_close(caller);
    return code;
}
