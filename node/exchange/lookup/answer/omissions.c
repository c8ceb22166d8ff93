#include "node/exchange/lookup/answer/omissions.h"

#include "proto/base.h"

#include "node/exchange/lookup/answer/description.h"
#include "node/exchange/lookup/answer/value_alarm.h"
#include "node/exchange/lookup/entries.h"
#include "node/exchange/lookup/inventory.h"
#include "node/exchange/lookup/selection.h"

static void
insert_critical(Hr__Answer__Lookup *a, Hr__Answer__Critical *c)
{
    if (c == NULL) {
        return;
    }

    size_t at = a->n_critical_values++;
    for (; at > 0 && description_is_more_urgent(c, a->critical_values[at - 1]); at--) {
        a->critical_values[at] = a->critical_values[at - 1];
    }
    a->critical_values[at] = c;
}

void
omissions_list_unordered(const struct values *all, Hr__Answer__Lookup *a)
{
    struct lookup *l = all->l;
    a->more_critical = (uint32_t)l->critical_unread;
    a->critical_values =
        pb_take(&l->memory, (all->count + l->leaf_count + 1) * sizeof *a->critical_values);
    a->other_abnormal = pb_take(&l->memory, (all->count + 1) * sizeof *a->other_abnormal);
    if (a->critical_values == NULL || a->other_abnormal == NULL) {
        return;
    }

    for (size_t i = 0; i < l->leaf_count; i++) {
        struct lookup_leaf *leaf = &l->leaves[i];
        bool has_values = leaf->report != NULL && leaf->report->n_items > 0;
        if (!has_values && leaf->state != LOOKUP_WITHDRAWN && choose_is_recent(l, &leaf->c) &&
            leaf->c.brief.critical) {
            insert_critical(a, description_of_report(l, &leaf->c));
        }
    }

    for (size_t i = 0; i < all->count; i++) {
        const struct value *v = &all->at[i];
        if (v->assessed.rating != RATING_ABNORMAL || value_is_told(all, v) ||
            value_is_void(v) || !value_may_show(l, v)) {
            continue;
        }
        if (choose_is_recent(l, &v->leaf->c) && value_raises_alarm(all, v)) {
            insert_critical(a, description_of_value(l, v));
        }
        Hr__Answer__Critical *c = v->of_offered_report && !value_was_measured_again(all, v)
                                      ? description_of_value(l, v)
                                      : NULL;
        if (c != NULL) {
            a->other_abnormal[a->n_other_abnormal++] = c;
        }
    }
}

void
omissions_list_unresolved(const struct values *all, Hr__Answer__Lookup *a)
{
    struct lookup *l = all->l;
    a->unresolved =
        pb_take(&l->memory, (all->count + l->leaf_count + 1) * sizeof *a->unresolved);
    for (size_t i = 0; a->unresolved != NULL && i < all->count; i++) {
        const struct value *v = &all->at[i];
        const bool is_own = strcmp(v->leaf->c.institution, l->place.institution) == 0;
        const bool matters = !is_own || v->leaf->use.related;
        if (v->assessed.critical && !value_is_told(all, v) && matters && !value_is_void(v) &&
            value_may_show(l, v) && !value_was_measured_again(all, v)) {
            a->unresolved[a->n_unresolved++] = description_of_value(l, v);
        }
    }
    for (size_t i = 0; a->unresolved != NULL && i < l->leaf_count; i++) {
        struct lookup_leaf *leaf = &l->leaves[i];
        const bool matters = leaf->use.related || !choose_is_recent(l, &leaf->c);
        if (leaf->use.critical && leaf->report == NULL && matters &&
            entries_is_shared(&leaf->c, leaf)) {
            a->unresolved[a->n_unresolved++] = description_of_report(l, &leaf->c);
        }
    }
}

/* Return whether the summary marks a critical value, or may have lacked room for the mark.
 * Only a private summary always has that room. */
static bool
summary_suggests_critical(const struct candidate *c)
{
    return c->brief.critical || (c->summary.count == 0 && choose_may_be_critical(c));
}

/* Return whether another hospital's unrestricted report may have a recent critical value that
 * the question does not ask for.  If the summary gives no hint of one, only an opened report
 * can qualify. */
static bool
may_be_omitted(struct lookup *l, struct candidate *c)
{
    const struct lookup_question *q = &l->question;
    const bool names_critical = q->all || (q->critical && lookup_has_order(q));
    if (names_critical || c->held || c->brief_bad ||
        c->brief.day + LOOKUP_CRITICAL_DAYS < lookup_day(q->at_s)) {
        return false;
    }
    const struct lookup_leaf *leaf = entries_leaf(l, c);
    const bool is_open = leaf != NULL && leaf->report != NULL;
    const bool may_lack_mark = c->brief.status == BRIEF_CORRECTED || choose_may_lack_mark(l, c);
    return (summary_suggests_critical(c) || (is_open && may_lack_mark)) &&
           l->place.is_sensitive != NULL && inventory_has(l, c);
}

/* Describe a report whose critical value the answer omits.  Return NULL if each of its critical
 * values is already shown, raises no alarm or may not be shown. */
static Hr__Answer__Critical *
describe_omitted(const struct values *all, struct candidate *c)
{
    const struct lookup_leaf *leaf = entries_leaf(all->l, c);
    const bool has_values = leaf != NULL && leaf->report != NULL && leaf->report->n_items > 0;
    bool omits = !has_values && summary_suggests_critical(c), repeated = has_values;
    for (size_t i = 0; i < all->count; i++) {
        const struct value *v = &all->at[i];
        if (v->leaf == leaf && value_raises_alarm(all, v) && !value_is_told(all, v) &&
            value_may_show(all->l, v)) {
            omits = true;
            repeated = repeated && value_was_measured_again(all, v);
        }
    }
    Hr__Answer__Critical *report = omits ? description_of_report(all->l, c) : NULL;
    if (report != NULL) {
        report->repeated = repeated;
        report->critical = has_values || c->brief.critical;
    }
    return report;
}

Hr__Answer__Critical *
omissions_most_urgent(struct lookup *l)
{
    struct values all = {0};
    Hr__Answer__Critical *worst = NULL;
    for (size_t i = 0; i < l->candidates.count; i++) {
        if (!may_be_omitted(l, &l->candidates.at[i])) {
            continue;
        }
        /* Collect the values only when needed; most patients never get here. */
        if (all.l == NULL) {
            all = values_collect(l);
        }
        Hr__Answer__Critical *found = describe_omitted(&all, &l->candidates.at[i]);
        if (found != NULL && (worst == NULL || description_is_more_urgent(found, worst))) {
            worst = found;
        }
    }
    free(all.at);
    return worst;
}
