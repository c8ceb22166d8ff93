/* pending.h: marks published results as being corrected while a differing version waits.
 *
 * The report is published again with its old values, as doubtful, so the mark reaches replicas,
 * bundles and earlier releases.  Nobody gets a recall.  The mark ends when the waiting version
 * or a later one is published. */
#ifndef NODE_PUBLISH_PENDING_H
#define NODE_PUBLISH_PENDING_H

#include "node/publish/standing.h"

/* Add the steps for the reports of this patient that the waiting message would change. */
MUST_USE enum status pending_mark(struct publisher *p, const struct publish_message *m,
                                  const Hr__Identifier *id);

#endif
