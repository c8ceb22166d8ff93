#include "node/exchange/lookup/answer/value_alarm.h"

#include "proto/base.h"

#include "node/exchange/lookup/answer/equal_findings.h"
#include "node/exchange/lookup/entries.h"
#include "node/exchange/lookup/recheck.h"
#include "node/exchange/lookup/recheck_kind.h"
#include "node/exchange/lookup/selection.h"
#include "node/exchange/lookup/sequel.h"
#include "node/results/clinical/subject.h"
#include "node/results/clinical/unit.h"

static int64_t
age_days(const struct lookup *lookup, int64_t examined_ms)
{
    return lookup_day(lookup->question.at_s) - lookup_day(examined_ms / 1000);
}

static bool
are_of_one_test(const struct value *a, const struct value *b)
{
    if (a->assessed.analyte.count > 0 || b->assessed.analyte.count > 0) {
        return view_equal(a->assessed.analyte, b->assessed.analyte);
    }
    return strcmp(value_item_name(a->item), value_item_name(b->item)) == 0 &&
           strcmp(a->leaf->report->specimen, b->leaf->report->specimen) == 0 &&
           unit_same(a->item->unit, b->item->unit);
}

/* Huren cannot tell whether later words are better.  So while a critical examination has its
 * alarm, only a repeat by the asker's own hospital, whose physicians know it, can end that. */
static bool
may_be_rechecked_by(const struct lookup *lookup, const struct value *value,
                    const char *institution)
{
    if (!sequel_applies(result_of(value))) {
        return !value->assessed.critical || !recheck_is_impossible(result_of(value));
    }
    return age_days(lookup, value->examined_ms) > LOOKUP_CRITICAL_DAYS ||
           strcmp(institution, lookup->place.institution) == 0;
}

static bool
is_repeat_of(const struct lookup *lookup, const struct value *later, const struct value *value)
{
    if (sequel_applies(result_of(value))) {
        return may_be_rechecked_by(lookup, value, later->leaf->c.institution) &&
               sequel_of(lookup->place.policy, result_of(later), result_of(value)) ==
                   SEQUEL_REPEATS;
    }

    /* An alarm that says only "not plainly negative" must not replace one that names a finding.
     */
    const bool is_weaker_alarm =
        later->assessed.unclear && value->assessed.critical && !value->assessed.unclear;
    return !is_weaker_alarm && are_of_one_test(later, value) &&
           !subject_differs(later->leaf->report, later->item, value->leaf->report,
                            value->item) &&
           recheck_kind_fits(later->item, result_of(value), value->assessed.critical);
}

bool
value_has_recheck(const struct values *all, const struct value *value)
{
    const bool may_end =
        may_be_rechecked_by(all->lookup, value, all->lookup->place.institution);
    for (size_t i = 0; may_end && i < all->count; i++) {
        const struct value *later = &all->at[i];
        if (later->is_recheck && later->examined_ms > value->examined_ms &&
            is_repeat_of(all->lookup, later, value)) {
            return true;
        }
    }
    return false;
}

bool
value_raises_alarm(const struct values *all, const struct value *value)
{
    return value->assessed.critical && !value_is_void(value) &&
           age_days(all->lookup, value->examined_ms) <= LOOKUP_CRITICAL_DAYS &&
           !value_has_recheck(all, value);
}

static bool
names_item(const struct brief *brief, uint32_t number)
{
    for (uint32_t i = 0; i < brief->count; i++) {
        if (brief->numbers[i] == number) {
            return true;
        }
    }
    return false;
}

static bool
was_read(const struct values *all, const struct candidate *candidate)
{
    const struct lookup_leaf *leaf = entries_leaf(all->lookup, candidate);
    return leaf != NULL && leaf->report != NULL && candidate->brief.day >= all->since_day;
}

bool
value_was_measured_again(const struct values *all, const struct value *value)
{
    struct lookup *lookup = all->lookup;
    if (value_has_recheck(all, value)) {
        return true;
    }

    const struct hr_item *item = policy_set_item(lookup->place.policy, value->item->code);
    for (size_t i = 0; item != NULL && i < lookup->candidates.count; i++) {
        const struct candidate *candidate = &lookup->candidates.at[i];
        bool later = candidate->brief.day > lookup_day(value->examined_ms / 1000) &&
                     candidate->brief.day <= lookup_day(lookup->question.at_s);
        if (later && choose_is_final(candidate) &&
            names_item(&candidate->brief, item->number) && !was_read(all, candidate) &&
            may_be_rechecked_by(lookup, value, candidate->institution)) {
            return true;
        }
    }
    return false;
}

bool
value_shares_banner(const struct values *all, const struct value *value)
{
    const bool is_finding = value->assessed.critical && !recheck_is_number(value->item);
    for (size_t i = 0; is_finding && i < all->count; i++) {
        const struct value *other = &all->at[i];
        if (other->assessed.critical && are_of_one_test(other, value) &&
            finding_stands_for(all->lookup, other, value) &&
            value_may_show(all->lookup, other) && value_raises_alarm(all, other)) {
            return true;
        }
    }
    return false;
}

bool
value_is_told(const struct values *all, const struct value *value)
{
    if (value->has_row || !sequel_applies(result_of(value))) {
        return value->has_row || value_shares_banner(all, value);
    }
    for (const struct value *part = all->at; part < all->at + all->count; part++) {
        if (part->leaf == value->leaf && (part->has_row || part < value) &&
            part->assessed.critical == value->assessed.critical &&
            strcmp(part->item->value, value->item->value) == 0 && !value_is_void(part) &&
            value_may_show(all->lookup, part) && !value_was_measured_again(all, part)) {
            return true;
        }
    }
    return false;
}
