/* Goal: what a waiting version says against a published result counts at once, and reaches no
 * other patient's report.
 * Method: each row tells a story to a real publisher.  The expectations are model-labelled, and
 * follow "What other hospitals see" in the manual's page on the quarantine. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "node/results/publish/critical.h"
#include "node/results/publish/pending.h"
#include "node/results/publish/whose.h"
#include "tests/publish/stories.h"

/* Observe what the last message has caused, and then the current results. */
static void
marks(const char *given)
{
    const struct publisher *publisher = own_reset();
    story_tell(given);

    const char *effect = publisher->step_count == 0 ? "nothing:" : "entry:";
    for (size_t i = 0; i < publisher->step_count; i++) {
        const struct plan_step *step = &publisher->steps[i].plan;
        if (step->awaits_critical) {
            effect = "telephone:";
        } else if (step->doubts && !step->confirms) {
            effect = "notice:";
        }

        /* A notice about an open entry says that no published value has changed. */
        if (step->doubts) {
            assert_int_equal(step->changed_bytes, !step->confirms && !step->held);
        }
    }
    see_word(effect);
    see_current();
}

static void
another_value_causes_a_notice_and_a_critical_one_a_call(void **)
{
    static const struct phrase_row rows[] = {
        {"the same value", "K=4; K=4 waits", "nothing: 4"},
        {"another value", "K=4; K=5 waits", "notice: 4-changed"},
        {"a critical one", "K=4.1; K=6.9 waits", "telephone: 4.1-critical"},
        {"the published one is critical", "K=6.9; K=4.1 waits", "telephone: 6.9-changed"},
        {"a critical one stays", "K=6.9 NA=140; K=6.9 NA=141 waits",
         "notice: 6.9? 140-changed"},
        {"it omits a result", "K=4 NA=140; K=5 waits", "notice: 4-changed 140"},
        {"a new flag", "K=6.9; K=6.9 flag:H waits", "entry: 6.9?"},
        {"a draft", "K=4; K=6.9 waits draft", "entry: 4-uncertain"},
        {"a restricted report", "K=4 label; K=5 waits", "notice: [4-changed]"},
        {"a label", "K=4; K=4 label waits", "entry: [4]"},
        {"the version is published", "K=4; K=5 waits; K=5 2m", "entry: 5"},
    };
    assert_phrases(rows, marks);
}

static void
only_a_graver_objection_is_told_again(void **)
{
    static const struct phrase_row rows[] = {
        {"the same again", "K=4; K=5 waits; K=5 waits", "nothing: 4-changed"},
        {"a critical one again", "K=4; K=6.9 waits; K=6.9 waits", "nothing: 4-critical"},
        {"a doubt again", "K=4; K=4 unexplained; K=4 unexplained", "nothing: 4?"},
        {"a value follows a doubt", "K=4; K=4 unexplained; K=5 waits", "notice: 4-changed"},
        {"it becomes critical", "K=4; K=5 waits; K=6.9 waits", "telephone: 4-critical"},
        {"it becomes milder", "K=4; K=6.9 waits; K=5 waits", "nothing: 4-critical"},
        {"a doubt about another test", "K=4 NA=140; K=6.9 waits; K=6.9 NA=140 waits",
         "entry: 4-critical 140?"},
        {"a label again", "K=4 label; K=4 label waits", "nothing: [4]"},
    };
    assert_phrases(rows, marks);
}

static void
an_older_version_marks_nothing_but_its_label_counts(void **)
{
    static const struct phrase_row rows[] = {
        {"it is older", "K=4 5m; K=5 waits 2m", "nothing: 4"},
        {"it has a label", "K=4 5m; K=5 waits label 2m", "entry: [4]"},
        {"a database still holds it", "K=4 5m; K=5 waits polled 2m", "notice: 4-changed"},
        {"it is as old", "K=4; K=5 waits 1m", "notice: 4-changed"},
        {"it is as old, and tried again", "K=4; K=5 waits retried 1m", "nothing: 4"},
        {"it is newer, and tried again", "K=4; K=5 waits retried", "notice: 4-changed"},
    };
    assert_phrases(rows, marks);
}

