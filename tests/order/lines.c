/* Goal: each cause of offer_decide arises from its facts and leads to its offer, and a report
 * is compared with the order by side, site and specimen. Method: one line is made from written
 * results. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "node/exchange/order/attention.h"
#include "node/exchange/order/parts.h"
#include "tests/web/fixture.h"
#include "tests/web/written_answer.h"

/* Read JSON that is written with single quotes. */
static json_t *
parse(const char *quoted)
{
    char *text = strdup(quoted);
    for (char *at = strchr(text, '\''); at != NULL; at = strchr(at, '\'')) {
        *at = '"';
    }
    json_t *o = json_loads(text, 0, NULL);
    assert_non_null(o);
    free(text);
    return o;
}

/* Each result is a normal potassium, except for what is written.  The line orders what they
 * answer.  The first caveat of a result with `followed` is about the next result.  The first
 * result may state a `supplement` of the line, and the look-up's `unresolved` values.  The
 * decision d/1 was accepted on its own page. */
static void
make_line(const char *written, const char *subject, struct order_model *out)
{
    json_auto_t *results = parse(written), *stated = parse(subject), *items = json_array(),
                *parts = json_array();
    json_auto_t *usual =
        parse("{'item':'LAB.K','value':'4.1','report_id':'A','preselected':true,"
              "'examined_at':'2026-12-23','decisions':[{'verdict':'must','decided':'d/0'}]}");
    for (size_t i = 0; i < json_array_size(results); i++) {
        json_t *r = json_array_get(results, i);
        json_object_update_missing(r, usual);
        const char *code = json_text(r, json_has_text(r, "asked") ? "asked" : "item");
        if (json_says(json_array_get(items, 0), "item", code)) {
            continue;
        }
        json_array_append_new(parts, json_pack("{s:[s],s:b,s:b}", "items", code, "urgent",
                                               json_flag(r, "urgent"), "recheck",
                                               json_flag(r, "recheck")));
        if (policy_set_item(policy, code) != NULL) {
            json_array_append_new(items, json_pack("{s:s}", "item", code));
        }
    }

    json_t *supplement = json_object_get(json_array_get(results, 0), "supplement");
    if (supplement != NULL) {
        json_array_append_new(parts,
                              json_pack("{s:O,s:b}", "items", supplement, "supplement", true));
    }
    struct order_choices choices = {0};
    choices_apply(&choices, "d/1", CHOICE_ON_ACCEPTANCE,
                  &(struct choice_record){.alone = true});
    json_auto_t *found =
        json_pack("{s:O,s:O,s:O*}", "results", results, "items", items, "unresolved",
                  json_object_get(json_array_get(results, 0), "unresolved"));
    json_auto_t *lines =
        json_pack("[{s:O,s:O,s:O*}]", "parts", parts, "subject", stated, "repeated",
                  json_object_get(json_array_get(results, 0), "repeated"));
    struct order_answer *answer = written_answer(found, policy);
    Hr__Answer__Lookup *lookup = (Hr__Answer__Lookup *)(uintptr_t)answer->told.answer;
    lookup->inpatient = json_flag(json_array_get(results, 0), "inpatient");
    lookup->visit_unstated = json_flag(json_array_get(results, 0), "visit_unstated");
    lookup->changing_department = json_flag(json_array_get(results, 0), "department");
    lookup->child = json_flag(json_array_get(results, 0), "child");
    if (json_flag(json_array_get(results, 0), "failed")) {
        lookup->results[0]->row->failure =
            pb_new(&answer->box.arena, &hr__answer__failure__descriptor);
    }
    if (json_flag(json_array_get(results, 0), "followed")) {
        answer->told.results[0].caveats.first->newer = answer->told.answer->results[1];
    }
    const struct order_state order = {.lines = lines,
                                      .choices = &choices,
                                      .whole_lines =
                                          json_flag(json_array_get(results, 0), "whole")};
    assert_int_equal(order_model_make(answer, &order, out), STATUS_OK);
    choices_free(&choices);
    order_answer_release(answer);
}

#define CAVEAT(kind) "'caveats':[{'kind':'" kind "'}]"
#define UNRESOLVED(item)                                                                       \
    "'unresolved':[{'item':'" item                                                             \
    "','opened':true,'critical':true,'examined_at':'2026-12-24'}]"
#define OLD_BUT_ACCEPTED CAVEAT("too_old") ",'decisions':[{'verdict':'must','decided':'d/1'}]"

