/* Goal: a label of secrecy restricts its whole order, and an answer reopens only the reports
 * that nothing else restricts.
 * Method: each row tells a story to a real publisher, and lists the current results.  The
 * expectations are model-labelled, and follow "Columns of secrecy" in the manual. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "node/results/publish/labels.h"
#include "node/results/publish/numbers.h"
#include "proto/bigend.h"
#include "tests/publish/stories.h"
#include "tests/whole/rows.h"

/* A cell that restricts, the same cell as harmless, and the operator's confirmed answer. */
#define CELL " cell:lis/a/1"
#define HARMLESS " allow:lis/a/1"
#define ANSWER "; K=4 allow:lis/a/1 reopens"

static void
current(const char *given)
{
    (void)own_reset();
    story_tell(given);
    see_current();
}

static void
a_label_restricts_its_whole_order(void **)
{
    static const struct phrase_row rows[] = {
        {"it comes with a later test", "K=4; NA=140 label", "[140] [4]"},
        {"it came with an earlier one", "K=4 label; NA=140", "[4] [140]"},
        {"it comes with a correction", "K=4 NA=140; K=5 label", "[5] [140]"},
        {"it comes with a waiting test", "K=4; NA=140 label waits", "[4]"},
        {"it comes without results", "K=4; label waits", "[4-uncertain]"},
        {"it comes with a withdrawal", "K=4 NA=140; K=4 label void", "[140]"},
        {"no message has one", "K=4 NA=140; CL=99; K=5", "99 5 140"},
        {"another order follows", "K=4 title:a label; NA=140 title:b", "[4] 140"},
        {"another order came first", "K=4 title:a; NA=140 title:b label", "4 [140]"},
        {"it has no results", "K=4 title:a; title:b label waits", "4"},
        {"a test names another draw", "K=4; NA=140 drawn:2027-01-14T09:00:00+08:00 label",
         "4 [140]"},
        {"it outlasts an opt-out", "K=4; out; NA=140 label; in", "[140] [4]"},
        {"it names no cell", "K=4 bare-label; NA=140", "[4] [140]"},
        {"it comes with a replaced value", "K=4 undated; K=5 undated; K=4 undated early label",
         "[5?]"},
    };
    assert_phrases(rows, current);
}

static void
a_sensitive_test_explains_the_label_of_its_message(void **)
{
    static const struct phrase_row rows[] = {
        {"an earlier test stays open", "K=4; HIVAB=1 label", "4 [1]"},
        {"so does a later one", "HIVAB=1 label; K=4", "[1] 4"},
        {"the message has that test too", "K=4; K=4 HIVAB=1 label waits", "[4]"},
        {"it has it of another draw",
         "K=4; HIVAB=1 K=4 drawn:2027-01-14T09:00:00+08:00 label waits", "4"},
        {"it has no label", "K=4; K=4 HIVAB=1 waits", "4"},
        {"it corrects one of two", "K=4 NA=140; K=5 HIVAB=1 label", "[5] 140 [1]"},
    };
    assert_phrases(rows, current);
}

static void
an_answer_reopens_what_only_its_cell_has_restricted(void **)
{
    static const struct phrase_row rows[] = {
        {"the operator confirms it", "K=4" CELL ANSWER, "4"},
        {"she has not yet", "K=4" CELL "; K=4" HARMLESS, "[4]"},
        {"the row only waited", "K=4; K=4 waits" CELL "; K=4" HARMLESS, "4"},
        {"the whole column is harmless", "K=4" CELL "; K=4 allow:lis/a/- reopens", "4"},
        {"another cell is", "K=4" CELL "; K=4 allow:lis/a/2 reopens", "[4]"},
        {"another column is", "K=4" CELL "; K=4 allow:lis/b/1 reopens", "[4]"},
        {"another source's is", "K=4" CELL "; K=4 allow:his/a/1 reopens", "[4]"},
        {"the table had no source", "K=4 cell:-/a/1" ANSWER, "4"},
        {"two cells restrict", "K=4 cell:lis/a/1,lis/b/1" ANSWER, "[4]"},
        {"both are answered", "K=4 cell:lis/a/1,lis/b/1" ANSWER "; K=4 allow:lis/b/1 reopens",
         "4"},
        {"the order has two entries", "K=4; NA=140" CELL ANSWER, "140 4"},
        {"a later test has inherited it", "K=4" CELL "; NA=140" ANSWER, "4 140"},
        {"a correction has inherited it", "K=4 NA=140" CELL "; K=5" ANSWER, "5 140"},
        {"a mark has inherited it", "K=4" CELL "; K=5 waits" ANSWER, "4-changed"},
        {"the report was withdrawn", "K=4" CELL "; K=4 void" ANSWER, ""},
        {"it is open", "K=4; NA=140 id:R2" CELL ANSWER, "4 [140]"},
        {"the entry is not the log's first", "CL=99 id:R2; K=4 NA=140" CELL "; K=5" ANSWER,
         "99 5 140"},
        {"a sensitive test stands beside it", "K=4" CELL "; HIVAB=1" ANSWER, "[1] 4"},
        {"it is corrected beside that test", "K=4" CELL "; HIVAB=1; K=5" ANSWER, "[1] 5"},
        {"that test comes with another's correction",
         "K=4 NA=140" CELL "; K=5 HIVAB=1 label" ANSWER, "[5] [1] 140"},
        {"an open result is corrected meanwhile",
         "K=4; NA=140; K=4 HIVAB=1 waits" CELL "; NA=141" ANSWER, "4 141"},
        {"its specimen is corrected",
         "K=4 specimen:血清" CELL "; K=5 specimen:血浆 corrected" ANSWER, "5"},
        {"it is reissued after a withdrawal", "K=4" CELL "; K=4 void; K=5" CELL ANSWER, "5"},
        {"the rest of a restricted entry is labelled",
         "CL=99 id:R2; K=4 NA=140" CELL "; K=5" CELL ANSWER, "99 5 140"},
        {"only its reissue has the cell", "K=4; K=4 void; K=5" CELL ANSWER, "5"},
    };
    assert_phrases(rows, current);
}

