/* Goal: a page keeps each test's worst critical value of the last 30 days, but never one that
 * was withdrawn, corrected or put in doubt.
 * Method: a table of values such as "K=7 2d", which are critical and too high unless their
 * words say otherwise.  The expectations are model-labelled. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "node/exchange/order/past_critical.h"
#include "tests/order/pages.h"

static struct order_row
row_of(char *phrase)
{
    Hr__Answer__Result *result = page_message(&hr__answer__result__descriptor);
    result->paper = phrase_take(phrase, "paper");
    result->misfits = phrase_take(phrase, "misfits");
    result->status = text_of(phrase_take(phrase, "withdrawn") ? "withdrawn" : "final");
    Hr__Answer__Row *details = page_message(&hr__answer__row__descriptor);
    if (phrase_take(phrase, "other-test")) {
        details->fit = HR__ANSWER__ROW__FIT__other_test;
    }

    struct order_row row = {.result = result,
                            .details = details,
                            .moment = phrase_take_text(phrase, "moment:"),
                            .side = phrase_take(phrase, "low") ? SIDE_BELOW : SIDE_ABOVE,
                            .critical = !phrase_take(phrase, "harmless"),
                            .laboratory = !phrase_take(phrase, "examination"),
                            .unclear = phrase_take(phrase, "unclear"),
                            .void_value = phrase_take(phrase, "void"),
                            .in_doubt = phrase_take(phrase, "other-name")};
    if (phrase_take(phrase, "sideless")) {
        row.side = SIDE_UNKNOWN;
    }
    if (!phrase_take(phrase, "undated")) {
        row.at_ms = (FIXTURE_NOW - phrase_take_number(phrase, "d", 1) * INT64_C(86400)) * 1000;
    }

    row.measured = phrase_report(phrase)->items[0];
    row.item = row.measured->code;
    row.name = row.measured->name;
    row.value = row.measured->value;
    row.unit = row.measured->unit;
    row.reference = row.measured->reference;
    return row;
}

static void
kept(const char *given)
{
    struct order_row rows[PAGE_ROWS_MAX];
    Hr__Answer__Lookup lookup = HR__ANSWER__LOOKUP__INIT;
    lookup.at = FIXTURE_NOW;
    struct order_values values = {.lookup = &lookup, .results.at = rows};
    FOR_PARTS (phrase, given, ";") {
        rows[values.results.count++] = row_of(phrase);
    }

    for (size_t i = 0; i < values.results.count; i++) {
        if (row_is_worst_critical(&values, &rows[i])) {
            see_word((char[]){(char)('a' + i), '\0'});
        }
    }
}

static void
only_a_valid_and_recent_value_is_kept(void **)
{
    static const struct phrase_row rows[] = {
        {"it is 30 days old", "K=7 30d", "a"},
        {"it is a day older", "K=7 31d", ""},
        {"its age is unknown", "K=7 undated", ""},
        {"it is not critical", "K=5.5 harmless", ""},
        {"it is only not plainly negative", "AFB=1 unclear", ""},
        {"it is an examination's", "K=7 examination", ""},
        {"it has no value", "K", ""},
        {"somebody typed it from a paper", "K=7 paper", ""},
        {"it is void", "K=7 void", ""},
        {"it was withdrawn", "K=7 withdrawn", ""},
        {"it may be another patient's", "K=7 other-name", ""},
        {"its hospital doubts it", "K=7 doubtful", ""},
        {"it is of another test", "K=7 other-test", ""},
        {"a worse one was withdrawn", "K=7; K=8 withdrawn", "a"},
    };
    assert_phrases(rows, kept);
}

static void
each_test_keeps_its_worst_value_on_each_side(void **)
{
    static const struct phrase_row rows[] = {
        {"the highest", "K=7; K=8 2d; K=6.5 3d", "b"},
        {"the lowest", "K=2.5 low; K=2.1 low 2d", "b"},
        {"both sides", "K=7; K=2.1 low 2d", "a b"},
        {"the later of two equal ones", "K=7 3d; K=7 2d", "b"},
        {"two tests", "K=7; NA=165", "a b"},
        {"two moments of a series", "GLU=25 moment:1h; GLU=28 moment:2h", "a b"},
        {"one contradicts the order", "K=7; K=8 misfits", "a b"},
        {"two findings in words", "AFB=1+ sideless; AFB=3+ sideless 2d", "a b"},
        {"one finding twice", "AFB=阳性 sideless; AFB=阳性 sideless 2d", "a"},
        {"two units", "GLU=30 ref:3.9-6.1; GLU=450 unit:mg/dL ref:70-110 2d", "a"},
        {"two units, too low", "GLU=2 ref:3.9-6.1 low; GLU=20 unit:mg/dL ref:70-110 low 2d",
         "b"},
        {"one has no interval", "GLU=450 unit:mg/dL; GLU=25 ref:3.9-6.1 2d", "b"},
        {"the first is no number", "K=很高 ref:3.5-5.3; K=7 ref:3.5-5.3 2d", "b"},
        {"a value of zero is its limit", "K=0 ref:0-5 low 2d; K=极低 low", "b"},
        {"its interval has another unit",
         "GLU=430 unit:mg/dL ref:3.9-6.1mmol/L; GLU=25 ref:3.9-6.1 2d", "b"},
        {"a low value in words", "K=2 ref:3.5-5.3 low; K=极低 low 2d", "a"},
    };
    assert_phrases(rows, kept);
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(only_a_valid_and_recent_value_is_kept),
        cmocka_unit_test(each_test_keeps_its_worst_value_on_each_side),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
