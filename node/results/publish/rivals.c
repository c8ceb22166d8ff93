#include "node/results/publish/rivals.h"

#include "proto/base.h"

#include "node/results/publish/channels.h"
#include "node/results/publish/part.h"
#include "node/results/publish/persons.h"
#include "node/results/publish/steps.h"

/* Republish a row's report with all results marked as being corrected, or unmarked if
 * `doubted_s` is 0.  Nothing happens if it is in that state already. */
static enum status
set_mark(struct publisher *publisher, const struct ledger_row *row, int64_t doubted_s)
{
    const bool is_marked = doubted_s != 0;
    struct reopened reopened;
    TRY(persons_open(publisher, row, &reopened));
    if (part_is_marked(reopened.report) == is_marked) {
        return STATUS_OK;
    }

    struct plan_step step = standing_confirmation(standing_of(row, reopened.report));
    step.doubts = true;
    step.doubted_s = doubted_s;
    step.report = part_all_marked(publisher->arena, reopened.report, is_marked);
    TRY(step.report == NULL ? STATUS_NO_MEMORY : publisher_flush(publisher));

    /* Set the current message's steps, flags and local numbers aside, because they may be
     * another patient's. */
    const struct publisher message = *publisher;
    publisher->steps = NULL;
    publisher->step_count = publisher->step_room = 0;
    publisher->uncoded = publisher->explained = false;
    memcpy(publisher->numbers, row->numbers, sizeof publisher->numbers);

    enum status st = steps_add(publisher, &step, reopened.id, row->handle);
    THEN(st, steps_queue(publisher, &(struct rows){.at = &reopened.row, .count = 1}));

    publisher->steps = message.steps;
    publisher->step_count = message.step_count;
    publisher->step_room = message.step_room;
    publisher->uncoded = message.uncoded;
    publisher->explained = message.explained;
    memcpy(publisher->numbers, message.numbers, sizeof publisher->numbers);
    return st;
}

enum status
rivals_mark(struct publisher *publisher, const struct ledger_row *row, int64_t doubted_s)
{
    struct rows rows = {0};
    TRY(standing_rows(publisher, row->handle, &rows));
    /* Mark the whole group, which includes the entry under the patient's other identifier. */
    for (size_t i = 0; i < rows.count; i++) {
        if (ledger_is_live(&rows.at[i]) && rows.at[i].group == row->group &&
            !steps_have_replaced(publisher, rows.at[i].leaf)) {
            TRY(set_mark(publisher, &rows.at[i], doubted_s));
        }
    }
    return STATUS_OK;
}

enum status
rivals_end_dispute(struct publisher *publisher, const struct ledger_row *row)
{
    struct rows rows = {0};
    TRY(standing_rows(publisher, row->handle, &rows));
    for (size_t i = 0; i < rows.count; i++) {
        /* A marked version that came back after a restore no longer says why it was marked. */
        const struct ledger_row *one = &rows.at[i];
        const bool has_returned = one->leaf >= publisher->returned &&
                                  one->continues != NO_LEAF && one->doubted_s == 0;
        if (ledger_is_live(one) && (one->doubted_s == DISPUTED_S || has_returned)) {
            TRY(set_mark(publisher, one, 0));
        }
    }
    return STATUS_OK;
}

enum status
rivals_mark_vanished(struct publisher *publisher, const struct ledger_row *row, bool is_marked)
{
    if (!is_marked && row->doubted_s != VANISHED_S) {
        return STATUS_OK;
    }

    struct reopened reopened;
    const enum status st = persons_open(publisher, row, &reopened);
    if (st != STATUS_OK) {
        return st == STATUS_NOT_FOUND || st == STATUS_UNAVAILABLE ? STATUS_OK : st;
    }

    int64_t doubted_s = VANISHED_S;
    for (size_t i = 0; i < reopened.report->n_items; i++) {
        if (reopened.report->items[i]->being_corrected && row->doubted_s != 0) {
            doubted_s = row->doubted_s;
        }
    }
    return set_mark(publisher, row, is_marked ? doubted_s : 0);
}

enum status
rivals_mark_steps(struct publisher *publisher)
{
    for (size_t i = 0; i < publisher->step_count; i++) {
        struct plan_step *step = &publisher->steps[i].plan;
        if (step->what != PUBLISH_WITHDRAW) {
            step->doubted_s = RIVALLED_S;
            step->report = part_all_marked(publisher->arena, step->report, true);
            TRY(step->report == NULL ? STATUS_NO_MEMORY : STATUS_OK);
        }
    }
    return STATUS_OK;
}

static enum status
release_rival_of(struct publisher *publisher, uint64_t leaf)
{
    struct ledger_row gone;
    struct reopened reopened;
    struct rows rows = {0};
    size_t count = 0;
    TRY(steps_row(publisher, leaf, &gone));
    if (gone.doubted_s != RIVALLED_S) {
        return STATUS_OK;
    }

    TRY(persons_open(publisher, &gone, &reopened));
    TRY(standing_rows(publisher, gone.handle, &rows));
    TRY(channels_rows(publisher, reopened.report, &rows));
    TRY(channels_rows_of_other_days(publisher, reopened.report, &rows));
    for (size_t i = 0; i < rows.count; i++) {
        const struct ledger_row row = rows.at[i];
        if (!ledger_is_live(&row) || row.doubted_s != RIVALLED_S ||
            steps_have_replaced(publisher, row.leaf)) {
            continue;
        }
        if (count > 0 && row.group != rows.at[0].group) {
            return STATUS_OK;
        }
        rows.at[count++] = row;
    }

    for (size_t i = 0; i < count; i++) {
        TRY(set_mark(publisher, &rows.at[i], 0));
    }
    return STATUS_OK;
}

enum status
rivals_release(struct publisher *publisher)
{
    for (size_t i = 0; i < publisher->step_count; i++) {
        if (publisher->steps[i].plan.what == PUBLISH_NEW &&
            publisher->steps[i].plan.follows != NO_LEAF) {
            /* A part or new version of the report stays published, so the marks remain. */
            return STATUS_OK;
        }
    }

    for (size_t i = 0; i < publisher->step_count; i++) {
        if (publisher->steps[i].plan.what == PUBLISH_WITHDRAW) {
            const enum status st =
                release_rival_of(publisher, publisher->steps[i].plan.replaces);
            TRY(st == STATUS_NOT_FOUND || st == STATUS_UNAVAILABLE ? STATUS_OK : st);
        }
    }
    return STATUS_OK;
}
