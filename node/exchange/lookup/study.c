#include "node/exchange/lookup/study.h"

#include "node/results/clinical/part.h"
#include "proto/base.h"

/* An X-ray's item that names the view answers as well as the one that leaves it open, and more
 * item lists have it. */
static enum hr_answer
answer_of(const struct hr_catalog *catalog, const struct hr_item *ordered,
          const struct hr_item *held)
{
    const enum hr_answer answer = hr_catalog_answer(catalog, ordered, held);
    const bool names_view =
        answer == HR_ANSWERS_KIND && text_begins(rule_view(held->code), "DR.");
    return names_view ? HR_ANSWERS_SAME : answer;
}

bool
study_has_better(const struct policy_set *policy, const Hr__Report *report,
                 const Hr__Item *item, const struct hr_item *ordered)
{
    const struct hr_catalog *catalog = policy_set_catalog(policy);
    const size_t count = strcmp(report->kind, "imaging") == 0 ? report->n_items : 0;
    for (size_t i = 0; i < count; i++) {
        const Hr__Item *other = report->items[i];
        if (other == item || !(examination_is_part(item) || examination_is_part(other)) ||
            strcmp(other->name, item->name) != 0) {
            continue;
        }
        const struct hr_item *own = policy_set_item(policy, item->code);
        const struct hr_item *rival = policy_set_item(policy, other->code);
        const enum hr_answer answer = answer_of(catalog, ordered, own);
        const enum hr_answer rival_answer = answer_of(catalog, ordered, rival);
        const bool is_contained = hr_catalog_answer(catalog, own, rival) >= HR_ANSWERS_CONTAINS;
        if (rival_answer > answer || (rival_answer == answer && is_contained && own != rival)) {
            return true;
        }
    }
    return false;
}

bool
study_is_part(const struct policy_set *policy, const struct brief *summary,
              const struct hr_item *item)
{
    const struct hr_catalog *catalog = policy_set_catalog(policy);
    bool is = false;
    for (uint32_t i = 0; item != NULL && item->kind == HR_IMAGING && i < summary->count; i++) {
        const struct hr_item *other = hr_catalog_by_number(catalog, summary->numbers[i]);
        is |= other != item && hr_catalog_answer(catalog, item, other) >= HR_ANSWERS_CONTAINS;
    }
    return is;
}
