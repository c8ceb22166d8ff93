#include "node/exchange/lookup/answer/value.h"

#include "proto/base.h"

#include "node/exchange/lookup/answer/alerts.h"
#include "node/exchange/lookup/recheck_kind.h"
#include "node/exchange/lookup/rows.h"
#include "node/exchange/lookup/selection.h"
#include "node/results/rules/facts.h"
#include "proto/list.h"

const char *
value_item_name(const Hr__Item *item)
{
    if (item->name[0] != '\0') {
        return item->name;
    }
    return item->code[0] != '\0' ? item->code : item->local_code;
}

const char *
value_shown_name(struct lookup *l, const Hr__Item *item)
{
    if (item->name[0] == '\0' && item->code[0] != '\0') {
        return alerts_item_name(l->place.policy, item->code, &l->memory);
    }
    return value_item_name(item);
}

const char *
value_status(const struct value *v)
{
    const char *status = decision_status(v->leaf->report, v->item);
    return status != NULL ? status : v->item->status;
}

bool
value_is_void(const struct value *v)
{
    return v->superseded ||
           text_is_any(text_view(value_status(v)), "cancelled|entered-in-error");
}

bool
leaves_share_report(const struct lookup_leaf *a, const struct lookup_leaf *b)
{
    return a == b || (a->report->report_id[0] != '\0' &&
                      strcmp(a->report->report_id, b->report->report_id) == 0 &&
                      strcmp(a->report->examined_at, b->report->examined_at) == 0 &&
                      strcmp(a->c.institution, b->c.institution) == 0);
}

bool
value_may_show(const struct lookup *l, const struct value *v)
{
    if (v->has_row) {
        return true;
    }
    if (v->leaf->c.held) { /* A restricted report shows only the items that were ordered. */
        return false;
    }
    bool shows_impression = v->item->value[0] == '\0';
    return l->place.is_sensitive != NULL && rows_may_show(l, v->leaf, v->item) &&
           (!shows_impression || rows_may_show(l, v->leaf, NULL));
}

static bool
is_offered(const struct lookup *l, const struct lookup_leaf *leaf)
{
    for (size_t i = 0; !l->question.all && i < l->result_count; i++) {
        const struct lookup_result *r = &l->results[i];
        if (r->item != NULL && !r->older && leaves_share_report(&l->leaves[r->leaf], leaf)) {
            return true;
        }
    }
    return false;
}

/* The values from index `first` on belong to the report `leaf`.  For each that is also a result
 * of the look-up, copy that result's assessment, time and superseded state. */
static void
copy_from_results(struct values *all, size_t first, size_t leaf)
{
    for (size_t i = 0; first < all->count && i < all->l->result_count; i++) {
        const struct lookup_result *r = &all->l->results[i];
        for (size_t k = first; r->leaf == leaf && k < all->count; k++) {
            struct value *v = &all->at[k];
            if (v->item == r->item) {
                v->has_row = true;
                v->assessed = r->assessed;
                v->examined_ms = r->examined_ms;
                v->superseded = r->place == TOGETHER_EARLIER;
            }
        }
    }
}

static bool
shares_day_with_result(const struct lookup *l, const struct lookup_leaf *leaf)
{
    for (size_t i = 0; l->question.critical && i < l->result_count; i++) {
        const struct lookup_result *r = &l->results[i];
        if (!r->older && l->leaves[r->leaf].c.brief.day == leaf->c.brief.day) {
            return true;
        }
    }
    return false;
}

/* Collect the recent values of the opened reports, and all values of offered reports; skip
 * paper reports.  With question.critical, also collect reports that have unmapped results or
 * share an offered result's day, because they may supersede that result although no summary
 * shows it. */
static void
append_relevant_values(struct values *all)
{
    struct lookup *l = all->l;
    all->since_day = lookup_day(l->question.at_s) - LOOKUP_CRITICAL_DAYS;
    for (size_t i = 0; i < l->leaf_count; i++) {
        const struct lookup_use *use = &l->leaves[i].use;
        if ((use->critical || use->related) && l->leaves[i].c.brief.day < all->since_day) {
            all->since_day = l->leaves[i].c.brief.day;
        }
    }

    for (size_t i = 0; i < l->leaf_count; i++) {
        struct lookup_leaf *leaf = &l->leaves[i];
        if (leaf->report == NULL || leaf->paper) {
            continue;
        }
        size_t first = all->count;
        bool offered = is_offered(l, leaf),
             any_age = offered || (l->question.critical && leaf->c.brief.unmapped) ||
                       shares_day_with_result(l, leaf);
        for (size_t k = 0; k < leaf->report->n_items; k++) {
            struct value v = {
                .leaf = leaf, .item = leaf->report->items[k], .of_offered_report = offered};
            v.examined_ms = rows_collected_ms(leaf, v.item);
            if (!any_age && lookup_day(v.examined_ms / 1000) < all->since_day) {
                continue;
            }
            list_grow(&all->at, &all->room, all->count + 1, sizeof v);
            all->at[all->count++] = v;
        }
        copy_from_results(all, first, i);
    }
}

bool
value_counts_as_recheck(const struct lookup *l, const struct value *v)
{
    return !v->superseded && recheck_counts(l, v->leaf, v->item, &v->assessed, v->examined_ms);
}

struct values
values_collect(struct lookup *l)
{
    struct values all = {.l = l};
    append_relevant_values(&all);
    for (size_t i = 0; i < all.count; i++) {
        struct value *v = &all.at[i];
        if (!v->has_row) {
            v->assessed = rows_assess(l, v->leaf, v->item);
        }
        v->is_recheck = value_counts_as_recheck(l, v);
    }
    return all;
}