static void
test_each_cause_leads_to_its_offer(void **state)
{
    static const struct {
        const char *results, *cause, *offer;
        bool in_bulk;
    } cases[] = {
        {"[{}]", "none", "preselected", false},
        {"[{'own':true}]", "no_result", "nothing", false},
        {"[{" CAVEAT("too_old") "}]", "too_old", "repeat", false},
        {"[{'critical':true}]", "critical", "shown", false},
        {"[{" CAVEAT("changed") "}]", "changed", "shown", false},
        {"[{'failed':true," CAVEAT("quality_failed") "}]", "warning", "shown", false},
        {"[{" CAVEAT("specimen") "}]", "warning", "shown", false},
        {"[{" OLD_BUT_ACCEPTED "}]", "warning", "shown", false},
        {"[{},{'item':'LAB.NA'," OLD_BUT_ACCEPTED "},{'item':'LAB.CL'," CAVEAT("too_old") "}]",
         "warning", "shown", false},
        {"[{'item':'LAB.PT'," UNRESOLVED("LAB.INR") "}]", "newer", "shown", false},
        {"[{'item':'LAB.TSH'," UNRESOLVED("LAB.INR") "}]", "none", "preselected", false},
        {"[{'followed':true," CAVEAT("newer_value") "},{'own':true}]", "newer", "shown", false},
        {"[{'followed':true," CAVEAT("newer_value") "},{'value':null}]", "unread", "shown",
         false},
        {"[{" CAVEAT("newer_assay") "}]", "newer", "shown", false},
        {"[{'abnormal':true," CAVEAT("newer_assay") "}]", "newer", "shown", false},
        {"[{'preselected':false}]", "rules", "shown", false},
        {"[{'preselected':false,'decisions':[{'verdict':'may'}]}]", "rules", "shown", true},
        {"[{'repeated':1}]", "repeated_before", "acceptable", false},
        {"[{'repeated_in_visit':true}]", "repeated_before", "acceptable", false},
        {"[{'accepted_at':1}]", "accepted_before", "acceptable", false},
        {"[{'accepted_at':1,'monitoring':true}]", "monitoring", "nothing", false},
        {"[{'accepted_at':1,'monitoring':true},{'item':'LAB.NA'}]", "none", "preselected",
         false},
        {"[{'whole':true,'monitoring':true},{'item':'LAB.NA'},{'item':'LAB.CL'}]", "monitoring",
         "nothing", false},
        {"[{'frequent':true}]", "frequent", "acceptable", false},
        {"[{'inpatient':true}]", "inpatient", "acceptable", true},
        {"[{'inpatient':true,'abnormal':true}]", "abnormal", "acceptable", false},
        {"[{'inpatient':true,'frequent':true}]", "frequent", "acceptable", false},
        {"[{'inpatient':true,'urgent':true}]", "urgent", "acceptable", false},
        {"[{'visit_unstated':true}]", "visit_unstated", "acceptable", true},
        {"[{'department':true}]", "department", "acceptable", true},
        {"[{'department':true,'abnormal':true}]", "abnormal", "acceptable", false},
        {"[{'department':true," CAVEAT("too_old") "}]", "too_old", "repeat", false},
        {"[{'child':true}]", "child", "acceptable", true},
        {"[{'recheck':true}]", "recheck", "acceptable", true},
        {"[{'in_words':true}]", "in_words", "acceptable", false},
        {"[{'abnormal':true}]", "abnormal", "acceptable", true},
        {"[{" CAVEAT("related_abnormal") "}]", "related_abnormal", "acceptable", true},
        {"[{'urgent':true}]", "urgent", "acceptable", false},
        {"[{'urgent':true,'abnormal':true}]", "abnormal", "acceptable", false},
        {"[{'whole':true},{'item':'LAB.NA'},{'item':'LAB.CL'," CAVEAT("too_old") "}]",
         "incomplete", "acceptable", false},
        {"[{'remeasured':true,'abnormal':true,'rechecked':true},{'own':true}]", "no_result",
         "nothing", false},
        {"[{" CAVEAT("groups_differ") "}]", "groups_differ", "shown", false},
        {"[{'needs_judgement':true}]", "never_preselected", "acceptable", false},
        {"[{'needs_judgement':true,'abnormal':true}]", "abnormal", "acceptable", false},
        {"[{'unrated':true}]", "unrated", "acceptable", false},
        {"[{},{'item':'LAB.NA','report_id':'B','examined_at':'2026-12-22'}]", "two_draws",
         "acceptable", false},
        {"[{},{'item':'unknown','value':null}]", "unknown_name", "acceptable", false},
        {"[{'supplement':[]}]", "unknown_name", "acceptable", false},
        {"[{'item':'LAB.WBC','supplement':['LAB.NEUT.ABS']}]", "none", "preselected", false},
        {"[{'item':'LAB.BG.PH','asked':'LAB.ABG.PH','answers':'perhaps'}]", "not_stated",
         "acceptable", false},
        {"[{},{'item':'LAB.NA'," CAVEAT("too_old") "}]", "partly_old", "acceptable", false}};
    unsigned covered = CAUSE_NONE;
    (void)state;
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        struct order_model all;
        make_line(cases[i].results, "{}", &all);
        assert_string_equal(offer_decide(all.at->causes)->name, cases[i].cause);
        assert_string_equal(offer_name(all.at->offer), cases[i].offer);
        assert_int_equal(line_lacks_warning(&all.answer, all.at), cases[i].in_bulk);
        assert_false(all.answer.lookup->inpatient &&
                     all.answer.results.at[0].offer == OFFER_PRESELECTED);
        assert_int_equal(
            order_interrupts(&all),
            !text_is_any(text_view(cases[i].cause), "no_result|incomplete|monitoring"));
        covered |= all.at->cause;
        order_model_free(&all);
    }
    assert_int_equal(offer_decide(~covered)->cause, CAUSE_NONE); /* No cause lacks a case. */
}

