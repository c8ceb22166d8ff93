/* Goal: a table finds the entry of its report and no other, and changes only what it has
 * changed. Method: pairs of tables, which the real importer reads.  The expectations are
 * model-labelled. */
#include "tests/import/fixture.h"

#include "node/results/worklist/head.h"
#include "node/results/worklist/kin.h"
#include "node/results/worklist/merge.h"
#include "node/results/worklist/parts.h"
#include "node/results/worklist/review.h"
#include "node/results/worklist/tables.h"
#include "proto/json/json_set.h"
#include "tests/whole/quoted_json.h"
#include "tests/whole/rows.h"

#define CARD "110105195001010020"
#define WRONG_CARD "110105195001010021"
#define OTHER_CARD "110105195001010039"
#define TIME "2025-03-01 08:00"
#define HEADINGS "报告单号,身份证号,姓名,采样时间,项目名称,结果,单位,标本类型\n"
#define OF(number, card, name, time, result) number "," card "," name "," time "," result "\n"
#define ROW(result) OF("R1", CARD, "林小禾", TIME, result)
#define K(value) ROW("钾," value ",mmol/L,血清")
#define NA(value) ROW("钠," value ",mmol/L,血清")
#define POTASSIUM "钾,4.2,mmol/L,血清"
#define WIDE "报告单号,身份证号,姓名,采样时间,钾(mmol/L),钠(mmol/L)\n"
#define WITH(heading) "报告单号,身份证号,姓名,采样时间,项目名称,结果,单位," heading "\n"

static struct import_options options = {
    .institution = "h1", .offset_min = 480, .today = IDENTIFIER_ANY_DAY};

static json_t *
table_from(const char *rows, bool is_typed)
{
    json_t *table;
    json_auto_t *bare = json_pack("{s:s,s:s}", "rows", rows, "file", is_typed ? "" : "day.csv");
    options.map = fixture_map(NULL);
    assert_int_equal(worklist_review_as_sent(&options, bare, &table), STATUS_OK);
    kin_note(table, table);
    return table;
}

static json_t *
entry_from(const char *rows, const char *edits)
{
    json_t *entry = table_from(rows, false);
    json_set_text(entry, "id", "a");
    json_object_set_new(entry, "edits", quoted_json(edits != NULL ? edits : "{}"));
    assert_int_equal(worklist_review(&options, entry, NULL, NULL), STATUS_OK);
    return entry;
}

static enum merge_outcome
merge(json_t *entry, const char *rows, bool is_typed)
{
    enum merge_outcome outcome;
    json_auto_t *table = table_from(rows, is_typed), *next = json_deep_copy(entry);
    assert_int_equal(merge_table(&(struct merge_request){.options = &options, .table = table},
                                 next, &outcome),
                     STATUS_OK);
    if (outcome == MERGE_QUIET || outcome == MERGE_CHANGED) {
        json_object_clear(entry);
        json_object_update(entry, next);
        assert_int_equal(worklist_review(&options, entry, NULL, NULL), STATUS_OK);
    }
    return outcome;
}

struct sent {
    char text[300];
};

static enum status
describe(void *user, const struct imported *imported)
{
    struct sent *sent = user;
    const Hr__Report *report = imported->report;
    FILE *text = fmemopen(sent->text, sizeof sent->text, "a");
    fputs(report->held ? "[held" : "[", text);
    for (size_t i = 0; i < report->n_items; i++) {
        const Hr__Item *item = report->items[i];
        fprintf(text, " %s=%s%s%s", item->name, item->value, item->specimen_state,
                strcmp(item->status, "corrected") == 0 ? "*" : "");
    }
    fputs(" ]", text);
    return fclose(text) == 0 ? STATUS_OK : STATUS_IO;
}

/* Describe each report that the entry sends.  A star marks a corrected result. */
static struct sent
sent_by(json_t *entry)
{
    struct sent sent = {""};
    assert_int_equal(worklist_review(&options, entry, describe, &sent), STATUS_OK);
    return sent;
}

