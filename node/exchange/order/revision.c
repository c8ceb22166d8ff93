#include "node/exchange/order/revision.h"

#include "node/exchange/lookup/answer/text.h"
#include "node/exchange/lookup/answer/version.h"
#include "node/results/publish/fingerprint.h"
#include "proto/words.h"

static bool
is_same_entry(const struct order_row *a, const struct order_row *b)
{
    return a->leaf == b->leaf && strcmp(a->origin, b->origin) == 0;
}

static bool
has_same_susceptibilities(const Hr__Report *a, const Hr__Report *b)
{
    bool same = a->n_items == b->n_items;
    for (size_t i = 1; same && i < a->n_items; i++) {
        const struct fingerprint one = fingerprint_of(&(struct result){a, a->items[i]});
        const struct fingerprint other = fingerprint_of(&(struct result){b, b->items[i]});
        same = fingerprint_equal(&one, &other) &&
               strcmp(a->items[i]->status, b->items[i]->status) == 0;
    }
    return same;
}

static bool
stands_for_copy(const struct order_row *row, const struct order_row *copy)
{
    for (size_t i = 0; i < row->details->n_also_reported_by; i++) {
        const Hr__Answer__Twin *twin = row->details->also_reported_by[i];
        if ((long long)twin->leaf == copy->leaf && strcmp(twin->origin, copy->origin) == 0) {
            return strcmp(row->asked, copy->asked) == 0 && strcmp(row->item, copy->item) == 0 &&
                   fingerprint_same_text(row->value, copy->value);
        }
    }
    return false;
}

/* Compare contents and not log entries, so that a value still matches after another value of
 * its report was corrected. */
const struct order_row *
order_same_value(const struct order_values *values, const struct order_row *row)
{
    ROWS_EACH (other, values->results) {
        const char *const texts[][2] = {
            {other->asked, row->asked},
            {other->value, row->value},
            {other->item, row->item},
            {other->issuer, row->issuer},
            {other->issuer_name, row->issuer_name},
            {other->report_id, row->report_id},
            {other->examined_at, row->examined_at},
            {other->name, row->name},
            {other->unit, row->unit},
            {other->moment, row->moment},
            {other->germ, row->germ},
            {other->impression, row->impression},
            {other->findings, row->findings},
            {other->specimen, row->specimen},
            {other->measured->sub_id, row->measured->sub_id},
            {other->measured->specimen_id, row->measured->specimen_id},
            {other->report->side, row->report->side},
            {other->report->body_site, row->report->body_site}};
        bool same = other->opened && row->opened;
        for (size_t i = 0; same && i < sizeof texts / sizeof *texts; i++) {
            same = strcmp(texts[i][0], texts[i][1]) == 0;
        }
        if (same && has_same_susceptibilities(other->report, row->report)) {
            return other;
        }
    }

    /* A twin that arrives later may take the value's place (lookup/twins.h). */
    ROWS_EACH (other, values->results) {
        if (stands_for_copy(other, row)) {
            return other;
        }
    }
    return NULL;
}

/* Return the result as which the physician has seen `row`, which may be its copy, or NULL. */
static const struct order_row *
find_seen(const struct order_values *seen, const struct order_row *row)
{
    const struct order_row *same = order_same_value(seen, row);
    ROWS_EACH (other, seen->results) {
        if (same == NULL && stands_for_copy(row, other)) {
            same = other;
        }
    }
    return same;
}

bool
order_relies_on(const struct order_model *all, const struct line *line,
                const struct line_entry *entry)
{
    const bool is_chosen = all->form != NULL && !all->settled && line->choice == LINE_ACCEPT;
    return entry->row->outcome == ROW_ACCEPTED || (is_chosen && entry->role == ROLE_OFFERED);
}

/* A report that the physician has read is not news merely because its issuer fell silent. */
static bool
has_arrived_since(const struct order_values *seen, const struct order_row *row)
{
    if (row->opened) {
        return find_seen(seen, row) == NULL;
    }
    ROWS_EACH (known, seen->results) {
        if (is_same_entry(known, row)) {
            return false;
        }
    }
    return row->result->received_at == 0 || row->result->received_at >= seen->lookup->at;
}

