/* order/revision.h: compares an order as the physician saw it with the same order after the
 * patient's entries have changed.  Pure. */
#ifndef NODE_ORDER_REVISION_H
#define NODE_ORDER_REVISION_H

#include "node/exchange/order/lines.h"

/* Return the result of `values` that is the same value as `row` of another answer, or NULL. */
const struct order_row *order_same_value(const struct order_values *values,
                                         const struct order_row *row);

/* Return whether the physician has accepted this value, or has chosen to in a form that she has
 * not confirmed yet. */
bool order_relies_on(const struct order_model *all, const struct line *line,
                     const struct line_entry *entry);

struct objection {
    const struct order_row *row; /* the result that speaks against the acceptance, or NULL */
    /* The causes that `row` adds to the line; 0 if `row` is an accepted value that has
     * disappeared. */
    unsigned causes;
    const struct order_row *accepted; /* the accepted value that the objection concerns */
    const char *words;                /* the whole explanation, or NULL */
};

/* Return what speaks against the acceptances of a line now, and did not when they were made. */
struct objection order_objection(const struct order_model *seen, const struct order_model *now,
                                 size_t line);
/* Like order_objection, for one accepted value of the line `was`, which a changed order has in
 * its line `is`. */
struct objection order_objection_to(const struct order_model *seen, const struct line *was,
                                    const struct order_row *accepted,
                                    const struct order_model *now, const struct line *is);

/* Return how a line's results have changed, whether they were accepted or not.  `row` is NULL
 * if they have not. */
struct objection order_change(const struct order_model *seen, const struct order_model *now,
                              size_t line);

/* Return the first value of a line that had several, all of one report that its issuer has
 * since withdrawn.  Return NULL for any other line. */
const struct order_row *order_withdrawn_panel(const struct order_model *seen,
                                              const struct order_model *now, size_t line);

/* Copy the decided values of `seen`, with their original decisions, into the answer of `now`,
 * so that their outcomes still apply.  The model `now` must be rebuilt afterwards.  Return
 * STATUS_OK or STATUS_NO_MEMORY. */
MUST_USE enum status order_keep_decided(const struct order_model *seen,
                                        const struct order_model *now);
/* A repeated value that was disputed since keeps its new decision instead.  Move its repeat to
 * that decision in `choices`, which began as a copy of those of `seen`. */
void order_hand_on_repeats(const struct order_model *seen, const struct order_model *now,
                           struct order_choices *choices);

#endif
