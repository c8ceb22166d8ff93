/* access/daemon/emergencies.h: the review list of this hospital's emergency accesses. */
#ifndef NODE_ACCESS_DAEMON_EMERGENCIES_H
#define NODE_ACCESS_DAEMON_EMERGENCIES_H

#include "node/core/engine/engine.h"

/* Return whether the emergency access with this time and Decided entry awaits review.  A store
 * error gives true. */
bool emergency_awaits_review(const struct network *network, struct store_txn *txn,
                             uint64_t at_ms, uint64_t entry);

#endif
