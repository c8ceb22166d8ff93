#include "node/core/gossip/rotation.h"

#include <string.h>

#include "node/core/gossip/state.h"
#include "proto/words.h"

enum { VISIT_MS_MIN = 2000, VISIT_MS_MAX = 60 * 1000 };

void
gossip_limit_sessions(struct gossip *gossip, size_t most)
{
    gossip->sessions_max = most;
}

bool
rotation_is_needed(const struct gossip *gossip)
{
    return gossip->auditor && gossip->sessions_max > 0 &&
           gossip->member_count > gossip->sessions_max;
}

/* Whether the peer has shown entries of its exchange logs that are not stored here yet. */
static bool
has_more(const struct gossip *gossip, const struct gpeer *peer)
{
    for (size_t i = 0; i < gossip->log_count; i++) {
        const struct glog *log = gossip->logs[i];
        if (log->wanted.size > log->size && log->parts.log == ORIGIN_EXCH &&
            strcmp(log->parts.institution, peer->institution) == 0) {
            return true;
        }
    }
    return false;
}

static bool
is_visit_over(const struct step *step, const struct gpeer *peer)
{
    const int64_t age_ms = step->e->now_ms - peer->opened_ms;
    const bool is_idle =
        peer->frontier_heard && peer->outstanding == 0 && peer->claim_count == 0;
    return age_ms >= VISIT_MS_MAX ||
           (age_ms >= VISIT_MS_MIN && is_idle && !has_more(step->g, peer));
}

size_t
rotation_make_room(struct step *step, size_t dialling)
{
    const struct gossip *gossip = step->g;
    /* A quarter of the sessions is left to members that dial us. */
    const size_t spare = gossip->sessions_max / 4, most = gossip->sessions_max - spare;
    size_t open = gossip->peer_count + dialling;
    for (size_t i = 0; i < gossip->peer_count && open + GOSSIP_DIALS_MAX > most; i++) {
        const struct gpeer *peer = &gossip->peers[i]; /* The oldest session comes first. */
        if (!peer->bundle && is_visit_over(step, peer)) {
            gossip_update_say(step->u, peer->session, _("it is another member's turn"));
            open--;
        }
    }
    return open < most ? most - open : 0;
}
