/* Goal: a published report has one row, each of whose results belongs to the entry that has its
 * cells, and an upload keeps only the corrections of cells that it repeats.
 * Method: tables of entries.  The expectations are model-labelled. */
#include "tests/import/fixture.h"

#include "node/results/worklist/conflicts.h"
#include "node/results/worklist/parts.h"
#include "node/results/worklist/review.h"
#include "proto/json/json_set.h"
#include "tests/whole/quoted_json.h"
#include "tests/whole/rows.h"

/* Turn "K=4.0 Na=140" into results.  A unit may follow a second equals sign. */
static json_t *
results_from(const char *text)
{
    json_t *results = json_array();
    for (struct view rest = text_view(text); rest.count > 0;) {
        const size_t length = strcspn((const char *)rest.bytes, " ");
        char word[32], name[8] = "", value[8] = "", unit[8] = "mmol/L";
        snprintf(word, sizeof word, "%.*s", (int)length, (const char *)rest.bytes);
        assert_true(sscanf(word, "%7[^=]=%7[^=]=%7s", name, value, unit) >= 1);
        json_array_append_new(
            results, json_pack("{s:s,s:s,s:s}", "name", name, "value", value, "unit", unit));
        rest = view_from(rest, length + (length < rest.count));
    }
    return results;
}

/* Make a published entry with these results and further members.  `log` is what the log holds
 * for its report, or NULL if the daemon has not listed that. */
static json_t *
entry_from(const char *results, const char *log, const char *members)
{
    json_t *entry = quoted_json(
        "{'issued':true,'published':true,'view':{'report_id':'R1','number':'N1','name':'Lin',"
        "'examined_at':'2025-03-01','program':'LIS','service':'blood','specimen':'serum'}}");
    json_t *view = json_object_get(entry, "view");
    json_object_set_new(view, "results", results_from(results));
    JSON_EACH (result, json_object_get(view, "results")) {
        json_set_flag(json_object_in(view, "filled"), json_text(result, "name"), true);
    }
    if (log != NULL) {
        json_object_set_new(entry, "stands", results_from(log));
    }
    return quoted_update(entry, members);
}

static void
parts_agree_in_everything_that_both_state(void **state)
{
    static const struct {
        const char *situation, *members;
        bool is_one;
    } rows[] = {{"the same facts", "{}", true},
                {"another report number", "{'view':{'report_id':'R2'}}", false},
                {"no report number", "{'view':{'report_id':''}}", false},
                {"another time", "{'view':{'examined_at':'2025-03-02'}}", false},
                {"another ID number", "{'view':{'number':'N2'}}", false},
                {"no ID number", "{'view':{'number':''}}", false},
                {"another program", "{'view':{'program':'POCT'}}", false},
                {"another name", "{'view':{'name':'Wang'}}", false},
                {"no name", "{'view':{'name':''}}", true},
                {"another panel", "{'view':{'service':'lipids'}}", false},
                {"no panel", "{'view':{'service':''}}", true},
                {"another specimen", "{'view':{'specimen':'urine'}}", false},
                {"no specimen", "{'view':{'specimen':''}}", true},
                {"an examination", "{'view':{'is_examination':true}}", false}};
    (void)state;
    FOR_ROWS (rows) {
        json_auto_t *one = entry_from("K=4.0", NULL, "{}"),
                    *other = entry_from("Na=140", NULL, row->members);
        assert_row(parts_are_one_report(one, other), row->is_one);
        assert_row(parts_are_one_report(other, one), row->is_one);
    }

    json_auto_t *examination = entry_from("ECG", NULL, "{'view':{'is_examination':true}}");
    assert_false(parts_are_one_report(examination, examination));
}

#define SAMPLE(time, specimen, tube)                                                           \
    "{'view':{'results':[{'name':'K','collected_at':'" time "','specimen':'" specimen          \
    "','container':'" tube "'}]}}"

