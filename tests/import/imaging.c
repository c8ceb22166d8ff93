/* Goal: what a decision asks of an imaging examination is taken from message and table where
 * they state it, else from the hospital's declaration, and named as declared; nothing is
 * promised that nobody said.
 * Method: our own reports, each with one way of stating or leaving open a fact. */
#include "tests/import/fixture.h"

#define HEADER                                                                                                                    \
    "检查号,身份证号,互认项目代码,检查结论,检查时间,报告医师,审核医师,检查设备,影像可调阅," \
    "序列完整,排数\n"
#define WHO(code) "E1,11010519491231002X," code ",正常,2027-01-11 23:30,"
#define CT HEADER WHO("CT.CHEST.PLAIN")

/* The value of a fact of report 0 and, behind a blank, its source; "null" when unknown. */
static const char *
fact(const struct outcome *o, const char *name)
{
    static char text[200];
    json_t *one =
        json_object_get(json_object_get(json_array_get(o->reports, 0), "imaging"), name);
    const char *source = json_string_value(json_object_get(one, "source"));
    char *value = json_dumps(json_object_get(one, "value"), JSON_ENCODE_ANY);
    snprintf(text, sizeof text, "%s%s%s", value == NULL ? "none" : value,
             source == NULL ? "" : " ", source == NULL ? "" : source);
    free(value);
    return text;
}

#define FACT(o, name, want) assert_string_equal(fact(o, name), want)

static void
declare(const struct config_imaging *list, size_t count)
{
    fixture_imaging = list;
    fixture_imaging_count = count;
}

static void
what_nobody_says_is_unknown(void **state)
{
    (void)state;
    struct outcome o = run(CT "甲,,,,,\n");
    FACT(&o, "images", "null");
    FACT(&o, "protocol_complete", "null");
    FACT(&o, "reviewed", "null"); /* one who wrote and issued alone may or may not do so */
    FACT(&o, "detector_rows", "null");
    FACT(&o, "device", "null");
    outcome_free(&o);
}

static void
a_table_states_the_facts(void **state)
{
    (void)state;
    struct outcome o = run(CT "甲,乙,GE 64排128层,https://pacs.example/1,齐全,\n");
    FACT(&o, "images", "true report");
    FACT(&o, "protocol_complete", "true report");
    FACT(&o, "reviewed", "true report");
    FACT(&o, "detector_rows", "64 report");
    FACT(&o, "device", "\"GE 64排128层\" report");
    outcome_free(&o);
    o = run(CT "甲,甲,,否,不完整,128排\n");
    FACT(&o, "images", "false report");
    FACT(&o, "protocol_complete", "false report");
    FACT(&o, "reviewed", "null"); /* nobody else looked at it */
    FACT(&o, "detector_rows", "128 report");
    outcome_free(&o);
}

static void
of_two_statements_the_lesser_stays(void **state)
{
    (void)state;
    for (int swapped = 0; swapped < 2; swapped++) {
        char text[900];
        snprintf(text, sizeof text, HEADER "%s%s",
                 swapped ? WHO("CT.CHEST.PLAIN") "甲,乙,,否,是,64\n"
                         : WHO("CT.CHEST.PLAIN") "甲,乙,,是,是,128\n",
                 swapped ? WHO("CT.HEAD.PLAIN") "甲,乙,,是,是,128\n"
                         : WHO("CT.HEAD.PLAIN") "甲,乙,,否,是,64\n");
        struct outcome o = run(text);
        assert_int_equal(count_of(&o, 0, "items"), 2);
        FACT(&o, "images", "false report");
        FACT(&o, "protocol_complete", "true report");
        FACT(&o, "detector_rows", "64 report");
        outcome_free(&o);
    }
}

static void
only_rows_are_rows(void **state)
{
    static const struct {
        const char *device, *rows;
    } cases[] = {{"64-slice CT", "null"},
                 {"64层螺旋CT", "null"},
                 {"32排64层", "32 report"},
                 {"Aquilion ONE 320 rows", "320 report"},
                 {"64-detector-row", "64 report"},
                 {"双源 2×96排", "96 report"},
                 {"9999排", "null"},
                 {"排64", "null"}};
    (void)state;
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        char text[600];
        snprintf(text, sizeof text, CT "甲,乙,%s,,,\n", cases[i].device);
        struct outcome o = run(text);
        FACT(&o, "detector_rows", cases[i].rows);
        outcome_free(&o);
    }
}

