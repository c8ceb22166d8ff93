/* Goal: each fact about a result gives its caveat, and prevents preselection if it should.
 * Method: a typed answer with one fact changed at a time. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>

#include <cmocka.h>

#include "node/exchange/lookup/answer/caveat_find.h"
#include "node/exchange/lookup/answer/grouping.h"
#include "proto/json/json_read.h"
#include "proto/json/json_write.h"
#include "tests/lookup/expansion.h"
#include "tests/lookup/typed.h"
#include "tests/rules/set.h"

/* The text is written in the normal form of json_write. */
static void
check_line(const struct lookup_told *told, const json_t *json)
{
    size_t count;
    char *line = lookup_show_line(told, NULL, NULL, &count),
         *expected = json_write(json, &count);
    assert_string_equal(line, expected);
    free(line);
    free(expected);
}

/* The answer by report expands to the compact one.  Return the former. */
static json_t *
check_by_report(struct typed *t)
{
    t->a.compact = true;
    typed_tell(t, set);
    json_auto_t *compact = printed_json(&t->told);
    t->told.by_report = t->told.history = true;
    json_t *json = printed_json(&t->told);
    json_auto_t *expanded = json_deep_copy(json);
    check_line(&t->told, json);
    expand_reports(expanded);
    assert_true(json_equal(expanded, compact));
    return json;
}

/* The first result has exactly one caveat, of this kind and with these words; or none. */
static void
check(struct typed *t, const char *kind, const char *words, bool preselected)
{

    typed_tell(t, set);
    json_t *json = printed_json(&t->told);
    const json_t *r = json_array_get(json_object_get(json, "results"), 0);
    check_line(&t->told, json);
    const json_t *caveats = json_object_get(r, "caveats"), *c = json_array_get(caveats, 0);
    assert_string_equal(json_text(c, "kind"), kind);
    assert_int_equal(json_array_size(caveats), kind[0] != '\0');
    assert_non_null(strstr(json_text(c, "text"), words));
    assert_int_equal(json_flag(r, "preselected"), preselected);
    assert_int_equal(json_flag(c, "against"), !preselected);
    json_decref(check_by_report(t));
    json_decref(json);
    typed_close(t);
}

#define CASE(change, kind, words, preselected)                                                 \
    (typed_open(&t, set), (void)(change), check(&t, kind, words, preselected))

static void
test_each_fact_gives_its_caveat(void **state)
{
    (void)state;
    struct typed t;
    struct typed_result *o = &t.at[0];
    CASE(0, "", "", true);
    CASE(o->row.critical = true, "critical", "4.1 mmol/L", false);
    CASE(o->r.status = T("preliminary"), "not_final", "preliminary", false);
    CASE(o->r.status = T(""), "not_final", "not stated", false);
    CASE(o->r.status = T("corrected"), "corrected", "", false);
    CASE(o->item.specimen_state = T("溶血"), "specimen", "溶血", false);
    CASE(o->item.specimen_state = T("合格"), "", "", true);
    CASE(o->item.note = T("建议复查"), "note", "建议复查", false);
    CASE(o->row.report_note = T("输液侧采血"), "report_note", "输液侧", false);
    CASE(o->item.doubtful = true, "doubtful", "", false);
    CASE((o->row.failed_by = T("county"), o->row.failed_on = T("2027-01-12")), "quality_failed",
         "the county's centre held on 2027-01-12", false);
    CASE(o->row.failed_on = T("2026H2"), "quality_failed", "evaluation of 2026H2", false);
    CASE(o->r.doubted = T("patient"), "doubted", "another patient", false);
    CASE(o->r.identity_in_doubt = T("name differs"), "identity", "name differs", false);
    CASE(o->r.contradicted = true, "contradicted", "", false);
    CASE(o->r.paper = true, "paper", "R1", false);
    CASE(o->r.disputed = true, "disputed", "", false);
    CASE(o->r.newer = true, "newer_software", "", false);
    CASE(o->r.old = true, "old_copy", "", false);
    CASE(o->r.late = true, "late", "", true);
    CASE(t.a.clock_wrong = true, "clock", "", false);
    CASE(o->r.examined_ms += INT64_C(3) * 86400000, "future", "", false);
    CASE((o->row.own_limit_days = 7, o->row.age_days = 7), "", "", true);
    CASE((o->row.own_limit_days = 7, o->row.age_days = 8), "too_old", "item is 7", false);
}

