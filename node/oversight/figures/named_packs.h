/* figures/named_packs.h: the rule packs that the decisions of one log name.  A decision names
 * its pack by a hash, so no other pack can change the log's facts.  Pure. */
#ifndef NODE_FIGURES_NAMED_PACKS_H
#define NODE_FIGURES_NAMED_PACKS_H

#include "node/results/rules/rules.h"

/* A set with one bit for each beginning of a hash, so that no log can overfill it.  Two packs
 * that share a bit cost at most a needless reading.  A zeroed struct is empty. */
struct named_packs {
    uint8_t bits[1024];
};

void named_packs_add(struct named_packs *named, const uint8_t hash[HASH_BYTES]);
/* Return a checksum of those named packs that `policy` has, whatever their order. */
uint64_t named_packs_present(const struct named_packs *named, const struct policy_set *policy);

#endif
