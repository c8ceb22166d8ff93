/* import/cli/import_handler.c: hands each report and problem of a file to the importer, and
 * tells the user about it. */
#include "node/results/import/cli/import_state.h"

#include "node/results/import/cli/first_table.h"
#include "node/results/import/cli/importer_state.h"
#include "node/results/import/cli/pending_parts.h"
#include "node/results/import/cli/unmapped.h"
#include "node/results/import/print.h"
#include "node/results/rules/cli/backlog.h"
#include "node/results/source/document/document_io.h"
#include "proto/imaging.h"

static void
print_line(void *user, const char *text)
{
    fprintf(user, "%s\n", text);
}

/* A report is published without a file that cannot be kept, so its sender must be told. */
static void
print_lost_attachments(const struct import *im, const struct imported *imported)
{
    if (im->cli->json || im->told != NULL || im->retrying) {
        return;
    }
    for (size_t i = 0; i < imported->warning_count; i++) {
        char line[1200], file[400];
        if (imported->warnings[i].cause == PROBLEM_LOST_FILE) {
            problem_describe(&imported->warnings[i], line, sizeof line);
            text_show(text_view(imported->warnings[i].file), file, sizeof file);
            (void)cli_error(im->cli, CLI_NO, "%s: %s", file, line);
        }
    }
}

const struct profile *
import_profile_of(const struct import_options *options)
{
    const struct profile *p =
        options->sender == NULL ? NULL
                                : profiles_find(options->profiles, text_view(options->sender));
    const bool for_clinic = p != NULL && options->institution[0] != '\0';
    return for_clinic && !profile_has_field(p, FIELD_INSTITUTION) ? NULL : p;
}

static bool
is_new_document(const struct import *im, const struct problem *problem)
{
    return problem->kind == PROBLEM_REFUSED && import_profile_of(im->options) == NULL &&
           document_is(problem->raw);
}

/* Only the command line has a path and `options`; an upload has neither. */
static bool
may_advise(const struct import *im)
{
    return im->path != NULL && im->importer != NULL && !im->atomic && !im->retrying;
}

static enum status
take_report(void *user, const struct imported *imported)
{
    struct import *im = user;
    const bool would_wait = imported->waits || imported->lacking || imported->unnamed;
    /* A merge leaves the quarantine once it is carried out; the importer sees to that. */
    im->waits = im->waits || would_wait || imported->action == IMPORT_MERGE;
    if (im->backlog != NULL && imported->action == IMPORT_PUBLISH) {
        backlog_add(im->backlog, imported->report, im->options->now_s);
    }
    if (im->collects != NULL || im->backlog != NULL) {
        return STATUS_OK;
    }
    imported->report->held =
        imported->report->held || im->hold || (im->importer != NULL && im->importer->hold);
    im->open += imported->action == IMPORT_PUBLISH && imaging_is_open(imported->report);
    const bool names_nobody =
        imported->lacking && imported->report->patient->n_identifiers == 0;
    const bool awaits_source = imported->waits && imported->needs_source;
    im->needs_source |= imported->needs_source;
    if ((names_nobody || awaits_source) && may_advise(im) &&
        import_profile_of(im->options) == NULL) {
        if (awaits_source ||
            first_table_has_unread_card(im->options, im->path, imported->raw)) {
            first_table_advise(im->cli, im->options, im->path, imported->raw);
        }
        im->path = NULL; /* The check is slow, so only the file's first such report gets it. */
    }
    if (im->importer != NULL) {
        print_lost_attachments(im, imported);
        enum status st = imported->waits || imported->lacking
                             ? importer_keep(im->importer, imported)
                             : STATUS_OK;
        return st == STATUS_OK ? importer_report(im->importer, imported) : st;
    }
    im->kept_back += imported->action == IMPORT_HOLD;
    if (!im->cli->json) {
        imported_lines(imported, print_line, im->cli->out);
        return ferror(im->cli->out) ? STATUS_IO : STATUS_OK;
    }
    char *text = imported_json(imported);
    text[strlen(text) - 1] = ','; /* The object goes on with the members of a dry run. */
    bool written =
        fprintf(im->cli->out,
                "%s\"would_wait\":%s,\"not_covered\":[\"patients\",\"earlier_versions\"]}\n",
                text, would_wait ? "true" : "false") >= 0;
    free(text);
    return written ? STATUS_OK : STATUS_IO;
}

static void
collect_unmapped(void *user, const struct import_unmapped *unmapped)
{
    const struct import *im = user;
    unmapped_add(im->collects, unmapped);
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

enum status
import_take_problem(void *user, const struct problem *problem)
{
    struct import *im = user;
    if (im->collects != NULL && (im->retrying || problem->kind != PROBLEM_REFUSED)) {
        return STATUS_OK;
    }
    if (im->retrying && problem->kind == PROBLEM_REFUSED &&
        problem->waits_for == IMPORT_WAIT_REST) {
        rest_add(im->rest, im->importer->retried, problem);
    }
    if (im->retrying && problem->legible != NULL && im->importer != NULL) {
        /* Its patient may be known by now, or one of its tests may have become sensitive. */
        TRY(importer_pending(im->importer, problem->legible, false));
    }
    if (im->due || im->quiet) {
        return STATUS_OK; /* nobody asked: `huren quarantine list` says it */
    }
    im->needs_source |= problem->cause == PROBLEM_NEEDS_SOURCE;
    im->uncovered += problem->waits_for == IMPORT_WAIT_ROW;
    char line[1200], file[400];
    problem_describe(problem, line, sizeof line);
    text_show(text_view(problem->file), file, sizeof file);

    /* A page leaves out the word that marks an upload. */
    const char *place =
        file + (im->cli->bare ? text_begins_any(text_view(file),
                                                IMPORT_UPLOAD_NAME "/|" IMPORT_UPLOAD_NAME)
                              : 0);
    (void)cli_error(im->cli, CLI_NO, place[0] != '\0' ? N_("%s: %s%s") : "%s%s%s", place,
                    label_of(im, problem), line);
    if (may_advise(im) && (problem->missing_columns != NULL || is_new_document(im, problem))) {
        first_table_advise(im->cli, im->options, im->path, problem->raw);
        im->path = NULL; /* Its other sheets get no advice of their own. */
    }
    im->unkept = im->unkept || (problem->kind == PROBLEM_REFUSED &&
                                problem->raw.count > HL7_MESSAGE_BYTES_MAX);
    enum status st = im->importer == NULL || im->retrying
                         ? STATUS_OK
                         : importer_problem(im->importer, problem);
    if (im->told != NULL && problem->kind != PROBLEM_WARNING && st == STATUS_OK) {
        im->told(
            im->user,
            &(struct record_result){
                .record = problem->record == 0 ? 1 : problem->record,
                .report_id = "",
                .reason = line,
                .quarantined = problem->waits_for == IMPORT_WAIT_ROW && !im->atomic,
                .outcome = problem->kind == PROBLEM_REFUSED ? RECORD_REFUSED : RECORD_IGNORED});
    }
    return st;
}

struct import_handler
import_handler_of(struct import *im)
{
    return (struct import_handler){im, take_report, import_take_problem,
                                   im->collects == NULL ? NULL : collect_unmapped};
}
