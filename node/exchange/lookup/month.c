#include "node/exchange/lookup/month.h"

#include "proto/base.h"

#include "node/exchange/lookup/selection_passes.h"

bool
month_has_day(const struct lookup *lookup, int64_t day)
{
    return lookup_is_for_page(&lookup->question) &&
           lookup_day(lookup->question.at_s) - day <= LOOKUP_LISTED_DAYS;
}

static bool
is_further_draw(const struct selection *selection, const struct mention *mention)
{
    const struct candidate *candidate = selection->reports[mention->report].choice.c;
    const bool is_reliable =
        choose_is_final(candidate) && !candidate->doubted && !candidate->held;
    return mention->need == NEED_NONE && mention->sure && is_reliable &&
           month_has_day(selection->lookup, candidate->brief.day) &&
           selection->lookup->asked[mention->asked]->kind == HR_LAB;
}

void
month_select(struct selection *selection)
{
    for (size_t i = 0; i < selection->mention_count; i++) {
        const struct mention *mention = &selection->mentions[i];
        struct lookup_use *use = &selection->reports[mention->report].choice.use;
        if (is_further_draw(selection, mention) && !use->every_item &&
            !item_set_has(&use->items, mention->asked)) {
            item_set_add(&use->month, mention->asked);
        }
    }

    uint32_t added = 0;
    for (struct report *report = selection->reports;
         report < selection->reports + selection->report_count; report++) {
        struct lookup_use *use = &report->choice.use;
        if (use->rank == unselected && !item_set_is_empty(&use->month) &&
            added < MONTH_REPORTS_MAX) {
            select_with_rank(report, NEED_NONE, added++);
            use->only_displayed = true;
        }
        if (use->rank != unselected) {
            item_set_unite(&use->items, &use->month);
        }
    }
}

static bool
lacks_record(const struct lookup_leaf *leaf)
{
    return leaf->state == LOOKUP_WANTED && leaf->record == NULL;
}

static bool
is_asked_anyway(const struct lookup *lookup, const char *holder)
{
    for (const struct lookup_leaf *leaf = lookup->leaves;
         leaf < lookup->leaves + lookup->leaf_count; leaf++) {
        if (lacks_record(leaf) && !leaf->use.only_displayed &&
            strcmp(leaf->c.holder, holder) == 0) {
            return true;
        }
    }
    return false;
}

void
month_spare_holders(struct lookup *lookup)
{
    for (struct lookup_leaf *leaf = lookup->leaves; leaf < lookup->leaves + lookup->leaf_count;
         leaf++) {
        if (leaf->use.only_displayed && lacks_record(leaf) &&
            !is_asked_anyway(lookup, leaf->c.holder)) {
            leaf->state = LOOKUP_MISSING;
        }
    }
}
