/* publish/planner/message.c: tells what a message explicitly withdraws or corrects. */
#include "node/results/publish/planner/state.h"

uint32_t
plan_reason(const struct publish_message *m, const Hr__Item *item)
{
    const struct result r = {m->report, item};
    if (m->withdraw != 0) {
        return m->withdraw;
    }
    const bool emptied = says_nothing(&r) && identity_rank(&r) == RANK_CORRECTED;
    if (m->unsays || emptied) {
        return REASON_IN_ERROR;
    }
    if (!identity_is_withdrawn(item)) {
        return 0;
    }
    return strcmp(item->status, "cancelled") == 0 ? REASON_CANCELLED : REASON_IN_ERROR;
}

bool
plan_is_whole(const struct publish_message *m)
{
    return m->withdraw != 0 ? m->whole || m->report->n_items == 0
                            : m->unsays && m->report->n_items == 0 &&
                                  strcmp(m->report->status, "corrected") != 0;
}

bool
plan_withdraws(const struct publish_message *m)
{
    bool any = m->withdraw != 0 || plan_is_whole(m);
    for (size_t i = 0; !any && i < m->report->n_items; i++) {
        any = plan_reason(m, m->report->items[i]) != 0;
    }
    return any;
}

bool
plan_is_marked(const struct publish_message *m, const struct result *said)
{
    return plan_reason(m, said->item) != 0 || identity_rank(said) == RANK_CORRECTED;
}

bool
plan_revises(const struct publish_message *m)
{
    bool any = m->withdraw != 0;
    for (size_t i = 0; !any && i < m->report->n_items; i++) {
        any = plan_is_marked(m, &(struct result){m->report, m->report->items[i]});
    }
    return any;
}
