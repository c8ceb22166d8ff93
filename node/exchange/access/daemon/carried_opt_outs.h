/* access/daemon/carried_opt_outs.h: tells the operator of opt-outs that passed to another
 * patient identifier through a move or merge of results (publish/carried.h). */
#ifndef NODE_ACCESS_DAEMON_CARRIED_OPT_OUTS_H
#define NODE_ACCESS_DAEMON_CARRIED_OPT_OUTS_H

#include "node/core/engine/rpc.h"

/* The RPC "optout-carried".  With args {network?}, it answers {patient, member} for each
 * unconfirmed opt-out that was carried over. */
enum status carried_call(struct rpc *rpc, struct store_txn *txn);

void carried_warn(const struct network *network, struct store_txn *txn, json_t *status);

#endif
