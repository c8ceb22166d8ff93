/* Goal: a result counts as changed by anything that a physician relies on, and by nothing else.
 */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "node/results/publish/fingerprint.h"

#define TEXT(s) (text_lend(s))

static void
test_only_zeros_that_end_decimals_make_no_difference(void **state)
{
    static const struct {
        const char *a, *b;
        bool same;
    } rows[] = {{"4.10", "4.1", true},   {"140.0", "140", true}, {"3.50-5.30", "3.5-5.3", true},
                {"<0.50", "<0.5", true}, {"140", "14", false},   {"4.01", "4.1", false},
                {"10.0", "1", false},    {"<0.5", "0.5", false}, {"4.1", "4.1 g", false},
                {"", "0.0", false},      {"100", "1.00", false}};
    (void)state;
    for (size_t i = 0; i < sizeof rows / sizeof *rows; i++) {
        assert_int_equal(fingerprint_same_text(rows[i].a, rows[i].b), rows[i].same);
        assert_int_equal(fingerprint_same_text(rows[i].b, rows[i].a), rows[i].same);
    }
}

static void
test_each_field_counts_or_does_not(void **state)
{
    Hr__Patient patient = HR__PATIENT__INIT;
    Hr__Report report = HR__REPORT__INIT;
    Hr__Item item = HR__ITEM__INIT;
    char *flag = TEXT("N");
    const struct result r = {&report, &item};
    const struct {
        char **field;
        const char *text;
        bool same;
    } rows[] = {{&item.value, "4.1", true},
                {&item.status, "corrected", true},
                {&report.reported_at, "2026-03-02T10:00:00+08:00", true},
                {&report.note, "钠已复查", true},
                {&report.examined_at, "2026-03-01T00:05:00Z", true},
                {&report.examined_at, "2026-03-01T09:05:00+08:00", false},
                {&item.value, "4.11", false},
                {&item.unit, "mg/dL", false},
                {&flag, "H", false},
                {&item.reference, "3.5-5.0", false},
                {&item.specimen_state, "溶血", false},
                {&item.note, "溶血", false},
                {&report.specimen, "尿", false},
                {&report.impression, "结节", false},
                {&patient.birth_date, "1950-01-02", false}};
    (void)state;
    report.patient = &patient;
    report.examined_at = TEXT("2026-03-01T08:05:00+08:00");
    item.value = TEXT("4.10");
    item.flags = &flag;
    item.n_flags = 1;
    const struct fingerprint before = fingerprint_of(&r);
    for (size_t i = 0; i < sizeof rows / sizeof *rows; i++) {
        char *was = *rows[i].field;
        *rows[i].field = TEXT(rows[i].text);
        const struct fingerprint now = fingerprint_of(&r);
        if (fingerprint_equal(&before, &now) != rows[i].same) {
            fail_msg("row %zu: %s", i, rows[i].text);
        }
        *rows[i].field = was;
    }
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_only_zeros_that_end_decimals_make_no_difference),
        cmocka_unit_test(test_each_field_counts_or_does_not)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
