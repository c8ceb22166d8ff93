#include "node/results/rules/mark_cause.h"

#include "node/results/rules/jurisdiction.h"
#include "node/results/rules/local_rounds.h"
#include "proto/base.h"
#include "proto/imaging.h"

enum { ROUNDS_MAX = 16 }; /* more quality rounds than a decision's input has (facts.c) */

/* One decision on the mark under one pack. */
struct trial {
    const struct mark_issuer_state *issuer;
    const struct hr_pack *pack;
    struct hr_policy_input input;
    struct hr_marking marking;
    struct hr_date day;
    bool in_force, assessed;
    enum local_standing local;
};

static bool
fails(const struct hr_marking *marking, enum hr_check check)
{
    return marking->checks[check] == HR_FALSE || marking->checks[check] == HR_UNKNOWN;
}

static struct hr_marking
decide(const struct trial *trial, const struct hr_policy_input *input)
{
    struct hr_marking marking;
    hr_mark(trial->pack, policy_set_catalog(trial->issuer->policy), input, &marking);
    return marking;
}

static bool
has_quality(const struct trial *trial, const struct hr_policy_input *input)
{
    return decide(trial, input).checks[HR_QUALITY] == HR_TRUE;
}

static bool
is_expired(const struct trial *trial, enum charter_kind kind)
{
    return charter_is_stale(trial->issuer->charter, kind, trial->issuer->now_s);
}

static enum mark_cause
quality_cause(const struct trial *trial)
{
    struct hr_policy_input better = trial->input;
    struct hr_round rounds[ROUNDS_MAX];
    const struct hr_half passed = {.half = 2 * 1970, .passed = true};
    const size_t count = trial->input.quality.round_count;
    assert(count + 2 <= ROUNDS_MAX);
    better.quality.halves_known = true;
    better.quality.half_count = 1;
    better.quality.halves = &passed;
    if (has_quality(trial, &better)) {
        return MARK_EVALUATION;
    }

    for (size_t i = 0; i < count; i++) {
        rounds[i] = trial->input.quality.rounds[i];
    }

    rounds[count] = (struct hr_round){HR_NATIONAL, trial->day, true};
    rounds[count + 1] = (struct hr_round){HR_PROVINCIAL, trial->day, true};
    better.quality.rounds = rounds;
    better.quality.round_count = count + 2;
    if (!has_quality(trial, &better)) {
        return MARK_LAST_YEAR; /* Even passing a quality round today would not help. */
    }

    for (size_t i = 0; i < count; i++) {
        rounds[i].passed = true;
    }

    better.quality.round_count = count;
    return has_quality(trial, &better) ? MARK_ROUND_FAILED : MARK_ROUND_MISSING;
}

static struct mark_verdict
because(const struct trial *trial, enum mark_cause cause, enum hr_check check)
{
    const struct hr_rule *rule = hr_pack_check_rule(trial->pack, check);
    return (struct mark_verdict){cause, trial->pack, rule != NULL ? rule : trial->marking.rule};
}

/* The cause among the facts of the members document; MARK_GIVEN if there is none. */
static struct mark_verdict
roster_cause(const struct trial *trial)
{
    static const struct {
        enum hr_check check;
        enum mark_cause if_false, if_unknown;
    } checks[] = {{HR_ISSUER_TERRITORY, MARK_TERRITORY, MARK_FACTS_MISSING},
                  {HR_ISSUER_CLASS, MARK_CLASS, MARK_FACTS_MISSING},
                  {HR_ISSUER_LISTED, MARK_NOT_ON_LIST, MARK_NOT_ON_LIST},
                  {HR_ISSUER_STANDING, MARK_SUSPENDED, MARK_NOT_ON_LIST}};
    if (is_expired(trial, CHARTER_MEMBERS)) {
        return because(trial, MARK_MEMBERS_EXPIRED, HR_ISSUER_TERRITORY);
    }

    for (size_t i = 0; i < sizeof checks / sizeof *checks; i++) {
        const bool is_false = trial->marking.checks[checks[i].check] == HR_FALSE;
        if (fails(&trial->marking, checks[i].check)) {
            return because(trial, is_false ? checks[i].if_false : checks[i].if_unknown,
                           checks[i].check);
        }
    }
    return because(trial, MARK_GIVEN, HR_MARKED);
}

