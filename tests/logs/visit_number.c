/* Goal: case, width and outer blanks do not distinguish visit numbers, but all else does.
 * Method: a table of spellings. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "node/core/logs/visit_number.h"
#include "tests/whole/rows.h"

static void
a_number_is_compared_in_narrow_capitals(void **)
{
    static const struct {
        const char *situation, *stated, *folded;
    } rows[] = {
        {"small letters", "mz001", "MZ001"},
        {"wide ones, with blanks", " ｍｚ００１ ", "MZ001"},
        {"signs and zeros stay", "0-1_{2}", "0-1_{2}"},
        {"so does Chinese", "门诊1", "门诊1"},
    };
    FOR_ROWS (rows) {
        assert_row_text(visit_number_fold(row->stated).text, row->folded);
    }
}

static void
a_number_that_is_too_long_is_cut(void **)
{
    char stated[KEPT_NAME_CHARS_MAX + 2] = "";
    memset(stated, '1', sizeof stated - 1);
    assert_string_equal(visit_number_fold(stated).text, stated + 1);
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_number_is_compared_in_narrow_capitals),
        cmocka_unit_test(a_number_that_is_too_long_is_cut),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
