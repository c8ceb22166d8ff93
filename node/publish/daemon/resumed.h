/* resumed.h: after `huren resume`, the policy may predate the switch to private summaries.
 *
 * An open summary cannot be taken back, so the node publishes private ones until it has
 * compared its documents with most of its witnesses.  It keeps two rows in SPACE_HOME:
 *
 * - "resumed" (engine/recover.c) is 1 + the log's size at that command, until the comparison.
 * - "precaution LOG" is the size of that log at the comparison, if the precaution was needless.
 *   The entries before it do not keep later ones private (SUMMARIES_AS_BEFORE). */
#ifndef NODE_PUBLISH_DAEMON_RESUMED_H
#define NODE_PUBLISH_DAEMON_RESUMED_H

#include "node/publish/daemon/publishing.h"

/* Set the summaries of a publisher that has just begun, if its policy must not decide. */
MUST_USE enum status resumed_choose_summaries(const struct network *n, struct publisher *p);

/* Is that comparison still to come?  If so, resumed_confirm records it. */
bool resumed_is_unconfirmed(const struct network *n, struct store_txn *txn);
MUST_USE enum status resumed_confirm(const struct network *n, struct publisher *p);

#endif
