#include "node/oversight/audit/reasons.h"

#include "proto/base.h"

#include "node/results/rules/replay.h"

/* Return the index of `code` in reasons->codes, or reasons->count if it is not there. */
static size_t
find_code(const struct reasons *reasons, struct view code)
{
    size_t at = 0;
    while (at < reasons->count && !view_equal(rule_view(reasons->codes[at]), code)) {
        at++;
    }
    return at;
}

void
reasons_list(const struct policy_set *policy, struct reasons *out)
{
    *out = (struct reasons){.policy = policy};
    for (size_t i = 0; i < policy_set_count(policy); i++) {
        const struct hr_pack *pack = policy_set_pack(policy, i);
        for (size_t k = 0; k < hr_pack_exception_count(pack); k++) {
            const struct hr_text code = hr_pack_exception(pack, k)->code;
            if (out->count < REASONS_MAX && find_code(out, rule_view(code)) == out->count) {
                out->codes[out->count++] = code;
            }
        }
    }
}

uint32_t
reasons_given(const struct reasons *reasons, const Hr__Outcome *outcome)
{
    uint32_t set = 0;
    for (size_t i = 0; i < outcome->n_codes; i++) {
        const size_t at = find_code(reasons, text_view(outcome->codes[i]));
        set |= at < reasons->count ? UINT32_C(1) << at : 0;
    }
    return set;
}

bool
reasons_excused(const Hr__Outcome *outcome)
{
    return outcome->advised != 0 && outcome->advised_by_network;
}

unsigned
reasons_fulfilled(const Hr__Outcome *outcome)
{
    enum { TOLD_PATIENT = 1, TOLD_FAMILY = 2 };
    const bool explained =
        outcome->informed == TOLD_PATIENT || outcome->informed == TOLD_FAMILY;
    return (explained ? DUTY_EXPLAIN : 0U) |
           (outcome->title >= HR_INTERMEDIATE ? DUTY_SIGN : 0U);
}

/* Return the DUTY_ bits that a repeat would have to fulfil.  If the look-up stated a
 * physician's title of intermediate or higher, that counts as the sign-off, as it does when the
 * node accepts an outcome. */
static unsigned
duties_of(const struct hr_decision *decision, const Hr__Decision__Input *input)
{
    const bool has_title =
        input != NULL && input->doctor != NULL && (int)input->doctor->title >= HR_INTERMEDIATE;
    unsigned duties = 0;
    for (size_t i = 0; i < decision->repeated_count; i++) {
        const struct view name = rule_view(decision->if_repeated[i]->name);
        duties |= text_begins(name, "inform_") ? DUTY_EXPLAIN : 0U;
        duties |= text_begins(name, "sign_off") && !has_title ? DUTY_SIGN : 0U;
    }
    return duties;
}

enum status
reasons_judge(const struct reasons *reasons, const Hr__Decided *decided,
              struct reasons_accepted *out)
{
    struct hr_decision decision;
    return reasons_decide(reasons, decided, out, &decision);
}

enum status
reasons_decide(const struct reasons *known, const Hr__Decided *decided,
               struct reasons_accepted *out, struct hr_decision *decision)
{
    const struct hr_pack *pack = again_rules(known->policy, decided->pack_hash);
    const enum status st =
        again_decide(known->policy, decided->pack_hash, decided->input, decision);
    *out = (struct reasons_accepted){
        .free = st != STATUS_OK || decision->repeat == HR_FREE,
        .unjudged = st == STATUS_NOT_FOUND,
        .duties = st == STATUS_OK ? duties_of(decision, decided->input) : 0};
    for (size_t i = 0; !out->free && i < known->count; i++) {
        const struct hr_circumstance reason = {.code = known->codes[i]};
        const enum hr_value counts = hr_circumstance_counts(pack, decision, &reason);
        out->plain |= counts == HR_TRUE ? UINT32_C(1) << i : 0;
        out->noted |= counts != HR_FALSE ? UINT32_C(1) << i : 0;
    }
    return st == STATUS_NOT_FOUND ? STATUS_OK : st;
}

bool
reasons_suffice(const struct reasons_accepted *accepted, uint32_t given, bool has_note,
                bool is_excused)
{
    return accepted->free || is_excused ||
           (given & (has_note ? accepted->noted : accepted->plain)) != 0;
}

static bool
is_before(struct hr_text a, struct hr_text b)
{
    const bool a_other = text_is(rule_view(a), "NEG.OTHER");
    const bool b_other = text_is(rule_view(b), "NEG.OTHER");
    return a_other != b_other ? b_other : view_compare(rule_view(a), rule_view(b)) < 0;
}

struct hr_text
reasons_first(const struct reasons *reasons, uint32_t set)
{
    struct hr_text first = {"", 0};
    for (size_t i = 0; i < reasons->count; i++) {
        if ((set >> i & 1) != 0 && (first.size == 0 || is_before(reasons->codes[i], first))) {
            first = reasons->codes[i];
        }
    }
    return first;
}
