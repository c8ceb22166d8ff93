/* Goal: a report says what tells a result apart from others of its item, and what qualifies it.
 * Method: our own messages as laboratory systems write them, one row for each habit. */
#include "tests/import/fixture.h"
#include "tests/import/segments.h"

#include "node/results/clinical/limits.h"

#define ORDER(name, specimen)                                                                  \
    "OBR|1||B1|S^" name "|||20240301070000||||||||" specimen "|||||||20240301100000|||F\r"

struct habit {
    const char *segments, *path, *want;
};

static void
expect_all(const struct habit *habits, size_t count)
{
    for (size_t i = 0; i < count; i++) {
        char text[1500];
        (void)snprintf(text, sizeof text, "%s%s%s", MSH, PID, habits[i].segments);
        struct outcome o = run(text);
        if (strcmp(text_of(&o, habits[i].path), habits[i].want) != 0) {
            fail_msg("%s\n%s is '%s', not '%s'", habits[i].segments, habits[i].path,
                     text_of(&o, habits[i].path), habits[i].want);
        }
        outcome_free(&o);
    }
}
#define EXPECT_ALL(habits) expect_all(habits, sizeof(habits) / sizeof *(habits))

#define K "OBX|1|NM|K^钾||6.1||||||F\r"

static void
test_a_specimen_is_named_with_site_and_state(void **state)
{
    (void)state;
    static const struct habit habits[] = {
        {ORDER("血培养", "") "SPM|1|T1||BLD^全血||||LA^左臂\r" K, "0.items.0.specimen_id",
         "T1"},
        {ORDER("血培养", "") K "SPM|1|P9&HIS^T2&LIS||BLD\r", "0.items.0.specimen_id", "T2"},
        {ORDER("血培养", "") K "SPM|1|P9||BLD^全血||||LA^左臂\r", "0.items.0.specimen_site",
         "左臂"},
        {ORDER("血培养", "BLD&全血^^^LA&左臂") K, "0.items.0.specimen_site", "左臂"},
        {ORDER("生化", "") K "OBX|2|ST|BW^采血部位||右足||||||F\r", "0.items.0.specimen_site",
         "右足"},
        {ORDER("生化", "SER^血清(餐后)") K, "0.items.0.moment", "餐后"},
        {ORDER("生化", "SER^^服糖后2小时") K, "0.items.0.moment", "服糖后2小时"},
        {ORDER("生化", "") K "SPM|1|||SER^血清|PP^餐后\r", "0.items.0.moment", "餐后"},
        {ORDER("生化", "") K "SPM|1|||SER^Serum^^^^^^^餐后血清\r", "0.items.0.moment", "餐后"},
        {ORDER("餐后2小时", "SER^血清(餐后)") K, "0.items.0.moment", "餐后2小时"},
        {ORDER("生化", "SER^空腹血清") K, "0.items.0.moment", ""},
        {ORDER("生化", "血清(餐后)") K, "0.items.0.moment", ""}, /* The specimen keeps it. */
        {ORDER("生化", "") "SPM|1|T4||SER||||||||||||||||||||HEM\r" K,
         "0.items.0.specimen_state", "溶血"},
        {ORDER("生化", "") "SPM|1|T4||SER||||||||||||||||||||HEM^中度溶血~LIP^脂血\r" K,
         "0.items.0.specimen_state", "中度溶血; 脂血"},
        {ORDER("生化", "") K "OBX|2|ST|ZT^标本状态||溶血||||||F\r", "0.items.0.specimen_state",
         "溶血"},
        {ORDER("生化", "") K "OBX|2|ST|ZT^标本状态||正常||||||F\r", "0.items.0.specimen_state",
         ""},
        {ORDER("生化", "血清") K, "0.items.0.specimen_id", ""},
        {ORDER("生化", "") "SPM|1|T4||SER|||||||||||||||||RH^Hemolysis\r" K,
         "0.items.0.specimen_state", "Hemolysis"},
        {ORDER("生化", "") "OBX|2|ST|BB^标本类型||胸水||||||F\r" K, "0.specimen", "胸水"},
    };
    EXPECT_ALL(habits);
}