/* Find the cause among the two conditions that have no check of their own: the device and the
 * issuer's class. */
static enum mark_cause
remaining_cause(const struct trial *trial)
{
    struct hr_policy_input better = trial->input;
    better.result.instrument = HR_TRUE;
    const enum hr_value mark = decide(trial, &better).mark;
    if (mark == HR_TRUE) {
        return MARK_NO_DEVICE;
    }
    if (mark == HR_FALSE) {
        return MARK_CLASS;
    }
    const bool depends_on_scanner =
        fails(&trial->marking, HR_ITEM_LISTED) && trial->input.issuer.level != HR_LEVEL_UNKNOWN;
    return depends_on_scanner ? MARK_NO_DEVICE : MARK_FACTS_MISSING;
}

static struct mark_verdict
cause_of(const struct trial *trial)
{
    const struct hr_marking *marking = &trial->marking;
    if (marking->checks[HR_ITEM_LISTED] == HR_FALSE || fails(marking, HR_KIND_COVERED)) {
        return (struct mark_verdict){.cause = MARK_ITEM_UNLISTED};
    }
    if (!trial->in_force) {
        return because(trial, MARK_NOT_IN_FORCE, HR_IN_FORCE);
    }
    if (marking->mark == HR_TRUE) {
        return because(trial, MARK_GIVEN, HR_MARKED);
    }
    if (fails(marking, HR_IN_FORCE)) {
        return because(
            trial, is_expired(trial, CHARTER_POLICY) ? MARK_POLICY_EXPIRED : MARK_NOT_IN_FORCE,
            HR_IN_FORCE);
    }

    const struct mark_verdict roster = roster_cause(trial);
    if (roster.cause != MARK_GIVEN) {
        return roster;
    }
    if (fails(marking, HR_ITEM_LISTED) && hr_pack_reads_annex(trial->pack) &&
        !trial->input.annex.known) {
        return because(trial, MARK_NO_ITEM_LIST, HR_ITEM_LISTED);
    }
    if (fails(marking, HR_QUALITY) && !trial->assessed && trial->local != LOCAL_PASSED) {
        static const enum mark_cause causes[] = {[LOCAL_NONE] = MARK_NEVER_ASSESSED,
                                                 [LOCAL_IGNORED] = MARK_LOCAL_ROUND,
                                                 [LOCAL_ROUND_FAILED] = MARK_ROUND_FAILED,
                                                 [LOCAL_EVALUATION_FAILED] = MARK_EVALUATION};
        return because(trial, causes[trial->local], HR_QUALITY);
    }
    if ((fails(marking, HR_QUALITY) || fails(marking, HR_INSPECTION)) &&
        is_expired(trial, CHARTER_QUALITY)) {
        return because(trial, MARK_QUALITY_EXPIRED, HR_QUALITY);
    }
    if (fails(marking, HR_INSPECTION)) {
        return because(trial, MARK_INSPECTION, HR_INSPECTION);
    }
    if (fails(marking, HR_QUALITY)) {
        return because(trial, quality_cause(trial), HR_QUALITY);
    }
    return (struct mark_verdict){remaining_cause(trial), trial->pack, marking->rule};
}

