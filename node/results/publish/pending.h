/* pending.h: marks published results as being corrected while a differing version waits.
 *
 * The report is published again with its old values, as doubtful, so the mark reaches replicas,
 * bundles and earlier releases.  Nobody gets a recall.  The mark ends when the waiting version
 * or a later one is published. */
#ifndef NODE_PUBLISH_PENDING_H
#define NODE_PUBLISH_PENDING_H

#include "node/results/publish/publisher.h"

/* Add steps that mark as being corrected the reports of patient `id` that the waiting message
 * would change. */
MUST_USE enum status pending_mark(struct publisher *publisher,
                                  const struct publish_message *message,
                                  const Hr__Identifier *id);

/* Like pending_mark, for a message whose patient is unknown.  The reports are found by their
 * report number. */
MUST_USE enum status pending_mark_unnamed(struct publisher *publisher,
                                          const struct publish_message *message);

/* Return a shallow copy of `report` that fits into an RPC.  If the report is too large, the
 * copy has no results or texts, and then refers to all results with its number and patient. */
Hr__Report pending_fitting(const Hr__Report *report);

#endif
