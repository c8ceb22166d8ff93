/* Goal: a changed order keeps the physician's choices as carry.h and connect.md promise: a
 * repeat follows its test, and an acceptance holds only while nothing speaks against it.
 * Method: tables of pages in the words of pages.h.  ">" leads from each page to the next, and
 * the last is the changed order.  The pages are called a, b and c. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "node/exchange/order/carry.h"
#include "tests/order/pages.h"

enum { PAGES_MAX = 3 };

static struct test_page pages[PAGES_MAX];
static size_t page_count;

/* Return the changed order with the choices that it has taken. */
static const struct order_model *
carry_on(const char *given)
{
    bool same_network[PAGES_MAX] = {false};
    page_count = 0;
    FOR_PARTS (phrase, given, ">") {
        assert_true(page_count < PAGES_MAX);
        same_network[page_count] = !phrase_take(phrase, "other-network");
        page_open(&pages[page_count], (char)('a' + page_count), phrase);
        page_count++;
    }

    struct test_page *now = &pages[page_count - 1];
    struct carry c = carry_begin(&now->model, &now->choices);
    for (size_t i = page_count - 1; i-- > 0;) {
        carry_from(&c, &pages[i].model, same_network[i]);
    }
    json_decref(c.open);
    page_remake(now);
    return &now->model;
}

static void
close_pages(void)
{
    for (size_t i = 0; i < page_count; i++) {
        page_close(&pages[i]);
    }
}

/* See each result as "open", or with its outcome, the decision under which that was logged, and
 * a repeat's reason.  Then see "warned:N" if the line N tells her of an earlier repeat. */
static void
choices(const char *given)
{
    const struct order_model *now = carry_on(given);
    ROWS_EACH (r, now->answer.results) {
        assert_int_equal(r->carried, r->outcome != ROW_UNDECIDED);
        if (r->outcome == ROW_ACCEPTED) {
            see_word("accepted:");
            SEE("%s", r->recorded_as);
        } else if (r->outcome == ROW_REPEATED) {
            see_word("repeated:");
            SEE("%s:%s", r->recorded_as, r->reason.code);
        } else {
            see_word("open");
        }
    }
    LINES_EACH (l, now) {
        if (l->repeated_before) {
            assert_int_not_equal(l->offer, OFFER_PRESELECTED);
            SEE(" warned:%zu", l->index);
        }
    }
    close_pages();
}

#define LEFT_LEG "US.LEG_VEIN name:下肢静脉彩超 side:left "
#define REPEATED "K ticks-repeat confirmed | K=4 repeated > "
#define ACCEPTED "K ticks-accept confirmed | K=4 accepted > "

static void
a_repeat_follows_its_test_to_the_result_that_is_now_offered(void **state)
{
    (void)state;
    static const struct phrase_row rows[] = {
        {"she adds a line", REPEATED "K, NA | K=4; NA=140", "repeated:a0:logged open warned:0"},
        {"the test moves into a panel", REPEATED "CL, NA K | CL=99; NA=140; K=4",
         "open open repeated:a0:logged warned:1"},
        {"the test is now monitoring", REPEATED "K | K=4 monitoring", "open"},
        {"the log ends with that repeat", REPEATED "K | K=4 decided-in-log repeated-in-log",
         "repeated:a0:logged warned:0"},
        {"she has since accepted it in another tab", REPEATED "K | K=4 decided-in-log",
         "open warned:0"},
        {"the value was corrected", REPEATED "K | K=4.4", "repeated:a0:logged warned:0"},
        {"a newer value has made it history", REPEATED "K | K=4.4 0d; K=4",
         "repeated:a0:logged open warned:0"},
        {"her own hospital has a value", REPEATED "K | K=4; K=4.4 own 0d",
         "repeated:a0:logged open warned:0"},
        {"a report without a verdict has come", REPEATED "K | K=4; K closed 0d",
         "repeated:a0:logged open warned:0"},
        {"the line now offers only its other test", REPEATED "K NA | K=4 barred; NA=140",
         "repeated:a0:logged open"},
        {"she repeated it on the result's own page", "K | K=4 repeated alone > K | K=4",
         "repeated:a0:logged warned:0"},
        {"the earlier page had itself carried the repeat", "K | K=4 repeated > K | K=4",
         "repeated:a0:logged warned:0"},
        {"the value arrived after she had confirmed",
         "K ticks-repeat confirmed | K=4.4 > K | K=4.4", "repeated:a0:typed warned:0"},
        {"she now orders the other side",
         "US.LEG_VEIN side:left | " LEFT_LEG "repeated > US.LEG_VEIN side:right | " LEFT_LEG,
         "open"},
    };
    assert_phrases(rows, choices);
}

