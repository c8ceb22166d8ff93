/* Goal: a printed name leads to its own item or to none, and never to a namesake. */
#include "tests/import/fixture.h"

#include "node/results/import/codes/matcher.h"

#define RESULT(...) {__VA_ARGS__, .kind = "laboratory"}

struct example {
    const char *code; /* "" means that the matcher must not decide. */
    struct match_query query;
};

static const struct suggest *
names(void)
{
    return codemap_names(fixture_map(NULL));
}

static const struct catalog_item *
item_of(const char *code)
{
    return catalog_by_code(suggest_catalog(names()), text_view(code));
}

static void
expect_all(const struct example *examples, size_t count)
{
    size_t wrong = 0;
    for (const struct example *e = examples; e < examples + count; e++) {
        const struct catalog_item *item = match_item(names(), &e->query);
        const char *code = item == NULL ? "" : item->code;
        if (strcmp(code, e->code) != 0) {
            print_error("%s is '%s', not '%s'\n", e->query.name, code, e->code);
            wrong++;
        }
    }
    assert_int_equal(wrong, 0);
}

static void
test_usual_spellings_are_matched(void **state)
{
    static const struct example examples[] = {
        {"LAB.CREA", RESULT("血清肌酐测定（肌氨酸氧化酶法）")},
        {"LAB.ALT", RESULT("★谷丙转氨酶ALT(急)")},
        {"LAB.ALT", RESULT("丙氨酸氨基转移酶(ALT/GPT)")},
        {"LAB.RUBELLA.IGM", RESULT("风疹病毒IgM(RV-IgM)")},
        {"LAB.WBC", RESULT("白细胞", .value = "400", .unit = "/mm3", .specimen = "全血")},
        {"LAB.GLU", RESULT("葡萄糖(空腹)测定(静脉血)")},
        {"LAB.TESTO.FREE", RESULT("睾酮(游离)")},
        {"LAB.MCH", RESULT("平均血红蛋白含量")},
        {"LAB.NSE", RESULT("神经烯醇化酶(NSE)")},
        {"LAB.ALB", RESULT("3.白蛋白溴甲酚绿法")},
        {"LAB.WBC", RESULT("●白血球(复查)")},
        {"LAB.CO2", RESULT("碳酸氢根")},
        {"LAB.DDIMER.ANY", RESULT("D-D二聚体定量")},
        {"LAB.EOS.PCT", RESULT("嗜酸细胞(%)")},
        {"LAB.RDW.CV", RESULT("RBC分布宽度CV")},
        {"LAB.TT", RESULT("凝血酶时间（秒）")},
        {"LAB.GGT", RESULT("r-转肽酶")},
        {"LAB.ABO", RESULT("ABO正定型", .value = "A")},
        {"LAB.ABO", RESULT("ABO血型(正定型）", .value = "A型")},
        {"LAB.AB_SCREEN", RESULT("血型单特异性抗体筛查", .value = "阳性")},
        {"LAB.UDIP.WBC",
         RESULT("白细胞", .value = "15", .unit = "cells/uL", .panel = "尿常规")},
        {"LAB.USED.WBC",
         RESULT("白细胞", .value = "15", .unit = "cells/uL", .panel = "尿沉渣")},
        {"LAB.CRP.HS", RESULT("超敏C反应蛋白(CRP)")},
        {"LAB.HBSAG.QUANT", RESULT("乙肝病毒表面抗原定量(发光法)", .value = "0.01")},
        {"PATH.SURGICAL", {"手术标本检查与诊断", .kind = "pathology", .specimen = "宫颈"}},
        {"CT.CHEST.PLAIN", {"CT胸部平扫(64排)", .kind = "imaging"}},
    };
    (void)state;
    expect_all(examples, sizeof examples / sizeof *examples);
}

