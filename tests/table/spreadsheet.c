/* Goal: what spreadsheets do to a table is undone where that is certain, and else refused with
 * line, column and what to do; never is half a panel published.
 * Method: our own tables as people and Excel save them; times and numbers cell by cell. */
#include "tests/import/fixture.h"

#include "node/core/table/spreadsheet.h"

#define HEAD "报告单号,姓名,身份证号,项目代码,项目名称,结果,单位,参考范围,采样时间,状态\n"
#define CARD "11010519491231002X"

static void
test_merged_cells_mean_those_above(void **state)
{
    (void)state;
    struct outcome o = run(HEAD "C1,张晋," CARD ",2823-3,钾,4.3,mmol/L,,2026/12/15 8:05,初审\n"
                                ",,,2951-2,钠,118,mmol/L,,,\n"
                                "C2,王芳,420581197601167312,2823-3,钾,4.1,mmol/L,,2026/12/15,\n"
                                ",王芳,420581197601167312,2951-2,钠,140,mmol/L,,2026/12/15,\n");
    assert_int_equal(json_array_size(o.reports), 2);
    EXPECT(&o, "0.items.1.value", "118");
    EXPECT(&o, "0.items.1.status", "preliminary"); /* of the merged cell */
    EXPECT(&o, "0.items.1.examined_at", "2026-12-15T08:05:00+08:00");
    EXPECT(&o, "1.items.1.value", "140");
    outcome_free(&o);
    /* Another patient: that is no merged cell. */
    o = run(HEAD "C1,张晋," CARD ",2823-3,钾,4.3,,,2026/12/15,\n"
                 ",王芳,420581197601167312,2951-2,钠,118,,,2026/12/15,\n");
    assert_int_equal(json_array_size(o.reports), 1);
    assert_int_equal(count_of(&o, 0, "items"), 1);
    assert_true(any_has(o.problems, "record 3: column 1: the row has no report number"));
    outcome_free(&o);
}

static void
test_one_bad_row_refuses_its_whole_report(void **state)
{
    (void)state;
    static const char *const bad[] = {
        "C1,张晋," CARD ",2951-2,钠,118,,,2026/12/15,,多余\n",
        "C1,张晋," CARD ",2951-2,钠,#NAME?,,,2026/12/15,\n",
        "C1,张晋," CARD ",2951-2,钠,1月2日,,,2026/12/15,\n",
        "C1,张晋," CARD ",2951-2,钠,2:20:00,,,2026/12/15,\n", /* 1:80 */
        "C1,张晋," CARD ",2951-2,钠,2-Jan,,,2026/12/15,\n",
        "C1,张晋," CARD ",2951-2,钠,118,,,########,\n",
        "C1,张晋," CARD ",2951-2,钠,118,,,03/04/2026,\n",
        "C1,张晋,1.10105E+17,2951-2,钠,118,,,2026/12/15,\n",
        "C1,张晋," CARD ",2951-2,钠,\"118,,,2026/12/15,\n", /* a quote that nobody closed */
    };
    for (size_t i = 0; i < sizeof bad / sizeof *bad; i++) {
        char text[2000];
        snprintf(text, sizeof text, HEAD "C1,张晋," CARD ",2823-3,钾,4.3,,,2026/12/15,\n%s",
                 bad[i]);
        struct outcome o = run(text);
        if (json_array_size(o.reports) != 0 || !any_has(o.problems, "record 3")) {
            fail_msg("row %zu", i);
        }
        outcome_free(&o);
    }
}

static void
test_numbers_that_excel_changed_are_refused(void **state)
{
    (void)state;
    struct outcome o =
        run(HEAD "2.02612E+13,张晋," CARD ",2823-3,钾,4.3,,,2026/12/15,\n"
                 "C2,张晋,1.10105E+17,2823-3,钾,4.3,,,2026/12/15,\n"
                 "\"20,261,215,001\",张晋," CARD ",2823-3,钾,4.3,,,2026/12/15,\n"
                 "C4,李强,420581196005031000,2823-3,钾,4.3,,,2026/12/15,\n"
                 "C5,郑一,420581196203041000,2823-3,钾,4.3,,,2026/12/15,\n"
                 "20261215000012000,张晋," CARD ",2823-3,钾,4.3,,,2026/12/15,\n");
    assert_int_equal(json_array_size(o.reports), 0);
    assert_int_equal(o.counts.refused, 6);
    assert_true(any_has(o.problems, "record 2: column 1: was shortened by Excel"));
    assert_true(any_has(o.problems, "record 3: column 3: was shortened by Excel"));
    assert_true(any_has(o.problems, "record 4: column 1: has signs between its digits"));
    assert_true(any_has(o.problems, "record 5: column 3: ends in zeros"));
    assert_true(any_has(o.problems, "record 7: column 1: ends in zeros"));
    assert_true(any_has(o.problems, "with this column as text")); /* what to do */
    outcome_free(&o);
    /* A card that really ends so stands beside others that are whole, or is marked as text. */
    o = run(HEAD "C4,李强,420581196005031000,2823-3,钾,4.3,,,2026/12/15,\n"
                 "C6,王芳,420581197601167312,2823-3,钾,4.3,,,2026/12/15,\n");
    assert_int_equal(json_array_size(o.reports), 2);
    outcome_free(&o);
    o = run(HEAD "=\"0012\",李强,=\"420581196005031000\",2823-3,钾,4.3,,,2026/12/15,\n"
                 "20261215001.0,张晋,'" CARD ",2823-3,钾,4.3,,,2026/12/15,\n");
    EXPECT(&o, "0.report_id", "0012");
    EXPECT(&o, "0.patient.identifiers.0.value", "420581196005031000");
    EXPECT(&o, "1.report_id", "20261215001");
    EXPECT(&o, "1.patient.identifiers.0.value", CARD);
    outcome_free(&o);
}

