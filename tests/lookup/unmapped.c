/* Goal: a remembered reading of a name never stands in for that of another result.
 * Method: reports that differ in one text each are compared with one order, in turn and twice.
 */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include <cmocka.h>

#include "node/core/home/embedded.h"
#include "node/exchange/lookup/daemon/unmapped.h"
#include "node/results/import/codes/memo.h"

static struct ordered_book *book;

static bool
could_be_left_knee(const char *kind, const char *name, const char *site, const char *side,
                   const char *method)
{
    Hr__Report report = HR__REPORT__INIT;
    Hr__Item item = HR__ITEM__INIT;
    report.kind = text_lend(kind);
    report.body_site = text_lend(site);
    report.side = text_lend(side);
    item.name = text_lend(name);
    item.method = text_lend(method);
    return unmapped_could_be(book, &report, &item, "MR.KNEE.L.PLAIN");
}

static void
test_each_text_of_a_report_counts(void **state)
{
    (void)state;
    char padded[MEMO_KEY_BYTES_MAX + 1];
    snprintf(padded, sizeof padded, "%-*s", MEMO_KEY_BYTES_MAX, "平扫");
    for (size_t i = 0; i < 4; i++) {
        const char *name = i < 2 ? "平扫" : padded;
        assert_true(could_be_left_knee("imaging", name, "膝关节", "左", "MR"));
        assert_false(could_be_left_knee("imaging", name, "膝关节", "左", "CT"));
        assert_false(could_be_left_knee("imaging", name, "膝关节", "右", "MR"));
        assert_false(could_be_left_knee("imaging", name, "肩关节", "左", "MR"));
    }
}

static void
test_an_examination_filed_as_a_laboratory_result_is_found(void **state)
{
    (void)state;
    assert_true(could_be_left_knee("laboratory", "左膝关节磁共振", "", "", ""));
    assert_false(could_be_left_knee("laboratory", "某某因子", "", "", ""));
}

struct printed {
    const char *name, *value, *unit, *specimen, *title;
};

static bool
could_be_test(const char *code, struct printed p)
{
    Hr__Report report = HR__REPORT__INIT;
    Hr__Item item = HR__ITEM__INIT;
    report.kind = text_lend("laboratory");
    report.specimen = text_lend(p.specimen);
    report.service = text_lend(p.title);
    item.name = text_lend(p.name);
    item.value = text_lend(p.value);
    item.unit = text_lend(p.unit);
    return unmapped_could_be(book, &report, &item, code);
}

static void
test_each_text_of_a_laboratory_result_counts(void **state)
{
    static const struct {
        const char *code;
        struct printed printed;
        bool could_be;
    } cases[] = {{"LAB.K", {"钾", "4.1", "mmol/L", "血清", ""}, true},
                 {"LAB.K", {"钠", "4.1", "mmol/L", "血清", ""}, false},
                 {"LAB.K", {"钾", "4.1", "mmol/L", "尿液", ""}, false},
                 {"LAB.PROCALCITONIN", {"PCT", "0.2", "ng/mL", "", ""}, true},
                 {"LAB.PROCALCITONIN", {"PCT", "0.2", "%", "", ""}, false},
                 {"LAB.WBC", {"白细胞", "5", "", "", "血常规"}, true},
                 {"LAB.WBC", {"白细胞", "5", "", "", "尿常规"}, false},
                 {"LAB.K", {"结果", "4.1", "", "", "电解质"}, true},
                 {"LAB.K", {"结果", "4.1", "", "", "肝功能"}, false}};
    const size_t count = sizeof cases / sizeof *cases;
    (void)state;
    for (size_t i = 0; i < 2 * count; i++) {
        const size_t at = i % count;
        if (could_be_test(cases[at].code, cases[at].printed) != cases[at].could_be) {
            fail_msg("case %zu", i);
        }
    }
}

static void
test_the_memo_is_bounded(void **state)
{
    (void)state;
    for (unsigned i = 0; i < MEMO_READINGS_MAX + 2; i++) {
        char value[16];
        snprintf(value, sizeof value, "4.%u", i);
        assert_true(could_be_test("LAB.K", (struct printed){"钾", value, "mmol/L", "", ""}));
        assert_in_range(json_object_size(codemap_memo(ordered_map(book))), 1,
                        MEMO_READINGS_MAX);
    }
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_each_text_of_a_report_counts),
        cmocka_unit_test(test_each_text_of_a_laboratory_result_counts),
        cmocka_unit_test(test_the_memo_is_bounded),
        cmocka_unit_test(test_an_examination_filed_as_a_laboratory_result_is_found)};
    if (ordered_open(embedded_find("policy/catalog/catalog.csv")->data,
                     embedded_find("policy/catalog/names.csv")->data,
                     embedded_find("policy/catalog/orders.csv")->data, &book) != STATUS_OK) {
        return 1;
    }
    const int failed = cmocka_run_group_tests(tests, NULL, NULL);
    ordered_close(book);
    return failed;
}
