/* web/desk/report_list.h: lists the other hospitals' recent reports below an order, and on a
 * CDS card. */
#ifndef NODE_WEB_DESK_REPORT_LIST_H
#define NODE_WEB_DESK_REPORT_LIST_H

#include "node/app/web/desk/wording.h"

/* The recent reports of one hospital on one day. */
struct recent_day {
    const char *hospital;
    char day[CHARTER_DATE_CHARS];
    struct phrase tests;
};

/* Iterate over the recent reports that a CDS card lists, by hospital and day: the first group,
 * and all within the last 30 days.  Begin with *at = 0.  Return false after the last one. */
bool desk_recent_day(const struct desk *desk, size_t *at, struct recent_day *out);

/* Write list items with the reports that no line shows, if any. */
void report_list_put(const struct desk *desk);

/* Write the link that stands for intimate names and findings, and tells nothing of them. */
void report_list_put_withheld(const struct desk *desk);

#endif
