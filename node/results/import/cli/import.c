/* huren import: read results from files and publish them. */
#include <jansson.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#include "node/core/home/file_io.h"
#include "node/core/home/progress_io.h"
#include "node/core/table/open_io.h"
#include "node/results/documents/open_io.h"
#include "node/results/import/attachments.h"
#include "node/results/import/cli/command.h"
#include "node/results/import/cli/first_table.h"
#include "node/results/import/cli/folder.h"
#include "node/results/import/cli/import_state.h"
#include "node/results/import/cli/importer_state.h"
#include "node/results/import/cli/ingest.h"
#include "node/results/import/cli/large_file.h"
#include "node/results/import/cli/outcome.h"
#include "node/results/import/cli/pending_parts.h"
#include "node/results/import/cli/refused_document.h"
#include "node/results/import/cli/remap.h"
#include "node/results/import/cli/removed_sources.h"
#include "node/results/import/cli/repair.h"
#include "node/results/import/cli/unmapped.h"
#include "node/results/import/import.h"
#include "node/results/import/print.h"
#include "node/results/import/reader_io.h"
#include "node/results/import/sheets/csv.h"
#include "node/results/import/sheets/heading_words.h"
#include "node/results/publish/obstacle.h"
#include "node/results/rules/cli/backlog.h"
#include "node/results/source/document/document_io.h"
#include "proto/civil.h"
#include "proto/imaging.h"
#include "proto/limits.h"
#include "proto/memory.h"
#include "proto/text.h"
#include "proto/words.h"

static void
print_line(void *user, const char *text)
{
    fprintf(user, "%s\n", text);
}

/* A report is published without a file that cannot be kept, so its sender must be told. */
static void
print_lost_attachments(const struct import *im, const struct imported *n)
{
    if (im->cli->json || im->told != NULL || im->retrying) {
        return;
    }
    for (size_t i = 0; i < n->warning_count; i++) {
        char line[1200], file[400];
        if (attachments_is_loss(&n->warnings[i])) {
            problem_describe(&n->warnings[i], line, sizeof line);
            text_show(text_view(n->warnings[i].file), file, sizeof file);
            (void)cli_error(im->cli, CLI_NO, "%s: %s", file, line);
        }
    }
}

static bool
is_new_document(const struct import *im, const struct problem *p)
{
    return p->kind == PROBLEM_REFUSED && import_profile_of(im->options) == NULL &&
           document_is(p->raw);
}

/* Only the command line has a path and `options`; an upload has neither. */
static bool
may_advise(const struct import *im)
{
    return im->path != NULL && im->importer != NULL && !im->atomic && !im->retrying;
}

static enum status
print_report(void *user, const struct imported *n)
{
    struct import *im = user;
    const bool would_wait = n->waits || n->lacking || n->unnamed;
    /* A merge leaves the quarantine once it is carried out; the importer sees to that. */
    im->waits = im->waits || would_wait || n->action == IMPORT_MERGE;
    if (im->backlog != NULL && n->action == IMPORT_PUBLISH) {
        backlog_add(im->backlog, n->report, im->options->now_s);
    }
    if (im->collects != NULL || im->backlog != NULL) {
        return STATUS_OK;
    }
    n->report->held =
        n->report->held || im->hold || (im->importer != NULL && im->importer->hold);
    im->open += n->action == IMPORT_PUBLISH && imaging_is_open(n->report);
    const bool names_nobody = n->lacking && n->report->patient->n_identifiers == 0;
    const bool awaits_source = n->waits && strstr(n->action_reason, "huren source add") != NULL;
    if ((names_nobody || awaits_source) && may_advise(im) &&
        import_profile_of(im->options) == NULL) {
        if (awaits_source || first_table_has_unread_card(im->options, im->path, n->raw)) {
            first_table_advise(im->cli, im->options, im->path, n->raw);
        }
        im->path = NULL; /* The check is slow, so only the file's first such report gets it. */
    }
    if (im->importer != NULL) {
        print_lost_attachments(im, n);
        enum status st = n->waits || n->lacking ? importer_keep(im->importer, n) : STATUS_OK;
        return st == STATUS_OK ? importer_report(im->importer, n) : st;
    }
    im->held += n->action == IMPORT_HOLD;
    if (!im->cli->json) {
        imported_lines(n, print_line, im->cli->out);
        return ferror(im->cli->out) ? STATUS_IO : STATUS_OK;
    }
    char *text = imported_json(n);
    text[strlen(text) - 1] = ','; /* The object goes on with the members of a dry run. */
    bool written =
        fprintf(im->cli->out,
                "%s\"would_wait\":%s,\"not_covered\":[\"patients\",\"earlier_versions\"]}\n",
                text, would_wait ? "true" : "false") >= 0;
    free(text);
    return written ? STATUS_OK : STATUS_IO;
}