static void
an_unconfirmed_repeat_or_one_of_another_network_only_ends_the_preselection(void **state)
{
    (void)state;
    static const struct phrase_row rows[] = {
        {"she ticked Repeat without confirming", "K ticks-repeat | K=4 > K | K=4",
         "open warned:0"},
        {"she ticked it after an acceptance", "K ticks-repeat | K=4 accepted > K | K=4",
         "open warned:0"},
        {"another network logged the repeat", "K other-network | K=4 repeated > K | K=4",
         "open warned:0"},
        {"another network logged an acceptance", "other-network " ACCEPTED "K | K=4", "open"},
        {"another network's repeat overrules an acceptance",
         ACCEPTED "K other-network | K=4.4 repeated > K | K=4", "open warned:0"},
        {"so does a repeat that she has only ticked there",
         ACCEPTED "K other-network ticks-repeat | K=4.4 > K | K=4", "open warned:0"},
        {"so does its acceptance of another value",
         ACCEPTED "K other-network | K=4.4 accepted > K | K=4", "open"},
        {"that also overrules a repeat",
         "K | K=4 repeated > K other-network | K=4.4 accepted > K | K=4", "open"},
        {"another network agrees", ACCEPTED "other-network " ACCEPTED "K | K=4", "accepted:a0"},
        {"she decided nothing there", ACCEPTED "K other-network | K=4.4 > K | K=4",
         "accepted:a0"},
        {"she ticked Accept without confirming", "K ticks-accept | K=4 > K | K=4", "open"},
        {"only the page had advised a repeat", "K | K=4 too-old 20d > K | K=4.4", "open"},
        {"her repeat was of the line's other test",
         "K NA ticks-repeat confirmed | K=4 barred; NA=140 repeated > K | K=4.4", "open"},
    };
    assert_phrases(rows, choices);
}

static void
an_acceptance_holds_for_the_same_value_while_nothing_speaks_against_it(void **state)
{
    (void)state;
    static const struct phrase_row rows[] = {
        {"she adds a line", ACCEPTED "K, NA | K=4; NA=140", "accepted:a0 open"},
        {"the value was corrected", ACCEPTED "K | K=4.4", "open"},
        {"it is now disputed", ACCEPTED "K | K=4 disputed", "open"},
        {"her line now has a critical value", ACCEPTED "K NA | K=4; NA=110 critical",
         "open open"},
        {"another line has it", ACCEPTED "K, NA | K=4; NA=110 critical", "accepted:a0 open"},
        {"her line is now urgent", ACCEPTED "K urgent | K=4", "open"},
        {"another line is", ACCEPTED "K, NA urgent | K=4; NA=140", "accepted:a0 open"},
        {"an urgent line has the value too", ACCEPTED "K, K NA urgent | K=4; NA=140",
         "open open"},
        {"the log knows of a later repeat", ACCEPTED "K | K=4 repeated-in-log", "open"},
        {"the log knows of the acceptance", ACCEPTED "K | K=4 accepted-in-log", "accepted:a0"},
        {"her panel is drawn whole", ACCEPTED "K NA CL whole-lines | K=4", "open"},
        {"her HIS can split it", ACCEPTED "K NA CL | K=4", "accepted:a0"},
        {"it was typed from paper", "K | K=4 paper accepted > K | K=4 paper", "accepted:a0"},
        {"her hospital has repeated the scan since",
         "CT.HEAD.PLAIN | CT.HEAD.PLAIN accepted > CT.HEAD.PLAIN | CT.HEAD.PLAIN remeasured",
         "open"},
        {"her line has a second scan, which is still offered",
         "CT.HEAD.PLAIN CT.CHEST.PLAIN | CT.HEAD.PLAIN accepted; CT.CHEST.PLAIN > "
         "CT.HEAD.PLAIN CT.CHEST.PLAIN | CT.HEAD.PLAIN remeasured; CT.CHEST.PLAIN",
         "open open"},
        {"the rules leave the new test to her, like the old",
         "K, CL | K=4 left-to-her accepted; CL=99 > K NA | K=4 left-to-her; NA=140 left-to-her",
         "accepted:a0 open"},
        {"she had repeated an abnormal value that still shows",
         "K | K=4 preliminary accepted; K=5.8 abnormal 3d repeated alone > K | K=4 "
         "preliminary; K=5.8 abnormal 3d",
         "accepted:a0 repeated:a1:logged"},
        {"she now orders the other side",
         "US.LEG_VEIN side:left | " LEFT_LEG "accepted > US.LEG_VEIN side:right | " LEFT_LEG,
         "open"},
    };
    assert_phrases(rows, choices);
}

