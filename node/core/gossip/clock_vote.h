/* gossip/clock_vote.h: judges this machine's clock by those of its peers (DESIGN 10).  Pure.
 *
 * A clock is described by its offset: its Unix time minus our monotonic time, in milliseconds.
 * The offset of a steady clock is constant, so one reading of a peer lasts for its session. */
#ifndef NODE_GOSSIP_CLOCK_VOTE_H
#define NODE_GOSSIP_CLOCK_VOTE_H

#include <stddef.h>
#include <stdint.h>

enum clock_verdict {
    CLOCK_ALONE,     /* No peer with a vote is connected. */
    CLOCK_CONFIRMED, /* A peer agrees with our clock, and it is not outvoted. */
    CLOCK_DISPUTED,  /* No peer agrees, but the fault may be theirs. */
    CLOCK_OUTVOTED   /* Our clock is wrong, and the node uses the time of its peers. */
};

struct peer_clock {
    int64_t offset_ms;
    bool witness;
};

/* The result of comparing clocks with the peers.  Start with a zeroed struct. */
struct clock_vote {
    enum clock_verdict verdict;
    bool has_agreed;   /* The node has agreed on a time with its peers since it started. */
    int64_t agreed_ms; /* the clock offset of the last agreed time */
};

/* Are two clocks further apart than the protocol tolerates? */
bool clocks_differ(int64_t a_ms, int64_t b_ms);

/* Update the verdict.  `peers` has one clock for each member, and is sorted in place.
 *
 * Peers can keep a node at the time that it had agreed with them, but cannot move it away from
 * that time.  Before the first agreement, a majority with a witness can set the node back, but
 * not below the offset `earliest_ms`.  A stored time in the future does lasting harm, so it can
 * set the node ahead only from below that offset, or if the clock `looks_slow` for another
 * reason. */
void clock_vote_count(struct clock_vote *vote, int64_t own_ms, int64_t earliest_ms,
                      bool looks_slow, struct peer_clock *peers, size_t count);

/* Return the offset to use while our own clock has `own_ms`.  That is the agreed one if the two
 * differ and the verdict is CLOCK_CONFIRMED or CLOCK_OUTVOTED, and otherwise `own_ms`. */
int64_t clock_vote_offset(const struct clock_vote *vote, int64_t own_ms);

#endif
