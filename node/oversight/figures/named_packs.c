#include "node/oversight/figures/named_packs.h"

#include "proto/bigend.h"

static size_t
bit_of(const uint8_t hash[HASH_BYTES])
{
    return get_be32(hash) % (8 * sizeof(struct named_packs));
}

void
named_packs_add(struct named_packs *named, const uint8_t hash[HASH_BYTES])
{
    const size_t bit = bit_of(hash);
    named->bits[bit / 8] |= (uint8_t)(1U << bit % 8);
}

uint64_t
named_packs_present(const struct named_packs *named, const struct policy_set *policy)
{
    uint64_t sum = 0;
    for (size_t i = 0; i < policy_set_count(policy); i++) {
        const uint8_t *hash = policy_set_hash(policy, i);
        const size_t bit = bit_of(hash);
        if ((named->bits[bit / 8] >> bit % 8 & 1) != 0) {
            sum += get_be64(hash);
        }
    }
    return sum;
}
