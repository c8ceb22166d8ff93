/* Goal: an acceptance meets an objection if its value has changed or has a new warning, and not
 * for what the physician had already seen (revision.h).  Method: tables of "the page that she
 * saw > the page now", in the words of pages.h. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "node/exchange/order/revision.h"
#include "tests/order/pages.h"

static struct test_page seen, now;

static void
open_pages(const char *given)
{
    char *first = phrase_copy(given), *second = strchr(first, '>');
    assert_non_null(second);
    *second++ = '\0';
    page_open(&seen, 'a', first);
    page_open(&now, 'b', second);
}

static void
close_pages(void)
{
    page_close(&seen);
    page_close(&now);
}

/* ---- the same value ---- */

static void
sameness(const char *given)
{
    open_pages(given);
    const bool is_same =
        order_same_value(&seen.model.answer, now.model.answer.results.at) != NULL;
    see_word(is_same ? "same" : "other");
    close_pages();
}

#define CULTURE "CULTURE | CULTURE=大肠埃希菌 "

static void
a_value_is_known_by_its_contents_and_not_by_its_log_entry(void **state)
{
    (void)state;
    static const struct phrase_row rows[] = {
        {"another value of its report was corrected", "K | K=4 1# > K | K=4 2#", "same"},
        {"it was not the page's first result", "K NA | NA=140; K=4 > K | K=4", "same"},
        {"it was corrected", "K | K=4 > K | K=4.4", "other"},
        {"its unit was", "K | K=4 > K | K=4 unit:mg/dL", "other"},
        {"another test has that number", "CA | CA=4 > K | K=4", "other"},
        {"another hospital has", "K | K=4 > K | K=4 h2", "other"},
        {"another draw has", "K | K=4 > K | K=4 10h", "other"},
        {"another report has", "K | K=4 id:7 > K | K=4 id:8", "other"},
        {"the impression was corrected",
         "| CT.HEAD.PLAIN impression:正常 > | CT.HEAD.PLAIN impression:出血", "other"},
        {"the side was", "| US.LEG_VEIN side:left > | US.LEG_VEIN side:right", "other"},
        {"its report is now closed", "K | K=4 1# > K | K closed 1#", "other"},
        {"two closed reports may hide anything", "K | K closed 1# > K | K closed 1#", "other"},
        {"a culture is unchanged", CULTURE "amp=S gen=S > " CULTURE "amp=S gen=S", "same"},
        {"a susceptibility was corrected", CULTURE "amp=S gen=S > " CULTURE "amp=R gen=S",
         "other"},
        {"one was cancelled", CULTURE "amp=S gen=S > " CULTURE "amp=S gen=S status:cancelled",
         "other"},
        {"one was added", CULTURE "amp=S > " CULTURE "amp=S gen=R", "other"},
    };
    assert_phrases(rows, sameness);
}

/* ---- objections ---- */

/* See "none", or the accepted test with the result that speaks against it and the reason. */
static void
objection(const char *given)
{
    open_pages(given);
    const struct objection o = order_objection(&seen.model, &now.model, 0);
    if (o.row == NULL) {
        see_word("none");
    } else if (o.causes == CAUSE_NONE) {
        SEE("%s: %s is gone", o.accepted->name, o.row->value);
    } else {
        SEE("%s: %s %s", o.accepted->name, o.row->opened ? o.row->value : "closed",
            o.words != NULL ? o.words : offer_decide(o.causes)->name);
    }

    /* A changed order judges each accepted value by itself, and must come to the same. */
    const struct order_row *accepted =
        o.row != NULL ? o.accepted : seen.model.answer.results.at;
    if (accepted->outcome == ROW_ACCEPTED) {
        assert_ptr_equal(
            order_objection_to(&seen.model, seen.model.at, accepted, &now.model, now.model.at)
                .row,
            o.row);
    }
    close_pages();
}

#define ACCEPTED "K | K=4 accepted 1# > "
#define SUSPENDED "the issuer has left, is suspended or is rectifying"

static void
only_what_she_relies_on_meets_an_objection(void **state)
{
    (void)state;
    static const struct phrase_row rows[] = {
        {"she has accepted the value", ACCEPTED "K | K=4 disputed", "K: 4 warning"},
        {"she has ticked Accept", "K ticks-accept | K=4 > K | K=4 disputed", "K: 4 warning"},
        {"the page has only preselected it", "K | K=4 > K | K=4 disputed", "none"},
        {"she has ticked Repeat", "K ticks-repeat | K=4 > K | K=4 disputed", "none"},
        {"the value came after she had confirmed",
         "K ticks-accept confirmed | K=4 > K | K=4 disputed", "none"},
        {"the line's history has gone", "K ticks-accept | K=4; K=4.2 3d > K | K=4", "none"},
    };
    assert_phrases(rows, objection);
}