static void
only_the_same_samples_replace_a_report(void **state)
{
    static const struct {
        const char *situation, *published, *results, *members;
        bool replaces;
    } rows[] = {{"other values", "{}", "Na=141 K=5.0", "{}", true},
                {"fewer tests", "{}", "Na=141", "{}", true},
                {"another order", "{}", "K=5.0", "{'view':{'service':'lipids'}}", false},
                {"the same sample", SAMPLE("8", "serum", "T1"), "K=5.0",
                 SAMPLE("8", "serum", "T1"), true},
                {"another draw", SAMPLE("8", "serum", "T1"), "K=5.0",
                 SAMPLE("9", "serum", "T1"), false},
                {"another specimen", SAMPLE("8", "serum", "T1"), "K=5.0",
                 SAMPLE("8", "urine", "T1"), false},
                {"another tube", SAMPLE("8", "serum", "T1"), "K=5.0",
                 SAMPLE("8", "serum", "T2"), false},
                {"an unstated tube", SAMPLE("8", "serum", "T1"), "K=5.0",
                 SAMPLE("8", "serum", ""), true},
                {"reported later", "{'view':{'reported_at':'8'}}", "K=5.0",
                 "{'view':{'reported_at':'9'}}", true},
                {"reported together", "{'view':{'reported_at':'8'}}", "K=5.0",
                 "{'view':{'reported_at':'8'}}", true},
                {"reported earlier", "{'view':{'reported_at':'8'}}", "K=5.0",
                 "{'view':{'reported_at':'7'}}", false},
                {"no time of reporting", "{'view':{'reported_at':'8'}}", "K=5.0", "{}", true},
                {"another kind", "{'view':{'is_examination':true}}", "K=5.0", "{}", false},
                {"a whole examination", "{'view':{'is_examination':true}}", "K=5.0 Na=141",
                 "{'view':{'is_examination':true}}", true},
                {"a shorter examination", "{'view':{'is_examination':true}}", "K=5.0",
                 "{'view':{'is_examination':true}}", false},
                {"a second document", "{'view':{'identifier':'B7'}}", "K=5.0",
                 "{'view':{'identifier':'N1'}}", true},
                {"the same own number", "{'view':{'number':'','identifier':'B7'}}", "K=5.0",
                 "{'view':{'number':'','identifier':'B7'}}", true},
                {"another own number", "{'view':{'number':'','identifier':'B7'}}", "K=5.0",
                 "{'view':{'number':'','identifier':'B8'}}", false}};
    (void)state;
    FOR_ROWS (rows) {
        json_auto_t *old = entry_from("K=4.0 Na=140", NULL, row->published),
                    *entry = entry_from(row->results, NULL, row->members);
        assert_row(parts_can_replace(entry, old), row->replaces);
    }
}

static void
a_draft_reuses_the_number_of_its_patients_report(void **state)
{
    static const struct {
        const char *situation, *results, *members;
        bool reuses;
    } rows[] = {{"another time", "K=4.9", "{'view':{'examined_at':'2025-03-02'}}", true},
                {"another name", "K=4.9", "{'view':{'name':'Wang'}}", true},
                {"another ID number", "K=4.9", "{'view':{'number':'N2'}}", true},
                {"another patient", "K=4.9", "{'view':{'name':'Wang','number':'N2'}}", false},
                {"another report number", "K=4.9", "{'view':{'report_id':'R2'}}", false},
                {"another test", "Ca=2.3", "{}", false},
                {"a correction", "K=4.9", "{'issued':true}", false}};
    (void)state;
    FOR_ROWS (rows) {
        json_auto_t *published = entry_from("K=4.0 Na=140", NULL, "{}"),
                    *draft = quoted_update(entry_from(row->results, NULL, "{'issued':false}"),
                                           row->members);
        assert_row(conflicts_reuses_number(draft, published), row->reuses);
        assert_row(conflicts_reuses_number(draft, draft), false);
    }
}

static void
only_two_first_versions_share_a_number(void **state)
{
    static const struct {
        const char *situation, *one, *other;
        bool shares;
    } rows[] = {{"one key", "{'key':'A'}", "{'key':'A'}", true},
                {"two keys", "{'key':'A'}", "{'key':'B'}", false},
                {"no key", "{'key':''}", "{'key':''}", false},
                {"a published one", "{'key':'A'}", "{'key':'A','issued':true}", false}};
    (void)state;
    FOR_ROWS (rows) {
        json_auto_t *one = quoted_json(row->one), *other = quoted_json(row->other);
        assert_row(conflicts_shares_number(one, other), row->shares);
        assert_row(conflicts_shares_number(other, one), row->shares);
        assert_row(conflicts_shares_number(one, one), false);
    }
}

