/* Goal: every name that Huren prints for an item or a panel, in either language, can be ordered
 * and imported, also with a mark around it.  Method: all rows of the catalog. */
#include "tests/import/fixture.h"

#include "node/results/import/codes/matcher.h"
#include "node/results/import/codes/order_items.h"
#include "node/results/import/codes/word_tables.h"

static struct ordered_book *book;

static int
open_book(void **state)
{
    (void)state;
    return ordered_open(embedded_find("policy/catalog/catalog.csv")->data,
                        embedded_find("policy/catalog/names.csv")->data,
                        embedded_find("policy/catalog/orders.csv")->data, &book) != STATUS_OK;
}

static int
close_book(void **state)
{
    (void)state;
    ordered_close(book);
    return 0;
}

static json_t *
order_of(const char *name)
{
    json_t *list = json_array();
    ordered_read(book, text_view(name), list);
    return list;
}

/* An item that stands for a whole report, such as 血气分析, is ordered as its panel. */
static bool
is_ordered(const char *name, const struct catalog_item *item)
{
    json_auto_t *list = order_of(name), *in_chinese = order_of(item->name);
    const char *panel = json_text(json_array_get(list, 0), "panel");
    if (panel[0] != '\0') {
        return !item->measured && json_says(json_array_get(in_chinese, 0), "panel", panel);
    }
    return json_array_size(list) == 1 && ordered_item(book, json_array_get(list, 0)) == item;
}

static bool
is_imported(const char *name, const struct catalog_item *item)
{
    const bool is_test = strcmp(item->kind, "laboratory") == 0;
    char unit[64], table[1000];
    text_show(item->unit, unit, sizeof unit);
    if (is_test) {
        const struct match_query q = {.name = name, .kind = item->kind, .unit = unit};
        return match_item(codemap_names(ordered_map(book)), &q) == item;
    }
    snprintf(table, sizeof table,
             "报告单号,身份证号,采样时间,kind,项目名称,检查结论\n"
             "R1,11010519491231002X,2024-03-01 08:00,%s,\"%s\",未见异常\n",
             item->kind, name);
    struct outcome o = {json_array(), json_array(), json_array(), {0}};
    const struct import_options options = {.map = ordered_map(book),
                                           .institution = "h1",
                                           .today = IDENTIFIER_ANY_DAY,
                                           .match_names = true};
    const struct import_handler handler = {
        .user = &o, .report = fixture_report, .problem = fixture_problem};
    assert_int_equal(import_bytes(&options, "file", text_view(table), &handler, &o.counts),
                     STATUS_OK);
    const bool is = strcmp(text_of(&o, "0.items.0.code"), item->code) == 0;
    outcome_free(&o);
    return is;
}

static void
test_both_names_of_every_item_are_ordered_and_imported(void **state)
{
    static const char *const marks[][2] = {{"◎", ""},          {"", "↑"},       {"", "(鄂HR)"},
                                           {"【互认】", ""},   {"", " 川渝HR"}, {"", "(★)"},
                                           {"", "（黄石HR）*"}};
    size_t count, wrong = 0;
    const struct catalog_item *items =
        catalog_items(codemap_catalog(ordered_map(book)), &count);
    (void)state;
    for (size_t i = 0; i < count; i++) {
        char marked[400];
        const char *const *mark = marks[i % (sizeof marks / sizeof *marks)];
        snprintf(marked, sizeof marked, "%s%s%s", mark[0], items[i].name, mark[1]);
        const char *const names[] = {items[i].name, items[i].name_en, marked};
        for (size_t k = 0; k < 3; k++) {
            const bool ordered = is_ordered(names[k], &items[i]);
            if (!ordered || !is_imported(names[k], &items[i])) {
                print_error("%s is not %s as %s\n", names[k], ordered ? "imported" : "ordered",
                            items[i].code);
                wrong++;
            }
        }
    }
    assert_int_equal(wrong, 0);
}

