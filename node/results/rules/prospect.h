/* rules/prospect.h: foresees which results of a backlog would get the recognition mark.
 *
 * A backlog maps an item's code to groups of results that differ only in their time within one
 * month.  A group is {"first", "last", "count", "rows", "device"}: the earliest and the latest
 * time, the number of results, and their facts as in struct mark_probe.  Only those two times
 * are tried, so the work does not grow with the number of results.  Pure. */
#ifndef NODE_RULES_PROSPECT_H
#define NODE_RULES_PROSPECT_H

#include "node/results/rules/mark_cause.h"

/* Append the backlog's reminders (reminders.h) to `reminders`.  If there are any, also append
 * one object to `prospects`.  It has the number of `results`, how many of them are `marked` at
 * least, whether the issuer `is_assessed` at all, whether some result `needs_assessment`, and
 * the name and telephone number of the `authority`. */
MUST_USE enum status prospect_of_backlog(const struct mark_issuer_state *issuer,
                                         json_t *backlog, json_t *reminders, json_t *prospects);

#endif
