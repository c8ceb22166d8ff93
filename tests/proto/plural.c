/* Goal: a count of 1 gets a singular noun and verb, and nothing else in a message changes. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "proto/plural.h"

static char text[200];

#define SAYS(wanted, ...)                                                                      \
    (plural_snprintf(text, sizeof text, __VA_ARGS__), assert_string_equal(text, wanted))

static void
test_only_a_count_of_one_is_singular(void **state)
{
    (void)state;
    SAYS("limit of 1 day", "limit of %u days", 1U);
    SAYS("0 days, 11 days, 1 entry.", "%d days, %d days, %zu entries.", 0, 11, (size_t)1);
    SAYS("1 of 2 witnesses, 1 witness", "%d of %d witnesses, %lld witnesses", 1, 2, 1LL);
    SAYS("4294967297 rows", "%lld rows", 4294967297LL);
    SAYS("1 more report is here", "%d more reports are here", 1);
    SAYS("1 report that waits", "%d reports that wait", 1);
    SAYS("a 2.5 % x 1 file", "%.*s %.1f %% %c %d files", 1, "ab", 2.5, 'x', 1);
}

static void
test_arguments_and_other_words_stay(void **state)
{
    (void)state;
    SAYS("1 days: 1 days", "%s: %d %s", "1 days", 1, "days");
    SAYS("version 1 expires", "version %d expires", 1);
    SAYS("1 days_max 1 day 1 ", "%d days_max %d day %d ", 1, 1, 1);
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_only_a_count_of_one_is_singular),
        cmocka_unit_test(test_arguments_and_other_words_stay),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