static void
a_report_is_known_by_its_heading_or_its_marked_mistake(void **state)
{
    enum kinship { OTHER, MENDED, SAME };
    static const struct {
        const char *situation, *first, *second;
        enum kinship kinship;
        const char *edits;
    } rows[] = {
        {"other tests", K("4.2"), NA("140"), .kinship = SAME},
        {"no name", K("4.2"), OF("R1", CARD, "", TIME, POTASSIUM), .kinship = SAME},
        {"another spelling of the time", OF("", CARD, "林小禾", TIME, POTASSIUM),
         OF("", CARD, "林小禾", "2025/3/1 8:00", POTASSIUM), .kinship = SAME},
        {"the old mistake", OF("R1", WRONG_CARD, "林小禾", TIME, POTASSIUM),
         OF("R1", WRONG_CARD, "林小禾", TIME, POTASSIUM), SAME, "{'resident_card':'" CARD "'}"},
        {"her mend", OF("R1", WRONG_CARD, "林小禾", TIME, POTASSIUM), K("4.2"), SAME,
         "{'resident_card':'" CARD "'}"},
        {"another number", K("4.2"), OF("R2", CARD, "林小禾", TIME, POTASSIUM),
         .kinship = OTHER},
        {"a namesake", K("4.2"), OF("R1", OTHER_CARD, "林小禾", TIME, POTASSIUM),
         .kinship = OTHER},
        {"another name", K("4.2"), OF("R1", CARD, "王小禾", TIME, POTASSIUM), .kinship = OTHER},
        {"another hour", K("4.2"), OF("R1", CARD, "林小禾", "2025-03-01 10:00", POTASSIUM),
         .kinship = OTHER},
        {"another specimen", K("4.2"), ROW("钾,40,mmol/L,尿液"), .kinship = OTHER},
        {"a mended digit", OF("R1", WRONG_CARD, "", TIME, POTASSIUM),
         OF("R1", CARD, "", TIME, "钾,4.9,mmol/L,血清"), .kinship = MENDED},
        {"a number that was missing", OF("R1", "", "", TIME, POTASSIUM), K("4.2"),
         .kinship = MENDED},
        {"another patient's daily number", OF("R1", "", "", TIME, POTASSIUM), K("4.9"),
         .kinship = OTHER},
        {"a mended time", OF("", CARD, "林小禾", "2025-03-01 25:61", POTASSIUM),
         OF("", CARD, "林小禾", TIME, POTASSIUM), .kinship = MENDED},
        {"her next sample", OF("", CARD, "林小禾", "2025-03-01 25:61", POTASSIUM),
         OF("", CARD, "林小禾", TIME, "钾,4.9,mmol/L,血清"), .kinship = OTHER}};
    (void)state;
    FOR_ROWS (rows) {
        json_auto_t *first = json_sprintf(HEADINGS "%s", row->first),
                    *second = json_sprintf(HEADINGS "%s", row->second);
        json_auto_t *entry = entry_from(json_string_value(first), row->edits),
                    *table = table_from(json_string_value(second), false),
                    *head = head_of(entry);
        assert_row(kin_is_same_report(entry, table), row->kinship == SAME);
        assert_row(kin_is_same_report(head, table), row->kinship == SAME);
        assert_row(row->kinship == SAME || kin_mends(entry, table), row->kinship != OTHER);
    }
}

#define MEND "{'value 0':'5.9'}"