static void
a_mark_is_dated_just_before_its_version(void **)
{
    static const struct {
        const char *story;
        int64_t doubted_s;
    } rows[] = {
        {"K=4; K=5 waits", STORY_BEGIN_S + 119},
        {"K=4; K=5 waits only-reported", STORY_BEGIN_S + 119},
        {"K=4; K=5 waits polled", FIXTURE_NOW - 1},
        {"K=4; K=5 waits sent-tomorrow", FIXTURE_NOW - 1},
        {"K=4; K=5 waits undated", 0},
        {"K=4; K=4 waits label", 0},
        {"K=4; K=5 waits 30s", STORY_BEGIN_S + 149},
        {"K=4; K=5 waits only-reported reported-tomorrow", 0},
    };
    for (size_t i = 0; i < sizeof rows / sizeof *rows; i++) {
        const struct publisher *publisher = own_reset();
        phrase_begin();
        story_tell(rows[i].story);
        assert_int_equal(publisher->step_count, 1);
        assert_int_equal(publisher->steps[0].plan.doubted_s, rows[i].doubted_s);
        assert_true(phrase_end(rows[i].story, ""));
    }
}

static void
a_version_for_another_patient_says_that_the_report_may_be_hers(void **)
{
    static const struct phrase_row rows[] = {
        {"the same values", "K=4 NA=140; K=4 waits other-card other-name",
         "notice: 4-misfiled 140-misfiled"},
        {"a critical value", "K=6.9; K=6.9 waits other-card", "telephone: 6.9-misfiled"},
        {"a draft", "K=4; K=4 waits draft other-card", "entry: 4-uncertain"},
        {"a correction", "K=4; K=5 corrected waits other-card", "notice: 4-misfiled"},
        {"one of another test", "K=4; NA=140 corrected waits other-card", "nothing: 4"},
        {"other values", "K=4; K=5 waits other-card other-name", "nothing: 4"},
        {"only the name differs", "K=4; K=4 waits cardless other-name", "notice: 4-misfiled"},
        {"a daily number and one name", "K=4 id:12; K=4 id:12 waits other-card",
         "notice: 4-misfiled"},
        {"a daily number and two names", "K=4 id:12; K=4 id:12 waits other-card other-name",
         "nothing: 4"},
        {"a daily number and no name", "K=4 id:12; K=4 id:12 waits other-card nameless",
         "nothing: 4"},
        {"a corrected daily number",
         "K=4 id:12; K=5 id:12 corrected waits other-card other-name", "notice: 4-misfiled"},
        {"that correction has no card",
         "K=4 id:12; K=4 id:12 corrected waits cardless other-name", "notice: 4-misfiled"},
        {"it has another time", "K=4 id:12; K=4 id:12 7h corrected waits other-card other-name",
         "notice: 4-misfiled"},
        {"it has another time and no name", "K=4; K=4 7h corrected waits cardless nameless",
         "notice: 4-misfiled"},
        {"it has another time and value", "K=4; K=5 7h corrected waits other-card",
         "nothing: 4"},
        {"it has another day", "K=4; K=4 2d corrected waits other-card", "notice: 4-misfiled"},
        {"a stranger has another time", "K=4; K=4 7h waits other-card", "nothing: 4"},
        {"the report was withdrawn", "K=4; K=4 void; K=4 waits other-card", "nothing:"},
        {"she has a report of that number", "K=4; K=5 other-card; K=4 waits other-card",
         "notice: 4 5-changed"},
        {"another program names her card too",
         "K=4 local:1; kalium=4 local:1 unit:mmol/L waits program:HIS", "nothing: 4"},
    };
    assert_phrases(rows, marks);
}

static void
a_version_without_the_card_needs_more_than_a_daily_number(void **)
{
    static const struct phrase_row rows[] = {
        {"a long number", "K=4; K=5 waits cardless nameless", "notice: 4-changed"},
        {"no patient at all", "K=4; K=5 waits no-patient", "notice: 4-changed"},
        {"the report has no name", "K=4 nameless; K=5 waits cardless", "notice: 4-changed"},
        {"another kind of document", "K=4; K=5 waits passport", "notice: 4-changed"},
        {"another program", "K=4; K=5 waits cardless program:HIS", "notice: 4-changed"},
        {"a daily number and her name", "K=4 id:12; K=5 id:12 waits cardless",
         "notice: 4-changed"},
        {"a daily number alone", "K=4 id:12; K=5 id:12 waits cardless nameless", "nothing: 4"},
        {"a daily number, corrected", "K=4 id:12; K=5 id:12 corrected waits cardless nameless",
         "notice: 4-changed"},
        {"another program's daily number", "K=4 id:12; K=5 id:12 waits cardless program:HIS",
         "nothing: 4"},
    };
    assert_phrases(rows, marks);
}

