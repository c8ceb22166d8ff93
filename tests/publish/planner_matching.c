/* Goal: a message changes only the published results that it can mean, and makes them doubtful
 * if a withdrawal may mean several ("What replaces what" in RESULTS.md).
 * Method: tables of published entries, a message and the resulting plan, as in plans.h. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "tests/publish/plans.h"

#define SERUM " specimen:血清"
#define PLASMA " specimen:血浆"
#define TWO_SUGARS " GLU=5 sub:1 GLU=7 sub:2"

/* A marrow report comes as a text, as a file, or as an earlier release read it. */
#define AS_TEXT " 骨髓象=增生活跃 type:report-text"
#define AS_FILE " 骨髓象=见附件 type:report-file file:a"
#define AS_ROWS " 检查所见=增生活跃 type:FT 诊断意见=正常 type:FT"
#define FILE_ROW " 报告=报告另有附件，未随结果传送 type:ED"

/* An earlier release gave each drug the title of its report as a name. */
#define TITLED_DRUGS " title:药敏 药敏=4 flag:S 药敏=8 flag:R"
#define PENICILLIN " title:药敏 青霉素=4 flag:S organism:大肠埃希菌"
#define GENTAMICIN " 庆大霉素=8 flag:R organism:大肠埃希菌"

static void
a_result_replaces_only_the_same_test_of_its_order(void **state)
{
    (void)state;
    static const struct phrase_row rows[] = {
        {"nothing is published yet", "| K=4.1", "new: 4.1"},
        {"another test comes", "K=4.1 | NA=140", "new: 140"},
        {"another test has the same value", "K=4.1 | GLU=4.1", "new: 4.1"},
        {"the second test of a panel comes alone", "NA=140 K=4.1 | K=4.2",
         "correct 1: 4.2; rest: 140"},
        {"the test stands in the first of two entries", "K=4.1 | NA=140 | K=4.2",
         "correct 1: 4.2"},
        {"a test that was made twice changes twice", "GLU=5 GLU=7 | GLU=6 GLU=8",
         "correct 1: 6 8"},
        {"its second value is repeated alone", "GLU=5 GLU=7 | GLU=7", "nothing"},
        {"a further value follows the second", "GLU=5 GLU=7 | GLU=7 GLU=9", "new: 9"},
        {"a second run has the same value", "GLU=5 | GLU=5 GLU=5", "confirm 1: 5 5"},
        {"one program has two tests of one item", "K=4.1 | K=4.2 name:钾", "new: 4.2"},
        {"another program has its own name for the test", "K=4.1 | K=4.2 name:钾" OTHER_PROGRAM,
         "correct 1: 4.2"},
        {"it repeats the second of two values", "GLU=5 GLU=7 | GLU=7 name:血糖" OTHER_PROGRAM,
         "nothing"},
        {"it sends another test", "K=4.1 | NA=140" OTHER_PROGRAM, "new: 140"},
        {"the other bottle has the same drug", "青霉素=S method:需氧 | 青霉素=R method:厌氧",
         "new: R"},
    };
    assert_phrases(rows, planned);
}

static void
a_file_in_its_own_message_stands_beside_the_text(void **state)
{
    (void)state;
    static const struct phrase_row rows[] = {
        {"the file follows the text", AS_TEXT " |" AS_FILE, "new: 见附件 file:a"},
        {"the file corrects the text", AS_TEXT " |" AS_FILE " corrected",
         "correct 1: 见附件 file:a"},
        {"a database has the file instead of the text", AS_TEXT " |" AS_FILE " polled",
         "correct 1: 见附件 file:a"},
        {"the file fills an empty result", "骨髓象= |" AS_FILE, "confirm 1: 见附件 file:a"},
        {"the text follows the file", AS_FILE " |" AS_TEXT, "new: 增生活跃"},
        {"the text comes with a file of its own", AS_FILE " |" AS_TEXT " file:b",
         "correct 1: 增生活跃 file:b"},
        {"the text corrects the file", AS_FILE " |" AS_TEXT " corrected",
         "correct 1: 增生活跃"},
        {"a database has the text instead of the file", AS_FILE " |" AS_TEXT " polled",
         "correct 1: 增生活跃"},
        {"the file comes again", AS_FILE " |" AS_FILE, "nothing"},
        {"the text comes again", AS_TEXT " |" AS_TEXT, "nothing"},
    };
    assert_phrases(rows, planned);
}

