/* Goal: another network's recall reaches exactly the paper report that it was asked about.
 * Method: each row has results, the acceptances of a case file, and the fates that the other
 * network answers for the papers among them.  The expectations are model-labelled. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "node/exchange/order/other_papers.h"
#include "tests/order/pages.h"

static const char *const fates[] = {[HR__ANSWER__ACCEPTANCE__FATE__stands] = "stands",
                                    [HR__ANSWER__ACCEPTANCE__FATE__corrected] = "corrected",
                                    [HR__ANSWER__ACCEPTANCE__FATE__withdrawn] = "withdrawn"};

static Hr__Answer__Acceptance__Fate
take_fate(char *phrase)
{
    for (size_t i = 0; i < sizeof fates / sizeof *fates; i++) {
        if (fates[i] != NULL && phrase_take(phrase, fates[i])) {
            return (Hr__Answer__Acceptance__Fate)i;
        }
    }
    return HR__ANSWER__ACCEPTANCE__FATE__stands;
}

static void
add_case_file(Hr__Answer__Lookup *lookup, const char *given)
{
    lookup->case_file = page_message(&hr__answer__case_file__descriptor);
    lookup->case_file->accepted = page_take_bytes(PAGE_ROWS_MAX * sizeof(void *));
    FOR_PARTS (phrase, given, ";") {
        Hr__Answer__Acceptance *accepted = page_message(&hr__answer__acceptance__descriptor);
        accepted->fate = take_fate(phrase);
        accepted->asked = phrase_take_text(phrase, "item:");
        if (phrase_take(phrase, "paper")) {
            accepted->lack = HR__ANSWER__ACCEPTANCE__LACK__paper;
        }
        lookup->case_file->accepted[lookup->case_file->n_accepted++] = accepted;
    }
}

static void
see_results(const Hr__Answer__Lookup *lookup)
{
    for (size_t i = 0; i < lookup->n_results; i++) {
        const Hr__Answer__Result *result = lookup->results[i];
        if (result->recalled == NULL) {
            see_word("stands");
            continue;
        }

        const bool is_withdrawn =
            result->recalled->what == HR__ANSWER__RECALLED__WHAT__withdrawn;
        see_word(is_withdrawn ? "withdrawn" : "corrected");
        assert_false(result->preselected);
        assert_int_equal(result->n_decisions, 0);
    }
    for (size_t i = 0; lookup->case_file != NULL && i < lookup->case_file->n_accepted; i++) {
        see_word(fates[lookup->case_file->accepted[i]->fate]);
    }
}

/* Observe the items that the other network is asked about, and then each fate. */
static void
marked(const char *given)
{
    char *results = phrase_copy(given), *answered = strchr(results, '>');
    *answered++ = '\0';
    char *accepted = strchr(results, '+');
    if (accepted != NULL) {
        *accepted++ = '\0';
    }

    struct test_page page;
    page_open(&page, 'a', results);
    page.answer->found = &page.lookup;
    if (accepted != NULL) {
        add_case_file(&page.lookup, accepted);
    }

    json_auto_t *asked = other_papers_list(&page.lookup);
    SEE("%s", asked == NULL ? "nothing" : "");
    JSON_EACH (paper, asked) {
        see_word(json_text(paper, "item"));
    }
    SEE(":");

    /* What lies beyond the answer must not be read. */
    Hr__Answer__Acceptance__Fate list[] = {HR__ANSWER__ACCEPTANCE__FATE__withdrawn,
                                           HR__ANSWER__ACCEPTANCE__FATE__withdrawn,
                                           HR__ANSWER__ACCEPTANCE__FATE__withdrawn};
    Hr__Answer__Lookup theirs = HR__ANSWER__LOOKUP__INIT;
    theirs.paper_fates = list;
    FOR_PARTS (word, answered, " ") {
        list[theirs.n_paper_fates++] = take_fate(word);
    }
    other_papers_mark(page.answer, &theirs);
    see_results(&page.lookup);
    page_close(&page);
}

static void
each_fate_goes_to_its_own_paper(void **)
{
    static const struct phrase_row rows[] = {
        {"there is no paper", "K | K=4 >", "nothing: stands"},
        {"it stands", "K | K=4 paper > stands", "LAB.K: stands"},
        {"it was withdrawn", "K | K=4 paper > withdrawn", "LAB.K: withdrawn"},
        {"the second was corrected", "K NA | K=4; K=5 paper; NA=140 paper > stands corrected",
         "LAB.K LAB.NA: stands stands corrected"},
        {"one has no row", "K NA | K=4 paper closed; NA=140 paper > withdrawn",
         "LAB.NA: stands withdrawn"},
        {"our network has recalled it", "K | K=4 paper withdrawn no-verdict > withdrawn",
         "LAB.K: corrected"},
        {"a case file has papers", "K | K=4 paper + item:a; item:b paper > stands withdrawn",
         "LAB.K b: stands stands withdrawn"},
        {"its graver fate stays", "K | K=4 + item:a paper withdrawn > corrected",
         "a: stands withdrawn"},
        {"the answer has no fates", "K | K=4 paper + item:a paper >", "LAB.K a: stands stands"},
    };
    assert_phrases(rows, marked);
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(each_fate_goes_to_its_own_paper),
    };
    return cmocka_run_group_tests(tests, pages_begin, pages_end);
}
