/* Goal: tables of quality assessment are read as laboratory centres send them; what cannot be
 * certain is asked or refused, never guessed.
 * Method: small tables in their layouts, character sets and wordings, each with all results
 * that it means.  The members are three hospitals; 省人民医院 is answered to be none. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include <iconv.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "node/core/charter/quality_row.h"
#include "node/core/home/embedded.h"
#include "node/oversight/authority/grow.h"
#include "node/oversight/authority/strangers.h"
#include "node/oversight/authority/table_record.h"
#include "proto/text.h"

enum { NOW = 1800000000, OUT_CHARS = 4096 }; /* 2027-01-15 */

static struct names *names;
static char error[1024];

static int
make_names(void **state)
{
    (void)state;
    assert_int_equal(names_new(embedded_find("policy/catalog/catalog.csv")->data,
                               embedded_find("policy/catalog/names.csv")->data, &names),
                     STATUS_OK);
    assert_int_equal(names_add_member(names, "h1", "江城市第一人民医院"), STATUS_OK);
    assert_int_equal(names_add_member(names, "h2", "江城市中医医院"), STATUS_OK);
    assert_int_equal(names_add_member(names, "h3", "江城县医院"), STATUS_OK);
    assert_int_equal(
        names_answer(names, NAME_INSTITUTION, "省人民医院", "-", NAME_JUST_ANSWERED),
        STATUS_OK);
    return 0;
}

static int
free_names(void **state)
{
    (void)state;
    names_free(names);
    return 0;
}

/* What a table says: "h1 LAB.K national 2026-05-20 yes; ..." in the order of the table, then
 * the unknown names as "? item 谷丙". */
static enum status
say(struct view file, const struct rounds_fixed *fixed, char out[OUT_CHARS])
{
    struct sheet sheet;
    struct rounds r = {0};
    size_t n = 0;
    out[0] = '\0';
    error[0] = '\0';
    enum status st = sheet_read(file, "t.csv", &sheet, error, sizeof error);
    if (st != STATUS_OK) {
        return st;
    }
    st = rounds_read(&sheet, "t.csv", names, fixed, NOW, &r, error, sizeof error);
    for (size_t i = 0; st == STATUS_OK && i < r.count; i++) {
        const struct quality_result *q = &r.results[i];
        n += (size_t)snprintf(out + n, OUT_CHARS - n, "%s%s %s %s %s %s", n > 0 ? "; " : "",
                              q->institution, q->item, q->organiser, q->date,
                              q->passed ? "yes" : "no");
    }
    for (size_t i = 0; st == STATUS_OK && i < r.unknown_count; i++) {
        static const char *const questions[] = {"section", "note", "mark"};
        struct round_text text;
        const bool is_text = rounds_text(&r, r.unknown[i].text, &text);
        n +=
            (size_t)snprintf(out + n, OUT_CHARS - n, "%s? %s %s", n > 0 ? "; " : "",
                             is_text ? questions[text.question] : names_kind(r.unknown[i].kind),
                             is_text ? text.said : r.unknown[i].text);
    }
    rounds_free(&r);
    sheet_free(&sheet);
    return st;
}

static void
reads_bytes(struct view file, struct rounds_fixed fixed, const char *expected)
{
    char out[OUT_CHARS];
    if (say(file, &fixed, out) != STATUS_OK) {
        fail_msg("%s", error);
    }
    assert_string_equal(out, expected);
}

static void
reads(const char *table, struct rounds_fixed fixed, const char *expected)
{
    reads_bytes((struct view){(const uint8_t *)table, strlen(table)}, fixed, expected);
}

static void
refuses(const char *table, struct rounds_fixed fixed, const char *must_say)
{
    char out[OUT_CHARS];
    if (say((struct view){(const uint8_t *)table, strlen(table)}, &fixed, out) == STATUS_OK) {
        fail_msg("taken: %s", out);
    }
    if (strstr(error, must_say) == NULL) {
        fail_msg("wanted: %s\ngot: %s", must_say, error);
    }
}

#define FIXED(...) ((struct rounds_fixed){__VA_ARGS__})
#define MAY FIXED(.organiser = "national", .date = "2026-05-20")

static void
test_scores_are_never_read_upside_down(void **state)
{
    (void)state;
    refuses("单位名称,项目,变异指数得分\nh1,钾,25\nh2,钾,180\n",
            FIXED(.organiser = "national", .date = "2026-05-20", .limit = "80"),
            "'变异指数得分' is good when it is low");
    reads("单位名称,项目,Z比分数\nh1,钾,1.5\nh2,钾,-2\nh3,钾,-2.1\n平均,,1\n", MAY,
          "h1 LAB.K national 2026-05-20 yes; h2 LAB.K national 2026-05-20 yes; "
          "h3 LAB.K national 2026-05-20 no");
    reads("单位名称,项目,VIS,是否合格\nh1,钾,180,不合格\n", MAY,
          "h1 LAB.K national 2026-05-20 no");
    /* What they are may stand in a title, and another column may say who passed. */
    static const struct rounds_fixed eighty = {
        .organiser = "national", .date = "2026-05-20", .limit = "80"};
    refuses("2026年变异指数得分（VIS）\n单位名称,钾,钠\nh1,25,180\n", eighty,
            "t.csv:3: '2026年变异指数得分（VIS）' is good when it is low");
    refuses("单位名称,钾,钠\nVIS,,\nh1,25,180\n", eighty, "'VIS' is good when it is low");
    reads("各实验室Z比分数\n单位名称,钾,钠\nh1,1.5,＋3.6\n", eighty,
          "h1 LAB.K national 2026-05-20 yes; h1 LAB.NA national 2026-05-20 no");
    reads("单位名称,项目,变异指数得分,PT得分\nh1,钾,180,60\n", eighty,
          "h1 LAB.K national 2026-05-20 no");
}

static void
test_a_column_without_results_is_no_item(void **state)
{
    (void)state;
    reads("医院,钾,分管领导\nh1,合格,张三\n医院,钾,分管领导\nh2,不合格,李四\n", MAY,
          "h1 LAB.K national 2026-05-20 yes; h2 LAB.K national 2026-05-20 no");
    reads("医院,钾,谷丙\nh1,合格,基本合格\n", MAY,
          "h1 LAB.K national 2026-05-20 yes; ? result 基本合格");
}

static void
test_a_list_in_a_cell_does_not_divide_the_table(void **state)
{
    (void)state;
    reads("单位名称,不合格项目\nh1,葡萄糖;钠;钾\nh2,无\n", MAY,
          "h1 LAB.GLU national 2026-05-20 no; h1 LAB.NA national 2026-05-20 no; "
          "h1 LAB.K national 2026-05-20 no");
}

