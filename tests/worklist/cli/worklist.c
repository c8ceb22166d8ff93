/* Goal: an outdated form changes no entry, a withdrawal takes only its report's drafts, and a
 * Publish that is cut short is not forgotten.
 * Method: tables of requests.  The test answers for the daemon, and notes what is stored.  The
 * expectations are model-labelled. */
#include "tests/import/fixture.h"

#include <time.h>

#include "node/core/commands/caller.h"
#include "node/results/worklist/logged.h"
#include "node/results/worklist/review.h"
#include "node/results/worklist/services.h"
#include "proto/json/json_set.h"
#include "tests/whole/bare_home.h"
#include "tests/whole/quoted_json.h"
#include "tests/whole/rows.h"

static struct {
    json_t *entries;
    bool finds_nothing; /* A withdrawal matches no published result. */
    bool dies;          /* The node dies during the call that publishes. */
    json_t *stored;     /* maps an ID to what became of its entry */
} owner;

static void
note_stored(const json_t *entry)
{
    static const char *const fates[] = {"deleted", "discarded", "withdrawn", "attempted"};
    json_set_text(owner.stored, json_text(entry, "id"), "saved");
    for (size_t i = 0; i < sizeof fates / sizeof *fates; i++) {
        const json_t *member = json_object_get(entry, fates[i]);
        if (member != NULL && !json_is_false(member)) {
            json_set_text(owner.stored, json_text(entry, "id"), fates[i]);
            return;
        }
    }
}

/* The linker sends each call of caller_run here. */
int answer_call(struct caller *caller, const struct call *call,
                struct call_sink *sink) __asm__("__wrap_caller_run");

int
answer_call(struct caller *caller, const struct call *call, struct call_sink *sink)
{
    (void)caller;
    if (strcmp(call->command, "worklist") == 0) {
        JSON_EACH (entry, owner.entries) {
            char *line = json_dumps(entry, JSON_COMPACT);
            sink->data(sink->ctx, text_view(line));
            free(line);
        }
    } else if (strcmp(call->command, "worklist-put") == 0) {
        JSON_EACH (entry, json_object_get(call->args, "entries")) {
            note_stored(entry);
        }
    } else if (strcmp(call->command, "publish") == 0 && owner.dies) {
        return CLI_TROUBLE;
    } else if (strcmp(call->command, "publish") == 0) {
        for (size_t i = 0; i < call->blob_count; i++) {
            sink->data(sink->ctx,
                       text_view(owner.finds_nothing
                                     ? "{\"outcome\":\"waits\",\"reason\":\"\"}"
                                     : "{\"outcome\":\"withdrawn\",\"reason\":\"\"}"));
        }
    }
    return CLI_YES;
}

/* Let the owner hold an entry with one result, and return it. */
static json_t *
hold(const char *id, const char *report, const char *result, const char *members)
{
    const struct import_options options = {.map = fixture_map(NULL),
                                           .institution = "h1",
                                           .offset_min = 480,
                                           .today = IDENTIFIER_ANY_DAY};
    json_t *entry =
        json_pack("{s:s,s:I,s:{},s:o}", "id", id, "changed", (json_int_t)time(NULL) * 1000,
                  "edits", "rows",
                  json_sprintf("报告单号,身份证号,姓名,采样时间,项目名称,结果,单位\n"
                               "%s,110105194912310029,林小禾,2025-03-01 08:00,%s,mmol/L\n",
                               report, result));
    assert_int_equal(worklist_review(&options, quoted_update(entry, members), NULL, NULL),
                     STATUS_OK);
    logged_follow(entry);
    json_array_append_new(owner.entries, entry);
    return entry;
}

enum { SAID_CHARS = 600 };

static int
act(json_t *request, char said[SAID_CHARS])
{
    struct cli cli = {.home = bare_home, .bare = true};
    memset(said, 0, SAID_CHARS);
    cli.out = cli.err = fmemopen(said, SAID_CHARS, "w");
    json_object_clear(owner.stored);
    const int code = worklist_act(&cli, request);
    assert_int_equal(fclose(cli.err), 0);
    json_array_clear(owner.entries);
    return code;
}

static bool
has_stored(const char *quoted)
{
    json_auto_t *expected = quoted_json(quoted);
    return json_equal(owner.stored, expected);
}

#define TYPES(value)                                                                           \
    "'edits':{'a':{'value 0':'" value "'}},'typed':{'a':{'value 0':'" value "'}}"

/* The form has the revision of entry a, which holds 5.9, and showed 4.0.  Entry b is another
 * report. */