static const struct {
    const char *situation, *first, *edits, *second;
    enum merge_outcome outcome;
    const char *sent;
    bool is_typed;
} merges[] = {
    {"reordered rows", HEADINGS K("4.2") NA("140"), MEND, HEADINGS NA("140") K("4.2"),
     MERGE_NOTHING, .sent = "[ 钾=5.9 钠=140 ]"},
    {"a new first test", HEADINGS K("4.2"), MEND, HEADINGS NA("140") K("4.2"), MERGE_CHANGED,
     .sent = "[ 钠=140 钾=5.9 ]"},
    {"a rerun", HEADINGS K("4.2"), MEND, HEADINGS K("4.9"), MERGE_CHANGED,
     .sent = "[ 钾=4.9 ]"},
    {"a dropped zero", HEADINGS K("4.20"), MEND, HEADINGS K("4.2"), MERGE_NOTHING,
     .sent = "[ 钾=5.9 ]"},
    {"full-width digits", HEADINGS K("4.2"), MEND, HEADINGS K("４．２"), MERGE_NOTHING,
     .sent = "[ 钾=5.9 ]"},
    {"a unit's other spelling", HEADINGS K("4.2"), MEND, HEADINGS ROW("钾,4.2,mmol/l,血清"),
     MERGE_NOTHING, .sent = "[ 钾=5.9 ]"},
    {"a new comparator", HEADINGS K("4.2"), MEND, HEADINGS K(">4.2"), MERGE_CHANGED,
     .sent = "[ 钾=>4.2 ]"},
    {"her mend", HEADINGS K("4.2"), MEND, HEADINGS K("5.9"), MERGE_QUIET, .sent = "[ 钾=5.9 ]"},
    {"another unit", HEADINGS K("4.2"), MEND, HEADINGS ROW("钾,4.2,mEq/L,血清"), MERGE_CHANGED,
     .sent = "[ 钾=4.2 ]"},
    {"a typed value", HEADINGS K("4.2"), MEND, HEADINGS K("4.2"), MERGE_CHANGED, "[ 钾=4.2 ]",
     true},
    {"a shorter table", HEADINGS K("4.2") NA("140"), MEND, HEADINGS NA("141"), MERGE_CHANGED,
     .sent = "[ 钾=5.9 钠=141 ]"},
    {"an empty cell", HEADINGS K("4.2") NA("140"), NULL, HEADINGS K("") NA("141"),
     MERGE_CHANGED, .sent = "[ 钾=4.2 钠=141 ]"},
    {"one of two values", HEADINGS K("4.2") K("4.9"), NULL, HEADINGS K("4.9"), MERGE_CHANGED,
     .sent = "[ 钾=4.9 ]"},
    {"a column for each test", WIDE ROW("4.2,140"), MEND, WIDE ROW(",141"), MERGE_CHANGED,
     .sent = "[ 钾=5.9 钠=141 ]"},
    {"merged cells", HEADINGS K("4.2") ",,,,钠,140,mmol/L,\n", NULL, HEADINGS K("4.9"),
     MERGE_CHANGED, .sent = "[ 钠=140 钾=4.9 ]"},
    {"a serial number", WITH("序号") ROW("钾,4.2,mmol/L,1"), NULL,
     WITH("序号") ROW("钾,4.2,mmol/L,7"), MERGE_NOTHING, .sent = "[ 钾=4.2 ]"},
    {"a new warning", HEADINGS K("4.2"), NULL, WITH("标本状态") ROW("钾,4.2,mmol/L,溶血"),
     MERGE_CHANGED, .sent = "[ 钾=4.2溶血 ]"},
    {"a table without the warning", WITH("标本状态") ROW("钾,4.2,mmol/L,溶血"), NULL,
     WITH("备注") ROW("钾,4.2,mmol/L,") ROW("钠,140,mmol/L,"), MERGE_CHANGED,
     .sent = "[ 钾=4.2溶血 钠=140 ]"},
    {"a table without the restriction", WITH("保密标志") ROW("钾,4.2,mmol/L,1"), NULL,
     HEADINGS K("4.9"), MERGE_CHANGED, .sent = "[held 钾=4.9 ]"},
    {"another examination", WITH("检查结论") ROW("心电图,,,正常"), NULL,
     WITH("检查结论") ROW("胸部CT平扫,,,正常"), MERGE_APART, .sent = "[ 心电图= ]"},
    {"another specimen of one test", HEADINGS K("4.2") NA("140"), NULL,
     HEADINGS K("4.2") ROW("钠,140,mmol/L,血浆"), MERGE_APART, .sent = "[ 钾=4.2 钠=140 ]"}};