static void
test_a_row_for_each_result(void **state)
{
    (void)state;
    reads("institution,item,organiser,date,passed\nH1,LAB.K,national,2026-05-20,yes\n"
          "h1,,half_year,2026H1,yes\nh2,CT,provincial,2026-04-10,no\nh1,,inspection,2025,no\n",
          FIXED(0),
          "h1 LAB.K national 2026-05-20 yes; h1  half_year 2026H1 yes; "
          "h2 CT provincial 2026-04-10 no; h1  inspection 2025 no");
    /* Merged cells; a title that names the organiser; notes below. */
    reads("国家卫生健康委临床检验中心2026年第一次常规化学室间质评结果,,,,\n"
          "序号,参评单位,检验项目,质评日期,是否合格\n"
          "1,江城市第一人民医院,钾,2026/5/20,合格\n,,钠,,不合格\n"
          "2,江城市中医医院,钾,2026年5月21日,通过\n3,省人民医院,不明项目,,"
          "合格\n注：以上结果供参考,,,,\n",
          FIXED(0),
          "h1 LAB.K national 2026-05-20 yes; h1 LAB.NA national 2026-05-20 no; "
          "h2 LAB.K national 2026-05-21 yes");
    /* Grouped by item; Excel's number of a day; semicolons. */
    reads("项目;医院名称;组织单位;公布日期;成绩;合格线\n"
          "谷丙转氨酶;江城县医院;湖北省临床检验中心;46162;100;80\n"
          ";江城市中医医院;;46162;79.9;80\n;省人民医院;;;60;80\n",
          FIXED(0),
          "h3 LAB.ALT provincial 2026-05-20 yes; h2 LAB.ALT provincial 2026-05-20 no");
    /* One hospital's own sheet: the unit is no hospital. */
    reads("项目,单位,样本1,,靶值,得分\n,,测定值,靶值,,\n钾,mmol/L,4.1,4.0,4.0,100\n钠,mmol/"
          "L,141,140,,40\n",
          FIXED(.institution = "h1", .organiser = "national", .date = "2026-05-20",
                .limit = "80"),
          "h1 LAB.K national 2026-05-20 yes; h1 LAB.NA national 2026-05-20 no");
    reads("医院,级别,项目,结果\n江城县医院,二级甲等,钾,不合格（60分）\n", MAY,
          "h3 LAB.K national 2026-05-20 no");
    /* The measured value beside the score is none. */
    reads("实验室名称\t项目名称\t结果\t靶值\tPT得分(≥80%为合格)\n"
          "江城县医院\t葡萄糖\t95.1\t95\t60%\n",
          MAY, "h3 LAB.GLU national 2026-05-20 no");
}

static void
test_whose_round_it_is(void **state)
{
    static const char *const titles[][2] = {
        {"湖北省临床检验中心2026年第一次质评", "provincial"},
        {"重庆市临床检验中心", "provincial"},
        {"新疆维吾尔自治区临床检验中心", "provincial"},
        {"国家卫生健康委临床检验中心质评", "national"},
        {"2026年第一次全国临床化学室间质评", "national"},
        {"湖北省江城市临床检验中心", "city"},
        {"大兴安岭地区临检中心", "city"},
        {"北京市朝阳区临检中心", "county"},
        {"江城市某县医学影像质控中心", "county"},
        {"某县医共体临床检验中心", "consortium"},
        {"根据国家卫生健康委要求，江城市临检中心组织的质评", "city"},
        {"市级", "city"},
        {"县级", "county"},
        {"医共体", "consortium"},
        {"某县医共体2026年室间质评成绩", NULL},
        {"江城市临检中心转发省级质评成绩", NULL},
        {"湖北省临床检验中心转发国家卫健委临检中心结果", NULL},
        {"湖北省2026年室间质评成绩", NULL}};
    (void)state;
    for (size_t i = 0; i < sizeof titles / sizeof *titles; i++) {
        char code[NAME_CODE_BYTES];
        bool found = names_find(names, NAME_ORGANISER, titles[i][0], 0, code);
        if (found != (titles[i][1] != NULL) || (found && strcmp(code, titles[i][1]) != 0)) {
            fail_msg("%s: %s", titles[i][0], found ? code : "unknown");
        }
    }
}

static void
test_a_column_for_each_item_or_hospital(void **state)
{
    (void)state;
    reads(
        "2026年度第二次生化室间质评成绩汇总,,,,,\n序号,单位名称,常规化学,,,总分\n,,钾,钠,氯,\n"
        "1,江城市第一人民医院,100,80,/,90\n2,江城市中医医院,60,—,100,80\n"
        "注：成绩≥80分为合格,,,,,\n",
        MAY,
        "h1 LAB.K national 2026-05-20 yes; h1 LAB.NA national 2026-05-20 yes; "
        "h2 LAB.K national 2026-05-20 no; h2 LAB.CL national 2026-05-20 yes");
    reads("项目,江城市第一人民医院,省人民医院,江城县医院\n钾,√,√,×\n钠,优秀,未参加,未参加\n",
          MAY,
          "h1 LAB.K national 2026-05-20 yes; h3 LAB.K national 2026-05-20 no; "
          "h1 LAB.NA national 2026-05-20 yes");
    /* PT is an item here. */
    reads("医院,PT,APTT\n江城县医院,合格,不合格\n", MAY,
          "h3 LAB.PT national 2026-05-20 yes; h3 LAB.APTT national 2026-05-20 no");
}

static void
test_lists_of_items(void **state)
{
    (void)state;
    reads("医疗机构名称,合格项目,不合格项目\n江城县医院,钾、钠；氯,葡萄糖\n省人民医院,钾,\n"
          "江城市中医医院,\"钾,\n钠\",无\n",
          MAY,
          "h3 LAB.K national 2026-05-20 yes; h3 LAB.NA national 2026-05-20 yes; "
          "h3 LAB.CL national 2026-05-20 yes; h3 LAB.GLU national 2026-05-20 no; "
          "h2 LAB.K national 2026-05-20 yes; h2 LAB.NA national 2026-05-20 yes");
}

static void
test_a_heading_of_failures_lists_no_passed_items(void **state)
{
    static const char *const headings[] = {"不合格检测项目", "未通过项目名称", "不通过项目",
                                           "第一次不满意检验项目", "未达标项目"};
    (void)state;
    for (size_t i = 0; i < sizeof headings / sizeof *headings; i++) {
        char table[200];
        snprintf(table, sizeof table, "医院,%s,质评结果\n江城县医院,钾,合格\n", headings[i]);
        reads(table, MAY, "h3 LAB.K national 2026-05-20 no");
    }
    reads("医院,合格检测项目,不合格检测项目,不合格项目数\n江城县医院,钾,钠,1\n", MAY,
          "h3 LAB.K national 2026-05-20 yes; h3 LAB.NA national 2026-05-20 no");
    /* 是 means failed here. */
    refuses("医院,项目,不合格情况\n江城县医院,钾,是\n", MAY, "no column gives its result");
    refuses("医院,第一次不合格项目,第二次不合格项目\n江城县医院,钾,钠\n", MAY,
            "for the same field");
    refuses("医院,项目,结果,不合格项目\n江城县医院,钾,不合格,\n", MAY, "say the same");
    refuses("医院,钾,,钠,\n,成绩,结论,成绩,结论\n江城县医院,100,合格,40,不合格\n", MAY,
            "several items");
    refuses("医院,钾,,钠,\n,靶值,成绩,靶值,成绩\n江城县医院,4,100,140,40\n", MAY,
            "several items have a column '成绩'");
    refuses("医院,项目,结果,结论\n江城县医院,钾,合格,不合格\n", MAY, "结论");
    refuses("医院,项目,结果,日期,评价日期\n江城县医院,钾,合格,2026-05-20,2026-06-20\n",
            FIXED(.organiser = "national"), "评价日期");
    reads("医院,项目,结果,日期,评价日期\n江城县医院,钾,合格,2026-05-20,2026-06-20\n", MAY,
          "h3 LAB.K national 2026-05-20 yes");
}

