/* Goal: no result of HIV, syphilis and the like, and no text that speaks of one, stands in a
 * report that leaves the hospital unasked, whatever a laboratory calls it; and the other
 * results of the panel do leave.
 * Method: names as Chinese laboratories print them, in every place of a message; look-alikes
 * that mean something else; the whole open report is searched for the words. */
#include "tests/import/fixture.h"

#include "node/results/import/codes/sensitive.h"

#define MSH "MSH|^~\\&|LIS|县医院|||20240301120000||ORU^R01|7|P|2.5.1||||||UNICODE UTF-8\r"
#define PID "PID|1||11010519491231002X^^^^NNCHN||张晋\r"
#define POTASSIUM "OBX|9|NM|2823-3^钾^LN||4.1|mmol/L|||||F\r"

static struct outcome
run_order(const char *service, const char *results, const char *map)
{
    char text[4096];
    snprintf(text, sizeof text,
             MSH PID "OBR|1||B1|S^%s|||20240301080300||||||||血清|||||||20240301110000|||F\r%s",
             service, results);
    return import_view(text_view(text), map);
}

/* Is the result with this value held?  Every other report must be free of `word`. */
static bool
is_held(const struct outcome *o, const char *value)
{
    bool held = false, found = false;
    for (size_t i = 0; i < json_array_size(o->reports); i++) {
        const json_t *report = json_array_get(o->reports, i), *item;
        const json_t *items = json_object_get(report, "items");
        for (size_t k = 0; (item = json_array_get(items, k)) != NULL; k++) {
            if (strcmp(json_string_value(json_object_get(item, "value")), value) == 0) {
                held = json_is_true(json_object_get(report, "held"));
                found = true;
            }
        }
    }
    assert_true(found);
    return held;
}

static void
test_sensitive_tests_are_known_by_every_name(void **state)
{
    (void)state;
    static const char *const names[] = {
        "抗-HIV",
        "HIV抗体",
        "HIV Ag/Ab",
        "ＨＩＶ抗体（初筛）",
        "HIV-1 RNA",
        "KHIV",
        "HIVELISA",
        "人类免疫缺陷病毒抗体",
        "人免疫缺陷病毒抗体",
        "艾滋病毒抗体",
        "P24抗原",
        "梅毒螺旋体抗体",
        "TPPA",
        "TP-PA",
        "TP-Ab",
        "抗-TP",
        "抗 TP",
        "TP抗体",
        "Anti-TP",
        "TRUST",
        "RPR",
        "梅毒甲苯胺红不加热血清试验",
        "快速血浆反应素试验",
        "VDRL",
        "Syphilis IgG",
        "T.pallidum Ab",
        "沙眼衣原体核酸",
        "CT-DNA",
        "NG-DNA",
        "淋球菌培养",
        "解脲脲原体DNA",
        "UU",
    };
    for (size_t i = 0; i < sizeof names / sizeof *names; i++) {
        char results[400];
        snprintf(results, sizeof results, "OBX|1|ST|2004^%s^L||阴性||||||F\r" POTASSIUM,
                 names[i]);
        struct outcome o = run_order("生化", results, NULL);
        if (!is_held(&o, "阴性") || is_held(&o, "4.1")) {
            fail_msg("%s: %s", names[i],
                     is_held(&o, "4.1") ? "the potassium is held, too" : "is not held");
        }
        outcome_free(&o);
    }
}

static void
test_what_only_looks_alike_is_given(void **state)
{
    (void)state;
    static const char *const names[] = {"总蛋白",         "肺炎衣原体抗体IgM",
                                        "肺炎支原体抗体", "乙肝表面抗原",
                                        "Archive no.",    "CT",
                                        "抗TPO抗体",      "TPOAb",
                                        "TPSA",           "钩端螺旋体抗体",
                                        "Shivering",      "NGAL",
                                        "RPROX",          "HBsAg",
                                        "尿素",           "甲状腺过氧化物酶抗体(TPOAb)"};
    for (size_t i = 0; i < sizeof names / sizeof *names; i++) {
        char results[400];
        snprintf(results, sizeof results, "OBX|1|ST|2004^%s^L||阴性||||||F\r", names[i]);
        struct outcome o = run_order("生化", results, NULL);
        if (is_held(&o, "阴性")) {
            fail_msg("%s is held", names[i]);
        }
        outcome_free(&o);
    }
}

