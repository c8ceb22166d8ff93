/* Goal: a later table changes only the cells that it has changed, keeps the report's heading
 * unless that is a marked mistake, and brings an older value only with a question.
 * Method: each row merges tables into an entry, and looks at the reports that it then sends.
 * The expectations are model-labelled, and follow worklist/merge.h. */
#include "tests/import/fixture.h"

#include "node/results/worklist/kin.h"
#include "node/results/worklist/merge.h"
#include "node/results/worklist/review.h"
#include "tests/whole/quoted_json.h"
#include "tests/whole/rows.h"

#define CARD "110105195001010020"
#define WRONG_CARD "110105195001010021"
#define TIME "2025-03-01 08:00"
#define WITH(headings) "报告单号,身份证号,姓名,采样时间,项目名称,结果,单位," headings "\n"
#define PLAIN WITH("备注")
#define OF(number, card, name, time, result) number "," card "," name "," time "," result "\n"
#define ROW(result) OF("R1", CARD, "林小禾", TIME, result)
#define K(value) ROW("钾," value ",mmol/L,")
#define NA ROW("钠,140,mmol/L,")
#define K_WITH(heading, value, cell) WITH(heading) ROW("钾," value ",mmol/L," cell)
#define POTASSIUM "钾,4.2,mmol/L,"
#define SODIUM "钠,140,mmol/L,"
#define EDITS(cells) "{'edits':{" cells "}}"
#define MEND EDITS("'value 0':'5.9'")

struct story {
    const char *situation;
    const char *first, *members; /* the entry's table, and its further members or NULL */
    const char *second;
    /* The last outcome, then the values with "?" if she is asked, "+" for several tables, and
     * "ceded" if another route's change still counts. */
    const char *expected;
    const char *third;
    const char *sends, *edits; /* a text in the sent reports, and the entry's edits; or NULL */
    const char *taken;
    bool is_typed, drops_omitted;
};

static struct import_options options = {
    .institution = "h1", .offset_min = 480, .today = IDENTIFIER_ANY_DAY};

static json_t *
table_from(const char *rows, bool is_typed)
{
    json_t *table;
    json_auto_t *bare = json_pack("{s:s,s:s}", "rows", rows, "file", is_typed ? "" : "day.csv");
    assert_int_equal(worklist_review_as_sent(&options, bare, &table), STATUS_OK);
    kin_note(table, table);
    return table;
}

static enum merge_outcome
merge(const struct story *story, json_t *entry, const char *rows)
{
    enum merge_outcome outcome;
    json_auto_t *table = table_from(rows, story->is_typed), *next = json_deep_copy(entry);
    json_auto_t *taken = story->taken == NULL ? NULL : quoted_json(story->taken);
    const struct merge_request request = {.options = &options,
                                          .table = table,
                                          .taken = taken,
                                          .drops_omitted = story->drops_omitted};
    assert_int_equal(merge_table(&request, next, &outcome), STATUS_OK);
    if (outcome != MERGE_APART) {
        json_object_clear(entry);
        json_object_update(entry, next);
        assert_int_equal(worklist_review(&options, entry, NULL, NULL), STATUS_OK);
    }
    return outcome;
}

static enum status
append_report(void *user, const struct imported *imported)
{
    char *text = imported_json(imported);
    json_array_append_new(user, json_string(text));
    free(text);
    return STATUS_OK;
}

static const char *
describe(const json_t *entry, enum merge_outcome outcome)
{
    static const char *const words[] = {"apart", "nothing", "quiet", "changed"};
    static char seen[200];
    (void)snprintf(seen, sizeof seen, "%s:", words[outcome]);
    JSON_EACH (result, json_object_get(json_object_get(entry, "view"), "results")) {
        (void)snprintf(strchr(seen, '\0'), 30, " %s",
                       json_text(result, json_has_text(result, "value") ? "value" : "name"));
    }
    (void)snprintf(strchr(seen, '\0'), 30, "%s%s%s",
                   json_object_size(json_object_get(entry, "ceded")) > 0 ? " ceded" : "",
                   json_object_size(json_object_get(entry, "returned")) > 0 ? " ?" : "",
                   json_object_get(entry, "later") != NULL ? " +" : "");
    return seen;
}

