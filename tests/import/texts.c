/* Goal: findings and impression of an examination are whole, wherever and however they stand.
 * Method: one report in the forms in which imaging systems send it. */
#include "node/results/import/markup.h"
#include "node/results/import/rtf.h"
#include "node/results/import/run.h"
#include "tests/import/fixture.h"
#include "tests/import/segments.h"

#define CT "OBR|1||X1|CT1^头颅CT平扫|||20240301070000|||||||||||||||||CT|F\r"

static struct outcome
run_rows(const char *rows)
{
    char text[3000];
    (void)snprintf(text, sizeof text, "%s%s%s%s", MSH, PID, CT, rows);
    return run(text);
}

static void
test_one_text_becomes_findings_and_impression(void **state)
{
    (void)state;
    static const char *const headings[] = {
        "BG^检查报告",    "BG^报告内容",         "BG^检查结果",
        "BG^诊断报告",    "BG^检查所见",         "BG^CT检查报告单",
        "CT1^头颅CT平扫", "BG^Radiology Report", "BG^备用1"};
    static const char *const texts[] = {
        "检查所见：右侧高密度影。\\.br\\诊断意见：脑出血。",
        "检查所见:右侧高密度影。 诊断意见:脑出血。",
        "【影像表现】右侧高密度影。\\.br\\【影像诊断】脑出血。",
        "影像所见\\.br\\右侧高密度影。\\.br\\影像学诊断\\.br\\脑出血。",
        "一、CT表现：右侧高密度影。\\.br\\二、诊断与建议：脑出血。",
        "右侧高密度影。\\.br\\印象：脑出血。",
        "FINDINGS: 右侧高密度影。\\.br\\IMPRESSION: 脑出血。",
        "<p>检查所见：右侧高密度影。</p><p>诊断意见：脑出血。</p>",
        "检查所见：右侧高密度影。诊断：脑出血。",
    };
    for (size_t i = 0; i < sizeof headings / sizeof *headings; i++) {
        for (size_t k = 0; k < sizeof texts / sizeof *texts; k++) {
            char row[800];
            (void)snprintf(row, sizeof row, "OBX|1|TX|%s||%s||||||F\r", headings[i], texts[k]);
            struct outcome o = run_rows(row);
            if (strcmp(text_of(&o, "0.findings"), "右侧高密度影。") != 0 ||
                strcmp(text_of(&o, "0.impression"), "脑出血。") != 0) {
                fail_msg("%s gives '%s' and '%s'", row, text_of(&o, "0.findings"),
                         text_of(&o, "0.impression"));
            }
            outcome_free(&o);
        }
    }
}

static void
test_a_report_sent_line_by_line_is_put_together(void **state)
{
    (void)state;
    struct outcome o = run_rows("OBX|1|TX|R^REPORT||FINDINGS:||||||F\r"
                                "OBX|2|TX|R^REPORT||Dense area on the right.||||||F\r"
                                "OBX|3|TX|R^REPORT||IMPRESSION:||||||F\r"
                                "OBX|4|TX|R^REPORT||Haemorrhage.||||||F\r"
                                "OBX|5|TX|R^REPORT||Please compare.||||||F\r");
    EXPECT(&o, "0.findings", "Dense area on the right.");
    EXPECT(&o, "0.impression", "Haemorrhage.\nPlease compare.");
    outcome_free(&o);
}

/* These are words of sentences, and of other parts. */
static void
test_words_inside_sentences_are_no_headings(void **state)
{
    (void)state;
    static const char *const texts[] = {"右侧高密度影，诊断不明，提示复查。",
                                        "未见明确诊断依据；表现不典型。", "临床诊断：头痛。",
                                        "结节直径<5mm，另一结节>3mm。", "A&B 型"};
    for (size_t i = 0; i < sizeof texts / sizeof *texts; i++) {
        char row[800];
        (void)snprintf(row, sizeof row, "OBX|1|TX|SJ^检查所见||%s||||||F\r", texts[i]);
        struct outcome o = run_rows(row);
        EXPECT(&o, "0.findings", texts[i]);
        EXPECT(&o, "0.impression", "");
        outcome_free(&o);
    }
}