static void
test_a_second_table_in_a_sheet_is_refused(void **state)
{
    static const char say[] = "make a file of each table";
    (void)state;
    refuses("医院,项目,结果\n江城县医院,钾,合格\n医院,结果,项目\n江城县医院,不合格,钠\n", MAY,
            "t.csv:3: this line names columns, and so does line 1");
    /* The larger one is below. */
    refuses("医院,项目,结果\n江城县医院,钾,不合格\n序号,医院,项目,结果\n1,江城县医院,钠,合格\n",
            MAY, say);
    /* The columns are items. */
    refuses("医院,钾,钠\n江城县医院,合格,合格\n医院,氯,葡萄糖\n江城县医院,不合格,合格\n", MAY,
            say);
    refuses(
        "医院,钾,钠\n江城县医院,不合格,合格\n医院,氯,葡萄糖,钙\n江城县医院,合格,合格,合格\n",
        MAY, say);
    /* A title is no table. */
    reads("单位,江城县医院\n第一次成绩\n医院,项目,结果\n江城县医院,钾,不合格\n", MAY,
          "h3 LAB.K national 2026-05-20 no");
}

/* Convert the text with iconv, and put a mark before it. */
static struct view
encoded(const char *text, const char *set, const char *mark, uint8_t out[OUT_CHARS])
{
    char *in = (char *)(uintptr_t)text, *to = (char *)out + strlen(mark);
    size_t in_left = strlen(text), left = OUT_CHARS - strlen(mark);
    iconv_t c = iconv_open(set, "UTF-8");
    memcpy(out, mark, strlen(mark));
    assert_int_equal(iconv(c, &in, &in_left, &to, &left), 0);
    iconv_close(c);
    return (struct view){out, OUT_CHARS - left};
}

static void
test_character_sets_of_excel_and_wps(void **state)
{
    static const char table[] = "医院名称\t项目\t结果\r\n江城县医院\t钾\t合格\r\n";
    static const char *const sets[][2] = {
        {"GBK", ""}, {"GB18030", ""}, {"UTF-8", "\xEF\xBB\xBF"}, {"UTF-16LE", "\xFF\xFE"}};
    uint8_t bytes[OUT_CHARS];
    (void)state;
    for (size_t i = 0; i < sizeof sets / sizeof *sets; i++) {
        reads_bytes(encoded(table, sets[i][0], sets[i][1], bytes), MAY,
                    "h3 LAB.K national 2026-05-20 yes");
    }
}

static void
test_unknown_names_are_asked_once_each(void **state)
{
    char *map;
    size_t count;
    struct names *mine = names;
    (void)state;
    static const char table[] =
        "医院,项目,结果\n\"市一院,\"\"东\"\"区\",谷丙,合格\n江城县医院,谷丙,基本合格\n"
        "\"市一院,\"\"东\"\"区\",K,合格\n江城县医院,=肝酶甲,合格\n";
    /* What concerns a hospital that is not known yet is asked later. */
    reads(table, MAY, "? institution 市一院,\"东\"区; ? result 基本合格; ? item =肝酶甲");
    make_names(NULL);
    assert_int_equal(
        names_answer(names, NAME_INSTITUTION, "市一院,\"东\"区", "h9", NAME_JUST_ANSWERED),
        STATUS_MALFORMED);
    assert_int_equal(
        names_answer(names, NAME_INSTITUTION, "市一院,\"东\"区", "h1", NAME_JUST_ANSWERED),
        STATUS_OK);
    assert_int_equal(names_answer(names, NAME_RESULT, "基本合格", "yes", NAME_JUST_ANSWERED),
                     STATUS_OK);
    assert_int_equal(names_answer(names, NAME_ITEM, "=肝酶甲", "LAB.ALT", NAME_JUST_ANSWERED),
                     STATUS_OK);
    assert_int_equal(names_answer(names, NAME_ITEM, "谷丙", "LAB.ALT", NAME_JUST_ANSWERED),
                     STATUS_OK);
    static const char all[] =
        "h1 LAB.ALT national 2026-05-20 yes; h3 LAB.ALT national 2026-05-20 yes; "
        "h1 LAB.K national 2026-05-20 yes; h3 LAB.ALT national 2026-05-20 yes";
    reads(table, MAY, all);
    /* The answers come back from the map file, which Excel may have saved. */
    map = names_write_map(names, &count);
    names_free(names);
    make_names(NULL);
    struct view text = {(const uint8_t *)map, count};
    if (names_read_map(names, text, "m.csv", error, sizeof error) != STATUS_OK) {
        fail_msg("%s", error);
    }
    reads(table, MAY, all);
    names_free(names);
    free(map);
    names = mine;
    /* Who was no member when somebody answered may be one by now. */
    assert_int_equal(
        names_answer(names, NAME_INSTITUTION, "江城县医院", "-", NAME_JUST_ANSWERED),
        STATUS_OK);
    reads("医院,项目,结果\n江城县医院,钾,合格\n", MAY, "h3 LAB.K national 2026-05-20 yes");
    static const char bad[] = "kind,name,code\nitem,谷丙,LAB.ALTT\n";
    text = (struct view){(const uint8_t *)bad, sizeof bad - 1};
    assert_int_equal(names_read_map(names, text, "m.csv", error, sizeof error),
                     STATUS_MALFORMED);
    assert_non_null(strstr(error, "m.csv:2: 'LAB.ALTT' for item '谷丙' is not known"));
}

static void
test_hospitals_of_one_name_are_told_apart_by_code(void **state)
{
    struct names *mine = names;
    (void)state;
    make_names(NULL);
    assert_int_equal(names_add_member(names, "h4", "江城县医院"), STATUS_OK);
    static const char table[] = "医院,项目,结果\n江城县医院,钾,合格\n";
    refuses(table, MAY, "t.csv:2: two members are called '江城县医院'");
    /* An answer of the time when one member had this name. */
    assert_int_equal(
        names_answer(names, NAME_INSTITUTION, "江城县医院", "h3", NAME_JUST_ANSWERED),
        STATUS_OK);
    refuses(table, MAY, "t.csv:2: two members are called '江城县医院'");
    reads("institution_code,医院,项目,结果\nh3,江城县医院,钾,合格\nh4,江城县医院,钾,不合格\n",
          MAY, "h3 LAB.K national 2026-05-20 yes; h4 LAB.K national 2026-05-20 no");
    reads("实验室编号,医院,项目,结果\n4201,江城县医院,钾,合格\n", MAY, "? institution 4201");
    refuses("机构代码,项目,结果\n江城县医院,钾,合格\n", MAY, "two members are called");
    /* An answer gives no results of a member to another one. */
    assert_int_equal(
        names_answer(names, NAME_INSTITUTION, "江城市中医医院", "h1", NAME_JUST_ANSWERED),
        STATUS_OK);
    reads("医院,项目,结果\n江城市中医医院,钾,合格\n", MAY, "h2 LAB.K national 2026-05-20 yes");
    names_free(names);
    names = mine;
}

static void
test_potassium_of_urine_is_not_potassium(void **state)
{
    (void)state;
    reads("医院,质评计划,项目,结果\n江城县医院,尿液定量生化,钾,不合格\n江城县医院,常规化学,钾,"
          "合格\n",
          MAY, "h3 LAB.K national 2026-05-20 yes");
    reads("2026年尿液定量生化室间质评\n医院,项目,结果\n江城县医院,钾,不合格\n", MAY, "");
}

