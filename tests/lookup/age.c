/* Goal: only a result's age today, by the network's limits, excuses it in the exchange log.
 * Method: a potassium of four days ago, whose limit is seven days, is looked up on later days.
 */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "node/exchange/lookup/age.h"
#include "node/exchange/lookup/excuse.h"
#include "proto/day.h"
#include "tests/lookup/asked.h"
#include "tests/whole/rows.h"

enum { AGE_DAYS = 4 };

static int64_t
when_aged(int days)
{
    return (int64_t)FIXTURE_NOW + (int64_t)(days - AGE_DAYS) * DAY_S;
}

static void
a_later_day_of_the_lookup_adds_no_age(void **state)
{
    static const struct {
        const char *situation;
        int list_days;       /* the regulation's limit, or 0 */
        int today, asked_as; /* the result's ages */
        bool is_grey, is_excused;
    } rows[] = {{"on the limit's last day", 0, 7, 7, false, false},
                {"a day later", 0, 8, 8, true, true},
                {"as of tomorrow", 0, 7, 8, false, false},
                {"as of next quarter", 0, 7, 100, false, false},
                {"too old already today", 0, 8, 15, true, true},
                {"as of a day on which it was recent", 0, 20, 7, false, false},
                {"the list still asks for an answer", 30, 20, 20, false, true},
                {"the list's limit has ended", 30, 31, 31, true, true},
                {"it has ended before the network's", 3, 4, 4, true, true},
                {"as of a day after the list's limit", 30, 20, 31, false, true},
                {"the same for a recent result", 30, 4, 31, false, false}};
    struct asked *asked = *state;
    publish(asked, 0, "R1", "4.1");
    FOR_ROWS (rows) {
        asked->a.question.at_s = when_aged(row->asked_as);
        const struct lookup *lookup = decide(asked);
        const uint64_t now_ms = (uint64_t)when_aged(row->today) * 1000;
        if (row->list_days > 0) {
            lookup->results->decisions->decision.checks[HR_WINDOW] =
                row->asked_as <= row->list_days ? HR_TRUE : HR_FALSE;
        }

        assert_row(age_in_days(lookup, lookup->results), row->asked_as);
        assert_row(age_judge_for_log(lookup, lookup->results, now_ms).lapsed, row->is_grey);
        assert_row(excuse_covers_repeat(lookup, lookup->results, now_ms), row->is_excused);
    }
}

static void
an_old_value_behind_a_recent_one_excuses_nothing(void **state)
{
    struct asked *asked = *state;
    publish(asked, 0, "R1", "4.1");
    asked->r.report.examined_at = text_of("2026-12-20T08:00:00+08:00");
    publish(asked, 1, "R2", "4.2");
    for (int days = 7; days <= 8; days++) {
        asked->a.question.at_s = when_aged(days);
        const struct lookup *lookup = decide(asked);
        const uint64_t now_ms = (uint64_t)when_aged(days) * 1000;
        assert_int_equal(lookup->result_count, 2);
        assert_true(age_judge_for_log(lookup, &lookup->results[1], now_ms).past_limit);
        assert_int_equal(excuse_covers_repeat(lookup, &lookup->results[1], now_ms), days == 8);
    }
}

static void
only_an_offer_of_the_same_order_line_takes_the_excuse_away(void **state)
{
    static const struct {
        const char *situation, *recent_item;
        bool recent_is_history, recent_is_unjudged, old_is_offered, is_excused;
    } rows[] = {{"the recent value is on offer", "LAB.K", false, false, false, false},
                {"it is of another test", "LAB.NA", false, false, false, true},
                {"it is only history", "LAB.K", true, false, false, true},
                {"it has no verdict", "LAB.K", false, true, false, true},
                {"the old value is offered too", "LAB.K", false, false, true, true}};
    struct asked *asked = *state;
    publish(asked, 0, "R1", "4.1");
    asked->r.report.examined_at = text_of("2026-12-20T08:00:00+08:00");
    publish(asked, 1, "R2", "4.2");
    FOR_ROWS (rows) {
        const struct lookup *lookup = decide(asked);
        struct lookup_result *recent = &lookup->results[0], *old = &lookup->results[1];
        recent->asked = row->recent_item;
        recent->older = row->recent_is_history;
        recent->usability = row->recent_is_unjudged ? LOOKUP_UNJUDGED : LOOKUP_USABLE;
        old->remeasured = !row->old_is_offered;
        old->preselected = row->old_is_offered;

        const uint64_t now_ms = (uint64_t)when_aged(AGE_DAYS) * 1000;
        assert_row(excuse_covers_repeat(lookup, old, now_ms), row->is_excused);
    }
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(a_later_day_of_the_lookup_adds_no_age),
        TEST(an_old_value_behind_a_recent_one_excuses_nothing),
        TEST(only_an_offer_of_the_same_order_line_takes_the_excuse_away)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