static void
test_what_was_added_later_ends_the_impression(void **state)
{
    (void)state;
    static const char *const rows[] = {
        "OBX|1|TX|ZD^影像诊断||小脑低密度影。||||||B\r",
        "OBX|1|TX|ZD^影像诊断||补充：小脑低密度影。||||||B\r",
        "OBX|1|TX|ZD^影像诊断||补充诊断：小脑低密度影。||||||C\r",
        "OBX|1|TX|BG^检查报告||补充报告：小脑低密度影。||||||F\r"};
    for (size_t i = 0; i < sizeof rows / sizeof *rows; i++) {
        struct outcome o = run_rows(rows[i]);
        EXPECT(&o, "0.impression", "补充报告：小脑低密度影。");
        outcome_free(&o);
    }
}

static void
test_markup_of_templates_becomes_text(void **state)
{
    (void)state;
    static const char *const texts[][2] = {
        {"<p>两肺清晰，&nbsp;未见实变。<br/></p>", "两肺清晰， 未见实变。"},
        {"&lt;p&gt;两肺清晰&lt;/p&gt;", "两肺清晰"},
        {"<DIV style=\"color:red\">两肺<b>清晰</b></DIV>", "两肺清晰"},
        {"<style>p {color: red}</style><span>两肺清晰</span>", "两肺清晰"},
        {"<FINDING>两肺清晰</FINDING>", "两肺清晰"},
        {"<table><tr><td>左肺</td><td>清晰</td></tr></table>", "左肺 清晰"},
        {"两肺清晰{{SIGN}}${doctor.name}", "两肺清晰"},
        {"[b]两肺[/b]清晰 [见图]", "两肺清晰 [见图]"},
        {"结节&lt;5mm", "结节<5mm"},
        {"结节 a<b 且 c>d", "结节 a<b 且 c>d"},
        {"<!--未-->见<!--大-->结节<!-- 5mm", "见结节<!-- 5mm"},
        {"<title>未</title>见<style>大</style>结节<style>5mm", "见结节5mm"},
        {"<!-- <title>未</title>见", "<!-- 见"},
        {"<F>ALT<ULN>正常</F><AST>低</ULN 1></AS></AST",
         "ALT<ULN>正常\n<AST>低</ULN 1>\n</AST"},
        {"a<b<i>c</i>, d<b x=1<i>e</i>, f<b", "a<bc, d<b x=1e, f<b"},
        {"{\\E\\rtf1\\E\\ansi\\E\\ansicpg936{\\E\\fonttbl{\\E\\f0 SimSun;}}\\E\\f0\\E\\fs24 "
         "\\E\\'c1\\E\\'bd\\E\\'b7\\E\\'ce\\E\\par clear}",
         "两肺\nclear"},
        {"{\\E\\rtf1 \\E\\u20004?\\E\\u32954?\\E\\b  clear\\E\\b0 .}", "两肺 clear."},
        {"10<sup>9</sup>/L, 10<SUP>&minus;3</SUP>, 10<sup>1</sup><sup>2</sup>5",
         "10^9/L, 10^−3, 10^12 5"},
        {"Ca<sup>2+</sup>, m<sup>2</sup>, 3<sup>+</sup>, H<sub>2</sub>O", "Ca2+, m2, 3+, H2O"},
        {"10<span style=\"vertical-align: super\">9</span>/L 5", "10^9/L 5"},
        {"3&#150;5, 3<img src=\"x\">4, <b>1</b>2, 3{{BY}}4", "3–5, 3 4, 12, 3 4"},
        {"<table><tr><td>3<td>4</table>", "3 4"},
        {"<p>右肺<s>未</s>见结节<DEL>左</DEL> <strike>1</strike>8mm</p>", "右肺见结节 8mm"},
        {"右肺<span "
         "style=\"text-decoration:line-through\"><span>并</span>未</span>见<span>结节</span>",
         "右肺见结节"},
        {"<span style='display:none'>未</span>见<img style='display:none'>结节", "见结节"},
        {"<S>咳嗽</S><O>湿啰音</O>", "咳嗽\n湿啰音"},
        {"5<font face=\"Symbol\">&#180;</font>6mm, 20<span "
         "style='font-family:Symbol'>m</span>m, &frac12;",
         "5×6mm, 20μm, ½"},
        {"<span style='font-family:Arial,Segoe UI Symbol'>5mm</span>", "5mm"},
        {"10<sup><b>1</b>2</sup>3, 1<sub>2</sub>3", "10^12 3, 1 2 3"},
        {"1<span style='vertical-align:sub'>2</span>3", "1 2 3"},
        {"<p><s class=x>未<span>曾</span><br>有</s>见</p>", "见"},
        {"<font face=Symbol>3&nbsp;&#61620;4 结节</font>", "3 ×4 结节"},
        {"<font face=Symbol>3&#160;4</font>", "3\u00A04"},
        {"<del>未<img src=x>有</del>见<b style='display:none'>未<br>有</b>结节", "见结节"},
        {"<b style='display:none'>未</b >见<s>大</s><s>小</s,结节", "见,结节"},
        {"10<span style='vertical-align:super'><span>1</span>2</span>3", "10^12 3"},
        {"10<SUP>2</sup >3, 10<sup>{{BY}}9</sup>", "10^2 3, 10^9"},
        {"10<sup>-</sup><sup>3</sup>, 3<sup>+</sup>5", "10^-3, 3+5"},
    };
    for (size_t i = 0; i < sizeof texts / sizeof *texts; i++) {
        char row[900];
        (void)snprintf(row, sizeof row, "OBX|1|TX|SJ^检查所见||%s||||||F\r", texts[i][0]);
        struct outcome o = run_rows(row);
        EXPECT(&o, "0.findings", texts[i][1]);
        outcome_free(&o);
    }
}

