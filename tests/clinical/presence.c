/* Goal: a row has no result only if it plainly says so, and a test that is repeated has one.
 * Method: tables of cells and reports.  The expectations are model-labelled. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "node/results/clinical/presence.h"
#include "tests/whole/phrases.h"

static void
expect_cells(const char *cells, bool is_result)
{
    phrase_begin();
    const Hr__Report *report = phrase_report("K");
    FOR_PARTS (cell, cells, "|") {
        report->items[0]->value = cell;
        if (presence_has_result(report, report->items[0]) != is_result) {
            fail_msg("%s is judged wrongly", cell);
        }
    }
    assert_true(phrase_end(cells, ""));
}

static void
only_known_words_are_no_result(void **)
{
    expect_cells(
        " |***|/|未做|检测中|结果待查|pending|溶血|标本量不足|漏检|拒检|标本溶血，待复查",
        false);
    expect_cells(
        "0|-|阴性|偶见|见备注|待确证|待复检|阳性，分型待定|异常细胞待查|大肠埃希菌，药敏进行中",
        true);
}

static void
a_test_that_is_repeated_has_been_measured(void **)
{
    static const char *const cells[] = {"待复检", "待复查", "复查中",
                                        "复检中", "复查",   "需复查"};
    for (size_t i = 0; i < sizeof cells / sizeof *cells; i++) {
        assert_int_equal(said_value(text_view(cells[i]), true), SAID_VALUE);
    }
    assert_int_equal(said_value(text_view("请重新抽血，待复查"), true), SAID_NOT_YET);
}

static void
first_row(const char *given)
{
    const Hr__Report *report = phrase_report(given);
    if (presence_has_result(report, report->items[0])) {
        see_word("result");
    } else {
        see_word(presence_is_blank(report, report->items[0]) ? "blank" : "none");
    }
}

static void
a_row_may_have_its_result_in_its_report(void **)
{
    static const struct phrase_row rows[] = {
        {"a number", "K=4.1", "result"},
        {"an empty cell", "K NA=140", "blank"},
        {"a word", "K=未做", "none"},
        {"a drug's rating", "青霉素= flag:R", "result"},
        {"a conclusion beside other values", "K NA=140 impression:低钠", "none"},
        {"a report that is only text", "骨髓象= impression:增生活跃", "result"},
        {"a text that only announces", "骨髓象= impression:待报告", "none"},
        {"an examination", "CT.HEAD.PLAIN imaging impression:未见异常", "result"},
        {"one without a text", "CT.HEAD.PLAIN imaging", "blank"},
    };
    assert_phrases(rows, first_row);
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(only_known_words_are_no_result),
        cmocka_unit_test(a_test_that_is_repeated_has_been_measured),
        cmocka_unit_test(a_row_may_have_its_result_in_its_report),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
