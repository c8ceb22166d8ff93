/* Goal: of two versions of a result the newest stands, and those who used the other get a
 * notice only if something that they rely on has changed ("What replaces what" in RESULTS.md).
 * Method: tables of published entries, a message and the resulting plan, as in plans.h. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "tests/publish/plans.h"

#define HEAD_CT " imaging CT.HEAD.PLAIN=见报告 name:头颅CT"
#define AS_CONTRAST " item:CT.HEAD.CONTRAST"
#define AS_SODIUM " item:LAB.NA"
#define NO_ITEM " item:"
#define FILE_LEFT_OUT " remark:报告另有附件，未随结果传送"
#define UNREAD_COLUMN " note:未识别的字段~JZBZ:~1"

/* These say what the code map had for a code when its message was read. */
#define READING(list, code, meaning) " reading:{\"" list "\":{\"" code "\":\"" meaning "\"}}"
#define BY_MAP " reading:{}"
#define K_BY_NAME READING("rows", "K", "")
#define K_UNAPPLIED READING("unapplied", "K", "LAB.CL")
#define K_ROW_POTASSIUM READING("rows", "K", "LAB.K")
#define K_ROW_SODIUM READING("rows", "K", "LAB.NA")
#define CT_BY_NAME READING("rows", "头颅CT", "")
#define CODE_BY_NAME " local:c1" READING("rows", "c1", "")

static void
the_newest_value_stands_whichever_arrives_first(void **state)
{
    (void)state;
    static const struct phrase_row rows[] = {
        {"the same message comes again", "K=4.1 | K=4.1" SAME_TIME, "nothing"},
        {"a later message repeats the value", "K=4.1 | K=4.1", "nothing"},
        {"a later message has another value", "K=4.1 | K=4.2", "correct 1: 4.2"},
        {"one value of a panel changes", "K=4.1 NA=140 | K=4.2 NA=140", "correct 1: 4.2 140"},
        {"an older value arrives late", "K=4.1 | K=4.2" OLDER, "outdated"},
        {"the first value of a late panel differs", "K=4.1 NA=140 | K=4.2 NA=140" OLDER,
         "outdated"},
        {"the last value of a late panel differs", "NA=140 K=4.1 | NA=140 K=4.2" OLDER,
         "outdated"},
        {"two values have the same time", "K=4.1 | K=4.2" SAME_TIME,
         "correct 1: 4.1?; new: 4.2?; contradicts"},
        {"a later message returns to a replaced value", "K=4.1 | K=4.2 seen-before",
         "correct 1: 4.2"},
        {"a later message leaves the value empty", "K=4.1 | K", "nothing"},
        {"a final message leaves a preliminary value empty", "K=4.1 preliminary | K",
         "nothing"},
        {"a test without a value gains an interval", "K | K ref:3.5-5.3", "nothing"},
        {"a test without a value becomes final", "K preliminary | K", "confirm 1: -"},
        {"a preliminary value changes", "K=4.1 preliminary | K=4.2 preliminary",
         "correct 1: 4.2"},
        {"a verified value is preliminary again", "K=4.1 | K=4.1 preliminary", "withdraw 1"},
        {"its preliminary version arrives late", "K=4.1 | K=4.1 preliminary" OLDER, "nothing"},
        {"the value is withdrawn", "K=4.1 | K withdraw", "withdraw 1"},
        {"the withdrawal is older than the value", "K=4.1 | K withdraw" OLDER, "outdated"},
    };
    assert_phrases(rows, planned);
}

