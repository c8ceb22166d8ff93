/* access/daemon/move_preview.h: says what `huren move` would do, and changes nothing. */
#ifndef NODE_ACCESS_DAEMON_MOVE_PREVIEW_H
#define NODE_ACCESS_DAEMON_MOVE_PREVIEW_H

#include "node/core/engine/rpc.h"

/* The RPC "move-preview" takes {network?, from, to}, where `from` and `to` are each a {type,
 * value}.  It answers {opts_out, reports}, as merge_opts_out and merge_list_reports give them.
 */
enum status move_preview_call(struct rpc *rpc, struct store_txn *txn);

#endif
