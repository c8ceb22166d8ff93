/* Goal: fit_compare rejects a result that contradicts what its order states, and no other.
 * Method: a table of orders and results.  The clinical expectations are model-labelled. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "node/exchange/lookup/fit.h"
#include "node/results/clinical/subject.h"
#include "node/results/import/specimen.h"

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
        item.code = text_lend(row->held);
        item.name = text_lend(row->name);
        item.moment = text_lend(row->moment);
        report.body_site = text_lend(row->site);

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
        {"LAB.GLU", "空腹血糖", "LAB.GLU", "葡萄糖", "00分钟", "", false},
        {"LAB.GLU", "空腹血糖", "LAB.GLU", "葡萄糖", "8:00", "", false},
        {"LAB.GLU", "空腹血糖", "LAB.GLU", "空腹/随机血糖", "", "", false},
        {"LAB.GLU", "血糖(0h)", "LAB.GLU", "葡萄糖", "2h", "", true},
        {"LAB.GLU", "血糖(0h)", "LAB.GLU", "葡萄糖", "0分钟", "", false},
        {"LAB.GLU", "血糖(30分钟)", "LAB.GLU", "葡萄糖", "30分钟", "", false},
        {"LAB.INS", "FINS", "LAB.INS", "胰岛素", "60分钟", "", true},
        {"LAB.GLU", "血糖(无需空腹)", "LAB.GLU", "随机血糖", "", "", false},
        {"LAB.GLU", "血糖", "LAB.GLU.PP2H", "餐后2小时血糖", "", "", false},
        {"LAB.GLU", "随机血糖", "LAB.GLU", "空腹血糖", "", "", false},
        {"PETCT.BODY", "全身PET-CT(空腹)", "PETCT.BODY", "全身PET-CT", "2h", "", false},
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
        item.code = text_lend("LAB.GLU");
        report.specimen = text_lend(rows[i].of_report);
        item.specimen = text_lend(rows[i].specimen);
        item.specimen_state = text_lend(rows[i].condition);
        item.note = text_lend(rows[i].note);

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
        {"PATH.HE", "", "PATH.HE", "CT平扫,CT增强定位后穿刺", "", "左肺,右肺", false},
        {enhanced, "", enhanced, "CT平扫+增强", "", "胸部,上腹部", false}};
    (void)state;
    assert_fits(rows, sizeof rows / sizeof *rows);
}

/* An order, a result, and what the physician is told; nothing if the result fits. */
struct subject_row {
    const char *asked, *held, *words;
    const char *line, *side, *site, *specimen;                           /* of the order */
    const char *name, *examined, *its_side, *drawn, *service, *organism; /* of the result */
};

static char *
or_empty(const char *text)
{
    return text_lend(text != NULL ? text : "");
}

static void
assert_says(const struct subject_row *rows, size_t count)
{
    size_t wrong = 0;
    for (const struct subject_row *row = rows; row < rows + count; row++) {
        Hr__Report report = HR__REPORT__INIT;
        Hr__Item item = HR__ITEM__INIT;
        item.code = or_empty(row->held);
        item.name = or_empty(row->name);
        item.organism = or_empty(row->organism);
        report.body_site = or_empty(row->examined);
        report.side = or_empty(row->its_side);
        report.specimen = or_empty(row->drawn);
        report.service = or_empty(row->service);

        const struct order_subject order = {or_empty(row->side), or_empty(row->site),
                                            or_empty(row->specimen), or_empty(row->line)};
        const struct comparison got =
            fit_compare(policy, row->asked, &order, (struct result){&report, &item});
        if (strcmp(got.words, row->words) != 0) {
            print_error("row %td: \"%s\", not \"%s\"\n", row - rows, got.words, row->words);
            wrong++;
        }
    }
    assert_int_equal(wrong, 0);
}