static void
test_no_value_is_offered_to_programs_beside_an_alarm_of_its_test(void **state)
{
    struct order_model all;
    (void)state;
    make_line("[{'item':'LAB.GLU.PP2H','asked':'LAB.GLU','answers':'kind'},"
              "{'item':'LAB.GLU','critical':true,'alarm':true,'older':true,'report_id':'B','"
              "examined_at':'2026-12-22'},"
              "{'item':'LAB.NA'}]",
              "{}", &all);
    assert_int_equal(all.answer.results.at[0].offer, OFFER_SHOWN);
    assert_int_equal(all.answer.results.at[2].offer, OFFER_PRESELECTED);
    order_model_free(&all);
}

static void
test_a_report_is_compared_by_side_site_and_specimen(void **state)
{
    static const struct {
        const char *ordered, *subject, *held, *report;
        enum fit fit;
    } cases[] = {
        {"US.LEG_VEIN.R", "{}", "US.LEG_VEIN", "'side':'both'", FIT_FITS},
        {"US.LEG_VEIN.R", "{}", "US.LEG_VEIN", "'name':'下肢静脉'", FIT_NOT_STATED},
        {"US.LEG_VEIN.R", "{}", "US.LEG_VEIN", "'name':'左下肢静脉'", FIT_CONTRADICTS},
        {"US.LEG_VEIN.R", "{}", "US.LEG_VEIN", "'body_site':'Left leg'", FIT_CONTRADICTS},
        {"US.LEG_VEIN.R", "{}", "US.LEG_VEIN.R", "'side':'left'", FIT_CONTRADICTS},
        {"US.LEG_VEIN.BIL", "{}", "US.LEG_VEIN", "'side':'left'", FIT_CONTRADICTS},
        {"US.LEG_VEIN", "{}", "US.LEG_VEIN.L", "'side':''", FIT_NOT_STATED},
        {"US.LEG_VEIN", "{'side':'right'}", "US.LEG_VEIN.L", "'side':''", FIT_CONTRADICTS},
        {"CT.CHEST.PLAIN", "{}", "CT.CHEST.PLAIN", "'name':'双源CT 肺及左心'", FIT_FITS},
        {"DR.WRIST.L", "{}", "DR.LIMB_JOINT", "'name':'左手腕'", FIT_FITS},
        {"DR.WRIST.L", "{}", "DR.LIMB_JOINT", "'name':'左上肢'", FIT_NOT_STATED},
        {"DR.WRIST.L", "{}", "DR.LIMB_JOINT", "'name':'左上肢','body_site':'肘'",
         FIT_CONTRADICTS},
        {"DR.WRIST.L", "{}", "DR.WRIST.L", "'name':'左踝'", FIT_CONTRADICTS},
        {"DR.LIMB_JOINT", "{'body_site':'膝'}", "DR.WRIST.L", "'name':''", FIT_CONTRADICTS},
        {"MR.SPINE.PLAIN", "{'body_site':'腰椎'}", "MR.SPINE.PLAIN", "'name':'颈椎MR'",
         FIT_CONTRADICTS},
        {"PATH.BIOPSY.GASTRIC", "{}", "PATH.REPORT", "'kind':'pathology','specimen':'结肠'",
         FIT_CONTRADICTS},
        {"PATH.REPORT", "{}", "PATH.REPORT", "'kind':'pathology','specimen':'左乳'", FIT_FITS},
        {"LAB.BACT.CULT.BLOOD", "{}", "LAB.BACT.ID", "'specimen':'静脉血'", FIT_FITS},
        {"LAB.BACT.CULT.BLOOD", "{}", "LAB.BACT.ID", "'specimen':''", FIT_NOT_STATED},
        {"LAB.BACT.CULT.BLOOD", "{}", "LAB.BACT.ID", "'specimen':'UR'", FIT_CONTRADICTS},
        {"LAB.BACT.CULT.BLOOD", "{}", "LAB.BACT.ID", "'specimen':'血性胸水'", FIT_CONTRADICTS},
        {"LAB.BACT.CULT.BLOOD", "{}", "LAB.BACT.ID", "'service':'尿培养'", FIT_CONTRADICTS},
        {"LAB.BACT.CULT.SPUTUM", "{}", "LAB.BACT.ID", "'specimen':'咽拭子'", FIT_CONTRADICTS},
        {"LAB.ABG.PH", "{}", "LAB.BG.PH", "'specimen':'静脉血'", FIT_CONTRADICTS},
        {"LAB.K", "{'specimen':'尿'}", "LAB.K", "'specimen':''", FIT_CONTRADICTS},
        {"LAB.UREA", "{'specimen':'静脉血'}", "LAB.UREA", "'specimen':''", FIT_FITS}};
    (void)state;
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        struct order_model all;
        char results[300];
        const enum hr_answer answers = hr_catalog_answer(
            policy_set_catalog(policy), policy_set_item(policy, cases[i].ordered),
            policy_set_item(policy, cases[i].held));
        snprintf(results, sizeof results, "[{'asked':'%s','item':'%s','answers':'%s',%s}]",
                 cases[i].ordered, cases[i].held, hr_answer_name(answers), cases[i].report);
        make_line(results, cases[i].subject, &all);
        const enum fit fit =
            all.at->other_count > 0 ? FIT_CONTRADICTS : all.at->entries->compared.fit;
        if (fit != cases[i].fit ||
            (all.at->offer == OFFER_NOTHING) != (fit == FIT_CONTRADICTS)) {
            fail_msg("%s gives %d", results, fit);
        }
        order_model_free(&all);
    }
}

