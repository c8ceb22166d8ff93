/* import/cli/services.c: the imports that pages and HTTP calls start. */
#include "node/results/import/services.h"

#include <unistd.h>

#include "node/core/commands/files.h"
#include "node/core/home/file_label.h"
#include "node/core/vocabulary/vocabulary.h"

#include "node/results/import/cli/import_state.h"
#include "node/results/import/cli/importer_state.h"
#include "node/results/import/cli/ingest.h"
#include "node/results/import/cli/outcome.h"
#include "node/results/import/cli/unmapped.h"
#include "node/results/import/profile.h"
#include "node/results/import/specimen.h"

bool
import_read_upload(struct cli *cli, const struct import_options *options, const char *name,
                   struct view file, const struct import_handler *reader)
{
    struct import im = {.cli = cli, .reader = reader};
    return import_from_memory(&im, options, name, file) == CLI_YES;
}

/* Return the name under which an upload is read.  Its own name may identify a patient, so it is
 * kept only if it says something of the rows, as 作废.csv and 尿液.csv do. */
static struct file_label
import_upload_label(const char *file_name)
{
    struct file_label label = {IMPORT_UPLOAD_NAME};
    const struct view name = text_view(file_name);
    const bool names_specimen = (specimen_of_name(name) & ~(uint32_t)SPECIMEN_BLOOD) != 0;
    if (names_specimen || status_of_title(name) != '\0') {
        snprintf(label.text, sizeof label.text, IMPORT_UPLOAD_NAME "/%s", file_name);
    }
    return label;
}

static int
upload_from(struct import *im, const char *sender, struct upload_file file)
{
    struct ingest in;
    int code = CLI_TROUBLE;
    if (ingest_begin(&in, im->cli, INGEST_REQUEST)) {
        im->importer = in.importer;
        in.importer->polled = im->polled;
        in.options.sender = sender;
        in.importer->sender = sender;
        importer_tell(in.importer, im->told, im->user);
        in.importer->atomic = im->atomic;
        if (sender != NULL && import_profile_of(&in.options) == NULL) {
            (void)cli_error(im->cli, CLI_TROUBLE, "no source is named %s", sender);
        } else {
            code = import_from_memory(im, &in.options, import_upload_label(file.name).text,
                                      file.content);
        }
    }

    ingest_end(&in);
    return code;
}

int
import_upload_from(struct cli *cli, const char *sender, struct upload_file file, bool atomic,
                   outcome_told *told, void *user)
{
    struct import im = {.cli = cli, .atomic = atomic, .told = told, .user = user};
    return upload_from(&im, sender, file);
}

int
import_patients_from(struct cli *cli, const char *sender, struct view file, bool polled,
                     outcome_told *told, void *user)
{
    struct import im = {
        .cli = cli, .patients = true, .polled = polled, .told = told, .user = user};
    return upload_from(&im, sender, (struct upload_file){"", file});
}

int
import_upload(struct cli *cli, struct view file, bool atomic, outcome_told *told, void *user)
{
    return import_upload_from(cli, NULL, (struct upload_file){"", file}, atomic, told, user);
}

static int
import_page_file(struct import *im, const struct page_upload *upload,
                 struct import_totals *totals)
{
    struct cli *cli = im->cli;
    struct ingest in;
    int code = CLI_TROUBLE;
    if (!ingest_begin(&in, cli, INGEST_REQUEST)) {
        ingest_end(&in);
        return code;
    }

    im->importer = in.importer;
    in.options.sender =
        upload->source != NULL ? upload->source : import_clinic_source(&in.options);
    in.importer->sender = in.options.sender;
    in.importer->hold = upload->hold;
    importer_tell(in.importer, upload->told, upload->user);
    if (upload->source != NULL && import_profile_of(&in.options) == NULL) {
        (void)cli_error(cli, CLI_TROUBLE, "no source is named %s", upload->source);
    } else {
        const struct file_label label = import_upload_label(upload->file.name);
        const bool is_read =
            import_from_memory(im, &in.options, label.text, upload->file.content) == CLI_YES;
        in.importer->is_short = true; /* The page words the main counts. */
        code = import_conclude(im, is_read);
        *totals = import_totals_of(im, code);
    }

    ingest_end(&in);
    return code;
}

int
import_from_page(struct cli *cli, const struct page_upload *upload,
                 struct import_totals *totals)
{
    struct import im = {.cli = cli,
                        .patients = upload->patients,
                        .hold = upload->hold,
                        .told = upload->told,
                        .user = upload->user};
    if (!upload->patients) {
        return import_page_file(&im, upload, totals);
    }

    const int lock = lock_or_say(cli, QUARANTINE_LOCK);
    if (lock < 0) {
        return CLI_TROUBLE;
    }

    int code = import_page_file(&im, upload, totals);
    struct importer_counts released = {0};
    if (totals->patients + totals->unchanged > 0) {
        code = import_release_identified(&im, upload->source, &released) ? code : CLI_TROUBLE;
        totals->published += released.published;
        totals->corrected += released.corrected;
        totals->withdrawn += released.withdrawn;
        totals->is_release = true;
    }
    (void)close(lock);
    return code;
}

void
import_survey_upload(struct cli *cli, struct upload_file file)
{
    struct ingest in;
    struct import im = {.cli = cli, .collects = unmapped_new()};
    const bool ready = ingest_begin(&in, cli, INGEST_REQUEST);
    in.options.sender = ready ? import_clinic_source(&in.options) : NULL;
    /* List exact names too, so that they become code map rows that the operator can see. */
    in.options.match_names = false;
    if (ready && import_from_memory(&im, &in.options, import_upload_label(file.name).text,
                                    file.content) == CLI_YES) {
        (void)!unmapped_print(cli, im.collects);
    }
    ingest_end(&in);
    unmapped_free(im.collects);
}

/* Read the quarantined records again, as `im` says.  If it is quiet, print only the totals. */
static int
run_quarantined(struct import im)
{
    struct ingest in;
    int code = CLI_TROUBLE;
    if (ingest_begin(&in, im.cli, INGEST_REQUEST)) {
        const bool only_newest = im.collects != NULL && im.scope == UNMAPPED_NEWEST;
        im.importer = in.importer;
        in.importer->retry_max = only_newest ? IMPORT_PAGE_RECORDS : 0;
        if (im.quiet) {
            importer_tell(in.importer, outcome_ignore, NULL);
        }
        code = import_execute(&im, &in.options, true, 0, NULL);
    }

    ingest_end(&in);
    return code;
}

int
import_retry(struct cli *cli, bool applies_tables)
{
    return run_quarantined((struct import){.cli = cli, .keeps_patients = !applies_tables});
}

int
import_apply_map(struct cli *cli)
{
    return run_quarantined(
        (struct import){.cli = cli, .quiet = !cli->json, .keeps_patients = true});
}

int
import_list_unmapped(struct cli *cli, bool only_newest)
{
    struct unmapped_list *list = unmapped_new();
    const enum unmapped_scope scope = only_newest ? UNMAPPED_NEWEST : UNMAPPED_EVERY_REPORT;
    const int code =
        run_quarantined((struct import){.cli = cli, .collects = list, .scope = scope});
    unmapped_free(list);
    return code;
}