static void
test_titles_sums_and_doubled_columns_are_understood(void **state)
{
    (void)state;
    struct outcome o = run("sep=,\n某县人民医院检验结果导出,,,,\n\n打印日期：2026-12-16,,,,\n"
                           "报告单号,身份证号,项目代码,检验时间,结果,采样时间,定量结果\n"
                           "C1," CARD ",2823-3,2026-12-15 10:00,4.3,2026-12-15 08:00,\n"
                           "C2," CARD ",2951-2,2026-12-15 10:00,,,118\n"
                           "合计：2,,,,,,\n");
    assert_int_equal(json_array_size(o.reports), 2);
    EXPECT(&o, "0.examined_at", "2026-12-15T08:00:00+08:00"); /* sampling goes before */
    EXPECT(&o, "1.examined_at", "2026-12-15T10:00:00+08:00"); /* where it is empty */
    EXPECT(&o, "1.items.0.value", "118");
    assert_true(any_has(o.problems, "采样时间 is used, 检验时间 where it is empty"));
    assert_true(any_has(o.problems, "table from line 5, 7 columns, 2 rows; 1 row not read: 8"));
    outcome_free(&o);
    o = run("结果导出\n姓名,结果\n");
    assert_true(any_has(o.problems, "line 2 is not a recognized header"));
    outcome_free(&o);
}

/* A sum is left out, but no test that is only called like one: half a panel looks whole. */
static void
test_a_test_that_is_called_like_a_sum_is_imported(void **state)
{
    (void)state;
    struct outcome o = run(HEAD "C1,张晋," CARD ",2823-3,钾,4.3,mmol/L,,2026/12/15,\n"
                                ",,,,平均红细胞体积,90,fL,,,\n"
                                ",,,,总计数,5,,,,\n"
                                ",,,,以下空白,,,,,\n"
                                "本页小计,2项,,,,,,,,\n审核者：,,,检验者：,,,,,,\n");
    assert_int_equal(count_of(&o, 0, "items"), 3);
    EXPECT(&o, "0.items.1.name", "平均红细胞体积");
    assert_true(any_has(o.problems, "3 rows not read: 5, 6, 7"));
    outcome_free(&o);
}

static void
test_headings_may_take_two_rows(void **state)
{
    static const char *const tables[] = {
        "报告单号,患者,,检验项目,检验结果,,采样时间\n,姓名,身份证号,,结果,单位,\n"
        "C1,张晋," CARD ",2823-3,4.3,mmol/L,2026/12/15\n",
        "报告单号,姓名,身份证号,采样时间,电解质,\n,,,,2823-3,2951-2\n,,,,mmol/L,mmol/L\n"
        "C1,张晋," CARD ",2026/12/15,4.3,\n",
        "基本信息,,,,检验信息\n报告单号,姓名,身份证号,采样时间,2823-3（mmol/L）\n"
        "C1,张晋," CARD ",2026/12/15,4.3\n"};
    (void)state;
    for (size_t i = 0; i < sizeof tables / sizeof *tables; i++) {
        struct outcome o = run(tables[i]);
        assert_int_equal(json_array_size(o.reports), 1);
        assert_int_equal(json_array_size(o.problems), 0);
        EXPECT(&o, "0.items.0.value", "4.3");
        EXPECT(&o, "0.items.0.unit", "mmol/L");
        EXPECT(&o, "0.patient.identifiers.0.value", CARD);
        outcome_free(&o);
    }
}

/* Sample numbers begin anew each day: one export, two people. */
static void
test_one_number_on_two_days_is_two_reports(void **state)
{
    (void)state;
    struct outcome o = run(HEAD "12,张晋," CARD ",2823-3,钾,4.3,,,2026/12/14,\n"
                                "12,王芳,420581197601167312,2823-3,钾,6.9,,,2026/12/15,\n"
                                "12,张晋," CARD ",2951-2,钠,140,,,2026/12/14,\n");
    assert_int_equal(json_array_size(o.reports), 2);
    EXPECT(&o, "0.items.1.value", "140");
    EXPECT(&o, "1.items.0.value", "6.9");
    outcome_free(&o);
}