static void
test_a_newer_value_of_any_hospital_is_named(void **state)
{
    (void)state;
    struct typed t;
    struct typed_result *o = &t.at[1];
#define NEWER(change) (typed_add(&t, set, "5.9"), change)
    CASE(NEWER(o->r.status = T("preliminary")), "newer_value", "5.9 mmol/L [preliminary]",
         false);
    CASE(NEWER(o->r.own = true), "newer_value", "Hospital 2", false);
    CASE(NEWER(o->row.critical = true), "newer_critical", "5.9", false);
    CASE(NEWER((o->r.row = NULL, o->r.examined = TYPED_AT, o->r.status = T("issuer silent"))),
         "newer_value", "could not be read", false);
    CASE(NEWER((o->r.row = NULL, o->r.examined = TYPED_AT, o->r.status = T("withdrawn"))), "",
         "", true);
    CASE(NEWER(o->r.item = o->r.asked = T("LAB.NA")), "", "", true);
    CASE(NEWER(o->r.examined_ms -= 7200000), "", "", true);
}

static void
check_follows(struct typed *t, bool follows)
{
    assert_int_equal(caveat_may_follow(&t->at[1].r, &t->at[0].r), follows);
    typed_close(t);
}

/* The order rejects the later of two results, as one of a fasting glucose does after a meal. */
static void
test_a_normal_value_that_the_order_rejects_follows_no_harmless_one_that_it_takes(void **state)
{
    (void)state;
    struct typed t;
    struct typed_result *first = &t.at[0], *later = &t.at[1];
#define REJECTED(change, follows)                                                              \
    (typed_open(&t, set), typed_add(&t, set, "4.4")->r.misfits = true, (void)(change),         \
     check_follows(&t, follows))
    REJECTED(0, false);
    REJECTED(later->row.abnormal = true, true);
    REJECTED((later->row.abnormal = true, later->r.examined_ms = first->r.examined_ms), true);
    REJECTED((later->row.abnormal = true, later->r.examined_ms -= 7200000), false);
    REJECTED(first->r.misfits = true, true);
    REJECTED(first->row.critical = true, true);
    REJECTED(first->r.row = NULL, true);
    REJECTED((first->report.kind = later->report.kind = T("imaging"),
              first->item.code = later->item.code = T("CT.HEAD.PLAIN")),
             true);
}

static void
test_an_unread_critical_report_speaks_against_earlier_values(void **state)
{
    (void)state;
    struct typed t;
    Hr__Answer__Critical unread = HR__ANSWER__CRITICAL__INIT, *list = &unread;
    unread.examined_at = T("2099-01-01");
    CASE((t.a.unresolved = &list, t.a.n_unresolved = 1), "related_critical", "not be read",
         false);
    unread.examined_at = T("2000-01-01");
    CASE((t.a.unresolved = &list, t.a.n_unresolved = 1), "", "", true);
}

static void
test_a_correction_that_keeps_the_value_doubts_it(void **state)
{
    (void)state;
    struct typed t;
    Hr__Answer__Recalled used = HR__ANSWER__RECALLED__INIT;
    used.what = HR__ANSWER__RECALLED__WHAT__corrected;
    used.used_at = TYPED_AT;
    used.used_value = T("4.10 mmol/L");
    CASE(t.at[0].r.recalled = &used, "corrected_after_use", "4.10 mmol/L is in doubt", false);
    used.used_value = T("3.1 mmol/L");
    CASE(t.at[0].r.recalled = &used, "corrected_after_use", "3.1 mmol/L → 4.1", false);

    /* Of an unopened report, only a comparison can tell that this value changed. */
    CASE((t.at[0].r.recalled = &used, t.at[0].r.row = NULL), "corrected_after_use",
         "3.1 mmol/L is in doubt", false);
    CASE((t.at[0].r.recalled = &used, t.at[0].r.row = NULL,
          t.at[0].r.change = HR__ANSWER__RESULT__CHANGE__changed),
         "corrected_after_use", "3.1 mmol/L no longer counts", false);
}

static void
test_the_text_leaves_a_critical_value_to_the_physician(void **state)
{
    (void)state;
    for (int critical = 0; critical < 2; critical++) {
        struct typed t;
        char *table, *text;
        typed_open(&t, set);
        t.at[0].row.critical = critical;
        typed_tell(&t, set);
        json_t *json = printed_json(&t.told);
        assert_int_equal(lookup_show_table(&t.told, &table), STATUS_OK);
        assert_int_equal(lookup_show_text(&t.told, &text), STATUS_OK);
        assert_int_equal(strstr(table, "to be recognized") == NULL, critical);
        assert_int_equal(strstr(text, "for you to judge") != NULL, critical);
        free(table);
        free(text);
        json_decref(json);
        typed_close(&t);
    }
}

