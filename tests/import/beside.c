/* Goal: what a table says outside its known columns keeps a potassium of urine from being one
 * of blood, and a result that nobody reviewed from being final; what only sounds like it does
 * not. What stands where a quantity belongs is a number or no result. Method: one table for
 * each way to say it, as laboratories and offices type them. */
#include "tests/import/fixture.h"

static const char map[] = "sender,system,local_code,item\n*,*,钾,LAB.K\n";

/* A table with one potassium, and one more column or a title. */
static struct outcome
potassium(const char *title, const char *heading, const char *cell, const char *value)
{
    char text[1024];
    snprintf(text, sizeof text,
             "%s%s报告单号,姓名,身份证号,项目名称,结果,单位,参考范围,采样时间,%s\n"
             "T1,甲,11010519491231002X,钾,%s,mmol/L,3.5-5.3,2024-01-05 08:00,%s\n",
             title, title[0] == '\0' ? "" : ",,,,,,,,\n", heading, value, cell);
    return import_view(text_view(text), map);
}

static void
test_another_specimen_anywhere_is_no_blood(void **state)
{
    (void)state;
    static const struct {
        const char *title, *heading, *cell;
        bool blood;
    } cases[] = {
        {"某县人民医院尿液电解质检验结果", "备注", "", false},
        {"24小时尿生化", "备注", "", false},
        {"胸腹水检验登记", "备注", "", false},
        {"血、尿生化检验结果", "备注", "", false}, /* which of both is not said */
        {"血、尿生化检验结果", "标本类型", "血清", true},
        {"", "标本名称", "尿液", false},
        {"", "样本名称", "引流液", false},
        {"", "送检标本", "关节液", false},
        {"", "样品类型", "腹透液", false},
        {"", "检验目的", "尿电解质", false},
        {"", "组合项目", "腹水生化", false},
        {"", "报告名称", "脑脊液检查报告单", false},
        {"", "说明2", "标本为胸水", false},
        {"", "备注", "24h尿", false},
        {"", "类别", "尿液检查", false},
        {"", "送检材料", "pleural fluid", false},
        {"某县人民医院生化检验结果", "备注", "", true},
        {"注：尿液标本请另行填表", "备注", "", true},
        {"", "标本名称", "血清", true},
        {"", "检验目的", "胸腔镜术前检查", true},
        {"", "检验目的", "糖尿病复查", true},
        {"", "检验目的", "尿毒症透析前", true},
        {"", "临床诊断", "尿路感染、腹水待查", true},
        {"", "科别", "泌尿外科", true},
        {"", "送检标本状态", "合格", true},
    };
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        struct outcome o = potassium(cases[i].title, cases[i].heading, cases[i].cell, "4.1");
        if ((strcmp(text_of(&o, "0.items.0.code"), "LAB.K") == 0) != cases[i].blood) {
            fail_msg("%s %s %s", cases[i].title, cases[i].heading, cases[i].cell);
        }
        if (!cases[i].blood) { /* it is said, and stays with the result */
            assert_true(warned(&o, 0, "LAB.K is measured in serum/plasma; not mapped"));
            assert_true(text_of(&o, "0.items.0.specimen")[0] != '\0' ||
                        text_of(&o, "0.specimen")[0] != '\0');
        }
        outcome_free(&o);
    }
}