static bool
is_as_expected(const struct story *story)
{
    options.map = fixture_map(NULL);
    json_auto_t *entry = table_from(story->first, false);
    const char *members = story->members == NULL ? "{}" : story->members;
    assert_int_equal(worklist_review(&options, quoted_update(entry, members), NULL, NULL),
                     STATUS_OK);
    (void)quoted_update(entry, members); /* Some are members of the view. */

    enum merge_outcome outcome = merge(story, entry, story->second);
    if (story->third != NULL) {
        outcome = merge(story, entry, story->third);
    }

    json_auto_t *sent = json_array();
    json_auto_t *edits = story->edits == NULL ? NULL : quoted_json(story->edits);
    assert_int_equal(worklist_review(&options, entry, append_report, sent), STATUS_OK);
    const char *seen = describe(entry, outcome);
    const bool sends =
        story->sends == NULL || (json_array_size(sent) == 1 && any_has(sent, story->sends));
    const bool has_edits = edits == NULL || json_equal(edits, json_object_get(entry, "edits"));
    if (strcmp(seen, story->expected) != 0 || !sends || !has_edits) {
        print_error("%s: \"%s\"%s%s\n", story->situation, seen, sends ? "" : ", another report",
                    has_edits ? "" : ", other edits");
        return false;
    }
    return true;
}

static void
check(const struct story *stories, size_t count)
{
    size_t wrong = 0;
    for (size_t i = 0; i < count; i++) {
        wrong += !is_as_expected(&stories[i]);
    }
    assert_int_equal(wrong, 0);
}

static void
only_a_changed_cell_replaces_her_edit(void **)
{
    static const struct story rows[] = {
        {"another word", PLAIN ROW("尿蛋白,阴性,,"), NULL, PLAIN ROW("尿蛋白,阳性,,"),
         .expected = "changed: 阳性"},
        {"a mark on the number", PLAIN K("4.2"), MEND, PLAIN K("4.2*"),
         .expected = "changed: 4.2*"},
        {"a unit inside the cell", PLAIN ROW("甲,4.2,,"), MEND, PLAIN ROW("甲,4.2g/L,,"),
         .expected = "changed: 4.2g/L"},
        {"a first unit", PLAIN ROW("钾,4.2,,"), MEND, PLAIN K("4.2"),
         .expected = "changed: 5.9"},
        {"a first unit of a ratio", PLAIN ROW("甲,4.2,,"), NULL, PLAIN ROW("甲,4.2,1,"),
         .expected = "changed: 4.2"},
        {"another interval", K_WITH("参考区间", "4.2", "3-5"), MEND,
         K_WITH("参考区间", "4.2", "3-6"), .expected = "changed: 5.9"},
        {"her own unit", PLAIN K("4.2"), EDITS("'value 0':'5.9','unit 0':'mEq/L'"),
         PLAIN ROW("钾,4.2,mEq/L,"), .expected = "quiet: 5.9"},
        {"her unit and a new value", PLAIN K("4.2"), EDITS("'unit 0':'mEq/L'"),
         PLAIN ROW("钾,4.9,mEq/L,"), .expected = "changed: 4.9"},
        {"she types the same value", PLAIN K("4.2"), NULL, PLAIN K("4.2"), "nothing: 4.2",
         .is_typed = true},
        {"another route has changed it", PLAIN K("4.2"), "{'ceded':{'钾':true}}",
         PLAIN K("4.2"), "changed: 4.2", .is_typed = true},
        {"she types it once more", PLAIN K("4.2"), "{'ceded':{'钾':true}}", PLAIN K("4.2"),
         "nothing: 4.2", PLAIN K("4.2"), .is_typed = true},
        {"a test belongs to another entry", PLAIN K("4.2"), NULL, PLAIN K("4.2") NA,
         "nothing: 4.2", .taken = "{'钠':true}"},
        {"a table only confirms her outdated mend", PLAIN K("4.2"),
         "{'ceded':{'钾':true},'edits':{'value 0':'5.9'}}", PLAIN K("5.9"),
         .expected = "quiet: ceded"},
    };
    check(rows, sizeof rows / sizeof *rows);
}

#define SMEAR(heading, text, reference)                                                        \
    WITH(heading ",参考区间") ROW("涂片,,," text "," reference) ROW(SODIUM ",")
