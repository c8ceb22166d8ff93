/* relocation.h: what a node may publish for a member that has changed its host.
 *
 * Results stay with the node that served the member on the day of their examination.  Opt-outs
 * and erasures do not travel, so the new node publishes nothing until its operator confirms
 * that they were entered again.  Pure. */
#ifndef NODE_PUBLISH_RELOCATION_H
#define NODE_PUBLISH_RELOCATION_H

#include "node/core/charter/hosts.h"
#include "node/results/publish/obstacle.h"
#include "node/results/publish/publish.h"
#include "store/store.h"

/* Set *is if the member has moved here from another node, and the operator has not yet
 * confirmed re-entering its opt-outs and erasures.  `row` may be NULL. */
MUST_USE enum status relocation_is_open(struct store_txn *txn,
                                        const struct publish_context *context,
                                        const Hr__MemberRow *row, bool *is);
MUST_USE enum status relocation_confirm(struct store_txn *txn,
                                        const struct publish_context *context,
                                        const Hr__MemberRow *row);

/* Find what keeps this node from publishing the member's report.  With OBSTACLE_OTHER_HOST,
 * *node is the code of the node that can. */
MUST_USE enum status relocation_obstacle(struct store_txn *txn,
                                         const struct publish_context *context,
                                         const Hr__MemberRow *row, const Hr__Report *report,
                                         enum obstacle *out, const char **node);

#endif
