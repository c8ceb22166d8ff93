/* migration/daemon/upgrade.h: the steps that convert a store to the current format. */
#ifndef NODE_ENGINE_UPGRADE_UPGRADE_H
#define NODE_ENGINE_UPGRADE_UPGRADE_H

#include "node/core/engine/core.h"
#include "node/core/upgrade/copies_io.h"

/* The progress of a conversion, in log entries.  `said_ms` is the net_time_ms of the last
 * progress message. */
struct upgrade_progress {
    struct engine *engine;
    uint64_t done, total;
    int64_t said_ms;
};

/* Rebuild the rows that the store derives from the entries of the network's publication
 * logs. */
MUST_USE enum status upgrade_logs(struct network *network, struct upgrade_progress *progress);
/* Count the entries of all publication logs in *entries, and those of this node's own in
 * *own. */
MUST_USE enum status upgrade_count(struct engine *engine, uint64_t *entries, uint64_t *own);

/* Move the network's grants and receipts from their store keys of version 1 to the current
 * keys. */
MUST_USE enum status upgrade_values(struct network *network, struct store_txn *txn);

/* Upgrade the network's rows to format 7, which stores a patient's identifier only once. */
MUST_USE enum status upgrade_identifiers(struct network *network);

#endif
