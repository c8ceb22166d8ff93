/* Goal: an issuer is told the true cause for which an item gets no mark, and is warned before
 * it loses one. Method: the rounds of potassium and sodium lie in September 2026.  One fact of
 * the charter is changed at a time. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "node/results/rules/reminders.h"
#include "proto/words.h"
#include "tests/whole/world.h"

/* The reminders so many days after the middle of January, for a hospital that publishes `code`
 * and an unlisted item. */
static json_t *
reminders_after(const struct world *w, int days, const char *code, bool long_unmarked)
{
    const struct mark_issuer_state issuer = {w->charter, w->policy, "h0",
                                             FIXTURE_NOW + days * 86400};
    struct performed_item items[] = {{{.at_s = issuer.now_s}, long_unmarked},
                                     {{.code = "LAB.CRP", .at_s = issuer.now_s}, false}};
    json_t *list = json_array();
    snprintf(items[0].probe.code, sizeof items[0].probe.code, "%s", code);
    assert_int_equal(reminders_of_issuer(&issuer, items, 2, list), STATUS_OK);
    return list;
}

static void
assert_list(json_t *list, const char *expected)
{
    char text[400] = "";
    JSON_EACH (r, list) {
        snprintf(text + strlen(text), sizeof text - strlen(text), "%s %s %s %s;",
                 json_text(r, "level"), json_text(r, "what"), json_text(r, "cause"),
                 json_text(r, "by"));
    }
    json_decref(list);
    assert_string_equal(text, expected);
}

static void
assert_told(const struct world *w, int days, const char *expected)
{
    assert_list(reminders_after(w, days, "LAB.K", false), expected);
}

static Hr__MemberRow *
our_row(const struct world *w)
{
    return (Hr__MemberRow *)(uintptr_t)charter_member(w->charter, "h0");
}

static void
a_missing_round_becomes_urgent_a_month_before_the_mark_ends(void **state)
{
    struct world w;
    (void)state;
    world_open(&w, NULL);
    for (enum charter_kind k = CHARTER_ROOT; k < CHARTER_KIND_COUNT; k++) {
        ((struct charter_document *)(uintptr_t)charter_document(w.charter, k))
            ->header.stale_after_s = INT64_MAX;
    }
    assert_told(&w, -30, "soon unmarked last_year ;"); /* There was no round in 2025. */
    assert_told(&w, 0, ""); /* The round is not due for over five months. */
    assert_told(&w, 90, "watch round_due round_missing 2027-06-30;");
    json_auto_t *early = reminders_after(&w, 90, "LAB.K", false);
    assert_non_null(strstr(json_text(json_array_get(early, 0), "en"), "due by 2027-06-30"));
    assert_null(strstr(json_text(json_array_get(early, 0), "en"), "not on record"));
    assert_told(&w, 150, "soon round_due round_missing 2027-06-30;");
    assert_told(&w, 190, "soon unmarked round_missing ;");
    assert_told(&w, 365, "soon unmarked last_year ;");
    assert_list(reminders_after(&w, 0, "LAB.CL", false), "watch unmarked never_assessed ;");
    world_close(&w);
}

static void
each_document_names_its_own_cause(void **state)
{
    static const struct {
        struct world_options options;
        const char *code, *told;
    } cases[] = {{{.quality_stale = true}, "LAB.K", "soon unmarked quality_expired ;"},
                 {{.members_stale = true}, "LAB.K", "soon unmarked members_expired ;"},
                 {{.policy_stale = true}, "LAB.K", "soon unmarked policy_expired ;"},
                 {{.rectifying = true}, "LAB.K", "soon unmarked suspended ;"},
                 {{.no_quality = true}, "LAB.K", "watch unmarked never_assessed ;"},
                 {{.failed = "CT"}, "CT.CHEST.PLAIN", "soon unmarked round_failed ;"}};
    (void)state;
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        struct world w;
        world_open(&w, &cases[i].options);
        assert_list(reminders_after(&w, 0, cases[i].code, false), cases[i].told);
        world_close(&w);
    }
}

