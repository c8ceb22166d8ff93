/* huren import: walks the files and folders that it is given, and opens each file. */
#include <jansson.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#include "node/core/home/file_io.h"
#include "node/core/home/file_label.h"
#include "node/core/home/progress_io.h"
#include "node/core/table/open_io.h"
#include "node/results/import/cli/command.h"
#include "node/results/import/cli/folder.h"
#include "node/results/import/cli/import_state.h"
#include "node/results/import/cli/importer_state.h"
#include "node/results/import/cli/large_file.h"
#include "node/results/import/cli/unmapped.h"
#include "node/results/import/import.h"
#include "node/results/import/sheets/csv.h"
#include "node/results/import/sheets/heading_words.h"
#include "node/results/rules/cli/backlog.h"
#include "proto/limits.h"
#include "proto/memory.h"
#include "proto/text.h"
#include "proto/words.h"

struct large {
    struct import *im;
    const struct import_options *options;
    struct file_label label;
    struct import_more more;
};

static bool
import_part(void *user, struct parts_one *part)
{
    struct large *l = user;
    char name[FILE_PATH_CHARS_MAX + 80];
    if (part->messages) {
        snprintf(name, sizeof name, _("%s, part %u"), l->label.text, part->number);
        progress_done(part->taken);
        return import_text(l->im, l->options, name, part->bytes, NULL);
    }
    l->more.last = part->last;
    if (!import_text(l->im, l->options, l->label.text, part->bytes, &l->more)) {
        return false;
    }
    part->taken = l->more.taken;
    progress_done(part->taken);
    return part->last || part->taken > 0; /* else it was told why it cannot go on */
}

/* A file above the limit: messages and CSV files are read in parts, and for the rest `why` says
 * what is wrong. */
static bool
import_large(struct import *im, const struct import_options *o, const char *path,
             const char *why)
{
    struct large l = {.im = im, .options = o, .label = file_label(path)};
    char error[FILE_ERROR_CHARS];
    struct stat sb;
    const bool is_short = im->importer != NULL && im->importer->is_short;
    if (is_short || isatty(STDOUT_FILENO) != 1) { /* Otherwise each report has a line. */
        progress_begin();
    }
    progress_step(_("reading"), stat(path, &sb) == 0 ? (uint64_t)sb.st_size : 0);
    const enum status st = im->patients || strcmp(path, "-") == 0
                               ? STATUS_UNSUPPORTED
                               : parts_read(path, import_part, &l, error);
    progress_end();
    free(l.more.head);
    if (st == STATUS_UNSUPPORTED) {
        (void)cli_error(im->cli, CLI_TROUBLE,
                        "%s; save it as CSV UTF-8, or export shorter periods, a file each, and "
                        "import their folder",
                        why);
    } else if (st != STATUS_OK && st != STATUS_REFUSED) { /* that was told */
        (void)cli_error(im->cli, CLI_TROUBLE, "%s", error);
    }
    return st == STATUS_OK;
}

/* Put a file that its decoder refuses into the quarantine. */
static bool
refuse_file(struct import *im, const char *path)
{
    enum { COPY_PAUSE_S = 30 }; /* Half a workbook is refused too, and a copy may pause. */
    char error[FILE_ERROR_CHARS];
    struct stat file;
    uint8_t *bytes;
    size_t count;
    im->has_bad_file = true;
    if (im->importer == NULL || im->atomic || table_has_wish() || stat(path, &file) != 0 ||
        !S_ISREG(file.st_mode)) {
        return false;
    }
    const bool may_grow = im->folders && llabs(time(NULL) - file.st_mtime) < COPY_PAUSE_S;
    if (may_grow ||
        file_read(path, HL7_MESSAGE_BYTES_MAX, &bytes, &count, error) != STATUS_OK) {
        return false;
    }
    const struct file_label label = file_label(path);
    const struct problem p = {.kind = PROBLEM_REFUSED,
                              .file = label.text,
                              .reason = _("is not a readable workbook"),
                              .raw = {bytes, count}};
    const enum status st = importer_problem(im->importer, &p);
    free(bytes);
    return st == STATUS_OK;
}

/* False: the file is neither stored nor kept. */
static bool
import_file(struct import *im, const char *path)
{
    const struct import_options *o = im->options;
    uint8_t *bytes = NULL;
    size_t count = 0;
    im->unkept = im->partly = false;
    const struct file_label label = file_label(path);
    const char *name = strcmp(path, "-") == 0 ? _("standard input") : label.text;
    char why[FILE_ERROR_CHARS];
    enum status st =
        table_open_all(path, IMPORT_FILE_BYTES_MAX,
                       import_profile_of(o) != NULL ? heading_is_understood : csv_is_column,
                       &bytes, &count, why);
    if (st == STATUS_TOO_BIG) {
        return import_large(im, o, path, why);
    }
    if (why[0] != '\0') {
        (void)cli_error(im->cli, CLI_TROUBLE, "%s", why);
    }
    if (st == STATUS_MALFORMED) {
        return refuse_file(im, path);
    }
    return st == STATUS_OK && import_content(im, o, name, bytes, count);
}

