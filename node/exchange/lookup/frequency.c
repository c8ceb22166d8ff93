#include "node/exchange/lookup/frequency.h"

#include "node/exchange/lookup/selection.h"

enum { PERIOD_DAYS = 30, FREQUENT_DAYS = 3 };

/* Return a bit for the age of a day, or 0 if the day is outside the period. */
static uint32_t
bit_of_day(const struct lookup *lookup, int64_t day)
{
    const int64_t age = lookup_day(lookup->question.at_s) - day;
    return age >= 0 && age <= PERIOD_DAYS ? UINT32_C(1) << age : 0;
}

static void
add_summary(struct lookup *lookup, const struct candidate *candidate,
            uint32_t days[LOOKUP_ITEMS_MAX])
{
    if (candidate->state != CANDIDATE_LIVE || !candidate_has_summary(candidate) ||
        candidate->brief.status == BRIEF_CANCELLED ||
        bit_of_day(lookup, candidate->brief.day) == 0) {
        return;
    }
    enum hr_answer named[LOOKUP_ITEMS_MAX];
    choose_named(lookup, candidate, named);
    for (size_t i = 0; i < lookup->question.item_count; i++) {
        days[i] |=
            named[i] >= HR_ANSWERS_CONTAINS ? bit_of_day(lookup, candidate->brief.day) : 0;
    }
}

struct item_set
frequency_find(struct lookup *lookup)
{
    uint32_t days[LOOKUP_ITEMS_MAX] = {0};
    for (size_t i = 0; lookup->question.item_count > 0 && i < lookup->candidates.count; i++) {
        add_summary(lookup, &lookup->candidates.at[i], days);
    }

    /* A restricted report has no summary, and a long report's summary omits tests. */
    for (size_t i = 0; i < lookup->result_count; i++) {
        const struct lookup_result *result = &lookup->results[i];
        if (result->item != NULL && result->ordered < lookup->question.item_count &&
            result->answer >= HR_ANSWERS_CONTAINS &&
            strcmp(result->item->status, "cancelled") != 0) {
            days[result->ordered] |= bit_of_day(lookup, lookup_day(result->examined_ms / 1000));
        }
    }

    struct item_set frequent = {{0}};
    for (size_t i = 0; i < lookup->question.item_count; i++) {
        if (__builtin_popcount(days[i]) >= FREQUENT_DAYS) {
            item_set_add(&frequent, i);
        }
    }
    return frequent;
}
