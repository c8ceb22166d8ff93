/* rules/daemon/items.h: adds the items that a charter's annexes define to the store and then to
 * the daemon's catalog. */
#ifndef NODE_RULES_DAEMON_ITEMS_H
#define NODE_RULES_DAEMON_ITEMS_H

#include "node/core/engine/engine.h"

/* Queue a write if an annex in force defines an item that is not stored yet. */
void engine_items_look(struct network *network, struct store_txn *txn);

#endif
