/* Goal: a name gets exactly the items of its examinations, and one that is not understood is
 * never taken for another examination. Method: names as radiology systems write them, with
 * model-labelled meanings; the catalog's own names; and names that a seeded generator composes
 * from parts whose items it knows. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "node/core/home/embedded.h"
#include "node/results/import/codes/suggest.h"

static struct catalog *catalog;
static struct suggest *names;

static int
open_catalog(void **state)
{
    (void)state;
    if (catalog_new(embedded_find("policy/catalog/catalog.csv")->data,
                    embedded_find("policy/catalog/names.csv")->data, &catalog) != STATUS_OK) {
        return 1;
    }
    names = suggest_new(catalog);
    return 0;
}

static int
close_catalog(void **state)
{
    (void)state;
    suggest_free(names);
    catalog_free(catalog);
    return 0;
}

/* `codes` lists the items in any order, and "?" if something has none. */
static void
expect(const struct examination_source *source, const char *codes)
{
    char got[1000] = "", wanted[1000];
    const struct examinations reading = examinations_read(source);
    const struct examination_items found = suggest_examinations(names, &reading);
    bool is_right = (found.missing != 0) == (strchr(codes, '?') != NULL);
    size_t count = 0;
    snprintf(wanted, sizeof wanted, "%s", codes);
    for (char *code = strtok(wanted, " ?"); code != NULL; code = strtok(NULL, " ?"), count++) {
        is_right &= examination_items_have(&found, catalog_by_code(catalog, text_view(code)));
    }
    for (size_t i = 0; i < found.count; i++) {
        snprintf(got + strlen(got), sizeof got - strlen(got), "%s ", found.at[i]->code);
    }
    if (!is_right || count != found.count) {
        fail_msg("%s: %s%s, and not %s", source->name, got, found.missing != 0 ? "?" : "",
                 codes);
    }
}

static bool
could_be(const char *name, const char *code)
{
    const struct catalog_item *item = catalog_by_code(catalog, text_view(code));
    const struct examinations done = examinations_named(name);
    const struct examinations ordered = examinations_of_item(item->code, item->name);
    return examinations_could_be(&done, &ordered);
}

