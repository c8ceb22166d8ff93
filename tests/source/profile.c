/* Goal: a profile is proposed without a dangerous guess, and rows are read only as far as it
 * covers them.
 * Method: small tables whose right reading is written beside them. */
#include "tests/import/fixture.h"

#include "node/results/source/doubts.h"
#include "node/results/source/proposal.h"
#include "node/results/source/trial.h"

#define CARD "420581198210257112"
#define OTHER_CARD "420581198311267125"
#define HEAD "BGDH,SFZH,CJSJ,XMMC,JG"
#define ROW "B1," CARD ",2026-12-16 07:30,钾,4.1"

static struct profiles sources;
static struct outcome last;
static struct rows sample;

static enum status
add_row(void *user, const struct csv_row *row)
{
    struct rows *rows = user;
    assert_true(rows->width == 0 || row->count == rows->width);
    return rows->width == 0 ? rows_begin(rows, row->cells, row->count)
                            : rows_add(rows, row->cells);
}

/* Propose the source "lis", and confirm what survives the stored form. */
static struct profile *
propose(enum profile_kind kind, const char *csv)
{
    struct csv_error error;
    rows_free(&sample);
    sample = (struct rows){0};
    struct profile *p = profile_new("lis", kind);
    assert_int_equal(csv_read(text_view(csv), ',', add_row, &sample, &error), STATUS_OK);
    assert_int_equal(proposal_make(p, codemap_names(fixture_map(NULL)), &sample), STATUS_OK);
    profile_close_columns(p);
    profiles_free(&sources);
    sources = (struct profiles){{profile_copy(p)}, 1};
    profile_free(p);
    return sources.at[0];
}

static void
assert_proposes(const char *csv, const char *fields)
{
    char got[600] = "";
    const struct profile *p = propose(PROFILE_TABLE, csv);
    for (size_t i = 0; i < p->column_count; i++) {
        snprintf(got + strlen(got), sizeof got - strlen(got), " %s",
                 p->columns[i].field == FIELD_OPEN ? "?" : field_name(p->columns[i].field));
    }
    assert_string_equal(got + 1, fields);
}

static void
means(size_t field, const char *text, const char *meaning)
{
    assert_int_equal(profile_set_meaning(sources.at[0], field, text_view(text), meaning),
                     STATUS_OK);
}

static void
deliver(const char *text)
{
    struct outcome o = {json_array(), json_array(), json_array(), {0}};
    const struct import_options options = {.map = fixture_map(NULL),
                                           .sender = "lis",
                                           .profiles = &sources,
                                           .institution = "h1",
                                           .offset_min = 480,
                                           .today = IDENTIFIER_ANY_DAY};
    const struct import_handler handler = {&o, fixture_report, fixture_problem, NULL};
    assert_int_equal(import_bytes(&options, "file", text_view(text), &handler, &o.counts),
                     STATUS_OK);
    outcome_free(&last);
    last = o;
}
#define assert_reads(path, text) assert_string_equal(text_of(&last, path), text)

static void
assert_waits(const char *text, const char *reason)
{
    deliver(text);
    assert_int_equal(last.counts.reports, 0);
    assert_true(any_has(last.problems, reason));
}

static void
test_headings_are_understood_in_three_spellings(void **state)
{
    (void)state;
    static const char fields[] = "report_id resident_card examined_at item_name value";
    assert_proposes(HEAD "\n" ROW "\n" ROW "\n" ROW, fields);
    assert_proposes("化验单编号,受检者身份证,标本采血时间,细项名,细项值\n" ROW, fields);
    assert_proposes("RPT_NO,PatIDCard,SPECIMENCOLLECTIONDATETIME,analyteName,result_val\n" ROW,
                    fields);
}

