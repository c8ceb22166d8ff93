#include "node/exchange/lookup/summaries.h"

#include "proto/base.h"
#include "proto/day.h"

#include "node/results/clinical/limits.h"

/* Find for each ordered item the highest number in the catalog that answers it. */
static void
find_highest_item_numbers(struct lookup *lookup)
{
    const struct hr_catalog *catalog = policy_set_catalog(lookup->place.policy);
    for (size_t i = 0; i < hr_catalog_count(catalog); i++) {
        const struct hr_item *item = hr_catalog_at(catalog, i);
        const struct answered *answered = choose_answered(lookup, item);
        for (size_t k = 0; k < answered->count; k++) {
            uint32_t *highest = &lookup->highest[answered->at[k].asked];
            *highest = item->number > *highest ? item->number : *highest;
        }
    }
    lookup->has_highest = true;
}

void
find_items_beyond_summary(struct lookup *lookup, const struct brief *brief,
                          bool hidden[LOOKUP_ITEMS_MAX])
{
    uint32_t last = brief->count == 0 ? 0 : brief->numbers[brief->count - 1];
    if (brief->more && !lookup->has_highest) {
        find_highest_item_numbers(lookup);
    }
    for (size_t i = 0; i < lookup->question.item_count; i++) {
        hidden[i] = brief->more && lookup->highest[i] > last;
    }
}

const struct answered *
answered_by_number(struct lookup *lookup, uint32_t number)
{
    return choose_answered(
        lookup, hr_catalog_by_number(policy_set_catalog(lookup->place.policy), number));
}

void
choose_named(struct lookup *lookup, const struct candidate *candidate,
             enum hr_answer named[LOOKUP_ITEMS_MAX])
{
    bool hidden[LOOKUP_ITEMS_MAX];
    find_items_beyond_summary(lookup, &candidate->brief, hidden);
    for (size_t i = 0; i < lookup->question.item_count; i++) {
        named[i] = hidden[i] ? HR_ANSWERS_PERHAPS : HR_ANSWERS_NOT;
    }
    for (uint32_t i = 0; i < candidate->brief.count; i++) {
        const struct answered *answered =
            answered_by_number(lookup, candidate->brief.numbers[i]);
        for (size_t k = 0; k < answered->count; k++) {
            enum hr_answer *best = &named[answered->at[k].asked];
            *best = answered->at[k].answer > *best ? answered->at[k].answer : *best;
        }
    }
}

bool
choose_is_whole(const struct lookup *lookup, const struct candidate *candidate)
{
    const struct lookup_question *question = &lookup->question;
    return question->whole_origin != NULL && candidate->leaf == question->whole_leaf &&
           strcmp(candidate->origin, question->whole_origin) == 0;
}

bool
choose_is_recent(const struct lookup *lookup, const struct candidate *candidate)
{
    int64_t today = lookup_day(lookup->question.at_s);
    return lookup->question.critical && lookup_has_order(&lookup->question) &&
           candidate->state == CANDIDATE_LIVE && candidate_has_summary(candidate) &&
           candidate->brief.day + LOOKUP_CRITICAL_DAYS >= today;
}

bool
choose_is_final(const struct candidate *candidate)
{
    return candidate->state == CANDIDATE_LIVE && candidate_has_summary(candidate) &&
           !candidate->disputed && !candidate->newer &&
           (candidate->brief.status == BRIEF_FINAL ||
            candidate->brief.status == BRIEF_CORRECTED);
}

const char *
choose_code_of(const struct lookup *lookup, uint32_t number, char out[CODE_CHARS_MAX + 1])
{
    const struct hr_item *item =
        hr_catalog_by_number(policy_set_catalog(lookup->place.policy), number);
    if (item == NULL) {
        return "";
    }
    snprintf(out, CODE_CHARS_MAX + 1, "%.*s", (int)item->code.size, item->code.bytes);
    return out;
}

bool
choose_may_be_critical(const struct candidate *candidate)
{
    return candidate->brief.critical ||
           (candidate->brief.status == BRIEF_CORRECTED && !candidate->correct);
}

bool
choose_may_lack_mark(const struct lookup *lookup, const struct candidate *candidate)
{
    enum { SPREADING_DAYS = 7 };
    const struct clinical_table table = {charter_clinical_rows(lookup->place.charter)};
    const struct brief *brief = &candidate->brief;
    char code[CODE_CHARS_MAX + 1];
    if (table.rows.count == 0 || brief->critical) {
        return false;
    }

    int64_t issued_day =
        charter_document(lookup->place.charter, CHARTER_POLICY)->header.issued_at_s / DAY_S;
    if (brief->day > issued_day + SPREADING_DAYS) {
        return false;
    }

    bool affected = brief->more;
    for (uint32_t i = 0; !affected && i < brief->count; i++) {
        affected =
            clinical_has_own_limits(&table, choose_code_of(lookup, brief->numbers[i], code));
    }
    return affected;
}

bool
choose_share_item(const struct candidate *a, const struct candidate *b)
{
    for (uint32_t i = 0; i < a->brief.count; i++) {
        if (candidate_may_hold(b, a->brief.numbers[i])) {
            return true;
        }
    }
    return false;
}