static void
any_other_reason_outlasts_the_answer(void **)
{
    static const struct phrase_row rows[] = {
        {"a label beside the cell", "K=4 label" CELL ANSWER, "[4]"},
        {"a label of unknown origin", "K=4 bare-label" ANSWER, "[4]"},
        {"an earlier label", "K=4 label; K=5" CELL ANSWER, "[5]"},
        {"a later label", "K=4" CELL "; K=4 label waits" ANSWER, "[4]"},
        {"a later test's label", "K=4" CELL "; NA=140 label" ANSWER, "[4] [140]"},
        {"the answered row has a label", "K=4" CELL ANSWER " label", "[4]"},
        {"a sensitive test", "K=4 HIVAB=1" CELL ANSWER, "[4] [1]"},
        {"one that only waits", "K=4; K=4 HIVAB=1 waits" CELL ANSWER, "4"},
        {"an opt-out", "K=4" CELL "; out" ANSWER, "[4]"},
        {"that opt-out ends", "K=4" CELL "; out" ANSWER "; in", "4"},
        {"an earlier test's label", "K=4 label; NA=140" CELL ANSWER, "[4] [140]"},
        {"it comes again with a sensitive test", "K=4" CELL "; K=4 HIVAB=1" ANSWER, "[4] [1]"},
        {"a correction precedes the opt-in", "K=4" CELL "; out" ANSWER "; K=5; in", "5"},
        {"a sensitive test does", "K=4" CELL "; out" ANSWER "; K=5 HIVAB=1; in", "[5] [1]"},
        {"its test becomes sensitive", "K=4" CELL "; K=4 mapped-sensitive" ANSWER, "[4]"},
        {"so does its correction",
         "K=4 specimen:血清" CELL "; K=5 specimen:血浆 corrected mapped-sensitive" ANSWER,
         "[5]"},
        {"a reissue inherits a label", "K=4 label; K=4 void; K=5" CELL ANSWER, "[5]"},
        {"a new report inherits nothing",
         "K=4" CELL "; K=5 id:R2 9h cell:lis/b/1; K=5 id:R2 9h allow:lis/b/1 reopens", "[4] 5"},
    };
    assert_phrases(rows, current);
}

/* The story's last step is not told, but predicted. */
static void
predicted(const char *given)
{
    char *story = phrase_copy(given), *last = strrchr(story, ';');
    *last++ = '\0';
    struct publisher *publisher = own_reset();
    story_tell(story);

    const struct publish_message message = story_message(last, 30);
    struct label_effect effect = {0};
    publisher_forget(publisher);
    OK(labels_predict(publisher, &message, &effect));
    SEE("%s%s%s", effect.is_published ? "published" : "new",
        effect.restricts ? ", restricts" : "", effect.reopens ? ", reopens" : "");
}

static void
an_answer_is_counted_before_it_is_obeyed(void **)
{
    static const struct phrase_row rows[] = {
        {"nothing changes", "K=4; K=4" HARMLESS, "published"},
        {"an open report", "K=4; K=4" CELL, "published, restricts"},
        {"a row without a card", "K=4; K=4 cardless" CELL, "published, restricts"},
        {"another patient's row", "K=4; K=4 other-card" CELL, "new"},
        {"a withdrawn report", "K=4; K=4 void; K=4" CELL, "new"},
        {"a restricted report", "K=4 label; K=4" CELL, "published"},
        {"only the cell restricts it", "K=4" CELL "; K=4" HARMLESS, "published, reopens"},
        {"a label does too", "K=4 label" CELL "; K=4" HARMLESS, "published"},
        {"it needs no confirmation", "K=4; K=4 waits" CELL "; K=4" HARMLESS, "published"},
        {"one of two cells needs it",
         "K=4" CELL "; K=4 waits cell:lis/b/1; K=4 allow:lis/a/1,lis/b/1",
         "published, reopens"},
        {"it was answered before", "K=4" CELL "; out" ANSWER "; K=4" HARMLESS, "published"},
        {"only an opt-out restricts it",
         "K=4" CELL "; out; K=4 id:R2 9h; K=4 id:R2 9h" HARMLESS, "published"},
    };
    assert_phrases(rows, predicted);
}