static void
test_other_people_and_earlier_results_are_not_proposed(void **state)
{
    (void)state;
    assert_proposes("SQRSFZH,身份证号（母亲）,上次结果,XMMC\n" CARD "," CARD ",4.1,钾",
                    "- - - item_name");
    assert_proposes("SFZH,XM,XMMC\n" CARD ",祁秀川,钾\n" CARD ",滕守苓,钾", "- name item_name");
}

static void
test_values_must_bear_out_flags_and_names(void **state)
{
    (void)state;
    assert_proposes("XMMC,JG,Patient_ethnicity\n钾,4.1,H", "item_name value -");
    assert_proposes("XMMC,JG,CKFW,qux,flag\n钾,4.1,3.5-5.3,H,\n钠,150,137-147,N,H",
                    "item_name value reference - flags");
    assert_proposes("Lab_Name,Test_Name,JG\nAny lab USA,Rare assay,4.1", "- item_name value");
    assert_int_equal(
        propose(PROFILE_TABLE, "Lab_Name,Test_Code,Test_Name,JG\nQUX,12345,Rare assay,4.1")
            ->columns[2]
            .field,
        COLUMN_ITEM_NAME);
}

static void
test_unknown_specimens_are_not_blood(void **state)
{
    (void)state;
    static const char *const specimens[] = {"血清", "-", "其他", "紫管", "Other"};
    char text[400];
    profiles_free(&sources);
    for (size_t i = 0; i < sizeof specimens / sizeof *specimens; i++) {
        snprintf(text, sizeof text, HEAD ",LOINC,标本类型\n" ROW ",2823-3,%s", specimens[i]);
        deliver(text);
        assert_int_equal(last.counts.results, 1);
        assert_int_equal(last.counts.unmapped, i >= 2);
        snprintf(text, sizeof text,
                 "MSH|^~\\&|X|H1|||20261216100000||ORU^R01|1|P|2.5.1\rPID|1||" CARD "^^^^RI\r"
                 "OBR|1||M1|P1^生化|||20261216073000||||||||%s\rOBX|1|NM|2823-3^钾^LN||4.3|"
                 "mmol/L|||||F\r"
                 "OBX|2|ED|PDF^报告||^application^PDF^Base64^JVBERi0xLjQKJSVFT0YK||||||F\r",
                 specimens[i]);
        deliver(text);
        assert_int_equal(last.counts.results, 1); /* The PDF is no result. */
        assert_int_equal(last.counts.unmapped, i >= 2);
    }
    static const char urine[] = "BGDH,SFZH,CJSJ,XMMC,结果(尿),LOINC\n" ROW ",2823-3";
    assert_int_equal(
        profile_set_column(propose(PROFILE_TABLE, urine), text_view("结果(尿)"), COLUMN_VALUE),
        STATUS_OK);
    deliver(urine);
    assert_int_equal(last.counts.unmapped, 1);
}

static void
test_values_outweigh_a_misleading_heading(void **state)
{
    (void)state;
    assert_proposes("项目名称,结果符号,结果\n钾,<,4.1\n钠,,140\n",
                    "item_name comparator value");
    assert_proposes("项目名称,结果符号,结果\n钾,↑,5.9\n钠,,140\n", "item_name flags value");
    assert_proposes("Name,Result,Value,Notes,Extra\n肌酐,高,142,57-97,umol/L",
                    "item_name flags value reference ?");
    assert_proposes("XMMC,状态\n钾,↑", "item_name flags");
}

static void
test_a_vital_field_needs_an_explained_heading_and_no_rival(void **state)
{
    (void)state;
    assert_proposes("XMMC,qux_result,qux_unit,qux_patient_name,qux_audit_time\n钾,4.1,mmol/"
                    "L,祁秀川,2026-12-16 07:30",
                    "item_name ? ? - -");
    assert_proposes("XMMC,result1,result2\n钾,4.1,4.5", "item_name ? -");
    propose(PROFILE_TABLE, HEAD ",qux\n" ROW ",mmol/L");
    assert_waits(HEAD ",qux\n" ROW ",mmol/L", "qux");
    assert_proposes("clinic_id,indicator_name,indicator_value\n801,钾,4.1",
                    "- item_name value");
    assert_proposes("qux,DW\n61,g/L\n62,U/L", "- unit");
    assert_proposes("SFZH,quxFlag\n" CARD ",1", "resident_card -");
    assert_proposes("xiangmu,jieguo,danwei\n钾,4.1,mmol/L", "item_name value unit");
}