static void
the_latest_page_that_let_her_decide_on_a_test_counts(void **state)
{
    (void)state;
    static const struct phrase_row rows[] = {
        {"she accepted what she had repeated", REPEATED "" ACCEPTED "K | K=4", "accepted:b0"},
        {"she repeated what she had accepted", ACCEPTED "" REPEATED "K | K=4",
         "repeated:b0:logged warned:0"},
        {"the latest page lacks the test",
         ACCEPTED "NA | NA=140 accepted > K, NA | K=4; NA=140", "accepted:a0 accepted:b0"},
        {"it offers the test and has no answer", ACCEPTED "K | K=4 > K | K=4", "open"},
        {"it could not open the report", REPEATED "K | K closed > K | K=4",
         "repeated:a0:logged warned:0"},
        {"her old repeat is history, and its successor was corrected",
         "K | K=4 accepted; K=4.2 3d repeated > K | K=4.4", "open"},
    };
    assert_phrases(rows, choices);
}

/* ---- a new confirmation ---- */

static void
confirmation(const char *given)
{
    see_word(carry_settles(carry_on(given)) ? "settled" : "asks");
    close_pages();
}

static void
a_page_needs_no_confirmation_if_carried_choices_answer_all_its_lines(void **state)
{
    (void)state;
    static const struct phrase_row rows[] = {
        {"the new line has no result", ACCEPTED "K, NA | K=4", "settled"},
        {"a repeat is carried", REPEATED "K, NA | K=4", "settled"},
        {"the line also has history", "K | K=4 accepted; K=4.2 3d > K | K=4; K=4.2 3d",
         "settled"},
        {"nothing is carried", ACCEPTED "NA |", "asks"},
        {"her acceptance of the only result has lapsed",
         "K | K=4 may accepted > K | K=4.4 may left-to-her", "asks"},
        {"she has touched the new page", ACCEPTED "K ticks-accept | K=4", "asks"},
        {"the new line is preselected", ACCEPTED "K, NA | K=4; NA=140", "asks"},
        {"it needs her choice", ACCEPTED "K, NA | K=4; NA=128 abnormal", "asks"},
        {"no rule requires an answer to it", ACCEPTED "K, NA | K=4; NA=140 may left-to-her",
         "settled"},
        {"such a line is preselected", ACCEPTED "K, NA | K=4; NA=140 may", "asks"},
        {"it has a danger to note", ACCEPTED "K, NA | K=4; NA=110 critical barred", "asks"},
        {"one line joins an accepted and a repeated test",
         "K, NA | K=4 accepted; NA=140 repeated > K NA | K=4; NA=140", "asks"},
        {"accepting would drop a panel's remainder", ACCEPTED "K rest | K=4", "asks"},
        {"repeating keeps it", REPEATED "K rest | K=4", "settled"},
        {"accepting would drop a pathology line",
         "PATH.REPORT | PATH.REPORT accepted > PATH.REPORT | PATH.REPORT", "asks"},
    };
    assert_phrases(rows, confirmation);
}

static void
an_acceptance_ends_when_its_line_becomes_a_recheck(void **)
{
    static const struct phrase_row rows[] = {
        {"the line now asks for a new value", ACCEPTED "K recheck | K=4", "open"},
        {"it did so before",
         "K recheck ticks-accept confirmed | K=4 accepted > K recheck | K=4", "accepted:a0"},
    };
    assert_phrases(rows, choices);
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_repeat_follows_its_test_to_the_result_that_is_now_offered),
        cmocka_unit_test(
            an_unconfirmed_repeat_or_one_of_another_network_only_ends_the_preselection),
        cmocka_unit_test(
            an_acceptance_holds_for_the_same_value_while_nothing_speaks_against_it),
        cmocka_unit_test(the_latest_page_that_let_her_decide_on_a_test_counts),
        cmocka_unit_test(a_page_needs_no_confirmation_if_carried_choices_answer_all_its_lines),
        cmocka_unit_test(an_acceptance_ends_when_its_line_becomes_a_recheck),
    };
    return cmocka_run_group_tests(tests, pages_begin, pages_end);
}
