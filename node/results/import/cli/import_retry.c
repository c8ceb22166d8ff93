/* import/cli/import_retry.c: reads quarantined records and published reports again. */
#include "node/results/import/cli/import_state.h"

#include <unistd.h>

#include "node/core/commands/files.h"
#include "node/results/documents/open_io.h"
#include "node/results/import/cli/first_table.h"
#include "node/results/import/cli/importer_state.h"
#include "node/results/import/cli/ingest.h"
#include "node/results/import/cli/outcome.h"
#include "node/results/import/cli/pending_parts.h"
#include "node/results/import/cli/published_codes.h"
#include "node/results/import/cli/remap.h"
#include "node/results/import/cli/removed_sources.h"
#include "node/results/import/reader_io.h"
#include "node/results/import/services.h"
#include "node/results/publish/obstacle.h"
#include "proto/civil.h"

/* Is `file` this path, or one of its sheets? */
static bool
is_from_file(const char *file, const char *path)
{
    return path != NULL && text_begins(text_view(file), path) &&
           strchr("[", file[strlen(path)]) != NULL;
}

static bool
is_from_upload(const char *file)
{
    return is_from_file(file, IMPORT_UPLOAD_NAME) ||
           text_begins(text_view(file), IMPORT_UPLOAD_NAME "/");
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
 * It takes its sample, and the uploads with its columns. */
static const char *
source_of_record(const struct import *im, const struct import_options *options,
                 const char *file, struct view raw)
{
    const char *source = im->source != NULL ? im->source : import_clinic_source(options);
    const bool is_sample =
        is_from_file(file, im->path) && strcmp(options->institution, im->cli->member) == 0;
    const bool is_upload =
        source != NULL && is_from_upload(file) && first_table_fits(options, file, raw, source);
    return is_sample || is_upload ? source : NULL;
}

/* Read a record from the quarantine again.  True when it now gives reports. */
static bool
retry_record(void *user, const char *file, struct view raw)
{
    struct import *im = user;
    struct import_counts counts;
    const struct import_handler handler = import_handler_of(im);
    struct import_options options = *im->options;
    options.institution = im->importer->member;
    if (im->importer->sender == NULL) {
        im->importer->sender = source_of_record(im, &options, file, raw);
    }
    const char *named = im->importer->sender;
    options.sender = named != NULL ? named : importer_sender(file);
    options.live = importer_sender(file) != NULL;
    options.arrived_s = importer_arrived_s(im->importer->waited);
    options.had_all_columns = importer_waits_for_patient(im->importer->waited);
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
    if (import_is_vendor_document(&options, raw)) {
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
    import_add_counts(im, &counts);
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
    if (im->collects != NULL) {
        return published_list_unmapped(im->importer, im->options, im->scope, im->collects);
    }

    const struct remap_wish wish = {
        .is_asked = true, .applies_tables = !im->keeps_patients, .releases_any = im->withdraws};
    struct remap_job job;
    const bool ok = remap_published(im->importer, im->options, wish, REMAP_FOR_COMMAND, &job);
    im->results += job.results;
    im->unmapped += job.unmapped;
    im->refused += job.stage == REMAP_UNCONFIRMED;
    return ok;
}

static bool
retry_and_join(struct import *im)
{
    im->rest = rest_new();
    const bool ok = retry_waiting(im) && rest_join(im->rest, im->importer, retry_record, im);
    rest_free(im->rest);
    im->rest = NULL;
    return ok;
}

/* A report that was released may have woken records that speak against it.  Their outcomes have
 * been told before, so they are read in silence. */
static bool
retry_woken(const struct import *im)
{
    struct importer *importer = im->importer;
    const struct importer_counts counts = importer->counts;
    outcome_told *const told = importer->told;
    void *const user = importer->user;
    struct import silent = *im;
    silent.due = true;
    importer_tell(importer, outcome_ignore, NULL);
    const bool ok = retry_and_join(&silent);
    importer_tell(importer, told, user);
    importer->counts.kept_out = counts.kept_out;
    return ok;
}

bool
import_retry_waiting(struct import *im)
{
    const struct importer_counts *counts = &im->importer->counts;
    const uint32_t before = counts->published + counts->corrected;
    if (!retry_and_join(im)) {
        return false;
    }
    const bool has_released = counts->published + counts->corrected > before;
    return !has_released || !im->due || retry_woken(im);
}

bool
import_retry_all(struct import *im)
{
    if (im->collects != NULL && im->scope == UNMAPPED_EVERY_CODE) {
        im->importer->unnamed_max = IMPORT_PAGE_RECORDS;
    }
    if (!im->due) {
        return import_retry_waiting(im) && retry_published(im);
    }

    const int lock = lock_or_say(im->cli, QUARANTINE_LOCK);
    if (lock < 0) {
        return false;
    }
    const bool ok = importer_begin_due(im->importer) && import_retry_waiting(im);
    (void)close(lock);
    return ok;
}

/* With `prints`, end with the counts if a report has changed. */
static bool
retry_quietly(struct import *im, bool prints, struct importer_counts *out)
{
    struct ingest in;
    bool good = ingest_begin(&in, im->cli, INGEST_REQUEST);
    if (good) {
        im->options = &in.options;
        im->importer = in.importer;
        im->retrying = im->quiet = true;
        importer_tell(in.importer, outcome_ignore, NULL);
        good = import_retry_waiting(im);
        good = importer_count_quarantine(in.importer) && good;

        const struct importer_counts *counts = &in.importer->counts;
        if (prints && counts->published + counts->corrected + counts->withdrawn > 0) {
            import_print_counts(im->cli, counts, true);
        }
        *out = *counts;
    }
    ingest_end(&in);
    return good;
}

bool
import_retry_source(struct cli *cli, const char *source, const char *sample)
{
    struct import im = {.cli = cli, .source = source, .path = sample};
    return retry_quietly(&im, true, &(struct importer_counts){0});
}

bool
import_release(struct cli *cli)
{
    return retry_quietly(&(struct import){.cli = cli}, false, &(struct importer_counts){});
}

bool
import_release_identified(const struct import *table, const char *source,
                          struct importer_counts *out)
{
    /* With numbers of their own, the source's records await other keys than before. */
    struct import im = {.cli = table->cli, .source = source, .due = !table->has_separated};
    return retry_quietly(&im, false, out);
}
