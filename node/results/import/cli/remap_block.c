#include "node/results/import/cli/remap_block.h"

#include <sys/param.h>

#include "node/results/import/cli/importer_state.h"
#include "node/results/import/cli/published.h"

/* Passing over entries, and holding large reports in memory, use up the budget too. */
enum { LEAVES_PER_REPORT = 50, BYTES_PER_REPORT = 32 * 1024 };

/* One reading of one report. */
struct visit {
    struct remap_block *block;
    const json_t *facts; /* the report's object in its page */
    struct published was;
    struct import_counts counts;
    char day[sizeof "2026-01-31"], number[200];
};

/* Whether the patient tables give the report another patient, or none. */
static bool
is_misplaced(const struct visit *visit)
{
    return json_flag(visit->facts, "other_patient");
}

static bool
moves(const struct visit *visit)
{
    return is_misplaced(visit) && remap_job_may_move(visit->block->job, visit->block->facts);
}

static bool
withdraws(const struct visit *visit)
{
    return moves(visit) && json_flag(visit->facts, "no_patient");
}

static bool
is_changed(const struct visit *visit)
{
    return visit->was.is_changed || moves(visit);
}

static bool
lacks_item(const struct visit *visit)
{
    return visit->counts.unmapped > 0 || visit->was.is_unexplained;
}

/* Whether the whole report must stay as it is until somebody consents. */
static bool
must_wait(const struct visit *visit)
{
    const struct remap_job *job = visit->block->job;
    if (job->only_adds) {
        return visit->was.changes_item || is_misplaced(visit);
    }
    if (withdraws(visit)) {
        return !remap_job_may_withdraw(job, visit->block->facts);
    }
    return visit->was.losses > visit->was.agreed_losses && !remap_job_may_unmap(job);
}

static enum status
replace_part(void *user, const struct imported *part)
{
    struct visit *visit = user;
    snprintf(visit->day, sizeof visit->day, "%.10s", visit->was.report->examined_at);
    text_show(text_view(visit->was.report->report_id), visit->number, sizeof visit->number);

    const bool is_explained_now = visit->was.is_unexplained && !part->uncoded;
    const bool only_reads = visit->was.surveys || visit->block->is_preview;
    if (only_reads || must_wait(visit) || !(is_changed(visit) || is_explained_now)) {
        return STATUS_OK;
    }

    struct imported imported = *part;
    imported.again = (uint64_t)json_number(visit->facts, "leaf") + 1;
    imported.sent_s = json_number(visit->facts, "sent");
    return importer_report(visit->block->importer, &imported);
}

/* `kept` is [facts, bytes]. */
static enum status
read_report(struct visit *visit, const json_t *kept)
{
    const json_t *bytes = json_array_get(kept, 1);
    const struct view packed = {(const uint8_t *)json_string_value(bytes),
                                json_string_length(bytes)};
    const struct import_handler handler = {.user = visit, .report = replace_part};
    visit->facts = json_array_get(kept, 0);
    visit->was.newest = visit->block->job->compares_all ? visit->block->newest : NULL;
    visit->was.consents = visit->block->consents;
    return published_read(visit->block->options, visit->facts, packed, &visit->was, &handler,
                          &visit->counts);
}

static void
note_left(struct remap_block *block, json_int_t leaf, const char *day, const char *number,
          const char *why)
{
    struct remap_job *job = block->job;
    if (job->left < REMAP_LEFT_NAMED) {
        job->left_leaves[job->left] = leaf;
    }
    job->left++;
    if (block->lists_left) {
        (void)cli_error(block->importer->cli, CLI_NO,
                        "%.10s report %s is unchanged, because %s", day, number, why);
    }
}

static void
note_closed(struct remap_block *block, const json_t *entries)
{
    const struct remap_facts *facts = block->facts;
    if (block->job->stage != REMAP_COMPARING ||
        !(facts->is_changed || facts->awaits_resending)) {
        return;
    }

    JSON_EACH (closed, block->job->compares_all ? entries : NULL) {
        char number[200] = "?";
        if (json_has_text(closed, "day")) {
            text_show(text_view(json_text(closed, "report_id")), number, sizeof number);
        }
        note_left(block, json_number(closed, "leaf"), json_text(closed, "day"), number,
                  _("an earlier release stored it without the means to reopen it"));
    }
}

