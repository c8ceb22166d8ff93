/* Goal: the lines of every release state their facts, and a laboratory's words state none.
 * Method: tables of notes.  The lines are those that the releases published. */
#include "node/core/vocabulary/own_lines.h"
#include "proto/remark.h"
#include "proto/report.h"
#include "tests/import/fixture.h"

static const struct {
    const char *line;
    unsigned facts;
    bool is_today_s;
} published[] = {
    {"同一报告有两个不同的数值，无法判断哪个正确", OWN_CONTESTED, true},
    {"同一报告先前的数值再次传来，无法判断哪个正确", OWN_CONTESTED, false},
    {"同一报告单号后来另有结果，本结果可能已被更正", OWN_NUMBER_REUSED, true},
    {"代码与名称所指项目不同，系统按其中一项判为危急", OWN_CODE_CONFLICT, true},
    {"未识别的字段 另有内容，请向出具机构核实", OWN_UNREAD_COLUMN, true},
    {"未识别的字段 JZBZ: 1", OWN_UNREAD_COLUMN, false},
    {"更正待发布：本结果已有改动，请向出具机构核实", OWN_AWAITS_VALUE, true},
    {"更正待发布：新结果可能危急，请立即联系出具机构", OWN_AWAITS_CRITICAL, true},
    {"更正待发布：本结果可能属于另一位患者，请向出具机构核实", OWN_AWAITS_PATIENT, true},
    {"来源未提供采样时间，所示为接收时间", OWN_TIME_RECEIVED, true},
    {"来源未提供采样时间，所示为检验时间", OWN_TIME_ANALYSED, true},
    {"来源未提供采样时间，所示为申请时间", OWN_TIME_REQUESTED, true},
    {"来源未提供采样时间，所示为报告时间", OWN_TIME_REPORTED, true},
    {"来源未提供检查时间，所示为接收时间", OWN_TIME_RECEIVED | OWN_OF_EXAMINATION, true},
    {"来源未提供检查时间，所示为申请时间", OWN_TIME_REQUESTED | OWN_OF_EXAMINATION, true},
    {"来源未提供检查时间，所示为报告时间", OWN_TIME_REPORTED | OWN_OF_EXAMINATION, true},
    {"此冰冻切片已有后续病理报告，最终诊断以石蜡报告为准：2026-12-28 09:30", OWN_PARAFFIN,
     false},
    {"此冰冻切片已有后续病理报告，最终诊断以石蜡报告为准：2026-12-28 ", OWN_PARAFFIN, false},
    {"报告另有附件，未随结果传送", OWN_FORM_NOT_SENT, true},
    {"[附件 PDF，未随结果传送]", OWN_FILE_NOT_SENT, false},
    {"待发布:R1", OWN_STAND_IN, false},
    {"无法读取的报告", OWN_UNREAD_REPORT, true}};

enum { PUBLISHED = sizeof published / sizeof *published };

static unsigned
facts_of(const char *note)
{
    unsigned facts = 0;
    for (unsigned fact = 1; fact != 0; fact <<= 1) {
        facts |= own_note_says(note, fact) ? fact : 0;
    }
    return facts;
}

static void
a_line_states_its_facts_anywhere_in_a_note(void **)
{
    for (size_t i = 0; i < PUBLISHED; i++) {
        char note[300];
        snprintf(note, sizeof note, "溶血\n%s\n已复查", published[i].line);
        assert_int_equal(facts_of(published[i].line), published[i].facts);
        assert_int_equal(facts_of(note), published[i].facts);
    }
}

static void
a_laboratory_s_words_state_nothing(void **)
{
    for (size_t i = 0; i < PUBLISHED; i++) {
        char note[300];
        snprintf(note, sizeof note, "外院注明：%s", published[i].line);
        assert_int_equal(facts_of(note), 0);

        /* These two lines end with any heading or number. */
        const unsigned open_ended = published[i].facts & (OWN_UNREAD_COLUMN | OWN_STAND_IN);
        snprintf(note, sizeof note, "%s，现已核实", published[i].line);
        assert_int_equal(facts_of(note), open_ended);
    }

    static const char *const notes[] = {"",
                                        "\n",
                                        "两次结果不一致，无法判断哪个正确",
                                        "标本来源未提供",
                                        "图中所示为报告时间前的标本",
                                        "更正待发布：明日上午",
                                        "[附件 1]",
                                        "[附件 1] 见染色体核型图，另页打印"};
    for (size_t i = 0; i < sizeof notes / sizeof *notes; i++) {
        assert_int_equal(facts_of(notes[i]), 0);
    }
}

static void
today_s_lines_are_those_that_older_peers_read(void **)
{
    for (size_t i = 0; i < PUBLISHED; i++) {
        if (published[i].is_today_s) {
            assert_string_equal(own_line(published[i].facts), published[i].line);
        }
        if ((published[i].facts & OWN_TIME) != 0) {
            assert_true(remark_is_harmless(text_view(published[i].line)));
        }
    }

    struct report_arena *arena = report_arena_new(1 << 20);
    assert_string_equal(own_line_with(arena, OWN_FILE_NOT_SENT, "PDF"),
                        "[附件 PDF，未随结果传送]");
    assert_string_equal(own_line_with(arena, OWN_STAND_IN, "R1"), "待发布:R1");
    report_arena_free(arena);
}

#define OURS "来源未提供采样时间，所示为报告时间"

static void
the_laboratory_s_lines_outlast_ours(void **)
{
    static const char *const rows[][3] = {/* the note, what is before our line, and the rest */
                                          {OURS, "", ""},
                                          {OURS "\n溶血", "", "溶血"},
                                          {"溶血\n" OURS, "溶血", "溶血"},
                                          {"溶血\n" OURS "\n已复查", "溶血", "溶血\n已复查"},
                                          {"溶血，" OURS, "溶血，" OURS, "溶血，" OURS}};
    struct report_arena *arena = report_arena_new(1 << 20);
    for (size_t i = 0; i < sizeof rows / sizeof *rows; i++) {
        assert_true(text_is(own_note_before(rows[i][0], OWN_TIME), rows[i][1]));
        assert_string_equal(own_note_without(arena, rows[i][0], OWN_TIME), rows[i][2]);
    }
    report_arena_free(arena);
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_line_states_its_facts_anywhere_in_a_note),
        cmocka_unit_test(a_laboratory_s_words_state_nothing),
        cmocka_unit_test(today_s_lines_are_those_that_older_peers_read),
        cmocka_unit_test(the_laboratory_s_lines_outlast_ours)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