static void
test_names_get_their_items(void **state)
{
    static const char *const cases[][2] = {
        {"64排CT平扫（胸部）(单次多层螺旋CT)(医保);", "CT.CHEST.PLAIN"},
        {"胸部+上腹部CT增强,头颅CT平扫",
         "CT.CHEST.PLAIN_CE CT.ABD_UPPER.PLAIN_CE CT.HEAD.PLAIN"},
        {"头颅CT+胸部CT增强", "CT.HEAD.PLAIN CT.CHEST.PLAIN_CE"},
        {"CT平扫胸部 CT增强上腹部", "CT.CHEST.PLAIN CT.ABD_UPPER.PLAIN_CE"},
        {"盆腔CT平扫;同时增强加收;碘海醇注射液", "CT.PELVIS.PLAIN_CE"},
        {"盆腔CT平扫;胸部CT平扫;同时增强加收", "CT.PELVIS.PLAIN CT.CHEST.PLAIN ?"},
        {"CT平扫（胸部及肩部）(右肩关节)|", "CT.SHOULDER.R.PLAIN"},
        {"CT上腹部(肝、胆、脾、胰)", "CT.ABD_UPPER.PLAIN"},
        {"CT平扫(肝胆脾)", "CT.ABD_UPPER.PLAIN"},
        {"腹部/前列腺/MR(1.5T)/平扫", "MR.PROSTATE.PLAIN"},
        {"CT胸8-10、腰1-骶1椎间盘", "CT.TSPINE.PLAIN CT.LSPINE_DISC.PLAIN"},
        {"CT检查颈椎间盘及椎体", "CT.CSPINE_DISC.PLAIN CT.CSPINE.PLAIN"},
        {"颈、胸、腰椎MR", "MR.CSPINE.PLAIN MR.TSPINE.PLAIN MR.LSPINE.PLAIN"},
        {"头颅+颈部联合CT血管成像", "CTA.HEAD_NECK"},
        {"CT造影(胸主动脉)", "CTA.THORACIC_AORTA"},
        {"DR腰椎正侧位（打片）", "DR.LSPINE.FRONT_LAT"},
        {"冠脉CTA(含钙化积分)", "CTA.CORONARY CT.CALCIUM_SCORE"},
        {"冠脉CT钙化积分", "CT.CALCIUM_SCORE"},
        {"胸部CT(河西院区)", "CT.CHEST.PLAIN"},
        {"膝关节MR(左下肢)", "MR.KNEE.L.PLAIN"},
        {"肺功能(通气+弥散)", "PFT.SPIROMETRY PFT.DLCO"},
        {"免散瞳眼底照相(双眼)", "EYE.FUNDUS"},
        {"上腹部彩超(肝胆胰脾肾)", "US.ABD.WHOLE"},
        {"上腹部彩超(胆囊)", "US.GALLBLADDER"},
        {"腹部软组织彩超", "US.SOFT_TISSUE"},
        {"盆腔彩超(前列腺)", "US.PROSTATE"},
        {"全腹彩超(肝、胆、胰、脾、双肾、膀胱)", "US.ABD.WHOLE ?"},
        {"泌尿系彩超(残余尿)", "US.URINARY US.RESIDUAL_URINE"},
        {"盆腔(前列腺)彩超", "US.PROSTATE"},
        {"颈动脉甲状腺彩超", "US.CAROTID US.THYROID"},
        {"颈动脉椎动脉彩超", "US.NECK_VESSELS"},
        {"甲状腺彩超(含颈部淋巴结)", "US.THYROID_NODES"},
        {"肝脏彩超+弹性成像", "US.LIVER US.LIVER.ELASTO"},
        {"胸片+腰椎正侧位", "DR.CHEST DR.LSPINE.FRONT_LAT"},
        {"动态心电图+动态血压", "EP.HOLTER FUNC.ABPM"},
        {"头颅CT+颅骨", "CT.HEAD.PLAIN"},
        {"头颅CT+颅骨片", "CT.HEAD.PLAIN DR.SKULL"},
        {"左肱骨头CT", "CT.LIMB_JOINT.PLAIN_3D_MPR"},
        {"盆腔MR平扫+弥散功能成像", "MR.PELVIS.PLAIN"},
        {"左下肢DR膝关节正侧位", "DR.KNEE.L.FRONT_LAT"},
        {"上肢(上肢肘关节DR(右侧))", "DR.ELBOW.R"},
        {"左手CT腕关节平扫", "CT.HAND.L.PLAIN CT.WRIST.PLAIN"},
        {"左足左踝CT", "CT.FOOT.L.PLAIN CT.ANKLE.L.PLAIN"},
        {"早孕彩超", "US.OB.EARLY"},
        {"产科超声(NT)", "US.OB.NT"},
        {"上腹部B超(肝胆脾)", "US.LIVER US.GALLBLADDER ?"},
        {"下腹部(盆腔)CT", "CT.ABD_LOWER.PLAIN CT.PELVIS.PLAIN"},
        {"下腹部CT(双肾至髂嵴)(鄂HR)", "CT.ABD_LOWER.PLAIN"},
        {"肝脏MR(普美显)", "MR.LIVER.PLAIN_CE"},
        {"胸片升级胸部CT", "CT.CHEST.PLAIN"},
        {"头部MRA", "MRA.BRAIN"},
        {"双侧乳腺X线断层融合摄像", "MG.DBT"},
        {"腹部MR(增强)-胰腺", "MR.PANCREAS.PLAIN_CE"},
        {"肺功能(支气管激发试验)", "PFT.CHALLENGE"},
        {"肺功能(含舒张试验)", "PFT PFT.BRONCHODILATOR"},
        {"左眼眼压", "EYE.IOP"},
        {"胸部CT(增强东院区)", "CT.CHEST.PLAIN_CE"},
        {"18导同步心电图", "EP.ECG.18"},
        {"右/左/双膝关节CT", "CT.KNEE.PLAIN"},
        {"左下肢CT", "CT.LIMB_JOINT.PLAIN_3D_MPR"},
        {"右前臂肿物B超", "US.SOFT_TISSUE"},
        {"锁骨上窝淋巴结超声", "US.NODES"},
        {"左乳超声", "US.BREAST"},
        {"心电图+某某", "EP.ECG ?"},
        {"甲状腺彩超(含某某)", "US.THYROID ?"},
        {"心脏彩超+功能测定", "US.HEART"},
        {"心脏彩超+胆囊功能", "US.HEART ?"},
        {"股骨颈双能X线骨密度", "BMD.DXA"},
        {"骨密度+腰椎正侧位", "BMD DR.LSPINE.FRONT_LAT"},
        {"双下肢肌电图+神经传导", "EP.EMG EP.NCS"},
        {"CT abdomen with contrast", "CT.ABD.PLAIN_CE"},
        {"泌尿系彩超(含前列腺)", "US.URINARY US.PROSTATE"},
        {"电子鼻咽喉镜", "ENDO.NASOPHARYNX ENDO.LARYNX"},
        {"SPECT/CT静息门控心肌灌注断层显像", "SPECT.MPI.REST"},
        {"12导同步心电图", "EP.ECG"},
        {"颅脑MRI平扫+MRA+增强", "MR.BRAIN.PLAIN_CE MRA.BRAIN"},
        {"上腹部MR平扫+DWI+MRCP", "MR.ABD_UPPER.PLAIN MRCP.BILIARY"},
        {"双膝MR", "MR.KNEE.L.PLAIN MR.KNEE.R.PLAIN"},
        {"左膝、踝关节MR", "MR.KNEE.L.PLAIN MR.ANKLE.PLAIN"},
        {"磁共振左/右肩关节平扫", "MR.SHOULDER.PLAIN"},
        {"手(左、正斜位)、肘关节(右、正侧位)", "DR.HAND.L.FRONT_OBL DR.ELBOW.R.FRONT_LAT"},
        {"左胫腓骨正侧位片（包左膝关节）", "DR.TIBFIB.L.FRONT_LAT"},
        {"正侧位摄片(骨盆)(双髋关节正位)", "DR.HIP.FRONT"},
        {"颈椎正、侧、双斜位", "DR.CSPINE.FRONT_LAT DR.CSPINE.OBL_BIL"},
        {"腰椎侧位,腰椎正位", "DR.LSPINE.FRONT_LAT"},
        {"双肾输尿管膀胱前列腺彩超(男)", "US.URINARY US.PROSTATE"},
        {"左下肢动脉+静脉彩超", "US.LEG_VESSELS.L"},
        {"十二通道动态心电图", "EP.HOLTER"},
        {"纤维胃、十二指肠镜检查（电子镜）", "ENDO.GASTRO"},
        {"头颅CT平扫;某某", "CT.HEAD.PLAIN ?"},
        {"左股骨CT+左膝CT", "CT.LIMB_JOINT.PLAIN_3D_MPR CT.KNEE.L.PLAIN"},
        {"股骨头MR", "MR.LIMB_JOINT.PLAIN"},
        {"头颅CT,胸部CT平扫,胸部低剂量", "CT.HEAD.PLAIN CT.CHEST.LOW_DOSE"},
        {"低剂量头颅CT+胸部CT", "CT.CHEST.LOW_DOSE ?"},
        {"胸部CT;左拇指CT", "CT.CHEST.PLAIN ?"}};
    static const char *const without_item[] = {"胸部CT引导穿刺",
                                               "胸壁CT",
                                               "早孕",
                                               "早孕检查",
                                               "孕早期筛查",
                                               "激发试验",
                                               "胸片升级",
                                               "彩超腹部泌尿系",
                                               "胸部CT(平扫后立即",
                                               "DR上肢(肱骨、肘关节、尺桡骨、腕关节、手)",
                                               "胸部CT+引导穿刺",
                                               "胸部CT+某某增强",
                                               "下肢动脉CTA+某某(左)",
                                               "孕妇心脏彩超",
                                               "孕期乳腺彩超",
                                               "床旁心电监测",
                                               "B超常规检查(胸部)",
                                               "左下肢彩超",
                                               "四肢多普勒血流图",
                                               "左拇指肿物彩超",
                                               "胎儿系统筛查(二级)",
                                               "单导联心电图",
                                               "支气管镜活检",
                                               "心电图药物负荷试验",
                                               "外科胸腔镜",
                                               "胸部彩超",
                                               "胰头CT",
                                               "下颌骨CBCT",
                                               "食道心电图",
                                               "颈动脉斑块MR",
                                               "胸部透视",
                                               "胃镜术前检查",
                                               "移植肾彩超",
                                               "盆腔彩超(膀胱)",
                                               "心电图阿托品试验",
                                               "男性盆腔彩超",
                                               "胸部PET-CT",
                                               "胸部CT(MR)",
                                               "胸、腰椎CT",
                                               "头颅(垂体)MR",
                                               "冠脉CT平扫",
                                               "腰椎CT增强",
                                               "CT造影(头颅)",
                                               "胸部平扫",
                                               "CT平扫",
                                               "股骨MR增强",
                                               "头颅ECT",
                                               "胸部CT平扫/增强",
                                               "左膝(右)MR",
                                               ""};
    (void)state;
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        expect(&(struct examination_source){.name = cases[i][0]}, cases[i][1]);
    }
    for (size_t i = 0; i < sizeof without_item / sizeof *without_item; i++) {
        expect(&(struct examination_source){.name = without_item[i]}, "?");
    }
}