static void
a_table_changes_only_what_it_has_changed(void **state)
{
    (void)state;
    FOR_ROWS (merges) {
        json_auto_t *entry = entry_from(row->first, row->edits);
        assert_row(merge(entry, row->second, row->is_typed), row->outcome);
        const struct sent sent = sent_by(entry);
        assert_row_text(sent.text, row->sent);
    }
}

static bool
asks(const json_t *entry)
{
    return json_object_size(json_object_get(entry, "returned")) > 0;
}

static void
a_replaced_value_comes_back_only_with_a_question(void **state)
{
    (void)state;
    json_auto_t *entry = entry_from(HEADINGS K("4.2"), NULL);
    assert_true(merge(entry, HEADINGS K("4.9"), false) == MERGE_CHANGED && !asks(entry));
    assert_true(merge(entry, HEADINGS K("4.20"), false) == MERGE_CHANGED && asks(entry));
    assert_true(merge(entry, HEADINGS K("4.9"), false) == MERGE_CHANGED && !asks(entry));
    assert_true(merge(entry, HEADINGS K("4.2"), true) == MERGE_CHANGED && !asks(entry));
    assert_true(merge(entry, HEADINGS K("4.9"), false) == MERGE_CHANGED && asks(entry));
    merge_accept_returned(entry);
    assert_false(asks(entry));
    assert_true(merge(entry, HEADINGS K("4.2"), false) == MERGE_CHANGED && asks(entry));
}

static void
only_a_changed_result_is_sent_as_corrected(void **state)
{
    (void)state;
    json_auto_t *entry = entry_from(HEADINGS K("4.2") NA("140"), NULL);
    worklist_note_stood(entry, entry);
    json_set_flag(entry, "issued", true);
    (void)merge(entry, HEADINGS K("4.9") NA("140") ROW("氯,100,mmol/L,血清"), false);
    const struct sent sent = sent_by(entry);
    assert_string_equal(sent.text, "[ 钾=4.9* 钠=140 氯=100 ]");
}

static void
the_parts_that_an_old_release_stored_join(void **state)
{
    (void)state;
    json_auto_t *first = entry_from(HEADINGS K("4.2") NA("140"), "{'value 1':'139'}");
    json_auto_t *second =
        entry_from(HEADINGS ROW("氯,100,mmol/L,血清") K("4.9"), "{'value 0':'101'}");
    assert_false(parts_belong_together(first, second));

    json_set_flag(json_object_in(first, "ceded"), "钾", true);
    assert_int_equal(worklist_review(&options, first, NULL, NULL), STATUS_OK);
    const struct sent one = sent_by(first), other = sent_by(second);
    assert_string_equal(one.text, "[ 钠=139 ]");
    assert_string_equal(other.text, "[ 氯=101 钾=4.9 ]");

    assert_true(parts_belong_together(first, second));
    assert_int_equal(parts_absorb(&options, first, second), STATUS_OK);
    const struct sent joint = sent_by(first);
    assert_string_equal(joint.text, "[ 钠=139 氯=101 钾=4.9 ]");
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_report_is_known_by_its_heading_or_its_marked_mistake),
        cmocka_unit_test(a_table_changes_only_what_it_has_changed),
        cmocka_unit_test(a_replaced_value_comes_back_only_with_a_question),
        cmocka_unit_test(only_a_changed_result_is_sent_as_corrected),
        cmocka_unit_test(the_parts_that_an_old_release_stored_join)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
