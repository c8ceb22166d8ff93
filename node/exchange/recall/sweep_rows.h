/* recall/sweep_rows.h: the durable state of the sweep (sweep.h). */
#ifndef NODE_RECALL_SWEEP_ROWS_H
#define NODE_RECALL_SWEEP_ROWS_H

#include "node/exchange/recall/recall.h"

/* What a review looks for, stored in the REVIEW row's `what`.  That row's `by` counts the
 * review requests, and its `then_ms` is the number of the last REVIEW_EVERYTHING request. */
enum review_scope { REVIEW_NOTHING, REVIEW_FORGOTTEN, REVIEW_EVERYTHING };

MUST_USE enum status sweep_review_get(struct store_txn *txn, const char *network,
                                      struct recall_row *out);
MUST_USE enum status sweep_review_request(struct store_txn *txn, const char *network,
                                          enum review_scope scope);

/* Mark a result as WATCHED, so that the sweep's next pass checks it. */
MUST_USE enum status sweep_watch(struct store_txn *txn, const char *network, const char *origin,
                                 uint64_t leaf);

/* Why the issuer of a result may have to be reminded that we rely on it. */
struct concern {
    bool heard;   /* whether a recall of the result was logged here recently */
    bool doubted; /* whether this node's dispute is unanswered; false if `heard` */
    /* This node lacks a current copy of the issuer's log, and the next reminder is due. */
    bool due;
    bool lasts; /* The result has to stay watched. */
};
struct concern sweep_concern(struct store_txn *txn, const struct recall_place *place,
                             const char *origin, uint64_t leaf);

/* Perform RECALL_STORE_SWEPT, _SKIPPED, _WATCH or _REVIEWED. */
MUST_USE enum status sweep_store(struct store_txn *txn, const struct recall_place *place,
                                 const struct recall_store *store);

#endif
