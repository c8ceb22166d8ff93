/* Goal: each row of a new table is paired with the closest result of its test and sample, and a
 * test from another sample makes the table another report.
 * Method: a table of old and new rows, with the slots that the new ones get.  The expectations
 * are model-labelled. */
#include "tests/import/fixture.h"

#include "node/results/worklist/pairing.h"
#include "tests/whole/quoted_json.h"
#include "tests/whole/rows.h"

#define K(value) "{'test':'K','value':'" value "'}"
#define DRAWN(facts) "{'test':'K','sample':{" facts "}}"
#define CODED(test, code) "{'test':'" test "','local_code':'" code "'}"

static void
a_row_finds_the_closest_result_of_its_test(void **)
{
    static const struct {
        const char *situation, *old, *new;
        const char *slots; /* NULL: the table is another report */
        bool at_any_time;
    } rows[] = {
        {"two values change places", K("4") "," K("5"), K("5") "," K("4"), .slots = "[1,0]"},
        {"a second value is new", K("4"), K("4") "," K("5"), .slots = "[0,-1]"},
        {"only the codes agree", CODED("K", "1"), CODED("钾", "1"), .slots = "[0]"},
        {"only the names do", CODED("K", "1"), CODED("K", "2"), .slots = "[-1]"},
        {"only the old row has a code", CODED("K", "1"), K("4"), .slots = "[0]"},
        {"only the new one has", K("4"), CODED("K", "1"), .slots = "[0]"},
        {"they have nothing but two items", "{'item':'LAB.K'}", "{'item':'LAB.NA'}",
         .slots = "[-1]"},
        {"a slot is empty", "{}", "{'value':'4'}", .slots = "[-1]"},
        {"a new row is", "{'value':'4'}", "{}", .slots = "[-1]"},
        {"another draw", DRAWN("'time':'T1'"), DRAWN("'time':'T2'"), .slots = NULL},
        {"the times are wrong", DRAWN("'time':'T1'"), DRAWN("'time':'T2'"), "[0]", true},
        {"the specimen differs too", DRAWN("'specimen':'a'"), DRAWN("'specimen':'b'"), NULL,
         true},
        {"a further draw joins the first", DRAWN("'time':'T1'"),
         DRAWN("'time':'T1'") "," DRAWN("'time':'T2'"), .slots = "[0,-1]"},
        {"a second organism", DRAWN("'organism':'a'"), DRAWN("'organism':'b'"),
         .slots = "[-1]"},
    };
    FOR_ROWS (rows) {
        json_auto_t *text = json_sprintf("[[%s],[%s],%s]", row->old, row->new,
                                         row->slots == NULL ? "null" : row->slots);
        json_auto_t *lists = quoted_json(json_string_value(text));
        json_auto_t *slots =
            pairing_make(json_array_get(lists, 0), json_array_get(lists, 1), row->at_any_time);
        assert_row(json_equal(slots == NULL ? json_null() : slots, json_array_get(lists, 2)),
                   true);
    }
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_row_finds_the_closest_result_of_its_test),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