static void
test_a_result_that_is_not_reviewed_or_void_is_not_final(void **state)
{
    (void)state;
    static const struct {
        const char *heading, *cell, *action;
    } cases[] = {
        {"审核状态", "未审核", "hold"},
        {"审核状态", "0", "hold"},
        {"审核", "×", "hold"},
        {"是否审核", "否", "hold"},
        {"发布状态", "未发布", "hold"},
        {"审核标志", "N", "hold"},
        {"备注", "未审核", "hold"},
        {"其他", "待审核！", "hold"},
        {"verified", "no", "hold"},
        {"是否作废", "是", "withdraw"},
        {"作废标志", "1", "withdraw"},
        {"rprt_deleted", "1", "withdraw"},
        {"print_remark", "该报告已作废", "withdraw"},
        {"作废时间", "2024-01-06", "withdraw"},
        {"是否有效", "否", "withdraw"},
        {"有效标志", "0", "withdraw"},
        {"备注", "该报告已作废", "withdraw"},
        {"其他", "作废（重复录入）", "withdraw"},
        {"结果有效性", "无效", "withdraw"},
        {"检验状态", "检验中", "hold"},
        {"流程状态", "待二审", "hold"},
        {"报告环节", "初检", "hold"},
        {"处理状态", "已退回", "withdraw"},
        {"状态", "反审核", "hold"},
        {"状态", "已撤审", "hold"},
        {"状态", "取消发布", "hold"},
        {"状态", "报告已收回", "withdraw"},
        {"状态", "作废重发", "withdraw"},
        {"状态", "三审通过", "publish"},
        {"当前环节", "已审核", "publish"},
        {"婚姻状态", "未婚", "publish"},
        {"签收状态", "已签收", "publish"},
        {"标本状态", "已接收", "publish"},
        {"审核状态", "已审核", "publish"},
        {"审核状态", "1", "publish"},
        {"审核状态", "F", "publish"},
        {"是否审核", "是", "publish"},
        {"是否作废", "否", "publish"},
        {"作废标志", "0", "publish"},
        {"作废标志", "正常", "publish"},
        {"作废原因", "", "publish"},
        {"是否有效", "是", "publish"},
        {"危急值是否确认", "否", "publish"},
        {"备注", "前次报告作废，以此为准", "publish"},
        {"互认标志审核", "未审核", "publish"},
    };
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        struct outcome o = potassium("", cases[i].heading, cases[i].cell, "4.1");
        if (strcmp(text_of(&o, "0.action"), cases[i].action) != 0) {
            fail_msg("%s %s: %s", cases[i].heading, cases[i].cell, text_of(&o, "0.action"));
        }
        outcome_free(&o);
    }
    struct outcome o = potassium("作废报告清单", "备注", "", "4.1");
    EXPECT(&o, "0.action", "withdraw");
    outcome_free(&o);
}

static void
test_a_quantity_is_a_number_with_its_flag_or_no_result(void **state)
{
    (void)state;
    static const struct {
        const char *sent, *value, *flag, *code;
    } cases[] = {
        {"6.1↑", "6.1", "↑", "LAB.K"},
        {"6.1 ↑", "6.1", "↑", "LAB.K"},
        {"↑6.1", "6.1", "↑", "LAB.K"},
        {"6.1 H", "6.1", "H", "LAB.K"},
        {"6.1(H)", "6.1", "H", "LAB.K"},
        {"2.9偏低", "2.9", "偏低", "LAB.K"},
        {"<2.0↓", "<2.0", "↓", "LAB.K"},
        {"4.1", "4.1", "", "LAB.K"},
        {"—", "", "", ""},
        {"/", "", "", ""},
        {"-", "", "", ""},
        {"--", "", "", ""},
        {"*", "", "", ""},
        {"***", "", "", ""},
        {"拒检", "拒检", "", "LAB.K"},
        {"标本溶血", "标本溶血", "", "LAB.K"},
        {"H 6.1", "6.1", "H", "LAB.K"},
        {"6.1（↑）", "6.1", "↑", "LAB.K"},
        {"★6.1", "6.1", "", "LAB.K"},
        {"6.1 危急", "6.1", "危急", "LAB.K"},
        {"脂血", "脂血", "", "LAB.K"}, /* whatever word says no quantity */
        {"血凝块", "血凝块", "", "LAB.K"},
        {"—/—", "", "", ""},
        {"待查", "待查", "", ""}, /* it may still come */
        {"另附", "另附", "", ""},
        {"不凝", "不凝", "", "LAB.K"},
        {"低于检测限", "低于检测限", "", "LAB.K"},
    };
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        struct outcome o = potassium("", "备注", "", cases[i].sent);
        if (strcmp(text_of(&o, "0.items.0.value"), cases[i].value) != 0 ||
            strcmp(text_of(&o, "0.items.0.flags.0"), cases[i].flag) != 0 ||
            strcmp(text_of(&o, "0.items.0.code"), cases[i].code) != 0) {
            fail_msg("%s: %s %s %s", cases[i].sent, text_of(&o, "0.items.0.value"),
                     text_of(&o, "0.items.0.flags.0"), text_of(&o, "0.items.0.code"));
        }
        if (cases[i].code[0] != '\0' && strpbrk(cases[i].value, "0123456789") == NULL) {
            bool off_scale = text_has_any(text_view(cases[i].value), "低于|不凝");
            EXPECT(&o, "0.items.0.status", off_scale ? "final" : "cancelled");
        }
        outcome_free(&o);
    }
    /* "-" is negative where a word belongs. */
    struct outcome o =
        import_view(text_view("报告单号,身份证号,项目名称,结果,参考范围,采样时间\n"
                              "T1,11010519491231002X,乙肝表面抗原,-,阴性(-),2024-01-05\n"),
                    "sender,system,local_code,item\n*,*,乙肝表面抗原,LAB.HBSAG\n");
    EXPECT(&o, "0.items.0.value", "-");
    EXPECT(&o, "0.items.0.code", "LAB.HBSAG");
    outcome_free(&o);
}