static void
without_times_the_later_arrival_wins_unless_it_came_before(void **state)
{
    (void)state;
    static const struct phrase_row rows[] = {
        {"a table has another value", "K=4.1" UNDATED " | K=4.2" UNDATED, "correct 1: 4.2"},
        {"a table may be old or may change the value back",
         "K=4.1" UNDATED " | K=4.2 seen-before" UNDATED,
         "correct 1: 4.1?; new: 4.2?; contradicts"},
        {"it may do so beside a doubtful value",
         "K=4.1 NA=140 doubtful" UNDATED " | K=4.2 NA=141 seen-before" UNDATED,
         "correct 1: 4.1? 140?; new: 4.2? 141?; contradicts"},
        {"the value is doubtful already",
         "K=4.1 doubtful" UNDATED " | K=4.2 seen-before" UNDATED,
         "correct 1: 4.1?; new: 4.2?; contradicts"},
        {"another test has the table's value", "NA=140 CL=110" UNDATED " | NA=110" UNDATED,
         "correct 1: 110; rest: 110"},
        {"the old table differs only in its interval",
         "K=4.1" UNDATED " | K=4.1 ref:3.5-5.3 seen-before" UNDATED, "outdated"},
        {"the old table has an earlier report time",
         "K=4.1 | K=4.2 seen-before 9reported 0sent", "outdated"},
        {"a replaced message is sent again", "K=4.1" UNDATED " | K=4.2 seen-before 0reported",
         "outdated"},
        {"a database repeats a replaced value",
         "K=4.1" UNDATED " | K=4.2 seen-before polled" UNDATED, "outdated"},
        {"the old table has an earlier status",
         "K=4.1" UNDATED " | K=4.2 status:final preliminary seen-before" UNDATED, "outdated"},
        {"the old table is another program's",
         "K=4.1" UNDATED " | K=4.2 seen-before" UNDATED OTHER_PROGRAM, "outdated"},
        {"the table is imported again after a restore",
         "K=4.1" UNDATED " | K=4.2 seen-before sent-before-restore" UNDATED, "outdated"},
        {"its row has come only since the restore",
         "K=4.1" UNDATED " | K=4.2 seen-before new-since-restore" UNDATED,
         "correct 1: 4.1?; new: 4.2?; contradicts"},
        {"a value was published while the table waited",
         "K=4.1" UNDATED " | K=4.2 1waited" UNDATED, "correct 1: 4.1?; new: 4.2?; contradicts"},
        {"it was published before the table came", "K=4.1" UNDATED " | K=4.2 2waited" UNDATED,
         "correct 1: 4.2"},
        {"it was only marked for the waiting table",
         "K=4.1 replaced | K=4.1 being-corrected" UNDATED " | K=4.2 1waited" UNDATED,
         "correct 1: 4.2"},
        {"the waiting table has a later report time", "K=4.1 | K=4.2 1waited 0sent",
         "correct 1: 4.2"},
    };
    assert_phrases(rows, planned);
}

static void
a_database_overrules_another_program_only_with_a_newer_value(void **state)
{
    (void)state;
    static const struct phrase_row rows[] = {
        {"the database may lag", "K=4.1 | K=4.2 polled" OLDER OTHER_PROGRAM,
         "doubt 1: 4.1?; outdated"},
        {"the value is doubtful already", "K=4.1 doubtful | K=4.2 polled" OLDER OTHER_PROGRAM,
         "outdated"},
        {"only its note differs", "K=4.1 | K=4.1 note:已复查 polled" OLDER OTHER_PROGRAM,
         "outdated"},
        {"it has a replaced value, in no known order",
         "K=4.1" UNDATED " | K=4.2 polled seen-before" OTHER_PROGRAM,
         "doubt 1: 4.1?; outdated"},
        {"it returns to that value later", "K=4.1 | K=4.2 polled seen-before" OTHER_PROGRAM,
         "correct 1: 4.2"},
        {"it is behind its own earlier state", "K=4.1 | K=4.2 polled" OLDER, "outdated"},
        {"another program's message is late", "K=4.1 | K=4.2" OLDER OTHER_PROGRAM, "outdated"},
        {"the database changes a corrected value",
         "K=4.1 corrected | K=4.2 polled 10reported" OTHER_PROGRAM, "correct 1: 4.2"},
        {"it still has the value from before the correction",
         "K=4.1 corrected | K=4.2 polled seen-before 10reported" OTHER_PROGRAM,
         "doubt 1: 4.1?; outdated"},
        {"it has called its own value corrected", "K=4.1 corrected | K=4.2 polled 10reported",
         "outdated"},
        {"a final message follows another program's correction",
         "K=4.1 corrected | K=4.2 10reported" OTHER_PROGRAM, "outdated"},
        {"the database verifies a preliminary value",
         "K=4.1 preliminary | K=4.2 polled" SAME_TIME OTHER_PROGRAM, "correct 1: 4.2"},
    };
    assert_phrases(rows, planned);
}

static void
one_of_several_entries_keeps_the_newest_value(void **state)
{
    (void)state;
    static const struct phrase_row rows[] = {
        {"a third value settles a contradiction", "K=4.1 | K=4.2 | K=4.3",
         "correct 1: 4.3; retire 2"},
        {"the first value is repeated", "K=4.1 | K=4.2 | K=4.1", "retire 2"},
        {"the second value is repeated", "K=4.1 | K=4.2 | K=4.2", "retire 1"},
        {"the second value is verified", "K=4.1 | K=4.2 preliminary | K=4.2",
         "retire 1; confirm 2: 4.2"},
        {"the message lies between two entries", "K=4.3 12at | K=4.1 | K=4.2",
         "retire 2; outdated"},
        {"it repeats the older one", "K=4.3 12at | K=4.2 | K=4.2", "retire 2; outdated"},
        {"it verifies the older one", "K=4.3 12at | K=4.2 preliminary | K=4.2",
         "retire 2; outdated"},
        {"a withdrawal lies between them", "K=4.3 12at | K=4.1 | K withdraw",
         "withdraw 2; outdated"},
        {"a contradicting message comes again", "K=4.1 | K=4.2 | K=4.2" SAME_TIME, "nothing"},
        {"it contradicts one entry and is older than another",
         "K=4.1 11at | K=4.3 12at | K=4.2", "outdated"},
        {"it contradicts one entry and corrects another", "K=4.1 11at | K=4.0 | K=4.2",
         "correct 2: 4.2"},
    };
    assert_phrases(rows, planned);
}

