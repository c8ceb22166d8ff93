/* Goal: the earlier outcomes of a visit decide what is monitoring and what stands, as stay.h
 * promises, and frequency.h counts the days of a test.  Method: tables in the words of
 * staged.h. The visit's outcomes follow ">".  "K 1d 0#" accepts the potassium of the first
 * report yesterday, and is by the physician D1 unless it says D2.  "CRP.HS CRP" accepts the
 * first test in place of the second. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "node/exchange/lookup/frequency.h"
#include "node/exchange/lookup/stay.h"
#include "node/results/publish/fingerprint.h"
#include "tests/lookup/staged.h"

static struct visit_outcome outcomes[STAGED_MAX];
static Hr__Kept kept[STAGED_MAX];
static struct fingerprint prints[STAGED_MAX];

static void
add_outcome(struct lookup *l, char *phrase)
{
    const size_t at = l->visit.count++;
    const struct lookup_leaf *leaf = &l->leaves[phrase_take_number(phrase, "#", 0)];
    const int64_t age_s = phrase_take_number(phrase, "d", 1) * INT64_C(86400);
    struct visit_outcome *o = &outcomes[at];
    *o = (struct visit_outcome){.origin = phrase_take(phrase, "paper") ? "" : leaf->c.origin,
                                .leaf = leaf->c.leaf,
                                .kept = &kept[at],
                                .at_ms = (FIXTURE_NOW - age_s) * 1000 + (int64_t)at,
                                .is_accepted = !phrase_take(phrase, "repeated"),
                                .is_on_page = phrase_take(phrase, "on-page")};
    o->is_emergency = phrase_take(phrase, "emergency");
    o->is_of_other_visit = o->is_emergency && !phrase_take(phrase, "same-number");
    o->is_inpatient = !phrase_take(phrase, "as-outpatient") && !o->is_emergency;
    if (phrase_take(phrase, "at-once")) {
        o->at_ms = o[-1].at_ms;
    }
    const int later_min = phrase_take_number(phrase, "min", 0);
    if (later_min > 0) {
        o->at_ms = o[-1].at_ms + later_min * INT64_C(60000);
    }
    hr__kept__init(&kept[at]);
    kept[at].paper = text_of(o->origin[0] == '\0' ? "paper" : "");
    if (phrase_take(phrase, "other-number")) {
        kept[at].paper = text_of("another paper");
    }
    kept[at].decided_value = text_of(phrase_take(phrase, "other-value") ? "5" : "");
    kept[at].person = text_of(phrase_take(phrase, "D2") ? "D2" : "D1");

    /* The report has been corrected since, and this value either stayed or changed. */
    const bool has_stayed = phrase_take(phrase, "stayed");
    if (has_stayed || phrase_take(phrase, "changed")) {
        o->leaf += 100;
        prints[at] = fingerprint_of(&(struct result){leaf->report, leaf->report->items[0]});
        prints[at].content[0] ^= !has_stayed;
        kept[at].decided_print = (ProtobufCBinaryData){sizeof *prints, (uint8_t *)&prints[at]};
    }
    FOR_PARTS (name, phrase, " ") {
        o->asked = phrase_code(name);
        o->item = o->item == NULL ? o->asked : o->item;
    }
}

static struct lookup *
stage_stay(const char *given)
{
    char *question = phrase_copy(given), *visit = strchr(question, '>');
    *visit++ = '\0';
    const bool is_outpatient = phrase_take(question, "outpatient");
    const bool states_kind = !phrase_take(question, "unstated");
    const int admitted_days = phrase_take_number(question, "d-admitted", -1);
    const bool has_number = !phrase_take(question, "unnumbered");
    struct lookup *l = stage(question, STAGE_ROWS);
    l->question.encounter_hash = text_view(has_number ? "visit" : "");
    if (states_kind) {
        l->question.encounter = is_outpatient ? HR__DECISION__ENCOUNTER__OF__outpatient
                                              : HR__DECISION__ENCOUNTER__OF__inpatient;
    }
    for (struct lookup_result *r = l->results; r < l->results + l->result_count; r++) {
        r->asked = l->question.items[r->ordered];
        if (l->leaves[r->leaf].paper) {
            l->leaves[r->leaf].c.origin[0] = '\0';
        }
    }

    l->visit.at = outcomes;
    FOR_PARTS (outcome, visit, ";") {
        add_outcome(l, outcome);
    }

    /* The first outcome of a day has the very time of that day's admission. */
    const int64_t admitted_ms = (FIXTURE_NOW - admitted_days * INT64_C(86400)) * 1000;
    stay_admit(&l->visit, admitted_days < 0 ? INT64_MAX : admitted_ms);
    return l;
}