static void
an_unchanged_value_meets_an_objection_for_a_new_warning(void **state)
{
    (void)state;
    static const struct phrase_row rows[] = {
        {"nothing has changed", ACCEPTED "K | K=4", "none"},
        {"its flag was corrected", ACCEPTED "K | K=4 abnormal", "K: 4 abnormal"},
        {"the rules now bar it", ACCEPTED "K | K=4 barred", "K: 4 rules"},
        {"its issuer was suspended", ACCEPTED "K | K=4 suspended", "K: 4 " SUSPENDED},
        {"that also bars it", ACCEPTED "K | K=4 suspended barred", "K: 4 " SUSPENDED},
        {"a critical value is graver than that",
         ACCEPTED "K | K=6.9 critical 0d; K=4 suspended", "K: 6.9 critical"},
        {"it is only no longer preselected", ACCEPTED "K | K=4 left-to-her", "none"},
        {"it has a new remark", ACCEPTED "K | K=4 published-late", "none"},
        {"she had read its warning", "K | K=4 haemolysed accepted > K | K=4 haemolysed",
         "none"},
        {"it has a second warning", "K | K=4 haemolysed accepted > K | K=4 haemolysed disputed",
         "K: 4 warning"},
        {"another network has a newer value", ACCEPTED "K | K=4 newer-in-county",
         "K: 4 newer-in-county"},
        {"she knew of that", "K | K=4 newer-in-county accepted > K | K=4 newer-in-county",
         "none"},
        {"a third network has one too",
         "K | K=4 newer-in-county accepted > K | K=4 newer-in-county newer-in-city",
         "K: 4 newer-in-city"},
        {"a critical value here is graver",
         ACCEPTED "K | K=6.9 critical 0d; K=4 newer-in-county", "K: 6.9 critical"},
    };
    assert_phrases(rows, objection);
}

static void
a_new_result_is_an_objection_if_it_warns_or_cannot_take_the_accepted_ones_place(void **state)
{
    (void)state;
    static const struct phrase_row rows[] = {
        {"a newer value is normal", ACCEPTED "K | K=4.2 0d; K=4", "none"},
        {"two newer ones are", ACCEPTED "K | K=4.2 0d; K=4.1 12h; K=4", "none"},
        {"a newer value is abnormal", ACCEPTED "K | K=5.8 abnormal 0d; K=4", "K: 5.8 abnormal"},
        {"an earlier one is", ACCEPTED "K | K=4; K=5.8 abnormal 3d", "none"},
        {"an earlier one has a banner", ACCEPTED "K | K=4; K=6.9 critical 3d",
         "K: 6.9 critical"},
        {"she had seen that banner",
         "K | K=4 accepted; K=6.9 critical 3d > K | K=4; K=6.9 critical 3d", "none"},
        {"the abnormal value that she accepted has a new entry",
         "K | K=5.8 abnormal accepted 1# > K | K=5.8 abnormal 2#", "none"},
        {"her own hospital has a newer value", ACCEPTED "K | K=4; K=4.2 own 0d",
         "K: 4.2 newer"},
        {"it has one of the line's other test",
         "K NA | K=4 accepted > K NA | K=4; NA=140 own 0d", "none"},
        {"the line now mixes two draws", "K NA | K=4 accepted > K NA | K=4; NA=140 0d",
         "K: 140 two_draws"},
        {"it did so when she accepted",
         "K NA | K=4 accepted; NA=141 3d > K NA | K=4; NA=140 0d", "none"},
    };
    assert_phrases(rows, objection);
}

static void
a_closed_report_is_an_objection_if_it_is_new_and_may_follow(void **state)
{
    (void)state;
    static const struct phrase_row rows[] = {
        {"it arrived after her look-up", ACCEPTED "K | K=4; K closed 0d 1h-arrived",
         "K: closed unread"},
        {"nobody knows when it arrived", ACCEPTED "K | K=4; K closed 0d", "K: closed unread"},
        {"it was there before her look-up", ACCEPTED "K | K=4; K closed 0d 3h-arrived", "none"},
        {"her page had shown it", "K | K=4 accepted; K closed 0d 2# > K | K=4; K closed 0d 2#",
         "none"},
        {"she had read it before its hospital fell silent",
         "K | K=4 accepted; K=4.2 barred 0d 2# > K | K=4; K closed 0d 2#", "none"},
        {"another hospital's log has the same entry number",
         ACCEPTED "K | K=4; K closed 0d 1# h2", "K: closed unread"},
        {"it was taken back after a colleague had used it",
         ACCEPTED "K | K=4; K closed 0d cancelled used-and-withdrawn", "none"},
        {"it is of an earlier day", ACCEPTED "K | K=4; K closed 3d", "none"},
        {"it is of another test", ACCEPTED "K | K=4; NA closed 0d", "none"},
        {"it is restricted and may be newer",
         ACCEPTED "K | K=4 maybe-outdated; NA closed 0d restricted", "K: closed unread"},
        {"it is restricted and of the same draw", ACCEPTED "K | K=4; NA closed 0d restricted",
         "none"},
        {"another report is the one that may be newer",
         ACCEPTED "K | K=4 maybe-outdated; NA closed 0d", "none"},
    };
    assert_phrases(rows, objection);
}