/* The word in any place: nothing of it is left in what is open. */
static void
test_no_place_of_an_open_report_speaks_of_it(void **state)
{
    (void)state;
    static const char *const results[] = {
        "OBX|1|ST|2004^抗体^L^56888-1^x^LN||阳性||||||F\r",      /* alternate coding */
        "OBX|1|ST|2004^抗体^L^77^HIV^L||阳性||||||F\r",          /* its name */
        "OBX|1|ST|68961-2||阳性||||||F\r",                       /* LOINC alone */
        "OBX|1|ST|LAB.HIVAB||阳性||||||F\r",                     /* canonical */
        "OBX|1|ST|2004^初筛^L||HIV阳性||||||F\r",                /* value */
        "OBX|1|ST|2004^初筛^L||阳性||||||F||||||^HIV ELISA\r",   /* method */
        "OBX|1|ST|2004^初筛^L||阳性||||||F\rNTE|1||HIV待确证\r", /* note */
        "OBX|1|NM|2951-2^钠^LN||140|mmol/L|||||F\rNTE|1||溶血\rNTE|2||病人HIV阳性\r",
    };
    for (size_t i = 0; i < sizeof results / sizeof *results; i++) {
        char text[800];
        snprintf(text, sizeof text, "%s" POTASSIUM, results[i]);
        struct outcome o = run_order("电解质+HIV", text, NULL);
        assert_false(is_held(&o, "4.1"));
        for (size_t k = 0; k < json_array_size(o.reports); k++) {
            json_t *report = json_array_get(o.reports, k);
            json_object_del(report, "warnings");
            char *all = json_dumps(report, 0);
            bool speaks = strstr(all, "HIV") != NULL || strstr(all, "56888") != NULL ||
                          strstr(all, "68961") != NULL || strstr(all, "阳性") != NULL;
            if (speaks && !json_is_true(json_object_get(report, "held"))) {
                fail_msg("%s: %s", results[i], all);
            }
            free(all);
        }
        outcome_free(&o);
    }
    struct outcome o = run_order("生化", results[7], NULL);
    EXPECT(&o, "0.items.0.note", "溶血"); /* what matters for the sodium stays */
    assert_true(warned(&o, 0, "a note speaks of a sensitive test"));
    outcome_free(&o);
}

static void
test_a_text_that_cannot_be_parted_is_held_whole(void **state)
{
    (void)state;
    struct outcome o = run_order("胸部CT平扫",
                                 "OBX|1|TX|1^检查所见||双肺散在斑片影，既往HIV感染||||||F\r"
                                 "OBX|2|TX|2^检查结论||考虑感染||||||F\r",
                                 NULL);
    EXPECT(&o, "0.kind", "imaging");
    EXPECT(&o, "0.held", "true");
    assert_true(warned(&o, 0, "speaks of a sensitive test"));
    outcome_free(&o);
}