static void
test_unit_specimen_and_panel_choose_among_namesakes(void **state)
{
    static const struct example examples[] = {
        {"LAB.CA.ION", RESULT("钙离子", .unit = "mmol/L", .reference = "1.1-1.35")},
        {"LAB.CA", RESULT("钙离子", .value = "1.2", .unit = "mmol/L", .reference = "2.1-2.6")},
        {"LAB.CA.BLD", RESULT("钙", .unit = "mmol/L", .specimen = "全血", .panel = "微量元素")},
        {"LAB.FE.BLD", RESULT("铁", .unit = "mmol/L", .specimen = "全血", .panel = "微量元素")},
        {"LAB.FE", RESULT("铁", .unit = "umol/L", .specimen = "血清", .panel = "微量元素")},
        {"LAB.THYROGLOBULIN", RESULT("Tg", .unit = "ng/mL")},
        {"LAB.BG.PH", RESULT("酸碱度", .value = "6.95", .panel = "血气分析")},
        {"LAB.BG.PH", RESULT("pH", .value = "6.98", .specimen = "动脉血")},
        {"LAB.BG.HCO3", RESULT("碳酸氢根", .unit = "mmol/L", .panel = "血气分析")},
        {"LAB.CKMB.MASS", RESULT("肌酸激酶同工酶", .unit = "ng/mL")},
        {"LAB.TEG.K", RESULT("K", .unit = "min", .panel = "血栓弹力图")},
        {"", RESULT("尿素氮", .unit = "mg/dL")},
        {"LAB.NEUT.ABS", RESULT("中性粒细胞", .unit = "10^9/L")},
        {"LAB.UDIP.PRO", RESULT("蛋白质", .value = "1+", .specimen = "尿液")},
        {"LAB.UDIP.GLU",
         RESULT("葡萄糖", .value = "阴性", .unit = "mmol/L", .panel = "尿常规")},
        {"LAB.UDIP.RBC", RESULT("隐血", .value = "2+", .neighbours = NEIGHBOURS_URINE)},
        {"LAB.UDIP.WBC", RESULT("白细胞", .value = "2+", .neighbours = NEIGHBOURS_URINE)},
        {"LAB.MCHC", RESULT("血红蛋白浓度", .unit = "g/L", .reference = "316-354")},
        {"LAB.HGB", RESULT("血红蛋白浓度", .unit = "g/L", .reference = "170-200")},
        {"LAB.ST.OB", RESULT("隐血", .value = "阴性", .specimen = "大便")},
        {"LAB.USED.WBC", RESULT("白细胞", .value = "5", .unit = "/uL", .specimen = "尿")},
    };
    (void)state;
    expect_all(examples, sizeof examples / sizeof *examples);
}

static void
test_a_blood_gas_setting_and_a_method_outrank_a_synonym(void **state)
{
    static const struct example examples[] = {
        {"LAB.BG.K", RESULT("血钾(K+)", .value = "4.1", .panel = "血气分析")},
        {"LAB.BG.NA", RESULT("Sodium", .value = "140", .specimen = "动脉血")},
        {"LAB.BG.CL", RESULT("氯", .value = "99", .neighbours = NEIGHBOURS_GASES)},
        {"LAB.GLU.BLD", RESULT("血糖", .value = "5", .specimen = "静脉血", .panel = "血气")},
        {"LAB.BG.LAC", RESULT("乳酸", .value = "1.1", .panel = "血气; 生化")},
        {"LAB.BG.HGB", RESULT("tHb", .value = "14", .unit = "g/dL", .panel = "血气+电解质")},
        {"LAB.K", RESULT("钾", .value = "4.1", .specimen = "血清", .panel = "电解质+血气分析")},
        {"LAB.K", RESULT("血清钾", .value = "4.1", .neighbours = NEIGHBOURS_GASES)},
        {"LAB.K", RESULT("钾", .panel = "电解质+血气分析")},
        {"LAB.HGB",
         RESULT("血红蛋白", .value = "140", .specimen = "动脉血", .panel = "血常规; 血气")},
        {"", RESULT("梅毒抗体(TRUST法)")},
        {"", RESULT("梅毒螺旋体抗体（rpr法）")},
        {"", RESULT("梅毒抗体测定(VDRL法)")},
        {"", RESULT("梅毒抗体(甲苯胺红法)")},
        {"", RESULT("梅毒血清反应素试验(TPPA法)")},
        {"LAB.TPAB", RESULT("梅毒抗体(TPPA法)")},
        {"LAB.TPAB", RESULT("梅毒抗体(化学发光法)")},
        {"LAB.SYPH.NONTREP", RESULT("梅毒反应素(TRUST法)")},
        {"LAB.LDH", RESULT("乳酸脱氢酶(乳酸法)")},
        {"LAB.TP", RESULT("总蛋白(双缩脲法)")},
        {"", RESULT("总蛋白(邻苯三酚红法)")},
        {"", RESULT("TP(苄索氯铵法)", .unit = "g/L")},
        {"LAB.U.PROT", RESULT("总蛋白(邻苯三酚红法)", .unit = "mg/L", .specimen = "尿")},
        {"LAB.CSF.PROT", RESULT("脑脊液总蛋白(磺基水杨酸法)")},
    };
    (void)state;
    expect_all(examples, sizeof examples / sizeof *examples);
}