static void
only_a_message_newer_than_its_cause_clears_a_doubt(void **state)
{
    (void)state;
    static const struct phrase_row rows[] = {
        {"a later message repeats the value", "K=4.1 doubtful | K=4.1", "confirm 1: 4.1"},
        {"the same message comes again", "K=4.1 doubtful | K=4.1" SAME_TIME, "nothing"},
        {"a table repeats the value", "K=4.1 doubtful | K=4.1 10reported 0sent",
         "confirm 1: 4.1"},
        {"the later message is doubtful too", "K=4.1 doubtful | K=4.1 doubtful", "nothing"},
        {"the message is older than the cause", "K=4.1 doubtful 12doubted | K=4.1", "nothing"},
        {"it is sent after the cause", "K=4.1 doubtful 12doubted | K=4.1 13sent",
         "confirm 1: 4.1"},
        {"a table is reported after the cause",
         "K=4.1 doubtful 12doubted | K=4.1 13reported 0sent", "confirm 1: 4.1"},
        {"a table is reported before it", "K=4.1 doubtful 12doubted | K=4.1 0sent", "nothing"},
        {"a new value follows the cause", "K=4.1 doubtful 12doubted | K=4.2 13at",
         "correct 1: 4.2"},
        {"a new value precedes it", "K=4.1 doubtful 12doubted | K=4.2", "correct 1: 4.2?"},
        {"a table's new value precedes it", "K=4.1 doubtful 12doubted | K=4.2 0sent",
         "correct 1: 4.2?"},
        {"a verification precedes it", "K=4.1 doubtful preliminary 12doubted | K=4.1",
         "confirm 1: 4.1?"},
        {"a correction of another result precedes it",
         "K=4.1 doubtful NA=140 12doubted | K=4.1 NA=141", "correct 1: 4.1? 141"},
        {"the importer's own doubt ends with a new mapping",
         "K=4.1 doubtful" NO_ITEM " | K=4.1" SAME_TIME, "confirm 1: 4.1"},
        {"a value of the same time contradicts it",
         "K=4.1 doubtful 12doubted | K=4.2" SAME_TIME,
         "correct 1: 4.1?; new: 4.2?; contradicts"},
        {"the doubt concerns another result", "K=4.1 NA=140 doubtful 12doubted | K=4.2",
         "correct 1: 4.2; rest: 140?"},
        {"it concerns one of two entries", "K=4.1 doubtful 12doubted | K=4.0 | K=4.2",
         "correct 1: 4.2?; retire 2"},
        {"it concerns an entry that stays", "K=4.1 11at doubtful 12doubted | K=4.0 | K=4.2",
         "correct 2: 4.2"},
        {"the awaited table arrives", "K=4.1 being-corrected 12doubted | K=4.2 0sent",
         "correct 1: 4.2"},
        {"a message precedes the awaited one", "K=4.1 being-corrected 12doubted | K=4.2",
         "correct 1: 4.2?"},
        {"a disputed value is repeated", "K=4.1 being-corrected disputed | K=4.1", "nothing"},
        {"only a part of a once disputed report is doubtful",
         "K=4.1 doubtful NA=140 disputed | K=4.1 NA=140", "confirm 1: 4.1 140"},
        {"an old release doubted a value for its unit",
         "K=4.1~mmol/L unit: doubtful | K=4.1~mmol/L unit:", "nothing"},
        {"a withdrawal made such a value doubtful",
         "K=4.1~mmol/L unit: doubtful 9doubted | K=4.1~mmol/L unit:", "confirm 1: 4.1 mmol/L"},
        {"a waiting version made it doubtful",
         "K=4.1~mmol/L unit: being-corrected | K=4.1~mmol/L unit:", "confirm 1: 4.1 mmol/L"},
    };
    assert_phrases(rows, planned);
}