static void
test_a_doubtful_time_or_number_is_not_proposed(void **state)
{
    (void)state;
#define TIMES "\n2026-12-16 07:30,2026-12-16 09:30"
    assert_proposes("verify_time,result_time" TIMES, "- -");
    assert_proposes("TestTime,SendTime" TIMES, "- ?");
    assert_proposes("ItemId,XMMC\n7001,钾\n7002,钠\n7003,钾", "- item_name");
    char numbered[500] = "ItemId,JG";
    for (int row = 0; row < 40; row++) {
        snprintf(numbered + strlen(numbered), sizeof numbered - strlen(numbered), "\n%d,4.1",
                 7000 + row);
    }
    assert_proposes(numbered, "- value");
    assert_proposes("JYXM,DW\n生化全套,U/L\n生化全套,g/L", "service unit");
    assert_proposes("result_time,verify_time" TIMES, "- reported_at");
    assert_proposes("CollectTime,CheckTime" TIMES, "examined_at -");
    assert_proposes("ReportTime,TestTime" TIMES, "reported_at ?");
    assert_proposes("stamp_time,update_time" TIMES, "? -");
    assert_proposes("BRID,REP_CODE,ITEM_NO,XMMC\n801,301,1,钾\n802,301,2,钠",
                    "patient_id - - item_name");
}

static void
test_a_possible_status_is_neither_guessed_nor_passed_over(void **state)
{
    (void)state;
    static const char *const tables[] = {
        HEAD ",data_status\n" ROW ",1", HEAD ",样本状态\n" ROW ",1",
        HEAD ",item_status\n" ROW ",1", HEAD ",qux_state\n" ROW ",1"};
    for (size_t i = 0; i < sizeof tables / sizeof *tables; i++) {
        const struct profile *p = propose(PROFILE_TABLE, tables[i]);
        assert_int_equal(p->columns[5].field, FIELD_OPEN);
        assert_waits(tables[i], p->columns[5].heading);
    }
    const struct profile *two = propose(PROFILE_TABLE, HEAD ",data_status,ZT\n" ROW ",1,2");
    assert_true(two->columns[5].field == FIELD_OPEN && two->columns[6].field == FIELD_OPEN);
}

static void
test_a_flag_that_may_be_critical_is_not_suggested(void **state)
{
    (void)state;
    const struct profile *p =
        propose(PROFILE_TABLE,
                "XMMC,JG,CKFW,YCTS\n钾,3.2,3.5-5.3,2\n钾,5.5,3.5-5.3,3\n钾,6.9,3.5-5.3,5");
    json_auto_t *trial = trial_run(&(struct import_options){.map = fixture_map(NULL)}, p,
                                   &sample, text_view(""), "");
    const json_t *codes = json_object_get(trial, "codes");
    assert_string_equal(json_text(json_array_get(codes, 0), "suggestion"), "L");
    assert_true(json_is_null(json_object_get(json_array_get(codes, 2), "suggestion")));
    static const char *const tables[] = {
        "XMMC,JG,CKFW,YCTS\n钾,6.9,3.5-5.3,PH\n钾,5.5,3.5-5.3,H",
        "XMMC,JG,CKFW,YCTS\n钾,6.9,3.5-5.3,PH\n钾,4.5,3.5-5.3,N",
        "XMMC,JG,CKFW,YCTS\n钾,2.1,3.5-5.3,C\n钾,3.2,3.5-5.3,↓"};
    for (size_t i = 0; i < sizeof tables / sizeof *tables; i++) {
        p = propose(PROFILE_TABLE, tables[i]);
        json_auto_t *other = trial_run(&(struct import_options){.map = fixture_map(NULL)}, p,
                                       &sample, text_view(""), "");
        assert_int_equal(json_array_size(json_object_get(other, "codes")), 2);
        JSON_EACH (code, json_object_get(other, "codes")) {
            assert_false(json_has_text(code, "suggestion"));
        }
    }
}

