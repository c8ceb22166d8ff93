/* recall/daemon/twin_uses.h: whoever accepts a value also relies on its twins, which are other
 * members' reports of that value.  A township's copy is wrong once its centre corrects the
 * original.
 *
 * The look-up lists the twins in the decision's Kept, and the acceptance notes a use of each.
 * Their recalls are then fetched, compared and told like any other. */
#ifndef NODE_RECALL_TWIN_USES_H
#define NODE_RECALL_TWIN_USES_H

#include "node/exchange/recall/daemon/correction/state.h"

/* In the next two functions, the recall_row identifies a logged decision of `member` by its
 * `exch_log` and `exch`. */

/* Note that the decision was accepted. */
MUST_USE enum status twin_uses_note(struct network *network, struct store_txn *txn,
                                    const char *member, const struct recall_row *decision);

/* Like correction_note_read, for the corrections of the decision's twins. */
MUST_USE enum status twin_uses_note_read(const struct network *network, struct store_txn *txn,
                                         const char *member, const struct recall_row *decision,
                                         const char *person, const char *seen);

/* Return a twin in these texts that was recalled, or NULL.  *by is the newest leaf that recalls
 * it. */
const Hr__Older *twin_uses_find_recalled(const struct network *network, struct store_txn *txn,
                                         const Hr__Kept *kept, uint64_t *by);

#endif
