#include "node/exchange/lookup/second_report.h"

#include "node/exchange/lookup/cautions.h"
#include "node/exchange/lookup/recheck_kind.h"
#include "node/exchange/lookup/sequel.h"
#include "proto/day.h"

struct weight {
    struct recheck_value value;
    bool is_reliable;
    uint32_t blood_traits;
};

static struct weight
weight_of(const struct lookup *lookup, const struct together_row *row)
{
    assert(row->entry < lookup->leaf_count);
    const struct lookup_leaf *leaf = &lookup->leaves[row->entry];
    const Hr__Item *item = row->r.item;
    const struct clinical_table table = {charter_clinical_rows(lookup->place.charter)};
    const struct assessment assessed = value_assess(&table, leaf->report, item);
    const int64_t day_ms = (int64_t)leaf->c.brief.day * DAY_MS;

    return (struct weight){.value =
                               recheck_value_of((struct result){leaf->report, item}, &assessed),
                           .is_reliable = !assessed.other_test &&
                                          recheck_counts(lookup, leaf, item, &assessed, day_ms),
                           .blood_traits = caution_blood_traits(item, assessed.rating)};
}

bool
second_report_spares(const void *context, const struct together_row *second,
                     const struct together_row *first, bool differs)
{
    const struct weight earlier = weight_of(context, first), later = weight_of(context, second);
    const bool is_examination = sequel_applies(first->r);
    const bool lacks_blood_trait = (earlier.blood_traits & ~later.blood_traits) != 0;
    if (lacks_blood_trait || (is_examination && differs)) {
        return true;
    }

    const bool takes_over_alarm =
        !differs && later.value.critical && (later.is_reliable || !earlier.is_reliable);
    if (!earlier.value.critical || takes_over_alarm) {
        return false;
    }
    return is_examination || !later.is_reliable || !recheck_ends(later.value, earlier.value);
}