static void
test_only_a_supplement_with_items_is_looked_up(void **state)
{
    struct ordered_book *panels;
    (void)state;
    assert_int_equal(ordered_open(embedded_find("policy/catalog/catalog.csv")->data,
                                  embedded_find("policy/catalog/names.csv")->data,
                                  embedded_find("policy/catalog/orders.csv")->data, &panels),
                     STATUS_OK);
    json_auto_t *lines = parse("['凝血五项','血常规']"),
                *asked = order_with_supplements(panels, lines),
                *expected = parse("['凝血五项','血常规','白细胞分类']");
    assert_true(json_equal(asked, expected));
    ordered_close(panels);
}

static void
test_only_a_name_that_says_so_is_urgent(void **state)
{
    static const char *const urgent[] = {"急诊生化",  "血常规（急查）", "加急肝功",
                                         "急血常规",  "电解质(急)",     "心肌酶-急",
                                         "【急】血气"};
    static const char *const usual[] = {"血常规", "急性时相蛋白", "急淋免疫分型",
                                        "生化(非急诊)", "亚急性甲状腺炎抗体"};
    (void)state;
    for (size_t i = 0; i < sizeof urgent / sizeof *urgent; i++) {
        assert_true(order_says_urgent(urgent[i]));
    }
    for (size_t i = 0; i < sizeof usual / sizeof *usual; i++) {
        assert_false(order_says_urgent(usual[i]));
    }
}

static void
test_an_emergency_is_grey_only_with_normal_values_and_a_listed_reason(void **state)
{
    static const struct {
        const char *results;
        bool grey, repeats;
    } cases[] = {{"[{'urgent':true}]", true, true},
                 {"[{'urgent':true,'abnormal':true}]", false, true},
                 {"[{'urgent':true,'in_words':true}]", false, true},
                 {"[{'urgent':true," CAVEAT("specimen") "}]", false, true},
                 {"[{'urgent':true,'decisions':[{'verdict':'must','pack':'chuanyu-2022'}]}]",
                  false, false}};
    (void)state;
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        struct order_model all;
        make_line(cases[i].results, "{}", &all);
        assert_int_equal(line_needs_answer(all.at), !cases[i].grey);
        assert_int_equal(line_repeats_as_emergency(all.at), cases[i].repeats);
        assert_int_equal(all.at->choice, LINE_UNDECIDED);
        assert_true(order_interrupts(&all));
        order_model_free(&all);
    }
}

static int
begin(void **state)
{
    (void)state;
    return site_begin((struct site_options){0});
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_each_cause_leads_to_its_offer),
        cmocka_unit_test(test_no_value_is_offered_to_programs_beside_an_alarm_of_its_test),
        cmocka_unit_test(test_only_a_supplement_with_items_is_looked_up),
        cmocka_unit_test(test_only_a_name_that_says_so_is_urgent),
        cmocka_unit_test(test_an_emergency_is_grey_only_with_normal_values_and_a_listed_reason),
        cmocka_unit_test(test_a_report_is_compared_by_side_site_and_specimen)};
    return cmocka_run_group_tests(tests, begin, end);
}