static void
test_columns_fill_in_what_the_name_leaves_open(void **state)
{
    static const char *const cases[][6] = {
        /* name, site, side, method, modality */
        {"胸部平扫", "", "", "", "CT", "CT.CHEST.PLAIN"},
        {"CT平扫", "颅脑,胸部", "", "", "", "CT.HEAD.PLAIN CT.CHEST.PLAIN"},
        {"", "颅脑", "", "平扫+增强", "MR", "MR.BRAIN.PLAIN_CE"},
        {"数字化摄影", "左膝关节", "", "正侧位", "", "DR.KNEE.L.FRONT_LAT"},
        {"膝关节MR", "下肢", "right", "患者取仰卧位", "", "MR.KNEE.R.PLAIN"},
        {"肋骨CT", "胸部", "", "", "", "CT.RIBS.3D"},
        {"左膝MR", "", "right", "", "", "?"},
        /* Of a plain and an enhanced scan, a part has only the one that is written with it. */
        {"CT平扫,CT增强", "胸部,上腹部", "", "", "", "?"},
        {"CT增强+CT平扫", "胸部、上腹部", "", "", "", "?"},
        {"平扫,增强", "胸部,上腹部", "", "", "CT", "?"},
        {"CT平扫,CTA", "颅脑,颈动脉", "", "", "", "?"},
        {"MR平扫,MR增强", "左膝,右膝", "", "", "", "?"},
        {"CT平扫,CT增强", "左肺,右肺", "", "", "", "?"},
        {"胸部CT平扫,增强", NULL, "", "", "", "CT.CHEST.PLAIN_CE"},
        {"CT平扫,CT增强", "左肺", "", "", "", "CT.CHEST.PLAIN_CE"},
        {"CT平扫,CT增强", "右肺", "", "", "", "CT.CHEST.PLAIN_CE"},
        {"CT增强,平扫", "胸部,上腹部", "", "", "", "?"},
        {"CT平扫+三维重建,增强", "胸部,上腹部", "", "", "", "?"},
        {"CT平扫,", "胸部,上腹部", "", "", "", "CT.CHEST.PLAIN CT.ABD_UPPER.PLAIN"},
        {"CT增强;", "胸部", "", "", "", "CT.CHEST.PLAIN_CE"},
        {"CT增强,", "胸部,上腹部", "", "", "", "CT.CHEST.PLAIN_CE CT.ABD_UPPER.PLAIN_CE"},
        {"胸部CT平扫,CT增强", "胸部,上腹部", "", "", "", "CT.CHEST.PLAIN ?"},
        {"CT平扫,CT增强", "胸部,上腹部增强", "", "", "", "CT.ABD_UPPER.PLAIN_CE ?"},
        {"CT平扫,CT增强", "胸部平扫,上腹部增强", "", "", "",
         "CT.CHEST.PLAIN CT.ABD_UPPER.PLAIN_CE"},
        {"CT平扫,CT增强", "胸部增强,上腹部增强", "", "", "",
         "CT.CHEST.PLAIN_CE CT.ABD_UPPER.PLAIN_CE"},
        {"CT平扫,CT增强", "胸部", "", "", "", "CT.CHEST.PLAIN_CE"},
        {"CT", "胸部,上腹部", "", "平扫,增强", "", "?"},
        {"CT", "胸部,上腹部,盆腔", "", "平扫,平扫.增强,平扫.增强", "", "?"},
        {"胸部,上腹部CT", "", "", "平扫,增强", "", "?"},
        {"CT", "胸部,上腹部", "", "平扫+增强", "", "CT.CHEST.PLAIN_CE CT.ABD_UPPER.PLAIN_CE"},
        {"CT", "胸部", "", "平扫,增强", "", "CT.CHEST.PLAIN_CE"},
        {"CT平扫+增强", "胸部,上腹部", "", "", "", "CT.CHEST.PLAIN_CE CT.ABD_UPPER.PLAIN_CE"},
        {"CT平扫+三维重建+增强", "胸部+上腹部", "", "", "",
         "CT.CHEST.PLAIN_CE CT.ABD_UPPER.PLAIN_CE"},
        {"胸部CT平扫,上腹部CT增强", "胸部,上腹部", "", "", "",
         "CT.CHEST.PLAIN CT.ABD_UPPER.PLAIN_CE"},
        {"CT平扫", "某某", "", "", "", "?"}};
    (void)state;
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        const char *const *c = cases[i];
        expect(&(struct examination_source){c[0], c[1], c[2], c[3], c[4], NULL, NULL}, c[5]);
    }
}

