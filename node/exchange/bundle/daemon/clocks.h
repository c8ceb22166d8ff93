/* bundle/daemon/clocks.h: warns a node that its clock is wrong, in a network that exchanges by
 * USB drive.
 *
 * A node refuses a bundle that is dated in the future, and reports that in its next state.  A
 * clock counts as wrong if it disagrees with those of two members.  The functions fail with
 * STATUS_NO_MEMORY or a status of the store. */
#ifndef NODE_BUNDLE_CLOCKS_H
#define NODE_BUNDLE_CLOCKS_H

#include "node/core/engine/core.h"
#include "node/exchange/bundle/state.h"

/* Remember another member's correctly signed state that is dated in the future by this node's
 * clock. */
MUST_USE enum status clocks_note_ahead(struct network *network, struct store_txn *txn,
                                       const Hr__State *state);

/* List in the outgoing state `state` up to 16 members whose states were recently refused as
 * dated in the future.  `state` must already have its number and date. */
MUST_USE enum status clocks_say(struct network *network, struct store_txn *txn,
                                struct pb_arena *memory, Hr__State *state);

#endif
