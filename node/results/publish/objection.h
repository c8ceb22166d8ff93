/* objection.h: tells what a waiting version says against one published result (pending.h).
 * Pure. */
#ifndef NODE_PUBLISH_OBJECTION_H
#define NODE_PUBLISH_OBJECTION_H

#include "node/results/publish/plan.h"

/* In rising order of weight. */
enum objection {
    OBJECTION_UNNAMED, /* The version does not speak of this result. */
    OBJECTION_NONE,    /* It repeats the result. */
    OBJECTION_DOUBT,   /* It keeps the value, but has a warning or something unexplained. */
    OBJECTION_UNTOLD,  /* It may change the result, but is too uncertain for a notice. */
    OBJECTION_VALUE    /* It has another value, calls it critical, or withdraws it. */
};

/* Judge the result `item` of `entry`.  Set opposing[i] for each result of the message that is
 * the reason for an OBJECTION_VALUE. */
enum objection objection_to(const struct publish_message *message, const struct standing *entry,
                            const Hr__Item *item, bool *opposing);

#endif