static void
test_items_with_the_same_caveats_share_a_line(void **state)
{
    (void)state;
    static const char *const codes[] = {"LAB.K", "LAB.NA", "LAB.CL"};
    struct typed t;
    Hr__Answer__Asked items[3], *list[3];
    char *table;
    typed_open(&t, set);
    for (size_t i = 0; i < 3; i++) {
        *(list[i] = &items[i]) = t.asked;
        items[i].item = T(codes[i]);
        items[i].older_left_out = i == 1 ? 3 : 17;
    }
    t.a.items = list;
    t.a.n_items = 3;
    typed_tell(&t, set);
    assert_int_equal(lookup_show_table(&t.told, &table), STATUS_OK);
    assert_non_null(strstr(table, "\nPotassium, Chloride\n    17 older results are not shown\n"
                                  "Sodium\n    3 older results are not shown\n"
                                  "Items with a preselected result [x]: 1 of 3"));
    free(table);
    typed_close(&t);
}

/* The potassium was drawn a day before the look-up.  Times are in hours before the look-up. */
static void
test_an_unread_report_is_one_dated_sentence(void **state)
{
    (void)state;
    static const struct {
        int64_t not_after, received;
        const char *left, *words;
        bool preselected, banner;
    } cases[] = {{24, 24, "", "received 2027-01-14 16:00", false, true},
                 {25, 25, "", "received 2027-01-14 15:00", true, true},
                 {168, 168, "", "received 2027-01-08", true, true},
                 {169, 169, "", "received 2027-01-08", true, false},
                 {353, 1, "", "2026-12-31 or earlier", true, false},
                 {-7, 0, "", "unknown time", false, true},
                 {1, 1, "2027-01-15", "left the network", true, false}};
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        struct typed t;
        typed_open(&t, set);
        Hr__Answer__Result *r = &typed_add(&t, set, "")->r;
        r->row = NULL;
        r->n_decisions = 0;
        r->item = r->asked = T("");
        r->issuer_telephone = T("555");
        r->issuer_left = T(cases[i].left);
        r->status = T(cases[i].left[0] == '\0' ? "issuer silent" : "issuer left the network");
        r->not_after = TYPED_AT - cases[i].not_after * 3600;
        r->received_at = cases[i].received == 0 ? 0 : TYPED_AT - cases[i].received * 3600;
        t.a.silent = &r->issuer;
        t.a.n_silent = 1;
        typed_tell(&t, set);
        const struct caveat *c = t.told.caveats.first;
        assert_null(c->next);
        assert_non_null(strstr(c->text, "Hospital 2 (telephone 555)"));
        assert_non_null(strstr(c->text, cases[i].words));
        assert_int_equal(strstr(c->text, "critical") != NULL, cases[i].banner);
        assert_int_equal(c->footnote, !cases[i].banner);
        assert_int_equal(t.told.results[0].preselected, cases[i].preselected);
        typed_close(&t);
    }
}

/* The compact answer, expanded, has the decisions of the full one but for their inputs. */
static void
test_a_compact_answer_loses_no_rule(void **state)
{
    (void)state;
    json_t *json[2], *decision[2];
    struct typed t;
    for (int compact = 0; compact < 2; compact++) {
        typed_open(&t, set);
        t.a.compact = compact;
        typed_add(&t, set, "5.9")->r.older = true;
        typed_tell(&t, set);
        json[compact] = printed_json(&t.told);
        check_line(&t.told, json[compact]);
        const json_t *results = json_object_get(json[compact], "results");
        decision[compact] =
            json_array_get(json_object_get(json_array_get(results, 0), "decisions"), 0);
        assert_int_equal(
            json_array_size(json_object_get(json_array_get(results, 1), "decisions")),
            !compact);
        assert_int_equal(json_object_get(decision[compact], "rules") == NULL, compact);
        assert_int_equal(json_object_del(decision[compact], "input") != 0, compact);
        expand_rules(json[compact]);
        typed_close(&t);
    }
    assert_true(json_equal(decision[0], decision[1]));
    json_decref(json[0]);
    json_decref(json[1]);
}

