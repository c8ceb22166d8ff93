/* publish/planner/neighbours.c: doubts a result that matches no published one, but may be a
 * version of one whose collection time or time point its sender has changed. */
#include "node/results/publish/planner/state.h"

#include "node/core/vocabulary/clinical_words.h"

/* Two draws under one number lie further apart, as those of a tolerance test do. */
enum { SAME_DRAW_S = 10 * 60 };

/* Whether `row` is a number of the same program and test that the message leaves alone. */
static bool
is_neighbour(const struct planner *planner, const struct result *said, const struct row *row)
{
    return row->said_by == NOWHERE && text_is_decimal(text_view(row->r.item->value)) &&
           plan_reason(planner->in->message, said->item) == 0 &&
           identity_same_program(said->report, row->r.report) &&
           strcmp(said->item->name, row->r.item->name) == 0;
}

bool
neighbours_may_be_fed(const struct planner *planner, const struct result *said)
{
    for (size_t k = 0; said->item->moment[0] == '\0' && k < planner->meant; k++) {
        const struct row *row = &planner->rows[k];
        if (text_has_any(text_view(row->r.item->moment), vocabulary_fed) &&
            is_neighbour(planner, said, row) && identity_same_moment(said, &row->r)) {
            return true;
        }
    }
    return false;
}

static bool
may_move(const struct planner *planner, const struct result *said, const struct row *row)
{
    int64_t now_s, then_s, last_s;
    return is_neighbour(planner, said, row) && !identity_same_moment(said, &row->r) &&
           identity_collected(said, &now_s, &last_s) &&
           identity_collected(&row->r, &then_s, &last_s) &&
           llabs(now_s - then_s) <= SAME_DRAW_S && identity_same_but_time(said, &row->r) &&
           !identity_values_agree(said, &row->r) &&
           planner_compare_versions(planner, said, row) == VERSION_NEWER;
}

void
neighbours_contest(struct planner *planner)
{
    /* report_time.h handles marked corrections and substitute times, and a database withdraws
     * what it no longer has. */
    const struct publish_message *message = planner->in->message;
    for (size_t i = 0;
         !message->polled && !message->substitute_time && i < planner->report->n_items; i++) {
        const struct result said = said_by(planner, i);
        for (size_t k = 0; planner->is_new[i] && k < planner->meant; k++) {
            struct row *row = &planner->rows[k];
            if (!plan_is_marked(message, &said) && may_move(planner, &said, row)) {
                row->doubted = row->is_contested = planner->out->contradicts = true;
                planner->revised = row->leaf->at->leaf;
                planner->report = planner_contested(planner, planner->report, i);
            }
        }
    }
}