static bool
is_gone(const struct order_values *now, const struct order_row *accepted)
{
    bool is_unread = caveat_is_silent(now->lookup, accepted->issuer);
    ROWS_EACH (row, now->results) {
        is_unread &= !is_same_entry(row, accepted) || row->result->recalled == NULL;
    }
    return !is_unread && order_same_value(now, accepted) == NULL;
}

/* Return the new causes that entry `entry` of the updated line `is` raises against an accepted
 * value.  `was` is the line as the physician saw it. */
static unsigned
gained_causes(const struct order_values *seen, const struct line *was, const struct line *is,
              const struct line_entry *entry, const struct order_row *accepted)
{
    /* Ignore these causes if the line already had them, since they say nothing about the
     * patient. */
    const unsigned weighed = was->causes & (CAUSE_RULES | CAUSE_UNRATED | CAUSE_JUDGEMENT |
                                            CAUSE_TOO_OLD | CAUSE_TWO_DRAWS | CAUSE_PARTLY_OLD);
    const bool is_earlier = entry->row->at_ms < accepted->at_ms;
    if (!entry->row->opened || (is_earlier && !entry->row->alarm) ||
        !has_arrived_since(seen, entry->row)) {
        return CAUSE_NONE;
    }

    unsigned causes = entry->causes & ~(unsigned)CAUSE_UNREAD;
    if (entry->role == ROLE_OFFERED) {
        causes |= is->causes & CAUSE_TWO_DRAWS;
    } else if (entry->role != ROLE_HISTORY &&
               caveat_may_follow(entry->row->result, accepted->result)) {
        causes |= CAUSE_NEWER;
    }
    return causes & ~weighed;
}

/* Return the causes that an unchanged value has gained by itself, such as by a new caveat. */
static unsigned
causes_gained_by_value(const struct order_row *was, const struct order_row *is)
{
    const unsigned of_others = CAUSE_NEWER | CAUSE_UNREAD | CAUSE_RULES;
    unsigned causes = is->causes & ~was->causes & ~of_others;
    CAVEATS_EACH (caveat, is->caveats) {
        bool is_known = row_cause_of(caveat) != CAUSE_WARNING;
        CAVEATS_EACH (old, was->caveats) {
            is_known |= old->kind == caveat->kind;
        }
        causes |= is_known ? CAUSE_NONE : CAUSE_WARNING;
    }
    return is->availability == ROW_BARRED ? causes | CAUSE_RULES : causes;
}

/* Return what another network has against a value, and did not have before, or NULL. */
static const char *
new_objection_of_other_network(const struct order_row *was, const struct order_row *is)
{
    CAVEATS_EACH (caveat, is->caveats) {
        if (caveat->network != NULL && !caveats_have_text(was->caveats, caveat->text)) {
            return caveat->text;
        }
    }
    return NULL;
}

/* Return what the rules have against a value's issuer, such as a suspension, and did not have
 * before, or NULL. */
static const char *
new_objection_to_issuer(const struct order_row *was, const struct order_row *is)
{
    const char *words = text_against_issuer(is->verdicts, is->result);
    const bool is_known = strcmp(words, text_against_issuer(was->verdicts, was->result)) == 0;
    return words[0] == '\0' || is_known ? NULL : words;
}

/* A silent issuer's value is not judged again, so any new document may speak against it. */
static struct objection
objection_to_unjudged(const struct order_values *seen, const struct order_row *accepted,
                      const struct order_values *now)
{
    if (answer_version_documents(seen->lookup->entries) ==
        answer_version_documents(now->lookup->entries)) {
        return (struct objection){0};
    }
    return (struct objection){
        accepted, CAUSE_UNREAD, accepted,
        _("The network has changed its members, assessments or rules. The accepted result "
          "cannot be checked against them, because its hospital does not answer.")};
}

/* Return the warning of a dispute that was made or repeated since the accepted value was shown,
 * or NULL.  While its issuer is silent, only the unopened row of its report has that warning.
 */
static const char *
new_dispute(const struct order_row *accepted, const struct order_row *row)
{
    /* An opened value's first dispute is among the causes that it has gained. */
    const bool is_new = accepted->result->doubted[0] == '\0'
                            ? !row->opened
                            : row->result->disputed_ms > accepted->result->disputed_ms;
    if (!is_same_entry(row, accepted) || !is_new) {
        return NULL;
    }
    CAVEATS_EACH (caveat, row->caveats) {
        if (caveat->kind == CAVEAT_KIND_doubted) {
            return caveat->text;
        }
    }
    return NULL;
}

