/* assumptions.h: handles reports in which the importer did not understand a stated fact and
 * used a default (import/unexplained.h).
 *
 * Each such assumption becomes a task for the operator.  Its row in SPACE_ASSUMED is named
 * "sender,system,code", after the code map row that would explain it.  Release 0.6.0 attributed
 * a document that names a clinic by its code to the host.  So an upgrade leaves a row "FHIR" or
 * "WST500", which makes the node apply the clinics' opt-outs again as soon as it may publish.
 */
#ifndef NODE_PUBLISH_DAEMON_ASSUMPTIONS_H
#define NODE_PUBLISH_DAEMON_ASSUMPTIONS_H

#include "node/results/publish/daemon/publishing.h"

/* Apply two fields of a message's `meta` before the message is published.  `assumed` is
 * {SYSTEM: TEXT}: if the issuer was assumed, an opt-out at any clinic restricts `report`, and
 * the first time also that sender's earlier reports.  With `maybe_hosts`, a new version of a
 * report that was published as the host's is attributed to the host too. */
MUST_USE enum status assumptions_apply(struct network *network, struct publisher *publisher,
                                       const json_t *meta,
                                       const struct publish_message *message,
                                       Hr__Report *report);

/* When patient `id` opts out at a clinic, restrict the patient's reports that were only assumed
 * to be the host's. */
MUST_USE enum status assumptions_obey_opt_out(struct network *network, struct store_txn *txn,
                                              const Hr__Identifier *id);

/* Whether the node still has to reapply its clinics' opt-outs after an upgrade.  It gives out
 * no report until it has. */
bool assumptions_owe_opt_outs(struct network *network, struct store_txn *txn);

/* Add warnings to `status` about recent assumptions that the operator should resolve. */
void assumptions_warn(const struct network *network, struct store_txn *txn, json_t *status);

#endif