static void
an_update_beside_the_value_is_published_without_a_notice(void **state)
{
    (void)state;
    static const struct phrase_row rows[] = {
        {"the value is verified", "K=4.1 preliminary | K=4.1", "confirm 1: 4.1"},
        {"it gains an item", "K=4.1" NO_ITEM " | K=4.1" SAME_TIME, "confirm 1: 4.1"},
        {"it becomes restricted", "K=4.1 | K=4.1 held", "confirm 1: 4.1"},
        {"it is restricted already", "K=4.1 held | K=4.1 held", "nothing"},
        {"the sender restricts it during an opt-out",
         "K=4.1 held | K=4.1 held opted-out restricted", "confirm 1: 4.1"},
        {"it does so with a final status after a correction",
         "K=4.1 held corrected | K=4.1 held opted-out restricted", "confirm 1: 4.1"},
        {"the sender has done so before",
         "K=4.1 held restricted | K=4.1 held opted-out restricted", "nothing"},
        {"it is resent during an opt-out", "K=4.1 held | K=4.1 held opted-out", "nothing"},
        {"the sender restricts what is held for its item", "K=4.1 held | K=4.1 held restricted",
         "nothing"},
        {"the patient has a new name", "K=4.1 patient:张三 | K=4.1 patient:张山",
         "confirm 1: 4.1"},
        {"the birth date is added", "K=4.1 | K=4.1 born:1970", "confirm 1: 4.1"},
        {"the sex is added", "K=4.1 | K=4.1 sex:F", "confirm 1: 4.1"},
        {"an older message has another name", "K=4.1 patient:张三 | K=4.1 patient:张山" OLDER,
         "nothing"},
        {"the message describes no patient", "K=4.1 sex:F | K=4.1 no-patient", "nothing"},
        {"the entry describes none", "K=4.1 no-patient | K=4.1 sex:F", "nothing"},
        {"the images get a link", HEAD_CT " |" HEAD_CT " link:a", "confirm 1: 见报告"},
        {"the link is repeated", HEAD_CT " link:a |" HEAD_CT " link:a", "nothing"},
        {"the link is left out", HEAD_CT " link:a |" HEAD_CT, "nothing"},
        {"the images become available", HEAD_CT " |" HEAD_CT " has-images",
         "confirm 1: 见报告"},
        {"the report is reviewed", HEAD_CT " |" HEAD_CT " reviewed", "confirm 1: 见报告"},
        {"the protocol is complete", HEAD_CT " |" HEAD_CT " complete", "confirm 1: 见报告"},
        {"the scanner is described", HEAD_CT " |" HEAD_CT " 64-slice", "confirm 1: 见报告"},
    };
    assert_phrases(rows, planned);
}

static void
a_warning_beside_the_value_causes_a_notice(void **state)
{
    (void)state;
    static const struct phrase_row rows[] = {
        {"the specimen was haemolysed", "K=4.1 | K=4.1 state:溶血", "correct 1: 4.1"},
        {"the same message is read with that warning", "K=4.1 | K=4.1 state:溶血" SAME_TIME,
         "correct 1: 4.1"},
        {"only an older version has it", "K=4.1 | K=4.1 state:溶血" OLDER, "nothing"},
        {"the warning changes", "K=4.1 state:溶血 | K=4.1 state:脂血", "correct 1: 4.1"},
        {"it is repeated", "K=4.1 state:溶血 | K=4.1 state:溶血", "nothing"},
        {"it is left out", "K=4.1 state:溶血 | K=4.1", "nothing"},
        {"a final report gains a note", "K=4.1 | K=4.1 remark:标本溶血", "correct 1: 4.1"},
        {"a preliminary one gains it with its verification",
         "K=4.1 preliminary | K=4.1 remark:已复查", "confirm 1: 4.1"},
        {"only an older version has the note", "K=4.1 | K=4.1 remark:待复查" OLDER, "nothing"},
        {"the patient's sex is corrected", "K=4.1 sex:M | K=4.1 sex:F corrected",
         "correct 1: 4.1"},
        {"a correction changes nothing", "K=4.1 | K=4.1 corrected", "confirm 1: 4.1"},
        {"the value is called critical", "K=6.9 | K=6.9 flagged", "correct 1: 6.9"},
        {"the same message is read as critical", "K=6.9 | K=6.9 flagged" SAME_TIME,
         "correct 1: 6.9"},
        {"only an older version is critical", "K=6.9 | K=6.9 flagged" OLDER, "nothing"},
        {"a critical value is repeated", "K=6.9 flagged | K=6.9 flagged", "nothing"},
        {"a critical value contradicts another", "K=4.1 | K=6.9 flagged" SAME_TIME,
         "correct 1: 4.1?; new: 6.9?; contradicts"},
        {"the flag is cleared after the telephone call", "K=6.9 flagged | K=6.9", "nothing"},
        {"a correction takes the flag back", "K=6.9 flagged | K=6.9 corrected",
         "correct 1: 6.9"},
        {"that correction is older", "K=6.9 flagged | K=6.9 corrected" OLDER, "nothing"},
        {"it still calls the value high", "K=6.9 flag:H flagged | K=6.9 flag:H corrected",
         "confirm 1: 6.9"},
    };
    assert_phrases(rows, planned);
}

