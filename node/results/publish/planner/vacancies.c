/* publish/planner/vacancies.c: plans for the rows that only list a test, and have never had a
 * result (clinical/presence.h).  Nothing corrects or withdraws them. */
#include "node/results/publish/planner/state.h"

#include "node/results/publish/assessment.h"
#include "node/results/publish/reissue.h"

/* Whether one of the entries has a version of `result`, with a result or without one. */
static bool
has_version(const struct standing *entries, size_t count, const struct result *result,
            bool with_result)
{
    for (const struct standing *entry = entries; entry != NULL && entry < entries + count;
         entry++) {
        for (size_t i = 0; i < entry->report->n_items; i++) {
            const struct result other = {entry->report, entry->report->items[i]};
            if (reissue_is_version_of(result, &other) &&
                presence_has_result(other.report, other.item) == with_result) {
                return true;
            }
        }
    }
    return false;
}

static bool
has_had_result(const struct plan_input *in, const struct result *result)
{
    return presence_has_result(result->report, result->item) ||
           has_version(in->standing, in->standing_count, result, true) ||
           has_version(in->gone, in->gone_count, result, true);
}

/* Whether a value may have been sent before the vacant row, which would then have replaced it.
 * A status does not count, because even a preliminary value follows an empty "final" row. */
static bool
may_precede(const struct planner *planner, const struct result *said, const struct row *row)
{
    const struct plan_input *in = planner->in;
    const struct version of_said = identity_version_of(said, &planner->version);
    const struct version of_row = identity_version_of(&row->r, &row->leaf->version);
    const enum version_order order =
        identity_compare(&of_said, RANK_FINAL, &of_row, RANK_FINAL);
    if (order != VERSION_UNKNOWN) {
        return order == VERSION_OLDER;
    }
    return !presence_is_blank(row->r.report, row->r.item) &&
           planner_arrival_order(in, row->leaf->at, &row->r) != VERSION_NEWER;
}

/* Releases up to 0.17.0 let a physician accept an awaited test in place of her order.  Only a
 * correction tells her of its critical value. */
static bool
needs_notice(const struct result *said, const struct row *row)
{
    return row->r.item->code[0] != '\0' && value_critical(NULL, said->report, said->item);
}

static void
vacate_row(struct planner *planner, struct row *row)
{
    const struct plan_input *in = planner->in;
    const size_t index = row->said_by;
    const struct result said = said_by(planner, index);
    const bool is_resent = in->repeated || (in->replayed != NULL && in->replayed[index]);
    if (in->message->unsays) {
        row->said_by = NOWHERE; /* The test is still awaited. */
    } else if (plan_reason(in->message, said.item) != 0) {
        row->fate = may_precede(planner, &said, row) ? LEFT : VACATED;
    } else if (presence_has_result(said.report, said.item) && !is_resent &&
               !needs_notice(&said, row) && !may_precede(planner, &said, row)) {
        row->fate = VACATED;
        planner->is_new[index] = true;
    }
}

void
planner_vacate(struct planner *planner)
{
    for (size_t k = 0; k < planner->meant; k++) {
        struct row *row = &planner->rows[k];
        const bool is_named = row->said_by != NOWHERE;

        /* The rows of a culture follow its next version. */
        const bool is_of_culture =
            is_named && planner->delivered.rows[row->said_by].partner != NULL;
        row->is_vacant = !is_of_culture && !has_had_result(planner->in, &row->r);
        if (row->is_vacant && is_named) {
            planner->out->found = true;
            vacate_row(planner, row);
        }
    }
}

bool
plan_takes_nothing(const struct publish_message *message, const Hr__Item *item,
                   const struct standing *entries, size_t count)
{
    const struct result said = {message->report, item};
    if (plan_reason(message, item) != REASON_CANCELLED || plan_is_whole(message) ||
        presence_has_result(said.report, item) || has_version(entries, count, &said, true)) {
        return false;
    }

    /* A void row may just omit the value of a report that has yet to arrive. */
    return item->value[0] != '\0' || has_version(entries, count, &said, false);
}
