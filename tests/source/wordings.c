/* Goal: a source's state keeps only wordings that several patients share, and only recent ones.
 */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "node/results/source/wordings.h"

enum { WEEK_S = 7 * 86400 };
static char template[] = "未检出苛养菌";

/* Return the count of the first wording that awaits an answer, or 0. */
static json_int_t
told(json_t *source, int64_t now_s)
{
    struct profile *profile = profile_new("lis", PROFILE_TABLE);
    json_auto_t *list = wordings_unanswered(source, profile, now_s);
    profile_free(profile);
    return json_number(json_array_get(list, 0), "count");
}

static void
one_patients_text_is_not_stored(void **state)
{
    (void)state;
    json_auto_t *source = json_object();
    wordings_count(source, template, 1, 7, 100);
    wordings_count(source, template, 1, 7, 100);
    char *stored = json_dumps(source, 0);
    assert_null(strstr(stored, template));
    free(stored);
    assert_int_equal(told(source, 100), 0);

    wordings_count(source, template, 1, 8, 200);
    assert_int_equal(told(source, 200 + WEEK_S), 3);
    assert_int_equal(told(source, 201 + WEEK_S), 0);
}

static void
free_texts_displace_no_template(void **state)
{
    (void)state;
    json_auto_t *source = json_object();
    wordings_count(source, template, 1, 1, 100);
    wordings_count(source, template, 1, 2, 100);
    for (uint16_t i = 2; i < 500; i++) {
        wordings_count(source, "another", i, i, 100);
    }
    assert_int_equal(told(source, 100), 2);
    assert_int_equal(json_object_size(json_object_get(source, "wordings")), 32);
}

static void
only_an_open_result_that_would_fall_quiet_is_offered(void **state)
{
    (void)state;
    char culture[] = "LAB.BACT.CULT.BLOOD", organism[] = "未分型沙门菌";
    Hr__Report report = HR__REPORT__INIT;
    Hr__Item item = HR__ITEM__INIT;
    item.value = template;
    assert_false(wordings_needs_confirmation(&report, &item));
    item.code = culture;
    assert_true(wordings_needs_confirmation(&report, &item));

    report.held = true;
    assert_false(wordings_needs_confirmation(&report, &item));
    report.held = false;
    item.critical = true;
    assert_false(wordings_needs_confirmation(&report, &item));
    item.critical = false;
    item.value = organism;
    assert_false(wordings_needs_confirmation(&report, &item));
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(one_patients_text_is_not_stored),
        cmocka_unit_test(free_texts_displace_no_template),
        cmocka_unit_test(only_an_open_result_that_would_fall_quiet_is_offered)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