static void
a_file_causes_a_notice_only_if_a_correction_replaces_it(void **state)
{
    (void)state;
    static const struct phrase_row rows[] = {
        {"a later message adds a file", "K=4.1 | K=4.1 file:a", "confirm 1: 4.1 file:a"},
        {"the same message is read with its file", "K=4.1 | K=4.1 file:a" SAME_TIME, "nothing"},
        {"a database row gains a file", "K=4.1 | K=4.1 file:a polled" SAME_TIME,
         "confirm 1: 4.1 file:a"},
        {"a table row gains a file", "K=4.1 | K=4.1 file:a 10reported 0sent",
         "confirm 1: 4.1 file:a"},
        {"an undated document is read with its file",
         "K=4.1" FILE_LEFT_OUT " | K=4.1 file:a 10reported 0sent" FILE_LEFT_OUT, "nothing"},
        {"a later message has another file", "K=4.1 file:a | K=4.1 file:b",
         "confirm 1: 4.1 file:b"},
        {"a correction has another file", "K=4.1 file:a | K=4.1 file:b corrected",
         "correct 1: 4.1 file:b"},
        {"a correction has the same file", "K=4.1 file:a | K=4.1 file:a corrected",
         "confirm 1: 4.1 file:a"},
        {"a correction has the first file", "K=4.1 | K=4.1 file:a corrected",
         "confirm 1: 4.1 file:a"},
        {"a message leaves the file out", "K=4.1 file:a | K=4.1", "nothing"},
        {"the database drops the file", "K=4.1 file:a | K=4.1 polled", "confirm 1: 4.1"},
        {"the database keeps it", "K=4.1 file:a | K=4.1 file:a polled", "nothing"},
        {"the database never had one", "K=4.1 | K=4.1 polled", "nothing"},
        {"a database lacks another program's file",
         "K=4.1 file:a preliminary | K=4.1 polled" OTHER_PROGRAM, "confirm 1: 4.1 file:a"},
    };
    assert_phrases(rows, planned);
}

static void
another_program_corrects_a_value_only_by_saying_more(void **state)
{
    (void)state;
    static const struct phrase_row rows[] = {
        {"it omits the interval and the flag", "K=6 ref:3.5-5.3 flag:H | K=6" OTHER_PROGRAM,
         "nothing"},
        {"it omits only the note",
         "K=6 ref:3.5-5.3 flag:H note:已复查 | K=6 ref:3.5-5.3 flag:H" OTHER_PROGRAM,
         "nothing"},
        {"the first program itself drops the interval", "K=6 ref:3.5-5.3 | K=6",
         "correct 1: 6"},
        {"it spells the interval in its own way",
         "K=6 ref:3.5-5.3 | K=6 ref:3.5至5.3 10reported" OTHER_PROGRAM, "nothing"},
        {"it reports another interval later", "K=6 ref:3.5-5.3 | K=6 ref:3.5-6.5" OTHER_PROGRAM,
         "correct 1: 6"},
        {"it corrects the interval",
         "K=6 ref:3.5-5.3 | K=6 ref:3.5-6.5 corrected 10reported" OTHER_PROGRAM,
         "correct 1: 6"},
        {"it reports a flag later", "K=6 | K=6 flag:H" OTHER_PROGRAM, "correct 1: 6"},
        {"it reports another flag later", "K=6 flag:N | K=6 flag:H" OTHER_PROGRAM,
         "correct 1: 6"},
        {"it reports a note on the report later", "K=6 | K=6 remark:标本溶血" OTHER_PROGRAM,
         "correct 1: 6"},
        {"it adds a note on the value", "K=6 | K=6 note:标本溶血 10reported" OTHER_PROGRAM,
         "correct 1: 6"},
        {"it adds the specimen's condition", "K=6 | K=6 state:溶血 10reported" OTHER_PROGRAM,
         "correct 1: 6"},
        {"it adds findings", HEAD_CT " |" HEAD_CT " findings:高密度影" OTHER_PROGRAM,
         "correct 1: 见报告"},
        {"it adds an impression", HEAD_CT " |" HEAD_CT " impression:脑出血" OTHER_PROGRAM,
         "correct 1: 见报告"},
        {"it calls the value critical", "K=6.9 | K=6.9 flagged" OTHER_PROGRAM,
         "correct 1: 6.9"},
        {"both call it critical", "K=6.9 flagged ref:3.5-5.3 | K=6.9 flagged" OTHER_PROGRAM,
         "nothing"},
    };
    assert_phrases(rows, planned);
}