static void
test_what_is_not_certain_is_refused(void **state)
{
    (void)state;
    refuses("医院,项目,得分\n江城县医院,钾,80\n", MAY,
            "t.csv:2: the table does not say enough of its rounds. Give the pass mark (--limit "
            "80).");
    refuses("医院,项目,得分\n江城县医院,钾,0.8\n",
            FIXED(.organiser = "national", .date = "2026-05-20", .limit = "80"), "--limit 0.8");
    refuses("医院,项目,结果\n江城县医院,钾,合格\n", FIXED(.organiser = "national"), "--date");
    refuses("医院,项目,结果\n江城县医院,钾,合格\n", FIXED(.date = "2026-05-20"), "--organiser");
    refuses("医院,项目,日期,结果\n江城县医院,钾,2026年5月,合格\n",
            FIXED(.organiser = "national"), "has no day");
    refuses("医院,项目,日期,结果\n江城县医院,钾,2062-05-20,合格\n",
            FIXED(.organiser = "national"), "t.csv:2: the date '2062-05-20' is in the future");
    refuses("医院,项目,第一次得分,第二次得分\n江城县医院,钾,80,100\n", MAY,
            "'第一次得分' (column 3) and '第二次得分' (column 4)");
    refuses("医院,项目,结果\n江城县医院,钾,不合格\n江城县医院,钠,\n", MAY,
            "below one that was failed");
    refuses("医院,项目,结果\n江城县医院,东院,钾,合格\n", MAY, "column 4, which has no heading");
    refuses("医院编码,项目,结果\n1.24201E+17,钾,合格\n", MAY, "was shortened by Excel");
    refuses("医院,项目,结果\n江城县医院,钾,4月5日\n", MAY, "is a date that Excel made");
    refuses("医院,机构代码,项目,结果\n江城县医院,h1,钾,合格\n", MAY,
            "is that of h1, its name that of h3");
    refuses("医院,项目,参考范围,得分\n江城县医院,钾,≥3.5,60\n", MAY, "--limit 80");
    refuses("项目,单位,得分\n钾,mmol/L,合格\n", MAY, "--institution CODE");
    refuses("钾,钠\n1,2\n", MAY, "no line names the columns");
    refuses("", MAY, "t.csv: file is empty");
    refuses("PK\x03\x04 and so on", MAY, "is a workbook of Excel");
    refuses("医院,项目,结果\n江城县医院,\"钾,合格\n", MAY, "(read as UTF-8)");
    refuses("\xD2\xBD\xD4\xBA,\xCF\xEE\xC4\xBF\n\xBD\xAD\xB3\xC7,\xBC\xD8,\xFF\xFF\n", MAY,
            "t.csv:2:3: this is not text in GB 18030");
}

#define LIMIT(score) FIXED(.organiser = "national", .date = "2026-05-20", .limit = score)

static void
test_a_limit_as_a_part_of_1_passes_no_percent(void **state)
{
    static const char *const scores[] = {"60", "60%", "60％", "1%", "0.9%"};
    (void)state;
    for (size_t i = 0; i < sizeof scores / sizeof *scores; i++) {
        char table[100];
        snprintf(table, sizeof table, "医院,项目,得分\n江城县医院,钾,%s\n", scores[i]);
        refuses(table, LIMIT("0.8"), "--limit 80");
    }
    reads("医院,项目,得分\n江城县医院,钾,0.9%\n", LIMIT("80"),
          "h3 LAB.K national 2026-05-20 no");
    reads("医院,项目,得分\n江城县医院,钾,0.6\n江城县医院,钠,1\n", LIMIT("0.8"),
          "h3 LAB.K national 2026-05-20 no; h3 LAB.NA national 2026-05-20 yes");
}

static void
test_a_count_in_a_note_is_no_limit(void **state)
{
    (void)state;
    refuses("医院,项目,得分\n江城县医院,钾,60\n注：5个样本中≥4个合格为满意\n", MAY,
            "--limit 80");
    refuses("医院,项目,得分\n江城县医院,钾,1\n注：≥1个样本不合格为不满意\n", MAY, "--limit 80");
    refuses("医院,项目,得分,合格标准\n江城县医院,钾,60,4\n", MAY, "--limit 80");
    reads("医院,项目,得分\n江城县医院,钾,0.6\n注：得分≥0.8为合格\n", MAY,
          "h3 LAB.K national 2026-05-20 no");
}

/* ---- growing ---------------------------------------------------------------- */

/* Add a table to nothing, or twice; the rows as "h1 LAB.K:2". */
static enum status
grow_with(const char *table, struct rounds_fixed fixed, bool corrects, char out[OUT_CHARS])
{
    struct pb_arena arena;
    uint8_t memory[PB_ARENA_BYTES];
    struct sheet sheet;
    struct rounds r;
    ProtobufCMessage **rows;
    const struct charter_document nothing = {0};
    size_t count, n = 0;
    pb_arena_init(&arena, memory, sizeof memory, 1 << 20);
    assert_int_equal(sheet_read((struct view){(const uint8_t *)table, strlen(table)}, "t.csv",
                                &sheet, error, sizeof error),
                     STATUS_OK);
    assert_int_equal(rounds_read(&sheet, "t.csv", names, &fixed, NOW, &r, error, sizeof error),
                     STATUS_OK);
    enum status st = quality_grow(&arena, &nothing, &r, "t.csv", corrects, &rows, &count, error,
                                  sizeof error);
    for (size_t i = 0; i < count; i++) {
        const Hr__QualityRow *q = (const Hr__QualityRow *)rows[i];
        n += (size_t)snprintf(out + n, OUT_CHARS - n, "%s %s:%zu%s;", q->institution, q->item,
                              quality_rounds(q).count,
                              quality_rounds(q).at[0]->passed ? "" : " failed");
    }
    free(rows);
    rounds_free(&r);
    sheet_free(&sheet);
    pb_free(&arena);
    return st;
}

static enum status
grow(const char *table, bool corrects, char out[OUT_CHARS])
{
    return grow_with(table, MAY, corrects, out);
}

static void
test_one_round_is_passed_or_failed(void **state)
{
    char out[OUT_CHARS];
    (void)state;
    assert_int_equal(
        grow("医院,项目,结果\nh2,钾,合格\nh1,钠,合格\nh1,钾,合格\nh2,钾,合格\n", false, out),
        STATUS_OK);
    assert_string_equal(out, "h1 LAB.K:1;h1 LAB.NA:1;h2 LAB.K:1;");
    assert_int_equal(grow("医院,项目,结果\nh1,钾,合格\nh2,钾,合格\nh1,钾,不合格\n", true, out),
                     STATUS_MALFORMED);
    assert_non_null(
        strstr(error, "t.csv:4: h1 LAB.K is passed and failed in one round (see line 2)"));
}

static void
test_he_sections_enter_the_histology_items(void **state)
{
    char out[OUT_CHARS];
    (void)state;
    assert_int_equal(grow("医院,项目,结果\nh1,HE切片,合格\nh1,PATH.SURGICAL,不合格\n"
                          "h2,PATH.HE,不合格\nh3,钾,合格\n",
                          false, out),
                     STATUS_OK);
    assert_non_null(strstr(out, "h1 PATH.HE:1;h1 PATH.REPORT:1;h1 PATH.SURGICAL:1 failed;"));
    assert_non_null(strstr(out, "h1 PATH.BIOPSY.GASTRIC:1;"));
    assert_non_null(strstr(out, "h2 PATH.BIOPSY.GASTRIC:1 failed;"));
    assert_null(strstr(out, "PATH.FISH"));
    assert_null(strstr(out, "h3 PATH"));
}

static void
test_a_class_counts_for_its_members(void **state)
{
    char out[OUT_CHARS];
    (void)state;
    assert_int_equal(grow("医院,项目,结果\nh1,IMG.CLASS.CT64,合格\nh1,CT.HEAD.PLAIN,不合格\n"
                          "h1,DR.CHEST,合格\nh2,CT.HEAD.PLAIN,合格\nh2,IMG.CLASS.MR,不合格\n"
                          "h3,PATH.CYTO,合格\n",
                          false, out),
                     STATUS_OK);
    assert_non_null(strstr(out, "h1 CT:1;h1 CT.HEAD.PLAIN:1 failed;"));
    assert_non_null(strstr(out, "h1 DR.CHEST:1;h1 IMG.CLASS.CT64:1;h2 CT.HEAD.PLAIN:1;"));
    assert_non_null(strstr(out, "h2 MR:1 failed;"));
    assert_non_null(strstr(out, "h3 PATH.CYTO.SPUTUM:1;"));
}