static void
test_a_remembered_method_answers_only_for_its_own_item(void **state)
{
    const struct catalog_item *antibody = item_of("LAB.TPAB");
    const struct catalog_item *reagin = item_of("LAB.SYPH.NONTREP");
    (void)state;
    for (int round = 0; round < 2; round++) {
        assert_ptr_equal(suggest_by_method(names(), "梅毒抗体(TRUST法)", antibody), reagin);
        assert_null(suggest_by_method(names(), "梅毒抗体(TPPA法)", antibody));
        assert_null(suggest_by_method(names(), "梅毒抗体(TRUST法)", reagin));
        assert_ptr_equal(suggest_by_method(names(), "梅毒抗体(TPPA法)", reagin), antibody);
    }
}

static void
test_doubt_leaves_a_name_undecided(void **state)
{
    static const struct example examples[] = {
        {"", RESULT("餐后血糖", .unit = "mmol/L")},
        {"", RESULT("甲肝抗体", .value = "阳性")},
        {"", RESULT("钙离子", .value = "1.8", .unit = "mmol/L")},
        {"", RESULT("酸碱度", .value = "7.0")},
        {"", RESULT("淋巴细胞计数", .unit = "%")},
        {"", RESULT("白细胞", .unit = "/HP")},
        {"", RESULT("白细胞计数", .value = "120", .unit = "/uL")},
        {"", RESULT("红细胞", .value = "2", .neighbours = NEIGHBOURS_STOOL)},
        {"", RESULT("ALB", .value = "25", .unit = "mg/L")},
        {"", RESULT("TT", .unit = "nmol/L")},
        {"", RESULT("葡萄糖(3小时)")},
        {"", RESULT("白蛋白(电泳法)")},
        {"", RESULT("类风湿因子IgA")},
        {"", RESULT("睾酮(F-TEST)")},
        {"", RESULT("肌酐(CREA-U)")},
        {"", RESULT("酮体")},
        {"", RESULT("凝血酶时间(PT)")},
        {"", RESULT("餐后胰岛素(INS)")},
        {"", RESULT("0.5葡萄糖")},
        {"", RESULT("血糖筛查")},
        {"", RESULT("E抗原", .panel = "Rh血型分型")},
        {"", RESULT("标准化比值", .panel = "狼疮抗凝物")},
        {"", RESULT("红细胞", .value = "12", .specimen = "尿")},
        {"", RESULT("纤维蛋白原(mg/dL)")},
        {"", RESULT("III型前胶原")},
        {"", RESULT("尿素/肌酐")},
        {"", {"胸部某某CT", .kind = "imaging"}},
        {"", {.name = "EGFR"}},
        {"", {.name = "痰抗酸染色"}},
    };
    (void)state;
    expect_all(examples, sizeof examples / sizeof *examples);
}