/* See each row, and then "ends-wait" for each acceptance that the order monitors. */
static void
marks(const char *given)
{
    struct lookup *l = stage_stay(given);
    stay_mark(l);
    for (const struct lookup_result *r = l->results; r < l->results + l->result_count; r++) {
        if (r->monitoring) {
            see_word(r->stood_in == r ? "monitoring" : "behind");
        } else if (r->stood_in != NULL) {
            see_word("carried");
        } else {
            see_word(r->accepted != NULL ? "accepted" : "open");
        }
    }
    OUTCOMES_EACH (o, &l->visit) {
        SEE("%s", stay_monitors(l, o) ? " ends-wait" : "");
    }
}

static void
an_inpatients_measurement_of_an_earlier_day_is_monitoring(void **state)
{
    (void)state;
    static const struct phrase_row rows[] = {
        {"it was accepted yesterday", "K | K=4 2d > K", "monitoring ends-wait"},
        {"it was accepted today", "K | K=4 2d > K 0d", "accepted"},
        {"she is an outpatient", "outpatient K | K=4 2d > K", "accepted"},
        {"the order states no kind of visit", "unstated K | K=4 2d > K",
         "monitoring ends-wait"},
        {"it continues an outpatient's visit", "unstated K | K=4 2d > K as-outpatient",
         "accepted"},
        {"she was admitted since", "K | K=4 2d > K as-outpatient", "monitoring ends-wait"},
        {"the catalog lacks the accepted test", "K | K=4 2d > NET.OWN", "open"},
        {"a special form stood in for the test",
         "CRP | CRP=5 0d h1; CRP.HS=4 2d > CRP.HS CRP 1#", "accepted monitoring ends-wait"},
        {"that form is ordered now", "CRP.HS | CRP.HS=4 2d > CRP.HS CRP",
         "monitoring ends-wait"},
        {"only the report's other form shows", "CRP | CRP=5 2d > CRP.HS CRP",
         "accepted ends-wait"},
        {"the accepted value has no row", "K NA | NA=140 2d > K", "open ends-wait"},
        {"it was repeated", "K | K=4 2d > K repeated", "open"},
        {"only one test of the panel", "K NA | K=4 NA=140 2d > K", "monitoring open ends-wait"},
        {"another test is ordered", "NA | K=4 NA=140 2d > K", "open"},
        {"a second CT", "CT.HEAD.PLAIN | CT.HEAD.PLAIN 2d > CT.HEAD.PLAIN", "accepted"},
        {"a second culture", "BACT.CULT.BLOOD | BACT.CULT.BLOOD 2d > BACT.CULT.BLOOD",
         "accepted"},
        {"an open page carries it", "K | K=4 2d > K on-page", "carried"},
        {"a newer outside result", "K | K=5 0d h1; K=4 2d > K 1#",
         "accepted monitoring ends-wait"},
        {"one of the same hospital", "K | K=5 0d; K=4 2d > K 1#",
         "accepted monitoring ends-wait"},
        {"another hospital's of the same hour", "K | K=5 2d h1; K=4 2d > K 1#",
         "accepted monitoring ends-wait"},
        {"an older one", "K | K=4 2d; K=5 4d h1 > K", "monitoring behind ends-wait"},
        {"the newer one was accepted too", "K | K=5 2d h1; K=4 4d > K 1d 0#; K 3d 1#",
         "monitoring behind ends-wait ends-wait"},
        {"the older one is listed first", "K | K=5 2d h1; K=4 4d > K 3d 1#; K 1d 0#",
         "monitoring behind ends-wait ends-wait"},
        {"an older one could not be read", "K | K=4 2d; K=5 4d h1 silent > K",
         "monitoring accepted ends-wait"},
        {"her own hospital's", "K | K=4 2d; K=5 4d own > K", "monitoring open ends-wait"},
        {"the value was corrected", "K | K=6 2d > K changed", "accepted ends-wait"},
        {"another value of its report was", "K | K=4 2d > K stayed", "monitoring ends-wait"},
        {"its issuer is silent", "K | K=4 2d silent; K=5 4d h1 > K",
         "accepted accepted ends-wait"},
        {"it was accepted on paper", "K | K=4 2d > K paper", "accepted ends-wait"},
        {"another paper may show another value", "K | K=5 2d paper > K paper",
         "accepted ends-wait"},
        {"the visit's folder has that paper", "K | K=4 2d yesterdays-paper > K paper",
         "monitoring ends-wait"},
        {"it has another one", "K | K=4 2d yesterdays-paper > K paper other-number",
         "accepted ends-wait"},
        {"its value was typed anew", "K | K=4 2d yesterdays-paper > K paper other-value",
         "accepted ends-wait"},
        {"she took it back", "K | K=4 2d > K; K repeated", "accepted ends-wait"},
        {"a colleague repeated it", "K | K=4 2d > K; K repeated D2", "monitoring ends-wait"},
        {"a report is opened whole", "K | K=4 2d whole > K", "open ends-wait"},
        {"all reports are opened", "--all K | K=4 2d > K", "open ends-wait"},
    };
    assert_phrases(rows, marks);
}

