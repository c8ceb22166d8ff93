/* web/desk/value_table.h: writes the table of an order line's values, and the summary into
 * which the plain ones fold. */
#ifndef NODE_WEB_DESK_VALUE_TABLE_H
#define NODE_WEB_DESK_VALUE_TABLE_H

#include "node/app/web/desk/desk.h"
#include "node/exchange/order/glance.h"

/* Write the table and the summary.  Return the COLUMN bits (desk_part.h) that the open table
 * fills. */
unsigned value_table_put(const struct desk *desk, const struct glance *glance);

/* Write the table, summary and warnings of values that nobody ordered, without links.  `draws`
 * may be of another answer than the page's.  Return whether anything was written. */
bool value_table_put_unordered(const struct desk *desk, struct order_rows draws);

#endif