/* The linker puts this function before strstr, to count the bytes that searches pass. */
static size_t searched_bytes;
char *real_strstr(const char *text, const char *word) __asm__("__real_strstr");
char *counted_strstr(const char *text, const char *word) __asm__("__wrap_strstr");

char *
counted_strstr(const char *text, const char *word)
{
    char *found = real_strstr(text, word);
    searched_bytes += found == NULL ? strlen(text) : (size_t)(found - text);
    return found;
}

static void
test_no_unclosed_tag_searches_the_whole_text(void **state)
{
    (void)state;
    enum { COUNT = 2000, SEARCHES_MAX = 20 };
    static const char *const tags[][2] = {
        {"<!--1", "<!--1"}, {"<ULN>", "<ULN>"}, {"<head>1", "1"}};
    for (size_t i = 0; i < sizeof tags / sizeof *tags; i++) {
        struct import_run run = {.arena = report_arena_new(IMPORT_RECORD_BYTES_MAX)};
        char *texts[2];
        for (size_t k = 0; k < 2; k++) {
            char *end = texts[k] = report_alloc(run.arena, COUNT * strlen(tags[i][k]) + 1);
            for (size_t n = 0; n < COUNT; n++) {
                end = stpcpy(end, tags[i][k]);
            }
        }

        const size_t length = strlen(texts[0]);
        searched_bytes = 0;
        assert_string_equal(markup_to_text(&run, texts[0]), texts[1]);
        assert_in_range(searched_bytes, length, SEARCHES_MAX * length);
        report_arena_free(run.arena);
    }
}

