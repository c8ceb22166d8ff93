/* Goal: a problem's cause says what happened, whatever the file's own words are.  Method: a
 * table of files, with the causes that their import must give. */
#include "tests/import/fixture.h"

enum {
    SOURCE = 1 << PROBLEM_NEEDS_SOURCE,
    ROUNDED = 1 << PROBLEM_ROUNDED,
    FILE_LOST = 1 << PROBLEM_LOST_FILE
};

static enum status
note_problem(void *user, const struct problem *problem)
{
    unsigned *causes = user;
    *causes |= problem->cause == PROBLEM_OTHER ? 0 : 1U << problem->cause;
    return STATUS_OK;
}

static enum status
note_report(void *user, const struct imported *imported)
{
    unsigned *causes = user;
    *causes |= imported->needs_source ? SOURCE : 0;
    for (size_t i = 0; i < imported->warning_count; i++) {
        TRY(note_problem(user, &imported->warnings[i]));
    }
    return STATUS_OK;
}

#define HEADER "报告单号,身份证号,姓名,采样时间,项目名称,结果,单位"
#define CARD "11010519491231002X"
#define RESULT ",张三,2026-12-27 08:00,钾,4.1,mmol/L"

static void
each_file_gives_its_causes(void **)
{
    static const struct {
        const char *file;
        unsigned causes;
    } rows[] = {{HEADER "\nR1," CARD RESULT "\n", 0},
                {"%PDF-1.4", 0},
                {"{\"vendor\": 1}", SOURCE},
                {"身份证号,姓名,项目名称,结果\n" CARD ",张三,钾,4.1\n", SOURCE},
                {HEADER "\nR1," RESULT "\n", SOURCE},
                {HEADER ",结果状态\nR1," CARD RESULT ",xyzzy\n", SOURCE},
                {HEADER ",huren source add\nR1," CARD RESULT ",\n", 0},
                {HEADER "\nR1,110105194912310000" RESULT "\n", ROUNDED},
                {HEADER "\n202612270001234000," CARD RESULT "\n", ROUNDED},
                {HEADER "\nR1,1.10105E+17" RESULT "\n", 0},
                {HEADER ",报告附件\nR1," CARD RESULT ",JVBERi0xLjQK\n", FILE_LOST}};

    const struct import_options options = {.map = fixture_map(NULL),
                                           .institution = "h1",
                                           .offset_min = 480,
                                           .today = IDENTIFIER_ANY_DAY};
    for (size_t i = 0; i < sizeof rows / sizeof *rows; i++) {
        unsigned causes = 0;
        const struct import_handler handler = {
            .user = &causes, .report = note_report, .problem = note_problem};
        assert_int_equal(import_bytes(&options, "file", text_view(rows[i].file), &handler,
                                      &(struct import_counts){0}),
                         STATUS_OK);
        if (causes != rows[i].causes) {
            fail_msg("%s gives %u", rows[i].file, causes);
        }
    }
}

int
main(void)
{
    const struct CMUnitTest tests[] = {cmocka_unit_test(each_file_gives_its_causes)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
