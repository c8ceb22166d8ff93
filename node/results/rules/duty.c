#include "node/results/rules/duty.h"

#include "proto/base.h"
#include "proto/day.h"

#include "node/core/charter/hosts.h"
#include "node/core/charter/listing.h"
#include "node/core/charter/pack_row.h"
#include "node/core/charter/quality_row.h"
#include "node/results/rules/jurisdiction.h"

struct hr_decision
duty_of_item(const struct policy_set *policy, const Hr__PolicyRow *row, struct hr_text code,
             enum hr_level level, int64_t days)
{
    char name[CODE_CHARS_MAX + 1];
    struct policy_annex_row annex = {0};
    text_show(rule_view(code), name, sizeof name);
    (void)decision_annexes(policy, row, name, &annex);

    const struct hr_alliance consortium = {rule_text("any"), HR_COUNTY_GROUP};
    const struct hr_institution member = {
        .level = level, .alliances_known = true, .alliance_count = 1, .alliances = &consortium};
    const struct hr_policy_input input = {
        .at = {.known = true, .second = days * DAY_S},
        .item = code,
        .issuer = member,
        .receiver = member,
        .result.examined_at.known = true,
        .annex = {.known = true,
                  .listed = annex.listed ? HR_TRUE : HR_FALSE,
                  .limited = annex.limited ? HR_TRUE : HR_FALSE,
                  .limit_days = annex.limit_days}};
    struct hr_decision decision;
    hr_decide(policy_set_pack(policy, decision_pack(policy, row)), policy_set_catalog(policy),
              &input, &decision);
    return decision;
}

/* Return whether `decision` would oblige the receiver, if list, mark and quality were in order.
 */
static bool
could_bind(const struct hr_pack *pack, const struct hr_decision *decision)
{
    for (enum hr_check check = 0; check < HR_CHECK_COUNT; check++) {
        const bool is_curable =
            check == HR_ITEM_LISTED || check == HR_MARKED || check == HR_QUALITY;
        if (!is_curable && decision->caps[check] < HR_SHOULD) {
            return false;
        }
    }

    for (size_t i = 0; i < hr_pack_scope_count(pack); i++) {
        enum hr_verdict force;
        (void)hr_pack_scope_rule(pack, i, &force);
        if (decision->scopes[i] == HR_TRUE && force >= HR_SHOULD) {
            return true;
        }
    }
    return false;
}

/* Like duty_could_bind.  *level gets the receiver's level. */
static enum status
try_pair(const struct mark_issuer_state *issuer, const Hr__PolicyRow *row, const char *receiver,
         enum hr_level *level, bool *out)
{
    char any_test[] = "LAB.K", final[] = "final", examined[CHARTER_TIME_CHARS];
    Hr__Item item = HR__ITEM__INIT;
    Hr__Report report = HR__REPORT__INIT;
    charter_time_text(issuer->now_s, examined);
    item.code = any_test;
    report.status = final;
    report.examined_at = examined;

    const struct decision_case decision_case = {
        .issuer = issuer->institution, .receiver = receiver, .at_s = issuer->now_s};
    const struct hr_pack *pack =
        policy_set_pack(issuer->policy, decision_pack(issuer->policy, row));
    struct pb_box box;
    struct hr_policy_input input;
    struct hr_decision decision;
    pb_box_init(&box);
    const Hr__Decision__Input *message =
        decision_input(issuer->charter, &decision_case, row->pack, &report, &item, &box.arena);
    const enum status st =
        message == NULL ? box.arena.trouble : policy_input_read(message, &box.arena, &input);
    if (st == STATUS_OK) {
        hr_decide(pack, policy_set_catalog(issuer->policy), &input, &decision);
        *level = input.receiver.level;
        *out = could_bind(pack, &decision);
    }

    pb_close(&box);
    return st;
}

enum status
duty_could_bind(const struct mark_issuer_state *issuer, const Hr__PolicyRow *row,
                const char *receiver, bool *out)
{
    enum hr_level level;
    return try_pair(issuer, row, receiver, &level, out);
}