static void
collect_unmapped(void *user, const struct import_unmapped *u)
{
    const struct import *im = user;
    unmapped_add(im->collects, u);
}

/* Programs may look for the English labels, so only pages and a terminal's short form translate
 * them. */
static const char *
label_of(const struct import *im, const struct problem *problem)
{
    static const char *const labels[] = {"", N_("ignored: "), N_("warning: ")};
    const bool is_short = im->importer != NULL && im->importer->is_short;
    if ((is_short || im->cli->bare) && problem->kind != PROBLEM_REFUSED) {
        return _(labels[problem->kind]);
    }
    return labels[problem->kind];
}

static enum status
print_problem(void *user, const struct problem *p)
{
    struct import *im = user;
    if (im->collects != NULL && (im->retrying || p->kind != PROBLEM_REFUSED)) {
        return STATUS_OK;
    }
    if (im->retrying && p->kind == PROBLEM_REFUSED && p->waits_for == IMPORT_WAIT_REST) {
        rest_add(im->rest, im->importer->retried, p);
    }
    if (im->retrying && p->legible != NULL && im->importer != NULL) {
        /* Its patient may be known by now, or one of its tests may have become sensitive. */
        TRY(importer_pending(im->importer, p->legible, false));
    }
    if (im->due || im->quiet) {
        return STATUS_OK; /* nobody asked: `huren quarantine list` says it */
    }
    im->uncovered += p->waits_for == IMPORT_WAIT_ROW;
    char line[1200], file[400];
    problem_describe(p, line, sizeof line);
    text_show(text_view(p->file), file, sizeof file);

    /* An upload has no name that its user knows, so a page shows only its sheet. */
    const char *place =
        file + (im->cli->bare ? text_begins_any(text_view(file), IMPORT_UPLOAD_NAME) : 0);
    (void)cli_error(im->cli, CLI_NO, place[0] != '\0' ? N_("%s: %s%s") : "%s%s%s", place,
                    label_of(im, p), line);
    if (may_advise(im) && (p->missing_columns != NULL || is_new_document(im, p))) {
        first_table_advise(im->cli, im->options, im->path, p->raw);
        im->path = NULL; /* Its other sheets get no advice of their own. */
    }
    im->unkept =
        im->unkept || (p->kind == PROBLEM_REFUSED && p->raw.count > HL7_MESSAGE_BYTES_MAX);
    enum status st =
        im->importer == NULL || im->retrying ? STATUS_OK : importer_problem(im->importer, p);
    if (im->told != NULL && p->kind != PROBLEM_WARNING && st == STATUS_OK) {
        im->told(im->user,
                 &(struct record_result){
                     .record = p->record == 0 ? 1 : p->record,
                     .report_id = "",
                     .reason = line,
                     .quarantined = p->waits_for == IMPORT_WAIT_ROW && !im->atomic,
                     .outcome = p->kind == PROBLEM_REFUSED ? RECORD_REFUSED : RECORD_IGNORED});
    }
    return st;
}

/* Documents of other systems become messages.  *count is 0 if they gave none, which is told.
 * False: the trouble lies here. */
