#include "node/results/publish/report_time.h"

#include "node/core/vocabulary/own_lines.h"
#include "node/results/publish/critical.h"
#include "node/results/publish/part.h"
#include "node/results/publish/steps.h"
#include "node/results/publish/whose.h"

/* The patient's entries under the message's number.  Those that were replaced or withdrawn
 * count too, because an old file could bring them back. */
struct namesakes {
    const struct publish_message *message;
    struct namesake {
        const struct ledger_row *row;
        const Hr__Identifier *id;
        const Hr__Report *report;
    } *at;
    size_t count;
    struct rows rows; /* the ledger rows with this report number, of any patient */
};

/* Whether the report has the note by which draft_name_time says that the time shown is the
 * report time. */
static bool
has_only_report_time(const Hr__Report *report)
{
    return own_note_says(report->note, OWN_TIME_REPORTED);
}

static bool
is_series(const Hr__Report *report)
{
    bool is = false;
    for (size_t i = 0; !is && i < report->n_items; i++) {
        is = report->items[i]->collected_at[0] != '\0';
    }
    return is;
}

/* Whether two reports with different times may be versions of each other.  They are not if both
 * have a real collection time, or if either has results with collection times of their own. */
static bool
may_be_versions(const Hr__Report *a, const Hr__Report *b)
{
    return (has_only_report_time(a) || has_only_report_time(b)) && !is_series(a) &&
           !is_series(b);
}

/* Set *has if an entry with the report's number was replaced.  Marking a doubt replaces an
 * entry, so only then can a resent report need its doubt restored. */
static enum status
has_replaced_entry(struct publisher *publisher, const Hr__Report *report, bool *has)
{
    struct rows rows = {0};
    TRY(standing_rows_of(publisher, report, &rows));
    *has = false;
    for (size_t i = 0; i < rows.count; i++) {
        *has |= !ledger_is_live(&rows.at[i]);
    }
    return STATUS_OK;
}

static enum status
find_namesakes(struct publisher *publisher, uint16_t day, struct namesakes *all)
{
    const Hr__Report *report = all->message->report;
    struct named named;
    TRY(publisher_patient(publisher, all->message, named.ids, &named.count));
    for (int other = day - CORRECTION_DAYS; other <= day + CORRECTION_DAYS; other++) {
        uint8_t handle[HANDLE_BYTES];
        identity_number(publish_identity_key(publisher->context), report->sending_application,
                        report->report_id, (uint16_t)other, handle);
        TRY(standing_rows(publisher, handle, &all->rows));
    }

    all->at =
        report_alloc(publisher->arena, (all->rows.count * named.count + 1) * sizeof *all->at);
    if (all->at == NULL) {
        return STATUS_NO_MEMORY;
    }

    for (size_t i = 0; i < all->rows.count; i++) {
        for (size_t k = 0; k < named.count; k++) {
            struct namesake one = {.row = &all->rows.at[i], .id = named.ids[k]};
            if (!whose_is_named(publisher, &(struct named){.ids = {one.id}, .count = 1},
                                one.row)) {
                continue;
            }
            const enum status st = standing_open(publisher, one.row, one.id, &one.report);
            TRY(st == STATUS_NOT_FOUND ? STATUS_OK : st);
            if (st == STATUS_OK) {
                all->at[all->count++] = one;
            }
        }
    }
    return STATUS_OK;
}

static int64_t
reported_s(const Hr__Report *report)
{
    int64_t first_s, last_s;
    const char *time =
        report->reported_at[0] != '\0' ? report->reported_at : report->examined_at;
    return identity_seconds(time, &first_s, &last_s) ? first_s : 0;
}

static bool
is_same_test(const struct result *a, const struct result *b)
{
    return identity_may_mean(a, b) && !identity_other_origin(a, b);
}

/* Find the same test as `result` in the report `other`, preferring one with the same value. The
 * result's `item` is NULL if there is none. */
static struct result
counterpart(const struct result *result, const Hr__Report *other)
{
    struct result found = {other, NULL};
    for (size_t i = 0; i < other->n_items; i++) {
        const struct result one = {other, other->items[i]};
        if (is_same_test(result, &one) &&
            (found.item == NULL || identity_values_agree(result, &one))) {
            found = one;
        }
    }
    return found;
}

/* Whether the message may replace `earlier`.  They must share a test, and no voided or
 * unreviewed row may have a different value, since that may belong to a second report. */