/* The expected texts follow Microsoft's RTF specification and code pages. */
static void
test_rtf_keeps_every_character(void **state)
{
    (void)state;
    static const char fonts[] =
        "{\\fonttbl{\\f0\\fcharset134 SimSun;}{\\f1\\fcharset0 Arial;}"
        "{\\f2\\fcharset2 Symbol;}{\\f3\\fcharset161 Arial;}{\\f4 Mono;}}";
    static const char *const texts[][2] = {
        {"3{\\f1\\'d7}4mm \\'bd\\'e1\\'bd\\'da", "3×4mm 结节"},
        {"35\\f1\\'b1\\'b5m\\f0\\'b7\\'ce", "35±µm肺"},
        {"\\'81A, {\\f3\\'ec}m", "丄, μm"},
        {"3{\\f2\\'b4}4{\\f2 m}m, 3\\u-3916?4", "3×4μm, 3×4"},
        {"\\f4\\u32467?35\\'b1\\'b5m", "结35±µm"},
        {"3\\endash 5, 2\\_3, 1\\~2, 1\\-2", "3–5, 2-3, 1 2, 12"},
        {"{\\uc0\\u32467 \\u33410 12}{\\uc2\\u32467\\'bd\\'e1 3}\\u32467?4", "结节12结 3结4"},
        {"\\u-10174?\\u-8265?1", "𠮷1"},
        {"10{\\super 9}5, 10\\super -3\\nosupersub /L, Ca{\\super 2+}",
         "10^9 5, 10^-3/L, Ca2+"},
        {"{\\deleted 3}4mm, 3{\\pict 00ff}4, {\\b 1}2", "4mm, 3 4, 12"},
        {"{\\strike 1}8mm, \\striked1 no \\striked0 mass{\\v\\strike0 x}", "8mm, mass"},
        {"3\\'d7\\par 4", "3\uFFFD\n4"},
        {"3\\u-10174?4", "3\uFFFD4"},
        {"3{\\field{\\*\\fldinst SYMBOL 180}{\\fldrslt}}4", "3\uFFFD4"},
        {"3{\\object{\\*\\objdata 00}}4", "3\uFFFD4"},
        {"{\\field{\\*\\fldinst PAGE}{\\fldrslt 2}}{\\deleted{\\object}}", "2"},
        {"{\\f2 3<4 q}", "3<4 \uFFFD"},
        {"3{\\f2\\'e5}4", "3\uFFFD4"},
        {"a\\'0db\\'0ac\\'09d\\u9?e", "a\nb\nc d e"},
        {"1\r\n2", "12"},
        {"\\f4\\'bd\\'e1a\\'81\\'41", "结a丄"},
        {"\\f4\\ansicpg936\\u32467?\\'bd\\'da", "结节"},
        {"\\f4\\u-3916?\\'b1\\'b5m", "×±µm"},
        {"\\f4\\ul\\'bd\\'e1", "结"},
        {"\\deff1\\f0\\plain\\'b1\\'b5m", "±µm"},
        {"{\\v 未\\u26410?\\par}见, \\v 1\\v0 2, \\deleted 3\\plain 4", "见, 2, 4"},
        {"\\u32467结\\u32467\\tab 节", "结结节"},
        {"\\u-10174?1\\u-8265?", "\uFFFD1\uFFFD"},
        {"\\u-10174?\\u32467?", "\uFFFD结"},
        {"1\\up6 2\\up0 3, 1\\dn6 2\\dn0 3", "1^2 3, 1 2 3"},
        {"10\\super 1\\b 2\\nosupersub 3", "10^12 3"},
        {"a\\{b\\}c\\\\d", "a{b}c\\d"},
        {"\\f4\\'bd\\'e1\\'d7mm", "结\uFFFDmm"},
        {"\\u-10174?\\'bd\\'e1\\u-8265?", "\uFFFD结\uFFFD"},
        {"10{\\super -}{\\super\\f1 3}, 10\\super -\\b 3", "10^-3, 10^-3"},
        {"2\\_ 3, 3\\结节", "2- 3, 3结节"},
        {"a}}{\\v b}c", "ac"},
    };
    for (size_t i = 0; i < sizeof texts / sizeof *texts; i++) {
        char table[900];
        (void)snprintf(
            table, sizeof table,
            "报告单号,身份证号,检查项目,检查时间,检查所见\n"
            "R1,11010519491231002X,胸部CT平扫,2026-10-06 08:00,\"{\\rtf1\\ansi\\deff0%s%s}\"\n",
            fonts, texts[i][0]);
        struct outcome o = run(table);
        EXPECT(&o, "0.findings", texts[i][1]);
        assert_int_equal(warned(&o, 0, "cannot be decoded"),
                         strstr(texts[i][1], "\uFFFD") != NULL);
        outcome_free(&o);
    }
}

