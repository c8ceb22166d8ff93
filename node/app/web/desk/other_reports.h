/* web/desk/other_reports.h: the reports that a line shows without a verdict. */
#ifndef NODE_WEB_DESK_OTHER_REPORTS_H
#define NODE_WEB_DESK_OTHER_REPORTS_H

#include "node/app/web/desk/wording.h"
#include "node/exchange/order/other_reports.h"

/* Return the line that shows an unresolved critical value without a banner, or NULL. */
const struct line *desk_line_of_critical(const struct desk *desk, const struct order_row *row);
/* Write the reports in line->others, and the critical values that desk_line_of_critical assigns
 * to `line`. */
void desk_other_reports(const struct desk *desk, const struct line *line);

#endif
