/* limits.h: compares a result with the critical limits and the usual interval of its item.
 * Pure. */
#ifndef NODE_CLINICAL_LIMITS_H
#define NODE_CLINICAL_LIMITS_H

#include "node/results/clinical/table.h"
#include "proto/report.pb-c.h"

/* Return whether the value reaches a limit that applies to the patient's age and the specimen.
 * A missing or unknown unit counts as the item's own, because a false alarm costs only a look
 * at the report.  An implausibly low percentage without a unit is read as a fraction.
 * Whatever is not plainly negative (finding.h) reaches the limit `positive`, unless the issuer
 * has confirmed its wording. */
bool clinical_reaches_limit(const struct clinical_item *item, const Hr__Report *report,
                            const Hr__Item *result);

/* An item's critical limits, as views into the clinical table.  A missing limit is empty, and
 * `high` may be "positive". */
struct critical_limits {
    struct view low, high, unit;
    bool is_of_network;
};

/* Return the limits that clinical_reaches_limit applies. */
struct critical_limits clinical_limits(const struct clinical_table *table,
                                       const struct clinical_item *item,
                                       const Hr__Report *report, const Hr__Item *result);

/* Return `later` minus `earlier`, in the item's unit, if that reaches the item's change_rise or
 * change_fall, and otherwise 0.  The caller checks that both lie within change_days. */
double clinical_change(const struct clinical_item *item, const Hr__Item *earlier,
                       const Hr__Item *later);

/* Return whether a network's rows give an item other critical limits than the built-in ones. */
bool clinical_has_own_limits(const struct clinical_table *table, const char *code);

/* Return the patient's age at the examination.  An unknown age is infinite, so that the rules
 * for adults apply. */
double clinical_age_days(const Hr__Report *report);

/* Return whether the patient was under 28 days old at the examination.  If the age is unknown,
 * a test that is named for newborns counts. */
bool clinical_is_newborn(const Hr__Report *report, const Hr__Item *result);

/* Return for how many days a result stays recent enough: the item's usual `days`, or 1 for a
 * baby of up to 28 days, whose values change daily. */
uint32_t clinical_days_at_age(uint32_t days, const Hr__Report *report, const Hr__Item *result);

struct usual_interval {
    double low, high; /* in the item's unit; an open end is infinite */
};

/* Return the interval that is usual for adults.  `sex` is 'M', 'F', or 0 for either. */
struct usual_interval clinical_usual_interval(const struct clinical_item *item, char sex);

enum clinical_usual {
    CLINICAL_USUAL_UNKNOWN,
    CLINICAL_USUAL_INSIDE,
    CLINICAL_USUAL_BELOW,
    CLINICAL_USUAL_ABOVE
};

/* Compare a number with the interval that is usual for adults, which stands in for a missing
 * reference interval.  It says nothing about a child, or about a value in an uncertain unit. */
enum clinical_usual clinical_compare_usual(const struct clinical_item *item,
                                           const Hr__Report *report, const Hr__Item *result);

/* Return the interval that applies to an adult patient from a labelled reference text, such as
 * "男:57-97 女:41-81" (male, female) or "合适范围<5.2" (desirable range).  In doubt, return the
 * whole text. */
struct view clinical_own_interval(const Hr__Report *report, const char *reference);

/* Return whether a value in words says that something was found.  An unknown wording does not,
 * so no alarm may depend on this (see finding.h).  The importer's output does depend on it. */
bool clinical_is_positive(const char *value);

/* Return a result's reference interval, or "" if it is only the zeros that some systems write
 * for missing limits.  Zeros are kept for what a healthy person lacks, such as blasts. */
const char *clinical_reference(const Hr__Item *result);

/* Return whether the text in an organism's field reports growth. 无细菌生长 (no bacterial
 * growth) does not. */
bool clinical_is_growth(const char *text);

/* Return whether an operator would hide a finding by declaring that `wording` means `meaning`.
 */
bool clinical_hides_finding(const char *wording, const char *meaning);

/* Return whether the issuer's confirmation, Item.routine_wording, can hold for this result. Its
 * value must be a possible template (finding.h), without an abnormal flag or an organism. */
bool clinical_may_confirm(const Hr__Item *result);

/* The name of a result that the importer adds for an organism (import/isolates.h). */
#define CLINICAL_ISOLATE "检出菌"

#endif
