#include "node/oversight/audit/chance.h"

#include <assert.h>

/* The odds against an event that occurs once in a hundred times. */
static const double RARE_ODDS = 99;
/* Terms this much smaller or larger than the first one cannot change the answer any more. */
static const double NEGLIGIBLE = 1e-9, DECISIVE = 1e9;

/* Both tests draw `draws` cases from an urn.  A draw removes `removed` cases: 0 or 1. */
struct urn {
    double hits, misses, draws, removed;
};

struct portion
portion_of_visits(uint64_t part_weight, uint64_t whole_weight)
{
    return (struct portion){(part_weight + VISIT_WEIGHT / 2) / VISIT_WEIGHT,
                            (whole_weight + VISIT_WEIGHT / 2) / VISIT_WEIGHT};
}

/* Return the sum of the probabilities of more than `hits` hits, as a multiple of the
 * probability of exactly so many.  Ratios of neighbouring terms need no factorials. */
static double
tail_above(struct urn urn, uint64_t hits)
{
    double sum = 0, term = 1;
    for (uint64_t i = hits; term > NEGLIGIBLE && sum < DECISIVE; i++) {
        const double drawn = (double)i, missed = urn.draws - drawn;
        term *= missed / (drawn + 1) * (urn.hits - drawn * urn.removed) /
                (urn.misses - (missed - 1) * urn.removed);
        sum += term;
    }
    return sum;
}

static bool
is_rare(struct urn urn, struct portion own)
{
    assert(own.part <= own.whole);
    const struct urn reversed = {urn.misses, urn.hits, urn.draws, urn.removed};
    const double at_least = 1 + tail_above(urn, own.part);
    const double fewer = tail_above(reversed, own.whole - own.part);

    /* The margin keeps rounding from deciding a probability of exactly one in a hundred. */
    return fewer > (RARE_ODDS + NEGLIGIBLE) * at_least;
}

bool
chance_exceeds_percent(struct portion own, unsigned percent)
{
    assert(percent > 0 && percent < 100);
    return is_rare((struct urn){percent, 100 - percent, (double)own.whole, 0}, own);
}

bool
chance_exceeds_others(struct portion own, struct portion others)
{
    assert(others.part <= others.whole);
    const double hits = (double)own.part + (double)others.part;
    const double misses = (double)(own.whole - own.part) + (double)(others.whole - others.part);
    return is_rare((struct urn){hits, misses, (double)own.whole, 1}, own);
}