static void
a_result_replaces_the_rows_that_an_earlier_release_named_otherwise(void **state)
{
    (void)state;
    static const struct phrase_row rows[] = {
        {"one text replaces both rows",
         AS_ROWS " |" AS_TEXT " findings:增生活跃 impression:正常" SAME_TIME,
         "confirm 1: 增生活跃"},
        {"a file only accompanies them", AS_ROWS " |" AS_FILE, "new: 见附件 file:a"},
        {"a corrected file replaces them", AS_ROWS " |" AS_FILE " corrected",
         "correct 1: 见附件 file:a"},
        {"a text only accompanies the row of a file", FILE_ROW " |" AS_TEXT, "new: 增生活跃"},
        {"a corrected text replaces that row", FILE_ROW " |" AS_TEXT " corrected",
         "correct 1: 增生活跃"},
        {"one drug replaces one row", TITLED_DRUGS " |" PENICILLIN, "confirm 1: 4; rest: 8"},
        {"each drug replaces its own row", TITLED_DRUGS " |" PENICILLIN GENTAMICIN,
         "confirm 1: 4 8"},
        {"the drug is of the other bottle",
         "title:药敏 药敏=4 flag:S method:需氧 |" PENICILLIN " method:厌氧", "new: 4"},
    };
    assert_phrases(rows, planned);
}

static void
a_correction_with_other_details_applies_if_it_can_mean_only_one_result(void **state)
{
    (void)state;
    static const struct phrase_row rows[] = {
        {"it names another specimen", "K=4.1" SERUM " | K=4.2 corrected" PLASMA,
         "correct 1: 4.2"},
        {"it has another time of observation", "K=4.1 | K=4.2 rerun corrected",
         "correct 1: 4.2"},
        {"it lacks the sub-ID of a panel's result", "K=4.1 sub:1 NA=140 | K=4.2 corrected",
         "correct 1: 4.2; rest: 140"},
        {"a final value follows a preliminary one", "K=4.1 preliminary | K=4.2 rerun",
         "correct 1: 4.2"},
        {"both values are final", "K=4.1 | K=4.2 rerun", "new: 4.2"},
        {"both values are preliminary", "K=4.1 preliminary | K=4.2 rerun preliminary",
         "new: 4.2"},
        {"it is of another test", "K=4.1 | NA=140 corrected", "new: 140"},
        {"it is of another draw", "K=4.1 | K=4.2 7h corrected", "new: 4.2"},
        {"it is of the other bottle", "青霉素=S method:需氧 | 青霉素=R method:厌氧 corrected",
         "new: R"},
        {"it may mean either of two", TWO_SUGARS " | GLU=6 corrected", "new: 6"},
        {"one of the two stands twice", TWO_SUGARS " | GLU=4 sub:1 | GLU=6 corrected",
         "new: 6"},
        {"it repeats the other of the two", TWO_SUGARS " | GLU=5 sub:1 GLU=8 corrected",
         "correct 1: 5 8"},
        {"one result has contradicting values", "K=4.1 sub:1 | K=4.2 sub:1 | K=4.3 corrected",
         "correct 1: 4.3; retire 2"},
        {"a value without a specimen stands between two specimens",
         "K=4.1" SERUM " | K=4.2 | K=4.3" PLASMA " | K=4.4 sub:1 corrected", "new: 4.4"},
        {"its own specimen's value was withdrawn",
         "earlier-withdrawal K" PLASMA " | K=4.1" SERUM " | K=4.2 corrected" PLASMA,
         "new: 4.2"},
        {"that value was only in process again",
         "earlier-withdrawal K in-process" PLASMA " | K=4.1" SERUM " | K=4.2 corrected" PLASMA,
         "correct 1: 4.2"},
        {"another test was withdrawn",
         "earlier-withdrawal NA" PLASMA " | K=4.1" SERUM " | K=4.2 corrected" PLASMA,
         "correct 1: 4.2"},
    };
    assert_phrases(rows, planned);
}