static void
a_stay_includes_the_emergency_of_the_three_days_before_it(void **state)
{
    (void)state;
    static const struct phrase_row rows[] = {
        {"the ward orders on the same day", "0d-admitted K | K=4 9d > K 0d emergency",
         "accepted ends-wait"},
        {"the visit kept its number", "0d-admitted K | K=4 9d > K 0d emergency same-number",
         "accepted ends-wait"},
        {"three days before", "2d-admitted K | K=4 9d > K 5d emergency",
         "monitoring ends-wait"},
        {"four days before", "2d-admitted K | K=4 9d > K 6d emergency", "open"},
        {"a later emergency", "3d-admitted K | K=4 9d > K 1d emergency", "open"},
        {"the emergency decides after the ward's first order",
         "2d-admitted K | K=4 9d > K 1d emergency", "monitoring ends-wait"},
        {"nobody admitted her", "unstated K | K=4 9d > K emergency", "open"},
        {"the order states no kind of visit", "1d-admitted unstated K | K=4 9d > K emergency",
         "monitoring ends-wait"},
        {"it is an outpatient's", "1d-admitted outpatient K | K=4 9d > K emergency",
         "accepted"},
        {"the emergency repeated the test", "0d-admitted K | K=4 9d > K emergency repeated",
         "open"},
        {"a second CT",
         "0d-admitted CT.HEAD.PLAIN | CT.HEAD.PLAIN 2d > CT.HEAD.PLAIN emergency",
         "accepted ends-wait"},
        {"a later outcome does not move the admission",
         "3d-admitted K | K=4 9d > NA 0d; K 5d emergency", "monitoring ends-wait"},
        {"without a visit number, it may be another visit", "unnumbered K | K=4 5d > K 2d",
         "open ends-wait"},
        {"an outcome shows an earlier admission",
         "0d-admitted K | K=4 9d > NA 5d; K 6d emergency", "monitoring ends-wait"},
    };
    assert_phrases(rows, marks);
}

static void
named_acceptance(const char *given)
{
    struct lookup *l = stage_stay(given);
    stay_mark(l);
    SEE("%td", l->results->accepted - l->visit.at);
}

static void
a_row_names_the_latest_acceptance_or_the_monitored_one(void **state)
{
    (void)state;
    static const struct phrase_row rows[] = {
        {"the second is later", "outpatient K | K=4 5d > K 3d; K 1d", "1"},
        {"the first is later", "outpatient K | K=4 5d > K 1d; K 3d", "0"},
        {"only the earlier one is monitored", "K | K=4 5d > K 2d; K 0d", "0"},
    };
    assert_phrases(rows, named_acceptance);
}

static bool
last_repeats(const struct visit_outcomes *visit, const char *person)
{
    const struct lookup_result potassium = {.asked = "LAB.K", .code = "LAB.K"};
    const struct visit_outcome *last = stay_last_outcome(visit, person, &potassium);
    const struct lookup_result other_answer = {.asked = "LAB.K", .code = "LAB.BG.K"},
                               other_order = {.asked = "LAB.BG.K", .code = "LAB.K"};
    assert_ptr_equal(stay_last_outcome(visit, person, &other_answer), last);
    assert_ptr_equal(stay_last_outcome(visit, person, &other_order), last);
    return last != NULL && !last->is_accepted;
}

/* See whether the first outcome stands, and whose last outcome for potassium is a repeat. */
static void
standing(const char *given)
{
    const struct visit_outcomes *v = &stage_stay(given)->visit;
    see_word(stay_stands(v, v->at) ? "stands" : "void");
    SEE("%s%s", last_repeats(v, "D1") ? " D1" : "", last_repeats(v, "D2") ? " D2" : "");
}

