/* dispute.h: publishes that a result of this node is disputed, and finds its report.
 *
 * With full replication, a hospital reads its own copy of a report, and so never gets the
 * answer in which the issuer mentions a dispute.  The issuer therefore marks the report in its
 * log (publish/rivals.h) until all disputes are answered.  The mark causes no recall.
 */
#ifndef NODE_RECALL_DAEMON_DISPUTE_H
#define NODE_RECALL_DAEMON_DISPUTE_H

#include "node/core/engine/engine.h"

/* Set or clear the dispute mark of one of this node's results.  This does nothing unless
 * dispute_can_mark.  It is the callback recall_place.doubted, and
 * `ctx` is the network. */
MUST_USE enum status dispute_publish(void *ctx, struct store_txn *txn, const char *origin,
                                     uint64_t leaf);

/* Whether this node marks disputed results, and can do so now. */
bool dispute_can_mark(struct network *network);

/* Whether the current version of a disputed result of this node lacks its mark. */
bool dispute_any_unmarked(struct network *network, struct store_txn *txn);

/* Call dispute_publish for each unanswered dispute. */
MUST_USE enum status dispute_publish_all(struct network *network, struct store_txn *txn);

/* Send the current version of the report at `leaf` of our log as a blob (hr.Report).  Nothing
 * is sent if `member` did not issue it, or if it cannot be decrypted. */
MUST_USE enum status dispute_send_report(struct network *network, struct store_txn *txn,
                                         const char *member, uint64_t leaf,
                                         struct call_sink *sink);

#endif
