#include "node/exchange/lookup/stay.h"

#include "node/results/clinical/culture.h"
#include "node/results/publish/fingerprint.h"

enum { BEFORE_ADMISSION_MS = 3 * 86400 * 1000 };

static int64_t
day_of(const struct visit_outcome *o)
{
    return lookup_day(o->at_ms / 1000);
}

static bool
leads_to_admission(const struct visit_outcome *outcome, int64_t admitted_ms)
{
    if (!outcome->is_emergency || outcome->at_ms < admitted_ms - BEFORE_ADMISSION_MS) {
        return false;
    }

    /* The emergency physician may still take an acceptance back after the ward's first order.
     */
    const bool may_take_back = !outcome->is_accepted && outcome->is_of_other_visit &&
                               day_of(outcome) == lookup_day(admitted_ms / 1000);
    return outcome->at_ms <= admitted_ms || may_take_back;
}

void
stay_admit(struct visit_outcomes *visit, int64_t admitted_ms)
{
    /* Releases up to 0.13.0 stored no admission, so an outcome may show an earlier one. */
    OUTCOMES_EACH (outcome, visit) {
        if (outcome->is_inpatient && outcome->at_ms < admitted_ms) {
            admitted_ms = outcome->at_ms;
        }
    }

    size_t count = 0;
    for (size_t i = 0; i < visit->count; i++) {
        struct visit_outcome outcome = visit->at[i];
        outcome.precedes_admission = leads_to_admission(&outcome, admitted_ms);
        if (outcome.precedes_admission || !outcome.is_of_other_visit) {
            visit->at[count++] = outcome;
        }
    }
    visit->count = count;
}

static bool
is_later_repeat(const struct visit_outcome *other, const struct visit_outcome *o)
{
    return !other->is_accepted && other->at_ms >= o->at_ms &&
           strcmp(other->asked, o->asked) == 0;
}

bool
stay_stands(const struct visit_outcomes *v, const struct visit_outcome *o)
{
    OUTCOMES_EACH (other, v) {
        if (is_later_repeat(other, o) && day_of(other) == day_of(o) &&
            other->precedes_admission == o->precedes_admission &&
            strcmp(other->kept->person, o->kept->person) == 0) {
            return false;
        }
    }
    return o->is_accepted;
}

const struct visit_outcome *
stay_next_repeat(const struct visit_outcomes *v, const struct visit_outcome *o)
{
    const struct visit_outcome *next = NULL;
    OUTCOMES_EACH (other, v) {
        if (is_later_repeat(other, o) && (next == NULL || other->at_ms < next->at_ms)) {
            next = other;
        }
    }
    return next;
}

bool
stay_is_repeated(const struct visit_outcomes *v, const char *person, const char *asked)
{
    const struct visit_outcome *last = NULL;
    OUTCOMES_EACH (o, v) {
        const bool is_hers =
            strcmp(o->asked, asked) == 0 && strcmp(o->kept->person, person) == 0;
        if (is_hers && (last == NULL || o->at_ms > last->at_ms || is_later_repeat(o, last))) {
            last = o;
        }
    }
    return last != NULL && !last->is_accepted;
}

/* ---- monitoring ---- */

/* A look-up that states no kind of visit, such as a FHIR search, continues that of `o`. */
static bool
is_inpatient(const struct lookup *l, const struct visit_outcome *o)
{
    if (l->question.encounter == 0) {
        return o->is_inpatient || o->precedes_admission;
    }
    return l->question.encounter == HR__DECISION__ENCOUNTER__OF__inpatient;
}

/* Return whether `o` accepted an inpatient's laboratory measurement on an earlier day.  A
 * culture is no measurement. */
static bool
has_stood_in(const struct lookup *l, const struct visit_outcome *o)
{
    const struct hr_item *item = policy_set_item(l->place.policy, o->item);
    const bool is_measurement =
        item != NULL && item->kind == HR_LAB && culture_role(o->item) == MICRO_NONE;
    return o->is_accepted && is_measurement && day_of(o) < lookup_day(l->question.at_s) &&
           is_inpatient(l, o);
}

static bool
accepts_test_of(const struct visit_outcome *o, const struct lookup_result *r)
{
    return o->is_accepted && (strcmp(o->asked, r->asked) == 0 || strcmp(o->item, r->code) == 0);
}

bool
stay_monitors(const struct lookup *l, const struct visit_outcome *o)
{
    const bool is_taken_over = o->is_accepted && o->precedes_admission && is_inpatient(l, o);
    if (o->is_on_page || (!is_taken_over && !has_stood_in(l, o))) {
        return false;
    }
    bool is_ordered = lookup_item_place(l, o->asked) != SIZE_MAX;
    for (size_t i = 0; !is_ordered && i < l->result_count; i++) {
        is_ordered = accepts_test_of(o, &l->results[i]);
    }
    return is_ordered;
}

/* Compare contents, so that a value still matches after another value of its report was
 * corrected. */
static bool
is_accepted_value(const struct lookup *l, const struct visit_outcome *o,
                  const struct lookup_result *r)
{
    const struct lookup_leaf *leaf = &l->leaves[r->leaf];
    if (r->item == NULL || leaf->paper || strcmp(o->item, r->code) != 0 ||
        strcmp(o->origin, leaf->c.origin) != 0) {
        return false;
    }
    if (o->leaf == leaf->c.leaf) {
        return true;
    }

    const ProtobufCBinaryData then = o->kept->decided_print;
    const struct fingerprint now = fingerprint_of(&(struct result){leaf->report, r->item});
    return then.len == sizeof now &&
           fingerprint_equal(&now, (const struct fingerprint *)then.data);
}

static bool
is_of_other_hospital(const struct lookup *l, const struct lookup_result *r)
{
    return strcmp(l->leaves[r->leaf].c.institution, l->place.institution) != 0;
}

/* Mark the accepted value and the other hospitals' values of its test that are not newer. */
static void
mark_stood_in(struct lookup *l, const struct visit_outcome *o, const struct lookup_result *used)
{
    for (struct lookup_result *r = l->results; r < l->results + l->result_count; r++) {
        const bool is_behind = r->leaf == used->leaf || r->examined_ms < used->examined_ms;
        if (r->item == NULL || r->ordered != used->ordered || !is_behind ||
            !is_of_other_hospital(l, r)) {
            continue;
        }
        if (r->stood_in == NULL || used->examined_ms > r->stood_in->examined_ms) {
            r->stood_in = used;
        }
        if (!o->is_on_page) {
            r->monitoring = true;
            r->accepted = o;
        }
    }
}

void
stay_mark(struct lookup *l)
{
    if (l->question.all || l->question.whole_origin != NULL) {
        return; /* Nothing is ordered. */
    }

    const struct lookup_result *end = l->results + l->result_count;
    OUTCOMES_EACH (o, &l->visit) {
        const bool stands_in = has_stood_in(l, o) && stay_stands(&l->visit, o);
        for (struct lookup_result *r = l->results; r < end; r++) {
            if (!accepts_test_of(o, r) || !is_of_other_hospital(l, r)) {
                continue;
            }
            if (r->accepted == NULL || (!r->monitoring && o->at_ms > r->accepted->at_ms)) {
                r->accepted = o;
            }
            if (stands_in && is_accepted_value(l, o, r)) {
                mark_stood_in(l, o, r);
            }
        }
    }
}
