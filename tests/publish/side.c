/* Goal: whether a repeated value says the same as the first one is judged as a laboratory
 * prints it, and not at all where it cannot be told. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "node/results/publish/assessment.h"

static void
test_flags_words_and_intervals_say_the_side(void **state)
{
    static const struct {
        const char *value, *reference, *flag;
        enum value_side side;
    } rows[] = {{"4.1", "3.5-5.3", NULL, SIDE_INSIDE},
                {"5.4", "3.5-5.3", NULL, SIDE_ABOVE},
                {"3.49", "3.5 ～ 5.3", NULL, SIDE_BELOW},
                {"5.3", "3.5--5.3", NULL, SIDE_INSIDE},
                {"0.3", "<0.5", NULL, SIDE_INSIDE},
                {"0.6", "≤0.5", NULL, SIDE_ABOVE},
                {"55", "＞60", NULL, SIDE_BELOW},
                {"-2", "-3-3", NULL, SIDE_INSIDE},
                {"4.1", "3.5-5.3", "H", SIDE_ABOVE}, /* the laboratory knows its interval */
                {"4.1", "男 3.5-5.3 女 3-5", NULL, SIDE_UNKNOWN},
                {"4.1", "", NULL, SIDE_UNKNOWN},
                {"4.1", "5.3-3.5", NULL, SIDE_UNKNOWN},
                {"阴性(-)", "阴性", NULL, SIDE_INSIDE},
                {"弱阳性", "", NULL, SIDE_OUTSIDE},
                {"右肺上叶见结节，穿刺病理示阳性淋巴结两枚", "", NULL, SIDE_UNKNOWN},
                {"", "3.5-5.3", NULL, SIDE_UNKNOWN}};
    (void)state;
    for (size_t i = 0; i < sizeof rows / sizeof *rows; i++) {
        Hr__Item item;
        char *flag[] = {(char *)(uintptr_t)rows[i].flag};
        hr__item__init(&item);
        item.value = (char *)(uintptr_t)rows[i].value;
        item.reference = (char *)(uintptr_t)rows[i].reference;
        item.flags = flag;
        item.n_flags = rows[i].flag != NULL;
        if (value_side(&item) != rows[i].side) {
            fail_msg("%s in %s: %d", rows[i].value, rows[i].reference, (int)value_side(&item));
        }
    }
}

