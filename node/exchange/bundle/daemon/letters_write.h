/* letters_write.h: the store-and-forward messages (letters) that a new bundle carries. */
#ifndef NODE_ENGINE_LETTERS_WRITE_H
#define NODE_ENGINE_LETTERS_WRITE_H

#include "node/exchange/lookup/daemon/letters.h"

/* For a new bundle, drop expired letters, and write one to each member that has a usable key
 * and for whom something is pending.  Write none while this node's own statement key does not
 * count. */
MUST_USE enum status engine_letters_write(struct network *network, struct store_txn *txn);

/* List in the outgoing state `state` the letters that this node has received, as many as fit.
 * The caller frees *out with free(). */
struct letters_taken;
MUST_USE enum status engine_letters_taken(struct network *network, struct store_txn *txn,
                                          struct letters_taken **out, Hr__State *state);

#endif