static void
test_a_refused_examination_is_no_result(void **state)
{
    (void)state;
    static const char *const cases[][2] = {{"拒测", "cancelled"},
                                           {"患者拒绝检查", "cancelled"},
                                           {"自愿放弃", "cancelled"},
                                           {"拒绝复测（初筛阳性）", "final"}};
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        char text[300];
        snprintf(text, sizeof text,
                 "报告单号,身份证号,互认项目代码,结果,采样时间\n"
                 "T1,11010519491231002X,LAB.HBSAG,%s,2024-01-05\n",
                 cases[i][0]);
        struct outcome o = import_view(text_view(text), NULL);
        EXPECT(&o, "0.items.0.status", cases[i][1]);
        outcome_free(&o);
    }
}

static void
test_a_number_that_became_a_date_is_refused(void **state)
{
    (void)state;
    static const char *const dates[] = {"2026/4/4", "2026-04-04", "2026年4月4日", "4月4日",
                                        "43926"};
    for (size_t i = 0; i < sizeof dates / sizeof *dates; i++) {
        struct outcome o = potassium("", "备注", "", dates[i]);
        assert_int_equal(json_array_size(o.reports), 0);
        assert_true(any_has(o.problems, "column 5: is a date that Excel made"));
        outcome_free(&o);
    }
}

/* Two sheets in one file, the second with its columns in another order and of urine. */
static void
test_a_second_header_begins_another_table(void **state)
{
    (void)state;
    struct outcome o =
        import_view(text_view("报告单号,姓名,身份证号,项目名称,结果,单位,采样时间\n"
                              "T1,甲,11010519491231002X,钾,4.1,mmol/L,2024-01-05\n"
                              "合计,1人,,,1项,,\n"
                              "尿液检验结果,,,,,,\n"
                              "报告单号,姓名,身份证号,结果,项目名称,单位,采样时间\n"
                              "T2,甲,11010519491231002X,41,钾,mmol/L,2024-01-05\n"
                              "生化检验结果,,,,,,\n"
                              "报告单号,姓名,身份证号,结果,项目名称,单位,采样时间\n"
                              "T3,甲,11010519491231002X,4.3,钾,mmol/L,2024-01-05\n"
                              "制表人：王某,,,,,,\n"),
                    map);
    assert_int_equal(o.counts.refused, 0);
    assert_int_equal(json_array_size(o.reports), 3);
    EXPECT(&o, "0.items.0.code", "LAB.K");
    EXPECT(&o, "1.items.0.code", "");
    EXPECT(&o, "1.items.0.value", "41");
    EXPECT(&o, "2.items.0.code", "LAB.K");
    EXPECT(&o, "2.items.0.value", "4.3");
    outcome_free(&o);
}

