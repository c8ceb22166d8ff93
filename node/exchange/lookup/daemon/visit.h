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
 * even if the question names none.  Without a visit number, a page and the case file take the
 * patient's day as the visit. */
MUST_USE enum status visit_read(struct lookup_run *run, struct store_txn *txn);

/* Return a number that changes with each outcome that the asker records in the visit.  It omits
 * those that the asking page recorded itself, which the argument `said_here` maps from their
 * decisions' IDs to "recognized" or "repeated". */
uint64_t visit_version(const struct lookup_run *run);

/* After the decisions are written, note an admission, and the decisions on reports that the
 * patient brought.  Also stop waiting for a repeat (repeated.h) where stay_monitors holds. */
MUST_USE enum status visit_write(const struct lookup_run *run, struct store_txn *txn);

#endif
