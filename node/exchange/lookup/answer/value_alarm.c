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
age_days(const struct lookup *l, int64_t examined_ms)
{
    return lookup_day(l->question.at_s) - lookup_day(examined_ms / 1000);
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
may_be_rechecked_by(const struct lookup *l, const struct value *v, const char *institution)
{
    if (!sequel_applies(result_of(v))) {
        return !v->assessed.critical || !recheck_is_impossible(result_of(v));
    }
    return age_days(l, v->examined_ms) > LOOKUP_CRITICAL_DAYS ||
           strcmp(institution, l->place.institution) == 0;
}

static bool
is_repeat_of(const struct lookup *l, const struct value *later, const struct value *v)
{
    if (sequel_applies(result_of(v))) {
        return may_be_rechecked_by(l, v, later->leaf->c.institution) &&
               sequel_of(l->place.policy, result_of(later), result_of(v)) == SEQUEL_REPEATS;
    }
    return are_of_one_test(later, v) &&
           !subject_differs(later->leaf->report, later->item, v->leaf->report, v->item) &&
           recheck_kind_fits(later->item, result_of(v), v->assessed.critical);
}

bool
value_has_recheck(const struct values *all, const struct value *v)
{
    const bool may_end = may_be_rechecked_by(all->l, v, all->l->place.institution);
    for (size_t i = 0; may_end && i < all->count; i++) {
        const struct value *later = &all->at[i];
        if (later->is_recheck && later->examined_ms > v->examined_ms &&
            is_repeat_of(all->l, later, v)) {
            return true;
        }
    }
    return false;
}

bool
value_raises_alarm(const struct values *all, const struct value *v)
{
    return v->assessed.critical && !value_is_void(v) &&
           age_days(all->l, v->examined_ms) <= LOOKUP_CRITICAL_DAYS &&
           !value_has_recheck(all, v);
}

static bool
names_item(const struct brief *b, uint32_t number)
{
    for (uint32_t i = 0; i < b->count; i++) {
        if (b->numbers[i] == number) {
            return true;
        }
    }
    return false;
}

static bool
was_read(const struct values *all, const struct candidate *c)
{
    const struct lookup_leaf *leaf = entries_leaf(all->l, c);
    return leaf != NULL && leaf->report != NULL && c->brief.day >= all->since_day;
}

bool
value_was_measured_again(const struct values *all, const struct value *v)
{
    struct lookup *l = all->l;
    if (value_has_recheck(all, v)) {
        return true;
    }
    const struct hr_item *item = policy_set_item(l->place.policy, v->item->code);
    for (size_t i = 0; item != NULL && i < l->candidates.count; i++) {
        const struct candidate *c = &l->candidates.at[i];
        bool later = c->brief.day > lookup_day(v->examined_ms / 1000) &&
                     c->brief.day <= lookup_day(l->question.at_s);
        if (later && choose_is_final(c) && names_item(&c->brief, item->number) &&
            !was_read(all, c) && may_be_rechecked_by(l, v, c->institution)) {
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
            finding_stands_for(all->l, other, value) && value_may_show(all->l, other) &&
            value_raises_alarm(all, other)) {
            return true;
        }
    }
    return false;
}

bool
value_is_told(const struct values *all, const struct value *v)
{
    if (v->has_row || !sequel_applies(result_of(v))) {
        return v->has_row || value_shares_banner(all, v);
    }
    for (const struct value *part = all->at; part < all->at + all->count; part++) {
        if (part->leaf == v->leaf && (part->has_row || part < v) &&
            part->assessed.critical == v->assessed.critical &&
            strcmp(part->item->value, v->item->value) == 0 && !value_is_void(part) &&
            value_may_show(all->l, part) && !value_was_measured_again(all, part)) {
            return true;
        }
    }
    return false;
}
