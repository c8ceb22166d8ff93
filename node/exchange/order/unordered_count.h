/* order/unordered_count.h: the blood counts of the last 30 days, which a page of oncology or
 * haematology shows although the order has none.  The arguments are as in impressions.h.
 * Pure. */
#ifndef NODE_ORDER_UNORDERED_COUNT_H
#define NODE_ORDER_UNORDERED_COUNT_H

#include "node/exchange/order/rows.h"

/* Return whether an item, which may be NULL, is of haematology. */
bool item_is_of_count(const struct hr_item *item);

/* Return whether unordered_count_rows has the values of a report. */
bool unordered_count_has(const struct order_values *order, const struct order_values *fetched,
                         const Hr__Answer__Listed *report);
/* Return copies of the fetched rows that belong to a blood count, and that no line orders.  The
 * caller frees `at`. */
struct order_rows unordered_count_rows(const struct order_values *order,
                                       const struct order_values *fetched);

#endif