static void
another_program_updates_a_repeated_value_without_a_notice(void **state)
{
    (void)state;
    static const struct phrase_row rows[] = {
        {"its report must be held", "K=4.1 | K=4.1 held" OTHER_PROGRAM, "confirm 1: 4.1"},
        {"both are held", "K=4.1 held | K=4.1 held" OTHER_PROGRAM, "nothing"},
        {"it restricts a held report itself",
         "K=4.1 held | K=4.1 held restricted" OTHER_PROGRAM, "confirm 1: 4.1"},
        {"both restrict it", "K=4.1 held restricted | K=4.1 held restricted" OTHER_PROGRAM,
         "nothing"},
        {"it repeats a doubtful value", "K=4.1 doubtful | K=4.1" OTHER_PROGRAM,
         "confirm 1: 4.1"},
        {"its own value is doubtful too", "K=4.1 doubtful | K=4.1 doubtful" OTHER_PROGRAM,
         "nothing"},
        {"it precedes the cause of the doubt", "K=4.1 doubtful 12doubted | K=4.1" OTHER_PROGRAM,
         "nothing"},
        {"it repeats a disputed value", "K=4.1 being-corrected disputed | K=4.1" OTHER_PROGRAM,
         "nothing"},
        {"it verifies the value", "K=4.1 preliminary | K=4.1" OTHER_PROGRAM, "confirm 1: 4.1"},
        {"both values are preliminary", "K=4.1 preliminary | K=4.1 preliminary" OTHER_PROGRAM,
         "nothing"},
        {"it calls a final value corrected", "K=4.1 | K=4.1 corrected" OTHER_PROGRAM,
         "nothing"},
        {"only its code is mapped", "K=4.1" NO_ITEM " | K=4.1" OTHER_PROGRAM, "confirm 1: 4.1"},
        {"only it has a file", "K=4.1 | K=4.1 file:a" OTHER_PROGRAM, "confirm 1: 4.1 file:a"},
        {"each has its own file", "K=4.1 file:a | K=4.1 file:b" OTHER_PROGRAM, "nothing"},
    };
    assert_phrases(rows, planned);
}

static void
another_item_by_the_code_map_causes_a_notice(void **state)
{
    (void)state;
    static const struct phrase_row rows[] = {
        {"a retry finds another item", "K=4.1 | K=4.1 remapped" AS_SODIUM SAME_TIME,
         "correct 1: 4.1"},
        {"a retry finds the first item", "K=4.1" NO_ITEM " | K=4.1 remapped" SAME_TIME,
         "confirm 1: 4.1"},
        {"a retry takes the item away", "K=4.1 | K=4.1 remapped uncoded" NO_ITEM SAME_TIME,
         "correct 1: 4.1"},
        {"a retry changes nothing", "K=4.1 | K=4.1 remapped" SAME_TIME, "nothing"},
        {"the same message gets another item", "K=4.1 | K=4.1" AS_SODIUM SAME_TIME,
         "correct 1: 4.1"},
        {"it does so beside an unmapped result", "K=4.1 | K=4.1 uncoded" AS_SODIUM SAME_TIME,
         "correct 1: 4.1"},
        {"a later message does", "K=4.1 | K=4.1" AS_SODIUM, "correct 1: 4.1"},
        {"an older message does", "K=4.1 | K=4.1" AS_SODIUM OLDER, "outdated"},
        {"another value of the same time does", "K=4.1 | K=140" AS_SODIUM SAME_TIME,
         "correct 1: 4.1?; new: 140?; contradicts"},
        {"the code has become unmapped", "K=4.1 | K=4.1 uncoded" NO_ITEM SAME_TIME, "nothing"},
        {"a later version has an unmapped code", "K=4.1 | K=4.1 uncoded" NO_ITEM,
         "correct 1: 4.1"},
        {"the code is mapped to no item", "K=4.1 | K=4.1" NO_ITEM SAME_TIME, "correct 1: 4.1"},
        {"a restored code map reads the message again",
         "K=4.1 | K=4.1 sent-before-restore" AS_SODIUM SAME_TIME, "nothing"},
        {"it reads a later version", "K=4.1 | K=4.1 sent-before-restore" AS_SODIUM,
         "correct 1: 4.1"},
        {"the result has come only since the restore",
         "K=4.1 | K=4.1 new-since-restore" AS_SODIUM SAME_TIME, "correct 1: 4.1"},
    };
    assert_phrases(rows, planned);
}

