/* recall/daemon/duplicates.h: a physician may use a value several times during one visit, in
 * one network or in two, but is notified of its correction for only one of those uses.
 *
 * Uses within one network count as duplicates only if they name the visit and the physician.
 * The table lives in memory; unread.c adds each use that it judges.
 */
#ifndef NODE_RECALL_DUPLICATES_H
#define NODE_RECALL_DUPLICATES_H

#include "node/exchange/recall/daemon/correction/state.h"

/* Return the network's table of duplicates, which maps the hash of a used value to {heard,
 * uses}.  The caller removes expired entries. */
json_t *duplicates_table(const struct network *network);
/* Record the correction state of a use that may have duplicates.  If the state has changed,
 * call `touch` for the other uses of the same value. */
void duplicates_note(const struct network *network, struct store_txn *txn,
                     const struct recall_row *use, const struct correction *correction,
                     uint64_t heard_ms,
                     void (*touch)(const struct network *, const char *origin, uint64_t leaf));
/* Whether the physician is, or was, notified of the same correction through another use of the
 * value.  Uses in other networks count only with `in_any_network`. */
bool duplicate_is_told(const struct network *network, struct store_txn *txn,
                       const struct recall_row *use, const struct correction *correction,
                       bool in_any_network);
/* Like correction_read_ms, but if `person` made the decision, an acknowledgement of the
 * duplicate use that carries the notification counts too. */
uint64_t duplicate_read_ms(const struct network *network, struct store_txn *txn,
                           const struct recall_row *use, const struct correction *correction,
                           const char *person);

#endif
