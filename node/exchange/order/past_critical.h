/* order/past_critical.h: the critical values that stay on a page after a recheck has ended
 * their alarm, such as the neutrophils' nadir of a chemotherapy cycle.  Pure. */
#ifndef NODE_ORDER_PAST_CRITICAL_H
#define NODE_ORDER_PAST_CRITICAL_H

#include "node/exchange/order/rows.h"

/* Return whether a row is a laboratory's critical value that nothing has withdrawn, corrected
 * or put in doubt. */
bool row_is_valid_critical(const struct order_row *row);

/* Return whether a row is an abnormal or critical value of the last 30 days that is as valid.
 */
bool row_is_recent_finding(const struct order_values *values, const struct order_row *row);

/* Return whether `one` is a worse value of the same test and on the same side as `other`.  Of
 * two equal ones, the later is. */
bool row_outranks(const struct order_row *one, const struct order_row *other);

/* Return whether a valid critical value is also the worst one of its test in the last 30 days.
 * A test that was both too low and too high has a worst value on each side, and of equal ones
 * the later counts.
 */
bool row_is_worst_critical(const struct order_values *values, const struct order_row *row);

/* Return how far a value lies outside its reference interval, from 0 to 1. */
double row_excess(const struct order_row *row);

#endif