static void
another_item_by_a_new_release_causes_no_notice(void **state)
{
    (void)state;
    static const struct phrase_row rows[] = {
        {"the name is read differently", "K=4.1" K_BY_NAME " | K=4.1" AS_SODIUM K_BY_NAME,
         "confirm 1: 4.1"},
        {"that happens to an older message",
         "K=4.1" K_BY_NAME " | K=4.1" AS_SODIUM K_BY_NAME OLDER, "nothing"},
        {"a culture loses the item that its wording gave it",
         "BACT.CULT.STOOL=志贺菌" CODE_BY_NAME
         " | BACT.CULT.STOOL=志贺菌 local:c1" NO_ITEM BY_MAP SAME_TIME,
         "confirm 1: 志贺菌"},
        {"the local code has no row", "K=4.1" CODE_BY_NAME " | K=4.1" AS_SODIUM CODE_BY_NAME,
         "confirm 1: 4.1"},
        {"the same row is not applied", "K=4.1" K_UNAPPLIED " | K=4.1" AS_SODIUM K_UNAPPLIED,
         "confirm 1: 4.1"},
        {"the operator has added a row", "K=4.1" K_BY_NAME " | K=4.1" AS_SODIUM BY_MAP,
         "correct 1: 4.1"},
        {"the operator has deleted the row",
         "K=4.1" BY_MAP " | K=4.1" AS_SODIUM K_BY_NAME SAME_TIME, "correct 1: 4.1"},
        {"nobody knows how the entry was read", "K=4.1 | K=4.1" AS_SODIUM K_ROW_POTASSIUM,
         "correct 1: 4.1"},
        {"nobody knows how the message was read", "K=4.1" K_ROW_SODIUM " | K=4.1" AS_SODIUM,
         "correct 1: 4.1"},
        {"a database's code map is older than the entry",
         "K=4.1 | K=4.1 polled 9mapped" AS_SODIUM, "confirm 1: 4.1"},
        {"it has changed since", "K=4.1 | K=4.1 polled 11mapped" AS_SODIUM, "correct 1: 4.1"},
        {"the entry is another program's",
         "K=4.1 | K=4.1 polled 9mapped" AS_SODIUM OTHER_PROGRAM, "correct 1: 4.1"},
        {"the sender has changed the name", "K=4.1" CODE_BY_NAME " | NA=4.1" CODE_BY_NAME,
         "correct 1: 4.1"},
        {"the sender has added a method",
         "K=4.1" K_BY_NAME " | K=4.1 method:干化学" AS_SODIUM K_BY_NAME, "correct 1: 4.1"},
        {"the sender has added a title",
         "K=4.1" K_BY_NAME " | K=4.1 title:尿电解质" AS_SODIUM K_BY_NAME, "correct 1: 4.1"},
        {"the sender has added a specimen",
         "K=4.1" K_BY_NAME " | K=4.1 specimen:尿" AS_SODIUM K_BY_NAME, "correct 1: 4.1"},
    };
    assert_phrases(rows, planned);
}

static void
a_resent_examination_keeps_the_items_of_its_name(void **state)
{
    (void)state;
    static const struct phrase_row rows[] = {
        {"the name is read differently", HEAD_CT CT_BY_NAME " |" HEAD_CT AS_CONTRAST CT_BY_NAME,
         "nothing"},
        {"the report is verified too",
         HEAD_CT " preliminary" CT_BY_NAME " |" HEAD_CT AS_CONTRAST CT_BY_NAME,
         "confirm 1: 见报告"},
        {"it gains a file too",
         HEAD_CT CT_BY_NAME " |" HEAD_CT " file:a" AS_CONTRAST CT_BY_NAME,
         "confirm 1: 见报告 file:a"},
        {"nobody knows how the entry was read",
         HEAD_CT " |" HEAD_CT AS_CONTRAST CT_BY_NAME SAME_TIME, "nothing"},
        {"a later version follows such an entry", HEAD_CT " |" HEAD_CT AS_CONTRAST CT_BY_NAME,
         "correct 1: 见报告"},
        {"the code map gives the other item", HEAD_CT " |" HEAD_CT AS_CONTRAST BY_MAP SAME_TIME,
         "correct 1: 见报告"},
        {"the name has changed",
         HEAD_CT " local:c1 |" HEAD_CT " name:头颅增强CT" AS_CONTRAST CODE_BY_NAME SAME_TIME,
         "correct 1: 见报告"},
        {"the method has changed",
         HEAD_CT " |" HEAD_CT " method:增强" AS_CONTRAST CT_BY_NAME SAME_TIME,
         "correct 1: 见报告"},
        {"a second examination is read from the name",
         HEAD_CT " |" HEAD_CT
                 " CT.CHEST.PLAIN=见报告 name:头颅CT sub:part:chest" CT_BY_NAME SAME_TIME,
         "nothing"},
        {"a retry reads that second one",
         HEAD_CT
         " |" HEAD_CT
         " CT.CHEST.PLAIN=见报告 name:头颅CT sub:part:chest remapped" CT_BY_NAME SAME_TIME,
         "confirm 1: 见报告 见报告"},
    };
    assert_phrases(rows, planned);
}