static void
test_an_abbreviation_that_adds_nothing_is_ignored(void **state)
{
    static const struct example examples[] = {
        {"LAB.FERR", RESULT("铁蛋白SF")},
        {"LAB.FERR", RESULT("(TDB)铁蛋白")},
        {"LAB.U.MG", RESULT("尿镁(Mg)")},
        {"LAB.MG", RESULT("血清镁(Mg2+,Mg)")},
        {"LAB.CREA", RESULT("血肌酐(Cr,Crea)")},
        {"LAB.PROG", RESULT("孕酮(黄体酮)(Prog)")},
        {"LAB.BCTX", RESULT("β-胶原降解产物β-CTX")},
        {"LAB.USED.GRANULAR", RESULT("颗粒管型 Granu")},
        {"LAB.CRP.HS", RESULT("C反应蛋白(hs-CRP)")},
        {"LAB.HSV2.IGG", RESULT("单纯疱疹病毒Ⅱ型IgG抗体(HSVⅡ-IgG)")},
    };
    (void)state;
    expect_all(examples, sizeof examples / sizeof *examples);
}

static void
test_an_abbreviation_that_may_change_the_test_is_refused(void **state)
{
    static const struct example examples[] = {
        {"", RESULT("钙(iCa)")},
        {"", RESULT("钙(NCA)")},
        {"", RESULT("维生素D(VD3)")},
        {"", RESULT("钙(CI)")},
        {"", RESULT("葡萄糖(2h)")},
        {"", RESULT("葡萄糖(PBG)")},
        {"", RESULT("胰岛素(INS60)")},
        {"", RESULT("碱性磷酸酶(BALP)")},
        {"", RESULT("碱性磷酸酶(PLAP)")},
        {"", RESULT("肌酐(U-Cr)")},
        {"", RESULT("尿酸(UA-U)")},
        {"", RESULT("胱抑素C(UCC)")},
        {"", RESULT("癌胚抗原(CSF)")},
        {"", RESULT("肌酸激酶(CK-MM)")},
        {"", RESULT("乳酸脱氢酶(LDH1)")},
        {"", RESULT("低密度脂蛋白(OXLDL)")},
        {"", RESULT("类风湿因子(RF-IgA)")},
        {"", RESULT("甲胎蛋白(MOM)")},
        {"", RESULT("尿酸(POST)")},
        {"", RESULT("尿酸(dialysate)")},
        {"", RESULT("总蛋白(TPPA)")},
        {"", RESULT("淋巴细胞百分比(LYM#)")},
        {"", RESULT("总胆固醇(TC/HDL)")},
        {"", RESULT("糖化血红蛋白(HbA1)")},
        {"", RESULT("血红蛋白H")},
        {"", RESULT("球蛋白G")},
        {"", RESULT("铁蛋白XYZ")},
        {"", RESULT("尿肌酐 Cr")},
        {"", RESULT("尿肌酐,CREA")},
        {"", RESULT("EB病毒抗体(RTA)")},
        {"", RESULT("巨细胞病毒抗体IgG(AI)")},
        {"", RESULT("单纯疱疹病毒抗体IgG(HSV-2)")},
        {"", RESULT("单纯疱疹病毒抗体IgM(HSV-II)")},
        {"", RESULT("SF", .unit = "ng/mL")},
    };
    (void)state;
    expect_all(examples, sizeof examples / sizeof *examples);
}