/* What is kept of a held report is read again later, and must say the same. */
static void
test_what_a_title_says_is_kept_with_a_refused_row(void **state)
{
    (void)state;
    struct outcome o = import_view(
        text_view("某院尿液检验结果,,,,,\n报告单号,身份证号,项目名称,结果,单位,采样时间\n"
                  "T1,11010519491231002X,钾,41,mmol/L,never\n"),
        map);
    assert_string_equal(json_string_value(json_array_get(o.raw, 0)),
                        "某院尿液检验结果,,,,,\n报告单号,身份证号,项目名称,结果,单位,采样时间\n"
                        "T1,11010519491231002X,钾,41,mmol/L,never\n");
    outcome_free(&o);
}

/* Exports of fixed width fill a cell with zero bytes. */
static void
test_a_zero_byte_behind_a_name_divides_no_report(void **state)
{
    (void)state;
    static const char table[] = "报告单号,姓名,身份证号,项目名称,结果,采样时间\n"
                                "T1,甲\0\0,11010519491231002X,钾,4.1,2024-01-05\n"
                                "T1,甲,11010519491231002X,钠,140,2024-01-05\n";
    struct outcome o =
        import_view((struct view){(const uint8_t *)table, sizeof table - 1}, map);
    assert_int_equal(json_array_size(o.reports), 1);
    assert_int_equal(count_of(&o, 0, "items"), 2);
    outcome_free(&o);
}

static void
test_a_range_in_two_parts_is_a_range(void **state)
{
    (void)state;
    struct outcome o = import_view(
        text_view("MSH|^~\\&|LIS||||20240301120000||ORU^R01|7|P|2.5.1||||||UNICODE UTF-8\r"
                  "PID|1||11010519491231002X^^^^NNCHN||张晋\r"
                  "OBR|1||B1|S|||20240301080300||||||||||||||20240301110000|||F\r"
                  "OBX|1|NM|钾||4.1|mmol/L|3.5^5.3||||F\r"),
        map);
    EXPECT(&o, "0.items.0.reference", "3.5-5.3");
    outcome_free(&o);
}