static void
the_side_must_be_the_ordered_one(void **state)
{
    static const char knee[] = "MR.KNEE.PLAIN", left[] = "MR.KNEE.L.PLAIN",
                      breast[] = "US.BREAST", other[] = "another side",
                      open[] = "side not confirmed";
    static const struct subject_row rows[] = {
        {knee, knee, "", .line = "左膝关节MR平扫", .name = "左膝关节MR平扫"},
        {knee, knee, other, .line = "左膝关节MR平扫", .name = "右膝关节MR平扫"},
        {knee, knee, other, .line = "左膝关节MR平扫", .name = "右膝关节MR平扫,左踝关节MR平扫"},
        {knee, knee, "", .line = "左膝关节MR平扫,右踝关节MR平扫", .name = "左膝关节MR平扫"},
        {knee, left, other, .line = "右侧"},
        {left, left, "", .line = "右踝关节MR平扫"},
        {breast, breast, "", .name = "双侧乳腺超声"},
        {breast, breast, open, .name = "左侧乳腺超声"},
        {breast, breast, other, .side = "左", .name = "右侧", .examined = "左"},
        {breast, breast, "", .side = "左", .name = "左侧", .examined = "左"},
        {"PATH.HE", "PATH.HE", other, .line = "左侧乳腺肿物", .examined = "右侧乳腺"},
        {"PATH.HE", "PATH.HE", other, .side = "左", .name = "右侧肿物", .examined = "左侧乳腺"},
        {"US.THYROID", "US.THYROID", other, .name = "左侧甲状腺超声"},
        {"US.THYROID", "US.THYROID", "", .line = "左侧甲状腺超声", .name = "左侧甲状腺超声"},
        {left, left, "", .line = "双膝关节MR平扫"},
        {left, left, "", .name = "膝关节MR平扫,右踝关节MR平扫"},
        {"US.KIDNEY", "US.KIDNEY", "", .line = "左肾超声", .name = "左肾超声"},
        {"US.KIDNEY", "US.KIDNEY", other, .name = "左肾超声"},
        {"PATH.HE", "PATH.HE", other, .side = "左", .name = "右侧肿物", .its_side = "left"},
        {"PATH.BIOPSY.KIDNEY", "PATH.BIOPSY.KIDNEY", "", .name = "左肾穿刺活检病理"},
        {"LAB.K", "LAB.K", "", .side = "左", .site = "上肢", .name = "右侧"}};
    (void)state;
    assert_says(rows, sizeof rows / sizeof *rows);
}

static void
the_site_must_be_the_ordered_one(void **state)
{
    static const char limb[] = "CT.LIMB_JOINT.PLAIN_3D_MPR", foot[] = "CT.FOOT.L.PLAIN",
                      chest[] = "CT.CHEST.PLAIN", slide[] = "PATH.HE", other[] = "another site",
                      open[] = "site not confirmed";
    static const struct subject_row rows[] = {
        {foot, limb, other, .name = "左股骨CT平扫,左下肢CTA"},
        {foot, limb, open, .name = "CT"},
        {"MR.LSPINE.PLAIN", "MR.SPINE.PLAIN", open, .name = "磁共振水成像"},
        {"MR.LSPINE.PLAIN", "MR.SPINE.PLAIN", open, .name = "MR"},
        {"MR.KNEE.L.PLAIN", "MR.KNEE.PLAIN", "", .name = "左膝关节MR平扫,左踝关节MR平扫"},
        {"US.NODES.AXILLA", "US.BREAST_NODES", "", .name = "双侧乳腺彩超"},
        {limb, limb, open, .name = "CT"},
        {chest, chest, "", .examined = "上腹部"},
        {limb, foot, open, .line = "CT"},
        {limb, foot, other, .line = "左肩关节CT平扫"},
        {foot, foot, "", .examined = "左足"},
        {foot, foot, other, .examined = "左肩"},
        {chest, chest, "", .examined = "纵隔"},
        {chest, chest, other, .site = "头颅"},
        {slide, slide, other, .site = "胃", .examined = "肝"},
        {slide, slide, open, .site = "胃"},
        {slide, slide, open, .site = "胃", .examined = "胃,肝"},
        {slide, slide, open, .site = "肿物", .examined = "肝"},
        {slide, slide, "", .site = "肿物", .examined = "肿物"}};
    (void)state;
    assert_says(rows, sizeof rows / sizeof *rows);
}

static void
a_film_needs_the_ordered_views(void **state)
{
    static const char any[] = "DR.CHEST", front[] = "DR.CHEST.PA", other[] = "other views";
    static const struct subject_row rows[] = {
        {any, any, "", .line = "胸部正位"},
        {any, any, other, .line = "胸部正位", .name = "胸部侧位"},
        {any, any, "views not confirmed", .line = "胸部侧位"},
        {any, any, other, .line = "胸部正侧位", .name = "胸部正位"},
        {any, front, "", .line = "胸部立位正位"},
        {any, any, other, .line = "胸部立位正位", .name = "胸部正位"}};
    (void)state;
    assert_says(rows, sizeof rows / sizeof *rows);
}