static void
test_a_doubt_is_held_said_and_settled_by_the_code_map(void **state)
{
    (void)state;
    /* TP is total protein, too: then in g/L.  In a screening panel a nameless test may be it.
     */
    struct outcome o = run_order("生化", "OBX|1|NM|TP^TP^L||72|g/L|||||F\r" POTASSIUM, NULL);
    assert_false(is_held(&o, "72"));
    outcome_free(&o);
    o = run_order("免疫", "OBX|1|NM|TP^TP^L||0.08|S/CO|||||F\r" POTASSIUM, NULL);
    assert_true(is_held(&o, "0.08"));
    assert_true(warned(&o, 0, "*,sensitive,TP,no"));
    assert_true(warned(&o, 0, "--system sensitive TP no"));
    outcome_free(&o);
    o = run_order("术前八项", "OBX|1|ST|P07^项目7^L||阴性||||||F\r" POTASSIUM, NULL);
    assert_true(is_held(&o, "阴性"));
    assert_false(is_held(&o, "4.1"));
    outcome_free(&o);
    o = run_order("术前八项", "OBX|1|ST|P01^乙肝表面抗原^L||阴性||||||F\r", NULL);
    assert_false(is_held(&o, "阴性")); /* says what it is */
    outcome_free(&o);
    static const char map[] = "sender,system,local_code,item\nLIS,sensitive,P07,no\n"
                              "*,sensitive,血清A,yes\nLIS,sensitive,2004,no\n";
    o = run_order("术前八项", "OBX|1|ST|P07^项目7^L||阴性||||||F\r", map);
    assert_false(is_held(&o, "阴性"));
    outcome_free(&o);
    o = run_order("生化", "OBX|1|ST|9^血清A^L||阴性||||||F\r", map);
    assert_true(is_held(&o, "阴性"));
    outcome_free(&o);
    o = run_order("生化", "OBX|1|ST|2004^HIV抗体^L||阴性||||||F\r", map);
    assert_true(is_held(&o, "阴性")); /* what is no doubt is not settled by a row */
    outcome_free(&o);
}

static void
test_what_the_charter_adds_is_known_by_name_too(void **state)
{
    (void)state;
    static const char *const codes[] = {"LAB.HCG", "LAB.HBEAG", "LAB.VAG.YEAST"};
    struct codemap *m;
    Hr__Item item;
    hr__item__init(&item);
    assert_int_equal(codemap_new(embedded_find("policy/catalog/catalog.csv")->data,
                                 embedded_find("policy/catalog/names.csv")->data, &m),
                     STATUS_OK);
    static char name[] = "血清人绒毛膜促性腺激素", e[] = "乙肝e抗原", loinc[] = "31844-4";
    item.name = name;
    assert_int_equal(sensitive_result(codemap_sensitive(m), &item, false), SENSITIVE_NO);
    codemap_add_sensitive(m, codes, 3);
    assert_int_equal(sensitive_result(codemap_sensitive(m), &item, false), SENSITIVE_YES);
    item.name = e;
    assert_int_equal(sensitive_result(codemap_sensitive(m), &item, false), SENSITIVE_YES);
    assert_true(sensitive_code(codemap_sensitive(m), text_view(loinc)));
    assert_true(sensitive_text(codemap_sensitive(m), text_view("HIV")));

    /* This name means the vaginal test only if the specimen says so. */
    static char shared[] = "霉菌";
    item.name = shared;
    assert_int_equal(sensitive_result(codemap_sensitive(m), &item, false), SENSITIVE_NO);
    codemap_free(m);
}

static void
test_other_names_of_sensitive_items_restrict_no_ordinary_test(void **state)
{
    (void)state;
    static const struct {
        const char *name;
        bool is_restricted;
    } rows[] = {{"Opiates, urine screen", true},
                {"Benzodiazepine Screen", true},
                {"吗啡", true},
                {"Trichomonas", true},
                {"单纯疱疹病毒2型IgM", true},
                {"单纯疱疹病毒Ⅱ型抗体IgM", true},
                {"HSV-II IgM", true},
                {"α地中海贫血基因缺失", true},
                {"单纯疱疹病毒1型IgM", false},
                {"单纯疱疹病毒1+2型IgM", false},
                {"HSV-I/II IgM", false},
                {"苯巴比妥", false},
                {"苯丙氨酸", false},
                {"地中海贫血筛查", false},
                {"MTHFR基因", false},
                {"EB病毒DNA", false}};
    struct codemap *m;
    assert_int_equal(codemap_new(embedded_find("policy/catalog/catalog.csv")->data,
                                 embedded_find("policy/catalog/names.csv")->data, &m),
                     STATUS_OK);
    for (size_t i = 0; i < sizeof rows / sizeof *rows; i++) {
        Hr__Item item = HR__ITEM__INIT;
        item.name = (char *)(uintptr_t)rows[i].name;
        if ((sensitive_result(codemap_sensitive(m), &item, false) != SENSITIVE_NO) !=
            rows[i].is_restricted) {
            fail_msg("%s", rows[i].name);
        }
    }
    codemap_free(m);
}

