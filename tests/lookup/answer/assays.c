/* Goal: a result gets a caveat for a newer value by another assay that is not normal, and for
 * no other, as RESULTS.md promises.  Method: tables in the words of staged.h.  The daemon lists
 * the assays, and the client judges the first row.  The clinical expectations are
 * model-labelled. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "node/exchange/lookup/answer/abnormal.h"
#include "node/exchange/lookup/answer/caveat_find.h"
#include "proto/words.h"
#include "tests/lookup/staged.h"
#include "tests/whole/rows.h"

static Hr__Answer__Lookup answer;
static Hr__Answer__Result results[STAGED_MAX];

/* Every report with a summary counts as selected for another assay of the first ordered item.
 */
static void
make_answer(const char *given)
{
    static Hr__Answer__Result *list[STAGED_MAX];
    static Hr__Answer__Row rows[STAGED_MAX];
    struct lookup *lookup = stage(given, STAGE_ROWS);
    for (size_t i = 0; i < lookup->leaf_count; i++) {
        if (!lookup->leaves[i].c.held && !lookup->leaves[i].c.brief_bad) {
            item_set_add(&lookup->leaves[i].use.assays, 0);
        }
    }

    hr__answer__lookup__init(&answer);
    answer.results = list;
    answer.n_results = lookup->result_count;
    for (size_t i = 0; i < lookup->result_count; i++) {
        const struct lookup_result *from = &lookup->results[i];
        struct lookup_leaf *leaf = &lookup->leaves[from->leaf];
        hr__answer__result__init(list[i] = &results[i]);
        hr__answer__row__init(results[i].row = &rows[i]);
        results[i].item = text_of(from->code);
        results[i].asked = text_of(lookup->question.items[from->ordered]);
        results[i].origin = leaf->c.origin;
        results[i].leaf = leaf->c.leaf;
        results[i].examined_ms = from->examined_ms;
        results[i].older = from->older;
        results[i].own = strcmp(leaf->c.institution, "h3") == 0;
        rows[i].report = (Hr__Report *)(uintptr_t)leaf->report;
        rows[i].abnormal = from->assessed.rating == RATING_ABNORMAL;
        rows[i].critical = from->assessed.critical;
        rows[i].unclear = from->assessed.unclear;
        if (leaf->report == NULL) {
            results[i].row = NULL;
        }
    }

    abnormal_add(lookup, &answer);
    OK(lookup->memory.trouble);

    /* A second network ends the list with the times of its unread reports. */
    const size_t times = lookup->question.for_comparison ? lookup->question.item_count + 1 : 0;
    for (size_t i = 0; i + times < answer.n_assays; i++) {
        assert_ptr_equal(answer.assays[i]->value->base.descriptor,
                         &hr__answer__critical__descriptor);
    }
}

/* See how the first row's caveat judges the other assay, and the value that it names. */
static void
caveat_of_first_row(const char *given)
{
    make_answer(given);
    struct caveat_list list = {.memory = &staged.l.memory};
    caveat_add_related(&list, &answer, results);
    const struct caveat *caveat = caveat_add_newer_assay(&list, &answer, results);
    assert_null(caveat_add_newer_assay(&list, &answer, results));
    if (caveat == NULL) {
        see_word(list.first == NULL ? "" : "told");
        return;
    }

    assert_true(caveat->against);
    const char *named = strstr(caveat->text, ": ");
    if (named == NULL) {
        see_word("unread");
        return;
    }
    see_word(strstr(caveat->text, "abnormal") != NULL ? "abnormal" : "unrated");
    SEE("%.*s", (int)strcspn(named + 1, ","), named + 1);
    SEE("%s", strstr(caveat->text, "in doubt") != NULL ? "?" : "");
}