static void
only_her_own_repeat_within_an_hour_takes_an_acceptance_back(void **state)
{
    (void)state;
    static const struct phrase_row rows[] = {
        {"nothing follows", "K | K=4 > K", "stands"},
        {"she repeats it", "K | K=4 > K; K repeated", "void D1"},
        {"she accepts it again", "K | K=4 > K; K", "stands"},
        {"she mends a paper report", "K | K=4 > K paper; K paper 60min", "void"},
        {"later, it is a further report", "K | K=4 > K paper; K paper 61min", "stands"},
        {"a paper report of another test", "K | K=4 > K paper; NA paper", "stands"},
        {"after an hour", "K | K=4 > K; K repeated 60min", "void D1"},
        {"a minute later, it is a further order", "K | K=4 > K; K repeated 61min", "stands D1"},
        {"she repeats it on later days", "K | K=4 > K 2d; K 0d repeated; K 1d repeated",
         "stands D1"},
        {"both have the same time", "K | K=4 > K; K repeated at-once", "void D1"},
        {"a colleague repeats it", "K | K=4 > K; K repeated D2", "stands D2"},
        {"she repeats it on the ward", "1d-admitted K | K=4 > K emergency; K repeated",
         "stands D1"},
        {"she does so urgently",
         "1d-admitted K | K=4 > K emergency; K repeated emergency same-number", "stands D1"},
        {"she takes it back after the admission",
         "1d-admitted K | K=4 > K emergency; K repeated emergency", "void D1"},
        {"another emergency repeats it",
         "1d-admitted K | K=4 > K emergency; K 0d repeated emergency", "stands"},
        {"she repeats another test", "K | K=4 > K; NA repeated", "stands"},
        {"she had repeated it before", "K | K=4 > K; K 2d repeated", "stands"},
        {"she accepts it once more", "K | K=4 > K; K repeated; K", "void"},
    };
    assert_phrases(rows, standing);
}

static void
frequent_tests(const char *given)
{
    struct lookup *l = stage(given, STAGE_ROWS);
    if (strstr(given, " cancelled") != NULL) {
        l->candidates.at[l->candidates.count - 1].brief.status = BRIEF_CANCELLED;
    }

    const struct item_set frequent = frequency_find(l);
    for (size_t i = 0; i < l->question.item_count; i++) {
        see_word(item_set_has(&frequent, i) ? "frequent" : "rare");
    }
}

static void
a_test_of_three_days_in_thirty_is_frequent(void **state)
{
    (void)state;
    static const struct phrase_row rows[] = {
        {"three hospitals", "K NA | K NA 2d; K NA 9d h1; K 30d own", "frequent rare"},
        {"one is 31 days old", "K | K 2d; K 9d; K 31d", "rare"},
        {"two are of one day", "K | K 2d; K 2d h1; K 9d", "rare"},
        {"only summaries tell", "K | K 2d; K 9d unselected; K 16d unselected", "frequent"},
        {"one was withdrawn", "K | K 2d; K 9d; K 16d withdrawn unselected", "rare"},
        {"one is restricted and closed", "K | K 2d; K 9d; K 16d restricted unselected", "rare"},
        {"one is restricted and open", "K | K 2d; K 9d; K 16d restricted", "frequent"},
        {"one is dated tomorrow", "K | K 2d; K 9d; K -1d", "rare"},
        {"one has a damaged summary", "K | K 2d; K 9d; K 16d bad-summary unselected", "rare"},
        {"one was cancelled", "K | K 2d; K 9d; K 16d cancelled unselected", "rare"},
        {"a restricted value was", "K | K 2d; K 9d; K status:cancelled 16d restricted", "rare"},
        {"a restricted one could not be read", "K | K 2d; K 9d; K 16d restricted silent",
         "rare"},
        {"one is of a wider test", "CRP.HS | CRP.HS 2d; CRP.HS 9d; CRP 16d", "rare"},
        {"one may have the test", "K | K 2d; K 9d; WBC 16d full unselected", "rare"},
    };
    assert_phrases(rows, frequent_tests);
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(an_inpatients_measurement_of_an_earlier_day_is_monitoring),
        cmocka_unit_test(a_stay_includes_the_emergency_of_the_three_days_before_it),
        cmocka_unit_test(a_row_names_the_latest_acceptance_or_the_monitored_one),
        cmocka_unit_test(only_her_own_repeat_within_an_hour_takes_an_acceptance_back),
        cmocka_unit_test(a_test_of_three_days_in_thirty_is_frequent),
    };
    return cmocka_run_group_tests(tests, NULL, staged_close);
}
