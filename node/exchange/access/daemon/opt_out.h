/* access/daemon/opt_out.h: records an opt-out that has waited in an outbox. */
#ifndef NODE_ACCESS_DAEMON_OPT_OUT_H
#define NODE_ACCESS_DAEMON_OPT_OUT_H

#include "node/results/publish/daemon/outbox.h"

MUST_USE enum status opt_out_record_queued(struct network *network, struct store_txn *txn,
                                           const json_t *request);

#endif