static void
test_a_class_counts_only_at_its_own_hospital(void **state)
{
    char out[OUT_CHARS];
    const struct rounds_fixed by_table = {.date = "2026-05-20"};
    (void)state;
    assert_int_equal(grow_with("医院,项目,组织者,结果\n"
                               "h1,IMG.CLASS.MR,国家级,合格\nh1,MR.BRAIN.PLAIN,省级,合格\n"
                               "h2,MR.BRAIN.PLAIN,省级,合格\n"
                               "h3,IMG.CLASS.MR,国家级,不合格\nh3,MR.BRAIN.PLAIN,省级,合格\n",
                               by_table, false, out),
                     STATUS_OK);
    assert_non_null(strstr(out, "h1 MR.BRAIN.PLAIN:2;h2 MR.BRAIN.PLAIN:1;"));
    assert_non_null(strstr(out, "h3 MR.BRAIN.PLAIN:2 failed;"));
}

static void
test_local_rounds_get_rows_of_their_own(void **state)
{
    char out[OUT_CHARS];
    const struct rounds_fixed by_table = {.date = "2026-05-20"};
    (void)state;
    assert_int_equal(grow_with("医院,项目,组织者,结果\nh1,钾,县级,合格\nh1,钾,省级,不合格\n"
                               "h1,钾,医共体,合格\nh1,IMG.CLASS.MR,市级,不合格\n"
                               "h1,MR.BRAIN.PLAIN,省级,合格\n",
                               by_table, false, out),
                     STATUS_OK);
    assert_string_equal(out, "h1 LAB.K:1 failed;h1 MR.BRAIN.PLAIN:1;h1 local.IMG.CLASS.MR:1 "
                             "failed;h1 local.LAB.K:2;h1 local.MR:1 failed;");
    assert_int_equal(
        names_answer(names, NAME_ORGANISER, "某县医疗集团", "医共体", NAME_JUST_ANSWERED),
        STATUS_OK);
    reads("医院,项目,组织者,结果\nh1,钾,某县医疗集团,合格\n", FIXED(.date = "2026-05-20"),
          "h1 LAB.K consortium 2026-05-20 yes");
    reads("江城市临检中心\n湖北省临床检验中心质评成绩\n医院,项目,结果\nh1,钾,合格\n",
          FIXED(.date = "2026-05-20"), "h1 LAB.K provincial 2026-05-20 yes");
}

#define K_YES "h1 LAB.K national 2026-05-20 yes"

/* Answer each open question whose text has `part`. */
static void
answer(const char *table, const char *part, const char *means)
{
    struct sheet sheet;
    struct rounds r;
    size_t answered = 0;
    assert_int_equal(sheet_read(text_view(table), "t.csv", &sheet, error, sizeof error),
                     STATUS_OK);
    assert_int_equal(rounds_read(&sheet, "t.csv", names, &MAY, NOW, &r, error, sizeof error),
                     STATUS_OK);
    for (size_t i = 0; i < r.unknown_count; i++) {
        if (strncmp(r.unknown[i].text, part, strlen(part)) == 0) {
            assert_int_equal(
                names_answer(names, NAME_RESULT, r.unknown[i].text, means, NAME_REMEMBERED),
                STATUS_OK);
            answered++;
        }
    }
    if (answered != 1) {
        fail_msg("%zu questions about %s", answered, part);
    }
    rounds_free(&r);
    sheet_free(&sheet);
}

#define K_NO "h1 LAB.K national 2026-05-20 no"
#define NA_YES "h1 LAB.NA national 2026-05-20 yes"
#define NA_NO "h1 LAB.NA national 2026-05-20 no"

static void
test_an_answer_governs_its_rows(void **state)
{
    struct names *shared = names;
    make_names(state);
    static const char remarked[] =
        "单位名称,项目,结果,备注\nh1,钾,合格,委托外院代做\nh1,钠,合格,\n";
    answer(remarked, "委托", "-"); /* That is no answer to a text that governs rows. */
    reads(remarked, MAY, K_YES "; " NA_YES "; ? section 委托外院代做");
    answer(remarked, "委托", "no");
    reads(remarked, MAY, K_NO "; " NA_YES);

    /* The numbering says how far a heading reaches.  Without it, the next one is asked too. */
    static const char nested[] = "单位名称,项目,结果\n一、另案处理,,\n（一）常规化学,,\nh1,钾,"
                                 "合格\n二、常规化学,,\nh1,钠,合格\n";
    answer(nested, "一、", "no");
    reads(nested, MAY, K_NO "; " NA_YES);
    static const char loose[] = "单位名称,项目,结果\n另案处理,,\n常规化学,,\nh1,钾,合格\n";
    answer(loose, "另案", "no");
    reads(loose, MAY, K_NO "; ? section 常规化学");

    static const char titled[] = "须重测项目\n单位名称,钾,钠\nh1,√,\n";
    answer(titled, "须重测", "no");
    answer(titled, "空白", "yes");
    reads(titled, MAY, K_NO "; " NA_YES);
    static const char spanned[] = "单位名称,常规化学,,试运行\n,钾,氯,钠\nh1,合格,合格,合格\n";
    answer(spanned, "试运行", "no");
    reads(spanned, MAY, K_YES "; h1 LAB.CL national 2026-05-20 yes; " NA_NO);
    names_free(names);
    names = shared;
}

static void
test_a_mark_is_remembered_only_with_its_note(void **state)
{
    struct names *shared = names;
    make_names(state);
    static const char first[] = "单位名称,钾,钠\nh1,√,—\n注：“—”为未做\n";
    answer(first, "注", "-");
    answer(first, "—", "-");
    reads(first, MAY, K_YES);

    /* The names of a map ignore dashes and slashes, but these keys do not. */
    reads("单位名称,钾,钠\nh1,√,/\n注：“—”为未做\n", MAY, K_YES "; ? mark /");
    static const char second[] = "单位名称,钾,钠\nh1,√,—\n注：“—”计零分\n";
    reads(second, MAY, K_YES "; ? note 注：“—”计零分; ? mark —");
    answer(second, "注", "-");
    answer(second, "—", "no");
    reads(second, MAY, K_YES "; " NA_NO);
    reads(first, MAY, K_YES);

    /* A note defines the marks of every sheet, wherever it stands. */
    reads("\x10生化\n单位名称,钾,钠\nh1,√,\n\x10*须知\n没填的算没过\n", MAY,
          K_YES "; ? note 须知 没填的算没过; ? mark 空白 (blank)");
    reads("单位名称,项目,结果\nh1,钾,合格\n,钠,\n没填的算没过\n", MAY,
          K_YES "; ? note 没填的算没过; ? mark 空白 (blank)");
    names_free(names);
    names = shared;
}

static void
test_the_rest_are_not_ours(void **state)
{
    struct sheet sheet;
    struct rounds r;
    const struct rounds_fixed fixed = {
        .organiser = "national", .date = "2026-05-20", .rest_not_ours = true};
    static const char table[] =
        "单位名称,钾,钠,氯\n甲医院,合格,,\nh1,合格,未参加,\n乙医院,不合格,/,\nh2,,,\n";
    (void)state;
    assert_int_equal(sheet_read(text_view(table), "t.csv", &sheet, error, sizeof error),
                     STATUS_OK);
    assert_int_equal(rounds_read(&sheet, "t.csv", names, &fixed, NOW, &r, error, sizeof error),
                     STATUS_OK);
    assert_int_equal(r.unknown_count, 0);
    assert_int_equal(r.count, 1);
    assert_int_equal(r.without, 5);
    assert_int_equal(r.without_at, 3);
    assert_int_equal(json_object_size(r.strangers), 2);
    assert_true(json_flag(r.members, "h2") && !json_flag(r.members, "h3"));
    rounds_free(&r);
    sheet_free(&sheet);
}