/* Words are found at any place of a long text, also where it is looked at in two goes. */
static void
test_words_are_found_at_every_place(void **state)
{
    (void)state;
    struct codemap *m;
    assert_int_equal(codemap_new(embedded_find("policy/catalog/catalog.csv")->data,
                                 embedded_find("policy/catalog/names.csv")->data, &m),
                     STATUS_OK);
    char text[4000];
    for (size_t at = 0; at + 9 < sizeof text; at += 7) {
        memset(text, at % 2 == 0 ? ' ' : 'x', sizeof text);
        memcpy(text + at, " 梅毒 ", 8);
        assert_true(sensitive_text(codemap_sensitive(m),
                                   (struct view){(const uint8_t *)text, sizeof text}));
    }
    memset(text, 'x', sizeof text);
    assert_false(sensitive_text(codemap_sensitive(m),
                                (struct view){(const uint8_t *)text, sizeof text}));
    codemap_free(m);
}

static void
expect_held(const char *title, const char *name, bool expected)
{
    char results[400];
    snprintf(results, sizeof results, "OBX|1|ST|X1^%s||阳性||||||F\r", name);
    struct outcome outcome = run_order(title, results, NULL);
    if (is_held(&outcome, "阳性") != expected) {
        fail_msg("%s under %s is %s", name, title, expected ? "open" : "restricted");
    }
    outcome_free(&outcome);
}

/* Each row has three model-written spellings of one sensitive item. */
static void
test_every_sensitive_item_is_restricted_under_its_ordinary_names(void **state)
{
    static const char *const names[][3] = {
        {"HIV抗体初筛", "艾滋病抗体(ELISA)", "抗HIV(1+2)"},
        {"梅毒抗体测定", "TPPA滴度", "抗梅毒螺旋体IgG"},
        {"TRUST滴度", "梅毒RPR定性", "血浆反应素试验"},
        {"沙眼衣原体抗原", "CT-DNA定量", "衣原体核酸检测"},
        {"淋球菌DNA测定", "NG-RNA", "淋病奈瑟氏菌核酸"},
        {"解脲脲原体RNA", "UU-DNA定量", "解脲支原体(PCR)"},
        {"滴虫镜检", "毛滴虫", "滴虫(TV)"},
        {"毒品五项", "尿液药物滥用检测", "滥用药物五联检"},
        {"吗啡(MOP)", "阿片类物质", "吗啡试验"},
        {"苯丙胺(AMP)", "苯丙胺类", "安非他明定性"},
        {"甲基苯丙胺(MET)", "冰毒检测", "甲基安非他明"},
        {"氯胺酮(KET)", "K粉检测", "氯胺酮试验"},
        {"摇头丸检测", "MDMA定性", "亚甲二氧基甲基苯丙胺"},
        {"大麻(THC)", "四氢大麻酚酸", "大麻类"},
        {"可卡因(COC)", "可卡因代谢物", "可卡因试验"},
        {"美沙酮(MTD)", "美沙酮代谢物", "美沙酮试验"},
        {"苯二氮卓(BZO)", "苯二氮䓬类药物", "苯二氮卓类试验"},
        {"巴比妥类(BAR)", "巴比妥类药物", "尿巴比妥定性"},
        {"HIV确证", "HIV-1抗体免疫印迹", "艾滋病确证试验"},
        {"HTLV-I/II抗体", "人类T淋巴细胞白血病病毒抗体", "人嗜T细胞病毒抗体"},
        {"HSV-2IgG", "单纯疱疹病毒Ⅱ型IgG抗体", "抗单纯疱疹病毒2型抗体"},
        {"HIV-1病毒载量", "HIV-RNA定量", "艾滋病毒核酸"},
        {"生殖支原体DNA", "MG-RNA", "MG-DNA检测"},
        {"染色体核型检查", "外周血染色体检查(550带)", "染色体G显带分析"},
        {"羊水细胞染色体核型分析", "羊水核型分析", "羊水染色体检查"},
        {"染色体微阵列(CMA)", "染色体芯片检测", "CNV-seq检测"},
        {"NIPT-plus", "无创产前筛查", "胎儿游离DNA检测"},
        {"地贫基因检测", "地中海贫血基因诊断", "α-地贫缺失型"},
        {"耳聋基因筛查", "遗传性耳聋基因芯片", "耳聋相关基因"},
        {"BRCA1基因突变", "BRCA1/2基因检测", "BRCA2突变"},
        {"ApoE基因多态性", "载脂蛋白E基因检测", "APOE分型"},
        {"SMN1拷贝数", "SMA携带者筛查", "脊肌萎缩症基因"},
        {"Y染色体AZF微缺失", "Y染色体缺失检测", "无精子因子检测"},
        {"全外显子组检测", "家系全外显子测序", "全外显子基因检测"},
        {"淋球菌培养及药敏", "淋菌培养", "淋病奈瑟菌培养鉴定"},
        {"解脲脲原体培养", "人型支原体计数", "泌尿生殖道支原体培养"}};
    (void)state;
    for (size_t i = 0; i < sizeof names / sizeof *names; i++) {
        for (size_t k = 0; k < 3; k++) {
            expect_held("检验", names[i][k], true);
        }
    }
    expect_held("检验", "外周血细胞染色体检查", true);
    expect_held("检验", "BRCA1/2胚系突变", true);
    expect_held("BRCA1/2基因检测", "BRCA1", true);
    expect_held("ApoE基因检测", "基因型", true);
    expect_held("检验", "BRCA1/2检测", true);
    expect_held("无创DNA产前检测(13、18、21三体)", "21三体", true);
    expect_held("染色体核型分析(G显带,400带)", "核型", true);
    expect_held("产前筛查(无创DNA)", "21三体", true);
    expect_held("BRCA1、BRCA2基因检测", "BRCA1", true);
    expect_held("APOE基因+SLCO1B1基因", "rs429358", true);
    expect_held("APOE基因+SLCO1B1基因", "基因型", true);
}