/* A potassium of 7.3 without a flag must not look normal. */
static void
test_a_doctor_sees_what_is_outside_flag_or_not(void **state)
{
    static const struct {
        const char *code, *value, *unit, *reference, *flag;
        enum value_side side;
        bool critical;
    } rows[] = {
        {"LAB.K", "7.3", "mmol/L", "3.5-5.3", NULL, SIDE_ABOVE, true},
        {"LAB.K", "7.3", "mmol/L", "3.5-5.3", "N", SIDE_ABOVE, true},
        {"LAB.K", "７.３ ↑", "", "3.5～5.3 mmol/L", NULL, SIDE_ABOVE, true},
        {"LAB.K", "7.3", "mmol/L", "", NULL, SIDE_UNKNOWN, true},
        {"LAB.K", "5.6 mmol/L", "mmol/L", "3.5-5.3mmol/L", NULL, SIDE_ABOVE, false},
        {"LAB.K", "5.6", "mmol/L", "3.5 mmol/L - 5.5 mmol/L", NULL, SIDE_ABOVE, false},
        {"LAB.K", "3.3", "", "(3.5mmol/L～5.3mmol/L)", NULL, SIDE_BELOW, false},
        {"LAB.K", "5.6", "mmol/L", "3.5mg/L-5.3mmol/L", NULL, SIDE_UNKNOWN, false},
        {"LAB.HCT", "52", "%", "35%-45%", NULL, SIDE_ABOVE, false},
        {"LAB.WBC", "11", "×10^9/L", "4×10^9/L-10×10^9/L", NULL, SIDE_ABOVE, false},
        {"LAB.K", "<2.0", "mmol/L", "3.5-5.3", NULL, SIDE_BELOW, true},
        {"LAB.K", "4.7", "mmol/L", "3.5-5.3", NULL, SIDE_INSIDE, false},
        {"LAB.K", "4.7", "mmol/L", "3.5-5.3", "H", SIDE_ABOVE, false},
        {"LAB.K", "7.1mmol/L↑", "", "（3.5～5.3）mmol/L", NULL, SIDE_ABOVE, true},
        {"LAB.K", "7.1 mmol/L(已复查)", "", "", NULL, SIDE_UNKNOWN, true},
        {"LAB.K", "6.9危", "mmol/L", "[3.5, 5.3]", NULL, SIDE_ABOVE, true},
        {"LAB.K", "6.9", "mmol/L", "0.00-0.00", "N", SIDE_INSIDE, true},
        {"LAB.K", "4.2", "mmol/L", "0~0", NULL, SIDE_UNKNOWN, false},
        {"LAB.K", "4.2", "mmol/L", "", "（降低）", SIDE_BELOW, false},
        {"LAB.K", "4.2", "mmol/L", "3.5 to 5.3", "z", SIDE_INSIDE, false},
        {"LAB.BLAST.PCT", "0.5", "%", "0-0", NULL, SIDE_ABOVE, false},
        {"LAB.GLU", "90 mg/dL", "", "", NULL, SIDE_UNKNOWN, false},
        {"LAB.PLT", "12×10^9/L", "", "125-350", NULL, SIDE_BELOW, true},
        {"LAB.PLT", "12 10^9/L", "", "125-350", NULL, SIDE_BELOW, true},
        {"LAB.LPS", "900", "EU/mL", "", NULL, SIDE_UNKNOWN, false},
        {"LAB.TNI", "2.4", "ug/L", "<0.04", NULL, SIDE_ABOVE, true},
        {"LAB.TNI.HS", "40", "ng/L", "<26", NULL, SIDE_ABOVE, false},
        {"LAB.TNT.HS", "850", "pg/mL", "<14", NULL, SIDE_ABOVE, true},
        {"LAB.ABG.PH", "7.05", "", "7.35-7.45", NULL, SIDE_BELOW, true},
        {"LAB.ABG.PO2", "9.1", "kPa", "10.6-13.3", NULL, SIDE_BELOW, false},
        {"LAB.ABG.PO2", "38", "mmHg", "80-100", NULL, SIDE_BELOW, true},
        {"LAB.VBG.PO2", "28", "mmHg", "30-50", NULL, SIDE_BELOW, false},
        {"LAB.HGB", "13.1", "g/dL", "11.5-15", NULL, SIDE_INSIDE, false},
        {"LAB.HGB", "13.1", "", "11.5-15", NULL, SIDE_INSIDE, false},
        {"LAB.HGB", "55", "g/L", "115-150", NULL, SIDE_BELOW, true},
        {"LAB.PLT", "12", "×10^9/L", "125-350", NULL, SIDE_BELOW, true},
        {"LAB.AFP", "<0.5", "ng/mL", "0-7", NULL, SIDE_INSIDE, false},
        {"LAB.AFP", ">1000", "ng/mL", "0-7", NULL, SIDE_ABOVE, false},
        {"LAB.AFP", ">=7", "ng/mL", "0-7", NULL, SIDE_ABOVE, false},
        {"LAB.HBSAG", "阳性(+)", "", "阴性(-)", NULL, SIDE_OUTSIDE, false},
        {"LAB.HBSAG", "1+", "", "-", NULL, SIDE_OUTSIDE, false},
        {"", "+3", "", "阴性", NULL, SIDE_OUTSIDE, false},
        {"", "+1", "", "-", NULL, SIDE_OUTSIDE, false},
        {"", "+2", "mmol/L", "-3~+3", NULL, SIDE_INSIDE, false},
        {"LAB.HBSAG", "阴性", "", "阴性", NULL, SIDE_INSIDE, false},
        {"LAB.HBSAB", "阳性", "", "阳性", NULL, SIDE_UNKNOWN, false},
        {"LAB.RHD", "阳性", "", "", NULL, SIDE_UNKNOWN, false},
        {"", "右肺上叶见结节", "", "", NULL, SIDE_UNKNOWN, false},
    };
    (void)state;
    for (size_t i = 0; i < sizeof rows / sizeof *rows; i++) {
        Hr__Item item;
        char *flag[] = {(char *)(uintptr_t)rows[i].flag};
        hr__item__init(&item);
        item.code = (char *)(uintptr_t)rows[i].code;
        item.value = (char *)(uintptr_t)rows[i].value;
        item.unit = (char *)(uintptr_t)rows[i].unit;
        item.reference = (char *)(uintptr_t)rows[i].reference;
        item.flags = flag;
        item.n_flags = rows[i].flag != NULL;
        if (value_seen(&item) != rows[i].side ||
            value_critical(NULL, &(Hr__Report)HR__REPORT__INIT, &item) != rows[i].critical) {
            fail_msg("%s in %s: %d, critical %d", rows[i].value, rows[i].reference,
                     (int)value_seen(&item),
                     (int)value_critical(NULL, &(Hr__Report)HR__REPORT__INIT, &item));
        }
    }
}

static void
test_only_another_side_is_a_change(void **state)
{
    (void)state;
    assert_int_equal(value_changed(SIDE_INSIDE, SIDE_INSIDE), VALUE_SAME);
    assert_int_equal(value_changed(SIDE_ABOVE, SIDE_OUTSIDE), VALUE_SAME);
    assert_int_equal(value_changed(SIDE_ABOVE, SIDE_INSIDE), VALUE_CHANGED);
    assert_int_equal(value_changed(SIDE_ABOVE, SIDE_BELOW), VALUE_CHANGED);
    assert_int_equal(value_changed(SIDE_INSIDE, SIDE_OUTSIDE), VALUE_CHANGED);
    assert_int_equal(value_changed(SIDE_UNKNOWN, SIDE_INSIDE), VALUE_NOT_COMPARABLE);
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_flags_words_and_intervals_say_the_side),
        cmocka_unit_test(test_a_doctor_sees_what_is_outside_flag_or_not),
        cmocka_unit_test(test_only_another_side_is_a_change),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
