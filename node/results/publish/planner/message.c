/* publish/planner/message.c: tells what a message explicitly withdraws or corrects. */
#include "node/results/publish/planner/state.h"

uint32_t
plan_reason(const struct publish_message *message, const Hr__Item *item)
{
    const struct result result = {message->report, item};
    if (message->withdraw != 0) {
        return message->withdraw;
    }
    const bool emptied =
        identity_rank(&result) == RANK_CORRECTED && presence_is_blank(message->report, item);
    if (message->unsays || emptied) {
        return REASON_IN_ERROR;
    }
    if (!identity_is_withdrawn(item)) {
        return 0;
    }
    return strcmp(item->status, "cancelled") == 0 ? REASON_CANCELLED : REASON_IN_ERROR;
}

bool
plan_is_whole(const struct publish_message *message)
{
    return message->withdraw != 0 ? message->whole || message->report->n_items == 0
                                  : message->unsays && message->report->n_items == 0 &&
                                        strcmp(message->report->status, "corrected") != 0;
}

bool
plan_withdraws(const struct publish_message *message)
{
    bool any = message->withdraw != 0 || plan_is_whole(message);
    for (size_t i = 0; !any && i < message->report->n_items; i++) {
        any = plan_reason(message, message->report->items[i]) != 0;
    }
    return any;
}

bool
plan_is_marked(const struct publish_message *message, const struct result *said)
{
    return plan_reason(message, said->item) != 0 || identity_rank(said) == RANK_CORRECTED;
}

bool
plan_revises(const struct publish_message *message)
{
    bool any = message->withdraw != 0;
    for (size_t i = 0; !any && i < message->report->n_items; i++) {
        any = plan_is_marked(message,
                             &(struct result){message->report, message->report->items[i]});
    }
    return any;
}