#define AST "OBX|2|ST|LEV^左氧氟沙星"

static void
test_a_susceptibility_names_its_organism(void **state)
{
    (void)state;
    static const struct habit habits[] = {
        {ORDER("药敏",
               "痰") "OBX|1|ST|ID^细菌鉴定|1|甲菌||||||F\rOBX|2|ST|ID^细菌鉴定|2|乙菌||||||F\r"
                     "OBX|3|ST|LEV^左氧氟沙星|1|R||||||F\r",
         "0.items.2.organism", "甲菌"},
        {ORDER("药敏", "痰") "OBX|1|ST|ID^细菌鉴定|1|甲菌||||||F\r" AST "|1.3|R||||||F\r",
         "0.items.1.organism", "甲菌"},
        {ORDER("药敏", "痰") "OBX|1|ST|ID^细菌鉴定||甲菌||||||F\r" AST "||R||||||F\r"
                             "OBX|3|ST|ID^细菌鉴定||乙菌||||||F\rOBX|4|ST|LEV^左氧||S||||||F\r",
         "0.items.3.organism", "乙菌"},
        {ORDER("药敏", "痰") AST "|大肠埃希菌|R||||||F\r", "0.items.0.organism", "大肠埃希菌"},
        {ORDER("药敏", "痰") "OBX|1|ST|ID^细菌鉴定|1|甲菌||||||F\r"
                             "OBX|2|NM|LEV^左氧氟沙星|1|8|mg/L||R|||F\r",
         "0.items.1.organism", "甲菌"},
        {ORDER("培养", "痰") "OBX|1|CE|ID^细菌鉴定|1|E1^甲菌||||||F\r"
                             "OBR|2||B2|Y^药敏|||20240301070000||||||||||||||||||F|ID^1\r" AST
                             "||R||||||F\r",
         "0.items.1.organism", "甲菌"},
        {"OBR|2||B2|Y^药敏|||20240301070000||||||||||||||||||F|ID&x^1^丙菌\r" AST
         "||R||||||F\r",
         "0.items.0.organism", "丙菌"},
        {ORDER("药敏", "痰") "OBX|1|ST|ID^细菌鉴定||甲菌||||||F\r"
                             "OBX|2|ST|ID^细菌鉴定||乙菌||||||F\r" AST "||R||||||F\r",
         "0.items.2.organism", ""},
        {ORDER("药敏", "痰") "OBX|1|ST|GS^涂片||革兰阴性杆菌||||||F\r"
                             "OBX|2|ST|ID^细菌鉴定||乙菌||||||F\r" AST "||R||||||F\r",
         "0.items.2.organism", "乙菌"},
        {ORDER("药敏", "痰") AST "||R||||||F\rOBX|2|ST|ID^细菌鉴定||乙菌||||||F\r",
         "0.items.0.organism", "乙菌"},
        {ORDER("培养", "痰") "OBX|1|ST|ID^分离株|1|>10000 CFU/mL||||||F\r"
                             "OBX|2|ST|ID^分离株|1|甲菌||||||F\r"
                             "OBR|2||B2|Y^药敏|||20240301070000||||||||||||||||||F|ID^1\r" AST
                             "||R||||||F\r",
         "0.items.2.organism", "甲菌"},
        {ORDER("培养", "痰") "OBX|1|ST|C^头孢曲松||S||||||F\rOBX|2|ST|C^美罗培南||R||||||F\r"
                             "OBX|3|ST|C^痰培养||甲菌||||||F\r",
         "0.items.1.local_code", ""},
        {ORDER("生化", "血清") K, "0.items.0.organism", ""},
    };
    EXPECT_ALL(habits);
}

