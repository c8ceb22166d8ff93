#include "node/oversight/audit/trail/night.h"

#include "node/oversight/audit/trail/impl.h"
#include "proto/base.h"

/* Facts that expire are carried over for this many months before the current one. */
enum { CARRIED_MONTHS = 3 };

bool
night_compares(const struct trail_fact *fact)
{
    return fact->role != ROLE_REMINDER &&
           (fact->topic == TRAIL_ASKING || fact->topic == TRAIL_DECISION ||
            fact->topic == TRAIL_DOUBTS || fact->topic == TRAIL_MINUTES);
}

bool
night_is_indexed(const struct trail_fact *fact)
{
    return fact->topic != TRAIL_DOUBTS && fact->topic != TRAIL_MINUTES &&
           fact->topic != TRAIL_DATED;
}

bool
night_needs_context(const struct trail_fact *fact)
{
    return fact->topic == TRAIL_LOOKUP || fact->topic == TRAIL_MINUTES || trail_is_head(fact);
}

void
night_skim(struct trail *part)
{
    part->skims = true;
}

bool
night_is_redundant(const struct trail_fact *before, const struct trail_fact *fact)
{
    const bool may_recur = fact->topic == TRAIL_VISITS || fact->topic == TRAIL_RESULTS ||
                           fact->topic == TRAIL_ISSUERS ||
                           (fact->topic == TRAIL_ASKING && fact->role == ROLE_USED);
    struct trail_fact moved = *before;
    moved.entry = fact->entry;
    return may_recur && memcmp(&moved, fact, sizeof moved) == 0;
}

bool
night_may_conflict(enum trail_topic topic, uint64_t count, bool alike)
{
    if (topic == TRAIL_RESULTS) {
        return !alike;
    }
    return topic != TRAIL_VISITS || count > VISITS_MAX;
}

bool
night_has_month(const struct trail *trail, int32_t month)
{
    const struct night_closing *closing = trail->night.closing;
    return closing == NULL || closing->is_open(closing->ctx, month);
}

bool
night_has_pattern(const struct trail *trail, enum trail_code code, int32_t month)
{
    if (code == TRAIL_CHANGED || night_has_month(trail, month)) {
        return true;
    }
    return (code == TRAIL_OMITTED || code == TRAIL_ALTERED) &&
           month == trail->night.closing->due_before;
}

bool
night_has_outcome(const struct trail *trail, const struct trail_fact *decided,
                  const struct trail_fact *outcome)
{
    const int32_t month = trail_month_of(decided->at_ms);
    const bool is_timely =
        outcome->at_ms >= trail_month_ms(month) && outcome->at_ms < trail_due_ms(month);
    return !is_timely || night_has_month(trail, month);
}

static int32_t
first_carried_month(const struct trail *trail)
{
    return trail_month_of(trail->options.now_ms) - CARRIED_MONTHS;
}

/* Whether the author of `fact` has only one log.  After a restore, a request may be in two
 * logs, and an earlier audit may already have read its answer. */
static bool
has_one_log(const struct trail *trail, const struct trail_fact *fact)
{
    const uint64_t who = trail->rows[fact->log].who;
    const size_t second = trail_first_of(trail, who) + 1;
    return second >= trail->row_count || trail->by_who[second].who != who;
}

/* Whether the next closing will judge the finding again, with further entries that may refute
 * it. */
static bool
is_judged_again(const struct trail *trail, const struct trail_finding *finding)
{
    char due[8];
    trail_month_name(trail->night.closing->due, due);
    if (finding->code == TRAIL_OMITTED || finding->code == TRAIL_ALTERED) {
        return strcmp(finding->month, due) >= 0;
    }
    if (finding->hospital != NULL) {
        return strcmp(finding->month, due) > 0;
    }
    if (finding->code == TRAIL_REASON) {
        return strcmp(finding->repeat.month, due) > 0;
    }
    const bool is_of_whole_log = finding->at_ms == 0;
    return is_of_whole_log || trail->group.key.topic == TRAIL_DOUBTS ||
           trail_month_of(finding->at_ms) > trail->night.closing->due;
}

static bool
can_report_finding(const struct trail *trail, const struct trail_finding *finding)
{
    if (trail->night.closing != NULL) {
        return !trail->night.closing->is_interim || !is_judged_again(trail, finding);
    }

    /* Among the statistical patterns, only `emergency` and `browsing` have all their facts
     * carried over between audits. */
    if (finding->hospital != NULL) {
        char first[8];
        trail_month_name(first_carried_month(trail), first);
        return (finding->code == TRAIL_EMERGENCY || finding->code == TRAIL_BROWSING) &&
               strcmp(finding->month, first) >= 0;
    }
    if (trail->group.key.topic == TRAIL_DOUBTS) {
        return true;
    }
    if (finding->code == TRAIL_UNANSWERED) {
        return has_one_log(trail, &trail->group.asked);
    }
    return finding->code != TRAIL_REFERENCE && finding->code != TRAIL_UNASKED;
}

