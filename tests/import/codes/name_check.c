/* Goal: a result whose name means another test than its code gets no item but keeps its alarm,
 * and no right row is overruled.  Method: cases are read from HL7 and from a table, or given to
 * name_check itself. */
#include "tests/import/fixture.h"

#include "node/core/vocabulary/own_lines.h"
#include "node/results/import/codes/name_check.h"
#include "node/results/import/review/list.h"
#include "node/results/import/specimen.h"
#include "tests/whole/rows.h"

#define CARD "11010519491231002X"

static const char map[] =
    "local_code,item\n"
    "1,LAB.AST\n2,LAB.K\n3,LAB.CA\n4,LAB.CRP\n5,LAB.BG.K\n6,LAB.U24.CA\n7,LAB.UDIP.NIT\n"
    "9,LAB.CSF.GLU\n10,LAB.HIVAB\n11,LAB.BACT.CULT.BLOOD\n12,LAB.TBIL\n"
    "碱性磷酸酶测定,LAB.AST\n";

struct example {
    const char *code, *loinc, *name, *value, *unit, *specimen, *item;
    bool is_flagged;
};

static void
expect_reading(struct example example)
{
    char texts[2][600];
    snprintf(texts[0], sizeof texts[0],
             "MSH|^~\\&|LIS||||20240301120000||ORU^R01|7|P|2.5.1||||||UNICODE UTF-8\r"
             "PID|1||" CARD "^^^^NNCHN||张三\rOBR|1||B1|S^检验|||20240301080300||||||||%s\r"
             "OBX|1|ST|%s^%s^^%s^^LN||%s|%s|||||F\r",
             example.specimen, example.code, example.name, example.loinc, example.value,
             example.unit);
    snprintf(texts[1], sizeof texts[1],
             "报告单号,身份证号,采样时间,标本类型,项目代码,项目名称,loinc,结果,单位\n"
             "B1," CARD ",2024-03-01 08:03,%s,%s,%s,%s,%s,%s\n",
             example.specimen, example.code, example.name, example.loinc, example.value,
             example.unit);

    for (size_t i = 0; i < 2; i++) {
        struct outcome outcome = import_view(text_view(texts[i]), map);
        const char *item = text_of(&outcome, "0.items.0.code");
        const bool is_flagged = text_of(&outcome, "0.items.0.critical")[0] != '\0';
        EXPECT(&outcome, "0.items.0.value", example.value);
        if (strcmp(item, example.item) != 0 || is_flagged != example.is_flagged) {
            fail_msg("'%s' with the flag %d: %s", item, is_flagged, texts[i]);
        }
        outcome_free(&outcome);
    }
}

static void
test_a_name_of_another_test_outweighs_the_code(void **state)
{
    static const struct example examples[] = {
        {"1", "", "血清丙氨酸氨基转移酶测定", "25", "U/L", "血清", "", false},
        {"1", "1742-6", "血清丙氨酸氨基转移酶测定", "25", "U/L", "血清", "LAB.ALT", false},
        {"12", "", "血清间接胆红素", "9", "umol/L", "", "", false},
        {"7", "", "隐血", "阴性", "", "", "", false},
        {"9", "", "总胆固醇测定", "4.1", "mmol/L", "", "", false},
        /* These are critical by the name, by the code, or by neither. */
        {"1", "", "血清钾测定", "6.9", "mmol/L", "血清", "", true},
        {"1", "", "钾", "6.9", "mmol/L", "血清", "", true},
        {"6", "", "血清钾测定", "6.9", "mmol/L", "血清", "", true},
        {"6", "", "血清钙测定", "3.9", "mmol/L", "血清", "", true},
        {"2", "", "总胆固醇测定", "6.9", "mmol/L", "血清", "", true},
        {"11", "", "血清钾测定", "6.9", "mmol/L", "", "", true},
        {"2", "", "总胆固醇测定", "4.1", "mmol/L", "血清", "", false},
        {"2", "", "尿钾测定", "9", "mmol/L", "尿液", "", false},
        {"3", "2823-3", "血清钾测定", "4.1", "mmol/L", "血清", "LAB.K", false}};
    (void)state;
    for (size_t i = 0; i < sizeof examples / sizeof *examples; i++) {
        expect_reading(examples[i]);
    }
}

static void
test_a_right_row_holds(void **state)
{
    static const struct example examples[] = {
        {"1", "", "血清谷草转氨酶测定", "25", "U/L", "血清", "LAB.AST", false},
        {"1", "", "肝酶甲", "25", "U/L", "血清", "LAB.AST", false},
        {"1", "", "碱性磷酸酶测定", "25", "U/L", "血清", "LAB.AST", false},
        {"4", "", "超敏C反应蛋白测定", "2", "mg/L", "血清", "LAB.CRP", false},
        {"5", "", "血钾测定", "4.1", "mmol/L", "", "LAB.BG.K", false},
        {"5", "", "血清钾测定", "4.1", "mmol/L", "血清", "LAB.K", false},
        {"6", "", "Calcium", "5", "", "", "LAB.U24.CA", false},
        {"9", "", "Glucose", "3.1", "mmol/L", "", "LAB.CSF.GLU", false},
        {"10", "", "乙肝表面抗原测定", "阴性", "", "血清", "LAB.HIVAB", false},
        {"11", "", "真菌培养检查", "无菌生长", "", "", "LAB.BACT.CULT.BLOOD", false}};
    (void)state;
    for (size_t i = 0; i < sizeof examples / sizeof *examples; i++) {
        expect_reading(examples[i]);
    }
}

