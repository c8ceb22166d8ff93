#include "node/exchange/lookup/probe_pace.h"

#include "node/core/charter/hosts.h"
#include "node/core/charter/territory.h"
#include "proto/timer.h"

enum {
    QUIET_MS = 1500,
    SESSIONS_AT_FULL_RATE = 64,
    RETRY_MS = 30 * 1000,
    RETRY_MS_MAX = 240 * 1000
};

struct probe_pace
probe_pace_of(const struct charter *charter, const char *institution, size_t sessions,
              int64_t now_s)
{
    struct probe_pace pace = {.us = charter_member(charter, institution), .sessions = sessions};
    for (size_t i = 0; i < charter_member_count(charter); i++) {
        const Hr__MemberRow *member = charter_member_at(charter, i);
        pace.nodes += !charter_is_hosted(member) && charter_is_member(member, now_s);
    }
    return pace;
}

/* The probe interval grows with this node's number of sessions.  For a witness it grows with
 * the size of the network, because most nodes have a session with each witness.  The witness's
 * neighbours are exempt from that, since they need its results most. */
int64_t
probe_quiet_ms(const struct probe_pace *pace, const Hr__MemberRow *hospital)
{
    const bool is_spared = charter_has_role(hospital, "witness") && pace->us != NULL &&
                           !charter_are_neighbours(pace->us, hospital);
    const size_t sessions = is_spared ? pace->nodes : pace->sessions;
    return QUIET_MS * (1 + (int64_t)sessions / SESSIONS_AT_FULL_RATE);
}

int64_t
probe_retry_ms(unsigned dials)
{
    int64_t pause_ms = RETRY_MS;
    for (unsigned i = 1; i < dials && pause_ms < RETRY_MS_MAX; i++) {
        pause_ms *= 2;
    }
    return pause_ms;
}

void
dial_queue_offer(struct dial_queue *queue, size_t place, int64_t due_ms)
{
    if (!queue->has_offer || due_ms < queue->due_ms) {
        *queue = (struct dial_queue){queue->taken_ms, due_ms, place, true};
    }
}

bool
dial_queue_take(struct dial_queue *queue, int64_t now_ms, int64_t pause_ms, size_t *place)
{
    const bool is_due = queue->has_offer && queue->due_ms < now_ms;
    queue->has_offer = false;
    if (!is_due || !timer_every(&queue->taken_ms, now_ms, pause_ms)) {
        return false;
    }
    *place = queue->place;
    return true;
}
