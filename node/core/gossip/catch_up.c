#include "node/core/gossip/catch_up.h"

#include "proto/base.h"

#include "node/core/gossip/state.h"

enum {
    /* A member's notice is valid for this long.  The member repeats it every second. */
    NOTICE_S = 3,
    OVERDUE_MS = 3000,
    DIGEST_OVERDUE_MS = 60 * 1000 /* In a province, a digest may take several slow rounds. */
};

bool
gossip_awaits_witnesses(const struct gossip *gossip, const char *origin)
{
    size_t reachable = 0;
    for (size_t i = 0; i < gossip->gate.witness_count; i++) {
        const struct gossip_member *member = member_find(gossip, gossip->gate.witnesses[i]);
        reachable += member != NULL && member->address_count > 0 &&
                     !gossip_fails(gossip, member->institution);
    }
    return signgate_state(&gossip->gate, origin) == SIGNGATE_WAITING &&
           2 * reachable > gossip->gate.witness_count;
}

bool
gossip_end_wait(struct gossip *gossip)
{
    const bool waited = !gossip->gate.unreachable;
    gossip->gate.unreachable = true;
    return waited;
}

bool
gossip_awaits_documents(const struct gossip *gossip)
{
    for (size_t i = 0; i < gossip->peer_count; i++) {
        const struct gossip_member *member = member_find(gossip, gossip->peers[i].institution);
        const struct gdial *dial =
            member == NULL ? NULL : &gossip->dials[member - gossip->members];
        for (size_t kind = 0; dial != NULL && kind < sizeof dial->shown / sizeof *dial->shown;
             kind++) {
            if (dial->charter_pause_ms == 0 &&
                dial->shown[kind].version > gossip->documents[kind].version) {
                return true;
            }
        }
    }
    return false;
}

bool
gossip_is_stranded(struct gossip *gossip, const char *origin, int64_t now_ms)
{
    const struct glog *log = log_find(gossip, text_view(origin));
    const bool has_asked = gossip->peer_count > 0 &&
                           now_ms - gossip->gate.began_ms >= gossip->gate.options.wait_ms;
    return log != NULL && has_asked &&
           signgate_state(&gossip->gate, origin) == SIGNGATE_ROLLBACK &&
           !log_is_served(gossip, log, log->size + 1, NULL);
}

bool
gossip_says_incomplete(const struct gossip *gossip, const char *institution)
{
    const struct gossip_member *member = member_find(gossip, institution);
    const struct gdial *dial = member == NULL ? NULL : &gossip->dials[member - gossip->members];
    return dial != NULL && dial->incomplete_s != 0 &&
           llabs(dial->heard_s - dial->incomplete_s) < NOTICE_S;
}

const struct gaps *
gossip_gaps(const struct gossip *gossip, const char *institution)
{
    const struct gossip_member *member = member_find(gossip, institution);
    const struct gdial *dial = member == NULL ? NULL : &gossip->dials[member - gossip->members];
    const bool holds =
        dial != NULL && dial->gaps_s != 0 && llabs(dial->heard_s - dial->gaps_s) < NOTICE_S;
    return holds ? &dial->gaps : NULL;
}

static bool
is_copied(const struct gossip *gossip, const struct glog *log)
{
    return log->parts.log == ORIGIN_PUB && !log->own && !log->far &&
           log_wants_entries(gossip, log);
}

static bool
lacks_digest(const struct glog *log)
{
    return log->far && !log->frozen && log->digests.newest < log->digests.announced;
}

bool
gossip_catches_up_with(struct gossip *gossip, const char *institution)
{
    const struct gpeer *peer = peer_of(gossip, institution);
    if (peer == NULL) {
        return false;
    }
    for (size_t i = 0; i < gossip->log_count; i++) {
        const struct glog *log = gossip->logs[i];
        const bool lacks_entries = log->size < log->wanted.size && is_copied(gossip, log);
        if ((lacks_entries || lacks_digest(log)) &&
            strcmp(log->parts.institution, institution) == 0) {
            return true;
        }
    }
    return !peer->frontier_heard || peer->claim_count > 0 || peer->head_asks > 0;
}

const char *
gossip_overdue_author(const struct gossip *gossip, size_t number, int64_t now_ms)
{
    assert(number < gossip->log_count);
    const struct glog *log = gossip->logs[number];
    if (lacks_digest(log) && now_ms >= log->digests.announced_ms + DIGEST_OVERDUE_MS) {
        return log->parts.institution;
    }
    const bool is_late =
        log->size < log->awaited_size && now_ms >= log->awaited_ms + OVERDUE_MS;
    return is_late && is_copied(gossip, log) ? log->parts.institution : NULL;
}
