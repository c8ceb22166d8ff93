#include "node/results/rules/jurisdiction.h"

#include "proto/base.h"

#include "node/core/charter/pack_row.h"
#include "policy/text.h"

size_t
jurisdiction_digits(const struct hr_pack *pack, const char *place)
{
    for (size_t i = 0; i < hr_pack_territory_count(pack); i++) {
        if (hr_text_starts_with(rule_text(place), hr_pack_territory(pack, i))) {
            return hr_pack_territory(pack, i).size;
        }
    }
    return 0;
}

bool
jurisdiction_overlaps(const struct hr_pack *pack, const char *territory)
{
    for (size_t i = 0; i < hr_pack_territory_count(pack); i++) {
        if (hr_text_starts_with(hr_pack_territory(pack, i), rule_text(territory))) {
            return true;
        }
    }
    return jurisdiction_digits(pack, territory) > 0;
}

bool
jurisdiction_skips(const struct charter *charter, const struct policy_set *policy,
                   const Hr__PolicyRow *row, const char *institution, const char *day)
{
    if (charter_pack_count(charter) == 1) {
        return false;
    }

    const Hr__MemberRow *member = charter_member(charter, institution);
    const struct hr_pack *pack = policy_set_pack(policy, decision_pack(policy, row));
    const bool is_territorial = hr_pack_check_rule(pack, HR_ISSUER_TERRITORY) != NULL &&
                                hr_pack_check_rule(pack, HR_RECEIVER_TERRITORY) != NULL;
    if (member == NULL || !is_territorial || jurisdiction_digits(pack, member->territory) > 0) {
        return false;
    }

    for (size_t i = 0; i < charter_pack_count(charter); i++) {
        const Hr__PolicyRow *other = charter_pack_at(charter, i);
        if (!pack_has_ended(other, day) &&
            jurisdiction_digits(policy_set_pack(policy, decision_pack(policy, other)),
                                member->territory) > 0) {
            return true;
        }
    }
    return false;
}
