/* Goal: case, width and outer blanks do not distinguish staff numbers, but all else does.
 * Method: a table of pairs. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "node/core/tokens/staff_number.h"
#include "tests/whole/rows.h"

static void
two_spellings_of_one_number_are_one_person(void **)
{
    static const struct {
        const char *situation, *one, *other;
        bool is_same;
    } rows[] = {
        {"the same text", "D100", "D100", true},
        {"another case", "D100", "d100", true},
        {"another width, with blanks", "D100", " ｄ１００ ", true},
        {"another digit", "D100", "D101", false},
        {"a further zero", "D100", "D0100", false},
        {"two names", "王一", "王二", false},
    };
    FOR_ROWS (rows) {
        assert_row(staff_is_same(row->one, row->other), row->is_same);
    }
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(two_spellings_of_one_number_are_one_person),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
