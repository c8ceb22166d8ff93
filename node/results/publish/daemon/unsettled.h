/* daemon/unsettled.h: the task about the marked entries that ../unsettled.h remembers. */
#ifndef NODE_PUBLISH_DAEMON_UNSETTLED_H
#define NODE_PUBLISH_DAEMON_UNSETTLED_H

#include "node/core/engine/engine.h"

/* Raise one task while such an entry of the last 30 days is current. */
void unsettled_warn(const struct network *network, struct store_txn *txn, json_t *status);

#endif