static void
the_specimen_must_be_the_ordered_one(void **state)
{
    static const char germ[] = "LAB.BACT.ID_AST", other[] = "another specimen",
                      open[] = "specimen not confirmed";
    static const struct subject_row rows[] = {
        {germ, germ, other, .line = "尿细菌鉴定", .drawn = "痰"},
        {germ, germ, "", .line = "尿细菌鉴定", .specimen = "痰", .drawn = "痰"},
        {germ, germ, other, .specimen = "尿", .name = "痰细菌鉴定"},
        {germ, germ, other, .specimen = "尿", .service = "痰培养"},
        {germ, germ, open, .specimen = "尿", .name = "痰细菌鉴定", .organism = "大肠埃希菌"},
        {germ, germ, open, .specimen = "尿", .service = "微生物"},
        {germ, germ, open, .specimen = "分泌物", .drawn = "脑脊液"},
        {germ, germ, other, .specimen = "体液", .drawn = "粪便"},
        {germ, germ, open, .specimen = "其他", .drawn = "痰"},
        {germ, germ, other, .specimen = "尿", .drawn = "体液"},
        {germ, germ, open, .specimen = "尿", .drawn = SPECIMEN_NOT_STATED},
        {germ, germ, "", .line = "细菌鉴定", .drawn = "痰"},
        {germ, germ, open, .specimen = "阴道分泌物", .drawn = "分泌物"},
        {germ, germ, "", .specimen = "组织", .drawn = "组织"},
        {"LAB.BACT.CULT.BLOOD", germ, other, .line = "导管血培养", .drawn = "导管尖端"},
        {"US.THYROID", "US.THYROID", "", .line = "甲状腺超声(含血流)", .name = "甲状腺超声"},
        {"LAB.CREA", "LAB.CREA", "", .line = "尿毒症肌酐", .drawn = "血清"},
        {"LAB.CMV.DNA", "LAB.CMV.DNA", open, .specimen = "尿"},
        {"LAB.K", "LAB.K", "", .specimen = "血清", .drawn = "血清/尿液"},
        {"LAB.K", "LAB.K", other, .specimen = "尿", .service = "尿液检查"},
        {"LAB.U.K", "LAB.U.K", other, .specimen = "血清"},
        {"LAB.U.K", "LAB.U.K", "", .specimen = "尿"},
        {"LAB.NONE", "LAB.K", "", .specimen = "尿"},
        {"LAB.K", "LAB.NONE", "", .specimen = "尿"}};
    (void)state;
    assert_says(rows, sizeof rows / sizeof *rows);
}

static void
a_report_states_a_side_or_a_specimen_only_by_its_words_or_code(void **state)
{
    static const struct {
        const char *code, *name, *drawn, *service;
        uint64_t sides;
        const char *specimen;
    } rows[] = {{"MR.KNEE.L.PLAIN", "MR", "", "", SUBJECT_LEFT, ""},
                {"NET.MR.KNEE", "右膝关节MR平扫", "", "", SUBJECT_RIGHT, ""},
                {"LAB.LEVETIRACETAM", "LEV", "血清", "", 0, "血清"},
                {"LAB.K", "钾", SPECIMEN_NOT_STATED, "", 0, ""},
                {"LAB.BACT.ID", "细菌鉴定", "", "痰培养", 0, "痰培养"},
                {"LAB.BACT.ID", "细菌鉴定", "", "微生物", 0, ""}};
    (void)state;
    for (size_t i = 0; i < sizeof rows / sizeof *rows; i++) {
        Hr__Report report = HR__REPORT__INIT;
        Hr__Item item = HR__ITEM__INIT;
        item.code = or_empty(rows[i].code);
        item.name = or_empty(rows[i].name);
        report.specimen = or_empty(rows[i].drawn);
        report.service = or_empty(rows[i].service);

        const struct result result = {&report, &item};
        assert_int_equal(fit_sides(policy, result), rows[i].sides);
        assert_string_equal(fit_specimen(result), rows[i].specimen);
    }
}

static void
a_line_names_its_test_if_it_states_a_site(void **state)
{
    (void)state;
    assert_string_equal(fit_name("左膝关节CT", "CT平扫"), "左膝关节CT");
    assert_string_equal(fit_name("血糖", ""), "血糖");
    assert_string_equal(fit_name("生化全套", "空腹血糖"), "空腹血糖");
    assert_string_equal(fit_name("CT.KNEE.PLAIN", "左膝关节CT"), "左膝关节CT");
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(fasting_contradicts_a_meal),
        cmocka_unit_test(a_specimen_or_a_bare_remark_states_a_meal),
        cmocka_unit_test(an_item_gives_a_part_no_contrast),
        cmocka_unit_test(the_side_must_be_the_ordered_one),
        cmocka_unit_test(the_site_must_be_the_ordered_one),
        cmocka_unit_test(a_film_needs_the_ordered_views),
        cmocka_unit_test(the_specimen_must_be_the_ordered_one),
        cmocka_unit_test(a_report_states_a_side_or_a_specimen_only_by_its_words_or_code),
        cmocka_unit_test(a_line_names_its_test_if_it_states_a_site)};
    char error[256];
    if (policy_set_load_embedded(&policy, error, sizeof error) != STATUS_OK) {
        return 1;
    }
    const int failed = cmocka_run_group_tests(tests, NULL, NULL);
    policy_set_free(policy);
    return failed;
}