#define GROWN ORDER("痰培养", "痰") "OBX|1|ST|C^结果|1|甲菌||||||F\r"
#define CHILD(status, parent)                                                                  \
    "OBR|2||B2|Y^药敏|||20240301070000|||||||||||||||20240301150000|||" status                 \
    "|C^1|||" parent "\r"
#define RATED AST "|||||R|||C\r"
#define LATER(number)                                                                          \
    "OBR|2||" number "|Y^药敏|||20240301070000|||||||||||||||20240301150000|||F\r"
#define OTHER "OBR|1||B3|S^痰培养|||20240301070000\rOBX|1|ST|C^结果|1|乙菌||||||F\r"
#define SECOND "OBX|2|ST|C^结果|2|乙菌||||||F\r"
#define STAIN "OBX|2|ST|G^革兰染色|1|革兰阴性杆菌||||||F\r"

static void
test_a_culture_is_one_report(void **state)
{
    (void)state;
    static const struct habit habits[] = {
        {GROWN CHILD("C", "^B1") RATED, "0.items.1.status", "corrected"},
        {GROWN CHILD("C", "^B1") RATED, "0.items.1.organism", "甲菌"},
        {GROWN CHILD("C", "^B1") RATED, "0.reported_at", "2024-03-01T15:00:00+08:00"},
        {GROWN CHILD("C", "B1^LIS") RATED, "0.items.1.sub_id", "1@OBR-B2"},
        {CHILD("C", "^B1") RATED, "0.report_id", "B1"},
        {CHILD("C", "B1^LIS") RATED, "0.report_id", "B2"},
        {GROWN CHILD("R", "^B1") RATED, "1.report_id", "B2"},
        {GROWN CHILD("R", "^B1") RATED, "1.items.0.organism", "甲菌"},
        {GROWN CHILD("F", "") RATED, "0.items.1.organism", "甲菌"},
        {GROWN OTHER CHILD("F", "") RATED, "1.items.1.organism", "乙菌"},
        {GROWN OTHER CHILD("F", "^B1") RATED, "0.items.1.organism", "甲菌"},
        {GROWN OTHER CHILD("F", "^B3") RATED, "1.items.1.organism", "乙菌"},
        {GROWN LATER("B1") RATED, "0.items.1.organism", "甲菌"},
        {GROWN LATER("B2") RATED, "1.items.0.organism", ""},
        {GROWN SECOND LATER("B1") RATED, "0.items.2.name", "左氧氟沙星"},
        {GROWN SECOND LATER("B1") RATED, "0.items.2.organism", ""},
        {GROWN STAIN RATED, "0.items.2.organism", "甲菌"},
        {GROWN CHILD("F", "^B1") K, "1.report_id", "B2"},
        {GROWN "OBX|2|ST|C^结果|1|Moderate growth||||||F\r", "0.items.1.organism", "甲菌"},
        {GROWN "OBX|2|ST|C^结果|1|大量生长||||||F\r", "0.items.1.local_code", ""},
        {GROWN "OBX|2|ST|C^结果|2|Heavy growth||||||F\r", "0.items.1.local_code", "C"},
        {GROWN "OBX|2|ST|C^结果|1|No growth||||||F\r", "0.items.1.local_code", "C"},
    };
    EXPECT_ALL(habits);
}