static const struct {
    const char *situation, *request, *members;
    int code;
    const char *stored;
    bool names_value, is_current;
} forms[] = {
    {"a current form", "{" TYPES("4.4") "}", "{}", CLI_YES, "{'a':'saved'}",
     .is_current = true},
    {"another value", "{" TYPES("4.4") "}", "{}", CLI_NO, "{}", .names_value = true},
    {"a restricted report", "{" TYPES("4.4") "}", "{'restricted':true}", CLI_NO,
     .stored = "{}"},
    {"a report that is gone", "{" TYPES("4.4") "}", "{'id':'c'}", CLI_NO, .stored = "{}"},
    {"a second click after typing", "{'save':'a'," TYPES("5.9") "}", "{}", CLI_YES,
     .stored = "{}"},
    {"an untouched box", "{'edits':{'a':{'value 0':'4.0'}}}", "{}", CLI_YES, .stored = "{}"},
    {"confirming an unseen value", "{'save':'a'}", "{}", CLI_NO, "{}", .names_value = true},
    {"a second click after confirming", "{'save':'a'}", "{'confirmed':true}", CLI_YES,
     .stored = "{}"},
    {"confirming another report", "{'save':'b'}", "{}", CLI_YES, .stored = "{'b':'saved'}"},
    {"deleting", "{'remove':'a'}", "{}", CLI_NO, "{}", .names_value = true},
    {"another patient's report", "{'misfiled':'a'}", "{'issued':true}", CLI_NO, "{}",
     .names_value = true}};

static void
an_outdated_form_leaves_its_entry_alone(void **state)
{
    (void)state;
    FOR_ROWS (forms) {
        char said[SAID_CHARS];
        const json_t *entry = hold("a", "R1", "钾,5.9", row->members);
        (void)hold("b", "R2", "钾,3.9", "{}");
        json_auto_t *request =
            quoted_update(quoted_json("{'seen':{'a':{'钾':'4.0'}}}"), row->request);
        json_set_text(json_object_in(request, "revision"), "a",
                      row->is_current ? json_text(entry, "revision") : "1.0");

        assert_row(act(request, said), row->code);
        assert_row(has_stored(row->stored), true);
        assert_row(strstr(said, "Somebody else has changed") != NULL, row->code == CLI_NO);
        assert_row(strstr(said, "钾") != NULL, row->names_value);
        assert_row(strstr(said, "was \"4.0\", and is now \"5.9\"") != NULL, row->names_value);
    }
}

static void
a_withdrawal_deletes_only_the_corrections_of_its_report(void **state)
{
    char said[SAID_CHARS];
    json_auto_t *request = quoted_json("{'remove':'chosen'}");
    (void)state;
    (void)hold("correction", "R1", "钠,128", "{'issued':true}");
    (void)hold("chosen", "R1", "钾,5.9", "{'issued':true}");
    (void)hold("published part", "R1", "氯,100", "{'issued':true,'published':true}");
    (void)hold("new upload", "R1", "钙,2.3", "{}");
    (void)hold("successor", "R1", "钾,4.9", "{}");
    (void)hold("other report", "R2", "钠,131", "{'issued':true}");

    assert_int_equal(act(request, said), CLI_YES);
    assert_true(has_stored("{'chosen':'withdrawn','correction':'deleted'}"));
}

static void
a_withdrawn_examination_leaves_the_correction_of_another(void **)
{
    char said[SAID_CHARS];
    json_auto_t *request = quoted_json("{'remove':'chosen'}");
    (void)hold("correction", "R1", "胸部CT平扫,正常", "{'issued':true}");
    quoted_update(hold("chosen", "R1", "心电图,正常", "{'issued':true}"),
                  "{'view':{'is_examination':true}}");

    assert_int_equal(act(request, said), CLI_YES);
    assert_true(has_stored("{'chosen':'withdrawn'}"));
}

#define OF(number, identifier) "{'view':{'number':'" number "','identifier':'" identifier "'}}"

static void
a_wrong_patient_keeps_no_draft_of_the_report(void **state)
{
    char said[SAID_CHARS];
    json_auto_t *request = quoted_json("{'misfiled':'chosen'}");
    (void)state;
    quoted_update(hold("chosen", "R1", "钾,5.9", "{'issued':true}"), OF("N1", "B1"));
    quoted_update(hold("same card", "R1", "钾,4.9", "{}"), OF("N1", "N1"));
    quoted_update(hold("same own number", "R1", "钾,4.9", "{}"), OF("", "B1"));
    quoted_update(hold("right patient", "R1", "钾,5.9", "{}"), OF("N2", "B2"));
    quoted_update(hold("other report", "R2", "钾,4.9", "{}"), OF("N1", "B1"));

    assert_int_equal(act(request, said), CLI_YES);
    assert_true(
        has_stored("{'chosen':'withdrawn','same card':'deleted','same own number':'deleted'}"));
}

