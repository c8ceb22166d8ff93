#include "node/results/rules/replay.h"

const struct hr_pack *
again_rules(const struct policy_set *set, ProtobufCBinaryData hash)
{
    return hash.len == HASH_BYTES ? policy_set_pack(set, policy_set_find_hash(set, hash.data))
                                  : NULL;
}

enum status
again_decide(const struct policy_set *set, ProtobufCBinaryData hash,
             const Hr__Decision__Input *input, struct hr_decision *out)
{
    const struct hr_pack *rules = again_rules(set, hash);
    return rules == NULL || input == NULL
               ? STATUS_NOT_FOUND
               : policy_input_decide(rules, policy_set_catalog(set), input, out);
}

static const char *
ordered_code(const Hr__Decision__Input *input)
{
    return input->order == NULL ? NULL : input->order->item;
}

bool
again_by_every_release(const struct policy_set *set, const Hr__Decision__Input *input)
{
    return item_is_of_every_release(policy_set_catalog(set), input->item) &&
           item_is_of_every_release(policy_set_catalog(set), ordered_code(input));
}

static bool
lacks(const struct policy_set *set, const char *code)
{
    return network_item_is_code(code) && policy_set_item(set, code) == NULL;
}

bool
again_lacks_item(const struct policy_set *set, const Hr__Decision__Input *input)
{
    return lacks(set, input->item) || lacks(set, ordered_code(input));
}
