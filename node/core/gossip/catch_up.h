/* gossip/catch_up.h: what a node still expects from its peers. */
#ifndef NODE_GOSSIP_CATCH_UP_H
#define NODE_GOSSIP_CATCH_UP_H

#include "node/core/gossip/gossip.h"
#include "node/core/logs/gaps.h"

/* Does the signing gate of this log wait, while a majority of the witnesses may be reachable?
 */
bool gossip_awaits_witnesses(const struct gossip *gossip, const char *origin);

/* Mark the witnesses as unreachable online, so that a clean start signs at once.  Any other
 * start still needs their answers.  Returns true if this changed the state; the next
 * GOSSIP_TICK acts on it. */
bool gossip_end_wait(struct gossip *gossip);

/* Has a connected member shown a newer charter document?  One that has failed to deliver what
 * it showed does not count. */
bool gossip_awaits_documents(const struct gossip *gossip);

/* Whether the own log `origin` was rolled back and, after the waiting time, no connected member
 * offers its next entry.  False without any peer. */
bool gossip_is_stranded(struct gossip *gossip, const char *origin, int64_t now_ms);

/* When this member was last heard, did it say that its log lacks some of its results? */
bool gossip_says_incomplete(const struct gossip *gossip, const char *institution);

/* The gaps that this member reported when it was last heard, or NULL. */
const struct gaps *gossip_gaps(const struct gossip *gossip, const char *institution);

/* Is this member connected, while its frontier, checkpoints, entries or digests have yet to
 * arrive? */
bool gossip_catches_up_with(struct gossip *gossip, const char *institution);

/* The author of log `number` (gossip_log_get) if it has signed results, or announced a digest,
 * that should have arrived by now; else NULL. */
const char *gossip_overdue_author(const struct gossip *gossip, size_t number, int64_t now_ms);

#endif