static void
test_a_protein_a_disease_or_an_advice_restricts_nothing(void **state)
{
    static const char *const names[] = {"BRCA1蛋白",
                                        "BRCA1/2蛋白",
                                        "PSMA基因",
                                        "BRCA1",
                                        "ApoE",
                                        "载脂蛋白E",
                                        "地贫筛查",
                                        "EGFR基因突变",
                                        "骨髓染色体核型分析",
                                        "抗核抗体核型",
                                        "苯巴比妥",
                                        "肠道滴虫",
                                        "大麻花粉IgE",
                                        "乙肝病毒载量",
                                        "SMA",
                                        "胎儿染色体软指标",
                                        "肺炎支原体培养"};
    (void)state;
    for (size_t i = 0; i < sizeof names / sizeof *names; i++) {
        expect_held(names[i], names[i], false);
    }
    expect_held("血常规(五分类)", "靶形红细胞", false);

    const struct sensitive *list = codemap_sensitive(fixture_map(NULL));
    assert_false(sensitive_text(list, text_view("建议行BRCA1基因检测或无创DNA检查")));
}

static void
test_a_joined_title_restricts_unmapped_rows_without_a_unit(void **state)
{
    static const struct {
        const char *title, *result;
        bool held;
    } rows[] = {
        {"血常规+地贫基因", "X1^靶形红细胞||7|||", true},
        {"血常规+地贫基因", "X1^靶形红细胞||7|无||", true},
        {"羊水染色体核型+CMA", "X1^芯片分析||7|||", true},
        {"电解质、无创DNA", "X1^21三体||7|/||", true},
        {"电解质，无创DNA", "X1^21三体||7|||H", true},
        {"血常规+地贫基因", "X1^血色素复测值||7|g/L||", false},
        {"血常规+地贫基因", "X1^涂片所见||7|||AA", false},
        {"血常规+地贫基因", "X1^涂片所见||7|||危急值", false},
        {"血常规+地贫基因", "2823-3^钾^LN||7|||", false},
        {"血常规+地贫基因", "X1^地贫基因||7|||AA", true},
        {"地贫基因", "X1^涂片所见||7|g/L||AA", true},
        {"地贫基因(α，β)", "X1^涂片所见||7|g/L||", true},
        {"血常规(五分类，地贫基因)", "X1^涂片所见||7|g/L||", false},
        {"血常规+地贫基因", "X1^结果||7|g/L||", true},
        {"血常规+网织红细胞", "X1^靶形红细胞||7|||", false},
        {"乙肝五项+HIV抗体", "X1^乙肝表面抗原||7|||", false},
    };
    (void)state;
    for (size_t i = 0; i < sizeof rows / sizeof *rows; i++) {
        char results[400];
        snprintf(results, sizeof results, "OBX|1|ST|%s|||F\r" POTASSIUM, rows[i].result);
        struct outcome outcome = run_order(rows[i].title, results, NULL);
        if (is_held(&outcome, "7") != rows[i].held) {
            fail_msg("%s under %s", rows[i].result, rows[i].title);
        }

        assert_false(is_held(&outcome, "4.1"));
        char *open = json_dumps(json_array_get(outcome.reports, 0), 0);
        assert_int_equal(strstr(open, rows[i].title) != NULL,
                         strcmp(rows[i].title, "血常规+网织红细胞") == 0);
        free(open);
        outcome_free(&outcome);
    }
}