void
night_begin(struct trail *trail, const struct night_options *options)
{
    trail->night = *options;
    trail->can_tell = can_report_finding;
}

static void
carry_to_next_audit(const struct trail *trail, const struct trail_fact *fact)
{
    if (trail->night.carry != NULL && fact->topic != 0) {
        trail->night.carry(trail->night.ctx, fact);
    }
}

void
night_carry_fact(const struct trail *trail, const struct trail_fact *fact)
{
    if (trail->night.closing != NULL) {
        trail->night.closing->fact(trail->night.closing->ctx, fact);
    }
    /* An unmatched answer is carried over indefinitely: its request may still come by USB
     * drive, and would then seem unanswered. */
    const bool is_answer = fact->topic == TRAIL_ASKING &&
                           (fact->role == ROLE_ANSWERED || fact->role == ROLE_REFUSED);
    if (fact->topic == TRAIL_DOUBTS || (is_answer && trail->group.asked.topic == 0) ||
        (fact->topic == TRAIL_MINUTES &&
         trail_month_of(fact->at_ms) >= first_carried_month(trail))) {
        carry_to_next_audit(trail, fact);
    }
}

void
night_carry_question(const struct trail *trail, const struct trail_group *group)
{
    if (group->asked.topic != 0 && !group->answered &&
        trail_month_of(group->asked.at_ms) >= first_carried_month(trail)) {
        carry_to_next_audit(trail, &group->asked);
        carry_to_next_audit(trail, &group->used);
    }
}

void
night_carry_head(const struct trail *trail, const struct trail_fact *fact)
{
    if (trail->night.closing != NULL &&
        trail_month_of(fact->at_ms) <= trail->night.closing->due) {
        carry_to_next_audit(trail, fact);
    }
}

void
night_remind(const struct trail *trail, const struct trail_fact *fact)
{
    struct trail_fact reminder = {
        .topic = fact->topic, .role = ROLE_REMINDER, .log = fact->log, .at_ms = fact->at_ms};
    memcpy(reminder.key, fact->key, sizeof fact->key);
    carry_to_next_audit(trail, &reminder);
}

void
night_await_log(const struct trail *trail, const struct trail_fact *fact)
{
    if (trail->night.closing != NULL &&
        trail->night.closing->due - trail_month_of(fact->at_ms) <= REMINDED_MONTHS) {
        night_remind(trail, fact);
    }
}

/* In a closing, carry over a reminder for a decision of the month `due` whose item was
 * repeated, or for one at most REMINDED_MONTHS older whose outcome changed.  A repeat's result
 * may be cited for a month, and that period ends after the decision's month has closed. */
void
night_follow_decision(const struct trail *trail, const struct trail_group *group)
{
    if (trail->night.closing == NULL || group->decided.topic == 0) {
        return;
    }
    const int32_t age = trail->night.closing->due - trail_month_of(group->decided.at_ms);
    const bool has_outcome = group->when_due.topic != 0;
    const bool was_repeated = group->repeated.topic != 0 ||
                              (has_outcome && (group->when_due.flags & FACT_RECOGNIZED) == 0);
    const bool was_changed =
        has_outcome && ((group->when_due.flags ^ group->last.flags) & FACT_RECOGNIZED) != 0;
    if ((was_repeated && age == 0) || (was_changed && age <= REMINDED_MONTHS)) {
        night_remind(trail, &group->decided);
    }
}

bool
night_defers_repeats(const struct trail *trail, const struct trail_fact *decided)
{
    const struct night_closing *closing = trail->night.closing;
    return closing != NULL && closing->is_interim &&
           trail_month_of(decided->at_ms) >= closing->due;
}

void
night_skip_replayed(struct trail *part, const struct night_state *state)
{
    part->replay_from = state->saved.entries;
    for (size_t i = 0; i < state->undetermined_count; i++) {
        if (state->undetermined[i].at.entry < part->replay_from) {
            part->replay_from = state->undetermined[i].at.entry;
        }
    }
}

bool
night_leaves_the_same(const struct trail *part, const struct night_state *state)
{
    bool same = part->aside_count == state->undetermined_count;
    for (size_t i = 0; same && i < part->aside_count; i++) {
        const struct trail_finding *now = &part->aside[i], *before = &state->undetermined[i];
        same = now->count == before->count && strcmp(now->what, before->what) == 0;
    }
    return same;
}
