/* Goal: alarms are listed by test and time, with unclear ones last.
 * Method: a table of values such as "K=7 2d", which are rows with an alarm unless their words
 * say otherwise. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "node/exchange/order/alarms.h"
#include "tests/whole/phrases.h"

enum { ROWS_MAX = 4 };

static void
listed(const char *given)
{
    struct order_row ordered[ROWS_MAX], unordered[ROWS_MAX];
    struct order_values values = {.results.at = ordered, .critical.at = unordered};
    FOR_PARTS (phrase, given, ";") {
        struct order_rows *list =
            phrase_take(phrase, "unordered") ? &values.critical : &values.results;
        struct order_row *row = &list->at[list->count++];
        *row = (struct order_row){.origin = "", .unclear = phrase_take(phrase, "unclear")};
        row->alarm = row->opened = !phrase_take(phrase, "quiet");
        row->at_ms = -phrase_take_number(phrase, "d", 1);

        row->report = phrase_report(phrase);
        row->report_id = row->report->report_id;
        row->measured = row->report->items[0];
        row->item = row->measured->code;
        row->name = row->measured->name;
        row->value = row->measured->value;
    }

    alarms_list(&values);
    for (size_t i = 0; i < values.alarm_count; i++) {
        see_word(values.alarms[i]->value);
    }
    SEE(" of %zu", alarms_count_tests(&values));
    free(values.alarms);
}

static void
the_values_of_one_test_stand_together(void **state)
{
    (void)state;
    static const struct phrase_row rows[] = {
        {"an older value", "K=1; NA=2; K=3 2d unordered", "1 3 2 of 2"},
        {"two older ones", "K=1; K=2 2d; K=3 3d", "1 2 3 of 1"},
        {"a newer one", "NA=1 3d; K=2 2d; K=3 name:钾", "1 3 2 of 2"},
        {"unmapped tests", "zinc=1; copper=2; zinc=3", "1 3 2 of 2"},
        {"unclear results", "AFB=1 unclear; GRAM=2 unclear; K=3", "3 1 2 of 3"},
        {"a test has both kinds", "AFB=1 2d; K=2; AFB=3 unclear", "1 2 3 of 2"},
        {"values without a banner", "K=1; NA=2 quiet; CL=3 quiet unordered", "1 of 1"},
        {"equal numbers", "K=1; NA=1", "1 1 of 2"},
        {"body parts", "head=1 imaging; chest=1 imaging; neck=2 imaging", "1 2 of 2"},
        {"only one has an alarm", "head=1 imaging quiet; chest=1 imaging", "1 of 1"},
        {"they have two reports", "head=1 imaging; chest=1 imaging id:2", "1 1 of 2"},
    };
    assert_phrases(rows, listed);
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(the_values_of_one_test_stand_together),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