static void
keep_gravest(struct objection *found, const struct order_row *accepted,
             const struct order_row *row, unsigned causes)
{
    const bool is_closer =
        found->row == row && causes != CAUSE_NONE && strcmp(row->asked, accepted->asked) == 0;
    if (is_closer || offer_decide(causes) < offer_decide(found->causes)) {
        *found = (struct objection){row, causes, accepted, NULL};
    }
}

/* Update `found` with what speaks against one accepted value. */
static void
find_objection(const struct order_model *seen, const struct line *was,
               const struct order_row *accepted, const struct order_model *now,
               const struct line *is, struct objection *found)
{
    LINE_ENTRIES (entry, is) {
        keep_gravest(found, accepted, entry->row,
                     gained_causes(&seen->answer, was, is, entry, accepted));
    }

    /* A restricted report has no test and no day, so only the look-up can tell that it may be
     * newer.  That names just one such report, and may name one that the physician has seen. */
    const struct order_row *same = order_same_value(&now->answer, accepted);
    const bool may_have_newer = same != NULL && same->details->lookalike != NULL;
    ROWS_EACH (row, now->answer.results) {
        const bool may_follow =
            !row->opened && (caveat_may_follow(row->result, accepted->result) ||
                             (may_have_newer && row_restriction(row) != NULL));
        if (may_follow && has_arrived_since(&seen->answer, row)) {
            keep_gravest(found, accepted, row, CAUSE_UNREAD);
        }

        const char *dispute = new_dispute(accepted, row);
        if (dispute != NULL && found->row == NULL) {
            *found = (struct objection){row, CAUSE_WARNING, accepted, dispute};
        }
    }

    const char *words = same == NULL ? NULL : new_objection_of_other_network(accepted, same);
    if (words != NULL && found->row == NULL) {
        *found = (struct objection){same, CAUSE_NEWER, accepted, words};
    }
    if (same != NULL) {
        keep_gravest(found, accepted, same, causes_gained_by_value(accepted, same));
    } else if (found->row == NULL && is_gone(&now->answer, accepted)) {
        found->row = found->accepted = accepted;
    } else if (found->row == NULL) {
        *found = objection_to_unjudged(&seen->answer, accepted, &now->answer);
    }

    /* CAUSE_RULES alone would not tell the physician what has changed. */
    const char *failure = same == NULL ? NULL : new_objection_to_issuer(accepted, same);
    if (failure != NULL && (found->row == NULL || found->causes == CAUSE_RULES)) {
        *found = (struct objection){same, CAUSE_FAILURE, accepted, failure};
    }
}

struct objection
order_objection(const struct order_model *seen, const struct order_model *now, size_t line)
{
    const struct line *was = &seen->at[line];
    struct objection found = {0};
    LINE_ENTRIES (chosen, was) {
        if (order_relies_on(seen, was, chosen)) {
            find_objection(seen, was, chosen->row, now, &now->at[line], &found);
        }
    }
    return found;
}

struct objection
order_objection_to(const struct order_model *seen, const struct line *was,
                   const struct order_row *accepted, const struct order_model *now,
                   const struct line *is)
{
    struct objection found = {0};
    find_objection(seen, was, accepted, now, is, &found);
    return found;
}

static bool
is_current_result(const struct line_entry *entry)
{
    return entry->row->opened && entry->role != ROLE_HISTORY &&
           entry->row->source == ROW_OF_OTHER;
}

struct objection
order_change(const struct order_model *seen, const struct order_model *now, size_t line)
{
    LINE_ENTRIES (entry, &now->at[line]) {
        if (is_current_result(entry) && has_arrived_since(&seen->answer, entry->row)) {
            return (struct objection){.row = entry->row, .causes = CAUSE_NEWER};
        }
    }

    LINE_ENTRIES (entry, &seen->at[line]) {
        const struct order_row *was = entry->row;
        if (!is_current_result(entry)) {
            continue;
        }
        if (is_gone(&now->answer, was)) {
            return (struct objection){.row = was};
        }

        const struct order_row *is = order_same_value(&now->answer, was);
        if (is != NULL && strcmp(is->result->doubted, was->result->doubted) != 0) {
            return (struct objection){is, CAUSE_WARNING, was, NULL};
        }
        ROWS_EACH (row, now->answer.results) {
            if (is == NULL && !row->opened && strcmp(row->issuer, was->issuer) == 0 &&
                has_arrived_since(&seen->answer, row)) {
                return (struct objection){.row = row, .causes = CAUSE_UNREAD};
            }
        }
    }
    return (struct objection){0};
}