static void
test_a_text_is_plain_or_asked(void **state)
{
    static const char *const asked[][2] = {
        {"单位名称,项目,结果,备注\nh1,钾,合格,成绩取消\n", "? section 成绩取消"},
        {"单位名称,项目,结果,处理意见\nh1,钾,合格,暂停互认\n", "? note 处理意见：暂停互认"},
        {"单位名称,项目,结果\n\x14成绩作废\x14h1,钾,合格\n", "? section 成绩作废"},
        {"单位名称,钾\nh1,合格\n注：h1的成绩已取消。\n", "? note 注：h1的成绩已取消。"},
        {"单位名称,钾,钠\nh1,√,\n注：√表示不合格\n",
         "? note 注：√表示不合格; ? mark 空白 (blank)"},
        {"不合格项目一览表\n单位名称,钾\nh1,√\n", "? section 不合格项目一览表"},
        {"\x10未通过\n单位名称,钾\nh1,是\n", "? section 未通过"},
        {"单位名称,项目,结果（钾除外）\nh1,钾,合格\n", "? note 结果（钾除外）"},
        {"单位名称,专业,项目,结果\nh1,补考,钾,合格\n", "? section 补考"},
        {"单位名称,钾,总评\nh1,合格,留待复核\n", "? section 留待复核"},
        {"别县室间质评结果\n单位名称,钾\nh1,合格\n", "? section 别县室间质评结果"},
        {"单位名称,项目,结果\n二、成绩作废的单位,,\nh1,钾,合格\n",
         "? section 二、成绩作废的单位"}};
    static const char *const passed[] = {
        "单位名称,项目,结果,备注\nh1,钾,合格（100分）,新增\n",
        "单位名称,钾,钠\nh1,√,\n注：√为合格，×为不合格。\n",
        ("附件3\n江城县2026年度第一次室间质评成绩汇总表\n单位名称,钾,钠\nh1,√,\n制表人：张三,,"
         "2026年6月1日\n"),
        "单位名称,项目,结果,标本类型\nh1,钾,合格,血清\nh2,钾,合格,尿液\n",
        "单位名称,项目,结果\n尿液定量,,\nh2,钾,合格\n常规化学,,\nh1,钾,合格\n",
        "\x10生化\n单位名称,钾\nh1,合格\n\x10尿液\n单位名称,钾\nh2,合格\n",
        "单位名称,常规化学,,总分\n单位名称,钾,氯,总分\nh1,合格,,80\n",
        "单位名称,常规化学,,总分\n,钾,氯,\nh1,合格,,80\n",
        "单位名称,常规化学,,尿液定量,\n,钾,氯,钠,肌酐\nh1,合格,,合格,合格\n"};
    (void)state;
    for (size_t i = 0; i < sizeof asked / sizeof *asked; i++) {
        char expected[400];
        snprintf(expected, sizeof expected, K_YES "; %s", asked[i][1]);
        reads(asked[i][0], MAY, expected);
    }
    for (size_t i = 0; i < sizeof passed / sizeof *passed; i++) {
        reads(passed[i], MAY, K_YES);
    }
    reads("单位名称,项目,结果\nh1,钾,通过(成绩已取消)\n", MAY, "? result 通过(成绩已取消)");
    refuses("单位名称,钾,单位名称,钾\nh1,合格,h2,不合格\n", MAY, "side by side");
    refuses("\x10一\n单位名称,钾\n\x12h1,合格\n", MAY,
            "t.csv[一]:2: the row has text that is struck");
}

/* Check what the reader says about the columns that it has left out. */
static void
leaves(const char *table, const char *expected)
{
    struct sheet sheet;
    struct rounds r;
    const struct rounds_fixed fixed = {
        .organiser = "national", .date = "2026-05-20", .limit = "80"};
    assert_int_equal(sheet_read(text_view(table), "t.csv", &sheet, error, sizeof error),
                     STATUS_OK);
    assert_int_equal(rounds_read(&sheet, "t.csv", names, &fixed, NOW, &r, error, sizeof error),
                     STATUS_OK);
    assert_string_equal(r.said, expected);
    rounds_free(&r);
    sheet_free(&sheet);
}

static void
test_a_filled_column_is_read_or_named(void **state)
{
    (void)state;
    leaves("序号,单位名称,钾,联系人\n1,h1,90,\n", "");
    leaves("单位名称,钾,白蛋白成绩,总分,评价等级\nh1,90,60,75,良\n",
           "columns not read: 总分, 评价等级");
    leaves("单位名称,合格项目,结论\nh1,钾,合格\n", "columns not read: 结论");
    leaves("单位名称,项目,合格率,专业,计划\nh1,钾,100,化学,常规\n", "columns not read: 计划");
    leaves("单位名称,合格项目,复查\nh1,钾,合格\n", "columns not read: 复查");
    leaves("单位名称,项目,结果,复查\nh1,钾,合格,合格\n", "columns not read: 复查");
    leaves("单位名称,合格项目,结论,结论\nh1,钾,合格,合格\n", "columns not read: 结论, 结论");
    reads("单位名称,,钾\nh1,,合格\n", MAY, K_YES);
    reads("单位名称,参评项目,不合格项目\nh1,钾、钠,钠\n", MAY,
          "h1 LAB.NA national 2026-05-20 no");
    refuses("单位名称,项目,结果,结果\nh1,钾,合格,不合格\n", MAY, "for the same field");
    refuses("单位名称,项目,检验项目,结果\nh1,钾,,合格\nh1,,钠,不合格\n", MAY,
            "'项目' (column 2) and '检验项目' (column 3)");
    refuses("医院,参评单位,钾\nh1,h2,不合格\n", MAY, "for the same field");

    /* The advice of this refusal leads to a table that is read. */
    refuses("单位名称,钾,,钠,\n,得分,结论,得分,结论\nh1,100,合格,60,不合格\n", MAY,
            "only the item's name above it");
    refuses("单位名称,钾,钠\n单位名称,结论,结论\nh1,合格,不合格\n", MAY,
            "only the item's name above it");
    reads("单位名称,钾,钠\nh1,合格,不合格\n", MAY,
          "h1 LAB.K national 2026-05-20 yes; h1 LAB.NA national 2026-05-20 no");
}

static void
test_a_heading_may_name_an_item_and_its_result(void **state)
{
    static const char *const asked[] = {"白蛋白成绩", "总蛋白得分", "白蛋白是否合格",
                                        "得分（PT）", "白蛋白等级"};
    char table[200], expected[200];
    (void)state;
    for (size_t i = 0; i < sizeof asked / sizeof *asked; i++) {
        snprintf(table, sizeof table, "单位名称,钾,%s,总评\nh1,合格,不合格,不合格\n", asked[i]);
        snprintf(expected, sizeof expected, K_YES "; ? item %s", asked[i]);
        reads(table, MAY, expected);
    }
    reads("单位名称,钾,结果（白蛋白）\nh1,合格,不合格\n", MAY,
          K_YES "; h1 LAB.ALB national 2026-05-20 no");
    reads("单位名称,钾,凝血酶原时间\nh1,合格,不合格\n", MAY,
          K_YES "; h1 LAB.PT national 2026-05-20 no");
}