/* What qualifies a result stands in columns that nobody planned for. */
static void
test_a_table_qualifies_its_results(void **state)
{
    (void)state;
    struct outcome o = potassium("", "标本性状", "中度溶血", "6.9");
    EXPECT(&o, "0.items.0.specimen_state", "中度溶血");
    outcome_free(&o);
    o = potassium("", "检测机构", "某某医学检验所", "4.1");
    EXPECT(&o, "0.items.0.performer", "某某医学检验所");
    outcome_free(&o);
    o = potassium("", "检测机构", "本院检验科", "4.1");
    EXPECT(&o, "0.items.0.performer", "");
    outcome_free(&o);
    o = potassium("", "采血部位", "右足", "4.1");
    EXPECT(&o, "0.items.0.specimen_site", "右足");
    outcome_free(&o);
    o = potassium("", "细菌名称", "大肠埃希菌", "4.1");
    EXPECT(&o, "0.items.0.organism", "大肠埃希菌");
    outcome_free(&o);
    o = potassium("", "时间点", "餐后2小时", "4.1");
    EXPECT(&o, "0.items.0.moment", "餐后2小时");
    outcome_free(&o);
    o = potassium("", "标本状态", "餐后2小时", "4.1");
    EXPECT(&o, "0.items.0.moment", "餐后2小时");
    outcome_free(&o);
    o = potassium("", "检验备注", "输液侧采血", "4.1");
    EXPECT(&o, "0.items.0.note", "输液侧采血");
    outcome_free(&o);
    /* Several specimens of one report, and the hours of a curve. */
    o = run("报告单号,条码号,身份证号,项目名称,结果,采样时间\n"
            "T1,71,11010519491231002X,葡萄糖(0min),5.4,2024-01-05\n"
            "T1,72,11010519491231002X,葡萄糖(120min),9.7,2024-01-05\n"
            "T2,73,11010519491231002X,葡萄糖,5.4,2024-01-05\n");
    EXPECT(&o, "0.items.0.specimen_id", "71");
    EXPECT(&o, "0.items.1.specimen_id", "72");
    EXPECT(&o, "0.items.1.moment", "120min");
    EXPECT(&o, "1.items.0.specimen_id", "");
    outcome_free(&o);
    o = run("检查号,身份证号,检查项目,检查时间,检查所见\n"
            "C1,11010519491231002X,头颅CT平扫,2024-01-05,<p>所见：右侧高密度影。 "
            "印象：脑出血。</p>\n");
    EXPECT(&o, "0.findings", "右侧高密度影。");
    EXPECT(&o, "0.impression", "脑出血。");
    outcome_free(&o);
    o = run("检查号,身份证号,检查项目,检查时间,报告内容\n"
            "C1,11010519491231002X,头颅CT平扫,2024-01-05,"
            "影像描述：高密度影。影像学诊断：脑出血。\n");
    EXPECT(&o, "0.findings", "高密度影。");
    EXPECT(&o, "0.impression", "脑出血。");
    outcome_free(&o);
}

static void
test_a_column_about_the_value_reaches_the_result(void **state)
{
    (void)state;
    static const struct {
        const char *heading, *cell, *value, *note, *state;
    } cases[] = {{"结果符号", "<", "<4.1", "", ""},
                 {"比较符", ">=", ">=4.1", "", ""},
                 {"结果符号", "=", "4.1", "", ""},
                 {"结果前缀", "约", "4.1", "结果前缀: 约", ""},
                 {"复查结果", "6.5", "4.1", "复查结果: 6.5", ""},
                 {"复查结果", "4.1", "4.1", "", ""},
                 {"是否复检", "否", "4.1", "", ""},
                 {"上次结果", "6.5", "4.1", "", ""},
                 {"稀释倍数", "10", "4.1", "稀释倍数: 10", ""},
                 {"稀释倍数", "1", "4.1", "", ""},
                 {"结果类型", "数值", "4.1", "", ""},
                 {"标本状态", "已拒收", "4.1", "", "已拒收"}};
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        struct outcome o = potassium("", cases[i].heading, cases[i].cell, "4.1");
        EXPECT(&o, "0.items.0.value", cases[i].value);
        EXPECT(&o, "0.items.0.note", cases[i].note);
        EXPECT(&o, "0.items.0.specimen_state", cases[i].state);
        outcome_free(&o);
    }
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_a_column_about_the_value_reaches_the_result),
        cmocka_unit_test(test_another_specimen_anywhere_is_no_blood),
        cmocka_unit_test(test_a_result_that_is_not_reviewed_or_void_is_not_final),
        cmocka_unit_test(test_a_quantity_is_a_number_with_its_flag_or_no_result),
        cmocka_unit_test(test_a_refused_examination_is_no_result),
        cmocka_unit_test(test_a_number_that_became_a_date_is_refused),
        cmocka_unit_test(test_a_second_header_begins_another_table),
        cmocka_unit_test(test_what_a_title_says_is_kept_with_a_refused_row),
        cmocka_unit_test(test_a_zero_byte_behind_a_name_divides_no_report),
        cmocka_unit_test(test_a_range_in_two_parts_is_a_range),
        cmocka_unit_test(test_a_table_qualifies_its_results),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
