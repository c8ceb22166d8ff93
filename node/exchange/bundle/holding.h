/* bundle/holding.h: what this home says in its state of what it holds, and whose challenges it
 * has heard.  Pure. */
#ifndef NODE_BUNDLE_HOLDING_H
#define NODE_BUNDLE_HOLDING_H

#include "node/core/gossip/gossip.h"
#include "node/exchange/bundle/state.h"

struct bundle_holding; /* opaque */

/* Collect it.  `with`: the state is for this institution alone; NULL: for anybody, see
 * gossip_frontier.  STATUS_OK, or a status of the store. */
MUST_USE enum status bundle_holding_make(struct gossip *g, const struct charter *c,
                                         struct store_txn *txn, const char *with,
                                         struct bundle_holding **out);
void bundle_holding_free(struct bundle_holding *h); /* NULL is allowed */

/* Let `s` say it: sets its fields `lines`, `heard` and `records`, which point into `h`. */
void bundle_holding_say(struct bundle_holding *h, Hr__State *s);

/* The lines that travel behind the state. */
struct view bundle_holding_lines(const struct bundle_holding *h);

#endif
