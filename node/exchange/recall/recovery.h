/* recovery.h: recovers the reliance and the recalls that a restore lost.
 *
 * A restore loses the end of the exchange log, which no other hospital may read.  But the other
 * side of each lost event has its own record.  So a restored node sends every hospital a
 * request that names the lost period, until it is answered.  The receiver then sends again each
 * recall that was acknowledged in that period, a RELY for each result that it used in it, and
 * its unanswered disputes. This needs no copy of any log, so it works in every replication mode
 * and by letter. */
#ifndef NODE_RECALL_RECOVERY_H
#define NODE_RECALL_RECOVERY_H

#include "node/exchange/recall/recall.h"

/* For how long a restore counts as recent, and an unanswered request is repeated. */
static const uint64_t RESTORED_MS_MAX = UINT64_C(90) * 86400000;

/* The period whose events are lost, as Unix times. */
struct restored_gap {
    uint64_t since_ms, until_ms;
};

/* Read the gap from the beginning of our exchange log `exch_log` and the end of its
 * predecessor.  Returns STATUS_NOT_FOUND if the log's first entry cannot be decoded or names no
 * predecessor. */
MUST_USE enum status restored_gap_read(struct store_txn *txn, uint32_t exch_log,
                                       struct restored_gap *out);

/* Whether restored_ask has a request to `who` to write or to give up. */
bool restored_is_due(struct store_txn *txn, const struct recall_place *place, const char *who,
                     struct restored_gap gap);

/* Prepare the request to `who`, unless that was done for this gap.  If the gap is older than
 * RESTORED_MS_MAX, give up the request instead. */
MUST_USE enum status restored_ask(struct store_txn *txn, const struct recall_place *place,
                                  const char *who, struct restored_gap gap);

/* Perform RECALL_STORE_RESTORED or RECALL_STORE_REPEATS. */
MUST_USE enum status restored_store(struct store_txn *txn, const struct recall_place *place,
                                    const struct recall_store *store);

/* Whether a restore may have made `issuer` forget that we rely on the result of this USE row,
 * and no reminder is queued or has been confirmed since. */
bool restored_forgot(struct store_txn *txn, const char *network, const char *issuer,
                     const struct recall_row *use);

/* Get the period that this node's last restore lost.  Returns false if no restore is recorded,
 * or it was more than RESTORED_MS_MAX before `at_ms`. */
bool restored_lately(struct store_txn *txn, const char *network, const char *institution,
                     uint64_t at_ms, struct restored_gap *out);

#endif