static void
test_times_are_read_as_cells_show_them(void **state)
{
    (void)state;
    static const struct {
        const char *cell, *date, *want; /* NULL: refused */
    } cases[] = {
        {"2026/12/15 8:05", "", "2026-12-15T08:05:00"},
        {"2026/12/15 上午 8:05", "", "2026-12-15T08:05:00"},
        {"2026-12-15\xC2\xA0 8:05", "", "2026-12-15T08:05:00"},
        {"2026/12/15 下午3:20", "", "2026-12-15T15:20:00"},
        {"2026/12/15 上午 12:10", "", "2026-12-15T00:10:00"},
        {"2026-12-15 12:30 PM", "", "2026-12-15T12:30:00"},
        {"12/15/2026 8:05:09 AM", "", "2026-12-15T08:05:09"},
        {"15/12/2026", "", "2026-12-15"},
        {"15-Dec-26", "", "2026-12-15"},
        {"26/3/5", "", "2026-03-05"},
        {"26/12/15", "", "2026-12-15"},
        {"26-12-15 8:05", "", "2026-12-15T08:05:00"},
        {"2026.3.5", "", "2026-03-05"},
        {"20260305", "", "2026-03-05"},
        {"2026年12月15日（星期二）", "", "2026-12-15"},
        {"2026/12/15(二) 8:05", "", "2026-12-15T08:05:00"},
        {"2026年12月15日上午8点", "", "2026-12-15T08:00:00"},
        {"3月5日", "", NULL},
        {"3/5/26", "", NULL}, /* 2003 or 2026 */
        {"December 15, 2026 08:05", "", "2026-12-15T08:05:00"},
        {"15 Dec 2026", "", "2026-12-15"},
        {"46371", "", "2026-12-15"},
        {"46371.336805555555", "", "2026-12-15T08:05:00"},
        {"8:05", "2026/12/15", "2026-12-15T08:05:00"},
        {"下午 3:20", "2026/12/15", "2026-12-15T15:20:00"},
        {"8:05", "46371", "2026-12-15T08:05:00"},
        {"15:24:16.0000000", "2026/12/15", "2026-12-15T15:24:16.0000000"},
        {"15时24分", "2026/12/15", "2026-12-15T15:24:00"},
        {"15:24:16Z", "2026/12/15", NULL},
        {"05:30.1", "2026/12/15", NULL},
        {"8:05", "", NULL},
        {"05:30.1", "", NULL}, /* Excel shows minutes, seconds and tenths */
        {"03/04/2026", "", NULL},
        {"15/12/26", "", NULL}, /* 2015 or 2026 */
        {"31/02/2026", "", NULL},
        {"明天", "", NULL},
        {"####", "", NULL},
    };
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        struct civil c;
        char text[CIVIL_CHARS_MAX] = "";
        const char *why =
            spreadsheet_time(text_view(cases[i].cell), text_view(cases[i].date), &c);
        if (why == NULL) {
            civil_format(&c, text);
        }
        if (cases[i].want == NULL ? why == NULL : strcmp(text, cases[i].want) != 0) {
            fail_msg("%s is '%s' (%s)", cases[i].cell, text, why == NULL ? "" : why);
        }
    }
}

static void
test_a_number_that_has_all_its_digits_is_written_out(void **state)
{
    static const char *const cells[][2] = {{"4.20581001E+08", "420581001"},
                                           {"1.00E+02", "100"},
                                           {"7.96E+01", "79.6"},
                                           {"1.5E+00", "1.5"},
                                           {"4.20581E+17", ""},
                                           {"1E+02", ""},
                                           {"4.2E-05", ""},
                                           {"420581001", ""},
                                           {"1.0E+02", ""}};
    (void)state;
    for (size_t i = 0; i < sizeof cells / sizeof *cells; i++) {
        char text[24] = "";
        assert_int_equal(spreadsheet_unfold(text_view(cells[i][0]), text), strlen(cells[i][1]));
        assert_string_equal(text, cells[i][1]);
    }
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_merged_cells_mean_those_above),
        cmocka_unit_test(test_one_bad_row_refuses_its_whole_report),
        cmocka_unit_test(test_numbers_that_excel_changed_are_refused),
        cmocka_unit_test(test_titles_sums_and_doubled_columns_are_understood),
        cmocka_unit_test(test_a_test_that_is_called_like_a_sum_is_imported),
        cmocka_unit_test(test_headings_may_take_two_rows),
        cmocka_unit_test(test_one_number_on_two_days_is_two_reports),
        cmocka_unit_test(test_times_are_read_as_cells_show_them),
        cmocka_unit_test(test_a_number_that_has_all_its_digits_is_written_out),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