static void
a_value_is_gone_unless_its_hospital_is_merely_silent(void **state)
{
    (void)state;
    static const struct phrase_row rows[] = {
        {"it has disappeared", ACCEPTED "K |", "K: 4 is gone"},
        {"it was corrected to a normal value", ACCEPTED "K | K=4.4", "K: 4 is gone"},
        {"it was corrected to a critical one", ACCEPTED "K | K=6.9 critical",
         "K: 6.9 critical"},
        {"its hospital is silent", ACCEPTED "K h1-silent | K closed 1#", "none"},
        {"the silent hospital has withdrawn it", ACCEPTED "K h1-silent | K closed 1# withdrawn",
         "K: 4 is gone"},
        {"it has withdrawn another report",
         ACCEPTED "K h1-silent | K closed 1#; K closed 5d withdrawn", "none"},
        {"a hospital has disputed it meanwhile", ACCEPTED "K h1-silent | K closed 1# queried",
         "K: closed queried"},
        {"an open value shows its dispute itself",
         ACCEPTED "K | NA=140 1# queried; K=4 1# queried", "K: 4 warning"},
        {"she knew of the dispute",
         "K | K=4 doubted queried accepted 1# > K h1-silent | K closed 1# queried", "none"},
        {"it was disputed again",
         "K | K=4 doubted queried accepted 1# > K h1-silent | K closed 1# queried again",
         "K: closed queried"},
        {"another report is disputed",
         ACCEPTED "K h1-silent | K closed 1#; K closed 5d queried", "none"},
        {"the closed report has another remark",
         ACCEPTED "K h1-silent | K closed 1# published-late", "none"},
        {"a critical value is graver than the dispute",
         ACCEPTED "K h1-silent | K=6.9 critical 0d h2; K closed 1# queried", "K: 6.9 critical"},
        {"another hospital is silent", "K | K=4 h2 accepted > K h1-silent |", "K: 4 is gone"},
    };
    assert_phrases(rows, objection);
}

#define BOTH "K NA | K=4 accepted; NA=140 accepted > "

static void
the_gravest_objection_is_named_with_the_acceptance_of_its_own_test(void **state)
{
    (void)state;
    static const struct phrase_row rows[] = {
        {"the first test is abnormal", BOTH "K NA | K=5.8 abnormal 0d; NA=141 0d; K=4; NA=140",
         "K: 5.8 abnormal"},
        {"the second is", BOTH "K NA | K=4.2 0d; NA=128 abnormal 0d; K=4; NA=140",
         "NA: 128 abnormal"},
        {"the first is critical and the second abnormal",
         BOTH "K NA | K=6.9 critical 0d; NA=128 abnormal 0d; K=4; NA=140", "K: 6.9 critical"},
        {"the first is abnormal and the second critical",
         BOTH "K NA | K=5.8 abnormal 0d; NA=110 critical 0d; K=4; NA=140", "NA: 110 critical"},
        {"the abnormal value is later only than the other test",
         "K NA | K=4 3d accepted; NA=140 preliminary accepted > K NA | K=4 3d; NA=140 "
         "preliminary; NA=128 abnormal 2d",
         "K: 128 abnormal"},
    };
    assert_phrases(rows, objection);
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_value_is_known_by_its_contents_and_not_by_its_log_entry),
        cmocka_unit_test(only_what_she_relies_on_meets_an_objection),
        cmocka_unit_test(an_unchanged_value_meets_an_objection_for_a_new_warning),
        cmocka_unit_test(
            a_new_result_is_an_objection_if_it_warns_or_cannot_take_the_accepted_ones_place),
        cmocka_unit_test(a_closed_report_is_an_objection_if_it_is_new_and_may_follow),
        cmocka_unit_test(a_value_is_gone_unless_its_hospital_is_merely_silent),
        cmocka_unit_test(the_gravest_objection_is_named_with_the_acceptance_of_its_own_test),
    };
    return cmocka_run_group_tests(tests, pages_begin, pages_end);
}