static void
test_what_the_profile_does_not_cover_waits(void **state)
{
    (void)state;
    propose(PROFILE_DATABASE, HEAD ",BGZT,YCTS\n" ROW ",3,1");
    means(COLUMN_STATUS, "3", "final");
    assert_waits(HEAD ",BGZT,YCTS\n" ROW ",C,", "code 'C'");
    assert_waits(HEAD ",BGZT,YCTS\n" ROW ",REPORTED,", "code 'REPORTED'");
    assert_waits(HEAD ",BGZT,YCTS\n" ROW ",,", "code ''");
    assert_waits(HEAD ",YCTS\n" ROW ",", "'BGZT' is missing");
    assert_waits(HEAD ",BGZT,YCTS,ZF\n" ROW ",3,,1", "new column 'ZF'");
    assert_waits(HEAD ",BGZT,YCTS,JG\n" ROW ",3,,作废", "new column 'JG#8'");
    assert_waits(HEAD ",BGZT,YCTS\n" ROW ",3,\nB1," CARD ",2026-12-16 07:30,钠,170,3,5",
                 "code '5'");
    means(COLUMN_FLAGS, "5", "HH");
    deliver(json_string_value(json_array_get(last.raw, 0)));
    assert_reads("0.action", "publish");
    assert_reads("0.items.1.critical", "true");
}

static void
test_a_void_flag_outweighs_a_review_and_never_waits(void **state)
{
    (void)state;
    propose(PROFILE_DATABASE, HEAD ",SHBZ,ZFBZ\n" ROW ",1,0");
    means(COLUMN_STATUS, "SHBZ:1", "final");
    assert_waits(HEAD ",SHBZ,ZFBZ\n" ROW ",1,1", "ZFBZ:1");
    means(COLUMN_STATUS, "ZFBZ:0", "final");
    assert_waits(HEAD ",SHBZ,ZFBZ\n" ROW ",,0", "SHBZ:'");
    means(COLUMN_STATUS, "ZFBZ:1", "withdrawn");
    deliver(HEAD ",SHBZ,ZFBZ,NEW\n" ROW ",1,1,x");
    assert_reads("0.action", "withdraw");
}

static void
test_times_are_joined_and_a_substitute_is_named(void **state)
{
    (void)state;
    static const char table[] =
        "SFZH,CJRQ,CJSJ,BGSJ,XMDM,JG\n" CARD
        ",2026-12-16 00:00:00,1899-12-30 07:30:00,2026-12-16 10:00,K,4.1\n" CARD
        ",20261216,0815,2026-12-16 10:00,K,4.2\n" CARD ",1900-01-01,,1797480000000,K,4.3\n";
    propose(PROFILE_DATABASE, table);
    deliver(table);
    assert_reads("0.examined_at", "2026-12-16T07:30:00+08:00");
    assert_reads("0.items.0.name", "K");
    assert_reads("0.note", "");
    assert_reads("1.examined_at", "2026-12-16T08:15:00+08:00");
    assert_reads("2.examined_at", "2026-12-17T12:00:00+08:00");
    assert_reads("2.note", "来源未提供采样时间，所示为报告时间");
}