static void
test_word_order_numbering_and_scale_are_read(void **state)
{
    static const struct example examples[] = {
        {"LAB.MPO_AB", RESULT("髓过氧化物酶抗体")},
        {"LAB.HEVIGM", RESULT("抗戊肝IgM抗体")},
        {"LAB.CRP", RESULT("12、C反应蛋白")},
        {"LAB.HGB", RESULT("血红蛋白含量")},
        {"LAB.CD4.PCT", RESULT("辅助/诱导T淋巴细胞百分比")},
        {"LAB.CD4.ABS", RESULT("CD3+CD4+绝对计数")},
        {"LAB.TC_HDL", RESULT("TC/HDL", .value = "3.1")},
        {"LAB.UDIP.KET", RESULT("Ketones", .specimen = "urine")},
        {"LAB.MONO.PCT", RESULT("單核細胞率")},
        {"", RESULT("血清蛋白")},
        {"", RESULT("谷丙酶/谷草酶")},
        {"", RESULT("抗凝血酶原抗体")},
        {"", RESULT("淋巴细胞百分比(LYM计数)")},
        {"", RESULT("B型流感嗜血杆菌抗原")},
        {"LAB.PTR", RESULT("PT比率")},
        {"LAB.AG_RATIO", RESULT("血清白蛋白/血清球蛋白(计算值)", .value = "1.5")},
        {"LAB.USED.RBC", RESULT("红细胞", .value = "8", .unit = "p/μL", .specimen = "尿")},
        {"LAB.HPV.16", RESULT("HPV-DNA-16型")},
        {"", RESULT("HPV-DNA-11型")},
        {"", RESULT("钙(计算值)", .value = "2.2")},
        {"", RESULT("尿白蛋白/血清肌酐", .value = "2")},
        {"", RESULT("TC/HDL")},
        {"", RESULT("谷丙/谷草比值")},
        {"", RESULT("肌酐比值")},
        {"", RESULT("凝血酶时间比值")},
        {"", RESULT("血红蛋白百分比")},
        {"", RESULT("抗E抗体")},
        {"", RESULT("白蛋白(前)")},
        {"", RESULT("1.25羟维生素D")},
    };
    (void)state;
    expect_all(examples, sizeof examples / sizeof *examples);
}

static void
test_urine_is_of_a_whole_day_only_if_the_result_says_so(void **state)
{
    static const struct example examples[] = {
        {"", RESULT("尿儿茶酚胺")},
        {"", RESULT("尿游离皮质醇")},
        {"", RESULT("VMA")},
        {"", RESULT("尿量", .value = "300", .unit = "mL")},
        {"", RESULT("尿游离皮质醇", .value = "80", .unit = "nmol/L")},
        {"LAB.U24.CORTISOL", RESULT("尿游离皮质醇", .value = "80", .unit = "nmol/24h")},
        {"LAB.U24.CATECHOL", RESULT("尿儿茶酚胺", .specimen = "24小时尿")},
        {"LAB.U24.K", RESULT("尿钾", .value = "40", .unit = "mmol/24h")},
        {"LAB.U.K", RESULT("尿钾", .value = "40", .unit = "mmol/L", .specimen = "24小时尿")},
    };
    (void)state;
    expect_all(examples, sizeof examples / sizeof *examples);
}

