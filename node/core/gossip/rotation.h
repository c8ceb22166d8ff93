/* gossip/rotation.h: lets an auditor with too few sessions visit all members in turn. */
#ifndef NODE_GOSSIP_ROTATION_H
#define NODE_GOSSIP_ROTATION_H

#include "node/core/gossip/gossip.h"

/* Set the most sessions that this network may have at once; 0 means no limit. */
void gossip_limit_sessions(struct gossip *gossip, size_t most);

/* Whether the lack of a session with this member is a failure, as opposed to the member merely
 * waiting for its turn. */
bool gossip_misses(const struct gossip *gossip, const char *institution);

#endif