static void
test_a_row_gets_the_patient_above_only_if_the_profile_says_so(void **state)
{
    (void)state;
    static const char table[] =
        "SFZH,XB,CJSJ,钾\n" CARD ",男,2026-12-16 07:30,4.1\n"
        ",男,2026-12-16 09:30,4.2\n,女,2026-12-16 10:30,4.3\n,,2026-12-16 11:30,4.4\n";
    propose(PROFILE_TABLE, table);
    deliver(table);
    assert_int_equal(last.counts.reports, 2);
    assert_reads("1.action", "publish");
    assert_reads("1.items.0.value", "4.2");
    propose(PROFILE_DATABASE, table);
    deliver(table);
    assert_int_equal(last.counts.reports, 1);
    assert_false(propose(PROFILE_TABLE, "SFZH,XM,钾\n" OTHER_CARD ",滕守苓,4.1\n,祁秀川,4.2")
                     ->fill_down);
}

static void
test_a_patient_number_can_belong_to_its_source(void **state)
{
    (void)state;
    static const char table[] = "BRID,CJSJ,XMMC,JG\n7,2026-12-16 07:30,钾,4.1";
    propose(PROFILE_TABLE, table)->own_numbers = true;
    deliver(table);
    assert_reads("0.patient.identifiers.0.value", "lis/7");
}

static void
test_the_codes_of_messages_follow_the_profile(void **state)
{
    (void)state;
    static const char message[] =
        "MSH|^~\\&|LIS||||||ORU^R01|7|P|2.5.1\rPID|1||" CARD "^^^^NNCHN||Qi|||0\r"
        "OBR|1||B1|S|||20261216073000\rOBX|1|NM|2823-3^^LN||6.9|mmol/L||5|||3\r";
    propose(PROFILE_MESSAGES, "");
    deliver(message);
    assert_reads("0.action", "hold");
    means(COLUMN_STATUS, "3", "final");
    means(COLUMN_FLAGS, "5", "HH");
    means(COLUMN_SEX, "0", "M");
    deliver(message);
    assert_reads("0.action", "publish");
    assert_reads("0.items.0.critical", "true");
    assert_reads("0.patient.sex", "M");
}

static void
test_without_a_profile_a_coded_status_is_not_passed_over(void **state)
{
    (void)state;
    profiles_free(&sources);
    deliver(HEAD "\n" ROW);
    assert_reads("0.items.0.value", "4.1");
    assert_waits(HEAD ",XGBZ\n" ROW ",2", "huren source add");
    assert_waits(HEAD ",ZFBZ\n" ROW ",1", "huren source add");
}

/* Propose and judge a table, and compare the questions, written as HEADING=SUGGESTION. */
static void
assert_asks(const char *csv, const char *questions)
{
    const struct import_options options = {.map = fixture_map(NULL),
                                           .today = IDENTIFIER_ANY_DAY};
    char got[300] = "";
    propose(PROFILE_TABLE, csv);
    profiles_free(&sources);
    struct profile *p = profile_new("lis", PROFILE_TABLE);
    assert_int_equal(proposal_make(p, codemap_names(options.map), &sample), STATUS_OK);
    json_auto_t *trial = trial_run(&options, p, &sample, text_view(csv), "");
    assert_int_equal(
        doubts_raise(p, codemap_names(options.map), &sample, json_object_get(trial, "tests")),
        STATUS_OK);
    profile_close_columns(p);
    for (size_t i = 0; i < p->column_count; i++) {
        if (p->columns[i].field == FIELD_OPEN) {
            snprintf(got + strlen(got), sizeof got - strlen(got), " %s=%s",
                     p->columns[i].heading, field_name(p->columns[i].suggestion));
        }
    }
    sources = (struct profiles){{profile_copy(p)}, 1};
    profile_free(p);
    assert_string_equal(got + 1, questions);
    const char *gaps[PROPOSAL_GAPS_MAX];
    assert_int_equal(proposal_gaps(sources.at[0], gaps), 0);
    deliver(csv);
    assert_int_equal(last.counts.refused > 0, questions[0] != '\0');
}

#define WHO "BGDH,SFZH,CJSJ,"
#define OF(number) "\nB" #number "," CARD ",2026-12-16 07:30,"