static const char *
ignore_word(const void *taught, struct view word)
{
    return text_is(word, taught) ? "ignore" : NULL;
}

static void
test_a_taught_word_may_contain_known_ones(void **state)
{
    static const char *const cases[][3] = {{"胸部CT(某片)", "某片", "CT.CHEST.PLAIN"},
                                           {"胸部CT(增强某)", "增强某", "CT.CHEST.PLAIN"},
                                           {"增强某片胸部CT", "增强某片", "CT.CHEST.PLAIN"},
                                           {"胸部CT增强(某)", "某", "CT.CHEST.PLAIN_CE"},
                                           {"胸部CT(某)", "某片", "?"}};
    (void)state;
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        expect(&(struct examination_source){.name = cases[i][0],
                                            .explain = ignore_word,
                                            .user = cases[i][1]},
               cases[i][2]);
    }
}

static void
test_no_name_of_the_catalog_is_read_as_another_item(void **state)
{
    struct catalog_name name;
    size_t understood = 0;
    (void)state;
    for (size_t i = 0; suggest_name_at(names, i, &name); i++) {
        if (name.match != MATCH_NAME || name.text == name.item->name_en ||
            name.text == name.item->abbreviation) {
            continue;
        }
        const struct examinations reading = examinations_named(name.text);
        const struct examination_items found = suggest_examinations(names, &reading);
        if (found.count > 0) {
            expect(&(struct examination_source){.name = name.text}, name.item->code);
            understood++;
        }
        if (strcmp(name.item->kind, "imaging") == 0 && !could_be(name.text, name.item->code)) {
            fail_msg("%s differs from its own item", name.text);
        }
    }
    assert_true(understood > 600);
}

