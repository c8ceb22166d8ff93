/* web/desk/value_summary.h: the grey line that says what an order line's fold holds. */
#ifndef NODE_WEB_DESK_VALUE_SUMMARY_H
#define NODE_WEB_DESK_VALUE_SUMMARY_H

#include "node/app/web/desk/desk.h"
#include "node/exchange/order/glance.h"

/* Describe the folded values, and then the gaps. */
void value_summary_put(const struct desk *desk, const struct glance *glance);
/* Name the line's tests that have no result, and say so if a draw of the month is missing. */
void value_summary_put_gaps(const struct desk *desk, const struct line *line);

#endif