#define OBSERVED(text)                                                                         \
    "报告单号,身份证号,姓名,采样时间,项目名称,observation,参考区间\n" ROW(text) ROW("钠,140,")
#define ECG(heading, text, reference)                                                          \
    WITH(heading ",参考区间") ROW("心电图,,," text "," reference)

static void
an_omitted_or_blank_row_loses_no_result(void **)
{
    static const struct story rows[] = {
        {"a blank row has another unit", PLAIN K("4.2") NA, NULL, PLAIN ROW("钾,,mEq/L,") NA,
         .expected = "nothing: 4.2 140 +"},
        {"both are blank", PLAIN K("") NA, NULL, PLAIN ROW("钾,,mEq/L,") NA,
         .expected = "changed: 钾 140"},
        {"it cancels the result", K_WITH("状态", "4.2", "final"), NULL,
         K_WITH("状态", "", "cancelled"), .expected = "changed: 钾"},
        {"it lacks the impression", SMEAR("检查结论", "正常", ""), NULL,
         SMEAR("检查结论", "", "a"), .expected = "nothing: 涂片 140 +"},
        {"it lacks the findings", SMEAR("检查所见", "正常", ""), NULL,
         SMEAR("检查所见", "", "a"), .expected = "nothing: 涂片 140 +"},
        {"it lacks the observation", OBSERVED("钾,4.2,"), NULL, OBSERVED("钾,,3-5"),
         .expected = "nothing: 4.2 140 +"},
        {"she has mended the omitted twin", PLAIN K("4.2") K("4.9"), MEND, PLAIN K("4.9"),
         .expected = "changed: 5.9 4.9 +"},
        {"she has mended the repeated one", PLAIN K("4.2") K("4.9"), MEND, PLAIN K("4.2"),
         .expected = "changed: 5.9 4.9 +"},
        {"a blank row chooses no twin", PLAIN K("4.2") K("4.9"), NULL, PLAIN K("") NA,
         .expected = "changed: 4.2 4.9 140 +"},
    };
    check(rows, sizeof rows / sizeof *rows);
}

static void
a_table_can_replace_all_results_on_request(void **)
{
    static const struct story rows[] = {
        {"it omits a test", PLAIN K("4.2") NA, MEND, PLAIN NA, "changed: 140", .edits = "{}",
         .drops_omitted = true},
        {"it comes again", PLAIN K("4.2") NA, NULL, PLAIN NA, "nothing: 140", PLAIN NA,
         .drops_omitted = true},
        {"it lacks a cell", K_WITH("参考区间", "4.2", "3-5"), NULL, PLAIN K("4.2") NA,
         "changed: 4.2 140", .drops_omitted = true},
    };
    check(rows, sizeof rows / sizeof *rows);
}

#define AT(hour, value) K_WITH("报告时间", value, "2025-03-01 " hour ":00")
#define NA_AT(hour) ROW(SODIUM "2025-03-01 " hour ":00")
#define ASKED "{'returned':{'value 0':{}},'edits':{'value 0':'5.9'}}"

static void
an_older_value_comes_only_with_a_question(void **)
{
    static const struct story rows[] = {
        {"its unit returns", PLAIN K("4.2"), NULL, PLAIN ROW("钾,4.2,mEq/L,"), "changed: 4.2 ?",
         .third = PLAIN K("4.2")},
        {"only the note changes twice", PLAIN K("4.2"), NULL, K_WITH("备注", "4.2", "溶血"),
         "changed: 4.2", .third = K_WITH("备注", "4.2", "脂血")},
        {"she answers by typing", PLAIN K("4.2"), ASKED, PLAIN K("4.2"), "changed: 4.2",
         .is_typed = true},
        {"it was reported earlier", AT("10", "4.2"), NULL, AT("09", "4.9"), "changed: 4.9 ?",
         .sends = "T10:00"},
        {"that value is her mend", AT("10", "4.2"), MEND, AT("09", "5.9"),
         .expected = "quiet: 5.9"},
        {"it was reported later", AT("10", "4.2"), NULL, AT("11", "4.9"), "changed: 4.9",
         .sends = "T11:00", .edits = "{}"},
        {"it does not say when", AT("10", "4.2"), NULL, PLAIN K("4.9"),
         .expected = "changed: 4.9"},
        {"only that time is later", AT("10", "4.2"), NULL, AT("11", "4.2"),
         .expected = "nothing: 4.2"},
        {"a later table adds a test", AT("10", "4.2"), NULL, WITH("报告时间") NA_AT("11"),
         "changed: 4.2 140 +", .sends = "T11:00"},
        {"she has mended that time", AT("10", "4.2"), EDITS("'reported_at':'2025-03-01 09:00'"),
         AT("10", "4.9"), "changed: 4.9", .sends = "T09:00"},
        {"it was a mistake", AT("11", "4.2"), "{'view':{'mistakes':{'reported_at':4}}}",
         AT("10", "4.2"), "changed: 4.2", .sends = "T10:00"},
    };
    check(rows, sizeof rows / sizeof *rows);
}