static void
the_declaration_fills_what_is_left_open(void **state)
{
    static const struct config_imaging list[] = {
        {.modality = "MR", .device = "", .model = "", .images = 1},
        {.modality = "CT",
         .device = "",
         .model = "Other",
         .images = 1,
         .protocol_complete = 1,
         .reviewed = 1},
        {.modality = "CT",
         .device = "ct01",
         .model = "Revolution",
         .detector_rows = 256,
         .images = 1,
         .images_days = 365,
         .reviewed = 1}};
    (void)state;
    declare(list, 3);
    struct outcome o = run(CT "甲,,CT01,,,\n");
    FACT(&o, "images", "true declared");
    EXPECT(&o, "0.imaging.images.until", "2028-01-11"); /* 365 days after the civil day */
    FACT(&o, "protocol_complete", "null");              /* this scanner's entry does not say */
    FACT(&o, "reviewed", "true declared");
    FACT(&o, "detector_rows", "256 declared");
    FACT(&o, "device", "\"Revolution (ct01)\" declared");
    outcome_free(&o);
    o = run(CT "甲,乙,CT02,否,,\n"); /* another scanner; the report itself goes first */
    FACT(&o, "images", "false report");
    FACT(&o, "protocol_complete", "true declared");
    FACT(&o, "reviewed", "true report");
    FACT(&o, "detector_rows", "null");
    FACT(&o, "device", "\"CT02\" report"); /* "Other" may be the third */
    outcome_free(&o);
    o = run(CT "甲,乙,CT01,,,64层\n"); /* so many slices leave the rows open */
    FACT(&o, "detector_rows", "256 declared");
    outcome_free(&o);
    o = run(CT "甲,,,说不清,大概,\n"); /* a doubt is no silence */
    FACT(&o, "images", "null");
    FACT(&o, "protocol_complete", "null");
    assert_true(warned(&o, 0, "says nothing of images that can be read"));
    outcome_free(&o);
    o = run(HEADER WHO("DR.CHEST.PA") "甲,,,,,\n"); /* nothing is declared of DR */
    FACT(&o, "images", "null");
    FACT(&o, "detector_rows", "none"); /* no question of a film */
    outcome_free(&o);
    o = run("报告单号,身份证号,互认项目代码,结果,采样时间\n" WHO("LAB.K") "\n");
    assert_null(json_object_get(json_array_get(o.reports, 0), "imaging"));
    outcome_free(&o);
    declare(NULL, 0);
}

static void
a_preliminary_report_is_not_declared_reviewed(void **state)
{
    static const struct config_imaging ct = {
        .modality = "CT", .device = "", .model = "", .images = 1, .reviewed = 1};
    (void)state;
    declare(&ct, 1);
    struct outcome o =
        run("检查号,身份证号,互认项目代码,检查结论,检查时间,状态,报告医师,审核医师\n"
            "E1,11010519491231002X,CT.CHEST.PLAIN,正常,2027-01-11,初步,甲,乙\n");
    EXPECT(&o, "0.status", "preliminary");
    FACT(&o, "reviewed", "null");
    FACT(&o, "images", "true declared");
    outcome_free(&o);
    declare(NULL, 0);
}

#define RIS                                                                                       \
    "MSH|^~\\&|RIS|1|HIS|1|20240301||ORU^R01|1|P|2.5.1\r"                                         \
    "PID|1||11010519491231002X^^^^NNCHN||张晋\r"                                                \
    "OBR|1|Q1|CT77|CT.CHEST.PLAIN^胸部CT平扫|||20240301100000|||||||||||||||20240301110000||" \
    "CT|F|||||||乙|甲\r"                                                                        \
    "OBX|1|TX|CT.CHEST.PLAIN&IMP^印象||未见异常||||||F|||||||CT01\r"

static void
a_message_states_the_facts(void **state)
{
    (void)state;
    struct outcome o = import_view(text_view(RIS "OBX|2|ST|X1^影像可调阅||是||||||F\r"
                                                 "OBX|3|ST|X2^own name||Y||||||F\r"
                                                 "ZIM|1||64\r"),
                                   "sender,system,local_code,item\nRIS,OBX-3,X2,protocol_"
                                   "complete\nRIS,ZIM-3,,detector_rows\n");
    FACT(&o, "images", "true report");
    FACT(&o, "protocol_complete", "true report");
    FACT(&o, "reviewed", "true report");
    FACT(&o, "detector_rows", "64 report");
    FACT(&o, "device", "\"CT01\" report");
    assert_int_equal(count_of(&o, 0, "items"), 1);
    outcome_free(&o);
    o = run(RIS "ZIM|1||64\r"); /* a segment of nobody's code map says nothing */
    FACT(&o, "detector_rows", "null");
    outcome_free(&o);
}

