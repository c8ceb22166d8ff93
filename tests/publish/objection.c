/* Goal: a waiting version objects to a published result as the table in publish/pending.h says.
 * Method: each row has a published report and a waiting one, and lists the objection to each
 * published result.  The expectations are model-labelled. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "node/results/publish/objection.h"
#include "tests/publish/stories.h"

enum { ITEMS_MAX = 4 };

/* "state:" describes the specimen of the first result. */
static struct publish_message
message_of(char *phrase, int minute)
{
    char *specimen_state = phrase_take_text(phrase, "state:");
    const bool is_table = phrase_take(phrase, "table");
    const struct publish_message message = story_message(phrase, minute);
    ((Hr__Report *)(uintptr_t)message.report)->from_table = is_table;
    if (specimen_state[0] != '\0') {
        message.report->items[0]->specimen_state = specimen_state;
    }
    return message;
}

/* The values that are the reason for an objection follow the word "for". */
static void
objections(const char *given)
{
    static const char *const words[] = {[OBJECTION_UNNAMED] = "unnamed",
                                        [OBJECTION_NONE] = "none",
                                        [OBJECTION_DOUBT] = "doubt",
                                        [OBJECTION_UNTOLD] = "untold",
                                        [OBJECTION_VALUE] = "value"};
    char *rest, *published = strtok_r(phrase_copy(given), ";", &rest);
    struct standing entry = {.foreign = phrase_take(published, "foreign")};
    entry.report = message_of(published, 1).report;
    const struct publish_message waiting = message_of(rest, 2);

    bool opposing[ITEMS_MAX] = {false};
    for (size_t i = 0; i < entry.report->n_items; i++) {
        see_word(words[objection_to(&waiting, &entry, entry.report->items[i], opposing)]);
    }
    for (size_t i = 0; i < waiting.report->n_items; i++) {
        if (opposing[i]) {
            SEE(" for %s", waiting.report->items[i]->value);
        }
    }
}

static void
another_value_or_a_withdrawal_is_the_gravest_objection(void **)
{
    static const struct phrase_row rows[] = {
        {"the same value", "K=4; K=4", "none"},
        {"another value", "K=4; K=5", "value for 5"},
        {"one of two changes", "K=4 NA=140; K=4 NA=150", "none value for 150"},
        {"another test", "K=4; NA=150", "unnamed"},
        {"another draw", "K=4; K=5 9h", "unnamed"},
        {"it is withdrawn", "K=4; K=4 status:cancelled", "value for 4"},
        {"it is now called critical", "K=4; K=4 flagged", "value for 4"},
        {"it is no longer called so", "K=4 flagged; K=4", "none"},
        {"a rerun follows the value", "K=4; K=4 K=5", "none"},
        {"a rerun precedes it", "K=4; K=5 K=4", "none"},
        {"the value is missing", "K=4; K", "doubt"},
        {"it always was", "K; K", "none"},
        {"other findings", "CT.CHEST imaging findings:a; CT.CHEST imaging findings:b",
         "value for "},
        {"another impression", "CT.CHEST imaging impression:a; CT.CHEST imaging impression:b",
         "value for "},
        {"a table joins it with another examination",
         "CT.CHEST imaging impression:a; CT.CHEST CT.HEAD table imaging impression:a,b",
         "none"},
        {"and changes it",
         "CT.CHEST imaging impression:a; CT.CHEST CT.HEAD table imaging impression:c,b",
         "value for "},
    };
    assert_phrases(rows, objections);
}

static void
a_new_flag_or_note_is_a_doubt(void **)
{
    static const struct phrase_row rows[] = {
        {"a new note", "K=4; K=4 note:标本溶血", "doubt"},
        {"a known note", "K=4 note:标本溶血。请复查; K=4 note:标本溶血", "none"},
        {"a routine remark", "K=4; K=4 remark:本报告仅对所检标本负责", "none"},
        {"a remark on the report", "K=4; K=4 remark:标本溶血", "doubt"},
        {"a spoilt specimen", "K=4; K=4 state:溶血", "doubt"},
        {"the review is taken back", "K=4; K=4 preliminary", "doubt"},
        {"it never had one", "K=4 preliminary; K=4 preliminary", "none"},
        {"a new flag", "K=4; K=4 flag:H", "doubt"},
        {"a normal flag", "K=4; K=4 flag:N", "none"},
        {"the same flag", "K=4 flag:H; K=4 flag:H", "none"},
        {"another flag", "K=4 flag:H; K=4 flag:L", "doubt"},
        {"another interval", "K=4 ref:3-5; K=4 ref:4.5-5", "doubt"},
        {"the same interval", "K=4 ref:3-5; K=4 ref:3-5", "none"},
        {"no interval", "K=4 ref:3-5; K=4", "none"},
        {"another specimen", "K=4 specimen:血清; K=4 specimen:尿", "doubt"},
        {"another side", "K=4 side:left; K=4 side:right", "doubt"},
        {"another program's spelling", "K=4 flag:H ref:3-5; K=4 flag:↑ ref:3至5 program:HIS",
         "none"},
        {"its first flag", "K=4; K=4 flag:↑ program:HIS", "doubt"},
        {"its plain copy", "K=4; K=4 program:HIS", "none"},
    };
    assert_phrases(rows, objections);
}

static void
what_is_uncertain_causes_no_notice(void **)
{
    static const struct phrase_row rows[] = {
        {"a draft", "K=4; K=5 draft", "untold"},
        {"a draft that agrees", "K=4; K=4 draft", "none"},
        {"a version without results", "K=4; waits", "untold"},
        {"one of another draw", "K=4; waits 9h", "unnamed"},
        {"a database that may lag", "K=4 program:HIS; K=5 polled 1m", "untold"},
        {"one that is ahead", "K=4 program:HIS; K=5 polled", "value for 5"},
        {"the database's own report", "K=4; K=5 polled 1m", "value for 5"},
        {"another program's message", "K=4 program:HIS; K=5 1m", "value for 5"},
    };
    assert_phrases(rows, objections);
}

static void
an_unexplained_code_casts_doubt_on_what_it_may_concern(void **)
{
    static const struct phrase_row rows[] = {
        {"the same value", "K=4; K=4 unexplained", "doubt"},
        {"another value", "K=4; K=5 unexplained polled", "value for 5"},
        {"a message about another test", "K=4; NA=140 unexplained", "unnamed"},
        {"a database's whole report", "K=4; NA=140 unexplained polled", "doubt"},
        {"another channel has sent it", "K=4 foreign; NA=140 unexplained polled", "unnamed"},
        {"it has another number", "K=4; NA=140 unexplained polled id:R2", "unnamed"},
    };
    assert_phrases(rows, objections);
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(another_value_or_a_withdrawal_is_the_gravest_objection),
        cmocka_unit_test(a_new_flag_or_note_is_a_doubt),
        cmocka_unit_test(what_is_uncertain_causes_no_notice),
        cmocka_unit_test(an_unexplained_code_casts_doubt_on_what_it_may_concern),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
