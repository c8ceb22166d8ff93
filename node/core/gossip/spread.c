/* gossip/spread.c: spreads new checkpoints so that each node receives each
 * of them about once (DESIGN 9).
 *
 * The author first collects the cosignatures, and then pushes the checkpoint to its peers.  A
 * node that has stored it sends one frontier line to a few peers, which ask for it if they lack
 * it.  Rounds reach the remaining nodes. */
#include <string.h>

#include "node/core/gossip/state.h"
#include "proto/frame.h"
#include "proto/wire.pb-c.h"

enum { COLLECT_MS = 700, ANNOUNCE_PEERS = 3 };

static bool
is_fully_cosigned(struct gossip *gossip, struct glog *log)
{
    return (size_t)__builtin_popcount(log->offered_set) >= log_keys(gossip, log)->witness_count;
}

static void
tell_member(struct step *step, struct glog *log, const char *institution)
{
    const struct gpeer *peer = peer_of(step->g, institution);
    if (peer != NULL) {
        head_send(step, log, peer->session, 0);
    }
}

void
spread_offer_stored(struct step *step, struct glog *log, bool cosigned_here)
{
    struct gossip *gossip = step->g;
    const char *author = log->parts.institution;
    const bool is_new_offer = log->own && log->offered_set == 0;
    for (size_t i = 0; (is_new_offer || cosigned_here) && i < gossip->witnesses.witness_count;
         i++) {
        if (strcmp(gossip->witnesses.names[i], author) != 0) {
            tell_member(step, log, gossip->witnesses.names[i]);
        }
    }

    if (log->own) {
        log->push_due = true;
        log->push_hops = 0;
    } else if (gossip->witness && (cosigned_here || is_fully_cosigned(gossip, log))) {
        tell_member(step, log, author);
    }
}

static void
announce(struct step *step, struct glog *log)
{
    struct gossip *gossip = step->g;
    char text[FRONTIER_LINE_CHARS_MAX + 1], *lines[] = {text};
    const struct frontier_line line = {.what = FRONTIER_LOG,
                                       .name = text_view(log->origin),
                                       .number = log->head_size,
                                       .hash = log->head_root};
    Hr__Frontier frontier = HR__FRONTIER__INIT;
    frontier.lines = lines;
    frontier.n_lines = 1;
    frontier_write(&line, text);
    const size_t first = (uint32_t)step_random(step);
    for (size_t i = 0, told = 0; i < gossip->peer_count && told < ANNOUNCE_PEERS; i++) {
        const struct gpeer *peer = &gossip->peers[(first + i) % gossip->peer_count];
        if (!peer->bundle && !peer->superseded &&
            log_is_between(gossip, peer->institution, log) &&
            !log_is_served(gossip, log, log->head_size, peer)) {
            step_fail(step, gossip_update_send(step->u, peer->session, 0, FRAME_FRONTIER, true,
                                               &frontier.base, (struct view){0}));
            told++;
        }
    }
}

void
spread_push(struct step *step, struct glog *log)
{
    /* Wait briefly for all cosignatures, because the checkpoint would otherwise spread
     * twice. */
    const int64_t since_ms = log->own ? log->offered_ms : log->head_asked_ms;
    if (log->ticket != 0 ||
        (!is_fully_cosigned(step->g, log) && step->e->now_ms - since_ms < COLLECT_MS)) {
        return;
    }
    if (log->own) {
        head_push(step, log);
        return;
    }

    log->push_due = false;
    log->pushed_ms = step->e->now_ms;

    /* A witness announces nothing, because it gets the checkpoint before all cosignatures
     * exist. */
    if (!step->g->witness && log->has_head) {
        announce(step, log);
    }
}