static void
test_results_of_a_series_keep_their_moment(void **state)
{
    (void)state;
    static const struct {
        const char *service, *name, *sub_id, *want;
    } rows[] = {
        {"糖耐量", "葡萄糖", "0min", "0min"},
        {"糖耐量", "葡萄糖", "60", "60min"},
        {"糖耐量", "葡萄糖", "2", ""}, /* the number of a row */
        {"生化", "葡萄糖", "60", ""},
        {"糖耐量", "葡萄糖(120分钟)", "1", "120分钟"},
        {"胰岛素释放", "胰岛素 0.5h", "", "0.5h"},
        {"生化", "餐后2小时血糖", "", "餐后2小时"},
        {"床旁血糖", "血糖(早餐前)", "", "早餐前"},
        {"餐后2小时血糖", "葡萄糖", "", "餐后2小时"},
        {"皮质醇", "皮质醇(8:00)", "", "8:00"},
        {"皮质醇", "皮质醇 4PM", "", "4PM"},
        {"肾功能(透析后)", "肌酐", "", "透析后"},
        {"生化", "空腹血糖", "", "空腹"},
        {"血常规五分类", "5分类", "", ""},
        {"尿", "24小时尿蛋白", "", ""},
        {"免疫", "抗核抗体1:80", "", ""},
        {"免疫", "CA19-9", "", ""},
        {"免疫", "25-羟基维生素D", "", ""},
        {"胸腔镜术前检查", "钾", "", ""},
    };
    for (size_t i = 0; i < sizeof rows / sizeof *rows; i++) {
        char text[1000];
        (void)snprintf(text, sizeof text,
                       "%s%sOBR|1||B1|S^%s|||20240301070000||||||||血清\r"
                       "OBX|1|NM|G^%s|%s|5.1||||||F\r",
                       MSH, PID, rows[i].service, rows[i].name, rows[i].sub_id);
        struct outcome o = run(text);
        if (strcmp(text_of(&o, "0.items.0.moment"), rows[i].want) != 0) {
            fail_msg("%s, %s: '%s'", rows[i].service, rows[i].name,
                     text_of(&o, "0.items.0.moment"));
        }
        outcome_free(&o);
    }
}

#define BY(field15) "OBX|1|NM|K^钾||6.1||||||F||||" field15 "\r"

static void
test_only_another_laboratory_is_named_as_performer(void **state)
{
    (void)state;
    static const struct habit habits[] = {
        {ORDER("生化", "") BY("WS01^某某医学检验所有限公司"), "0.items.0.performer",
         "某某医学检验所有限公司"},
        {ORDER("生化", "") BY("||||||||某某医学检验中心有限公司"), "0.items.0.performer",
         "某某医学检验中心有限公司"},
        {ORDER("生化", "") BY("^邻县人民医院检验科"), "0.items.0.performer",
         "邻县人民医院检验科"},
        {ORDER("生化", "") BY("^疾控中心检验科"), "0.items.0.performer", "疾控中心检验科"},
        {ORDER("生化", "") BY("01D1^Some Laboratories Inc^CLIA"), "0.items.0.performer",
         "Some Laboratories Inc"},
        {ORDER("生化", "") BY("^广州某域医学检验中心"), "0.items.0.performer",
         "广州某域医学检验中心"},
        {ORDER("生化", "") K "NTE|1|L|本项目委托某某医学检验所检测\r", "0.items.0.performer",
         "本项目委托某某医学检验所检测"},
        {ORDER("生化", "") BY("LAB^门诊生化组2"), "0.items.0.performer", ""},
        {ORDER("生化", "") BY("县医院^县医院检验科"), "0.items.0.performer", ""}, /* MSH-4 */
        {ORDER("生化", "") BY("LIS"), "0.items.0.performer", ""},
        {ORDER("生化", "") BY("JYK^检验科"), "0.items.0.performer", ""},
        {ORDER("生化", "") BY("急诊化验室"), "0.items.0.performer", ""},
        {ORDER("生化", "") BY(""), "0.items.0.performer", ""},
    };
    EXPECT_ALL(habits);
    struct outcome o = import_view(text_view(MSH PID ORDER("生化", "") BY("L7^L7")),
                                   "sender,system,local_code,item\n"
                                   "*,OBX-15,L7,own\n");
    EXPECT(&o, "0.items.0.performer", "");
    outcome_free(&o);
}