static void
test_absurd_reports_raise_a_question_and_wait(void **state)
{
    (void)state;
    assert_asks(
        WHO "XMMC,JG,DW,CKFW" OF(1) "钾,6.9,mmol/L,3.5-5.3" OF(1) "肌酐,900,umol/L,57-97", "");
    assert_asks(WHO "XMDM,JG,qux" OF(1) "101,4.1,ALT" OF(1) "102,81,WBC", "qux=item_name");
    assert_asks(WHO "XMDM,JG" OF(1) "101,4.1" OF(1) "102,81", "XMDM=local_code");
    assert_asks(WHO "XMDM,XMMC,JG,DW" OF(1) "7,白细胞,4.1,10^9/L" OF(1) "8,钾,4.1,mmol/L" OF(
                    2) "7,血红蛋白,130,g/L",
                "XMDM=local_code");
    assert_asks(WHO "XMMC,JG,qux" OF(1) "尿比重,1.02," OF(1) "尿蛋白,,3+", "qux=value");
    assert_asks(WHO "XMMC,JG,CKFW" OF(1) "钾,4.1,201-203" OF(1) "钙,2.3,201-204",
                "CKFW=reference");
    assert_asks(WHO "XMMC,JG,BBLX" OF(1) "葡萄糖,5.1,1" OF(2) "葡萄糖,3.2,6", "BBLX=specimen");
}

static void
test_an_unread_column_is_watched(void **state)
{
    (void)state;
    assert_asks(HEAD ",qux,quux\n" ROW ",false,", "");
    deliver(HEAD ",qux,quux\n" ROW ",false,");
    assert_reads("0.items.0.note", "");
    deliver(HEAD ",qux,quux\n" ROW ",true,王芳");
    assert_reads("0.items.0.note", "未识别的字段 另有内容，请向出具机构核实");
    assert_waits(HEAD ",qux,quux\n" ROW ",false,作废", "'quux'");
    assert_asks(
        HEAD ",qux\n" ROW ",腹痛待查\nB2," OTHER_CARD ",2026-12-16 08:30,钾,4.2,腹痛待查", "");
    assert_null(sources.at[0]->columns[5].usual);
}

static void
test_a_new_value_waits_only_if_it_may_speak_against_the_result(void **state)
{
    (void)state;
    static const char *const waiting[][2] = {
        {"是否作废", "1"}, {"isValid", "0"},   {"保密级别", "1"},     {"qux", "保密"},
        {"SHBZ", "0"},     {"payStatus", "2"}, {"标本来源", "3"},     {"溶血指数", "2"},
        {"qux", "尿液"},   {"qux", "已取消"},  {"qux", "标本量不足"}, {"危急值说明", "溶血"}};
    static const char *const remarked[][2] = {
        {"JZBZ", "1"},       {"复查标志", "是"},           {"ZFBZ", "0"},
        {"BK2", "血钾过高"}, {"危急值状态", "血清钾异常"}, {"上传状态", "0"},
        {"是否传染病", "1"}};
    char table[400];
    propose(PROFILE_TABLE, HEAD "\n" ROW);
    for (size_t i = 0; i < sizeof waiting / sizeof *waiting; i++) {
        snprintf(table, sizeof table, HEAD ",%s\n" ROW ",%s", waiting[i][0], waiting[i][1]);
        assert_waits(table, waiting[i][0]);
    }
    for (size_t i = 0; i < sizeof remarked / sizeof *remarked; i++) {
        snprintf(table, sizeof table, HEAD ",%s\n" ROW ",%s", remarked[i][0], remarked[i][1]);
        deliver(table);
        assert_reads("0.items.0.note", "未识别的字段 另有内容，请向出具机构核实");
    }
    deliver(HEAD ",临床诊断,打印次数\n" ROW ",肾衰竭,1");
    assert_reads("0.items.0.note", "");
    assert_waits(HEAD ",qux" OF(1) "尿蛋白,,3+", "qux");
    propose(PROFILE_TABLE, "SFZH,CJSJ,钾\n" CARD ",2026-12-16 07:30,4.1");
    assert_waits("SFZH,CJSJ,钾,qux\n" CARD ",2026-12-16 07:30,4.1,140", "qux");
}

