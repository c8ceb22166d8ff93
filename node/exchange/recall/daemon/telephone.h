/* recall/daemon/telephone.h: the telephone calls that a new or retracted critical value
 * requires when its recall takes days by USB drive, a connection is down, or the new value is
 * restricted.
 *
 * The RPC `recall-calls` lists these tasks.  `recall-done` {by, person_id, hospital} records
 * all calls about a correction, or only the call to one hospital (phone_calls.h).
 */
#ifndef NODE_RECALL_DAEMON_TELEPHONE_H
#define NODE_RECALL_DAEMON_TELEPHONE_H

#include "node/core/engine/engine.h"

/* Append a row of `recall list` for each open task of `member`, which is a hosted clinic, ""
 * for the node's own institution, or NULL for all. */
MUST_USE enum status telephone_tasks(struct network *network, struct store_txn *txn,
                                     const char *member, json_t *rows);

#endif
