/* Goal: fit_compare rejects a result that contradicts what its order states, and no other.
 * Method: a table of orders and results.  The clinical expectations are model-labelled. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "node/exchange/lookup/fit.h"

static struct policy_set *policy;

struct row {
    const char *asked, *order, *held, *name, *moment, *site;
    bool contradicts;
};

static void
assert_fits(const struct row *rows, size_t count)
{
    for (const struct row *row = rows; row < rows + count; row++) {
        Hr__Report report = HR__REPORT__INIT;
        Hr__Item item = HR__ITEM__INIT;
        item.code = (char *)(uintptr_t)row->held;
        item.name = (char *)(uintptr_t)row->name;
        item.moment = (char *)(uintptr_t)row->moment;
        report.body_site = (char *)(uintptr_t)row->site;

        const struct comparison got =
            fit_compare(policy, row->asked, &(struct order_subject){"", "", "", row->order},
                        (struct result){&report, &item});
        if ((got.fit == FIT_CONTRADICTS) != row->contradicts) {
            fail_msg("%s for %s %s: \"%s\"", row->name, row->asked, row->order, got.words);
        }
    }
}

static void
fasting_contradicts_a_meal(void **state)
{
    static const struct row rows[] = {
        {"LAB.GLU", "空腹血糖", "LAB.GLU", "随机血糖", "", "", true},
        {"LAB.GLU", "空腹血糖", "LAB.GLU", "非空腹血糖", "", "", true},
        {"LAB.GLU", "空腹血糖", "LAB.GLU", "空腹血糖", "2h", "", true},
        {"LAB.GLU", "空腹血糖", "LAB.GLU.PP2H", "GLU", "", "", true},
        {"LAB.GLU", "空腹血糖", "LAB.GLU", "葡萄糖", "", "", false},
        {"LAB.GLU", "空腹血糖", "LAB.GLU", "葡萄糖", "0min", "", false},
        {"LAB.GLU", "空腹血糖", "LAB.GLU", "葡萄糖", "8:00", "", false},
        {"LAB.GLU", "空腹血糖", "LAB.GLU", "空腹/随机血糖", "", "", false},
        {"LAB.GLU", "血糖(0h)", "LAB.GLU", "葡萄糖", "2h", "", true},
        {"LAB.GLU", "血糖(0h)", "LAB.GLU", "葡萄糖", "0分钟", "", false},
        {"LAB.GLU", "血糖(30分钟)", "LAB.GLU", "葡萄糖", "30分钟", "", false},
        {"LAB.INS", "FINS", "LAB.INS", "胰岛素", "60分钟", "", true},
        {"LAB.GLU", "血糖(无需空腹)", "LAB.GLU", "随机血糖", "", "", false},
        {"LAB.GLU", "血糖", "LAB.GLU.PP2H", "餐后2小时血糖", "", "", false},
        {"LAB.GLU", "随机血糖", "LAB.GLU", "空腹血糖", "", "", false},
        {"LAB.GLU.PP2H", "", "LAB.GLU", "空腹血糖", "", "", true},
        {"LAB.GLU.PP2H", "", "LAB.GLU", "葡萄糖", "空腹", "", true},
        {"LAB.GLU.PP2H", "", "LAB.GLU", "空腹血糖", "2h", "", false},
        {"LAB.GLU.PP2H", "", "LAB.GLU", "葡萄糖", "", "", false}};
    (void)state;
    assert_fits(rows, sizeof rows / sizeof *rows);
}

static void
a_specimen_or_a_bare_remark_states_a_meal(void **state)
{
    static const struct {
        const char *asked, *of_report, *specimen, *condition, *note;
        bool contradicts;
    } rows[] = {{"LAB.GLU", "血清(餐后)", "", "", "", true},
                {"LAB.GLU", "空腹血清", "餐后2小时血清", "", "", true},
                {"LAB.GLU", "服糖后2h血浆", "", "", "", true},
                {"LAB.GLU", "餐后血清", "空腹血清", "", "", false},
                {"LAB.GLU", "血清", "", "餐后2小时", "", true},
                {"LAB.GLU", "血清", "", "放置2小时", "", false},
                {"LAB.GLU", "血清", "", "", "餐后2小时", true},
                {"LAB.GLU", "血清", "", "", "餐后2小时血糖参考值<7.8", false},
                {"LAB.GLU.PP2H", "空腹血清", "", "", "", true},
                {"LAB.GLU.PP2H", "血清(餐后)", "", "", "", false}};
    (void)state;
    for (size_t i = 0; i < sizeof rows / sizeof *rows; i++) {
        Hr__Report report = HR__REPORT__INIT;
        Hr__Item item = HR__ITEM__INIT;
        item.code = (char *)(uintptr_t) "LAB.GLU";
        report.specimen = (char *)(uintptr_t)rows[i].of_report;
        item.specimen = (char *)(uintptr_t)rows[i].specimen;
        item.specimen_state = (char *)(uintptr_t)rows[i].condition;
        item.note = (char *)(uintptr_t)rows[i].note;

        const char *order = strcmp(rows[i].asked, "LAB.GLU") == 0 ? "空腹血糖" : "";
        const struct comparison got =
            fit_compare(policy, rows[i].asked, &(struct order_subject){"", "", "", order},
                        (struct result){&report, &item});
        if ((got.fit == FIT_CONTRADICTS) != rows[i].contradicts) {
            fail_msg("row %zu: \"%s\"", i, got.words);
        }
    }
}

static void
an_item_gives_a_part_no_contrast(void **state)
{
    static const char enhanced[] = "CT.CHEST.PLAIN_CE";
    static const struct row rows[] = {
        {enhanced, "", enhanced, "CT平扫,CT增强", "", "胸部,上腹部", true},
        {enhanced, "", enhanced, "CT平扫,CT增强", "", "胸部平扫,上腹部增强", true},
        {enhanced, "", enhanced, "CT平扫,CT增强", "", "胸部增强,上腹部平扫", false},
        {enhanced, "", enhanced, "CT平扫+增强", "", "胸部,上腹部", false}};
    (void)state;
    assert_fits(rows, sizeof rows / sizeof *rows);
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(fasting_contradicts_a_meal),
        cmocka_unit_test(a_specimen_or_a_bare_remark_states_a_meal),
        cmocka_unit_test(an_item_gives_a_part_no_contrast)};
    char error[256];
    if (policy_set_load_embedded(&policy, error, sizeof error) != STATUS_OK) {
        return 1;
    }
    const int failed = cmocka_run_group_tests(tests, NULL, NULL);
    policy_set_free(policy);
    return failed;
}
