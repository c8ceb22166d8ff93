/* later_reports.h: finds, among the opened reports of a look-up, those that follow an
 * examination or a pathology result (sequel.h).  Paper and cancelled reports take no part.
 * Pure.
 */
#ifndef NODE_LOOKUP_LATER_REPORTS_H
#define NODE_LOOKUP_LATER_REPORTS_H

#include "node/exchange/lookup/lookup.h"
#include "node/exchange/lookup/sequel.h"
#include "proto/answer.pb-c.h"

enum { LATER_REPORTS_MAX = 8 }; /* how many are opened for one report, and listed with it */

/* Return the closest relation that a result of the report `later` has to `earlier`.  Unless
 * that is SEQUEL_UNRELATED, *item is that result. */
enum sequel later_report_relation(const struct lookup *lookup, const struct lookup_leaf *later,
                                  struct result earlier, const Hr__Item **item);

/* Return the report of the study that the result `item` of `leaf` reads again, and set
 * *first_item to its result.  Return NULL if it is no second reading of an opened examination.
 */
const struct lookup_leaf *later_report_study(const struct lookup *lookup,
                                             const struct lookup_leaf *leaf,
                                             const Hr__Item *item, const Hr__Item **first_item);

/* Set the name and the impression of a later report that may be quoted. */
void later_report_quote(const Hr__Report *report, const Hr__Item *item,
                        Hr__Answer__LaterReport *out);

/* List the newest reports that follow a result, the newest first, and return their number.  The
 * list is in lookup->memory.  Call this after the rows are made. */
size_t later_reports_list(struct lookup *lookup, const struct lookup_leaf *leaf,
                          const Hr__Item *item, Hr__Answer__LaterReport ***out);

#endif