static void
test_two_patients_with_one_number_wait_apart(void **state)
{
    (void)state;
    propose(PROFILE_DATABASE, HEAD "\n" ROW);
    deliver(HEAD ",ZFBZ\n" ROW ",7\nB1," OTHER_CARD ",2026-12-16 08:30,钾,4.2,7");
    assert_int_equal(last.counts.refused, 2);
    deliver(HEAD ",ZFBZ\n" ROW ",7\nB1," OTHER_CARD ",2026-12-16 08:30,钾,4.2,");
    assert_reads("0.items.0.value", "4.2");
}

static void
test_the_age_is_a_field(void **state)
{
    (void)state;
    assert_proposes(
        HEAD ",Age,AgeUnitCode,AgeUnitName\n" ROW ",44,1,岁",
        "report_id resident_card examined_at item_name value age age_unit age_unit");
    deliver(HEAD ",Age,AgeUnitCode,AgeUnitName\n" ROW ",44,2,月");
    assert_reads("0.action", "hold");
    deliver(HEAD ",Age\n" ROW ",40");
    assert_reads("0.action", "publish");
    assert_reads("0.items.0.doubtful", "true");
    json_auto_t *stored = profile_encode(sources.at[0]);
    json_t *age = json_array_get(json_object_get(stored, "columns"), 5);
    assert_string_equal(json_text(age, "field"), "-"); /* Release 0.7.0 knows no other. */
    json_object_del(age, "reads");
    for (int declined = 0; declined < 2; declined++) {
        json_set_flag(age, "declined", declined);
        profile_free(sources.at[0]);
        assert_int_equal(profile_decode(stored, &sources.at[0]), STATUS_OK);
        deliver(HEAD ",Age\n" ROW ",4");
        assert_reads("0.action", declined ? "publish" : "hold");
    }
}

static void
test_drugs_and_bare_numbers_raise_a_question(void **state)
{
    (void)state;
    assert_asks(WHO "XMDM,XMMC,细菌名称,qux,JG" OF(1) "7,血培养,屎肠球菌,青霉素,耐药" OF(
                    1) "7,血培养,屎肠球菌,万古霉素,敏感",
                "XMDM=local_code XMMC=service qux=item_name");
    assert_proposes("SERIAL_NO,SFZH,CJSJ,XMMC,JG\n" ROW "\n" ROW,
                    "- resident_card examined_at item_name value");
}

static void
test_a_drug_takes_neither_the_flag_nor_the_verdict_of_its_culture(void **state)
{
    (void)state;
#define DRUG(cells) WHO "a,b,c,d,e,f" OF(1) "大肠埃希菌,阳性,A," cells
    static const size_t fields[] = {FIELD_ORGANISM,   COLUMN_VALUE, COLUMN_FLAGS,
                                    COLUMN_ITEM_NAME, COLUMN_FLAGS, COLUMN_VALUE};
    struct profile *p = propose(PROFILE_TABLE, DRUG("氨苄西林,R,>=32"));
    for (size_t i = 0; i < sizeof fields / sizeof *fields; i++) {
        p->columns[3 + i].field = fields[i];
    }
    deliver(DRUG("复方新诺明,R,>=32"));
    assert_reads("0.items.0.value", ">=32");
    assert_reads("0.items.0.flags.0", "R");
    assert_reads("0.items.0.note", "");

    assert_waits(DRUG("氨苄西林,3,>=32"), "'3'");
    means(COLUMN_FLAGS, "3", "R");
    deliver(DRUG("氨苄西林,3,>=32"));
    assert_reads("0.items.0.flags.0", "R");
    deliver(DRUG("氨苄西林,,>=32"));
    assert_reads("0.items.0.value", ">=32");
}