static bool
may_replace(const struct publish_message *message, const Hr__Report *earlier)
{
    bool shares_test = false;
    for (size_t i = 0; i < message->report->n_items; i++) {
        const struct result said = {message->report, message->report->items[i]};
        const struct result stands = counterpart(&said, earlier);
        if (stands.item == NULL) {
            continue;
        }
        const bool voids_any_value = !message->unsays && said.item->value[0] == '\0';
        if (plan_reason(message, said.item) != 0 && !voids_any_value &&
            !identity_values_agree(&said, &stands)) {
            return false;
        }
        shares_test = true;
    }
    return shares_test;
}

/* The report that the message certainly is a version of, or NULL. */
static const Hr__Report *
find_original(const struct namesakes *all)
{
    const struct publish_message *message = all->message;
    const Hr__Report *original = NULL;
    bool is_certain = standing_is_marked(message);

    for (size_t i = 0; i < all->count; i++) {
        const Hr__Report *other = all->at[i].report;
        if (!may_be_versions(message->report, other)) {
            continue;
        }
        if (strcmp(other->examined_at, message->report->examined_at) == 0) {
            return NULL;
        }
        if (reported_s(other) > reported_s(message->report) || !may_replace(message, other)) {
            continue;
        }
        if (reported_s(other) == reported_s(message->report)) {
            return other;
        }
        const bool is_reissue =
            all->at[i].row->what == PUBLISH_NEW && all->at[i].row->continues != NO_LEAF;
        is_certain = is_certain && (original == NULL || is_reissue ||
                                    strcmp(original->examined_at, other->examined_at) == 0);
        original = other;
    }
    return is_certain ? original : NULL;
}

/* Whether the report `other` makes the result `result` doubtful: it may be a later version
 * (may_be_versions) and voids the result or has a different value, or it is the same version
 * and already has the doubt note. */
static bool
casts_doubt(const Hr__Report *other, const struct result *result)
{
    const int64_t later_s = reported_s(other) - reported_s(result->report);
    if (other == result->report || later_s < 0) {
        return false;
    }

    const struct result same = counterpart(result, other);
    if (same.item == NULL) {
        return false;
    }

    const bool has_note = later_s == 0 && own_note_says(same.item->note, OWN_NUMBER_REUSED);
    if (!may_be_versions(other, result->report)) {
        return has_note && identity_same_moment(result, &same) &&
               identity_values_agree(result, &same);
    }
    if (strcmp(other->examined_at, result->report->examined_at) == 0) {
        return has_note;
    }

    const bool is_void =
        identity_is_withdrawn(same.item) || strcmp(same.item->status, "registered") == 0;
    return later_s > 0 && (is_void || !identity_values_agree(result, &same));
}

/* Count the results under one identifier that `said` may correct: the current ones, and any of
 * its own collection time. */
static size_t
count_correctable(const struct namesakes *all, const Hr__Identifier *id,
                  const struct result *said)
{
    size_t count = 0;
    for (const struct namesake *one = all->at; one < all->at + all->count; one++) {
        for (size_t i = 0; one->id == id && i < one->report->n_items; i++) {
            const struct result result = {one->report, one->report->items[i]};
            count += is_same_test(said, &result) &&
                     (ledger_is_live(one->row) || identity_same_moment(said, &result));
        }
    }
    return count;
}

/* Does the message correct the value and the collection time of a published result at once? */
static bool
moves_result(const struct namesakes *all, const Hr__Identifier *id, const struct result *result)
{
    const struct publish_message *message = all->message;
    const bool is_earlier = message->report->reported_at[0] != '\0' &&
                            result->report->reported_at[0] != '\0' &&
                            reported_s(message->report) < reported_s(result->report);

    /* A correction of the times may date itself before its original. */
    const bool is_outdated = is_earlier && identity_rank(result) == RANK_CORRECTED;
    if (is_outdated || identity_is_replacement(message->report) ||
        may_be_versions(message->report, result->report)) {
        return false;
    }

    bool moves = false;
    for (size_t i = 0; i < message->report->n_items; i++) {
        const struct result said = {message->report, message->report->items[i]};
        if (!is_same_test(&said, result)) {
            continue;
        }
        if (identity_same_moment(&said, result)) {
            return false;
        }
        moves |=
            identity_rank(&said) == RANK_CORRECTED && plan_reason(message, said.item) == 0 &&
            !identity_values_agree(&said, result) && count_correctable(all, id, &said) == 1;
    }
    return moves;
}

