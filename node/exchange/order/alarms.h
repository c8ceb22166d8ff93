/* order/alarms.h: lists the values that get a banner, in the order of reading.  Pure. */
#ifndef NODE_ORDER_ALARMS_H
#define NODE_ORDER_ALARMS_H

#include "node/exchange/order/rows.h"

/* Fill values->alarms.  Unclear results come last, and otherwise one test's values stand
 * together, the newest first.  The body parts of one report are listed once. */
void alarms_list(struct order_values *values);

/* Return whether two alarms are of one test, and so share a banner. */
bool alarms_share_test(const struct order_row *one, const struct order_row *other);

/* Return how many tests have an alarm. */
size_t alarms_count_tests(const struct order_values *values);

#endif