static enum status
try_pack(const struct mark_issuer_state *issuer, const struct mark_probe *probe,
         const Hr__PolicyRow *row, struct pb_arena *memory, struct mark_verdict *out)
{
    char examined[CHARTER_TIME_CHARS], day[11], device[] = "named";
    Hr__Item item = HR__ITEM__INIT, *items[] = {&item};
    Hr__Report report = HR__REPORT__INIT;
    charter_time_text(probe->at_s, examined);
    charter_date(probe->at_s, day);
    item.code = text_lend(probe->code);
    item.device = probe->names_device ? device : item.device;
    report.items = items;
    report.n_items = 1;
    report.examined_at = examined;
    report.detector_rows = probe->detector_rows;
    report.protocol_complete = 1;

    struct mark_issuer_state then = *issuer;
    then.now_s = probe->at_s < issuer->now_s ? probe->at_s : issuer->now_s;
    const struct decision_case decision_case = {.issuer = issuer->institution,
                                                .at_s = probe->at_s,
                                                .ahead_s = probe->at_s - then.now_s,
                                                .policy = issuer->policy};
    struct trial trial = {
        .issuer = &then,
        .pack = policy_set_pack(issuer->policy, decision_pack(issuer->policy, row)),
        .day = hr_date_parse(rule_text(day)),
        .in_force = charter_pack_covers(row, day)};
    const Hr__Decision__Input *input =
        decision_input(issuer->charter, &decision_case, row->pack, &report, &item, memory);
    TRY(input == NULL ? memory->trouble
                      : local_rounds_read_input(issuer->charter, trial.pack, input, then.now_s,
                                                memory, &trial.input, &trial.local));
    trial.marking = decide(&trial, &trial.input);

    /* The decision ignores an expired charter document.  Read it here anyway, to learn whether
     * the item was ever assessed or listed. */
    Hr__Decision__Quality *quality = NULL;
    struct policy_annex_row annex;
    if (fails(&trial.marking, HR_QUALITY)) {
        TRY(decision_quality(issuer->charter, issuer->institution, probe->code,
                             probe->at_s > issuer->now_s ? probe->at_s : issuer->now_s, NULL,
                             memory, &quality));
    }

    trial.assessed = quality != NULL && quality->rounds != NULL && quality->rounds->n_all > 0;
    const bool list_is_hidden =
        trial.marking.checks[HR_ITEM_LISTED] == HR_UNKNOWN && !trial.input.annex.known;
    if (list_is_hidden &&
        decision_annexes(issuer->policy, row, probe->code, &annex) == DECISION_ANNEX_HELD &&
        !annex.listed) {
        trial.marking.checks[HR_ITEM_LISTED] = HR_FALSE;
    }

    *out = cause_of(&trial);
    return STATUS_OK;
}

enum status
mark_cause_find(const struct mark_issuer_state *issuer, const struct mark_probe *probe,
                struct mark_verdict *out)
{
    struct mark_verdict best = {.cause = MARK_ITEM_UNLISTED}, one = best;
    char day[CHARTER_DATE_CHARS];
    charter_date(probe->at_s, day);
    for (size_t i = 0; i < charter_pack_count(issuer->charter) && best.cause != MARK_GIVEN;
         i++) {
        const Hr__PolicyRow *row = charter_pack_at(issuer->charter, i);
        if (decision_pack(issuer->policy, row) == SIZE_MAX) {
            continue; /* This node lacks the pack, which raises a separate warning. */
        }
        if (jurisdiction_skips(issuer->charter, issuer->policy, row, issuer->institution,
                               day)) {
            continue;
        }
        struct pb_box box;
        pb_box_init(&box);
        const enum status st = try_pack(issuer, probe, row, &box.arena, &one);
        pb_close(&box);
        TRY(st);
        best = one.cause > best.cause ? one : best;
    }

    *out = best;
    return STATUS_OK;
}

struct mark_probe
mark_probe_of(const Hr__Report *report, int64_t now_s)
{
    return (struct mark_probe){.at_s = marks_moment(report, now_s),
                               .detector_rows = report->detector_rows,
                               .names_device = imaging_device(report)[0] != '\0'};
}

bool
mark_probe_set_item(struct mark_probe *probe, const Hr__Item *item)
{
    snprintf(probe->code, sizeof probe->code, "%s", item->code);
    return item->code[0] != '\0' && item->performer[0] == '\0';
}
