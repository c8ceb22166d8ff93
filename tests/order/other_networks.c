/* Goal: another network's answer speaks against a result, and against "nothing found", exactly
 * if it has something that ours lacks (other_networks.h).  Method: tables of two answers in the
 * words of pages.h.  Ours stands before ">", and both are for an order of potassium. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "node/exchange/order/other_networks.h"
#include "proto/memory.h"
#include "tests/order/pages.h"

/* Make room for one more pointer in a list of a message, and return that place. */
#define NEXT(message, list)                                                                    \
    ((message)->list = (message)->n_##list > 0                                                 \
                           ? (message)->list                                                   \
                           : page_take_bytes(PAGE_ROWS_MAX * sizeof(void *)),                  \
     &(message)->list[(message)->n_##list++])

/* Each result is of a report of its own, unless it has an `id:`. */
static Hr__Answer__Result *
add_result(struct test_page *page, char *phrase)
{
    const bool is_undated = phrase_take(phrase, "undated");
    const bool is_unnamed = phrase_take(phrase, "unnamed");
    const bool is_other_assay = phrase_take(phrase, "other-assay");
    page_add_result(page, phrase);

    const size_t at = page->lookup.n_results - 1;
    Hr__Answer__Result *result = page->results[at];
    page->verdicts[at].caveats.memory = &page->answer->box.arena;
    result->correction = strcmp(result->status, "corrected") == 0;
    result->examined = is_undated ? 0 : result->examined;
    result->asked = is_unnamed ? text_of("") : result->asked;
    if (result->row == NULL && result->recalled != NULL) {
        result->status = text_of("withdrawn");
    }
    if (result->row != NULL && result->row->report->report_id[0] == '\0') {
        result->row->report->report_id = result->decisions[0]->entry;
    }
    if (is_other_assay) {
        result->unjudged = true;
        result->asked = page->items[0]->item;
        result->answers = text_of(hr_answer_name(HR_ANSWERS_NOT));
    }
    return result;
}

/* With one of these words, a phrase is no result of the answer:
 *
 *   skipped  an older report that was only counted.
 *   unread   a report that may have the test, or with `unnamed` any test.
 *   assay    an abnormal value of a test that was not ordered.
 *   notice   the correction of a value that was used here. */
static void
add_report(struct test_page *page, char *phrase)
{
    const bool is_skipped = phrase_take(phrase, "skipped");
    const bool is_unread = phrase_take(phrase, "unread");
    const bool is_assay = phrase_take(phrase, "assay");
    const bool is_notice = phrase_take(phrase, "notice");
    const Hr__Answer__Result *result = add_result(page, phrase);
    Hr__Answer__Lookup *lookup = &page->lookup;
    lookup->n_results -= is_skipped || is_unread || is_assay || is_notice;

    if (is_unread || is_assay) {
        Hr__Answer__Assay *assay = page_message(&hr__answer__assay__descriptor);
        assay->examined_ms = result->examined_ms;
        if (is_assay) {
            assay->value = page_message(&hr__answer__critical__descriptor);
            assay->value->item = assay->analyte = result->item;
            assay->abnormal = true;
        } else {
            assay->asked = result->asked;
        }
        *NEXT(lookup, assays) = assay;
        return;
    }

    if (is_notice) {
        Hr__Answer__Correction *notice = page_message(&hr__answer__correction__descriptor);
        notice->issuer = result->issuer;
        notice->item = result->item;
        *NEXT(lookup, corrections) = notice;
        return;
    }

    for (size_t i = 0; i < lookup->n_items; i++) {
        Hr__Answer__Asked *item = page->items[i];
        if (strcmp(item->item, result->asked) != 0) {
            continue;
        }
        item->found = HR__ANSWER__FOUND__OF__results;
        item->results++;
        if (is_skipped) {
            Hr__Answer__Skipped *skipped = page_message(&hr__answer__skipped__descriptor);
            skipped->issuer = result->issuer;
            skipped->examined = result->examined;
            *NEXT(item, skipped) = skipped;
        }
    }
}

/* Sodium is ordered too.  The answer may be `failed`, `h1-silent` or `incomplete`. */
static void
open_answer(struct test_page *page, char name, char *phrase)
{
    page_open(page, name, phrase_take(phrase, "h1-silent") ? "h1-silent K NA |" : "K NA |");
    page->answer->found = &page->lookup;
    page->answer->told.caveats.memory = &page->answer->box.arena;
    page->items[0]->found = page->items[1]->found = HR__ANSWER__FOUND__OF__none;
    page->items[0]->unread = phrase_take(phrase, "incomplete");
    FOR_PARTS (report, phrase + strspn(phrase, " "), ";") {
        add_report(page, report);
    }
}

static struct test_page ours, theirs;

static void
compare(const char *given)
{
    char *first = phrase_copy(given), *second = strchr(first, '>');
    *second++ = '\0';
    const bool failed = phrase_take(second, "failed");
    open_answer(&ours, 'a', first);
    open_answer(&theirs, 'b', second);

    const struct other_answer other = {.network = "city",
                                       .answer = failed ? order_answer_new()
                                                        : order_answer_hold(theirs.answer),
                                       .failed = failed};
    ours.answer->others = xmemdup(&other, sizeof other);
    other_networks_compare(ours.answer);
}

static void
close_answers(void)
{
    page_close(&ours);
    page_close(&theirs);
}

static void
news(const char *given)
{
    compare(given);
    see_word(other_networks_is_news(&ours.lookup, theirs.results[0]) ? "news" : "known");
    close_answers();
}

static void
only_a_result_that_our_answer_lacks_is_news(void **state)
{
    (void)state;
    static const struct phrase_row rows[] = {
        {"we have none", "> K=4.4", "news"},
        {"we have another", "K=4.1 > K=4.4 3d", "news"},
        {"we have the same", "K=4.4 id:A > K=4.4 id:A", "known"},
        {"we have its correction", "K=4.1 id:A corrected > K=4.4 id:A", "known"},
        {"it corrects ours", "K=4.1 id:A > K=4.4 id:A corrected", "news"},
        {"it was cancelled", "> K=4.4 cancelled", "known"},
        {"we count it as history", "K skipped 20d; K skipped 9d > K=4.4 20d", "known"},
        {"our history is of another day", "K skipped 9d > K=4.4 20d", "news"},
        {"our history is of another hospital", "K skipped 20d h2 > K=4.4 20d", "news"},
        {"our history is of another test", "NA skipped 20d > K=4.4 20d", "news"},
        {"our own, of a test that we have", "K=4.1 > K=4.4 own", "known"},
        {"our own, and not opened", "K=4.1 > K closed own", "known"},
        {"our own, and critical", "K=4.1 > K=6.9 own critical", "news"},
        {"our own, of a test that we lack", "NA=140 > K=4.4 own", "news"},
    };
    assert_phrases(rows, news);
}

/* Observe what the other network says against our first result. */
static void
objections(const char *given)
{
    compare(given);
    CAVEATS_EACH (caveat, &ours.verdicts[0].caveats) {
        assert_string_equal(caveat->network, "city");
        assert_true(caveat->against && ours.answer->news.any);
        if (strstr(caveat->text, "may have a newer result or a correction") != NULL) {
            see_word("unsure");
            continue;
        }

        if (other_networks_have_recalled(&ours.verdicts[0].caveats)) {
            page_remake(&ours);
            assert_int_equal(ours.model.at->offer, OFFER_NOTHING);
            see_word("barred");
        } else {
            see_word(strstr(caveat->text, "city has a newer result") != NULL ? "newer"
                                                                             : "reading");
        }
        if (strstr(caveat->text, "CRITICAL VALUE") != NULL) {
            see_word("critical");
        }
        FOR_PARTS (value, "4.4 4.7 6.9 肺癌", " ") {
            if (strstr(caveat->text, value) != NULL) {
                see_word(value);
            }
        }
    }
    close_answers();
}

#define CHEST "CT.CHEST.PLAIN uid"

static void
the_newest_value_of_another_network_is_named(void **state)
{
    (void)state;
    static const struct phrase_row rows[] = {
        {"it has nothing", "K=4.1 3d >", ""},
        {"a newer value", "K=4.1 3d > K=4.4", "newer 4.4"},
        {"a critical one", "K=4.1 3d > K=6.9 critical", "newer critical 6.9"},
        {"the newest comes first", "K=4.1 3d > K=4.4; K=4.7 2d", "newer 4.4"},
        {"the newest comes last", "K=4.1 3d > K=4.7 2d; K=4.4", "newer 4.4"},
        {"an older value", "K=4.1 3d > K=4.4 4d", ""},
        {"another test", "K=4.1 3d > NA=140", ""},
        {"we have it too", "K=4.1 3d; K=4.4 id:B > K=4.4 id:B", ""},
        {"it was not opened", "K=4.1 3d > K closed", "unsure"},
        {"the network was not searched", "K=4.1 3d > failed", "unsure"},
        {"a second reading is no newer result",
         CHEST " 4d impression:炎症 > " CHEST " h2 impression:肺癌", "reading 肺癌"},
    };
    assert_phrases(rows, objections);
}

static void
a_recall_that_reaches_another_network_first_speaks_against_a_result(void **state)
{
    (void)state;
    static const struct phrase_row rows[] = {
        {"the same version", "K=4.1 id:A > K=4.1 id:A", ""},
        {"a correction", "K=4.1 id:A > K=4.4 id:A corrected", "barred 4.4"},
        {"the version that we have corrected", "K=4.1 id:A corrected > K=4.4 id:A", ""},
        {"a withdrawal of that day", "K=4.1 > K closed withdrawn", "barred"},
        {"a withdrawal of another test", "K=4.1 > NA closed withdrawn", "unsure"},
        {"a withdrawal without a day", "K=4.1 > K closed withdrawn undated", "unsure"},
        {"a withdrawal of another day", "K=4.1 > K closed withdrawn 2d", ""},
        {"another hospital's withdrawal", "K=4.1 > K closed withdrawn h2", ""},
        {"we know of that withdrawal", "K=4.1; K closed withdrawn > K closed withdrawn", ""},
        {"our result still stands there", "K=4.1 id:A > K=4.1 id:A; K closed withdrawn", ""},
        {"a closed report that is not recalled", "K=4.1 > NA closed", ""},
        {"the recall of another, opened report", "K=4.1 > NA=140 withdrawn", ""},
        {"a notice of a correction", "K=4.1 > K notice", "unsure"},
        {"a notice about another test", "K=4.1 > NA notice", ""},
        {"we have that notice too", "K=4.1; K notice > K notice", ""},
    };
    assert_phrases(rows, objections);
}

static void
a_later_unread_report_speaks_against_a_laboratory_value(void **state)
{
    (void)state;
    static const struct phrase_row rows[] = {
        {"it may have the test", "K=4.1 3d > K unread", "unsure"},
        {"it may have any test", "K=4.1 3d > K unread unnamed", "unsure"},
        {"it may have another test", "K=4.1 3d > NA unread", ""},
        {"it is older", "K=4.1 3d > K unread 4d", ""},
        {"it is of the same moment", "K=4.1 3d > K unread 3d", ""},
        {"it was read, and is of another test", "K=4.1 3d > NA assay", ""},
        {"ours is on paper", "K=4.1 3d paper > K unread", ""},
        {"ours is an examination", CHEST " 3d > K unread unnamed", ""},
        {"our network warns already", "K=4.1 3d maybe-outdated > K unread", ""},
        {"they have only an older value", "K=4.1 3d > K=4.4 4d; K unread", "unsure"},
        {"they have our value, and see no doubt", "K=4.1 3d id:A > K=4.1 3d id:A; K unread",
         ""},
        {"they have our value, and doubt it", "K=4.1 3d id:A > K=4.1 3d id:A maybe-outdated",
         "unsure"},
    };
    assert_phrases(rows, objections);
}

/* Observe what the answer says of potassium in the other network. */
static void
elsewhere(const char *given)
{
    compare(given);
    SEE("%s", ours.items[0]->elsewhere);
    close_answers();
}

static void
nothing_is_found_only_if_the_other_network_has_nothing_either(void **state)
{
    (void)state;
    static const char has[] = "another network has a result of this test",
                      may_have[] = "another network may have a result of this test";
    static const struct phrase_row rows[] = {
        {"it has nothing", ">", ""},
        {"it has the test", "> NA=140; K=4.4", has},
        {"it has only our own result", "> K=4.4 own", has},
        {"it has another test", "> NA=140", ""},
        {"it has another assay", "> BG.K=4.4 other-assay", ""},
        {"its result was cancelled", "> K=4.4 cancelled", ""},
        {"it was not searched", "> failed", may_have},
        {"its search was incomplete", "> incomplete", may_have},
        {"a hospital is silent there", "> h1-silent", may_have},
        {"one is silent, beside a cancelled result", "> h1-silent K=4.4 cancelled", may_have},
    };
    assert_phrases(rows, elsewhere);
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(only_a_result_that_our_answer_lacks_is_news),
        cmocka_unit_test(the_newest_value_of_another_network_is_named),
        cmocka_unit_test(a_recall_that_reaches_another_network_first_speaks_against_a_result),
        cmocka_unit_test(a_later_unread_report_speaks_against_a_laboratory_value),
        cmocka_unit_test(nothing_is_found_only_if_the_other_network_has_nothing_either),
    };
    (void)words_speak(true);
    return cmocka_run_group_tests(tests, pages_begin, pages_end);
}