/* Texts are read however they are packed; of other files it is said that there is one. */
static void
test_a_text_in_a_file_is_text(void **state)
{
    (void)state;
    static const char *const packed[] = {
        "^TEXT^^Base64^5omA6KeB77ya5Y+z5L6n6auY5a+G5bqm5b2x44CCCuWNsOixoe+8muiEkeWHuuihgOOAgg="
        "=",
        "RIS^text^plain^Base64^y/m8+6O609Ky4Ljfw9y2yNOw",
        "^AP^OctetStream^Base64^5omA6KeB77ya5Y+z5L6n6auY5a+G5bqm5b2x44CCCuWNsOixoe+"
        "8muiEkeWHuuihgOOAgg",
        "^TEXT^^Hex^E68980E8A781EFBC9AE58FB3E4BEA7E9AB98E5AF86E5BAA6E5BDB1E38082"};
    for (size_t i = 0; i < sizeof packed / sizeof *packed; i++) {
        char row[800];
        (void)snprintf(row, sizeof row, "OBX|1|ED|BG^报告||%s||||||F\r", packed[i]);
        struct outcome o = run_rows(row);
        if (strncmp(text_of(&o, "0.findings"), "右侧", strlen("右侧")) != 0) {
            fail_msg("%s gives '%s'", packed[i], text_of(&o, "0.findings"));
        }
        EXPECT(&o, "0.impression", i % 2 == 0 ? "脑出血。" : "");
        outcome_free(&o);
    }
    struct outcome o = run_rows("OBX|1|TX|SJ^检查所见||右侧高密度影。||||||F\r"
                                "OBX|2|ED|PDF||^application^pdf^Base64^JVBERi0xLjQK||||||F\r");
    EXPECT(&o, "0.note", "[附件 PDF，未随结果传送]");
    outcome_free(&o);
}

/* A recommendation to exclude a disease must not be read as its diagnosis. */
static void
test_the_suffix_of_a_code_names_the_part(void **state)
{
    (void)state;
    struct outcome o = run_rows("OBX|1|TX|CT1&GDT||Dense area.||||||F\r"
                                "OBX|2|TX|CT1&IMP||Haemorrhage.||||||F\r"
                                "OBX|3|TX|CT1&REC||MRI for tumour.||||||F\r");
    EXPECT(&o, "0.findings", "Dense area.");
    EXPECT(&o, "0.impression", "Haemorrhage.");
    EXPECT(&o, "0.note", "MRI for tumour.");
    outcome_free(&o);
}

static void
test_a_laboratory_report_in_words_keeps_the_flag_of_any_part(void **state)
{
    (void)state;
    static const char *const flags[][3] = {
        {"AA", "", "true"}, {"", "AA", "true"}, {"", "", ""}};
    for (size_t i = 0; i < sizeof flags / sizeof *flags; i++) {
        char text[1000];
        (void)snprintf(
            text, sizeof text,
            "%s%sOBR|1||X1|GS^骨髓细胞学检查|||20240301070000|||||||||||||||||LAB|F\r"
            "OBX|1|TX|SJ^检查所见||原始细胞增多。|||%s|||F\r"
            "OBX|2|TX|JL^检查结论||急性白血病。|||%s|||F\r",
            MSH, PID, flags[i][0], flags[i][1]);
        struct outcome o = run(text);
        EXPECT(&o, "0.items.0.critical", flags[i][2]);
        outcome_free(&o);
    }
}

static void
expect_rtf(const char *document, const char *want)
{
    char *text = malloc(4 * strlen(document) + 1);
    rtf_to_text(document, text);
    assert_string_equal(text, want);
    free(text);
}

static void
test_damaged_rtf_is_read_within_its_bounds(void **state)
{
    enum { DEPTH = 100000 };
    static char nested[2 * DEPTH + 2], marked[DEPTH + 2];
    (void)state;
    expect_rtf("1\r\n2\\b 3", "123");
    expect_rtf("1\xFF.", "1\uFFFD.");
    expect_rtf("1\\\0behind the end", "1");

    /* The end of each group leaves a mark. */
    memset(nested, '{', DEPTH);
    memset(nested + DEPTH + 1, '}', DEPTH);
    memset(marked + 1, MARK_BASELINE, DEPTH);
    nested[DEPTH] = marked[0] = '1';
    expect_rtf(nested, marked);
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_one_text_becomes_findings_and_impression),
        cmocka_unit_test(test_a_report_sent_line_by_line_is_put_together),
        cmocka_unit_test(test_words_inside_sentences_are_no_headings),
        cmocka_unit_test(test_what_was_added_later_ends_the_impression),
        cmocka_unit_test(test_markup_of_templates_becomes_text),
        cmocka_unit_test(test_no_unclosed_tag_searches_the_whole_text),
        cmocka_unit_test(test_rtf_keeps_every_character),
        cmocka_unit_test(test_damaged_rtf_is_read_within_its_bounds),
        cmocka_unit_test(test_a_text_in_a_file_is_text),
        cmocka_unit_test(test_the_suffix_of_a_code_names_the_part),
        cmocka_unit_test(test_a_laboratory_report_in_words_keeps_the_flag_of_any_part),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
