/* publish/daemon/precedent.h: applies what the node's other networks know of a report.
 *
 * A network that was joined later has not seen the earlier patient tables, moves, corrections
 * and restrictions.  A report that is sent again must not undo them there. */
#ifndef NODE_PUBLISH_DAEMON_PRECEDENT_H
#define NODE_PUBLISH_DAEMON_PRECEDENT_H

#include "node/results/publish/daemon/publish.h"
#include "node/results/publish/whose.h"

/* Apply the report's history in the other networks.  This may set message->only_changes,
 * message->known_patient and report->held.  `known` is the storage for message->known_patient,
 * which is valid until the next message. */
MUST_USE enum status precedent_apply(const struct publish_run *run,
                                     struct publish_message *message, Hr__Report *report,
                                     struct named *known);

#endif