static void
a_newer_abnormal_assay_is_named(void **state)
{
    (void)state;
    static const struct phrase_row rows[] = {
        {"a blood gas", "K | K=4.2 2d; BG.K=5.9", "abnormal BG.K 5.9 mmol/L"},
        {"serum follows a blood gas", "BG.K | BG.K=4.2 2d; K=5.9", "abnormal K 5.9 mmol/L"},
        {"an alternative", "BNP | BNP=40 2d; NTPROBNP=900 flag:H",
         "abnormal NTPROBNP 900 pg/mL"},
        {"both are abnormal", "K | K=5.6 2d; BG.K=5.9", "abnormal BG.K 5.9 mmol/L"},
        {"the newest of two", "K | K=4.2 3d; BG.K=5.7 preliminary; BG.K=5.9 2d",
         "abnormal BG.K 5.7 mmol/L"},
        {"a preliminary value ends nothing", "K | K=4.2 3d; BG.K=5.9 2d; BG.K=4.1 preliminary",
         "abnormal BG.K 5.9 mmol/L"},
        {"both are older than a week", "K | K=4.2 12d; BG.K=5.9 10d",
         "abnormal BG.K 5.9 mmol/L"},
        {"one draw disagrees", "K | K=4.2 BG.K=5.9", "abnormal BG.K 5.9 mmol/L"},
        {"a critical value has its own caveat", "K | K=4.2 2d; BG.K=7.1", "told"},
        {"so has a critical sugar load", "GLU | GLU=5.2 2d; OGTT.2H=25.3", "told"},
        {"an unread report of the day", "K | K=4.2 23h; BG.K silent", "unread"},
        {"a value outranks it", "K | K=4.2 3d; BG.K silent; BG.K=5.9 2d",
         "abnormal BG.K 5.9 mmol/L"},
        {"a normal value ends an alarm", "K | K=6.9 ref:3.5-5.3 2d; BG.K=4.1",
         "unrated BG.K 4.1 mmol/L"},
        {"but it vetoes no normal one", "K | K=4.2 ref:3.5-5.3 2d; K=6.9 3d; BG.K=4.1", ""},
        {"a sensitive name", "K | K=4.2 2d; BG.K=5.9 name:secret", "unread"},
        {"many unread reports", "K | K=4.2 23h; BG.K silent 12x", "unread"},
        {"a value that can be shown outranks one",
         "LAC | LAC=1.2 3d; BG.LAC silent; BG.LAC=2 2d", "unrated BG.LAC 2 mmol/L"},
        {"an abnormal one outranks a newer one",
         "LAC | LAC=1.2 3d; BG.LAC=3 flag:H 2d; BG.LAC=2 preliminary",
         "abnormal BG.LAC 3 mmol/L"},
        {"the newest comes last", "K | K=4.2 3d; BG.K=5.9 2d; BG.K=5.7 preliminary",
         "abnormal BG.K 5.7 mmol/L"},
        {"its own interval is narrower", "K | K=4.2 ref:3.5-5.3 2d; BG.K=5.0 ref:3.5-4.5",
         "abnormal BG.K 5.0 mmol/L"},
        {"it may be another patient's", "K | K=4.2 2d; BG.K=5.9 other-name",
         "abnormal BG.K 5.9 mmol/L?"},
        {"a granted report shows only ordered items", "K | K=4.2 2d; BG.K=5.9 restricted",
         "unread"},
        {"its summary does not open", "K | K=4.2 2d; BG.K=5.9 bad-summary",
         "abnormal BG.K 5.9 mmol/L"},
    };
    assert_phrases(rows, caveat_of_first_row);
}

static void
a_value_without_an_interval_is_judged_by_its_analyte(void **state)
{
    (void)state;
    static const struct phrase_row rows[] = {
        {"below the usual interval", "HGB | HGB=130 2d; BG.HGB=78", "abnormal BG.HGB 78 g/L"},
        {"it is flagged as normal", "HGB | HGB=130 2d; BG.HGB=78 flag:N",
         "abnormal BG.HGB 78 g/L"},
        {"inside it", "HGB | HGB=130 2d; BG.HGB=138", ""},
        {"a flag outranks it", "HGB | HGB=130 2d; BG.HGB=138 flag:H",
         "abnormal BG.HGB 138 g/L"},
        {"a printed interval outranks it", "HGB | HGB=130 2d; BG.HGB=110 ref:105-150", ""},
        {"the earlier result's interval stands in", "LAC | LAC=1.2 ref:0.5-2.2 2d; BG.LAC=1.4",
         ""},
        {"also if no unit is stated", "LAC | LAC=1.2 ref:0.5-2.2 2d; BG.LAC=1.4 unit:", ""},
        {"outside that", "LAC | LAC=1.2 ref:0.5-2.2 2d; BG.LAC=4.1",
         "unrated BG.LAC 4.1 mmol/L"},
        {"not in another unit", "LAC | LAC=1.2 ref:0.5-2.2 2d; BG.LAC=2 unit:mg/dL",
         "unrated BG.LAC 2 mg/dL"},
        {"nor for an alternative", "BNP | BNP=40 ref:0-100 2d; NTPROBNP=90",
         "unrated NTPROBNP 90 pg/mL"},
        {"it is of the same draw", "BNP | BNP=40 ref:0-100 NTPROBNP=90", ""},
    };
    assert_phrases(rows, caveat_of_first_row);
}