static void
test_the_cells_tell_a_timed_item_from_a_date(void **state)
{
    static const struct rounds_fixed undated = {.organiser = "national", .limit = "80"};
    (void)state;
    reads("单位名称,钾,PT时间\nh1,合格,不合格\n", MAY,
          K_YES "; h1 LAB.PT national 2026-05-20 no");
    reads("单位名称,钾,某某反应时间\nh1,合格,不合格\n", MAY, K_YES "; ? item 某某反应时间");
    reads("单位名称,PT时间,钾,检测时间\nh1,60,100,2026-05-20\n", undated,
          "h1 LAB.PT national 2026-05-20 no; " K_YES);
    reads("单位名称,钾,检测时间\nh1,合格,5/20/2026\n", undated, K_YES);
    reads("单位名称,钾,凝血酶原时间\nh1,合格,不合格\n,,2026年5月28日\n", MAY,
          K_YES "; h1 LAB.PT national 2026-05-20 no");
    reads("单位名称,钾,质评时间\nh1,合格,2026H1\n", FIXED(.organiser = "half_year"),
          "h1  half_year 2026H1 yes");
    refuses("单位名称,项目,结果,检测时间\nh1,钾,合格,五月\n", undated, "the date '五月'");
    refuses("单位名称,钾,日期\nh1,合格,五月\n", undated, "the date '五月'");
}

static void
test_only_an_answer_that_decides_is_noted_as_used(void **state)
{
    /* A code means itself, whatever has been answered. */
    static const char *const uses[] = {"合格", "yes", "尚可", "尚可"};
    struct names *shared = names;
    size_t used = 0;
    make_names(state);
    assert_int_equal(names_answer(names, NAME_RESULT, "尚可", "yes", NAME_REMEMBERED),
                     STATUS_OK);
    assert_int_equal(names_answer(names, NAME_RESULT, "yes", "no", NAME_REMEMBERED), STATUS_OK);
    for (uint32_t i = 0; i < sizeof uses / sizeof *uses; i++) {
        names_note_use(names, NAME_RESULT, uses[i], "", 1 + i, false);
    }

    const struct name *one;
    for (size_t i = 0; (one = names_at(names, i)) != NULL; i++) {
        if (one->used_at != 0) {
            assert_string_equal(one->text, "尚可");
            assert_int_equal(one->used_at, 3);
            used++;
        }
    }
    assert_int_equal(used, 1);
    names_free(names);
    names = shared;
}

static void
test_no_row_of_a_member_is_lost(void **state)
{
    static const char *const unread[] = {"序号,医院名称,项目名称\n1,江城县医院,氯\n",
                                         "序号,医院名称\n1,江城县医院\n",
                                         "医院名称,须整改内容\n江城县医院,氯\n",
                                         "机构代码,项目\nh3,氯\n",
                                         "医院,项目,测定值\n江城县医院,氯,98\n",
                                         "医院,项目,评价等级\n江城县医院,氯,不合格\n",
                                         "序号,须整改者\n1,江城县医院\n",
                                         "医院名称,项目名称\n省人民医院,氯\n江城县医院,\n",
                                         "项目名称,不合格单位\n氯,省人民医院、江城县医院\n",
                                         "项目名称,不合格单位\n钠,无\n氯,江城县医院\n"};
    char table[400];
    (void)state;
    for (size_t i = 0; i < sizeof unread / sizeof *unread; i++) {
        snprintf(table, sizeof table, "\x10甲\n医院,钾\nh1,合格\n\x10乙\n%s", unread[i]);
        refuses(table, MAY, "t.csv[乙]:");
        assert_non_null(strstr(error, "under 不合格项目 if they failed"));
    }
    refuses("\x10甲\n医院,钾\nh1,合格\n\x10*乙\n名单\n1.江城县医院（氯）\n", MAY, "t.csv[乙]:");
    refuses("序号,医院,钾\n1,h1,合格\n（二）,江城县医院,不合格\n", MAY, "begins with '（二）'");
    refuses("序号,医院,钾\n1,h1,合格\n#2,江城县医院,不合格\n", MAY, "begins with '#2'");

    static const char *const harmless[] = {
        "医院名称,项目名称\n江城县医院,无\n", "医院名称,项目名称\n江城县医院,/\n",
        "医院名称,项目名称\n省人民医院,氯\n", "序号,医院名称,项目名称\n1,无,无\n",
        "医院名称,项目名称\n无,\n",           "医院名称,不合格项目\n江城县医院,无\n"};
    for (size_t i = 0; i < sizeof harmless / sizeof *harmless; i++) {
        snprintf(table, sizeof table, "\x10Sheet1\n医院,钾\nh1,合格\n\x10Sheet2\n%s",
                 harmless[i]);
        reads(table, MAY, K_YES);
    }
    reads("\x10Sheet1\n医院,钾\nh1,合格\n\x10*封面\n江城县医院\n", MAY, K_YES);

    reads("\x10Sheet1\n医院,钾\nh1,合格\n\x10Sheet2\n序号,须整改者\n1,无\n", MAY,
          K_YES "; ? note Sheet2 序号 须整改者 无");
    reads("医院,项目,钾,某酶\nh1,常规化学,合格,合格\n", MAY, K_YES "; ? item 某酶");

    /* A hospital that is not known may be a member. */
    reads("医院名称,项目名称\n县医院,氯\n", MAY, "? institution 县医院");
}

static void
test_a_signature_hides_no_note(void **state)
{
    static const char *const signatures[] = {"制表人：王芳 审核人：刘建国",
                                             "制表人：王芳审核人：刘建国",
                                             "填表人: 李 明　　复核：欧阳晓明",
                                             "批准人：赵强,2026年6月1日",
                                             "经办人：孙丽、周小平 联系电话：0717-1234567",
                                             "审核人（签字）：______",
                                             "制表：陈晨 打印时间：2026-06-01 10:30"};
    static const char *const notes[] = {
        "制表人：王芳 不合格项目", "制表人：王芳不合格项目", "审核人：未通过",
        "制表人：王芳 停",         "未审核：王芳",           "制表人：王芳 注：本轮作废"};
    char table[200], expected[200];
    (void)state;
    for (size_t i = 0; i < sizeof signatures / sizeof *signatures; i++) {
        snprintf(table, sizeof table, "医院,钾\nh1,合格\n%s\n", signatures[i]);
        reads(table, MAY, K_YES);
    }
    for (size_t i = 0; i < sizeof notes / sizeof *notes; i++) {
        snprintf(table, sizeof table, "医院,钾\nh1,合格\n%s\n", notes[i]);
        snprintf(expected, sizeof expected, K_YES "; ? note %s", notes[i]);
        reads(table, MAY, expected);
    }
}

