/* web/desk/other_reports.h: the reports that an order shows without a verdict. */
#ifndef NODE_WEB_DESK_OTHER_REPORTS_H
#define NODE_WEB_DESK_OTHER_REPORTS_H

#include "node/app/web/desk/wording.h"
#include "node/exchange/order/other_reports.h"

/* The recent reports of one hospital on one day. */
struct recent_day {
    const char *hospital;
    char day[CHARTER_DATE_CHARS];
    struct phrase tests;
};

/* Iterate over the recent reports that a CDS card lists, by hospital and day: the first group,
 * and all within the last 30 days.  Begin with *at = 0.  Return false after the last one. */
bool desk_recent_day(const struct desk *desk, size_t *at, struct recent_day *out);

/* Write one list item with the other hospitals' reports that no line shows in full, if any. */
void desk_inventory(const struct desk *desk);

/* Return the line that shows an unresolved critical value without a banner, or NULL. */
const struct line *desk_line_of_critical(const struct desk *desk, const struct order_row *row);
/* Write the reports in line->others, and the critical values that desk_line_of_critical assigns
 * to `line`. */
void desk_other_reports(const struct desk *desk, const struct line *line);

#endif
