/* lookup/daemon/visit.h: reads the outcomes that a look-up's visit has recorded so far, and
 * stores what the visit's later look-ups need.
 *
 * The uses of the patient's reports (recall/use.h) lead to the decisions.  No log here may have
 * a report that the patient brought, so a decision on one gets a row in SPACE_REPEATED.  That
 * row holds only what its log entry says, and so it neither expires nor is erased. */
#ifndef NODE_LOOKUP_DAEMON_VISIT_H
#define NODE_LOOKUP_DAEMON_VISIT_H

#include "node/exchange/lookup/daemon/lookup.h"

/* After lookup_find, fill run->lookup->visit.  Each use and each outcome is read once.  The
 * argument `accepted_on_pages` lists further decisions, which count as accepted in the visit
 * even if the question names none. */
MUST_USE enum status visit_read(struct lookup_run *run, struct store_txn *txn);

/* After the decisions are written, note an admission, and the decisions on reports that the
 * patient brought.  Also stop waiting for a repeat (repeated.h) where stay_monitors holds. */
MUST_USE enum status visit_write(const struct lookup_run *run, struct store_txn *txn);

#endif
