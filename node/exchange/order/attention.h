/* order/attention.h: decides whether an order should interrupt the physician with a window.
 * Pure. */
#ifndef NODE_ORDER_ATTENTION_H
#define NODE_ORDER_ATTENTION_H

#include "node/exchange/order/lines.h"

/* Return whether there is something to decide, or a warning about the patient's recent reports.
 */
bool order_interrupts(const struct order_model *all);
/* Return whether a line should interrupt the physician, because it has a current offer, a
 * new danger, a warning about one of its results, or reports to compare. */
bool order_line_interrupts(const struct order_values *values, const struct line *line);
/* Return whether there is anything to show.  False means that the search was complete, nothing
 * interrupts the physician, and the answer has neither a result nor a listed recent report of
 * another hospital. */
bool order_has_news(const struct order_model *all);

#endif