/* No item is known only by the whole of its name.  A class, the item of all limbs and a name
 * with the remark 不分 say no site. */
static void
test_every_item_is_found_among_other_words(void **state)
{
    size_t count;
    const struct catalog_item *items = catalog_items(catalog, &count);
    (void)state;
    for (const struct catalog_item *item = items; item < items + count; item++) {
        char name[400];
        snprintf(name, sizeof name, "(东院)%s-主任检查", item->name);
        if (strcmp(item->kind, "imaging") == 0 &&
            !text_has_any(text_view(name), "（类）|四肢|不分")) {
            expect(&(struct examination_source){.name = name}, item->code);
        }
    }
}

static void
test_only_what_was_understood_excludes_an_item(void **state)
{
    (void)state;
    assert_true(could_be("胸部CT(某某)", "CT.CHEST.PLAIN_CE"));
    assert_true(could_be("上腹部某某", "MR.LIVER.PLAIN"));
    assert_true(could_be("某某CT", "CTA.PULMONARY"));
    assert_true(could_be("左膝DR", "DR.KNEE.L.FRONT_LAT"));
    assert_false(could_be("胸部CT(某某)", "CT.TSPINE.PLAIN"));
    assert_false(could_be("某某彩超", "CT.PELVIS.PLAIN"));
    assert_false(could_be("左膝关节MR(某某)", "MR.KNEE.R.PLAIN"));
    assert_false(could_be("胸部CT平扫", "CT.CHEST.PLAIN_CE"));
    assert_false(could_be("左膝正位", "DR.KNEE.L.FRONT_LAT"));
}

static void
test_a_name_that_is_too_long_could_be_anything(void **state)
{
    char name[6000] = "";
    (void)state;
    while (strlen(name) + 20 < sizeof name) {
        strcat(name, strlen(name) % 2 == 0 ? "(头CT+" : "胸1");
        const struct examinations reading = examinations_named(name);
        assert_in_range(reading.count, 1, EXAMINATIONS_READ_MAX);
    }
    assert_true(could_be(name, "US.THYROID"));
}

/* ---- composed names ---- */

static size_t
draw(uint64_t *seed, size_t count)
{
    uint64_t z = *seed += UINT64_C(0x9E3779B97F4A7C15);
    z = (z ^ z >> 30) * UINT64_C(0xBF58476D1CE4E5B9);
    return (size_t)((z ^ z >> 27) >> 20) % count;
}

