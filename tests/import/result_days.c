/* Goal: without a collection time, a laboratory result of an earlier day keeps that day, while
 * the results of one day stay one draw.
 * Method: each row has the rows of an order with their times, such as "K=4 5d 9h", and expects
 * the day and hour of the report and of each row's collection.  Today is 15 January.  The
 * expectations are model-labelled. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "node/results/import/result_days.h"
#include "tests/whole/phrases.h"

static void
see_time(const char *time)
{
    see_word(time[0] == '\0' ? "-" : "");
    SEE("%.5s", time[0] == '\0' ? "" : time + strlen("2027-01-"));
}

/* The first part is the report, with the rows of its earlier orders. */
static void
dated(const char *given)
{
    struct draft *draft = report_alloc(phrase_memory, sizeof *draft);
    char *rows, *head = strtok_r(phrase_copy(given), "|", &rows);
    draft->substitute_time = !phrase_take(head, "collected");
    Hr__Report *report = draft->report = phrase_report(head);
    const size_t from = report->n_items;
    FOR_PARTS (phrase, rows, ";") {
        const Hr__Report *single = phrase_report(phrase);
        Hr__Item *item = report_add_item(phrase_memory, report);
        *item = *single->items[0];
        item->examined_at = single->examined_at;
    }

    result_days_take(draft, from);
    see_time(report->examined_at);
    for (size_t i = 0; i < report->n_items; i++) {
        see_time(report->items[i]->collected_at);
    }
}

static void
a_result_of_an_earlier_day_keeps_its_day(void **)
{
    static const struct phrase_row rows[] = {
        {"one day's panel", "time: | K=4 8h; NA=140 9h", "14T09 - -"},
        {"the older value comes last", "time: | K=6.9 1d; K=4 5d", "14T08 - 10T08"},
        {"it comes first", "time: | K=4 5d; K=6.9 1d", "14T08 10T08 -"},
        {"an older panel", "time: | K=4 5d 8h; NA=140 5d 9h; K=6.9", "14T08 10T09 10T09 -"},
        {"one row has no time", "time: | K=4; NA=140 time:", "14T08 - -"},
        {"no row has one", "time: | K=4 time:", "- -"},
        {"a time is unreadable", "time: | K=4 5d; NA=140 time:soon", "10T08 - -"},
        {"an examination", "time: imaging | CT.HEAD 5d; CT.CHEST", "14T08 - -"},
        {"a culture", "time: title:血培养 | germ=a 5d; germ=b", "14T08 - -"},
        {"a susceptibility tells of one",
         "time: | germ=a 5d; 青霉素=S organism:a flag:S; note=b", "14T08 - - -"},
    };
    assert_phrases(rows, dated);
}

static void
a_later_order_moves_only_a_substitute_time(void **)
{
    static const struct phrase_row rows[] = {
        {"the collection is stated", "collected K=4 5d | NA=140", "10T08 - -"},
        {"it is not", "K=4 5d | NA=140", "14T08 10T08 -"},
        {"a row has its own day", "K=4 drawn:2027-01-02T07:00:00+08:00 5d | NA=140",
         "14T08 02T07 -"},
        {"the order is of the same day", "K=4 | NA=140 9h", "14T08 - -"},
        {"it is of an earlier one", "K=4 | NA=140 5d", "14T08 - 10T08"},
        {"it has no time", "K=4 | NA=140 time:", "14T08 - -"},
    };
    assert_phrases(rows, dated);
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_result_of_an_earlier_day_keeps_its_day),
        cmocka_unit_test(a_later_order_moves_only_a_substitute_time),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