static void
a_table_keeps_the_samples_of_a_draft_unless_their_time_is_wrong(void **state)
{
    static const struct {
        const char *situation, *members;
        bool has_wrong_time, keeps;
    } rows[] = {{"the same sample", SAMPLE("8", "serum", "T1"), false, true},
                {"another draw", SAMPLE("9", "serum", "T1"), false, false},
                {"another tube", SAMPLE("8", "serum", "T2"), false, false},
                {"a mended time", SAMPLE("9", "serum", "T1"), true, true},
                {"a mended time of urine", SAMPLE("9", "urine", "T1"), true, false}};
    (void)state;
    FOR_ROWS (rows) {
        json_auto_t *draft = entry_from("K=4.0 Na=140", NULL, SAMPLE("8", "serum", "T1")),
                    *entry = entry_from("K=5.0", NULL, row->members);
        json_set_number(json_object_in(json_object_get(draft, "view"), "mistakes"),
                        "examined_at", row->has_wrong_time ? MISTAKE_TIME : MISTAKE_NONE);
        assert_row(parts_keeps_samples(entry, draft), row->keeps);
    }

    json_auto_t *early = quoted_json("{'view':{'examined_at':'8'}}"),
                *late = quoted_json("{'view':{'examined_at':'9'}}");
    assert_true(parts_keeps_samples(early, early));
    assert_false(parts_keeps_samples(late, early));
    json_set_number(json_object_in(json_object_get(early, "view"), "mistakes"), "examined_at",
                    MISTAKE_TIME);
    assert_true(parts_keeps_samples(late, early));

    /* Only the tests that both state are compared, and each by its own time. */
    json_auto_t *both = entry_from("K=4.0 Na=140", NULL, "{}"),
                *sodium = entry_from("Na=141", NULL, "{'view':{'examined_at':'2025-03-02'}}");
    assert_true(parts_keeps_samples(sodium, both));
}

static void
a_test_is_shared_whatever_its_value(void **state)
{
    (void)state;
    json_auto_t *old = entry_from("K=4.0 Na=140 Cl=100", NULL, "{}"),
                *newer = entry_from("Ca=2.3 Cl=100 K=5.0", NULL, "{}");
    assert_int_equal(parts_shared(old, newer), 2);
}

static void
an_entry_cedes_what_the_log_no_longer_holds(void **state)
{
    static const struct {
        const char *situation, *results, *log, *members;
        bool cedes;
    } rows[] = {
        {"the log holds it", "K=4.0", "Na=140 K=4.0", "{}", false},
        {"it was withdrawn", "K=4.0", "Na=140", "{}", true},
        {"its value was corrected", "K=4.0", "K=5.0", "{}", true},
        {"its unit was corrected", "K=4.0", "K=4.0=mEq/L", "{}", true},
        {"another test has its value", "K=4.0", "Glu=4.0", "{}", true},
        {"it has no value", "K=", "Na=140", "{}", false},
        {"the log is not listed", "K=4.0", NULL, "{}", false},
        {"it is a draft", "K=4.0", "K=5.0", "{'published':false}", false},
        {"the list lacks restricted results", "K=4.0", "Na=140", "{'restricted':true}", false},
        {"a restore has lost it", "K=4.0", "K=5.0", "{'missing':true}", false},
        {"it has to be resent", "K=4.0", "K=5.0", "{'resend':true}", false},
        {"it waits for its network", "K=4.0", "K=5.0", "{'outcome':'queued'}", false}};
    (void)state;
    FOR_ROWS (rows) {
        json_auto_t *entry = entry_from(row->results, row->log, row->members),
                    *before = entry_from(row->results, NULL, row->members);
        parts_follow_log(entry);
        parts_follow_log(before);
        assert_row(json_flag(json_object_get(entry, "ceded"), "K"), row->cedes);
        assert_row(json_says(entry, "revision", json_text(before, "revision")), !row->cedes);
    }
}