static void
a_withdrawal_that_may_mean_something_else_only_casts_doubt(void **state)
{
    (void)state;
    static const struct phrase_row rows[] = {
        {"it names another specimen", "K=4.1" SERUM " | K withdraw" PLASMA, "withdraw 1"},
        {"it names the value and another observation", "K=4.1 | K=4.1 rerun withdraw",
         "withdraw 1"},
        {"it names only another observation", "K=4.1 | K rerun withdraw",
         "doubt 1: 4.1?; contradicts"},
        {"it names another value too", "K=4.1 | K=4.2 rerun withdraw",
         "doubt 1: 4.1?; contradicts"},
        {"neither has a value", "K | K rerun withdraw", "doubt 1: -?; contradicts"},
        {"it lists both runs in another order",
         "GLU=5 rerun GLU=7 rerun | GLU=7 rerun GLU rerun withdraw", "withdraw 1"},
        {"it may mean either of two", TWO_SUGARS " | GLU withdraw",
         "doubt 1: 5? 7?; contradicts"},
        {"the two are undated", TWO_SUGARS UNDATED " | GLU withdraw",
         "doubt 1: 5? 7?; contradicts"},
        {"it is older than the two", TWO_SUGARS " | GLU withdraw" OLDER, "nothing"},
        {"their own database withdraws a third", TWO_SUGARS " | GLU withdraw polled",
         "nothing"},
    };
    assert_phrases(rows, planned);
}

static void
a_withdrawal_of_an_unknown_draw_doubts_what_was_reported_since(void **state)
{
    (void)state;
    static const struct phrase_row rows[] = {
        {"its collection time matches nothing", "K=4.1 | K 7h withdraw",
         "doubt 1: 4.1?; contradicts"},
        {"it comes from another database", "K=4.1 | K 7h withdraw polled" OTHER_PROGRAM,
         "doubt 1: 4.1?; contradicts"},
        {"the result has only a report time", "K=4.1 0sent | K 7h withdraw",
         "doubt 1: 4.1?; contradicts"},
        {"the result has only a message time", "K=4.1 0reported | K 7h withdraw",
         "doubt 1: 4.1?; contradicts"},
        {"the result was reported before that draw", "K=4.1 | K 12h withdraw 13at", "nothing"},
        {"the result is doubtful already", "K=4.1 doubtful | K 7h withdraw", "nothing"},
        {"the same message repeats the result",
         "K=4.1 | K=4.1 K status:cancelled drawn:2027-01-01", "nothing"},
        {"it is of another test", "K=4.1 | NA 7h withdraw", "nothing"},
        {"it matches the other draw", "K=4.1 | K=3.9 7h | K 7h withdraw", "withdraw 2"},
        {"it has withdrawn that draw before", "earlier-withdrawal K 7h | K=4.1 | K 7h withdraw",
         "nothing"},
        {"it names no time and another specimen", "K=4.1" SERUM " | withdraw time: specimen:尿",
         "nothing"},
        {"the message withdraws nothing", "K=4.1 | K=3.9 7h", "new: 3.9"},
    };
    assert_phrases(rows, planned);
}

static void
an_old_message_brings_no_result_back(void **state)
{
    (void)state;
    static const struct phrase_row rows[] = {
        {"its results were corrected since", "| K=4.1 repeated", "outdated"},
        {"one of its results still stands", "K=4.1 | NA=140 K=4.1 repeated", "outdated"},
        {"all of them still stand", "K=4.1 | K=4.1 repeated", "nothing"},
        {"it was published before a restore", "| K=4.1 sent-before-restore", "outdated"},
        {"it has come only since the restore", "| K=4.1 new-since-restore", "new: 4.1"},
    };
    assert_phrases(rows, planned);
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_result_replaces_only_the_same_test_of_its_order),
        cmocka_unit_test(a_file_in_its_own_message_stands_beside_the_text),
        cmocka_unit_test(a_result_replaces_the_rows_that_an_earlier_release_named_otherwise),
        cmocka_unit_test(
            a_correction_with_other_details_applies_if_it_can_mean_only_one_result),
        cmocka_unit_test(a_withdrawal_that_may_mean_something_else_only_casts_doubt),
        cmocka_unit_test(a_withdrawal_of_an_unknown_draw_doubts_what_was_reported_since),
        cmocka_unit_test(an_old_message_brings_no_result_back),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