#define BY(name, result) WITH("审核者") ROW(result name)

static void
the_heading_changes_only_where_it_was_missing_or_marked(void **)
{
    static const struct story rows[] = {
        {"a mistyped card", PLAIN OF("R1", WRONG_CARD, "林小禾", TIME, POTASSIUM), NULL,
         PLAIN K("4.2"), "changed: 4.2", .sends = CARD, .edits = "{}"},
        {"an older table keeps a result", PLAIN OF("R1", WRONG_CARD, "林小禾", TIME, POTASSIUM),
         NULL, PLAIN NA, "changed: 4.2 140 +", .sends = CARD},
        {"the mistake comes again", PLAIN OF("R1", WRONG_CARD, "林小禾", TIME, POTASSIUM), NULL,
         PLAIN OF("R1", WRONG_CARD, "林小禾", TIME, POTASSIUM), .expected = "nothing: 4.2"},
        {"a first name", PLAIN OF("R1", CARD, "", TIME, POTASSIUM), NULL, PLAIN K("4.2"),
         "changed: 4.2", .sends = "林小禾"},
        {"neither has one", PLAIN OF("R1", CARD, "", TIME, POTASSIUM), NULL,
         PLAIN OF("R1", CARD, "", TIME, POTASSIUM), .expected = "nothing: 4.2"},
        {"the table lacks it", PLAIN K("4.2"), NULL, PLAIN OF("R1", CARD, "", TIME, POTASSIUM),
         "nothing: 4.2", .sends = "林小禾"},
        {"another spelling of the time", PLAIN K("4.2"), NULL,
         PLAIN OF("R1", CARD, "林小禾", "2025/3/1 8:00", POTASSIUM), "nothing: 4.2",
         .edits = "{}"},
        {"the same reviewer", BY("王", POTASSIUM), NULL, BY("王", POTASSIUM), "nothing: 4.2",
         .edits = "{}"},
        {"another reviewer", BY("王", POTASSIUM), NULL, BY("赵", POTASSIUM), "changed: 4.2",
         .sends = "赵"},
        {"no reviewer", BY("王", POTASSIUM), NULL, PLAIN K("4.9"), "changed: 4.9",
         .sends = "王"},
        {"she has mended the reviewer", BY("王", POTASSIUM), EDITS("'reviewer':'赵'"),
         PLAIN K("4.9"), "changed: 4.9", .sends = "赵"},
        {"a first label", PLAIN K("4.2"), NULL, K_WITH("保密标志", "4.2", "1"), "changed: 4.2",
         .edits = "{'held':'yes'}"},
        {"the label comes again", K_WITH("保密标志", "4.2", "1"), NULL,
         K_WITH("保密标志", "4.2", "1"), .expected = "nothing: 4.2"},
    };
    check(rows, sizeof rows / sizeof *rows);
}

#define NUMBERED(number, result) PLAIN OF(number, CARD, "林小禾", TIME, result)
#define DRAWN(time, result) OF("R1", CARD, "林小禾", "2025-03-01 " time, result)