static bool
read_documents(struct import *im, const struct import_options *o, const char *name,
               uint8_t **bytes, size_t *count)
{
    size_t refused;
    uint8_t *before = *bytes;
    struct problem p = {.kind = PROBLEM_WARNING, .file = name, .raw = {before, *count}};
    char said[DOCUMENTS_SAID_CHARS];
    if (!documents_are(p.raw)) {
        return true;
    }
    enum status st = documents_read(p.raw, bytes, count, &refused, said);
    bool others = st == STATUS_UNSUPPORTED;
    im->refused += (uint32_t)refused + (st != STATUS_OK && !others);
    im->ignored += others;
    im->partly = refused > 0;
    if (st != STATUS_OK) {
        p.kind = others ? PROBLEM_IGNORED : PROBLEM_REFUSED;
        *count = 0;
    }
    if (im->atomic && refused > 0) {
        p.kind = PROBLEM_REFUSED;
    }
    if (st != STATUS_OK || said[0] != '\0') {
        p.reason = said[0] != '\0' ? said : status_text(st);
        st = st == STATUS_NO_MEMORY || st == STATUS_IO ? st : print_problem(im, &p);
    }
    const bool stores = st == STATUS_OK && im->importer != NULL && im->collects == NULL;
    if (stores && im->partly && p.kind == PROBLEM_WARNING) {
        p.kind =
            PROBLEM_REFUSED; /* The document is kept for the reports that it did not give. */
        p.reason = said;
        st = importer_problem(im->importer, &p);
    }
    if (stores && p.kind == PROBLEM_REFUSED) {
        THEN(st, refused_document_announce(im->importer, o, p.raw));
    }
    free(before);
    return st == STATUS_OK || cli_fail(im->cli, "%s: %s", name, status_text(st));
}

/* Replace what an earlier profile made of this table.  False: it must not be imported. */
static bool
repair_first(struct import *im, const struct import_options *o, const char *name,
             struct view text)
{
    const struct profile *p = import_profile_of(o);
    struct repair_counts counts;
    const bool stores = im->importer != NULL && im->collects == NULL && !im->patients;
    if (p == NULL || !stores || im->retrying || im->atomic) {
        return true;
    }
    if (!repair_texts(im->importer, o, p, &(struct repair_text){name, text}, 1, REPAIR_GUARDED,
                      &counts)) {
        return false;
    }
    if (counts.are_many) {
        (void)cli_error(
            im->cli, CLI_TROUBLE,
            "%s: not imported, because the changed profile would withdraw %zu of its reports; "
            "undo the change, or confirm it: huren source add %s FILE --yes --withdraw",
            name, counts.withdraws, p->name);
    }
    return !counts.are_many;
}

static void
add_counts(struct import *im, const struct import_counts *counts)
{
    im->reports += counts->reports;
    im->refused += counts->refused;
    im->ignored += counts->ignored;
    im->results += counts->results;
    im->unmapped += counts->unmapped;
}

static bool
import_text(struct import *im, const struct import_options *o, const char *name,
            struct view text, struct import_more *more)
{
    struct import_counts counts;
    const struct import_handler handler = {im, print_report, print_problem,
                                           im->collects == NULL ? NULL : collect_unmapped};
    if (im->reader != NULL) {
        return import_bytes(o, name, text, im->reader, &counts) == STATUS_OK;
    }
    if (more == NULL && !repair_first(im, o, name, text)) {
        return false;
    }
    if (im->patients && im->importer != NULL) {
        im->importer->patients = true;
    }
    const enum status st =
        more != NULL
            ? import_more(o, name, text, more, &handler, &counts)
            : (im->patients ? import_patients : import_bytes)(o, name, text, &handler, &counts);
    add_counts(im, &counts);
    return st == STATUS_OK || cli_fail(im->cli, "%s: %s", name, status_text(st));
}

struct large {
    struct import *im;
    const struct import_options *options;
    const char *path;
    struct import_more more;
};

