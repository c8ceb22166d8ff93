#include "node/results/publish/pending.h"

#include "proto/base.h"

#include "node/results/publish/channels.h"
#include "node/results/publish/part.h"
#include "node/results/publish/persons.h"
#include "node/results/publish/steps.h"
#include "node/results/publish/whose.h"
#include "proto/patient/name.h"

/* Whether the waiting message is too old to mark the published report; a polled one never is.
 * A retried message must be strictly newer, because it already marked what was published when
 * it first came. */
static bool
is_outdated(const struct publish_message *message, const struct standing *at)
{
    const struct version waits = identity_version(message->report, message->sent_s);
    const struct version stands = identity_version(at->report, at->sent_s);
    const enum version_order order = identity_compare(&waits, RANK_FINAL, &stands, RANK_FINAL);
    return !message->polled &&
           (order == VERSION_OLDER || (message->retried && order != VERSION_NEWER));
}

/* Return whether the message refers to the published result `item`, and set *differs if it may
 * change that result. */
static bool
match_waiting_result(const struct publish_message *message, const struct standing *at,
                     const Hr__Item *item, bool *differs)
{
    const struct result stands = {at->report, item}, order = {message->report, NULL};
    const bool is_unclear = message->pending == PENDING_MEANING;
    const bool is_own_row = message->polled && !at->foreign && is_unclear &&
                            strcmp(message->report->report_id, at->report->report_id) == 0;
    bool named =
        is_own_row || (message->report->n_items == 0 && identity_same_order(&order, &stands));
    bool repeated = false;
    for (size_t i = 0; i < message->report->n_items; i++) {
        const struct result said = {message->report, message->report->items[i]};
        if (identity_may_mean(&said, &stands) && identity_same_moment(&said, &stands)) {
            named = true;
            repeated = repeated || (identity_values_agree(&said, &stands) &&
                                    plan_reason(message, said.item) == 0);
        }
    }

    *differs = *differs || (named && (is_unclear || !repeated));
    return named;
}

/* Return the time to give a mark: one second before the waiting version was made, so that
 * resending an older version does not clear the mark.  A version that was polled, or sent with
 * a future time, counts as made now.  For any other without a plausible time, return 0. */
static int64_t
doubted_at(const struct publisher *publisher, const struct publish_message *message)
{
    const int64_t now_s = publisher->context->now_s;
    if (message->polled || message->sent_s > now_s) {
        return now_s - 1;
    }
    const int64_t made_s =
        message->sent_s != 0 ? message->sent_s : identity_version(message->report, 0).first_s;
    return made_s > 0 && made_s <= now_s ? made_s - 1 : 0;
}

static enum status
mark_report(struct publisher *publisher, const struct publish_message *message,
            const Hr__Identifier *id, const struct standing *at, const uint8_t *handle)
{
    bool *marks = report_alloc(publisher->arena, at->report->n_items + 1);
    bool differs = false, any = false;
    if (marks == NULL) {
        return STATUS_NO_MEMORY;
    }

    for (size_t i = 0; i < at->report->n_items; i++) {
        const Hr__Item *item = at->report->items[i];
        marks[i] = match_waiting_result(message, at, item, &differs) && !item->doubtful;
        any = any || marks[i];
    }
    if (!differs || !any) {
        return STATUS_OK;
    }

    struct plan_step step = standing_confirmation(*at);
    step.doubts = true;
    step.doubted_s = doubted_at(publisher, message);
    step.report = part_being_corrected(publisher->arena, at->report, marks);
    if (step.report == NULL) {
        return STATUS_NO_MEMORY;
    }
    return steps_add(publisher, &step, id, handle);
}

enum status
pending_mark(struct publisher *publisher, const struct publish_message *message,
             const Hr__Identifier *id)
{
    struct found found;
    TRY(standing_find(publisher, message, id, &found));
    TRY(channels_join(publisher, message, id, &found));
    for (size_t i = 0; i < found.count; i++) {
        if (!is_outdated(message, &found.at[i])) {
            TRY(mark_report(publisher, message, id, &found.at[i], found.rows[i].handle));
        }
    }
    return STATUS_OK;
}

/* Whether a message without an identified patient refers to the published report `stands`.
 * Different patients may have the same sample number, so further evidence is needed, such as
 * the name. */
static bool
names_report(const struct publish_message *message, const Hr__Report *stands)
{
    char said[400], known[400];
    const char *name = message->report->patient == NULL ? "" : message->report->patient->name;
    if (name_is_nobody(name) || name_is_nobody(stands->patient->name)) {
        return standing_is_marked(message) || whose_has_long_number(message->report);
    }
    name_letters(name, said, sizeof said);
    name_letters(stands->patient->name, known, sizeof known);
    return strcmp(said, known) == 0 ||
           (standing_is_marked(message) && whose_has_long_number(message->report));
}

enum status
pending_mark_unnamed(struct publisher *publisher, const struct publish_message *message)
{
    struct rows rows = {0};

    /* Ignore the message's local numbers, whose patient is still unknown. */
    publisher->number_count = 0;
    memset(publisher->numbers, 0, sizeof publisher->numbers);

    TRY(whose_rows(publisher, message, &rows));
    TRY(whose_has_long_number(message->report)
            ? channels_rows(publisher, message->report, &rows)
            : STATUS_OK);

    for (size_t i = 0; i < rows.count; i++) {
        const struct ledger_row *row = &rows.at[i];
        struct reopened reopened;
        const enum status st =
            ledger_is_live(row) ? persons_open(publisher, row, &reopened) : STATUS_UNAVAILABLE;
        if (st == STATUS_UNAVAILABLE) {
            continue;
        }
        TRY(st);
        const struct standing at = standing_of(row, reopened.report);
        if (names_report(message, reopened.report) && !is_outdated(message, &at)) {
            TRY(mark_report(publisher, message, reopened.id, &at, row->handle));
        }
    }
    return STATUS_OK;
}

Hr__Report
pending_fitting(const Hr__Report *report)
{
    static char none[] = "";
    Hr__Report copy = *report;
    if (hr__report__get_packed_size(report) > REPORT_BYTES_MAX) {
        copy.n_items = 0;
        copy.findings = copy.impression = copy.note = none;
    }
    return copy;
}