static void
test_the_title_of_a_later_row_restricts_that_row(void **state)
{
    static const char table[] =
        "报告单号,身份证号,检查项目,项目代码,项目名称,结果,采样时间\n"
        "B1,11010519491231002X,电解质,X0,外观,黄,2024-03-01 08:03\n"
        "B1,11010519491231002X,肝功能,X3,乳糜程度,轻度,2024-03-01 08:03\n"
        "B1,11010519491231002X,羊水染色体核型+CMA,X1,芯片分析,重复,2024-03-01 08:03\n"
        "B1,11010519491231002X,羊水染色体核型+CMA,X2,送检量,足量,2024-03-01 08:03\n";
    (void)state;
    struct outcome outcome =
        import_view(text_view(table), "sender,system,local_code,item\n*,sensitive,X2,no\n");
    assert_true(is_held(&outcome, "重复"));
    assert_false(is_held(&outcome, "黄"));
    assert_false(is_held(&outcome, "足量"));
    assert_false(is_held(&outcome, "轻度"));
    outcome_free(&outcome);
}

static void
test_the_operator_learns_of_a_row_that_a_tables_title_restricts(void **state)
{
    static const char table[] =
        "报告单号,身份证号,检查项目,项目代码,项目名称,结果,采样时间\n"
        "B1,11010519491231002X,羊水染色体核型+CMA,X1,芯片分析,重复,2024-03-01 08:03\n";
    (void)state;
    struct outcome outcome = import_view(text_view(table), NULL);
    char *warnings = json_dumps(outcome.reports, 0);
    assert_true(is_held(&outcome, "重复"));
    assert_non_null(strstr(warnings, "*,sensitive,X1,no"));
    free(warnings);
    outcome_free(&outcome);
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_sensitive_tests_are_known_by_every_name),
        cmocka_unit_test(test_what_only_looks_alike_is_given),
        cmocka_unit_test(test_no_place_of_an_open_report_speaks_of_it),
        cmocka_unit_test(test_a_text_that_cannot_be_parted_is_held_whole),
        cmocka_unit_test(test_a_doubt_is_held_said_and_settled_by_the_code_map),
        cmocka_unit_test(test_what_the_charter_adds_is_known_by_name_too),
        cmocka_unit_test(test_other_names_of_sensitive_items_restrict_no_ordinary_test),
        cmocka_unit_test(test_every_sensitive_item_is_restricted_under_its_ordinary_names),
        cmocka_unit_test(test_a_protein_a_disease_or_an_advice_restricts_nothing),
        cmocka_unit_test(test_a_joined_title_restricts_unmapped_rows_without_a_unit),
        cmocka_unit_test(test_the_title_of_a_later_row_restricts_that_row),
        cmocka_unit_test(test_the_operator_learns_of_a_row_that_a_tables_title_restricts),
        cmocka_unit_test(test_words_are_found_at_every_place),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