static bool
import_part(void *user, struct parts_one *part)
{
    struct large *l = user;
    char name[FILE_PATH_CHARS_MAX + 80];
    if (part->messages) {
        snprintf(name, sizeof name, _("%s, part %u"), l->path, part->number);
        progress_done(part->taken);
        return import_text(l->im, l->options, name, part->bytes, NULL);
    }
    l->more.last = part->last;
    if (!import_text(l->im, l->options, l->path, part->bytes, &l->more)) {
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
    struct large l = {.im = im, .options = o, .path = path};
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

const struct profile *
import_profile_of(const struct import_options *o)
{
    const struct profile *p =
        o->sender == NULL ? NULL : profiles_find(o->profiles, text_view(o->sender));
    const bool for_clinic = p != NULL && o->institution[0] != '\0';
    return for_clinic && !profile_has_field(p, FIELD_INSTITUTION) ? NULL : p;
}

static bool
is_vendor_document(const struct import_options *o, struct view file)
{
    return import_profile_of(o) != NULL && import_profile_of(o)->kind == PROFILE_DOCUMENT &&
           document_is(file);
}

/* Flatten a vendor's XML or JSON, and import its rows. */
static bool
import_document(struct import *im, const struct import_options *o, const char *name,
                struct view file)
{
    char why[PAYLOAD_ERROR_CHARS];
    struct rows rows = {0};
    size_t count = 0;
    enum status st =
        document_read(file, im->patients ? NULL : import_profile_of(o), &rows, why);
    if (st == STATUS_MALFORMED || st == STATUS_TOO_BIG) {
        im->refused++;
        const struct problem p = {
            .kind = PROBLEM_REFUSED, .file = name, .reason = why, .raw = file};
        return print_problem(im, &p) == STATUS_OK;
    }
    if (st != STATUS_OK) {
        return cli_fail(im->cli, "%s: %s", name, status_text(st));
    }
    uint8_t *csv = rows_csv(&rows, &count);
    rows_free(&rows);
    const bool read = import_text(im, o, name, (struct view){csv, count}, NULL);
    free(csv);
    return read;
}

/* Import a file whose workbook, if it was one, is decoded.  Frees `bytes`. */
static bool
import_content(struct import *im, const struct import_options *o, const char *name,
               uint8_t *bytes, size_t count)
{
    if (is_vendor_document(o, (struct view){bytes, count})) {
        const bool read = import_document(im, o, name, (struct view){bytes, count});
        free(bytes);
        return read;
    }
    if (!read_documents(im, o, name, &bytes, &count)) {
        return false;
    }
    if (bytes == NULL) { /* it was told that there is no report */
        return true;
    }
    const bool read = import_text(im, o, name, (struct view){bytes, count}, NULL);
    free(bytes);
    return read;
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
    const struct problem p = {.kind = PROBLEM_REFUSED,
                              .file = path,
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
    const char *name = strcmp(path, "-") == 0 ? _("standard input") : path;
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
        (void)cli_error(im->cli, CLI_TROUBLE, "%s: stays where it is: %s", path, why);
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
                        path, r.growing);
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

/* Is `file` this path, or one of its sheets? */
static bool
is_from_file(const char *file, const char *path)
{
    return path != NULL && text_begins(text_view(file), path) &&
           strchr("[", file[strlen(path)]) != NULL;
}

const char *
import_clinic_source(const struct import_options *options)
{
    const char *name = NULL;
    size_t count = 0;
    for (size_t i = 0; i < options->profiles->count; i++) {
        const struct profile *profile = options->profiles->at[i];
        const char *owner = profile->constants[FIELD_INSTITUTION];
        if (profile->kind != PROFILE_DATABASE && owner != NULL &&
            strcmp(owner, options->institution) == 0) {
            name = profile->name;
            count++;
        }
    }
    return count == 1 ? name : NULL;
}

/* Return the source that a record belongs to although it was imported without one, or NULL.
 * That is the source which is being saved, or else the one that reads a clinic's new uploads.
 * It takes its sample, and the uploads with its columns, which have no file name. */
static const char *
source_of_record(const struct import *im, const struct import_options *options,
                 const char *file, struct view raw)
{
    const char *source = im->source != NULL ? im->source : import_clinic_source(options);
    const bool is_sample =
        is_from_file(file, im->path) && strcmp(options->institution, im->cli->member) == 0;
    const bool is_upload = source != NULL && is_from_file(file, IMPORT_UPLOAD_NAME) &&
                           first_table_fits(options, file, raw, source);
    return is_sample || is_upload ? source : NULL;
}

/* Read a record from the quarantine again.  True when it now gives reports. */
static bool
retry_record(void *user, const char *file, struct view raw)
{
    struct import *im = user;
    struct import_counts counts;
    const struct import_handler handler = {im, print_report, print_problem,
                                           im->collects == NULL ? NULL : collect_unmapped};
    struct import_options options = *im->options;
    options.institution = im->importer->member;
    if (im->importer->sender == NULL) {
        im->importer->sender = source_of_record(im, &options, file, raw);
    }
    const char *named = im->importer->sender;
    options.sender = named != NULL ? named : importer_sender(file);
    options.live = importer_sender(file) != NULL;
    options.arrived_s = importer_arrived_s(im->importer->waited);
    const char *zone = im->importer->zone;
    if (zone != NULL && !civil_parse_offset(text_view(zone), &options.offset_min)) {
        return false;
    }
    im->waits = false;
    if (im->source != NULL && named != NULL && strcmp(named, im->source) != 0) {
        return false;
    }
    if (json_says(im->importer->waited, "waits", OBSTACLE_PACKED) && im->collects == NULL) {
        importer_resend(im->importer, file, raw);
        return false;
    }
    char reason[REMOVED_REASON_CHARS];
    if (removed_source_holds(im->cli->home, im->removals, &options, raw, reason)) {
        im->refused++;
        if (!im->quiet && im->collects == NULL && !im->due) {
            (void)cli_error(im->cli, CLI_NO, "%s: %s", file, reason);
        }
        return false;
    }
    if (is_vendor_document(&options, raw)) {
        const uint32_t before = im->refused;
        return import_document(im, &options, file, raw) && im->collects == NULL &&
               im->refused == before && !im->waits;
    }
    uint8_t *text = NULL; /* a document that could not be read before */
    char said[DOCUMENTS_SAID_CHARS];
    size_t count, refused = 0;
    if (documents_are(raw)) {
        if (documents_read(raw, &text, &count, &refused, said) != STATUS_OK) {
            im->refused++;
            return false;
        }
        raw = (struct view){text, count};
    }
    enum status st = reader_import(im->cli->home, &options, file, raw, &handler, &counts);
    free(text);
    counts.refused += (uint32_t)refused;
    add_counts(im, &counts);
    return im->collects == NULL && st == STATUS_OK && counts.reports > 0 &&
           counts.refused == 0 && !im->waits;
}

static bool
retry_waiting(struct import *im)
{
    json_auto_t *removals = removed_sources_read(im->cli, im->importer->caller);
    if (removals == NULL) {
        return false;
    }
    im->removals = removals;
    const bool ok = importer_retry(im->importer, im->due, retry_record, im);
    im->removals = NULL;
    return ok;
}

static bool
retry_published(struct import *im)
{
    struct remap r = {.importer = im->importer,
                      .options = im->options,
                      .mode = im->withdraws ? REPAIR_CONFIRMED : REPAIR_GUARDED,
                      .collects = im->collects,
                      .only_newest = im->only_newest};
    const bool ok = remap_published(&r);
    im->results += r.results;
    im->unmapped += r.unmapped;
    im->refused += r.is_withheld;
    return ok;
}

static void
print_counts(struct cli *cli, const struct importer_counts *c, bool has_totals)
{
    if (cli->json) {
        return;
    }
    if (has_totals) {
        cli_print(
            cli,
            "%u published, %u corrected, %u withdrawn, %u unchanged, %u not published, %u "
            "records in quarantine\n",
            (unsigned)c->published, (unsigned)c->corrected, (unsigned)c->withdrawn,
            (unsigned)c->repeats, (unsigned)(c->kept_out + c->barred),
            (unsigned)c->quarantined);
    }
    if (c->noted > 0) {
        cli_print(cli, "%u patients: local numbers are now linked to ID numbers\n",
                  (unsigned)c->noted);
    }
    if (c->refilled > 0) {
        cli_print(cli, "%u reports that were missing since the restore are served again\n",
                  (unsigned)c->refilled);
    }
    if (c->merged > 0) {
        cli_print(cli, "%u merges of patients carried out\n", (unsigned)c->merged);
    }
    if (c->queued > 0) {
        fprintf(cli->out, "%u %s\n", (unsigned)c->queued, outcome_words(RECORD_QUEUED));
    }
    if (c->waiting > 0) {
        fprintf(cli->out,
                _("%u withdrawals of results that have not arrived yet; they are kept and "
                  "applied later\n"),
                (unsigned)c->waiting);
    }
    if (c->failed > 0) {
        fprintf(cli->out, _("%u could NOT be stored: import the files again\n"),
                (unsigned)c->failed);
    }
}

int
import_conclude(const struct import *im, bool ok)
{
    bool kept_out = false;
    if (im->importer != NULL) {
        ok = (!im->retrying || importer_count_quarantine(im->importer)) && ok;
        const struct importer_counts *c = &im->importer->counts;
        print_counts(im->cli, c, !im->importer->is_short);
        kept_out = c->kept_out > 0 || c->incomplete > 0;
    }
    if (im->held > 0 && !im->cli->json) {
        cli_print(im->cli,
                  "%u of %u reports would wait or not be published. A dry run does not check "
                  "them against this node's patients and earlier versions.\n",
                  (unsigned)im->held, (unsigned)im->reports);
    }
    if (im->unmapped > 0 && !im->cli->json) {
        cli_print(im->cli,
                  "%u of %u results could not be matched to the catalog, so look-ups will miss "
                  "them. To list their codes, run: huren import --unmapped\n",
                  (unsigned)im->unmapped, (unsigned)im->results);
    }
    if (im->open > 0 && !im->cli->json) {
        cli_print(im->cli,
                  "%u imaging reports are missing details that recognition may require: "
                  "whether the images are available, complete and reviewed. Declare them in "
                  "%s/config.yaml (huren help import)\n",
                  (unsigned)im->open, im->cli->home);
    }
    ok = fflush(im->cli->out) == 0 && ok;
    /* An empty folder is no mistake: it is looked into every night. */
    if (!ok || im->has_bad_file ||
        (im->reports + im->ignored + im->uncovered == 0 && !im->retrying && !im->folders)) {
        return CLI_TROUBLE;
    }
    return im->refused > 0 || im->unmapped > 0 || kept_out ? CLI_NO : CLI_YES;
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
        im->rest = rest_new();
        ok = retry_waiting(im) && rest_join(im->rest, im->importer, retry_record, im) &&
             (im->due || retry_published(im));
    }
    ok = import_paths(im, argc, argv) && ok;
    rest_free(im->rest);
    im->rest = NULL;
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

bool
import_retry_source(struct cli *cli, const char *source, const char *sample)
{
    struct ingest in;
    struct import im = {.cli = cli,
                        .options = &in.options,
                        .retrying = true,
                        .quiet = true,
                        .source = source,
                        .path = sample,
                        .rest = rest_new()};
    bool good = ingest_begin(&in, cli, INGEST_REQUEST);
    if (good) {
        im.importer = in.importer;
        if (source != NULL || !cli->json) {
            importer_tell(in.importer, outcome_ignore, NULL);
        }
        good = retry_waiting(&im) && (source != NULL || retry_published(&im));
        const struct importer_counts *c = &in.importer->counts;
        const unsigned changed = c->published + c->corrected + c->withdrawn;
        if (changed > 0 && source == NULL && !cli->json) {
            cli_print(cli, "The code map also updated %u earlier reports.\n", changed);
        } else if (changed > 0) {
            good = importer_count_quarantine(in.importer) && good;
            print_counts(cli, c, true);
        }
    }
    ingest_end(&in);
    rest_free(im.rest);
    return good;
}
