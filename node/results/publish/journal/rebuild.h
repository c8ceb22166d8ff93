/* rebuild.h: rebuilds the publisher's tables from its own log.
 *
 * After a restore, the entries that the backup lacks come back from peers.  Replaying them
 * restores which results are replaced, withdrawn, moved, granted or erased (journal.h). */
#ifndef NODE_PUBLISH_REBUILD_H
#define NODE_PUBLISH_REBUILD_H

#include "node/results/publish/publisher.h"

/* Replay the entries from `first` on.  The whole log must be in the index.  *erased: records
 * were deleted, and erasures of patients are open for the daemon to finish.
 *
 * STATUS_NEWER: a later release journaled a decision that this one does not know, so nothing
 * may be published.  Other statuses as from the store; abort after any failure. */
MUST_USE enum status rebuild_from(struct publisher *publisher, uint64_t first, bool *erased);

/* Did our log in this or another network have decisions that were written under a lost seed?
 * No report is then published until the operator has repeated them, and rebuild_confirm has
 * recorded that. */
MUST_USE enum status rebuild_is_incomplete(struct store_txn *txn, const char *network,
                                           bool *is);
MUST_USE enum status rebuild_confirm(struct store_txn *txn, const char *network);

#endif