static void
test_a_correction_says_whether_this_value_changed(void **state)
{
    (void)state;
    struct typed t;
    Hr__Answer__Result *r = &t.at[0].r;
#define CORRECTED(how) (r->correction = true, r->change = HR__ANSWER__RESULT__CHANGE__##how)
    CASE(CORRECTED(unchanged), "", "", true);
    CASE(CORRECTED(changed), "corrected", "corrects an earlier value", false);
    CASE(CORRECTED(unknown), "report_corrected", "does not say whether", true);
    CASE((CORRECTED(unknown), r->status = T("corrected")), "corrected", "does not say whether",
         false);
}

static void
test_rows_of_one_report_keep_their_differences(void **state)
{
    (void)state;
    char *flags[] = {T("H"), T("L")};
    for (unsigned differs = 0; differs < 64; differs++) {
        struct typed t;
        typed_open(&t, set);
        struct typed_result *a = &t.at[0], *b = typed_add(&t, set, "5.9");
        b->r.origin = a->r.origin;
        a->r.late = b->r.late = true;
        a->item.n_flags = b->item.n_flags = 1;
        a->item.flags = flags;
        b->item.flags = flags + (differs & 1);
        a->item.moment = T(differs & 2 ? "2 h" : "");
        b->apart.sub_id = T(differs & 4 ? "2" : "");
        b->row.age_days += differs & 8;
        b->row.imaging = (differs & 16) != 0;
        b->r.n_decisions = (differs & 32) == 0;
        json_auto_t *json = check_by_report(&t);
        const json_t *reports = json_object_get(json, "reports");
        assert_int_equal(json_array_size(reports), 1);
        assert_string_equal(json_text(json_array_get(reports, 0), "report_id"), "R1");
        assert_int_equal(json_array_size(json_object_get(json, "row_caveats")), 1);
        assert_int_equal(json_array_size(json_object_get(json, "verdicts")),
                         2 - b->r.n_decisions);
        typed_close(&t);
    }
}

static void
test_only_harmless_history_is_left_out(void **state)
{
    (void)state;
    enum { HARMLESS, REQUESTED, CRITICAL, RECALLED, OTHER_PATIENT, CASES };
    Hr__Answer__Recalled recalled = HR__ANSWER__RECALLED__INIT;
    for (int kind = HARMLESS; kind < CASES; kind++) {
        struct typed t;
        typed_open(&t, set);
        struct typed_result *old = typed_add(&t, set, "5.9");
        t.a.compact = old->r.older = true;
        old->row.critical = kind == CRITICAL;
        old->r.recalled = kind == RECALLED ? &recalled : NULL;
        old->r.identity_in_doubt = T(kind == OTHER_PATIENT ? "name differs" : "");
        typed_tell(&t, set);
        t.told.by_report = true;
        t.told.history = kind == REQUESTED;
        json_auto_t *json = printed_json(&t.told);
        assert_int_equal(json_array_size(json_object_get(json, "reports")),
                         kind == HARMLESS ? 1 : 2);
        typed_close(&t);
    }
}

static void
test_history_that_a_caveat_names_reaches_the_client(void **state)
{
    (void)state;
    for (int is_newer = 0; is_newer < 2; is_newer++) {
        struct typed t;
        typed_open(&t, set);
        struct typed_result *old = typed_add(&t, set, "5.9");
        old->r.older = true;
        old->r.examined_ms -= is_newer ? 0 : 7200000;
        grouping_drop_history(&t.a);
        assert_int_equal(t.a.n_results, 1 + is_newer);
        check(&t, is_newer ? "newer_value" : "", "", !is_newer);
    }
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_an_unread_report_is_one_dated_sentence),
        cmocka_unit_test(test_each_fact_gives_its_caveat),
        cmocka_unit_test(test_a_correction_that_keeps_the_value_doubts_it),
        cmocka_unit_test(test_an_unread_critical_report_speaks_against_earlier_values),
        cmocka_unit_test(test_the_text_leaves_a_critical_value_to_the_physician),
        cmocka_unit_test(test_items_with_the_same_caveats_share_a_line),
        cmocka_unit_test(test_a_newer_value_of_any_hospital_is_named),
        cmocka_unit_test(
            test_a_normal_value_that_the_order_rejects_follows_no_harmless_one_that_it_takes),
        cmocka_unit_test(test_rows_of_one_report_keep_their_differences),
        cmocka_unit_test(test_only_harmless_history_is_left_out),
        cmocka_unit_test(test_history_that_a_caveat_names_reaches_the_client),
        cmocka_unit_test(test_a_compact_answer_loses_no_rule),
        cmocka_unit_test(test_a_correction_says_whether_this_value_changed),
    };
    return cmocka_run_group_tests(tests, set_load, set_free);
}
