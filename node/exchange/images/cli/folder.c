#include "node/exchange/images/cli/folder.h"

#include "proto/base.h"
#include <fcntl.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#include "node/core/commands/caller.h"
#include "node/core/commands/reasons.h"
#include "node/core/home/file_io.h"
#include "node/core/home/home_io.h"
#include "node/core/home/state_file_io.h"
#include "node/exchange/images/dcmtk_io.h"
#include "node/exchange/images/tally.h"
#include "node/exchange/images/wording.h"

enum { TRIES = 40, AGAIN_MS = 250 };

/* The state of receiving one file, an instance or the manifest, from the daemon. */
struct part {
    struct cli *cli;
    struct file_draft file;
    bool empty;
    bool passes; /* true if the failure concerns only this file, so that the export goes on */
    enum status written;
    char error[FILE_ERROR_CHARS];
};

static void
take_note(void *ctx, struct view json)
{
    struct part *part = ctx;
    json_auto_t *note = json_loadb((const char *)json.bytes, json.count, 0, NULL);
    part->passes = json_says(note, "reason", "images_no_study") ||
                   json_says(note, "reason", "images_broken");
    reason_print(part->cli, json);
}

static void
take_blob(void *ctx, const char *name, struct view bytes)
{
    struct part *part = ctx;
    (void)name;
    part->empty = part->empty && bytes.count == 0;
    part->written = part->written == STATUS_OK
                        ? file_draft_write(&part->file, bytes, part->error)
                        : part->written;
}

/* Fetch one file to `path`, and return an exit code.  A file that is missing or broken at the
 * source is skipped without an error.  CLI_NO means that the source is busy. */
static int
fetch_once(struct cli *cli, struct caller *caller, json_t *args, const char *path)
{
    struct part part = {.cli = cli, .empty = true};
    struct call_sink sink = {.ctx = &part, .note = take_note, .blob = take_blob};
    const struct call call = {.command = "images", .args = args};
    part.written = file_draft_begin(&part.file, path, ".new", 0644, part.error);
    int code = part.written == STATUS_OK ? caller_run(caller, &call, &sink) : CLI_YES;
    if (code == CLI_YES && part.written == STATUS_OK && !part.empty) {
        part.written = file_draft_keep(&part.file, true, part.error);
    }
    file_draft_drop(&part.file);
    code = part.passes ? CLI_YES : code;
    return code == CLI_YES && part.written != STATUS_OK
               ? cli_error(cli, CLI_TROUBLE, "%s", part.error)
               : code;
}

/* Call fetch_once, and retry up to TRIES times while the source is busy.  Takes ownership of
 * `args`. */