static void
test_notes_stay_wherever_they_stand(void **state)
{
    (void)state;
    static const struct habit habits[] = {
        {"NTE|1|L|输液侧采血\r" ORDER("生化", "") K, "0.note", "输液侧采血"},
        {ORDER("生化", "") K "OBX|2|ST|BZ^备注||标本溶血||||||F\r", "0.note", "标本溶血"},
        {"PV1|1|I\rNTE|1|L|输液侧采血\r" ORDER("生化", "") K, "0.note", "输液侧采血"},
        {"ORC|RE\rNTE|1|L|急诊\r" ORDER("生化", "") K, "0.note", "急诊"},
        {ORDER("生化", "") K "SPM|1|T1\rNTE|1|L|标本溶血\r", "0.note", "标本溶血"},
        {ORDER("生化", "") "SPM|1|T1\rNTE|1|L|标本溶血\r" K, "0.note", "标本溶血"},
        {ORDER("生化", "") K "NTE|1|L|已复查\rORC|RE\rNTE|1|L|急诊\r"
                             "OBR|2||B2|S^x|||20240301070000\r" K,
         "0.items.0.note", "已复查"},
        {ORDER("生化", "") K "ORC|RE\rNTE|1|L|急诊\rOBR|2||B2|S^x|||20240301070000\r" K,
         "1.note", "急诊"},
    };
    EXPECT_ALL(habits);
}

static void
test_a_range_in_two_components_is_one(void **state)
{
    (void)state;
    static const char *const ranges[][2] = {{"3.5^5.3", "3.5-5.3"},
                                            {"^3.5^5.3", "3.5-5.3"},
                                            {"3.5-5.3^3.5^5.3", "3.5-5.3"},
                                            {"3.5-5.3", "3.5-5.3"},
                                            {"<5^mmol", "<5^mmol"}};
    for (size_t i = 0; i < sizeof ranges / sizeof *ranges; i++) {
        char text[1000];
        (void)snprintf(text, sizeof text, "%s%s%sOBX|1|NM|K^钾||6.1||%s||||F\r", MSH, PID,
                       ORDER("生化", ""), ranges[i][0]);
        struct outcome o = run(text);
        EXPECT(&o, "0.items.0.reference", ranges[i][1]);
        outcome_free(&o);
    }
}

static void
test_the_hour_of_the_specimen_completes_a_day(void **state)
{
    (void)state;
    static const struct habit habits[] = {
        {"OBR|1||B1|S^x|||20240301\rSPM|1|T1||SER|||||||||||||20240301070000\r" K,
         "0.examined_at", "2024-03-01T07:00:00+08:00"},
        {"OBR|1||B1|S^x|||20240301\rSPM|1|T1||SER|||||||||||||20240229070000\r" K,
         "0.examined_at", "2024-03-01"},
        {"OBR|1||B1|S^x|||20240301\r" K, "0.sent_at", "2024-03-01T12:00:00+08:00"},
        {ORDER("生化", "") K, "0.sent_at", ""},
    };
    EXPECT_ALL(habits);
}

#define ROW(n, name, value) "OBX|" #n "|ST|R" #n "^" name "||" value "||||||F\r"
#define BLOOD ORDER("血培养", "全血")
#define CULTURE "LAB.BACT.CULT.BLOOD"

