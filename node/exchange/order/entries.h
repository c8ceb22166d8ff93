/* order/entries.h: finds the results that belong to each part of a line.  Pure. */
#ifndef NODE_ORDER_ENTRIES_H
#define NODE_ORDER_ENTRIES_H

#include "node/exchange/order/lines.h"

/* Append a part from order_divide, with its results.  line->parts must have room for it. */
void line_add_part(const struct order_values *values, struct line *line, const json_t *divided);

#endif