static void
each_fact_of_the_institution_names_its_own_cause(void **state)
{
    struct world w;
    (void)state;
    world_open(&w, &(struct world_options){.pack = "chuanyu-2022"});
    Hr__MemberRow *m = our_row(&w), row = *m;
    const Hr__Listing listing = *m->listings[0];
    assert_told(&w, 0, "soon unmarked territory ;");
    assert_list(reminders_after(&w, 0, "LAB.K", true), "watch unmarked territory ;");
    m->territory = text_of("510104");
    m->level = text_of("secondary");
    assert_told(&w, 0, "soon unmarked class ;");
    m->level = text_of("tertiary");
    m->grade = text_of("");
    assert_told(&w, 0, "soon unmarked facts_missing ;");
    m->grade = text_of("A");
    assert_told(&w, 0, "soon unmarked inspection ;");
    m->listings[0]->to = text_of("2026-12-31");
    assert_told(&w, 0, "soon unmarked not_on_list ;");
    *m->listings[0] = listing;
    *m = row;
    world_close(&w);
}

static void
a_suspension_is_announced_with_its_day(void **state)
{
    struct world w;
    (void)state;
    world_open(&w, &(struct world_options){.rectifying = true});
    Hr__Listing *listing = our_row(&w)->listings[0], before = *listing;
    listing->from = text_of("2027-02-01");
    listing->to = text_of("2027-02-03");
    assert_told(&w, 0, "soon mark_ends suspended 2027-01-31;");
    *listing = before;
    world_close(&w);
}

static void
hunan_names_the_evaluation_and_what_a_rectifying_hospital_may_not_examine(void **state)
{
    (void)state;
    for (int rectifying = 0; rectifying < 2; rectifying++) {
        struct world w;
        world_open(&w,
                   &(struct world_options){.pack = "hunan-2025",
                                           .annex = "code,limit_days,citation\nLAB.K,7,list\n",
                                           .rectifying = rectifying != 0});
        char *territory = our_row(&w)->territory;
        our_row(&w)->territory = text_of("430102");
        json_t *list = reminders_after(&w, 0, "LAB.K", false);
        const char *first = json_text(json_array_get(list, 0), "zh");
        assert_non_null(strstr(first, rectifying ? "整改期内不得开展相关检查检验项目：以主管部"
                                                   "门的通知为准 [湘卫发〔2025〕5号 二（四）"
                                                 : "互认标识：钾。"));
        assert_list(list, rectifying ? "watch rectifying suspended ;soon unmarked suspended ;"
                                     : "soon unmarked evaluation ;");
        our_row(&w)->territory = territory;
        world_close(&w);
    }
}

static void
the_authority_is_told_before_and_after_a_half_year_without_rounds(void **state)
{
    static const struct {
        int days;
        const char *told;
    } cases[] = {{-30, ""},
                 {0, ""},
                 {120, ""},
                 {150, "soon rounds_due round_missing 2027-06-30;"},
                 {190, "now rounds_overdue round_missing 2027-06-30;"}};
    struct world w;
    (void)state;
    world_open(&w, NULL);
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        const struct mark_issuer_state authority = {w.charter, w.policy, "h0",
                                                    FIXTURE_NOW + cases[i].days * 86400};
        json_t *list = json_array();
        assert_int_equal(reminders_of_authority(&authority, list), STATUS_OK);
        JSON_EACH (r, list) {
            assert_non_null(strstr(json_text(r, "en"),
                                   "since 2027-01-01. Without them, results after 2027-06-30"));
        }
        assert_list(list, cases[i].told);
    }
    world_close(&w);
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_missing_round_becomes_urgent_a_month_before_the_mark_ends),
        cmocka_unit_test(each_document_names_its_own_cause),
        cmocka_unit_test(each_fact_of_the_institution_names_its_own_cause),
        cmocka_unit_test(a_suspension_is_announced_with_its_day),
        cmocka_unit_test(
            hunan_names_the_evaluation_and_what_a_rectifying_hospital_may_not_examine),
        cmocka_unit_test(the_authority_is_told_before_and_after_a_half_year_without_rounds),
    };
    (void)words_speak(true);
    return cmocka_run_group_tests(tests, NULL, NULL);
}
