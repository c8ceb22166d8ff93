#include "node/exchange/lookup/age.h"

#include "node/results/clinical/limits.h"
#include "proto/day.h"

int64_t
age_in_days(const struct lookup *lookup, const struct lookup_result *result)
{
    int64_t zone_ms = INT64_C(8) * 3600 * 1000;
    int64_t decided = (lookup->question.at_s * 1000 + zone_ms) / DAY_MS;
    int64_t examined = result->examined_ms + zone_ms;
    examined = (examined - (examined % DAY_MS + DAY_MS) % DAY_MS) / DAY_MS;
    return examined > decided ? 0 : decided - examined;
}

static bool
rules_limit_age(const struct lookup_result *result)
{
    for (size_t i = 0; i < result->decision_count; i++) {
        const struct hr_decision *decision = &result->decisions[i].decision;
        bool within = decision->checks[HR_WINDOW] == HR_TRUE,
             over = decision->checks[HR_WINDOW] == HR_FALSE;
        if (lookup_strongest(result) >= HR_SHOULD ? within && decision->shown >= HR_SHOULD
                                                  : within || over) {
            return true;
        }
    }
    return false;
}

/* Return whether the age check (HR_WINDOW) of any applicable regulation gave `answer`. */
static bool
any_window_is(const struct lookup_result *result, enum hr_value answer)
{
    for (size_t i = 0; i < result->decision_count; i++) {
        const struct hr_decision *decision = &result->decisions[i].decision;
        if (decision->verdict != HR_NO_RULE && decision->checks[HR_WINDOW] == answer) {
            return true;
        }
    }
    return false;
}

/* Judge the result as of `days_ahead` days before the day of the look-up. */
static struct age
judge(const struct lookup *lookup, const struct lookup_result *result,
      const struct preselect_days *configured, int64_t days_ahead)
{
    static const struct preselect_days unconfigured;
    if (lookup->question.all && result->decision_count == 0) {
        return (struct age){0};
    }

    const uint32_t of_item =
        preselect_limit(configured == NULL ? &unconfigured : configured,
                        policy_set_item(lookup->place.policy, result->code),
                        result->assessed.days, rules_limit_age(result));
    const uint32_t limit =
        clinical_days_at_age(of_item, lookup->leaves[result->leaf].report, result->item);
    const int64_t days = age_in_days(lookup, result) - days_ahead;
    const bool past_regulation = any_window_is(result, HR_FALSE);

    /* A regulation's limit that has ended by the day of the look-up may run on an earlier day.
     */
    const bool may_be_within = any_window_is(result, HR_TRUE) ||
                               any_window_is(result, HR_UNKNOWN) ||
                               (past_regulation && days_ahead > 0);
    struct age age = {.limit_days = limit, .past_limit = limit > 0 && days > limit};
    age.grey = days > AGE_GREY_DAYS && days > limit && !may_be_within;
    age.lapsed = age.grey || (!may_be_within && (age.past_limit || past_regulation));
    return age;
}

struct age
age_judge(const struct lookup *lookup, const struct lookup_result *result,
          const struct preselect_days *configured)
{
    return judge(lookup, result, configured, 0);
}

struct age
age_judge_for_log(const struct lookup *lookup, const struct lookup_result *result,
                  uint64_t now_ms)
{
    const int64_t days_ahead =
        lookup_day(lookup->question.at_s) - lookup_day((int64_t)(now_ms / 1000));
    return judge(lookup, result, NULL, days_ahead > 0 ? days_ahead : 0);
}