static void
a_report_keeps_its_number_and_its_samples(void **)
{
    static const struct story rows[] = {
        {"a published number", NUMBERED("008", POTASSIUM), "{'issued':true}",
         NUMBERED("8", POTASSIUM), "nothing: 4.2", .sends = "\"008\""},
        {"a draft's", NUMBERED("008", POTASSIUM), NULL, NUMBERED("8", POTASSIUM),
         "nothing: 4.2", .sends = "\"8\""},
        {"that of two tables", NUMBERED("008", POTASSIUM), NULL, NUMBERED("8", SODIUM),
         "changed: 4.2 140 +", .sends = "\"008\""},
        {"a third table replaces both", NUMBERED("008", POTASSIUM), NULL, NUMBERED("8", SODIUM),
         "nothing: 4.2 140", NUMBERED("8", POTASSIUM) OF("8", CARD, "林小禾", TIME, SODIUM),
         .sends = "\"008\""},
        {"its test is of another draw", PLAIN K("4.2"), NULL,
         PLAIN NA DRAWN("10:00", POTASSIUM), .expected = "apart: 4.2"},
        {"she has mended the time", PLAIN K("4.2"), EDITS("'examined_at':'2025-03-01 10:00'"),
         PLAIN NA DRAWN("10:00", POTASSIUM), .expected = "changed: 4.2 140"},
        {"the table has", PLAIN K("4.2"), "{'view':{'mistakes':{'examined_at':4}}}",
         PLAIN DRAWN("10:00", POTASSIUM), "changed: 4.2", .sends = "T10:00"},
        {"a test follows an examination", ECG("检查结论", "正常", ""), NULL, PLAIN K("4.2"),
         .expected = "apart: 心电图"},
        {"an examination follows a test", PLAIN K("4.2"), NULL, ECG("检查结论", "正常", ""),
         .expected = "apart: 4.2"},
        {"its impression changes", ECG("检查结论", "正常", ""), NULL,
         ECG("检查结论", "早搏", ""), "changed: 心电图", .sends = "早搏"},
        {"it lacks only a cell", ECG("检查结论", "正常", "a"), NULL,
         ECG("检查结论", "正常", "") ROW("胸部CT平扫,,,正常,"),
         .expected = "changed: 心电图 胸部CT平扫"},
        {"it lacks a part", ECG("检查结论", "正常", "") ROW("胸部CT平扫,,,正常,"), NULL,
         ECG("检查结论", "正常", ""), .expected = "nothing: 心电图 胸部CT平扫 +"},
        {"a table of another hour leaves its first time", PLAIN K("4.2") DRAWN("10:00", SODIUM),
         NULL, PLAIN DRAWN("09:00", POTASSIUM), "nothing: 4.2 140 +",
         .edits = "{'examined_at':'" TIME "'}"},
    };
    check(rows, sizeof rows / sizeof *rows);
}

#define UNEXPLAINED(value) K_WITH("是否上传", value, "否")

static void
a_table_that_gains_or_loses_an_obstacle_is_news(void **)
{
    static const struct story rows[] = {
        {"it gains one", PLAIN K("4.2"), NULL, UNEXPLAINED("4.2"), .expected = "changed: 4.2"},
        {"it loses one", UNEXPLAINED("4.2"), NULL, PLAIN K("4.2"), "changed: 4.2",
         .sends = "4.2"},
        {"the obstacle is the page's own", PLAIN K("4.2"), "{'view':{'obstacle':9}}",
         PLAIN K("4.2"), .expected = "nothing: 4.2"},
        {"she has removed it", UNEXPLAINED("4.2"), "{'view':{'obstacle':0}}", PLAIN K("4.2"),
         .expected = "nothing: 4.2"},
        {"the table's card is mistyped", PLAIN K("4.2"), NULL,
         WITH("是否上传") OF("R1", WRONG_CARD, "林小禾", TIME, POTASSIUM "否"),
         .expected = "nothing: 4.2"},
        {"its rival values belong elsewhere", PLAIN NA, NULL, PLAIN NA K("4.2") K("4.9"),
         "nothing: 140", .taken = "{'钾':true}"},
    };
    check(rows, sizeof rows / sizeof *rows);
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(only_a_changed_cell_replaces_her_edit),
        cmocka_unit_test(an_omitted_or_blank_row_loses_no_result),
        cmocka_unit_test(a_table_can_replace_all_results_on_request),
        cmocka_unit_test(an_older_value_comes_only_with_a_question),
        cmocka_unit_test(the_heading_changes_only_where_it_was_missing_or_marked),
        cmocka_unit_test(a_report_keeps_its_number_and_its_samples),
        cmocka_unit_test(a_table_that_gains_or_loses_an_obstacle_is_news),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