static bool
lists_a_test(const struct policy_set *policy, const Hr__PolicyRow *row, enum hr_level level)
{
    const struct hr_catalog *catalog = policy_set_catalog(policy);
    for (size_t i = 0; i < hr_catalog_count(catalog); i++) {
        const struct hr_item *item = hr_catalog_at(catalog, i);
        if (item->kind == HR_LAB &&
            duty_of_item(policy, row, item->code, level, 0).checks[HR_ITEM_LISTED] == HR_TRUE) {
            return true;
        }
    }
    return false;
}

/* Find how close the member's best assessed laboratory test comes to a mark. */
static enum status
find_own_cause(const struct mark_issuer_state *member, enum mark_cause *out)
{
    const struct hr_catalog *catalog = policy_set_catalog(member->policy);
    struct mark_probe probe = {.at_s = member->now_s};
    enum mark_cause best = MARK_ITEM_UNLISTED;
    bool is_assessed = false;
    for (size_t i = 0; i < hr_catalog_count(catalog) && best != MARK_GIVEN; i++) {
        const struct hr_item *item = hr_catalog_at(catalog, i);
        text_show(rule_view(item->code), probe.code, sizeof probe.code);
        if (item->kind != HR_LAB ||
            (charter_quality(member->charter, member->institution, probe.code) == NULL &&
             charter_local_rounds(member->charter, member->institution, probe.code).count ==
                 0)) {
            continue;
        }
        struct mark_verdict verdict;
        TRY(mark_cause_find(member, &probe, &verdict));
        is_assessed = true;
        best = verdict.cause > best ? verdict.cause : best;
    }

    *out = best;
    if (!is_assessed) {
        *out = MARK_NEVER_ASSESSED;
    } else if (best == MARK_NO_ITEM_LIST || best == MARK_ITEM_UNLISTED) {
        *out = MARK_ITEM_UNLISTED;
    } else if (best < MARK_NEVER_ASSESSED || best == MARK_QUALITY_EXPIRED) {
        *out = MARK_GIVEN; /* Neither a quality result nor an item list would help. */
    }
    return STATUS_OK;
}

enum status
duty_gap_find(const struct mark_issuer_state *member, struct duty_gap *out)
{
    const struct charter *charter = member->charter;
    const Hr__MemberRow *member_row = charter_member(charter, member->institution);
    *out = (struct duty_gap){.cause = MARK_GIVEN};
    if (!charter_is_hospital(member_row) || !charter_is_member(member_row, member->now_s) ||
        member_alliance(member_row, CONSORTIUM_KINDS) == NULL) {
        return STATUS_OK;
    }

    /* The member stands for both sides, as any two members of its consortium would. */
    char today[CHARTER_DATE_CHARS];
    bool has_rules = false, is_within_reach = false, is_bound = false;
    charter_date(member->now_s, today);
    for (size_t i = 0; i < charter_pack_count(charter) && !is_bound; i++) {
        const Hr__PolicyRow *row = charter_pack_at(charter, i);
        const struct hr_pack *pack =
            policy_set_pack(member->policy, decision_pack(member->policy, row));
        if (pack_has_ended(row, today) ||
            (pack != NULL && jurisdiction_digits(pack, member_row->territory) == 0)) {
            continue;
        }
        if (pack == NULL) {
            return STATUS_OK; /* This node lacks the pack, which raises a separate warning. */
        }
        enum hr_level level;
        bool could;
        TRY(try_pair(member, row, member->institution, &level, &could));
        has_rules = true;
        is_within_reach |= could;
        is_bound = could && lists_a_test(member->policy, row, level);
    }

    /* Where a territory has no rules, its first list brings some. */
    if (is_within_reach || (!has_rules && member_row->territory[0] != '\0')) {
        out->is_unbound = !is_bound;
        TRY(find_own_cause(member, &out->cause));
    }
    return STATUS_OK;
}