static void
test_everyday_english_names_order_what_the_chinese_ones_do(void **state)
{
    static const char *const pairs[][2] = {{"Blood count", "血常规"},
                                           {"Complete Blood Count (CBC)", "血常规"},
                                           {"Blood count panel", "血常规"},
                                           {"liver function tests", "肝功能"},
                                           {"Kidney function", "肾功能"},
                                           {"Coagulation screen", "凝血功能"},
                                           {"serum electrolytes", "电解质"},
                                           {"Lipid profile", "血脂"},
                                           {"fasting lipids", "空腹血脂"},
                                           {"Fasting lipid profile", "空腹血脂"},
                                           {"blood cultures", "血培养"},
                                           {"Urine cultures", "尿培养"},
                                           {"Cardiac enzymes", "心肌酶谱"},
                                           {"Urinalysis", "尿常规"},
                                           {"Blood glucose", "血糖"},
                                           {"Haemoglobin", "血红蛋白"},
                                           {"Creatinine, serum", "肌酐"},
                                           {"Sodium, urine", "尿钠"},
                                           {"LDL Cholesterol (calc)", "低密度脂蛋白"},
                                           {"sodium, potassium", "钠 钾"}};
    (void)state;
    for (size_t i = 0; i < sizeof pairs / sizeof *pairs; i++) {
        json_auto_t *english = order_of(pairs[i][0]), *chinese = order_of(pairs[i][1]);
        /* A name that states fasting is kept beside its items, in its own language. */
        for (size_t k = 0; k < json_array_size(english); k++) {
            json_t *one = json_array_get(english, k), *other = json_array_get(chinese, k);
            assert_int_equal(json_object_del(one, "words"), json_object_del(other, "words"));
        }
        if (!json_equal(english, chinese)) {
            fail_msg("%s is not %s", pairs[i][0], pairs[i][1]);
        }
    }
    assert_true(text_is(panel_english_name("血常规"), "Blood count"));
    json_auto_t *other_test = order_of("Platelet function");
    assert_null(ordered_item(book, json_array_get(other_test, 0)));
}

static void
test_an_antibody_class_belongs_to_the_unknown_name_before_it(void **state)
{
    (void)state;
    json_auto_t *unknown = order_of("某某病毒 IgG IgM"), *two = order_of("钾 IgG");
    assert_int_equal(json_array_size(unknown), 1);
    assert_null(ordered_item(book, json_array_get(unknown, 0)));
    assert_non_null(ordered_item(book, json_array_get(two, 1)));
}

static void
test_a_sign_that_can_change_the_meaning_is_no_mark(void **state)
{
    static const char *const cases[][2] = {{"总蛋白#", "LAB.TP"},
                                           {"#糖化血红蛋白", "LAB.HBA1C"},
                                           {"淋巴细胞#", "LAB.LYMPH.ABS"},
                                           {"淋巴细胞百分比#", "LAB.LYMPH.PCT"},
                                           {"钾(8-HR)", "LAB.K"},
                                           {"补体C3HR", "LAB.C3"},
                                           {"丙氨酸氨基转移酶（ALT,GPT）", "LAB.ALT"},
                                           {"尿蛋白(24HR)", "LAB.U24.PROT"},
                                           {"葡萄糖(2-HR)", ""},
                                           {"胰岛素(1HR)", ""},
                                           {"葡萄糖(餐后HR)", ""},
                                           {"葡萄糖(两HR)", ""},
                                           {"葡萄糖2HR", ""},
                                           {"钾(24HR)", ""},
                                           {"尿蛋白(8HR)", ""},
                                           {"尿素(透后)", ""},
                                           {"葡萄糖②", ""},
                                           {"快速肌酐", "LAB.CREA"},
                                           {"快速葡萄糖", ""},
                                           {"尿透明管型(图像)", "LAB.USED.HYALINE"},
                                           {"白蛋白%", ""}};
    (void)state;
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        const struct match_query q = {.name = cases[i][0], .kind = "laboratory"};
        const struct catalog_item *item = match_item(codemap_names(ordered_map(book)), &q);
        if (strcmp(item == NULL ? "" : item->code, cases[i][1]) != 0) {
            fail_msg("%s is not '%s'", cases[i][0], cases[i][1]);
        }
    }
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_both_names_of_every_item_are_ordered_and_imported),
        cmocka_unit_test(test_everyday_english_names_order_what_the_chinese_ones_do),
        cmocka_unit_test(test_an_antibody_class_belongs_to_the_unknown_name_before_it),
        cmocka_unit_test(test_a_sign_that_can_change_the_meaning_is_no_mark)};
    return cmocka_run_group_tests(tests, open_book, close_book);
}
