#include "node/core/gossip/clock_vote.h"

#include <stdlib.h>

#include "proto/limits.h"

bool
clocks_differ(int64_t a_ms, int64_t b_ms)
{
    /* A peer may state any time, so a signed difference could overflow. */
    const uint64_t one = (uint64_t)a_ms, other = (uint64_t)b_ms;
    return (a_ms > b_ms ? one - other : other - one) > CHARTER_SKEW_S_MAX * UINT64_C(1000);
}

static int
compare_clocks(const void *a, const void *b)
{
    const struct peer_clock *one = a, *other = b;
    return (one->offset_ms > other->offset_ms) - (one->offset_ms < other->offset_ms);
}

struct support {
    size_t members, witnesses;
};

static struct support
support_for(int64_t offset_ms, const struct peer_clock *peers, size_t count)
{
    struct support support = {0};
    for (size_t i = 0; i < count; i++) {
        if (!clocks_differ(offset_ms, peers[i].offset_ms)) {
            support.members++;
            support.witnesses += peers[i].witness;
        }
    }
    return support;
}

void
clock_vote_count(struct clock_vote *vote, int64_t own_ms, int64_t earliest_ms, bool looks_slow,
                 struct peer_clock *peers, size_t count)
{
    if (count == 0) {
        vote->verdict = CLOCK_ALONE;
        return;
    }

    qsort(peers, count, sizeof *peers, compare_clocks);
    const int64_t rival_ms = vote->has_agreed ? vote->agreed_ms : peers[count / 2].offset_ms;
    const struct support ours = support_for(own_ms, peers, count);
    const struct support rival = support_for(rival_ms, peers, count);
    const bool we_jumped = vote->has_agreed && rival.members > ours.members;
    const bool is_majority = 2 * rival.members > count + 1 && rival.witnesses > ours.witnesses;
    const bool is_credible =
        rival_ms >= earliest_ms && (rival_ms < own_ms || own_ms < earliest_ms || looks_slow);
    const bool began_wrong = !vote->has_agreed && is_majority && is_credible;
    if (clocks_differ(own_ms, rival_ms) && (we_jumped || began_wrong)) {
        *vote = (struct clock_vote){CLOCK_OUTVOTED, true, rival_ms};
    } else if (ours.members > 0) {
        *vote = (struct clock_vote){CLOCK_CONFIRMED, true, own_ms};
    } else {
        vote->verdict = CLOCK_DISPUTED;
    }
}

int64_t
clock_vote_offset(const struct clock_vote *vote, int64_t own_ms)
{
    const bool upheld = vote->verdict == CLOCK_CONFIRMED || vote->verdict == CLOCK_OUTVOTED;
    return upheld && clocks_differ(own_ms, vote->agreed_ms) ? vote->agreed_ms : own_ms;
}