/* Return a phrase that lists the cells of `count` columns after `word`. */
static char *
many_cells(const char *word, int count, bool are_equal)
{
    char phrase[PHRASE_CHARS] = "";
    for (int i = 0; i < count; i++) {
        (void)snprintf(strchr(phrase, '\0'), 40, "%slis/%d/1", i == 0 ? word : ",",
                       are_equal ? 0 : i);
    }
    return phrase_copy(phrase);
}

static void
a_cell_that_finds_no_room_is_never_lifted(void **)
{
    static const struct {
        const char *situation;
        int count;
        bool are_equal;
        const char *current;
    } rows[] = {
        {"the ledger has room for all", CAUSES_MAX, false, "4"},
        {"it lacks room for one", CAUSES_MAX + 1, false, "[4]"},
        {"so does the message", SECRECY_CELLS_MAX + 1, false, "[4]"},
        {"many rows have one cell", SECRECY_CELLS_MAX + 1, true, "4"},
    };
    FOR_ROWS (rows) {
        char story[PHRASE_CHARS];
        phrase_begin();
        (void)snprintf(story, sizeof story, "K=4 %s; K=4 %s; K=4 reopens %s",
                       many_cells("cell:", row->count, row->are_equal),
                       many_cells("cell:", row->count, row->are_equal),
                       many_cells("allow:", row->count, row->are_equal));
        current(story);
        assert_true(phrase_end(row->situation, row->current));
    }
}

static void
a_report_is_reopened_once_and_keeps_its_patient_numbers(void **)
{
    static const char *const numbers[] = {"MZ001"};
    struct publisher *publisher = own_reset();
    phrase_begin();
    struct publish_message message = story_message(phrase_copy("K=4" CELL), 1);
    message.numbers = numbers;
    message.number_count = 1;
    (void)own_send(message);

    story_tell(ANSWER);
    assert_int_equal(publisher->next, 2);
    assert_int_equal(own_row(1).numbers[0], numbers_own(&own.context, numbers[0]));
    struct causes causes;
    OK(causes_get(publisher, 1, &causes));
    assert_memory_equal(&causes, &causes_unknown, sizeof causes);

    story_tell("NA=140 id:R2" CELL "; out; NA=140 id:R2 reopens" HARMLESS);
    const uint64_t size = publisher->next;
    story_tell("NA=140 id:R2 reopens" HARMLESS);
    assert_int_equal(publisher->next, size);
    assert_true(phrase_end("the story", ""));
}

static void
a_sensitive_test_is_no_label(void **)
{
    (void)own_reset();
    phrase_begin();
    story_tell("HIVAB=1");
    assert_true(own_row(0).held);
    assert_false(story_current(0)->held);
    assert_null(secrecy_encode(&(struct secrecy){.is_explained = true}));
    assert_true(phrase_end("the story", ""));
}

static void
a_damaged_row_is_an_unknown_cause(void **)
{
    static const uint8_t bytes[(CAUSES_MAX + 1) * sizeof(struct cause)];
    static const size_t sizes[] = {1, sizeof bytes};
    struct publisher *publisher = own_reset();
    uint8_t first_leaf[12] = {0};
    put_be32(first_leaf, own.log);
    for (size_t i = 0; i < sizeof sizes / sizeof *sizes; i++) {
        struct causes causes[2]; /* The second would take what overflows. */
        OK(store_kv_put(own.txn, SPACE_CAUSES, text(FIXTURE_NETWORK),
                        (struct view){first_leaf, sizeof first_leaf},
                        (struct view){bytes, sizes[i]}));
        OK(causes_get(publisher, 0, causes));
        assert_memory_equal(causes, &causes_unknown, sizeof *causes);
    }
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_label_restricts_its_whole_order),
        cmocka_unit_test(a_sensitive_test_explains_the_label_of_its_message),
        cmocka_unit_test(an_answer_reopens_what_only_its_cell_has_restricted),
        cmocka_unit_test(any_other_reason_outlasts_the_answer),
        cmocka_unit_test(an_answer_is_counted_before_it_is_obeyed),
        cmocka_unit_test(a_cell_that_finds_no_room_is_never_lifted),
        cmocka_unit_test(a_report_is_reopened_once_and_keeps_its_patient_numbers),
        cmocka_unit_test(a_sensitive_test_is_no_label),
        cmocka_unit_test(a_damaged_row_is_an_unknown_cause),
    };
    return cmocka_run_group_tests(tests, NULL, own_close);
}