static void
test_an_unknown_specimen_is_never_blood(void **state)
{
    (void)state;
#define POTASSIUM_IN(specimen) WHO "LOINC,JG,标本类型" OF(1) "2823-3,4.1," specimen
    propose(PROFILE_TABLE, POTASSIUM_IN("血清"));
    assert_waits(POTASSIUM_IN("黄帽管"), "黄帽管");
    assert_waits(POTASSIUM_IN("6"), "'6'");
    deliver(POTASSIUM_IN("其他"));
    assert_reads("0.items.0.code", "");
    deliver(POTASSIUM_IN("未知"));
    assert_reads("0.items.0.code", "");
    means(COLUMN_SPECIMEN, "黄帽管", "血清");
    deliver(POTASSIUM_IN("黄帽管"));
    assert_reads("0.items.0.code", "LAB.K");
}

static void
test_the_sender_of_a_row_outlives_the_row(void **state)
{
    (void)state;
    profiles_free(&sources);
    sources = (struct profiles){{profile_new("north", PROFILE_MESSAGES)}, 1};
    deliver("来源,状态," HEAD "\n\"north\",3," ROW);
    assert_non_null(strstr(text_of(&last, "0.action_reason"), "huren source add north"));
}

static void
test_a_word_that_begins_like_infinity_is_no_concentration(void **state)
{
    (void)state;
    const struct profile *p = propose(PROFILE_TABLE, HEAD ",MIC\n" ROW ",Influenza A\n");
    assert_int_not_equal(p->columns[5].field, COLUMN_VALUE);
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_the_sender_of_a_row_outlives_the_row),
        cmocka_unit_test(test_absurd_reports_raise_a_question_and_wait),
        cmocka_unit_test(test_an_unread_column_is_watched),
        cmocka_unit_test(test_a_new_value_waits_only_if_it_may_speak_against_the_result),
        cmocka_unit_test(test_two_patients_with_one_number_wait_apart),
        cmocka_unit_test(test_a_word_that_begins_like_infinity_is_no_concentration),
        cmocka_unit_test(test_a_drug_takes_neither_the_flag_nor_the_verdict_of_its_culture),
        cmocka_unit_test(test_the_age_is_a_field),
        cmocka_unit_test(test_drugs_and_bare_numbers_raise_a_question),
        cmocka_unit_test(test_an_unknown_specimen_is_never_blood),
        cmocka_unit_test(test_headings_are_understood_in_three_spellings),
        cmocka_unit_test(test_values_must_bear_out_flags_and_names),
        cmocka_unit_test(test_unknown_specimens_are_not_blood),
        cmocka_unit_test(test_other_people_and_earlier_results_are_not_proposed),
        cmocka_unit_test(test_values_outweigh_a_misleading_heading),
        cmocka_unit_test(test_a_vital_field_needs_an_explained_heading_and_no_rival),
        cmocka_unit_test(test_a_doubtful_time_or_number_is_not_proposed),
        cmocka_unit_test(test_a_possible_status_is_neither_guessed_nor_passed_over),
        cmocka_unit_test(test_a_flag_that_may_be_critical_is_not_suggested),
        cmocka_unit_test(test_what_the_profile_does_not_cover_waits),
        cmocka_unit_test(test_a_void_flag_outweighs_a_review_and_never_waits),
        cmocka_unit_test(test_times_are_joined_and_a_substitute_is_named),
        cmocka_unit_test(test_a_row_gets_the_patient_above_only_if_the_profile_says_so),
        cmocka_unit_test(test_a_patient_number_can_belong_to_its_source),
        cmocka_unit_test(test_the_codes_of_messages_follow_the_profile),
        cmocka_unit_test(test_without_a_profile_a_coded_status_is_not_passed_over)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