static void
a_limb_and_its_side_are_read_only_where_they_are_certain(void **state)
{
    (void)state;
    static const struct {
        const char *name, *side, *site;
    } cases[] = {
        {"左踝关节DR", "left", "ankle"},
        {"右侧膝关节正侧位摄影", "right", "knee"},
        {"膝关节MR平扫（左侧）", "left", "knee"},
        {"双手正位DR", "both", "hand"},
        {"左尺桡骨正侧位", "left", "forearm"},
        {"左腕关节正侧位DR", "left", "wrist"},
        {"右锁骨正位DR", "right", "clavicle"},
        {"左肩关节DR", "left", "shoulder"},
        {"右肱骨正侧位", "right", "humerus"},
        {"左上臂DR", "left", "humerus"},
        {"右肘关节DR", "right", "elbow"},
        {"左前臂DR", "left", "forearm"},
        {"右髋关节DR", "right", "hip"},
        {"左股骨正侧位", "left", "femur"},
        {"右大腿DR", "right", "femur"},
        {"左髌骨轴位DR", "left", "patella"},
        {"右胫腓骨正侧位", "right", "lower leg"},
        {"左小腿DR", "left", "lower leg"},
        {"右跟骨侧轴位", "right", "calcaneus"},
        {"左足正斜位DR", "left", "foot"},
        {"膝关节左侧位DR", "", ""},   /* a projection */
        {"左侧卧位膝关节DR", "", ""}, /* the position of the patient */
        {"左膝右踝DR", "", ""},
        {"左膝关节及踝关节DR", "", ""},
        {"右手术后复查胸部CT", "", ""},
        {"左心室造影", "", ""},
        {"踝关节DR", "", ""},
    };
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        char text[600];
        snprintf(text, sizeof text,
                 "MSH|^~\\&|RIS||||20240301120000||ORU^R01|7|P|2.5.1||||||UNICODE UTF-8\r"
                 "PID|1||11010519491231002X^^^^NNCHN||张晋\r"
                 "OBR|1||X1|D^%s|||20240301|||||||||||||||||RAD|F\r"
                 "OBX|1|TX|I^检查结论||正常||||||F\r",
                 cases[i].name);
        struct outcome o = run(text);
        EXPECT(&o, "0.side", cases[i].side);
        EXPECT(&o, "0.body_site", cases[i].site);
        outcome_free(&o);
    }
    struct outcome o = run("检查号,身份证号,检查项目,检查时间,检查结论,侧别,检查部位\n"
                           "X1,11010519491231002X,四肢DR,2024-03-01 08:00,正常,左侧,踝关节\n");
    EXPECT(&o, "0.side", "left");
    EXPECT(&o, "0.body_site", "ankle");
    outcome_free(&o);
}

static void
only_a_frontal_chest_film_without_another_position_is_the_standing_one(void **state)
{
    static const char adult[] = "11010519491231002X", infant[] = "110105202303010029";
    static const struct {
        const char *name, *site, *method, *findings;
        bool is_standing;
        const char *card;
    } films[] = {{"胸部正位", "", "", "", true, adult},
                 {"胸部正位", "", "", "", false, infant},
                 {"胸片", "", "", "", false, adult},
                 {"胸片+骨盆正位", "", "", "", false, adult},
                 {"胸片;胸部正位某某", "", "", "", false, adult},
                 {"胸部卧位正位", "", "", "", false, adult},
                 {"胸部前后位", "", "", "", false, adult},
                 {"数字化摄影(DR)", "胸部前后位", "", "", false, adult},
                 {"胸部正位", "", "患者半卧位投照", "", false, adult},
                 {"胸部正位", "", "", "床旁片示两肺纹理清晰。", false, adult}};
    (void)state;
    for (size_t i = 0; i < sizeof films / sizeof *films; i++) {
        char text[600];
        snprintf(text, sizeof text,
                 "检查号,身份证号,检查项目,检查部位,检查方法,检查所见,检查结论,检查时间\n"
                 "X1,%s,%s,%s,%s,%s,正常,2024-03-01 08:00\n",
                 films[i].card, films[i].name, films[i].site, films[i].method,
                 films[i].findings);
        struct outcome o = run(text);
        EXPECT(&o, "0.items.0.code", "DR.CHEST");
        char *items = json_dumps(json_object_get(json_array_get(o.reports, 0), "items"), 0);
        if ((strstr(items, "DR.CHEST.PA") != NULL) != films[i].is_standing) {
            fail_msg("film %zu has the items %s", i, items);
        }
        free(items);
        outcome_free(&o);
    }
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_limb_and_its_side_are_read_only_where_they_are_certain),
        cmocka_unit_test(
            only_a_frontal_chest_film_without_another_position_is_the_standing_one),
        cmocka_unit_test(what_nobody_says_is_unknown),
        cmocka_unit_test(a_table_states_the_facts),
        cmocka_unit_test(of_two_statements_the_lesser_stays),
        cmocka_unit_test(only_rows_are_rows),
        cmocka_unit_test(the_declaration_fills_what_is_left_open),
        cmocka_unit_test(a_preliminary_report_is_not_declared_reviewed),
        cmocka_unit_test(a_message_states_the_facts),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
