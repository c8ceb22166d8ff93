/* audit/chance.h: whether a share is too high to be explained by chance.  Pure.
 *
 * The tests of one visit are mostly recognized or repeated together, so the independent cases
 * are visits and not items.  Each visit weighs VISIT_WEIGHT, which its items divide equally. */
#ifndef NODE_AUDIT_CHANCE_H
#define NODE_AUDIT_CHANCE_H

#include <stdint.h>

/* Every number up to ten divides this weight.  province-count.sql uses the same. */
constexpr int VISIT_WEIGHT = 5040;

/* The sums of weights that the figures keep. */
enum visit_sum {
    /* A visit's items in the base of the adjusted rate divide its weight. */
    VISITS_ELIGIBLE,
    VISITS_NOT_RECOGNIZED,
    VISITS_IMPROPER,
    /* Its accepted items, eligible or not, divide it a second time.  Inpatients have none. */
    VISITS_ACCEPTED,
    VISITS_REORDERED,
    VISIT_SUMS
};

/* The base of the adjusted rate: the eligible items, without the repeats that the network's
 * limits advised, and without the unrecorded items that were too old by those limits. */
static inline uint64_t
adjusted_base_of(uint64_t prompts, uint64_t advised_by_network, uint64_t grey)
{
    return prompts - advised_by_network - grey;
}

/* `part` of `whole` cases; `part` is never the larger one. */
struct portion {
    uint64_t part, whole;
};

/* Round two sums of weights to whole visits. */
struct portion portion_of_visits(uint64_t part_weight, uint64_t whole_weight);

/* Whether so large a part occurs in under one month of a hundred, if each case has a
 * probability of `percent` (the one-sided binomial test). */
bool chance_exceeds_percent(struct portion own, unsigned percent);
/* The same if each case has the same probability as those of `others`, which is known only from
 * their portion (Fisher's one-sided exact test). */
bool chance_exceeds_others(struct portion own, struct portion others);

#endif