/* Return a copy with the doubts that the report still lacks, or the report if it lacks none.
 * `id` is the identifier under which it is published, or NULL for the message's own report. */
static const Hr__Report *
with_doubts(const struct namesakes *all, const Hr__Report *report, const Hr__Identifier *id,
            struct report_arena *arena)
{
    bool *marks = report_alloc(arena, report->n_items + 1), any = false;
    for (size_t i = 0; marks != NULL && i < report->n_items; i++) {
        const struct result result = {report, report->items[i]};
        if (own_note_says(result.item->note, OWN_NUMBER_REUSED)) {
            continue;
        }
        marks[i] = casts_doubt(all->message->report, &result) ||
                   (id != NULL && moves_result(all, id, &result));
        for (size_t k = 0; !marks[i] && k < all->count; k++) {
            marks[i] = casts_doubt(all->at[k].report, &result);
        }
        any = any || marks[i];
    }

    const Hr__Report *copy = any ? part_with_doubts(arena, report, marks) : report;
    for (size_t i = 0; any && !report_arena_failed(arena) && i < copy->n_items; i++) {
        if (marks[i]) {
            copy->items[i]->note = report_join(arena, copy->items[i]->note, "\n",
                                               own_line_with(arena, OWN_NUMBER_REUSED, ""));
        }
    }
    return copy;
}

static enum status
doubt_published(struct publisher *publisher, const struct namesakes *all)
{
    /* Set the publisher up so that the republished entries keep their local patient numbers and
     * what is recorded about their results. */
    publisher->number_count = 0;
    publisher->explained = true;
    publisher->said_s = all->message->sent_s;

    for (size_t i = 0; i < all->count; i++) {
        const struct namesake *one = &all->at[i];
        if (!ledger_is_live(one->row)) {
            continue;
        }
        struct plan_step step = standing_confirmation(standing_of(one->row, one->report));
        step.confirms = false;
        step.doubts = true;
        step.report = with_doubts(all, one->report, one->id, publisher->arena);
        TRY(report_arena_failed(publisher->arena) ? STATUS_NO_MEMORY : STATUS_OK);
        if (step.report != one->report) {
            TRY(steps_add(publisher, &step, one->id, one->row->handle));
        }
    }
    if (publisher->step_count == 0) {
        return STATUS_OK;
    }

    TRY(publisher->step_count > PUBLISHER_BATCH ? STATUS_TOO_BIG : publisher_flush(publisher));
    TRY(steps_queue(publisher, &all->rows));
    return standing_is_marked(all->message)
               ? critical_note_doubts(publisher, all->message->report)
               : STATUS_OK;
}

enum status
report_time_settle(struct publisher *publisher, const struct publish_message *message,
                   Hr__Report *report, struct report_arena *arena, bool *doubts)
{
    struct namesakes all = {.message = message};
    uint16_t day;
    *doubts = false;
    const bool is_undated = has_only_report_time(report);
    const bool may_revise = is_undated || standing_is_marked(message);
    if (message->polled || message->again != 0 || !publish_day(report, &day)) {
        return STATUS_OK;
    }

    bool may_be_resend = false;
    TRY(may_revise ? STATUS_OK : has_replaced_entry(publisher, report, &may_be_resend));
    TRY(may_revise || may_be_resend ? find_namesakes(publisher, day, &all) : STATUS_OK);
    if (all.count == 0) {
        return STATUS_OK;
    }

    const Hr__Report *original = is_undated ? find_original(&all) : NULL;
    if (original != NULL && !has_only_report_time(original)) {
        /* The original has the collection time. */
        report->note = own_note_without(arena, report->note, OWN_TIME_REPORTED);
    }
    if (original != NULL) {
        report->reported_at = report->examined_at;
        report->examined_at = report_text(arena, text_view(original->examined_at));
        for (size_t i = 0; i < report->n_items; i++) {
            report->items[i]->examined_at = report->examined_at;
        }
    }

    report->items = with_doubts(&all, report, NULL, arena)->items;
    TRY(report_arena_failed(arena) ? STATUS_NO_MEMORY : STATUS_OK);
    if (!may_revise || message->pending != PENDING_NOT) {
        return STATUS_OK;
    }

    TRY(doubt_published(publisher, &all));
    *doubts = publisher->step_count > 0;
    return STATUS_OK;
}
