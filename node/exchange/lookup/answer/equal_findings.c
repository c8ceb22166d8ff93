#include "node/exchange/lookup/answer/equal_findings.h"

#include "proto/base.h"

#include "node/exchange/lookup/recheck_kind.h"
#include "node/exchange/lookup/sequel.h"
#include "node/results/clinical/culture.h"
#include "node/results/clinical/subject.h"

/* Return the stated specimen, or else the name or title that may imply it. */
static struct view
specimen_of(struct result result)
{
    const struct view stated =
        view_or(text_view(result.item->specimen), text_view(result.report->specimen));
    const struct view name = text_view(result.item->name);
    return view_or(stated,
                   subject_specimens(name) != 0 ? name : text_view(result.report->service));
}

static bool
are_of_one_kind(struct view specimen, struct view other)
{
    return view_equal(specimen, other) ||
           (subject_specimens(specimen) & subject_specimens(other)) != 0;
}

static bool
are_equal(struct result one, struct result other)
{
    const bool has_equal_words = strcmp(one.item->value, other.item->value) == 0 &&
                                 strcmp(one.item->organism, other.item->organism) == 0 &&
                                 strcmp(one.item->note, other.item->note) == 0 &&
                                 strcmp(one.report->note, other.report->note) == 0 &&
                                 strcmp(one.report->impression, other.report->impression) == 0;
    if (!has_equal_words || sequel_applies(one)) {
        return false;
    }

    /* A value such as 阳性 (positive) leaves it to the row's name to say what was found. */
    const bool has_same_subject =
        strcmp(one.item->name, other.item->name) == 0 || isolate_begins(one.item->value);
    return has_same_subject && are_of_one_kind(specimen_of(one), specimen_of(other));
}

/* An undoubted value ranks highest, then a final one, and then one that was ordered. */
static int
rank_of(const struct lookup *lookup, const struct value *value)
{
    const bool is_final =
        recheck_counts(lookup, value->leaf, value->item, &value->assessed, value->examined_ms);
    return 4 * !lookup_is_in_doubt(value->leaf, value->item) + 2 * is_final + value->has_row;
}

static bool
is_preferred(const struct lookup *lookup, const struct value *one, const struct value *other)
{
    const int lead = rank_of(lookup, one) - rank_of(lookup, other);
    if (lead != 0) {
        return lead > 0;
    }
    if (one->examined_ms != other->examined_ms) {
        return one->examined_ms > other->examined_ms;
    }
    if (one->leaf != other->leaf) {
        return one->leaf > other->leaf;
    }

    Hr__Item *const *first = one->leaf->report->items;
    while (*first != one->item && *first != other->item) {
        first++;
    }
    return *first != other->item;
}

bool
finding_stands_for(const struct lookup *lookup, const struct value *one,
                   const struct value *other)
{
    /* A ward's own alarm opens no window, and not every answer names values without a row. */
    const bool is_own = strcmp(one->leaf->c.institution, lookup->place.institution) == 0;
    const bool is_other_own =
        strcmp(other->leaf->c.institution, lookup->place.institution) == 0;
    const bool alarms_as_much = is_own == is_other_own && (one->has_row || !other->has_row) &&
                                (!one->assessed.unclear || other->assessed.unclear);

    return alarms_as_much && are_equal(result_of(one), result_of(other)) &&
           is_preferred(lookup, one, other);
}
