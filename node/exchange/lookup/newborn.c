#include "node/exchange/lookup/newborn.h"

#include "proto/base.h"

#include "node/exchange/lookup/entries.h"
#include "node/exchange/lookup/history.h"
#include "node/exchange/lookup/selection.h"

static int
by_hospital_then_age(const void *left, const void *right)
{
    const struct candidate *one = ((const struct choice *)left)->c;
    const struct candidate *other = ((const struct choice *)right)->c;
    const int order = strcmp(one->institution, other->institution);
    if (order != 0) {
        return order;
    }
    return one->brief.day != other->brief.day ? other->brief.day - one->brief.day
                                              : (int)(other - one);
}

enum status
newborn_want_newest(struct lookup *lookup, struct store_txn *txn)
{
    struct choice *reports = xcalloc(lookup->candidates.count + 1, sizeof *reports);
    size_t count = 0;
    for (size_t i = 0; i < lookup->candidates.count; i++) {
        const struct candidate *report = &lookup->candidates.at[i];
        if (entries_is_shared(report, NULL) && !report->brief_bad && !report->unused) {
            reports[count++].c = report;
        }
    }

    qsort(reports, count, sizeof *reports, by_hospital_then_age);

    const size_t known = lookup->leaf_count;
    enum status st = STATUS_OK;
    for (size_t i = 0; i < count; i++) {
        const bool is_among_newest =
            i < NEWBORN_REPORTS_MAX || strcmp(reports[i - NEWBORN_REPORTS_MAX].c->institution,
                                              reports[i].c->institution) != 0;
        if (is_among_newest && entries_leaf(lookup, reports[i].c) == NULL) {
            THEN(st, lookup_add_report(lookup, txn, reports[i].c));
        }
    }

    free(reports);
    TRY(st);

    const bool had_skipped = history_want_all(lookup);
    return had_skipped || lookup->leaf_count > known ? STATUS_NOT_YET : STATUS_OK;
}
