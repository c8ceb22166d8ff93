/* worklist/logged.h: keeps an entry in step with the log, in which another route, such as the
 * page "Other uploads", may have changed its report.  Pure.
 *
 * The entry then cedes the changed tests: it neither shows nor sends them, until a table or a
 * form gives them a new value. */
#ifndef NODE_WORKLIST_LOGGED_H
#define NODE_WORKLIST_LOGGED_H

#include "proto/base.h"

/* Cede the results of a published entry that the log no longer holds.  Then set the entry's
 * `revision`. */
void logged_follow(json_t *entry);

/* Whether a result of the entry is restricted.  If the log restricts any part of the report, so
 * is each result that it does not hold openly. */
bool logged_is_restricted(const json_t *entry, const json_t *result);

/* Prepare the view of an entry for a page.  It loses the ceded results, and with `any_report`
 * gets those that only the log has.  A restricted result is shown only until it is published;
 * after that, the view says that it `hides` something, and has the slots of the withdrawn ones
 * as `hidden_voids`. */
void logged_show(json_t *entry, bool any_report);

#endif
