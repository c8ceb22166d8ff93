/* bundle/daemon/acknowledged.h: tracks what each member without a working connection has
 * confirmed receiving.  Only the member's own signed state counts, since a USB drive may be
 * lost. */
#ifndef NODE_BUNDLE_DAEMON_ACKNOWLEDGED_H
#define NODE_BUNDLE_DAEMON_ACKNOWLEDGED_H

#include "node/core/engine/rpc.h"

/* The RPC "drive-members".  It answers with the `members` that exchange by USB drive or are out
 * of contact, and the `networks` in which some member uses a drive. */
enum status acknowledged_call(struct rpc *rpc, struct store_txn *txn);

/* On the authority's node, record that a bundle with the present charter was written for
 * `institution`, or for all if that is "".  The reminder to send the change then becomes one to
 * await its acknowledgement. */
MUST_USE enum status acknowledged_note_written(struct network *network, struct store_txn *txn,
                                               const char *institution);

#endif