static bool
is_withdrawn(const struct order_values *now, const struct order_row *was)
{
    ROWS_EACH (row, now->results) {
        if (!row->opened && is_same_entry(row, was) &&
            strcmp(row->result->status, "withdrawn") == 0) {
            return true;
        }
    }
    return false;
}

const struct order_row *
order_withdrawn_panel(const struct order_model *seen, const struct order_model *now,
                      size_t line)
{
    const struct line *was = &seen->at[line];
    size_t count = 0;
    LINE_ENTRIES (entry, was) {
        if (entry->role == ROLE_OFFERED && !rows_same_report(entry->row, was->lead)) {
            return NULL;
        }
        count += entry->role == ROLE_OFFERED;
    }
    return count > 1 && is_withdrawn(&now->answer, was->lead) ? was->lead : NULL;
}

/* ---- the values that stay decided ---- */

static bool
is_relied_on(const struct order_model *all, const struct order_row *row)
{
    LINES_EACH (line, all) {
        LINE_ENTRIES (entry, line) {
            if (entry->row == row && order_relies_on(all, line, entry)) {
                return true;
            }
        }
    }
    return false;
}

/* The daemon accepts no result under a decision that is older than its dispute.  A repeated one
 * therefore takes its new decision, so that she can still change her mind. */
static bool
needs_new_decision(const struct order_row *old, const struct order_row *row)
{
    const bool has_new_decision =
        row->decision[0] != '\0' && strcmp(row->decision, old->decision) != 0;
    return old->outcome == ROW_REPEATED && has_new_decision &&
           row->result->disputed_ms > old->result->disputed_ms;
}

void
order_hand_on_repeats(const struct order_model *seen, const struct order_model *now,
                      struct order_choices *choices)
{
    ROWS_EACH (row, now->answer.results) {
        const struct order_row *old = find_seen(&seen->answer, row);
        if (old != NULL && !is_relied_on(seen, old) && needs_new_decision(old, row)) {
            struct choice_record record =
                choices_find(&seen->answer.choices, old->decision)->record;
            record.logged_as = old->recorded_as;
            choices_apply(choices, row->decision, CHOICE_ON_REPEAT, &record);
            choices_apply(choices, old->decision, CHOICE_ON_REOPENING, NULL);
        }
    }
}

enum status
order_keep_decided(const struct order_model *seen, const struct order_model *now)
{
    struct order_answer *to = now->answer.source;
    const size_t most = seen->answer.results.count + now->answer.results.count + 1;
    Hr__Answer__Lookup *joined = pb_take(&to->box.arena, sizeof *joined);
    Hr__Answer__Result **results = pb_take(&to->box.arena, most * sizeof *results);
    struct lookup_again *told = pb_take(&to->box.arena, most * sizeof *told);
    size_t count = 0;
    if (joined == NULL || results == NULL || told == NULL) {
        return STATUS_NO_MEMORY;
    }

    ROWS_EACH (row, seen->answer.results) {
        if (is_relied_on(seen, row)) {
            told[count] = *row->verdicts;
            results[count++] = seen->answer.lookup->results[row->index];
        }
    }

    to->kept = count;

    ROWS_EACH (row, now->answer.results) {
        const struct order_row *old = find_seen(&seen->answer, row);
        if (old != NULL && is_relied_on(seen, old)) {
            continue;
        }
        told[count] = *row->verdicts;
        results[count] = now->answer.lookup->results[row->index];
        if (old != NULL && old->outcome != ROW_UNDECIDED && !needs_new_decision(old, row)) {
            told[count] = *old->verdicts;
            told[count].caveats = *row->caveats;
            results[count]->decisions = old->result->decisions;
            results[count]->n_decisions = old->result->n_decisions;
        }
        count++;
    }

    *joined = *now->answer.lookup;
    joined->results = results;
    joined->n_results = count;
    to->told.answer = joined;
    to->told.results = told;
    if (to->kept > 0 || seen->answer.choices.count > 0) {
        to->earlier = order_answer_hold(seen->answer.source);
    }
    return STATUS_OK;
}
