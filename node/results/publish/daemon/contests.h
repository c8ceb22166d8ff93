/* contests.h: the task about reports that have two values that contradict each other
 * (SPACE_CONTESTS).  A row holds only a time and a leaf, so an erasure can leave it alone. */
#ifndef NODE_PUBLISH_DAEMON_CONTESTS_H
#define NODE_PUBLISH_DAEMON_CONTESTS_H

#include "node/core/engine/engine.h"

/* Note the entry that a step with `is_contested` has made. */
MUST_USE enum status contests_note(const struct network *network, struct store_txn *txn,
                                   uint64_t leaf);

/* Raise one task while such an entry of the last 30 days is current. */
void contests_warn(const struct network *network, struct store_txn *txn, json_t *status);

#endif
