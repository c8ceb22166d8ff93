/* last_decision.h: remembers a network's newest decision that no source can send again: an
 * opt-out, opt-in, erasure, grant, revocation or move.  Until a witness or a backup has that
 * decision, a lost disk would undo it. */
#ifndef NODE_PUBLISH_LAST_DECISION_H
#define NODE_PUBLISH_LAST_DECISION_H

#include "store/store.h"

/* The leaf of a decision that waits in the outbox, and that no head therefore covers. */
#define LEAF_IN_OUTBOX UINT64_MAX

struct last_decision {
    int64_t at_s;  /* Unix seconds; 0 if nothing was decided yet */
    uint64_t leaf; /* an entry of the publication log that the same transaction appends */
};

MUST_USE enum status last_decision_put(struct store_txn *txn, const char *network,
                                       struct last_decision decision);
MUST_USE enum status last_decision_get(struct store_txn *txn, const char *network,
                                       struct last_decision *out);

/* Return whether a witness has cosigned the decision in the publication log `log`.  If the
 * store cannot be read, the answer is false. */
bool last_decision_is_cosigned(struct store_txn *txn, uint32_t log,
                               struct last_decision decision);

#endif
