/* publish/daemon/snapshot.h: queries the publisher's data about a patient in a read-only
 * transaction. */
#ifndef NODE_PUBLISH_DAEMON_SNAPSHOT_H
#define NODE_PUBLISH_DAEMON_SNAPSHOT_H

#include "node/results/publish/daemon/publishing.h"
#include "node/results/publish/linked.h"

/* Begin a publisher that writes nothing.  After a success, end it with publisher_end. */
MUST_USE enum status snapshot_publisher(struct network *network, const char *member,
                                        struct store_txn *txn, struct publisher *publisher);

MUST_USE enum status snapshot_linked(struct network *network, const char *member,
                                     struct store_txn *txn, const Hr__Identifier *id,
                                     struct linked *out);

/* Add `id` to *out, and the documents that the node's other networks link to it. */
MUST_USE enum status snapshot_link_others(struct network *network, struct publisher *publisher,
                                          const Hr__Identifier *id, struct linked *out);

#endif