/* Return the other test that the name of a result without a local code means, or "". */
static const char *
other_test(const char *item, const char *name, const char *unit, uint32_t specimens)
{
    const struct codemap *codes = fixture_map(map);
    const struct catalog_item *coded = catalog_by_code(codemap_catalog(codes), text_view(item));
    assert_non_null(coded);

    const struct codemap_sender sender = {
        .names = {text_view("LIS"), text_view(""), text_view("")}};
    const struct codemap_key key = {text_view(""), text_view(item), text_view(unit), specimens};
    const struct match_query result = {.name = name,
                                       .code = "",
                                       .value = "",
                                       .unit = unit,
                                       .reference = "",
                                       .specimen = "",
                                       .panel = ""};
    const struct catalog_item *named = name_check(codes, &sender, &key, &result, coded);
    return named == NULL ? "" : named->code;
}

static void
test_only_a_certain_name_of_another_test_counts(void **state)
{
    static const struct {
        const char *situation, *item, *name, *unit;
        uint32_t specimens;
        const char *other;
    } rows[] = {
        {"a literal name with a wrong unit", "LAB.AST", "钾", "U/L", 0, "LAB.K"},
        {"another form of a substance in blood", "LAB.T4", "血清游离甲状腺素测定", "pmol/L", 0,
         "LAB.FT4"},
        {"only the name is a culture's", "LAB.AST", "真菌培养检查", "", 0, "LAB.FUNGUS.CULT"},
        {"a blood test's name in urine", "LAB.K", "丙氨酸氨基转移酶", "U/L", SPECIMEN_URINE,
         ""},
        {"both tests have the name", "LAB.MG.BLD", "镁", "mmol/L", 0, ""},
        {"the name ends in its unit", "LAB.TT", "凝血酶时间(秒)", "", 0, ""},
        {"a wider name", "LAB.GLU.PP2H", "葡萄糖", "mmol/L", 0, ""},
        {"the name resembles an examination's", "LAB.AST", "常规心电图检查", "", 0, ""},
        {"a stain is named after its marker", "PATH.IHC", "CEA", "", 0, ""}};
    (void)state;
    FOR_ROWS (rows) {
        assert_row_text(other_test(row->item, row->name, row->unit, row->specimens),
                        row->other);
    }
}

static void
test_the_issuer_flags_only_a_value_whose_alarm_would_be_lost(void **state)
{
    static const struct {
        const char *situation, *name, *value, *unit, *flag;
        bool has_note;
    } rows[] = {{"a critical value", "血清钾测定", "6.9", "mmol/L", "", true},
                {"the laboratory has flagged it", "血清钾测定", "6.9", "mmol/L", "HH", false},
                {"a drug level", "庆大霉素浓度", "16", "ug/mL", "", true},
                {"a drug in an antibiogram", "庆大霉素浓度", "16", "ug/mL", "R", false},
                {"a reason in place of a value", "钾", "标本溶血", "", "", false},
                {"the value stands elsewhere", "钾", "见备注", "", "", false}};
    (void)state;
    FOR_ROWS (rows) {
        char text[600];
        snprintf(text, sizeof text,
                 "MSH|^~\\&|LIS||||20240301120000||ORU^R01|7|P|2.5.1||||||UNICODE UTF-8\r"
                 "PID|1||" CARD "^^^^NNCHN||张三\rOBR|1||B1|S^检验|||20240301080300\r"
                 "OBX|1|ST|11^%s||%s|%s||%s|||F\r",
                 row->name, row->value, row->unit, row->flag);
        struct outcome outcome = import_view(text_view(text), map);
        assert_row_text(text_of(&outcome, "0.items.0.value"), row->value);
        assert_row_text(text_of(&outcome, "0.items.0.code"), "");
        assert_row(own_note_says(text_of(&outcome, "0.items.0.note"), OWN_CODE_CONFLICT),
                   row->has_note);
        outcome_free(&outcome);
    }
}

static void
test_a_confirmation_holds_for_its_code_name_and_last_item(void **state)
{
    char confirmations[] = "a\tLAB.AST\tjyk\t1\t1\t淀粉酶测定\n"
                           "b\tLAB.AST\tjyk\t1\t1\t脂肪酶测定\n"
                           "b\tLAB.ALT\tjyk\t2\t1\t脂肪酶测定\n"
                           "c\tLAB.AST\tjyk\t1\t99\t肌酸激酶测定\n"
                           "e\tLAB.AST\tjyk\t1\t胆碱酯酶测定\t胆碱酯酶测定\n"
                           "d\tLAB.AST";
    (void)state;
    review_index_confirmations(confirmations, codemap_confirmations(fixture_map(map)));
    expect_reading((struct example){"1", "", "淀粉酶测定", "25", "U/L", "", "LAB.AST", false});
    expect_reading((struct example){"1", "", "脂肪酶测定", "25", "U/L", "", "", false});
    expect_reading((struct example){"1", "", "肌酸激酶测定", "25", "U/L", "", "", false});

    /* A result without a code is confirmed under its name. */
    assert_string_equal(other_test("LAB.AST", "胆碱酯酶测定", "U/L", 0), "");
    assert_string_equal(other_test("LAB.ALT", "胆碱酯酶测定", "U/L", 0), "LAB.CHE");
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_a_name_of_another_test_outweighs_the_code),
        cmocka_unit_test(test_a_right_row_holds),
        cmocka_unit_test(test_only_a_certain_name_of_another_test_counts),
        cmocka_unit_test(test_the_issuer_flags_only_a_value_whose_alarm_would_be_lost),
        cmocka_unit_test(test_a_confirmation_holds_for_its_code_name_and_last_item)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
