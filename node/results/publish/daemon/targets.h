/* publish/daemon/targets.h: decides which networks of the node get a report.
 *
 * Every network gets every message, because the message may change a report that is published
 * there.  New reports go only to the network that the caller names, or else to those of
 * `publish_to`.
 */
#ifndef NODE_PUBLISH_DAEMON_TARGETS_H
#define NODE_PUBLISH_DAEMON_TARGETS_H

#include "node/results/publish/daemon/publishing.h"

/* Return the lead network of a call: the one that `args` name, or else the first that gets new
 * results.  Returns NULL if the node has no such network. */
struct network *targets_lead(struct engine *engine, const json_t *args);
/* Like targets_lead, but if there is no lead network, also end the call with an error. */
struct network *targets_require_lead(struct engine *engine, const struct call *call,
                                     struct call_sink *sink);

/* The end of engine->networks, including those that config.yaml has added to `publish_to` since
 * the start.  Until the next start such a network has only a name, a ledger key and an outbox.
 */
struct network *targets_end(struct engine *engine);
bool targets_awaits_start(const struct network *network);

/* Does the network get new results? */
bool targets_is_fed(const struct network *network);

/* May this hospital have results in the network, now or after its admission? */
bool targets_includes(const struct network *network);

/* Must the first report wait for the network's policy, which says whether summaries are
 * private? A node that has published without a policy goes on, so that its corrections still
 * arrive. */
bool targets_awaits_policy(const struct network *network, struct store_txn *txn);

/* Can the network take a report now, apart from those in its outbox? */
bool targets_is_open(struct network *network, struct store_txn *txn);

/* Set the member `sizes` of `object` to {NETWORK: the size of our log}. */
MUST_USE enum status targets_log_sizes(const struct engine *engine, struct store_txn *txn,
                                       json_t *object);

#endif
