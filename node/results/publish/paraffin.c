#include "node/results/publish/paraffin.h"

#include "node/core/vocabulary/own_lines.h"
#include "node/results/clinical/subject.h"
#include "node/results/publish/stand_in.h"
#include "node/results/publish/steps.h"
#include "proto/day.h"

enum {
    PARAFFIN_DAYS = 14 /* how long after a frozen section its paraffin report may be dated */
};

bool
paraffin_is_frozen(struct result result)
{
    return strcmp(result.item->code, "PATH.HE.FROZEN") == 0;
}

bool
paraffin_may_follow(struct result later, struct result frozen)
{
    int64_t later_s, frozen_s, last_s;
    if (!paraffin_is_frozen(frozen) || paraffin_is_frozen(later) ||
        !identity_seconds(identity_collected_at(&later), &later_s, &last_s) ||
        !identity_seconds(identity_collected_at(&frozen), &frozen_s, &last_s)) {
        return false;
    }

    /* Two systems may date one specimen a few hours apart. */
    const int64_t gap_s = later_s - frozen_s;
    return gap_s > -DAY_S && gap_s <= (int64_t)PARAFFIN_DAYS * DAY_S;
}

bool
paraffin_is_announced(const Hr__Report *report)
{
    return own_note_says(report->note, OWN_PARAFFIN);
}

static bool
is_paraffin_of(const Hr__Report *later, const Hr__Report *earlier)
{
    /* The other rows of a report, such as a stain's result, name no examination. */
    const struct result diagnosis = {later, later->items[0]};
    for (size_t i = 0; i < earlier->n_items; i++) {
        const struct result frozen = {earlier, earlier->items[i]};
        if (paraffin_may_follow(diagnosis, frozen) &&
            !subject_is_elsewhere(later, diagnosis.item, earlier, frozen.item)) {
            return strcmp(later->institution, earlier->institution) == 0;
        }
    }
    return false;
}

/* Does the step publish a diagnosis that is news, and not that of a frozen section? */
static bool
brings_diagnosis(const struct plan_step *step)
{
    const bool is_news = step->what != PUBLISH_WITHDRAW && !step->confirms && !step->doubts &&
                         step->rest_of == NO_LEAF && step->continues == NO_LEAF;
    if (!is_news || step->report->n_items == 0 || stand_in_is(step->report->report_id)) {
        return false;
    }

    const struct result first = {step->report, step->report->items[0]};
    return subject_is_tissue(first.report, first.item) && !paraffin_is_frozen(first);
}

static bool
has_line(const char *note, const char *wanted)
{
    for (struct view rest = text_view(note), line; text_next_line(&rest, &line);) {
        if (text_is(line, wanted)) {
            return true;
        }
    }
    return false;
}

/* Add the step that gives a frozen section the note on `later`, unless it has that note. */
static enum status
add_note(struct publisher *publisher, const struct ledger_row *row, const Hr__Report *frozen,
         const Hr__Report *later, const Hr__Identifier *id)
{
    char shown[sizeof "YYYY-MM-DD HH:MM"];
    const char *time = later->reported_at[0] != '\0' ? later->reported_at : later->examined_at;
    snprintf(shown, sizeof shown, "%.10s %.5s", time, strlen(time) > 10 ? time + 11 : "");
    char *line = own_line_with(publisher->arena, OWN_PARAFFIN, shown);
    if (has_line(frozen->note, line)) {
        return STATUS_OK;
    }

    Hr__Report *noted = report_alloc(publisher->arena, sizeof *noted);
    if (noted == NULL) {
        return STATUS_NO_MEMORY;
    }
    *noted = *frozen;
    noted->note = report_join(publisher->arena, frozen->note, "\n", line);
    noted->routine_remarks = false;

    struct plan_step step = standing_confirmation(standing_of(row, noted));
    step.confirms = false;
    step.rest_of = row->leaf;
    step.changed_bytes = !step.held; /* One byte of zeros says that no result has changed. */
    return steps_add(publisher, &step, id, row->handle);
}

static enum status
announce_to(struct publisher *publisher, const struct candidate *candidate,
            const Hr__Report *later, const Hr__Identifier *id)
{
    if (candidate->log != publisher->log || candidate->state != CANDIDATE_LIVE ||
        steps_have_replaced(publisher, candidate->leaf)) {
        return STATUS_OK;
    }

    struct ledger_row row;
    const Hr__Report *earlier = NULL;
    enum status st = ledger_get(publisher->txn, publisher->log, candidate->leaf, &row);
    THEN(st, standing_open(publisher, &row, id, &earlier));
    if (st != STATUS_OK) {
        return st == STATUS_NOT_FOUND ? STATUS_OK : st;
    }

    const bool is_followed = !stand_in_is(earlier->report_id) && is_paraffin_of(later, earlier);
    return is_followed ? add_note(publisher, &row, earlier, later, id) : STATUS_OK;
}

/* Can the entry be a frozen section?  Its summary tells without opening it. */
static bool
may_be_frozen(const struct publisher *publisher, const struct candidate *candidate)
{
    const struct publish_context *context = publisher->context;
    return candidate_may_hold(candidate, context->number(context->ctx, "PATH.HE.FROZEN"));
}

static enum status
announce(struct publisher *publisher, const Hr__Report *later, const Hr__Identifier *id)
{
    uint16_t day;
    if (!publish_day(later, &day) || day < PARAFFIN_DAYS) {
        return STATUS_OK;
    }

    struct candidates list;
    enum status st = standing_candidates_between(publisher, id, (uint16_t)(day - PARAFFIN_DAYS),
                                                 (uint16_t)(day + 1), &list);
    for (size_t i = 0; st == STATUS_OK && i < list.count; i++) {
        if (may_be_frozen(publisher, &list.at[i])) {
            st = announce_to(publisher, &list.at[i], later, id);
        }
    }
    candidates_free(&list);
    return st;
}

enum status
paraffin_announce(struct publisher *publisher)
{
    /* A patient with two identifiers has a step, and a frozen section, under each. */
    for (size_t i = 0, count = publisher->step_count; i < count; i++) {
        const struct publish_step *step = &publisher->steps[i];
        if (brings_diagnosis(&step->plan)) {
            TRY(announce(publisher, step->plan.report, step->identifier));
        }
    }
    return STATUS_OK;
}