static void
test_growth_or_none_is_the_result_of_the_title(void **state)
{
    (void)state;
    static const struct habit habits[] = {
        {BLOOD ROW(1, "甲", "金黄色葡萄球菌"), "0.items.0.code", CULTURE},
        {BLOOD ROW(1, "甲", "培养5天无细菌生长"), "0.items.0.code", CULTURE},
        {BLOOD ROW(1, "甲", "No growth after 5 days"), "0.items.0.code", CULTURE},
        {BLOOD ROW(1, "甲", "无细菌生长") ROW(2, "乙", "阳性"), "0.items.1.code", CULTURE},
        {BLOOD ROW(1, "革兰染色", "革兰阴性杆菌"), "0.items.1.code", CULTURE},
        {BLOOD ROW(1, "革兰染色", "革兰阴性杆菌") ROW(2, "甲", "无菌生长"), "0.items.2.code",
         CULTURE},
        {BLOOD ROW(1, "革兰染色", "革兰阴性杆菌") ROW(2, "甲", "乙菌"), "0.items.2.code", ""},
        {BLOOD ROW(1, "甲", "屎肠球菌") ROW(2, "青霉素", "耐药"), "0.items.1.organism",
         "屎肠球菌"},
        {ORDER("双侧血培养", "全血") ROW(1, "甲", "阴性"), "0.items.0.code", CULTURE},
        {ORDER("一般细菌培养及鉴定", "尿液") ROW(1, "甲", "无菌生长"), "0.items.0.code",
         "LAB.BACT.CULT.URINE"},
        {BLOOD ROW(1, "培养时间", "5天"), "0.items.0.code", ""},
        {BLOOD ROW(1, "甲", "本培养不包括厌氧菌及真菌"), "0.items.0.code", ""},
        {BLOOD ROW(1, "甲", "大肠埃希菌") ROW(2, "乙", "阴性"), "0.items.1.code", ""},
        {ORDER("痰培养", "痰") ROW(1, "白细胞", "++"), "0.items.0.code", ""},
        {ORDER("痰培养", "痰") ROW(1, "镜检", "未找到细菌"), "0.items.0.code", ""},
        {ORDER("痰培养", "痰") ROW(1, "革兰染色", "革兰阳性球菌") ROW(2, "甲", "正常菌群生长"),
         "0.items.2.code", ""},
        {ORDER("奴卡菌培养", "痰") ROW(1, "甲", "无菌生长"), "0.items.0.code", ""},
        {ORDER("淋巴细胞培养", "全血") ROW(1, "甲", "阳性"), "0.items.0.code", ""},
        {ORDER("血型鉴定", "全血") ROW(1, "甲", "阳性"), "0.items.0.code", ""}};
    EXPECT_ALL(habits);
    assert_false(clinical_is_positive("需氧菌生长阴性"));
    assert_false(clinical_is_positive("需氧菌生长：无；厌氧菌生长（阴性）"));
    assert_true(clinical_is_positive("需氧菌生长阴性；厌氧菌生长阳性"));
    assert_true(clinical_is_positive("需氧菌生长阴性杆菌"));
    assert_true(clinical_is_positive("金黄色葡萄球菌 厌氧菌生长阴性"));
    assert_true(clinical_is_positive("大肠埃希菌（厌氧菌生长阴性）"));
    assert_true(clinical_is_positive("大肠埃希菌生长，未见真菌"));
}

static void
test_a_note_on_the_specimen_concerns_its_tube(void **state)
{
    (void)state;
#define NOTED(note)                                                                            \
    ORDER("生化", "血清")                                                                      \
    K ROW(2, "钠", "140") "NTE|1||" note "\r", "0.items.0.specimen_"                           \
                                               "state"
    static const struct habit habits[] = {
        {NOTED("标本溶血"), "标本溶血"},
        {NOTED("备注：该标本轻度脂血，建议复查"), "该标本轻度脂血"},
        {NOTED("无溶血"), ""},
        {NOTED("溶血：无"), ""},
        {NOTED("标本溶血可影响结果"), ""},
        {NOTED("已稀释"), ""},
        {ORDER("生化", "血清") K "NTE|1||标本溶血\r" ORDER("尿生化", "尿液")
             ROW(2, "尿钠", "40"),
         "0.items.1.specimen_state", ""}};
    EXPECT_ALL(habits);
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_growth_or_none_is_the_result_of_the_title),
        cmocka_unit_test(test_a_note_on_the_specimen_concerns_its_tube),
        cmocka_unit_test(test_a_specimen_is_named_with_site_and_state),
        cmocka_unit_test(test_a_susceptibility_names_its_organism),
        cmocka_unit_test(test_a_culture_is_one_report),
        cmocka_unit_test(test_results_of_a_series_keep_their_moment),
        cmocka_unit_test(test_only_another_laboratory_is_named_as_performer),
        cmocka_unit_test(test_notes_stay_wherever_they_stand),
        cmocka_unit_test(test_a_range_in_two_components_is_one),
        cmocka_unit_test(test_the_hour_of_the_specimen_completes_a_day),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