static void
a_report_that_still_stands_is_not_called_withdrawn(void **state)
{
    static const struct {
        const char *situation, *members, *stored;
    } rows[] = {
        {"the log holds it", "{'issued':true}", "{'a':'saved'}"},
        {"another route has withdrawn it", "{'issued':true,'gone':true}", "{'a':'withdrawn'}"},
        {"a restore has lost it", "{'issued':true,'missing':true}", "{'a':'withdrawn'}"}};
    (void)state;
    owner.finds_nothing = true;
    FOR_ROWS (rows) {
        char said[SAID_CHARS];
        json_auto_t *request = quoted_json("{'remove':'a'}");
        (void)hold("a", "R1", "钾,5.9", row->members);
        assert_row(act(request, said), CLI_YES);
        assert_row(has_stored(row->stored), true);
    }
    owner.finds_nothing = false;
}

static void
the_attempt_is_stored_before_a_report_is_sent(void **)
{
    char said[SAID_CHARS];
    json_auto_t *request = quoted_json("{'publish':9000000000000}");
    (void)hold("a", "R1", "钾,4.4", "{'edits':{'resident_card':'110105195001010020'}}");
    owner.dies = true;
    const int code = act(request, said);
    owner.dies = false;
    assert_int_equal(code, CLI_TROUBLE);
    assert_true(has_stored("{'a':'attempted'}"));
}

static void
deleting_withdraws_only_what_an_attempt_has_published(void **)
{
    static const struct {
        const char *situation, *members, *stored;
    } rows[] = {
        {"it has arrived", "{'attempted':0,'versions':1}", "{'a':'withdrawn'}"},
        {"it has not", "{'attempted':0,'versions':0}", "{'a':'discarded'}"},
        {"another route was first", "{'attempted':1,'versions':1}", "{'a':'discarded'}"},
        {"it was never sent", "{'versions':1}", "{'a':'discarded'}"}};
    FOR_ROWS (rows) {
        char said[SAID_CHARS];
        json_auto_t *request = quoted_json("{'remove':'a'}");
        (void)hold("a", "R1", "钾,4.4", row->members);
        assert_row(act(request, said), CLI_YES);
        assert_row(has_stored(row->stored), true);
    }
}

#define TABLE(test, specimen, conclusion)                                                      \
    "报告单号,身份证号,姓名,采样时间,项目名称,标本类型,检查结论\n"                             \
    "R1,110105194912310029,林小禾,2025-03-01 08:00," test "," specimen "," conclusion "\n"

static void
an_earlier_release_leaves_enough_to_judge_a_correction(void **state)
{
    static const struct {
        const char *situation, *test, *published, *uploaded;
        bool replaces;
    } rows[] = {{"another conclusion", "心电图", TABLE("心电图", "", "正常"),
                 TABLE("心电图", "", "心房颤动"), true},
                {"another specimen", "钾", TABLE("钾", "血清", "正常"),
                 TABLE("钾", "尿液", "正常"), false}};
    (void)state;
    FOR_ROWS (rows) {
        struct cli cli = {.home = bare_home, .bare = true, .out = stdout, .err = stderr};
        json_t *entry = hold("a", "R1", "钾,4.0", "{'issued':true,'published':true}"),
               *view = json_object_get(entry, "view");
        json_set_text(entry, "rows", row->published);
        json_set_flag(entry, "lacks_head", true);
        json_object_set_new(view, "results", json_pack("[{s:s}]", "name", row->test));
        json_object_del(view, "is_examination");
        json_object_del(view, "specimen");

        json_object_clear(owner.stored);
        assert_row(worklist_add(&cli, "day.csv", text_view(row->uploaded), &(int64_t){0}),
                   CLI_YES);
        assert_row(json_object_size(owner.stored), row->replaces ? 1 : 2);
        assert_row(json_says(owner.stored, "a", "saved"), true);
        json_array_clear(owner.entries);
    }
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(an_outdated_form_leaves_its_entry_alone),
        cmocka_unit_test(a_withdrawn_examination_leaves_the_correction_of_another),
        cmocka_unit_test(the_attempt_is_stored_before_a_report_is_sent),
        cmocka_unit_test(deleting_withdraws_only_what_an_attempt_has_published),
        cmocka_unit_test(a_wrong_patient_keeps_no_draft_of_the_report),
        cmocka_unit_test(a_report_that_still_stands_is_not_called_withdrawn),
        cmocka_unit_test(an_earlier_release_leaves_enough_to_judge_a_correction),
        cmocka_unit_test(a_withdrawal_deletes_only_the_corrections_of_its_report)};
    json_auto_t *entries = json_array(), *stored = json_object();
    owner.entries = entries;
    owner.stored = stored;
    return cmocka_run_group_tests(tests, bare_home_make, bare_home_remove);
}