/* Append the next reports to `reports`, and return the position after them in *next. */
static enum status
fetch(struct remap_block *block, json_t *reports, json_int_t *next)
{
    struct importer *im = block->importer;
    const struct remap_job *job = block->job;
    const char *lacking = job->reads_aside ? "lacking" : "unexplained";
    for (*next = job->position; *next > job->floor && block->budget > 0;) {
        json_auto_t *page = NULL;
        TRY(published_fetch(im,
                            json_pack("{s:s,s:I,s:I,s:I}", "which",
                                      job->compares_all ? "all" : lacking, "from",
                                      (json_int_t)job->floor, "before", *next, "most",
                                      (json_int_t)block->budget),
                            &page));
        TRY(page != NULL && json_number(page, "next") < *next ? STATUS_OK : STATUS_UNAVAILABLE);
        JSON_EACH (facts, json_object_get(page, "reports")) {
            const struct view packed = im->blobs[facts_at];
            json_array_append_new(
                reports,
                json_pack("[O,o]", facts,
                          json_stringn_nocheck((const char *)packed.bytes, packed.count)));
        }
        note_closed(block, json_object_get(page, "closed"));

        const size_t passed = (size_t)(*next - json_number(page, "next"));
        const size_t cost =
            MAX(MAX(im->blob_count, im->blob_bytes / BYTES_PER_REPORT),
                json_number(page, "next") > job->floor ? passed / LEAVES_PER_REPORT : 0);
        block->budget -= MIN(cost, block->budget);
        *next = json_number(page, "next");
    }
    return STATUS_OK;
}

/* Find each code's newest result, and append to `notable` the reports that may need something.
 */
static enum status
survey(struct remap_block *block, const json_t *reports, json_t *notable)
{
    JSON_EACH (kept, reports) {
        struct visit visit = {.block = block, .was.surveys = true};
        TRY(read_report(&visit, kept));
        if (visit.was.is_changed || is_misplaced(&visit) || lacks_item(&visit) ||
            visit.was.contradicts || visit.was.is_uncertain) {
            json_array_append(notable, json_array_get(reports, kept_at));
        }
    }
    return STATUS_OK;
}

static void
count_report(const struct visit *visit)
{
    struct remap_job *job = visit->block->job;
    const struct published *was = &visit->was;
    job->held += must_wait(visit) || json_object_size(was->spared) > 0;
    if (job->held_code[0] == '\0' && json_object_size(was->spared) > 0) {
        text_show(text_view(json_object_iter_key(json_object_iter(was->spared))),
                  job->held_code, sizeof job->held_code);
    }
    job->unmoved += is_misplaced(visit) && !moves(visit) && !job->only_adds;
    job->refusing += was->contradicts;
    job->aside_gained |= visit->counts.unmapped > 0 && !was->is_unexplained && !was->is_changed;
    if (lacks_item(visit)) {
        job->results += visit->counts.results;
        job->unmapped += visit->counts.unmapped;
    }
    if (was->is_uncertain) {
        note_left(visit->block, json_number(visit->facts, "leaf"), visit->day, visit->number,
                  _("the changed row may mean another test or sender"));
    }
    if (visit->block->is_preview && withdraws(visit)) {
        job->withdrawn++;
    } else if (visit->block->is_preview) {
        job->corrected += is_changed(visit);
    }
}

static enum status
replace(struct remap_block *block, const json_t *reports)
{
    const bool spares = !block->is_preview && !remap_job_may_unmap(block->job);
    block->importer->keeps_patients = !remap_job_may_move(block->job, block->facts);
    JSON_EACH (kept, reports) {
        json_auto_t *spared = spares ? json_object() : NULL;
        struct visit visit = {.block = block, .was.spared = spared};
        TRY(read_report(&visit, kept));

        /* The later stages meet some reports again. */
        if (block->job->stage == REMAP_COMPARING) {
            count_report(&visit);
        }
    }
    return importer_flush(block->importer) && !block->importer->lost ? STATUS_OK
                                                                     : STATUS_UNAVAILABLE;
}

enum status
remap_block_run(struct remap_block *block)
{
    struct remap_job *job = block->job;
    const struct importer_counts before = block->importer->counts,
                                 *after = &block->importer->counts;
    const uint32_t held_before = job->held;
    json_auto_t *reports = json_array(), *notable = json_array();
    json_int_t next;
    TRY(fetch(block, reports, &next));
    TRY(job->compares_all ? survey(block, reports, notable) : STATUS_OK);
    TRY(replace(block, job->compares_all ? notable : reports));

    const uint32_t corrected = after->corrected - before.corrected,
                   withdrawn = after->withdrawn - before.withdrawn;
    job->corrected += corrected;
    job->withdrawn += withdrawn;
    job->has_appended |= corrected + withdrawn > 0;
    if (job->held > held_before) {
        job->held_top = held_before == 0 ? job->position : job->held_top;
        job->held_floor = next;
    }

    const size_t count = json_array_size(reports);
    if (job->stage == REMAP_COMPARING && count > 0) {
        job->compared += (uint32_t)count;
        job->day =
            (uint32_t)json_number(json_array_get(json_array_get(reports, count - 1), 0), "day");
    }
    job->position = next;
    return STATUS_OK;
}
