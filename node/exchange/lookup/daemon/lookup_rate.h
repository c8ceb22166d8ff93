/* lookup/daemon/lookup_rate.h: counts the look-up rate (lookup/headcount.h), and logs its
 * totals.
 *
 * Publishing only queues an examination.  A daemon counts the queue once a minute, from its own
 * index and digests.  A node without a daemon counts it before it reads or writes a bundle, by
 * the RPC "lookup-rate". */
#ifndef NODE_LOOKUP_DAEMON_LOOKUP_RATE_H
#define NODE_LOOKUP_DAEMON_LOOKUP_RATE_H

#include "node/core/engine/core.h"
#include "node/results/publish/publisher.h"

/* Queue the examination of a new entry `leaf` of our own log. */
MUST_USE enum status lookup_rate_note_publication(struct network *network,
                                                  struct store_txn *txn,
                                                  const struct publish_step *step,
                                                  uint64_t leaf);

#endif
