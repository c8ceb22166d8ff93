/* bundle/daemon/border.h: tells online and offline members up to when they know each other's
 * results.
 *
 * A node that has both connections and USB drives forwards the signed states of offline members
 * to its peers.  In its own state, it says up to when it knows the online members. */
#ifndef NODE_BUNDLE_BORDER_H
#define NODE_BUNDLE_BORDER_H

#include "node/core/engine/core.h"
#include "node/exchange/bundle/state.h"

/* Add to this node's outgoing state `state` whether it lacks results, and up to when it knows
 * those of each online member.  The functions here fail with STATUS_NO_MEMORY or a status of
 * the store. */
MUST_USE enum status border_say(struct network *network, struct store_txn *txn,
                                struct pb_arena *memory, Hr__State *state);

/* From a verified state, record up to when the results of its maker are known, provided that
 * they are here.  A node without an address does the same for the members that the state names,
 * unless its maker has left.  `is_new` says that this is the maker's newest state so far. */
MUST_USE enum status border_note(struct network *network, struct store_txn *txn,
                                 const struct bundle_state *state, bool is_new);

#endif
