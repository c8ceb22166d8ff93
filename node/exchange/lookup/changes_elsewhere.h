/* changes_elsewhere.h: doubts the values that may be copies of what another member has
 * corrected or withdrawn.
 *
 * A value is doubted if another member changed its test in a report at most one day away.  It
 * is spared if it is a correction itself, equals the corrected value, or was drawn after the
 * change.  An issuer never gives a replaced record, so a copy with such a late date is told by
 * the values that the correction left unchanged, or else by having been published before the
 * change.
 *
 * A remapping, an erasure, an opt-out and a restriction are no changes.  If a withdrawn
 * report's summary stays closed, because it was another patient's or its issuer is silent, it
 * may have any test of the week before its entry arrived. */
#ifndef NODE_LOOKUP_CHANGES_ELSEWHERE_H
#define NODE_LOOKUP_CHANGES_ELSEWHERE_H

#include "node/exchange/lookup/relations.h"

/* Note the doubts among the values of the opened reports.  Returns the store's status. */
MUST_USE enum status changes_elsewhere_find(struct lookup *lookup, struct store_txn *txn);

/* Return what the issuer's log says of the row `item` of a leaf that corrects another. */
Hr__Answer__Result__Change correction_stated(const struct lookup_leaf *leaf,
                                             const Hr__Item *item);

/* Return the entry whose place a candidate takes, or NULL. */
const struct candidate *correction_predecessor(const struct candidates *found,
                                               const struct candidate *candidate);

/* Return the Unix time at which the sender withdrew a result by entry `by` of a log, or 0 if
 * that is unknown here. */
int64_t withdrawal_stated_s(struct store_txn *txn, uint32_t log, uint64_t by);

#endif