/* ---- the rows of the page ---- */

#define DRAFT "{'published':false}"

/* Describe each row as "[ID NAME=VALUE ...]".  "@ID" names another entry that has the cells. */
static void
describe(const json_t *entries, char *out, size_t room)
{
    FILE *text = fmemopen(out, room, "w");
    JSON_EACH (entry, entries) {
        const json_t *view = json_object_get(entry, "view");
        fprintf(text, "[%s%s", json_text(entry, "id"),
                json_flag(view, "restricted") ? " restricted" : "");
        JSON_EACH (result, json_object_get(view, "results")) {
            const char *owner = json_text(json_object_get(result, "entry"), "id");
            fprintf(text, " %s=%s%s%s", json_text(result, "name"), json_text(result, "value"),
                    owner[0] == '\0' ? "" : "@", owner);
        }
        fputs("]", text);
    }
    assert_int_equal(fclose(text), 0);
}

/* The entries are named a, b and c. */
static const struct {
    const char *situation, *log;
    struct {
        const char *results, *members;
        bool is_unlisted;
    } entries[3];
    const char *shown;
    bool any_report;
} pages[] = {
    {"the latest part leads",
     "K=5.0 Na=140",
     {{"K=5.0", .members = "{'changed':2}"}, {"Na=140", .members = "{'changed':1}"}},
     .shown = "[a K=5.0 Na=140@b]"},
    {"it leads from either place",
     "K=5.0 Na=140",
     {{"K=5.0", .members = "{'changed':1}"}, {"Na=140", .members = "{'changed':2}"}},
     .shown = "[b K=5.0@a Na=140]"},
    {"two parts of one moment",
     "K=5.0 Na=140",
     {{"K=5.0", .members = "{}"}, {"Na=140", .members = "{}"}},
     .shown = "[a K=5.0 Na=140@b]"},
    {"a ceded test has the value of its successor",
     "K=4.0 Na=140",
     {{"K=4.0", .members = "{'changed':2}"},
      {"K=4.0 Na=140", .members = "{'ceded':{'K':true}}"}},
     .shown = "[a K=4.0 Na=140@b]"},
    {"another route has added a test",
     "K=4.0 Na=140",
     {{"K=4.0", .members = "{}"}},
     .shown = "[a K=4.0]"},
    {"she may open any report",
     "K=4.0 Na=140",
     {{"K=4.0", .members = "{}"}},
     .shown = "[a K=4.0 Na=140]",
     .any_report = true},
    {"an older draft leads, and hides the value that it corrects",
     "K=4.0 Na=140",
     {{"K=5.0", .members = DRAFT}, {"Na=140", .members = "{'changed':2}"}},
     .shown = "[a K=5.0 Na=140@b]",
     .any_report = true},
    {"two drafts keep their rows, and neither has the cells of the published part",
     "K=4.0 Na=140 Cl=100",
     {{"Cl=100", .members = "{}"}, {"K=5.0", .members = DRAFT}, {"Na=128", .members = DRAFT}},
     .shown = "[b K=5.0 Cl=100@a][c Na=128 Cl=100@a]"},
    {"a draft that was never published is no part",
     "K=4.0",
     {{"K=4.0", .members = "{}"}, {"K=5.0", .members = "{'published':false,'issued':false}"}},
     .shown = "[a K=4.0][b K=5.0]"},
    {"nor is one that withdraws rows",
     "K=4.0 Na=140",
     {{"K=4.0 Na=140", .members = "{}"},
      {"K=4.0", .members = "{'published':false,'view':{'withdraws':true}}"}},
     .shown = "[a K=4.0 Na=140][b K=4.0]"},
    {"nor is one that the log does not hold yet",
     "K=4.0",
     {{"K=4.0", .members = "{'changed':2}"}, {"Na=140", "{}", .is_unlisted = true}},
     .shown = "[a K=4.0][b Na=140]"},
    {"another patient has the same value",
     "K=4.0",
     {{"K=4.0", .members = "{}"}, {"K=4.0", .members = "{'view':{'number':'N2'}}"}},
     .shown = "[a K=4.0][b K=4.0]"},
    {"the log has a restricted part",
     "K=4.0",
     {{"K=4.0", .members = "{'restricted':true}"}},
     .shown = "[a restricted K=4.0]"}};