static void
test_a_labelled_date_dates_its_sheet(void **state)
{
    static const char *const dating[] = {"评价日期：2026年5月20日", "质评时间:,2026/5/20",
                                         "日期：2026-05-20",
                                         "室间质评结果（考核日期：2026.5.20）",
                                         "打印日期：2026年6月1日 评价日期：2026年5月20日"};
    static const char *const others[] = {"打印日期：2026年5月20日",
                                         "制表人：王芳 日期：2026年5月20日",
                                         "2026年5月20日",
                                         "有效日期：2026年5月20日",
                                         "评价日期：2026年5月",
                                         "评价日期：2026年5月20日 至 2026年5月22日",
                                         "检测日期：2026年5月2日 评价日期：2026年5月20日"};
    const struct rounds_fixed undated = {.organiser = "national"};
    char table[400], out[OUT_CHARS];
    (void)state;
    for (size_t i = 0; i < sizeof dating / sizeof *dating; i++) {
        snprintf(table, sizeof table, "%s\n医院,钾\nh1,合格\n", dating[i]);
        reads(table, undated, K_YES);
    }
    for (size_t i = 0; i < sizeof others / sizeof *others; i++) {
        snprintf(table, sizeof table, "%s\n医院,钾\nh1,合格\n", others[i]);
        refuses(table, undated, "--date");
    }

#define TWO_SHEETS(label, second)                                                              \
    "\x10一\n" label "：2025-11-02\n医院,钾\nh1,合格\n\x10二\n" label                          \
    "：2026-05-10\n医院," second "\nh1,合格\n"
    assert_int_equal(grow_with(TWO_SHEETS("评价日期", "钾"), undated, false, out), STATUS_OK);
    assert_string_equal(out, "h1 LAB.K:2;");
    assert_int_equal(grow(TWO_SHEETS("评价日期", "钾"), false, out), STATUS_MALFORMED);
    assert_non_null(strstr(error, "would become one round"));
    assert_int_equal(grow(TWO_SHEETS("寄样日期", "钾"), false, out), STATUS_MALFORMED);
    assert_int_equal(grow(TWO_SHEETS("评价日期", "钠"), false, out), STATUS_OK);
    assert_int_equal(grow(TWO_SHEETS("打印日期", "钾"), false, out), STATUS_OK);
}

static void
read_rounds(const char *table, struct rounds *out)
{
    struct sheet sheet;
    assert_int_equal(sheet_read(text_view(table), "t.csv", &sheet, error, sizeof error),
                     STATUS_OK);
    assert_int_equal(rounds_read(&sheet, "t.csv", names, &MAY, NOW, out, error, sizeof error),
                     STATUS_OK);
    sheet_free(&sheet);
}

static void
test_a_question_knows_its_sheet_and_passes(void **state)
{
    static const char table[] =
        "\x10生化\n医院,钾,钠,氯,备注\n一、待定,,,,\n（一）常规化学,,,,\n"
        "h1,合格,合格,不合格,氯已整改\n二、常规化学,,,,\nh2,合格,不合格,不合格,\n"
        "\x10补测\n医院,钙\nh3,合格\n";
    static const char *const expected[][3] = {
        {"生化", "一、待定",
         "Also fail these passes: 江城市第一人民医院 (2): Potassium, Sodium"},
        {"补测", "补测", "Also fail these passes: 江城县医院 (1): Calcium (total)"},
        {"生化", "氯已整改",
         "Also fail these passes: 江城市第一人民医院 (2): Potassium, Sodium"}};
    struct rounds r;
    (void)state;
    read_rounds(table, &r);
    assert_int_equal(r.unknown_count, 3);
    for (size_t i = 0; i < r.unknown_count; i++) {
        struct round_text text;
        assert_true(rounds_text(&r, r.unknown[i].text, &text));
        char *effect = record_effect(text.passes);
        assert_string_equal(r.unknown[i].sheet, expected[i][0]);
        assert_string_equal(text.said, expected[i][1]);
        assert_string_equal(effect, expected[i][2]);
        free(effect);
    }
    rounds_free(&r);
}

static void
test_a_name_like_a_members_is_asked_first(void **state)
{
    struct rounds r;
    (void)state;
    read_rounds(
        "医院,钾\n青山市第一人民医院,合格\n白水市第一人民医院,合格\n临湖市第一人民医院,合格\n"
        "长岭市第一人民医院,合格\n江城一院,不合格\n",
        &r);
    json_t *absent = json_pack("[s]", "江城市第一人民医院");
    strangers_sort(&r, absent);
    assert_int_equal(r.unknown_count, 5);
    assert_string_equal(r.unknown[0].text, "江城一院");
    assert_string_equal(r.unknown[1].text, "青山市第一人民医院");
    json_decref(absent);
    rounds_free(&r);
}

static void
test_a_namesake_in_another_county_is_asked_about(void **state)
{
    struct names *shared = names;
    make_names(state);
    assert_int_equal(names_add_member(names, "c1", "石桥镇卫生院"), STATUS_OK);
    static const char table[] =
        "区县,医院,钾\n江城,石桥镇卫生院,合格\n白水县,省人民医院,合格\n,石桥镇卫生院,不合格\n";
    reads(table, MAY, "c1 LAB.K national 2026-05-20 yes; ? institution 白水县 石桥镇卫生院");
    reads("\x10白水县\n医院,钾\n石桥镇卫生院,不合格\n", MAY,
          "? section 白水县; ? institution 白水县 石桥镇卫生院");
    reads("地区,医院,钾\n鄂西,江城市第一人民医院,合格\n", MAY, K_YES);
    assert_int_equal(
        names_answer(names, NAME_INSTITUTION, "白水县 石桥镇卫生院", "-", NAME_JUST_ANSWERED),
        STATUS_OK);
    reads(table, MAY, "c1 LAB.K national 2026-05-20 yes");
    names_free(names);
    names = shared;
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_a_row_for_each_result),
        cmocka_unit_test(test_scores_are_never_read_upside_down),
        cmocka_unit_test(test_a_column_without_results_is_no_item),
        cmocka_unit_test(test_a_list_in_a_cell_does_not_divide_the_table),
        cmocka_unit_test(test_whose_round_it_is),
        cmocka_unit_test(test_a_text_is_plain_or_asked),
        cmocka_unit_test(test_an_answer_governs_its_rows),
        cmocka_unit_test(test_a_mark_is_remembered_only_with_its_note),
        cmocka_unit_test(test_the_rest_are_not_ours),
        cmocka_unit_test(test_a_namesake_in_another_county_is_asked_about),
        cmocka_unit_test(test_no_row_of_a_member_is_lost),
        cmocka_unit_test(test_a_signature_hides_no_note),
        cmocka_unit_test(test_a_labelled_date_dates_its_sheet),
        cmocka_unit_test(test_a_question_knows_its_sheet_and_passes),
        cmocka_unit_test(test_a_name_like_a_members_is_asked_first),
        cmocka_unit_test(test_a_column_for_each_item_or_hospital),
        cmocka_unit_test(test_the_cells_tell_a_timed_item_from_a_date),
        cmocka_unit_test(test_lists_of_items),
        cmocka_unit_test(test_a_filled_column_is_read_or_named),
        cmocka_unit_test(test_a_heading_may_name_an_item_and_its_result),
        cmocka_unit_test(test_only_an_answer_that_decides_is_noted_as_used),
        cmocka_unit_test(test_a_heading_of_failures_lists_no_passed_items),
        cmocka_unit_test(test_a_second_table_in_a_sheet_is_refused),
        cmocka_unit_test(test_character_sets_of_excel_and_wps),
        cmocka_unit_test(test_unknown_names_are_asked_once_each),
        cmocka_unit_test(test_hospitals_of_one_name_are_told_apart_by_code),
        cmocka_unit_test(test_potassium_of_urine_is_not_potassium),
        cmocka_unit_test(test_what_is_not_certain_is_refused),
        cmocka_unit_test(test_a_limit_as_a_part_of_1_passes_no_percent),
        cmocka_unit_test(test_a_count_in_a_note_is_no_limit),
        cmocka_unit_test(test_one_round_is_passed_or_failed),
        cmocka_unit_test(test_he_sections_enter_the_histology_items),
        cmocka_unit_test(test_a_class_counts_for_its_members),
        cmocka_unit_test(test_a_class_counts_only_at_its_own_hospital),
        cmocka_unit_test(test_local_rounds_get_rows_of_their_own),
    };
    return cmocka_run_group_tests(tests, make_names, free_names);
}
