#include "node/oversight/audit/trail/night.h"

#include "node/oversight/audit/trail/impl.h"
#include "proto/base.h"

/* Facts that expire are carried over for this many months before the current one. */
enum { CARRIED_MONTHS = 3 };

bool
night_compares(const struct trail_fact *f)
{
    return f->role != ROLE_REMINDER &&
           (f->topic == TRAIL_ASKING || f->topic == TRAIL_DECISION ||
            f->topic == TRAIL_DOUBTS || f->topic == TRAIL_MINUTES);
}

bool
night_is_indexed(const struct trail_fact *f)
{
    return f->topic != TRAIL_DOUBTS && f->topic != TRAIL_MINUTES && f->topic != TRAIL_DATED;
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
night_is_redundant(const struct trail_fact *before, const struct trail_fact *f)
{
    const bool may_recur = f->topic == TRAIL_VISITS || f->topic == TRAIL_RESULTS ||
                           f->topic == TRAIL_ISSUERS ||
                           (f->topic == TRAIL_ASKING && f->role == ROLE_USED);
    struct trail_fact moved = *before;
    moved.entry = f->entry;
    return may_recur && memcmp(&moved, f, sizeof moved) == 0;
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
night_has_month(const struct trail *t, int32_t month)
{
    const struct night_closing *c = t->night.closing;
    return c == NULL || c->is_open(c->ctx, month);
}

bool
night_has_pattern(const struct trail *t, enum trail_code code, int32_t month)
{
    if (code == TRAIL_CHANGED || night_has_month(t, month)) {
        return true;
    }
    return (code == TRAIL_OMITTED || code == TRAIL_ALTERED) &&
           month == t->night.closing->due_before;
}

bool
night_has_outcome(const struct trail *t, const struct trail_fact *decided,
                  const struct trail_fact *outcome)
{
    const int32_t month = trail_month_of(decided->at_ms);
    const bool is_timely =
        outcome->at_ms >= trail_month_ms(month) && outcome->at_ms < trail_due_ms(month);
    return !is_timely || night_has_month(t, month);
}

static int32_t
first_carried_month(const struct trail *t)
{
    return trail_month_of(t->options.now_ms) - CARRIED_MONTHS;
}

/* Whether the author of `f` has only one log.  After a restore, a request may be in two logs,
 * and an earlier audit may already have read its answer. */
static bool
has_one_log(const struct trail *t, const struct trail_fact *f)
{
    const uint64_t who = t->rows[f->log].who;
    const size_t second = trail_first_of(t, who) + 1;
    return second >= t->row_count || t->by_who[second].who != who;
}

/* Whether the next closing will judge the finding again, with further entries that may refute
 * it. */
static bool
is_judged_again(const struct trail *t, const struct trail_finding *f)
{
    char due[8];
    trail_month_name(t->night.closing->due, due);
    if (f->code == TRAIL_OMITTED || f->code == TRAIL_ALTERED) {
        return strcmp(f->month, due) >= 0;
    }
    if (f->hospital != NULL) {
        return strcmp(f->month, due) > 0;
    }
    if (f->code == TRAIL_REASON) {
        return strcmp(f->repeat.month, due) > 0;
    }
    const bool is_of_whole_log = f->at_ms == 0;
    return is_of_whole_log || t->group.key.topic == TRAIL_DOUBTS ||
           trail_month_of(f->at_ms) > t->night.closing->due;
}

static bool
can_report_finding(const struct trail *t, const struct trail_finding *f)
{
    if (t->night.closing != NULL) {
        return !t->night.closing->is_interim || !is_judged_again(t, f);
    }
    /* Among the statistical patterns, only `emergency` and `browsing` have all their facts
     * carried over between audits. */
    if (f->hospital != NULL) {
        char first[8];
        trail_month_name(first_carried_month(t), first);
        return (f->code == TRAIL_EMERGENCY || f->code == TRAIL_BROWSING) &&
               strcmp(f->month, first) >= 0;
    }
    if (t->group.key.topic == TRAIL_DOUBTS) {
        return true;
    }
    if (f->code == TRAIL_UNANSWERED) {
        return has_one_log(t, &t->group.asked);
    }
    return f->code != TRAIL_REFERENCE && f->code != TRAIL_UNASKED;
}

void
night_begin(struct trail *t, const struct night_options *options)
{
    t->night = *options;
    t->can_tell = can_report_finding;
}

static void
carry_to_next_audit(const struct trail *t, const struct trail_fact *f)
{
    if (t->night.carry != NULL && f->topic != 0) {
        t->night.carry(t->night.ctx, f);
    }
}

void
night_carry_fact(const struct trail *t, const struct trail_fact *f)
{
    if (t->night.closing != NULL) {
        t->night.closing->fact(t->night.closing->ctx, f);
    }
    /* An unmatched answer is carried over indefinitely: its request may still come by USB
     * drive, and would then seem unanswered. */
    const bool is_answer =
        f->topic == TRAIL_ASKING && (f->role == ROLE_ANSWERED || f->role == ROLE_REFUSED);
    if (f->topic == TRAIL_DOUBTS || (is_answer && t->group.asked.topic == 0) ||
        (f->topic == TRAIL_MINUTES && trail_month_of(f->at_ms) >= first_carried_month(t))) {
        carry_to_next_audit(t, f);
    }
}

void
night_carry_question(const struct trail *t, const struct trail_group *g)
{
    if (g->asked.topic != 0 && !g->answered &&
        trail_month_of(g->asked.at_ms) >= first_carried_month(t)) {
        carry_to_next_audit(t, &g->asked);
        carry_to_next_audit(t, &g->used);
    }
}

void
night_carry_head(const struct trail *t, const struct trail_fact *f)
{
    if (t->night.closing != NULL && trail_month_of(f->at_ms) <= t->night.closing->due) {
        carry_to_next_audit(t, f);
    }
}

void
night_remind(const struct trail *t, const struct trail_fact *f)
{
    struct trail_fact reminder = {
        .topic = f->topic, .role = ROLE_REMINDER, .log = f->log, .at_ms = f->at_ms};
    memcpy(reminder.key, f->key, sizeof f->key);
    carry_to_next_audit(t, &reminder);
}

void
night_await_log(const struct trail *t, const struct trail_fact *f)
{
    if (t->night.closing != NULL &&
        t->night.closing->due - trail_month_of(f->at_ms) <= REMINDED_MONTHS) {
        night_remind(t, f);
    }
}

/* In a closing, carry over a reminder for a decision of the month `due` whose item was
 * repeated, or for one at most REMINDED_MONTHS older whose outcome changed.  A repeat's result
 * may be cited for a month, and that period ends after the decision's month has closed. */
void
night_follow_decision(const struct trail *t, const struct trail_group *g)
{
    if (t->night.closing == NULL || g->decided.topic == 0) {
        return;
    }
    const int32_t age = t->night.closing->due - trail_month_of(g->decided.at_ms);
    const bool has_outcome = g->when_due.topic != 0;
    const bool was_repeated =
        g->repeated.topic != 0 || (has_outcome && (g->when_due.flags & FACT_RECOGNIZED) == 0);
    const bool was_changed =
        has_outcome && ((g->when_due.flags ^ g->last.flags) & FACT_RECOGNIZED) != 0;
    if ((was_repeated && age == 0) || (was_changed && age <= REMINDED_MONTHS)) {
        night_remind(t, &g->decided);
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