static int
fetch(struct cli *cli, struct caller *caller, json_t *args, const char *path)
{
    int code = fetch_once(cli, caller, args, path);
    for (int tries = 0; code == CLI_NO && tries < TRIES; tries++) {
        (void)nanosleep(&(struct timespec){0, AGAIN_MS * 1000000L}, NULL);
        code = fetch_once(cli, caller, args, path);
    }
    json_decref(args);
    return code;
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

static int
make_tally(struct cli *cli, struct caller *caller, const json_t *film, const char *folder,
           struct tally *tally)
{
    char path[HOME_IO_PATH_CHARS];
    json_auto_t *manifest = NULL;
    int code = CLI_YES;
    if (json_object_get(film, "study") == NULL) {
        return cli_error(cli, CLI_TROUBLE, "%s",
                         _("Nothing was copied: that hospital's node is too old to list its "
                           "files. Ask there for an update."));
    }
    if (home_io_path(folder, ".manifest", path) == STATUS_OK) {
        code = fetch(cli, caller, tally_ask_manifest(film), path);
        manifest = state_file_peek(path, IMPORT_FILE_BYTES_MAX);
        (void)unlink(path);
    }
    if (!tally_make(tally, film, manifest) && code == CLI_YES) {
        code = cli_error(cli, CLI_TROUBLE, "the study changed while it was listed: try again");
    }
    return code;
}

/* Read the folder `inside`, and confirm each item of the tally whose numbered file holds the
 * expected instance.  Returns the number of other instances there, or -1 if dcmtk_read
 * fails. */
static long
count_files(struct tally *tally, const char *inside)
{
    json_auto_t *all = dcmtk_read(inside, NULL, 0), *held = json_object();
    long strangers = all == NULL ? -1 : 0;
    JSON_EACH (data_set, all) {
        const char *name = strrchr(json_text(data_set, "file"), '/');
        size_t number = name == NULL ? 0 : strtoul(name + 1, NULL, 10);
        if (number > 0 && number <= tally->count &&
            tally_came(&tally->at[number - 1], data_set)) {
            json_object_set_new(held, tally->at[number - 1].uid, json_true());
        } else {
            strangers += dicom_text(data_set, TAG_INSTANCE)[0] != '\0';
        }
    }
    tally_confirm(tally, held);
    return strangers;
}

/* Fetch the files that the folder lacks, but refuse a folder with other images.  If the source
 * listed no UIDs, first fetch its first instance, to compare that UID with the folder's first
 * file. */
static int
fetch_all(struct cli *cli, struct caller *caller, const json_t *film, const char *inside,
          struct tally *tally)
{
    char name[32], path[HOME_IO_PATH_CHARS];
    int code = CLI_YES;
    if (tally->at[0].uid[0] == '\0' && home_io_path(inside, "../.first", path) == STATUS_OK) {
        code = fetch(cli, caller, tally_ask(tally, 0, film), path);
        int fd = open(path, O_RDONLY | O_CLOEXEC);
        if (fd >= 0) {
            json_auto_t *first = dcmtk_read_one(fd);
            (void)tally_came(&tally->at[0], first);
            (void)close(fd);
            (void)unlink(path);
        }
    }

    long strangers = code == CLI_YES ? count_files(tally, inside) : 0;
    if (strangers != 0) {
        return strangers < 0 ? cli_error(cli, CLI_TROUBLE,
                                         "copying needs the programs of dcmtk: install them")
                             : cli_error(cli, CLI_TROUBLE,
                                         "%s has other images: name another folder", inside);
    }

    for (size_t i = 0; code == CLI_YES && i < tally->count; i++) {
        snprintf(name, sizeof name, "%08zu", i + 1);
        if (home_io_path(inside, name, path) != STATUS_OK) {
            return cli_error(cli, CLI_TROUBLE, "%.64s...: the path is too long", inside);
        }
        if (!tally->at[i].confirmed) {
            code = fetch(cli, caller, tally_ask(tally, i, film), path);
        }
        say_progress(cli, i + 1, tally->count);
    }

    (void)count_files(tally, inside);
    return code;
}

/* Write the DICOMDIR, and return how many files it lists.  That may be fewer than the folder
 * has, because dcmmkdir omits SOP classes that it does not know. */
static size_t
list_files(const char *folder)
{
    struct dcmtk_command command = {.grant = {folder, .writes = true}};
    struct dcmtk_output out = {.most = (size_t)64 << 20};
    size_t count = 0;
    dcmtk_add_words(&command, "dcmmkdir +r +I -Nxc -Nec -Nrc -nb +D");
    dcmtk_add(&command, "%s/DICOMDIR", folder);
    dcmtk_add_words(&command, "+id");
    dcmtk_add(&command, "%s", folder);
    dcmtk_add_words(&command, "DICOM");
    (void)dcmtk_run(&command, NULL, 0, NULL);
    command.grant.folder = folder;
    dcmtk_add_words(&command, "dcmdump -q +P 0004,1500");
    dcmtk_add(&command, "%s/DICOMDIR", folder);
    (void)dcmtk_run(&command, NULL, 0, &out);
    for (size_t i = 0; i < out.count; i++) {
        count += out.bytes[i] == '\n';
    }

    free(out.bytes);
    return count;
}

/* Report whether the folder is complete, and if so write its DICOMDIR.  Returns the exit
 * code. */
static int
finish(struct cli *cli, const struct tally *tally, const char *folder)
{
    char text[WORDING_CHARS];
    const size_t count = tally_confirmed(tally), total = tally_total(tally);
    if (count < total) {
        json_auto_t *task =
            json_pack("{s:s,s:I,s:I,s:o}", "state", "incomplete", "done", (json_int_t)count,
                      "total", (json_int_t)total, "missing", tally_missing(tally));
        return cli_error(cli, CLI_TROUBLE, "%s: %s", folder, wording_copy(task, true, text));
    }

    size_t listed = list_files(folder);
    if (listed < count) {
        return cli_error(cli, CLI_NO,
                         "%s has all %zu files, but its DICOMDIR lists only %zu: import the "
                         "folder DICOM itself",
                         folder, count, listed);
    }

    cli_print(cli, _("%s: %zu images, with a DICOMDIR, as on a CD\n"), folder, count);
    return CLI_YES;
}

int
images_folder(struct cli *cli, json_t *args, const char *folder)
{
    struct caller *caller = caller_open(cli);
    char inside[HOME_IO_PATH_CHARS] = "", base[HOME_IO_PATH_CHARS];
    json_auto_t *film = NULL;
    struct call_sink sink = {.ctx = &film, .data = call_keep_last};
    const struct call call = {.command = "images", .args = args};
    struct tally tally = {0};

    /* dcmtk would not take an argument that begins with +, - or @ for a path. */
    snprintf(base, sizeof base, "%s%s", strchr("+-@", folder[0]) != NULL ? "./" : "", folder);
    int code = home_io_path(base, "DICOM", inside) != STATUS_OK ||
                       (mkdir(folder, 0700) != 0 && errno != EEXIST) ||
                       (mkdir(inside, 0700) != 0 && errno != EEXIST)
                   ? cli_error(cli, CLI_TROUBLE, "make %s: %s", inside, strerror(errno))
                   : caller_run(caller, &call, &sink);
    code = code == CLI_YES ? make_tally(cli, caller, film, base, &tally) : code;
    code = code == CLI_YES ? fetch_all(cli, caller, film, inside, &tally) : code;
    if (code == CLI_YES || tally_confirmed(&tally) > 0) {
        int ended = finish(cli, &tally, base);
        code = code == CLI_YES ? ended : code;
    }

    tally_free(&tally);
    json_decref(args);
    caller_close(caller);
    return code;
}
