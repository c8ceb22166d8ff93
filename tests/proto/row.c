/* Goal: fields have the bytes that stored rows have, and a row that is cut is never read.
 * Method: one row by hand, and each of its beginnings. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "proto/row.h"

static const uint8_t stored[] = {'h', '1', 0, 0x81, 2, 3, 4, 5, 6, 7, 8, 0, 9, 'K'};

static void
fields_are_written_as_they_are_stored(void **state)
{
    uint8_t out[sizeof stored];
    (void)state;
    size_t n = row_put_text(out, "h1", true);
    n += row_put_number(out + n, 0x8102030405060708, 8);
    n += row_put_number(out + n, 9, 2);
    n += row_put_text(out + n, "K", false);
    assert_int_equal(n, sizeof stored);
    assert_memory_equal(out, stored, n);
}

static void
a_field_that_is_cut_or_too_long_is_not_taken(void **state)
{
    char text[3];
    uint64_t a = 0, b = 0;
    (void)state;
    for (size_t count = 0; count <= sizeof stored; count++) {
        struct view v = {stored, count};
        bool taken = row_take_text(&v, text, 2, true) && row_take_number(&v, 8, &a) &&
                     row_take_number(&v, 2, &b) && row_take_text(&v, text, 2, false);
        assert_int_equal(taken, count >= sizeof stored - 1); /* the last text may be empty */
    }
    assert_int_equal(a, 0x8102030405060708);
    assert_int_equal(b, 9);
    assert_string_equal(text, "K");
    assert_false(row_take_text(&(struct view){stored, 3}, text, 1, true));
    assert_false(row_take_text(&(struct view){stored, 3}, text, 2, false));
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(fields_are_written_as_they_are_stored),
        cmocka_unit_test(a_field_that_is_cut_or_too_long_is_not_taken),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
