/* Goal: a typed report and an uploaded one are twins only if they can be of one tube, and a
 * rounded ID number finds only its own report.
 * Method: pairs of tables, which the real importer reads.  The expectations are model-labelled.
 */
#include "tests/import/fixture.h"

#include "node/results/worklist/kin.h"
#include "node/results/worklist/review.h"
#include "node/results/worklist/twins.h"
#include "tests/whole/rows.h"

#define CARD "110105195001010020"
#define HEADINGS "报告单号,身份证号,姓名,采样时间,标本类型,项目名称,结果,单位\n"
#define OF(number, card, time, specimen)                                                       \
    number "," card ",林小禾,2025-03-" time "," specimen ","
#define TYPED OF("", CARD, "01 08:00", "血清")
#define ANALYSED OF("R1", CARD, "01 08:03", "血清")
#define K(heading, value) heading "钾," value ",mmol/L\n"
#define NA(heading, value) heading "钠," value ",mmol/L\n"
#define CL(heading, value) heading "氯," value ",mmol/L\n"
#define BOTH(heading) K(heading, "4.4") NA(heading, "140")

static json_t *
table_from(const char *rows, bool is_typed)
{
    const struct import_options options = {.map = fixture_map(NULL),
                                           .institution = "h1",
                                           .offset_min = 480,
                                           .today = IDENTIFIER_ANY_DAY};
    json_t *table;
    json_auto_t *bare = json_pack("{s:o,s:s}", "rows", json_sprintf(HEADINGS "%s", rows),
                                  "file", is_typed ? "" : "day.csv");
    assert_int_equal(worklist_review_as_sent(&options, bare, &table), STATUS_OK);
    kin_note(table, table);
    return table;
}

static void
only_a_table_of_the_same_tube_is_a_twin(void **)
{
    static const struct {
        const char *situation, *rows;
        enum twinship twinship;
    } rows[] = {
        {"three minutes later", BOTH(ANALYSED), TWINS_CERTAIN},
        {"another spelling", K(ANALYSED, "4.40") NA(ANALYSED, "140.0"), TWINS_CERTAIN},
        {"another name for a test", ANALYSED "血清钾,4.4,mmol/L\n" NA(ANALYSED, "140"),
         TWINS_CERTAIN},
        {"a test that was not done", BOTH(ANALYSED) CL(ANALYSED, "未做"), TWINS_CERTAIN},
        {"no specimen", BOTH(OF("R1", CARD, "01 08:03", "")), TWINS_CERTAIN},
        {"an hour later", BOTH(OF("R1", CARD, "01 09:00", "血清")), TWINS_CERTAIN},
        {"over an hour later", BOTH(OF("R1", CARD, "01 09:02", "血清")), TWINS_DOUBTFUL},
        {"plasma", BOTH(OF("R1", CARD, "01 08:03", "血浆")), TWINS_UNLIKE},
        {"a second draw in the table",
         BOTH(ANALYSED) OF("R1", CARD, "01 10:00", "血清") "钙,2.3,mmol/L\n", TWINS_UNLIKE},
        {"urine", BOTH(OF("R1", CARD, "01 08:03", "尿液")), TWINS_NOT},
        {"one shared value", K(ANALYSED, "4.4"), TWINS_NOT},
        {"one of three differs", BOTH(ANALYSED) CL(ANALYSED, "101"), TWINS_NEARLY},
        {"one differs two hours later",
         BOTH(OF("R1", CARD, "01 10:00", "血清")) CL(OF("R1", CARD, "01 10:00", "血清"), "101"),
         TWINS_NOT},
        {"another unit", K(ANALYSED, "4.4") ANALYSED "钠,140,mg/dL\n", TWINS_NOT},
        {"the next day", BOTH(OF("R1", CARD, "02 08:00", "血清")), TWINS_NOT},
        {"a namesake", BOTH(OF("R1", "110105195001010039", "01 08:03", "血清")), TWINS_NOT}};
    FOR_ROWS (rows) {
        json_auto_t *typed = table_from(BOTH(TYPED) CL(TYPED, "100"), true),
                    *template = table_from(BOTH(TYPED) CL(TYPED, "100"), false),
                    *table = table_from(row->rows, false);
        assert_row(twins_compare(typed, table), row->twinship);
        assert_row(twins_compare(table, typed), row->twinship);
        assert_row(twins_compare(template, table), TWINS_NOT);

        kin_note_twin(typed, template);
        assert_row(twins_compare(typed, table), TWINS_NOT);
    }
}

#define AT(number, card) OF(number, card, "01 08:00", "血清")

static void
a_rounded_id_number_finds_only_its_own_report(void **)
{
    static const struct {
        const char *situation, *first, *second;
        bool is_same;
    } rows[] = {
        {"six digits", BOTH(AT("R1", CARD)), BOTH(AT("R1", "1.10105E+17")), true},
        {"fifteen digits", BOTH(AT("R1", CARD)), BOTH(AT("R1", "110105195001010000")), true},
        {"a check character", BOTH(AT("R1", "11010519491231002X")),
         BOTH(AT("R1", "1.10105E+17")), true},
        {"a rerun", BOTH(AT("R1", CARD)), K(AT("R1", "1.10105E+17"), "4.9"), true},
        {"no report number", BOTH(AT("", CARD)), BOTH(AT("", "1.10105E+17")), true},
        {"a namesake without one", BOTH(AT("", CARD)), K(AT("", "1.10105E+17"), "4.9"), false},
        {"another county", BOTH(AT("R1", CARD)), BOTH(AT("R1", "4.20502E+17")), false},
        {"another report", BOTH(AT("R1", CARD)), BOTH(AT("R2", "1.10105E+17")), false}};
    FOR_ROWS (rows) {
        json_auto_t *first = table_from(row->first, false),
                    *second = table_from(row->second, false);
        assert_row(kin_is_same_report(first, second), row->is_same);
    }
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(only_a_table_of_the_same_tube_is_a_twin),
        cmocka_unit_test(a_rounded_id_number_finds_only_its_own_report)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
