/* Goal: what is due does not depend on how long the machine has run, and pauses stay in bounds.
 * Method: clocks that begin at 0 and later; failures in a row. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "proto/timer.h"

static void
it_is_due_at_once_and_then_every_so_often(void **state)
{
    static const int64_t begins[] = {0, 7, 999, 86400000};
    (void)state;
    for (size_t i = 0; i < sizeof begins / sizeof *begins; i++) {
        int64_t last_ms = 0, at = begins[i];
        assert_true(timer_every(&last_ms, at, 1000));
        assert_false(timer_every(&last_ms, at, 1000));
        assert_false(timer_every(&last_ms, at + 999, 1000));
        assert_true(timer_every(&last_ms, at + 5000, 1000));
        assert_false(timer_every(&last_ms, at + 5999, 1000)); /* nothing is made up for */
        assert_true(timer_every(&last_ms, at + 6000, 1000));
    }
}

static void
pauses_double_up_to_their_limit(void **state)
{
    static const int64_t wanted[] = {10, 20, 40, 75, 75};
    int64_t pause_ms = 0;
    (void)state;
    for (size_t i = 0; i < sizeof wanted / sizeof *wanted; i++) {
        assert_int_equal(timer_pause(&pause_ms, 10, 75), wanted[i]);
    }
    for (int i = 0; i < 100; i++) {
        assert_true(timer_pause(&pause_ms, 10, INT64_MAX) > 0);
    }
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(it_is_due_at_once_and_then_every_so_often),
        cmocka_unit_test(pauses_double_up_to_their_limit),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