static void
the_sentence_is_the_last_line_of_the_senders_note(void **)
{
    phrase_begin();
    Hr__Item *item = phrase_report("K=4 note:溶血")->items[0];
    assert_true(text_is(awaiting_cut(item->note), "溶血"));
    awaiting_set(phrase_memory, item, AWAITING_VALUE);
    awaiting_set(phrase_memory, item, AWAITING_CRITICAL);
    assert_string_equal(item->note, "溶血\n更正待发布：新结果可能危急，请立即联系出具机构");
    assert_true(text_is(awaiting_cut("溶血，更正待发布：明日"), "溶血，更正待发布：明日"));
    assert_int_equal(awaiting_cut(strchr(item->note, '\n') + 1).count, 0);

    /* A sender may quote the sentence. */
    item->being_corrected = false;
    assert_int_equal(awaiting_of(item), AWAITING_NOTHING);
    assert_true(phrase_end("the note", ""));
}

static void
only_a_report_that_is_too_large_loses_its_results(void **)
{
    phrase_begin();
    Hr__Report *report = phrase_report("K=4");
    assert_int_equal(pending_fitting(report).n_items, 1);

    report->findings =
        memset(report_alloc(phrase_memory, REPORT_BYTES_MAX + 1), 'x', REPORT_BYTES_MAX);
    const Hr__Report fitting = pending_fitting(report);
    assert_int_equal(fitting.n_items, 0);
    assert_string_equal(fitting.findings, "");
    assert_true(phrase_end("the report", ""));
}

/* Observe the operator's tasks to telephone.  Others have seen each message before the next. */
static void
calls(const char *given)
{
    (void)own_reset();
    int minute = 0;
    FOR_PARTS (step, given, ";") {
        story_step(step, ++minute);
        own_reread();
    }

    struct critical_correction call = {0};
    while (critical_next(own.txn, FIXTURE_NETWORK, &call) == STATUS_OK) {
        see_word(call.is_awaited ? "awaited" : "published");
    }
}

static void
the_task_to_telephone_lasts_while_its_version_waits(void **)
{
    static const struct phrase_row rows[] = {
        {"a harmless value waits", "K=4.1; K=4.9 waits", ""},
        {"a critical one", "K=4.1; K=6.9 waits", "awaited"},
        {"a label follows", "K=4.1; K=6.9 waits; K=4.1 label waits", "awaited"},
        {"the version is published", "K=4.1; K=6.9 waits; K=6.9 2m", "published"},
        {"a harmless one replaces it", "K=4.1; K=6.9 waits; K=4.9", ""},
        {"a harmless result is misfiled", "K=4.1; K=4.1 waits other-card", ""},
    };
    assert_phrases(rows, calls);
}

static void
a_text_without_results_is_not_critical(void **)
{
    const struct publisher *publisher = own_reset();
    phrase_begin();
    Hr__Report *report = phrase_report("CT.HEAD.PLAIN imaging impression:危急值：急性脑出血");
    assert_true(critical_is_in(publisher, report));
    report->n_items = 0;
    assert_false(critical_is_in(publisher, report));
    assert_true(phrase_end("the report", ""));
}

/* The first message is published.  Observe how many entries the second may concern. */
static void
entries_of_number(const char *given)
{
    char *rest, *published = strtok_r(phrase_copy(given), ";", &rest);
    struct publisher *publisher = own_reset();
    story_step(published, 1);

    struct rows rows = {0};
    const struct publish_message message = story_message(rest, 2);
    OK(whose_rows(publisher, &message, &rows));
    SEE("%zu", rows.count);
}

static void
a_row_without_any_time_finds_the_recent_reports_of_its_number(void **)
{
    static const struct phrase_row rows[] = {
        {"a withdrawal with a long number", "K=4; K=4 void undated time:", "1"},
        {"one with a daily number", "K=4 id:12; K=4 id:12 void undated time:", "0"},
        {"that one waits", "K=4 id:12; K=4 id:12 void waits undated time:", "1"},
        {"a value with a daily number", "K=4 id:12; K=5 id:12 undated time:", "1"},
    };
    assert_phrases(rows, entries_of_number);
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(another_value_causes_a_notice_and_a_critical_one_a_call),
        cmocka_unit_test(only_a_graver_objection_is_told_again),
        cmocka_unit_test(an_older_version_marks_nothing_but_its_label_counts),
        cmocka_unit_test(a_mark_is_dated_just_before_its_version),
        cmocka_unit_test(a_version_for_another_patient_says_that_the_report_may_be_hers),
        cmocka_unit_test(a_version_without_the_card_needs_more_than_a_daily_number),
        cmocka_unit_test(the_sentence_is_the_last_line_of_the_senders_note),
        cmocka_unit_test(only_a_report_that_is_too_large_loses_its_results),
        cmocka_unit_test(the_task_to_telephone_lasts_while_its_version_waits),
        cmocka_unit_test(a_text_without_results_is_not_critical),
        cmocka_unit_test(a_row_without_any_time_finds_the_recent_reports_of_its_number),
    };
    return cmocka_run_group_tests(tests, NULL, own_close);
}