static const struct part {
    const char *side, *region, *modality, *method, *code;
} parts[] = {{"", "头颅", "CT", "平扫", "CT.HEAD.PLAIN"},
             {"", "胸部", "CT", "增强", "CT.CHEST.PLAIN_CE"},
             {"", "胸椎", "CT", "平扫", "CT.TSPINE.PLAIN"},
             {"", "盆腔", "螺旋CT", "平扫+增强", "CT.PELVIS.PLAIN_CE"},
             {"", "上腹部", "CT", "平扫", "CT.ABD_UPPER.PLAIN"},
             {"左", "踝关节", "CT", "平扫", "CT.ANKLE.L.PLAIN"},
             {"右侧", "膝关节", "磁共振", "平扫", "MR.KNEE.R.PLAIN"},
             {"", "肩关节", "MRI", "平扫", "MR.SHOULDER.PLAIN"},
             {"", "腰椎", "MR", "增强", "MR.LSPINE.PLAIN_CE"},
             {"左", "腕关节", "DR", "正侧位", "DR.WRIST.L.FRONT_LAT"},
             {"右", "足部", "DR", "正斜位", "DR.FOOT.R.FRONT_OBL"},
             {"", "甲状腺", "彩超", "常规", "US.THYROID"}};
enum { PARTS = sizeof parts / sizeof *parts };

/* Digits stand for the side, the region, the modality and the method. */
static void
append_part(char *name, const char *form, const struct part *p, const char *region)
{
    const char *const words[] = {p->side, region, p->modality, p->method};
    for (; *form != '\0'; form++) {
        strcat(name, *form >= '0' && *form <= '3' ? words[*form - '0'] : (char[]){*form, '\0'});
    }
}

static void
test_composed_names_have_exactly_their_parts(void **state)
{
    static const char *const forms[] = {"0123",   "2013",     "2301",     "23(01)", "123(0)",
                                        "1(0)23", "201（3）", "[01,2,3]", "013(2)", "01-2-3"};
    static const char *const separators[] = {",", "，", ";", "；", "、", "+",  "＋",
                                             "|", "_",  "/", " ",  "及", "\n", ";;"};
    uint64_t seed = 1;
    (void)state;
    for (size_t round = 0; round < 6000; round++) {
        const char *form = forms[round % (sizeof forms / sizeof *forms)];
        const char *separator = separators[draw(&seed, sizeof separators / sizeof *separators)];
        const size_t count = 1 + draw(&seed, 4), spoiled = draw(&seed, count);
        char name[600] = "", nonsense[600] = "", codes[200] = "";
        const struct part *chosen[4];
        for (size_t i = 0; i < count; i++) {
            do {
                chosen[i] = &parts[draw(&seed, PARTS)];
            } while (strstr(codes, chosen[i]->code) != NULL);
            strcat(strcat(codes, " "), chosen[i]->code);
            append_part(strcat(name, i == 0 ? "" : separator), form, chosen[i],
                        chosen[i]->region);
            strcat(nonsense, i == 0 ? "" : separator);
            if (i == spoiled && round % 3 == 0) {
                strcat(nonsense, "某某");
            } else {
                append_part(nonsense, form, chosen[i],
                            i == spoiled ? "某某" : chosen[i]->region);
            }
        }
        expect(&(struct examination_source){.name = name}, codes);
        const struct examinations reading = examinations_named(nonsense);
        const struct examination_items found = suggest_examinations(names, &reading);
        assert_int_not_equal(found.missing, 0);
        for (size_t i = 0; i < found.count; i++) {
            if (strstr(codes, found.at[i]->code) == NULL) {
                fail_msg("%s is read as %s", nonsense, found.at[i]->code);
            }
        }
        for (size_t i = 0; i < count; i++) {
            if (!could_be(nonsense, chosen[i]->code)) {
                fail_msg("%s excludes %s", nonsense, chosen[i]->code);
            }
        }
    }
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_names_get_their_items),
        cmocka_unit_test(test_columns_fill_in_what_the_name_leaves_open),
        cmocka_unit_test(test_a_taught_word_may_contain_known_ones),
        cmocka_unit_test(test_no_name_of_the_catalog_is_read_as_another_item),
        cmocka_unit_test(test_every_item_is_found_among_other_words),
        cmocka_unit_test(test_only_what_was_understood_excludes_an_item),
        cmocka_unit_test(test_a_name_that_is_too_long_could_be_anything),
        cmocka_unit_test(test_composed_names_have_exactly_their_parts)};
    return cmocka_run_group_tests(tests, open_catalog, close_catalog);
}