static void
test_a_specimen_or_panel_completes_a_name(void **state)
{
    static const struct example examples[] = {
        {"LAB.PLR.ADA", RESULT("ADA", .specimen = "胸腔积液")},
        {"LAB.ASC.ADA", RESULT("腺苷脱氨酶", .panel = "腹水生化")},
        {"LAB.SPE.ALB", RESULT("白蛋白", .value = "58", .unit = "%", .panel = "蛋白电泳")},
        {"LAB.USED.YEAST", RESULT("真菌[镜检]", .unit = "/HP", .specimen = "尿")},
        {"LAB.CSF.PROT", RESULT("總蛋白", .panel = "腦脊液生化")},
        {"LAB.CSF.WBC", RESULT("有核细胞计数", .panel = "脑脊液常规")},
        {"", RESULT("ADA", .specimen = "胸腹水")},
        {"", RESULT("ADA", .specimen = "胸水/腹水")},
        {"", RESULT("ADA", .specimen = "心包积液", .panel = "胸水生化")},
        {"", RESULT("CEA", .specimen = "腹水")},
        {"", RESULT("白蛋白", .value = "58", .unit = "%", .panel = "尿蛋白电泳")},
        {"", RESULT("A2", .value = "2.5", .unit = "%", .panel = "血红蛋白电泳")},
        {"", RESULT("真菌(镜检)", .panel = "粪便常规")},
        {"", RESULT("急诊-真菌(镜检)", .panel = "粪便常规")},
        {"", RESULT("尿转铁蛋白", .value = "2", .unit = "mg/g·Cr")},
        {"LAB.U.ACR", RESULT("尿微量白蛋白", .value = "12", .unit = "mg/g")},
        {"LAB.UDIP.GLU", RESULT("★口尿液分析-葡萄糖", .value = "阴性")},
        {"LAB.ALB", RESULT("肝功能：白蛋白", .value = "40", .unit = "g/L")},
        {"", RESULT("透析后-尿素", .value = "7", .unit = "mmol/L")},
        {"LAB.GGT", RESULT("谷氨酰氨基转", .code = "GGT", .value = "52", .unit = "U/L")},
        {"", RESULT("透析后尿素", .code = "UREA", .value = "7", .unit = "mmol/L")},
        {"", RESULT("糖类抗原", .code = "125", .value = "7", .unit = "U/mL")},
        {"LAB.FLD.GLU",
         RESULT("生化-葡萄糖", .value = "3", .unit = "mmol/L", .specimen = "透析液")},
    };
    (void)state;
    expect_all(examples, sizeof examples / sizeof *examples);
}

static void
test_an_undecided_name_gets_the_nearest_items(void **state)
{
    const struct catalog_item *near[MATCH_NEAREST_MAX];
    const struct match_query misspelt = RESULT("碱性磷酸梅"), unknown = RESULT("舌诊");
    (void)state;
    assert_true(match_nearest(names(), &misspelt, near) > 0);
    assert_string_equal(near[0]->code, "LAB.ALP");
    assert_int_equal(match_nearest(names(), &unknown, near), 0);
}

static bool
could_be(const struct match_query *q, const char *code)
{
    const struct match_reading reading = match_read(names(), q);
    return match_could_be(names(), q, &reading, item_of(code));
}

static void
test_an_unmapped_result_could_be_only_a_similar_item(void **state)
{
    const struct match_query similar = RESULT("钾(二号机复核)", .unit = "mmol/L");
    const struct match_query bare = RESULT("X17", .unit = "mmol/L");
    const struct match_query urine = RESULT("钾", .specimen = "尿液");
    (void)state;
    assert_true(could_be(&similar, "LAB.K"));
    assert_false(could_be(&similar, "LAB.NA"));
    assert_true(could_be(&bare, "LAB.K"));
    assert_false(could_be(&bare, "LAB.APTT"));
    assert_false(could_be(&urine, "LAB.K"));
}

static void
test_the_site_of_an_examination_is_no_laboratory_specimen(void **state)
{
    static const struct example examples[] = {
        {"PATH.CYTO.FNA",
         {"细胞学制片（穿刺细胞学）", .kind = "pathology", .specimen = "支气管旁淋巴结"}},
        {"", {"胃镜", .kind = "pathology"}},
        {"", {"电子结肠镜检查", .kind = "pathology"}},
        {"PATH.BLOCK", {"组织或细胞蜡块", .kind = "pathology", .specimen = "宫颈"}},
    };
    (void)state;
    expect_all(examples, sizeof examples / sizeof *examples);
}

