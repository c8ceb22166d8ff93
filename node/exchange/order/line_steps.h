/* order/line_steps.h: the steps that complete a line once it has its results, in their order.
 */
#ifndef NODE_ORDER_LINE_STEPS_H
#define NODE_ORDER_LINE_STEPS_H

#include "node/exchange/order/lines.h"

static inline bool
is_panel_remainder(const struct line_part *part)
{
    return part->supplement && json_array_size(part->items) == 0;
}

/* Offer only parts that are covered whole, and choose line->lead. */
void settle_roles(struct line *line, bool whole_lines);

/* Compute the offer for a line, and for each value in it.  Programs may accept single values,
 * so a value inherits only these causes from its line: its own unconfirmed fit with the order,
 * an alarm of its ordered test, mixed draws, an emergency, CAUSES_OF_VISIT, and differing blood
 * groups, which suggest another patient's tube. */
void make_offer(const struct order_values *values, struct line *line);

/* Set the line's choice from the form, or else from the recorded outcomes, or else from its
 * offer. */
void read_choice(struct line *line, enum line_choice tick, const json_t *fields);

/* Mark a panel's unspecified remainder as accepted only if the form accepts this very line.
 * Accepting the panel's tests in other lines is not enough. */
void accept_panel_remainders(struct line *line, enum line_choice tick, bool settled);

#endif
