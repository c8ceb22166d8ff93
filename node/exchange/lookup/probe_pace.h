/* probe_pace.h: how often hospitals are probed and dialled (daemon/probes.h).  Pure. */
#ifndef NODE_LOOKUP_PROBE_PACE_H
#define NODE_LOOKUP_PROBE_PACE_H

#include "node/core/charter/charter.h"

struct probe_pace {
    const Hr__MemberRow *us; /* NULL: the charter does not name this node. */
    /* how many sessions this node has, and how many nodes the network has */
    size_t sessions, nodes;
};
struct probe_pace probe_pace_of(const struct charter *charter, const char *institution,
                                size_t sessions, int64_t now_s);

/* Return how long a connected hospital may be silent before it is probed. */
int64_t probe_quiet_ms(const struct probe_pace *pace, const Hr__MemberRow *hospital);

/* Return the backoff after `dials` unanswered dials. */
int64_t probe_retry_ms(unsigned dials);

/* Picks the next hospital to dial, at a limited rate.  Zero it before use.  In each tick, offer
 * every waiting hospital, and then take at most one. */
struct dial_queue {
    int64_t taken_ms, due_ms;
    size_t place;
    bool has_offer;
};
void dial_queue_offer(struct dial_queue *queue, size_t place, int64_t due_ms);
/* Set *place to the most overdue hospital that was offered, and clear the offers.  Return false
 * if none is due, or if the last one was taken less than `pause_ms` ago. */
bool dial_queue_take(struct dial_queue *queue, int64_t now_ms, int64_t pause_ms, size_t *place);

#endif