static void
a_site_that_comes_with_the_item_is_no_changed_result(void **state)
{
    (void)state;
    static const struct phrase_row rows[] = {
        {"the name gives item, site and side",
         HEAD_CT NO_ITEM " |" HEAD_CT " site:头 side:left" CT_BY_NAME, "confirm 1: 见报告"},
        {"it gives a better site",
         HEAD_CT " site:颅" NO_ITEM " |" HEAD_CT " site:头" CT_BY_NAME, "confirm 1: 见报告"},
        {"an unchanged code map gives them",
         HEAD_CT NO_ITEM " |" HEAD_CT " site:头 polled 9mapped", "confirm 1: 见报告"},
        {"the name gives another item and the first site",
         HEAD_CT CT_BY_NAME " |" HEAD_CT " site:头" AS_CONTRAST CT_BY_NAME, "nothing"},
        {"the entry had an item and another site",
         HEAD_CT " site:颈" CT_BY_NAME " |" HEAD_CT " site:头" AS_CONTRAST CT_BY_NAME,
         "correct 1: 见报告"},
        {"the side changes", HEAD_CT " side:right" NO_ITEM " |" HEAD_CT " side:left" CT_BY_NAME,
         "correct 1: 见报告"},
        {"the site comes without a new item", HEAD_CT " |" HEAD_CT " site:头" CT_BY_NAME,
         "correct 1: 见报告"},
        {"the site comes and the item goes",
         HEAD_CT CT_BY_NAME " |" HEAD_CT " site:头" NO_ITEM CT_BY_NAME, "correct 1: 见报告"},
        {"the site does not come from the name", HEAD_CT NO_ITEM " |" HEAD_CT " site:头" BY_MAP,
         "correct 1: 见报告"},
    };
    assert_phrases(rows, planned);
}

static void
what_only_the_importer_changes_causes_no_notice(void **state)
{
    (void)state;
    static const struct phrase_row rows[] = {
        {"an uncertainty is read apart from its value", "K=6.9±0.2 | K=6.9" SAME_TIME,
         "confirm 1: 6.9"},
        {"that happens to an older message", "K=6.9±0.2 | K=6.9 10reported 9sent", "nothing"},
        {"the text of a file is read",
         HEAD_CT FILE_LEFT_OUT " |" HEAD_CT " findings:未见异常" SAME_TIME, "nothing"},
        {"an unread column is remarked", "K=4.1 | K=4.1" UNREAD_COLUMN, "confirm 1: 4.1"},
        {"the remark comes with another value", "K=4.1 | K=4.2" UNREAD_COLUMN,
         "correct 1: 4.2"},
        {"it is in an older message", "K=4.1 | K=4.1" UNREAD_COLUMN OLDER, "nothing"},
        {"it is in another program's message", "K=4.1 | K=4.1" UNREAD_COLUMN OTHER_PROGRAM,
         "confirm 1: 4.1"},
        {"the column has been explained", "K=4.1" UNREAD_COLUMN " | K=4.1", "confirm 1: 4.1"},
        {"another program lacks the column", "K=4.1" UNREAD_COLUMN " | K=4.1" OTHER_PROGRAM,
         "nothing"},
        {"a warning loses its column's heading", "K=4.1 state:ext1:~溶血 | K=4.1 state:溶血",
         "confirm 1: 4.1"},
    };
    assert_phrases(rows, planned);
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(the_newest_value_stands_whichever_arrives_first),
        cmocka_unit_test(without_times_the_later_arrival_wins_unless_it_came_before),
        cmocka_unit_test(a_database_overrules_another_program_only_with_a_newer_value),
        cmocka_unit_test(one_of_several_entries_keeps_the_newest_value),
        cmocka_unit_test(only_a_message_newer_than_its_cause_clears_a_doubt),
        cmocka_unit_test(an_update_beside_the_value_is_published_without_a_notice),
        cmocka_unit_test(a_warning_beside_the_value_causes_a_notice),
        cmocka_unit_test(a_file_causes_a_notice_only_if_a_correction_replaces_it),
        cmocka_unit_test(another_program_corrects_a_value_only_by_saying_more),
        cmocka_unit_test(another_program_updates_a_repeated_value_without_a_notice),
        cmocka_unit_test(another_item_by_the_code_map_causes_a_notice),
        cmocka_unit_test(another_item_by_a_new_release_causes_no_notice),
        cmocka_unit_test(a_resent_examination_keeps_the_items_of_its_name),
        cmocka_unit_test(a_site_that_comes_with_the_item_is_no_changed_result),
        cmocka_unit_test(what_only_the_importer_changes_causes_no_notice),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