static void
other_values_speak_against_nothing(void **state)
{
    (void)state;
    static const struct phrase_row rows[] = {
        {"a normal one", "K | K=4.2 2d; BG.K=4.4", ""},
        {"an older one", "K | K=4.2; BG.K=5.9 7h", ""},
        {"an older alternative", "BNP | BNP=40; NTPROBNP=900 flag:H 7h", ""},
        {"an older unread one", "K | K=4.2 0h; BG.K silent 2d", ""},
        {"another analyte", "K | K=4.2 2d; BG.K=4.4 BG.NA=129", ""},
        {"a sugar load", "GLU | GLU=5.2 2d; OGTT.2H=8.4 flag:H", ""},
        {"the same assay has its own caveat", "K | K=4.2 2d; K=5.9", ""},
        {"a rechecked one", "K | K=4.2 3d; BG.K=5.9 2d; BG.K=4.1", ""},
        {"a cancelled one", "K | K=4.2 2d; BG.K=5.9 cancelled", ""},
        {"a withdrawn one", "K | K=4.2 2d; BG.K=5.9 said-withdrawn", ""},
        {"one draw agrees", "K | K=5.7 BG.K=5.9", ""},
        {"the result is history", "K | K=4.2 2d history; BG.K=5.9", ""},
        {"it is this hospital's", "K | K=4.2 2d own; BG.K=5.9", ""},
        {"it is unread", "K | K 2d silent; BG.K=5.9", ""},
        {"a normal one before an alarm", "K | K=4.2 3d; BG.K=4.1 2d; K=6.9 preliminary", ""},
        {"a normal one behind another test's alarm", "K | K=4.2 3d; PLT=9 2d; BG.K=4.1", ""},
        {"another analyte is no alternative", "BNP | BNP=40 2d; BG.K=5.9", ""},
        {"an unread report is of another line", "NA K | K=4.2 23h; BG.NA silent", ""},
        {"a wrongly mapped one", "K | K=4.2 2d; BG.K=9 unit:min flag:H", ""},
        {"an unmapped one has its own caveat", "GLU | GLU=5.2 2d; 血糖=9 unit:mmol/L flag:H",
         ""},
        {"also in a second network", "second-network K | K=4.2 2d; k=5.9 lookalike", ""},
    };
    assert_phrases(rows, caveat_of_first_row);
}

static void
a_value_is_named_once_and_only_beside_an_offer(void **state)
{
    (void)state;
    static const struct {
        const char *situation;
        const char *origin, *item; /* These and `leaf` are of the newer row that is named. */
        uint64_t leaf;
        bool is_unjudged, is_monitoring, gets_caveat;
    } rows[] = {{"the value is that row", "log0", "LAB.BG.K", 1, .gets_caveat = false},
                {"the row is of another log", "log1", "LAB.BG.K", 1, .gets_caveat = true},
                {"it is of another report", "log0", "LAB.BG.K", 2, .gets_caveat = true},
                {"it is of another test", "log0", "LAB.K", 1, .gets_caveat = true},
                {"the result has no verdict", "log0", "LAB.K", 1, .is_unjudged = true},
                {"the order is monitoring", "log0", "LAB.K", 1, .is_monitoring = true}};
    FOR_ROWS (rows) {
        phrase_begin();
        make_answer("K | K=4.2 2d; BG.K=5.9");
        results->unjudged = row->is_unjudged;
        results->monitoring = row->is_monitoring;
        const Hr__Answer__Result newer = {
            .origin = text_of(row->origin), .item = text_of(row->item), .leaf = row->leaf};
        struct caveat_list list = {.memory = &staged.l.memory};
        caveat_add(&list, CAVEAT_KIND_newer_value, "newer")->newer = &newer;

        assert_row(caveat_add_newer_assay(&list, &answer, results) != NULL, row->gets_caveat);
        report_arena_free(phrase_memory);
    }
}

/* See whether the daemon and the client each take the first row for rechecked. */
static void
recheck_of_first_row(const char *given)
{
    make_answer(given);
    see_word(results->row->rechecked ? "ends" : "stays");

    results->row->rechecked = results->row->alarm = false;
    results[1].answers = text_of("same");
    see_word(caveat_is_rechecked(&answer, results) ? "ends" : "stays");
}

static void
the_daemon_and_the_client_agree_on_a_recheck(void **state)
{
    (void)state;
    static const struct phrase_row rows[] = {
        {"the same test", "K | K=6.9 2d; K=4.2", "ends ends"},
        {"another assay", "LAC | LAC=7 2d; BG.LAC=1.1", "ends ends"},
        {"a glucose after a meal", "GLU | GLU=2.1 2d; GLU.PP2H=6.5", "stays stays"},
        {"a count follows the species", "MALARIA | MALARIA=恶性疟原虫 flagged 2d; MALARIA=1200",
         "stays stays"},
    };
    assert_phrases(rows, recheck_of_first_row);
}

int
main(void)
{
    (void)words_speak(true);
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_newer_abnormal_assay_is_named),
        cmocka_unit_test(a_value_without_an_interval_is_judged_by_its_analyte),
        cmocka_unit_test(other_values_speak_against_nothing),
        cmocka_unit_test(a_value_is_named_once_and_only_beside_an_offer),
        cmocka_unit_test(the_daemon_and_the_client_agree_on_a_recheck),
    };
    return cmocka_run_group_tests(tests, NULL, staged_close);
}