static void
test_a_long_name_may_change_its_order_and_weak_characters(void **state)
{
    static const struct example examples[] = {
        {"LAB.PSA.FREE", RESULT("前列腺游离特异性抗原")},
        {"LAB.IMA", RESULT("缺血性修饰白蛋白")},
        {"LAB.IBIL", RESULT("非结合型胆红素")},
        {"LAB.HSV2.IGG", RESULT("Ⅱ型单纯疱疹病毒IgG抗体")},
        {"", RESULT("球蛋白白蛋白比值")},
        {"", RESULT("糖类抗原152")},
        {"", RESULT("高密度脂蛋白亚型")},
        {"", RESULT("活性蛋白C")},
        {"", RESULT("前列腺游离特异性抗原(AFP)")},
    };
    (void)state;
    expect_all(examples, sizeof examples / sizeof *examples);
}

static void
test_notes_codes_and_homophones_are_read(void **state)
{
    static const struct example examples[] = {
        {"LAB.K", RESULT("钾(门诊生化)")},
        {"LAB.CREA", RESULT("肌酐(Cr,酶法)")},
        {"LAB.CREA", RESULT("酶法肌酐")},
        {"LAB.TP", RESULT("250301001总蛋白")},
        {"LAB.K", RESULT("01钾")},
        {"LAB.TSAT", RESULT("转铁蛋白饱合度")},
        {"LAB.PCNA", RESULT("抗PCNA")},
        {"LAB.UREA", RESULT("尿  素")},
        {"LAB.VAG.CLEAN", RESULT("清洁度", .specimen = "分泌物", .panel = "白带常规")},
        {"", RESULT("白细胞", .specimen = "分泌物")},
        {"", RESULT("060血糖")},
        {"", RESULT("抗血小板")},
        {"", RESULT("淀粉酶(血、尿)")},
        {"", RESULT("血糖(POCT)")},
        {"", RESULT("尿素(透析后,酶法)")},
    };
    (void)state;
    expect_all(examples, sizeof examples / sizeof *examples);
}

static void
test_a_word_of_a_neighbouring_test_vetoes_the_item(void **state)
{
    static const struct example examples[] = {
        {"LAB.HBV.DNA", RESULT("乙肝病毒脱氧核糖核酸")},
        {"", RESULT("乙肝病毒RNA")},
        {"", RESULT("CD4+CD8+")},
        {"", RESULT("载脂蛋白（a）")},
        {"", RESULT("糖耐量(空腹)")},
        {"", RESULT("钙(计算)")},
        {"LAB.CA", RESULT("Calcium")},
        {"", RESULT("黄体酮试验")},
        {"", RESULT("真菌镜检", .panel = "粪便常规")},
        {"LAB.FUNGUS.SMEAR", RESULT("真菌涂片", .panel = "粪便常规")},
    };
    (void)state;
    expect_all(examples, sizeof examples / sizeof *examples);
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_usual_spellings_are_matched),
        cmocka_unit_test(test_unit_specimen_and_panel_choose_among_namesakes),
        cmocka_unit_test(test_a_blood_gas_setting_and_a_method_outrank_a_synonym),
        cmocka_unit_test(test_a_remembered_method_answers_only_for_its_own_item),
        cmocka_unit_test(test_doubt_leaves_a_name_undecided),
        cmocka_unit_test(test_an_abbreviation_that_adds_nothing_is_ignored),
        cmocka_unit_test(test_an_abbreviation_that_may_change_the_test_is_refused),
        cmocka_unit_test(test_word_order_numbering_and_scale_are_read),
        cmocka_unit_test(test_urine_is_of_a_whole_day_only_if_the_result_says_so),
        cmocka_unit_test(test_a_specimen_or_panel_completes_a_name),
        cmocka_unit_test(test_an_undecided_name_gets_the_nearest_items),
        cmocka_unit_test(test_an_unmapped_result_could_be_only_a_similar_item),
        cmocka_unit_test(test_the_site_of_an_examination_is_no_laboratory_specimen),
        cmocka_unit_test(test_a_long_name_may_change_its_order_and_weak_characters),
        cmocka_unit_test(test_notes_codes_and_homophones_are_read),
        cmocka_unit_test(test_a_word_of_a_neighbouring_test_vetoes_the_item),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
