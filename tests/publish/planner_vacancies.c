/* Goal: a row that has never had a result is neither corrected nor withdrawn, and one that
 * replaces a result still takes it back.
 * Method: tables of published entries, a message and the resulting plan, as in plans.h. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "tests/publish/plans.h"

#define AWAITED " status:registered"
#define CANCELLED " status:cancelled"
#define FAILED "earlier-withdrawal took-nothing CL=溶血 5turn"

static void
a_first_result_is_an_added_test(void **)
{
    static const struct phrase_row rows[] = {
        {"it fills an empty cell", "K=4 CL | K=4 CL=101", "confirm 1: 4 101"},
        {"it follows a word", "K=4 CL=未做 | K=4 CL=101", "confirm 1: 4 101"},
        {"the report keeps its time", "K=4 CL | K=4 CL=101" SAME_TIME, "confirm 1: 4 101"},
        {"it is preliminary", "CL | CL=101 preliminary", "confirm 1: 101"},
        {"it comes alone", "K=4 CL" AWAITED " | CL=101", "confirm 1: 4; new: 101"},
        {"another value is corrected", "K=4 CL | K=5 CL=101", "correct 1: 5 101"},
        {"another value is withdrawn", "K=4 NA=140 CL | K=4" CANCELLED " CL=101",
         "withdraw 1; rest: 140; new: 101"},
        {"it is critical, and the row could be accepted", "K" AWAITED " | K=6.9",
         "correct 1: 6.9"},
        {"it is critical, and no order found the row", "K item: | K=6.9", "confirm 1: 6.9"},
        {"it is older than the row", "CL=未做 | CL=101" OLDER, "outdated"},
        {"a test that is repeated had a result", "CL=待复查 | CL=101", "correct 1: 101"},
    };
    assert_phrases(rows, planned);
}

static void
the_end_of_a_vacant_row_changes_nothing_else(void **)
{
    static const struct phrase_row rows[] = {
        {"it is cancelled", "K=4 CL | K=4 CL=溶血" CANCELLED, "confirm 1: 4"},
        {"it is marked as corrected", "K=4 CL | K=4 CL corrected", "confirm 1: 4"},
        {"an older message cancels it", "K=4 CL | CL" CANCELLED OLDER, "outdated"},
        {"it gets a word", "K=4 CL | K=4 CL=未做" SAME_TIME, "confirm 1: 4 未做"},
        {"it is omitted as a test is added", "K=4 CL" AWAITED " | K=4 NA=140",
         "confirm 1: 4 140 -"},
        {"it is omitted in a correction", "K=4 CL" AWAITED " | K=5", "correct 1: 5 -"},
        {"its value is not reviewed yet", "K=4 CL" AWAITED " | CL=101 unreviewed", "nothing"},
    };
    assert_phrases(rows, planned);
}

static void
a_row_that_replaces_a_result_is_not_vacant(void **)
{
    static const struct phrase_row rows[] = {
        {"a word replaces it", "K=4 CL=101 | K=4 CL=未做", "correct 1: 4 未做"},
        {"the test fails", "K=4 CL=101 | K=4 CL=溶血" CANCELLED, "withdraw 1; rest: 4"},
        {"a value follows that word", "CL=101 replaced | CL=未做 | CL=104", "correct 1: 104"},
    };
    assert_phrases(rows, planned);
}

static void
a_failed_test_stops_only_earlier_versions(void **)
{
    static const struct phrase_row rows[] = {
        {"the rerun has no time", FAILED UNDATED " | CL=101" UNDATED, "new: 101"},
        {"it has the same time", FAILED " | CL=101" SAME_TIME, "new: 101"},
        {"a value is dated earlier", FAILED " | CL=101" OLDER, "outdated"},
        {"a value has waited since before", FAILED UNDATED " | CL=101 0waited 3turn" UNDATED,
         "outdated"},
        {"a value has waited since after", FAILED UNDATED " | CL=101 0waited 7turn" UNDATED,
         "new: 101"},
        {"the failure comes again",
         FAILED UNDATED " | CL=101" UNDATED " | CL=溶血" CANCELLED UNDATED,
         "doubt 1: 101?; outdated"},
    };
    assert_phrases(rows, planned);
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_first_result_is_an_added_test),
        cmocka_unit_test(the_end_of_a_vacant_row_changes_nothing_else),
        cmocka_unit_test(a_row_that_replaces_a_result_is_not_vacant),
        cmocka_unit_test(a_failed_test_stops_only_earlier_versions),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