/* A file of a folder is done, and may be moved, if all of it is stored or kept. */
static bool
take_from_folder(void *user, const char *path)
{
    struct import *im = user;
    bool taken = import_file(im, path);
    const char *why = NULL;
    if (im->unkept) {
        why = _("what was refused in it is too large to be kept in quarantine");
    } else if (im->partly) {
        why = _("only a part of it was read");
    } else if (table_has_more()) {
        why = _("--sheet left out a sheet with a table");
    }
    if (taken && why != NULL && im->done != NULL) {
        (void)cli_error(im->cli, CLI_TROUBLE, "%s: stays where it is: %s",
                        file_label(path).text, why);
        taken = false;
    }
    im->has_bad_file = im->has_bad_file || !taken;
    return taken;
}

static bool
store_files(void *user)
{
    const struct import *im = user;
    return im->importer == NULL || (importer_flush(im->importer) && !im->importer->lost);
}

/* A file, or all files of a folder. */
static bool
import_path(struct import *im, const char *path)
{
    char why[FILE_ERROR_CHARS];
    if (!folder_is_one(path)) {
        im->path = strcmp(path, "-") == 0 ? NULL : path;
        const bool taken = import_file(im, path);
        im->path = NULL;
        return (taken || !im->atomic) && store_files(im) && taken;
    }
    im->folders = true;
    struct folder_reading r = {path,
                               im->done,
                               im->watch,
                               take_from_folder,
                               store_files,
                               .user = im,
                               .is_survey = im->collects != NULL};
    const bool ok = folder_import(&r, why);
    if (r.growing > 0) {
        (void)cli_error(im->cli, CLI_YES,
                        "%s: %zu files are still being written, and stay for the next run",
                        file_label(path).text, r.growing);
    }
    if (why[0] != '\0') {
        (void)cli_error(im->cli, CLI_TROUBLE, "%s", why);
    }
    return ok;
}

static bool
import_paths(struct import *im, int argc, char **argv)
{
    const bool has_several =
        im->importer != NULL && (argc > 2 || (argc == 2 && folder_is_one(argv[1])));
    if (has_several) {
        importer_begin_files(im->importer);
    }

    bool ok = true;
    for (int i = 1; i < argc; i++) {
        ok = import_path(im, argv[i]) && ok;
    }
    return (!has_several || importer_end_files(im->importer)) && ok;
}

bool
import_can_reread(const char *path)
{
    struct stat file;
    return strcmp(path, "-") != 0 && stat(path, &file) == 0 &&
           (S_ISREG(file.st_mode) || S_ISDIR(file.st_mode));
}

bool
import_backlog_is_accepted(const struct import *im, const struct import_options *o, int argc,
                           char **argv)
{
    if (im->patients || argc < 2 || !backlog_is_first(im->cli)) {
        return true;
    }
    json_auto_t *backlog = json_object();
    struct cli silent = *im->cli; /* The import itself reports the problems of the files. */
    struct import survey = {.cli = &silent, .options = o, .backlog = backlog};
    silent.err = fopen("/dev/null", "we");
    for (int i = 1; silent.err != NULL && i < argc; i++) {
        if (import_can_reread(argv[i])) {
            (void)import_path(&survey, argv[i]);
        }
    }
    if (silent.err != NULL) {
        (void)fclose(silent.err);
    }
    return backlog_is_accepted(im->cli, backlog);
}

int
import_execute(struct import *im, const struct import_options *o, bool retry, int argc,
               char **argv)
{
    bool ok = true;
    im->options = o;
    im->retrying = retry;
    if (im->importer != NULL) {
        im->importer->sender = o->sender;
        im->importer->atomic = im->atomic;
    }
    if (retry) {
        ok = import_retry_all(im);
    }
    ok = import_paths(im, argc, argv) && ok;
    if (im->collects != NULL) {
        ok = (im->xlsx != NULL ? unmapped_write(im->cli, im->collects, im->xlsx)
                               : unmapped_print(im->cli, im->collects)) &&
             ok;
        return ok && !im->has_bad_file && fflush(im->cli->out) == 0 ? CLI_YES : CLI_TROUBLE;
    }
    if (im->watch != NULL) {
        im->watch->is_read = ok;
    }
    return import_conclude(im, ok);
}

int
import_from_memory(struct import *im, const struct import_options *o, const char *name,
                   struct view file)
{
    char why[FILE_ERROR_CHARS] = "";
    size_t count = file.count;
    uint8_t *bytes = xmemdup(file.bytes, count);
    enum status st =
        table_decode(name, import_profile_of(o) != NULL ? heading_is_understood : csv_is_column,
                     &bytes, &count, why);
    if (why[0] != '\0') {
        (void)cli_error(im->cli, CLI_TROUBLE, "%s", why);
    }
    if (st != STATUS_OK) {
        return st == STATUS_NO_MEMORY || st == STATUS_NO_SPACE || st == STATUS_IO ? CLI_TROUBLE
                                                                                  : CLI_NO;
    }
    const bool taken = import_content(im, o, name, bytes, count);
    return (taken || !im->atomic) && store_files(im) && taken ? CLI_YES : CLI_TROUBLE;
}