static void
a_published_report_has_one_row(void **state)
{
    (void)state;
    FOR_ROWS (pages) {
        char shown[200];
        json_auto_t *entries = json_array();
        for (size_t i = 0; i < 3 && row->entries[i].results != NULL; i++) {
            json_t *entry = entry_from(row->entries[i].results,
                                       row->entries[i].is_unlisted ? NULL : row->log,
                                       row->entries[i].members);
            json_object_set_new(entry, "id", json_stringn(&"abc"[i], 1));
            json_array_append_new(entries, entry);
        }

        parts_gather(entries, row->any_report);
        describe(entries, shown, sizeof shown);
        assert_row_text(shown, row->shown);
    }
}

/* ---- corrections ---- */

#define HEADINGS "报告单号,身份证号,姓名,采样时间,项目名称,结果,单位\n"
#define ROW(name, result) "R1,110105194912310029," name ",2025-03-01 08:00," result "\n"
#define POTASSIUM ROW("林小禾", "钾,4.2,mmol/L")
#define SODIUM ROW("林小禾", "钠,140,mmol/L")

static json_t *
reviewed(const struct import_options *options, const char *file, const char *rows,
         const char *edits)
{
    json_t *entry = json_pack("{s:s*,s:s+,s:o}", "file", file, "rows", HEADINGS, rows, "edits",
                              quoted_json(edits));
    assert_int_equal(worklist_review(options, entry, NULL, NULL), STATUS_OK);
    return entry;
}

static void
an_upload_keeps_the_corrections_of_the_cells_that_it_repeats(void **state)
{
    static const struct {
        const char *situation, *file, *rows, *kept;
    } rows[] = {
        {"the same cells", "day.csv", POTASSIUM, "{'name':'林小荷','value 0':'3.0'}"},
        {"a moved row", "day.csv", SODIUM POTASSIUM, "{'name':'林小荷','value 1':'3.0'}"},
        {"a new value", "day.csv", ROW("林小禾", "钾,4.5,mmol/L"), "{'name':'林小荷'}"},
        {"a new unit", "day.csv", ROW("林小禾", "钾,4.2,mg/dL"), "{'name':'林小荷'}"},
        {"another test", "day.csv", ROW("林小禾", "葡萄糖,4.2,mmol/L"), "{'name':'林小荷'}"},
        {"a new name", "day.csv", ROW("林小河", "钾,4.2,mmol/L"), "{'value 0':'3.0'}"},
        {"a typed report", NULL, POTASSIUM, "{}"}};
    const struct import_options options = {
        .map = fixture_map(NULL), .institution = "h1", .today = IDENTIFIER_ANY_DAY};
    (void)state;
    FOR_ROWS (rows) {
        json_auto_t *old = reviewed(&options, "day.csv", POTASSIUM SODIUM,
                                    "{'name':'林小荷','value 0':'3.0'}"),
                    *entry = reviewed(&options, row->file, row->rows, "{}"),
                    *kept = quoted_json(row->kept);
        assert_row(parts_keep_edits(&options, entry, old), STATUS_OK);
        assert_row(json_equal(json_object_get(entry, "edits"), kept), true);
    }
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(parts_agree_in_everything_that_both_state),
        cmocka_unit_test(only_the_same_samples_replace_a_report),
        cmocka_unit_test(a_draft_reuses_the_number_of_its_patients_report),
        cmocka_unit_test(only_two_first_versions_share_a_number),
        cmocka_unit_test(a_table_keeps_the_samples_of_a_draft_unless_their_time_is_wrong),
        cmocka_unit_test(a_test_is_shared_whatever_its_value),
        cmocka_unit_test(an_entry_cedes_what_the_log_no_longer_holds),
        cmocka_unit_test(a_published_report_has_one_row),
        cmocka_unit_test(an_upload_keeps_the_corrections_of_the_cells_that_it_repeats)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
