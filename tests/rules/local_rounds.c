/* Goal: a local round earns only the marks of its organiser's territory, a failure ends them,
 * and no logged input shows such a round.  The authority learns of a member outside the duty
 * only if a step can end that.
 * Method: h0 of the county 420581 gets rounds that are written as text, and its county, city or
 * province gets a list of potassium, sodium and the chest film. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "node/results/rules/duty.h"
#include "node/results/rules/local_rounds.h"
#include "node/results/rules/pack/derivation.h"
#include "tests/rules/quality_text.h"
#include "tests/whole/rows.h"

enum { TEXT_CHARS = 200 };

#define FILM "DR.CHEST"
#define PASSED_K "local.LAB.K county 2026-09-01 yes;"
#define CITY_PASSED "local.LAB.K city 2026-09-01 yes;"

static const char *const packs[][2] = {
    {"hubei-2023", "420581"}, {"hunan-2025", "430124"}, {"shanxi-2021", "141024"}};

struct county {
    struct world w;
    struct fixture_doc quality, policy;
    struct charter *c;
    char pack[WORD_CHARS]; /* the local one, or else the province's */
};

static Hr__MemberRow *
member(const struct county *t, const char *code)
{
    return (Hr__MemberRow *)(uintptr_t)charter_member(t->c, code);
}

static void
set_rounds(struct county *t, const char *rounds)
{
    static Hr__Alliance consortium, *alliances[] = {&consortium};
    static Hr__Listing periods[2], *listings[] = {&periods[0], &periods[1]};
    char reason[CHARTER_REASON_CHARS];
    if (t->c != NULL) {
        charter_free(t->c);
        fixture_doc_free(&t->quality);
    }
    t->quality = quality_of(rounds);
    const struct charter_document *others[] = {&t->w.documents[CHARTER_MEMBERS].doc,
                                               &t->quality.doc, &t->policy.doc};
    OK(charter_load(&t->w.documents[CHARTER_ROOT].doc, others, 3, &t->c, reason));

    hr__alliance__init(&consortium);
    consortium.id = text_of("ygt");
    consortium.kind = text_of("county_group");
    periods[0] = periods[1] = *charter_member(t->w.charter, "h0")->listings[0];
    periods[1].pack = t->pack;
    for (const char *const *h = (const char *const[]){"h0", "h1", NULL}; *h != NULL; h++) {
        Hr__MemberRow *m = member(t, *h);
        m->level = text_of("primary");
        m->alliances = alliances;
        m->n_alliances = 1;
        m->listings = listings;
        m->n_listings = 2;
        m->territory = text_of(periods[0].pack[0] == 's'   ? "141024"
                               : periods[0].pack[0] == 'c' ? "510124"
                               : periods[0].pack[2] == 'n' ? "430124"
                                                           : "420581");
    }
}

/* `territory` gets a list, unless it is NULL. */
static void
open_county(struct county *t, const char *province, const char *territory)
{
    *t = (struct county){.c = NULL};
    world_open(&t->w, &(struct world_options){.pack = province});
    Hr__PolicyRow wider = *charter_pack_at(t->w.charter, 0), local = wider;
    Hr__AnnexRef annex = HR__ANNEX_REF__INIT, *annexes[] = {&annex};
    struct hash address;
    snprintf(t->pack, sizeof t->pack, "%s", province);
    if (territory != NULL) {
        char error[TEXT_CHARS];
        uint8_t *file;
        size_t bytes;
        snprintf(t->pack, sizeof t->pack, "list-%s", territory);
        const struct derivation d = {t->pack, territory, "县HR", "第1号",
                                     decision_pack(t->w.policy, &wider)};
        OK(pack_derive(t->w.policy, &d, &file, &bytes));
        OK(policy_set_add_file(t->w.policy, (struct view){file, bytes}, NULL, 0, &address,
                               error, sizeof error));
        free(file);
        world_annex(&t->w, t->pack,
                    "code,limit_days,citation\nLAB.K,,1\nLAB.NA,,1\n" FILM ",,1\n");
        annex.hash = (ProtobufCBinaryData){HASH_BYTES, t->w.annex.bytes};
        local.pack = t->pack;
        local.hash = (ProtobufCBinaryData){HASH_BYTES, address.bytes};
        local.annexes = annexes;
        local.n_annexes = 1;
    }
    const bool local_first = strcmp(local.pack, wider.pack) < 0;
    ProtobufCMessage *rows[] = {local_first ? &local.base : &wider.base,
                                local_first ? &wider.base : &local.base};
    t->policy =
        fixture_build(fixture_head(CHARTER_POLICY, 1), rows, territory != NULL ? 2 : 1, 1);
    set_rounds(t, "");
}

static void
close_county(struct county *t)
{
    charter_free(t->c);
    fixture_doc_free(&t->quality);
    fixture_doc_free(&t->policy);
    world_close(&t->w);
}

/* Check the marks that a decision finds on `code`, in a report of 11 January 2027 that also has
 * sodium. */
static void
assert_marks(struct county *t, const char *rounds, const char *code, const char *expected)
{
    struct report_arena *arena = report_arena_new(1 << 20);
    struct world_report r;
    char *marks[DECISION_MARKS_MAX], text[TEXT_CHARS] = "";
    set_rounds(t, rounds);
    world_report(&r, "R1", WORLD_CARD);
    r.report.n_items = 0;
    const Hr__Item *item = world_item(&r, code, "4");
    (void)world_item(&r, strcmp(code, "LAB.NA") == 0 ? "LAB.K" : "LAB.NA", "4");
    OK(marks_derive(t->c, t->w.policy, "h0", FIXTURE_NOW, arena, &r.report));
    for (size_t i = 0, n = decision_marks(&r.report, item, marks); i < n; i++) {
        snprintf(text + strlen(text), sizeof text - strlen(text), "%s ", marks[i]);
    }
    report_arena_free(arena);
    if (strcmp(text, expected) != 0) {
        fail_msg("%s, %s %s: '%s'", t->pack, rounds, code, text);
    }
}

static void
the_latest_local_round_earns_the_local_mark_under_each_pack(void **state)
{
    static const char *const cases[][2] = {
        {"", ""},
        {PASSED_K, "县HR "},
        {"local.LAB.K city 2027-01-11 yes;", "县HR "},
        {"local.LAB.K consortium 2024-03-01 yes;", "县HR "},
        {"local.LAB.K county 2027-01-12 yes;", ""},
        {"local.LAB.CL county 2026-09-01 yes;", ""},
        {PASSED_K "local.LAB.K consortium 2026-10-01 no;", ""},
        {"local.LAB.K city 2026-09-01 no;" PASSED_K, ""},
        {"local.LAB.K city 2026-08-01 no;" PASSED_K, "县HR "},
        {"LAB.K provincial 2026-03-01 no;" PASSED_K, ""},
        {"- - 2026H2 no;" PASSED_K, ""},
        {"- - 2027H1 no;" PASSED_K, ""},
        {"- - 2026H2 yes;" PASSED_K, "县HR "}};
    (void)state;
    for (size_t p = 0; p < sizeof packs / sizeof *packs; p++) {
        struct county t;
        open_county(&t, packs[p][0], packs[p][1]);
        for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
            assert_marks(&t, cases[i][0], "LAB.K", cases[i][1]);
        }
        close_county(&t);
    }
}

static void
a_round_counts_no_further_than_its_territory(void **state)
{
    struct county t;
    (void)state;
    open_county(&t, "hubei-2023", "4205");
    assert_marks(&t, "local.LAB.K city 2026-09-01 yes;", "LAB.K", "县HR ");
    assert_marks(&t, PASSED_K, "LAB.K", "");
    assert_marks(&t, "local.LAB.K consortium 2026-09-01 yes;", "LAB.K", "");
    close_county(&t);

    open_county(&t, "hubei-2023", "42");
    assert_marks(&t, "local.LAB.K city 2026-09-01 yes;", "LAB.K", "");
    close_county(&t);

    open_county(&t, "shanxi-2021", NULL);
    assert_marks(&t, "local.DR city 2026-09-01 yes;", FILM, "");
    close_county(&t);
}

static void
hubei_accepts_the_centres_of_every_level_for_imaging_only(void **state)
{
    struct county t;
    (void)state;
    open_county(&t, "hubei-2023", NULL);
    assert_marks(&t, "local.DR city 2026-09-01 yes;", FILM, "★ 鄂HR ");
    assert_marks(&t, "local." FILM " county 2026-09-01 yes;", FILM, "★ 鄂HR ");
    assert_marks(&t, "local.DR consortium 2026-09-01 yes;", FILM, "");
    assert_marks(&t, "local.DR city 2026-09-01 no;local.DR consortium 2026-10-01 yes;", FILM,
                 "");
    assert_marks(&t, "local.DR city 2026-09-01 yes;local.DR consortium 2026-10-01 no;", FILM,
                 "");
    assert_marks(&t, "local.DR city 2026-10-01 no;local." FILM " city 2026-09-01 yes;", FILM,
                 "");
    assert_marks(&t, "DR provincial 2026-03-01 no;local.DR city 2026-09-01 yes;", FILM, "");
    assert_marks(&t, "local.LAB.K city 2026-09-01 yes;", "LAB.K", "");
    close_county(&t);
}

static void
a_row_with_a_local_round_does_not_share_the_mark_of_its_page(void **state)
{
    static const char rounds[] = "LAB.NA provincial 2026-09-01 yes;" PASSED_K;
    struct county t;
    (void)state;
    open_county(&t, "hubei-2023", "420581");
    assert_marks(&t, rounds, "LAB.K", "县HR ");
    assert_marks(&t, rounds, "LAB.NA", "★ 县HR 鄂HR ");
    close_county(&t);
}

/* Return the day of the failure that ends the mark of a potassium of 11 January, four days
 * later.  The input has no round. */
static const char *
failure_of(struct county *t, const char *rounds, const char *mark)
{
    struct world_report r;
    struct pb_box box;
    struct hr_decision d;
    struct local_assessment failure;
    char *marks[] = {text_of(mark)};
    set_rounds(t, rounds);
    world_report(&r, "R1", WORLD_CARD);
    Hr__Item *item = world_item(&r, "LAB.K", "4");
    item->marks = marks;
    item->n_marks = 1;
    const struct decision_case k = {"h0", "h1", FIXTURE_NOW, .policy = t->w.policy};
    const struct hr_pack *pack =
        policy_set_pack(t->w.policy, decision_pack(t->w.policy, charter_pack(t->c, t->pack)));
    pb_box_init(&box);
    const Hr__Decision__Input *input =
        decision_input(t->c, &k, t->pack, &r.report, item, &box.arena);
    assert_true(input->quality == NULL || (rounds[0] == '-' && input->quality->rounds == NULL));
    OK(policy_input_decide(pack, policy_set_catalog(t->w.policy), input, &d));
    assert_int_equal(d.verdict, mark[0] != '\0' ? HR_SHOULD : HR_MAY);
    const bool ends = local_rounds_end_mark(t->c, pack, input, &d, &failure);
    pb_close(&box);
    return ends ? failure.date : "";
}

static void
a_failure_ends_an_earlier_mark(void **state)
{
    static const char *const cases[][2] = {
        {PASSED_K, ""},
        {PASSED_K "local.LAB.K county 2027-01-13 no;", "2027-01-13"},
        {PASSED_K "local.LAB.K city 2027-01-12 no;local.LAB.K city 2027-01-14 yes;", ""},
        {PASSED_K "local.LAB.K city 2027-01-10 no;local.LAB.K city 2027-01-14 yes;",
         "2027-01-10"},
        {PASSED_K "local.LAB.NA county 2027-01-13 no;", ""},
        {"- - 2026H2 yes;" PASSED_K, ""},
        {"- - 2026H2 yes;" PASSED_K "local.LAB.K county 2027-01-13 no;", "2027-01-13"},
        {"- - 2026H2 no;" PASSED_K, "2026H2"}};
    (void)state;
    for (size_t p = 0; p < sizeof packs / sizeof *packs; p++) {
        struct county t;
        open_county(&t, packs[p][0], packs[p][1]);
        for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
            assert_string_equal(failure_of(&t, cases[i][0], "县HR"), cases[i][1]);
        }
        assert_string_equal(failure_of(&t, cases[1][0], ""), "");
        close_county(&t);
    }
}

/* A potassium of h0, examined on 11 January 2027 and decided on four days later. */
struct potassium {
    struct world_report report;
    struct pb_box box;
    const struct hr_pack *pack;
    Hr__Decision__Input *input;
};

static void
open_potassium(struct county *t, const char *rounds, struct potassium *k)
{
    const struct decision_case c = {"h0", "h1", FIXTURE_NOW, .policy = t->w.policy};
    set_rounds(t, rounds);
    world_report(&k->report, "R1", WORLD_CARD);
    const Hr__Item *item = world_item(&k->report, "LAB.K", "4");
    pb_box_init(&k->box);
    k->pack =
        policy_set_pack(t->w.policy, decision_pack(t->w.policy, charter_pack(t->c, t->pack)));
    k->input = decision_input(t->c, &c, t->pack, &k->report.report, item, &k->box.arena);
    assert_non_null(k->input);
}

static void
the_standing_is_that_of_the_latest_round_and_evaluation(void **state)
{
    static const struct {
        const char *situation, *rounds;
        enum local_standing standing;
    } rows[] = {
        {"no local round was held", "", LOCAL_NONE},
        {"the only round is of sodium", "local.LAB.NA city 2026-09-01 yes;", LOCAL_NONE},
        {"a row names no item", "local. city 2026-09-01 yes;", LOCAL_NONE},
        {"the city's list ignores a county's round", PASSED_K, LOCAL_IGNORED},
        {"the city's round was passed", CITY_PASSED, LOCAL_PASSED},
        {"the county failed it later", CITY_PASSED "local.LAB.K county 2026-10-01 no;",
         LOCAL_ROUND_FAILED},
        {"a failure of the same day stands last", CITY_PASSED "local.LAB.K city 2026-09-01 no;",
         LOCAL_ROUND_FAILED},
        {"an older failure stands last", CITY_PASSED "local.LAB.K city 2026-03-01 no;",
         LOCAL_PASSED},
        {"a failed evaluation was made good", "- - 2026H1 no;- - 2026H2 yes;" CITY_PASSED,
         LOCAL_PASSED},
        {"the latest evaluation stands first", "- - 2026H2 no;- - 2026H1 yes;" CITY_PASSED,
         LOCAL_EVALUATION_FAILED},
        {"the failed half-year has not begun", "- - 2027H2 no;" CITY_PASSED, LOCAL_PASSED},
    };
    struct county t;
    (void)state;
    open_county(&t, "hubei-2023", "4205");
    FOR_ROWS (rows) {
        struct potassium k;
        open_potassium(&t, row->rounds, &k);
        assert_row(local_rounds_judge(t.c, k.pack, k.input).standing, row->standing);
        pb_close(&k.box);
    }
    close_county(&t);
}

static void
the_round_of_a_citys_consortium_counts_for_the_citys_list(void **state)
{
    struct county t;
    struct potassium k;
    (void)state;
    open_county(&t, "hubei-2023", "4205");
    open_potassium(&t, "local.LAB.K consortium 2026-09-01 yes;", &k);
    member(&t, "h0")->alliances[0]->kind = text_of("city_group");
    assert_int_equal(local_rounds_judge(t.c, k.pack, k.input).standing, LOCAL_PASSED);
    pb_close(&k.box);
    close_county(&t);
}

static void
a_logged_input_that_lacks_a_part_has_passed_no_round(void **state)
{
    struct county t;
    struct potassium k;
    (void)state;
    open_county(&t, "hubei-2023", "420581");
    open_potassium(&t, "local.LAB.K county 1970-01-01 yes;", &k);
    Hr__Decision__Institution nameless = *k.input->issuer;
    Hr__Decision__Result undated = *k.input->result;
    nameless.code = NULL;
    undated.examined_at = NULL;
    const struct {
        const char *situation;
        Hr__Decision__Institution *issuer;
        char *item;
        Hr__Decision__Result *result;
        enum local_standing standing;
    } rows[] = {
        {"nothing is missing", k.input->issuer, k.input->item, k.input->result, LOCAL_PASSED},
        {"it has no issuer", NULL, k.input->item, k.input->result, LOCAL_NONE},
        {"its issuer has no code", &nameless, k.input->item, k.input->result, LOCAL_NONE},
        {"its item is unmapped", k.input->issuer, NULL, k.input->result, LOCAL_NONE},
        {"it has no result", k.input->issuer, k.input->item, NULL, LOCAL_NONE},
        {"its result has no time", k.input->issuer, k.input->item, &undated, LOCAL_IGNORED},
    };
    FOR_ROWS (rows) {
        Hr__Decision__Input input = *k.input;
        input.issuer = row->issuer;
        input.item = row->item;
        input.result = row->result;
        assert_row(local_rounds_judge(t.c, k.pack, &input).standing, row->standing);
    }
    pb_close(&k.box);
    close_county(&t);
}

static void
a_failure_does_not_end_a_mark_that_rests_on_wider_rounds(void **state)
{
    static const struct {
        const char *situation;
        enum hr_value quality;
        bool ends;
    } rows[] = {{"the decision knew of no round", HR_UNKNOWN, true},
                {"the decision had a passed provincial round", HR_TRUE, false},
                {"the pack asks for no round", HR_NOT_APPLICABLE, false}};
    struct county t;
    struct potassium k;
    (void)state;
    open_county(&t, "hubei-2023", "420581");
    open_potassium(&t, "local.LAB.K county 2026-09-01 no;", &k);
    FOR_ROWS (rows) {
        const struct hr_decision d = {
            .checks = {[HR_MARKED] = HR_TRUE, [HR_QUALITY] = row->quality}};
        struct local_assessment failure;
        assert_row(local_rounds_end_mark(t.c, k.pack, k.input, &d, &failure), row->ends);
    }
    pb_close(&k.box);
    close_county(&t);
}

static enum hr_value
mark_of(const struct county *t, const struct potassium *k, const struct hr_policy_input *input)
{
    struct hr_marking marking;
    hr_mark(k->pack, policy_set_catalog(t->w.policy), input, &marking);
    return marking.mark;
}

static void
a_passed_round_needs_a_valid_document_and_hunans_last_evaluation(void **state)
{
    static const struct {
        const char *situation, *rounds;
        int64_t later_days;
        enum hr_value mark;
    } rows[] = {
        {"the document is on its last day", PASSED_K, FIXTURE_VALID_DAYS, HR_TRUE},
        {"the document has expired", PASSED_K, FIXTURE_VALID_DAYS + 1, HR_UNKNOWN},
        {"the first evaluation is of the running half-year", "- - 2027H1 yes;" PASSED_K, 0,
         HR_TRUE},
        {"the half-year before that one was failed", "- - 2026H2 no;- - 2027H1 yes;" PASSED_K,
         0, HR_FALSE},
    };
    struct county t;
    (void)state;
    open_county(&t, "hunan-2025", "430124");
    FOR_ROWS (rows) {
        struct potassium k;
        struct hr_policy_input input;
        enum local_standing standing;
        open_potassium(&t, row->rounds, &k);
        OK(local_rounds_read_input(t.c, k.pack, k.input, FIXTURE_NOW + row->later_days * 86400,
                                   &k.box.arena, &input, &standing));
        assert_row(mark_of(&t, &k, &input), row->mark);
        pb_close(&k.box);
    }
    close_county(&t);
}

static void
an_arena_that_is_too_small_is_a_status_and_no_lost_mark(void **state)
{
    struct county t;
    struct potassium k;
    enum status st = STATUS_TOO_BIG;
    (void)state;
    open_county(&t, "hunan-2025", "430124");
    open_potassium(&t, PASSED_K, &k);
    for (size_t bytes = 16; st == STATUS_TOO_BIG && bytes <= PB_ARENA_BYTES; bytes += 8) {
        alignas(max_align_t) uint8_t memory[PB_ARENA_BYTES];
        struct pb_arena arena;
        struct hr_policy_input input;
        enum local_standing standing;
        pb_arena_init(&arena, memory, bytes, 0);
        st = local_rounds_read_input(t.c, k.pack, k.input, FIXTURE_NOW, &arena, &input,
                                     &standing);
        assert_true(st != STATUS_OK || mark_of(&t, &k, &input) == HR_TRUE);
    }
    assert_int_equal(st, STATUS_OK);
    pb_close(&k.box);
    close_county(&t);
}

static void
assert_gap(struct county *t, const char *rounds, bool is_unbound, enum mark_cause cause)
{
    struct duty_gap gap;
    set_rounds(t, rounds);
    OK(duty_gap_find(&(struct mark_issuer_state){t->c, t->w.policy, "h0", FIXTURE_NOW}, &gap));
    if (gap.is_unbound != is_unbound || gap.cause != cause) {
        fail_msg("%s, %s: unbound %d, cause %d", t->pack, rounds, gap.is_unbound, gap.cause);
    }
}

static void
a_gap_is_found_only_if_a_step_can_end_it(void **state)
{
    static const char provincial[] = "LAB.K provincial 2026-09-01 yes;";
    struct county t;
    struct duty_gap gap;
    (void)state;
    open_county(&t, "hubei-2023", NULL);
    assert_gap(&t, "local.DR city 2026-09-01 yes;", false, MARK_NEVER_ASSESSED);
    assert_gap(&t, PASSED_K, false, MARK_LOCAL_ROUND);
    assert_gap(&t, provincial, false, MARK_GIVEN);
    OK(duty_gap_find(&(struct mark_issuer_state){t.c, t.w.policy, "h2", FIXTURE_NOW}, &gap));
    assert_int_equal(gap.cause, MARK_GIVEN); /* It is in no consortium. */
    close_county(&t);

    open_county(&t, "shanxi-2021", NULL);
    assert_gap(&t, provincial, true, MARK_ITEM_UNLISTED);
    close_county(&t);

    open_county(&t, "shanxi-2021", "141024");
    assert_gap(&t, provincial, false, MARK_GIVEN);
    assert_gap(&t, PASSED_K, false, MARK_GIVEN);
    assert_gap(&t, "local.LAB.K county 2026-09-01 no;", false, MARK_ROUND_FAILED);
    close_county(&t);

    open_county(&t, "hunan-2025", "430124");
    assert_gap(&t, provincial, false, MARK_EVALUATION);
    close_county(&t);

    open_county(&t, "chuanyu-2022", NULL); /* Its rules cover only tertiary hospitals. */
    assert_gap(&t, "", false, MARK_GIVEN);
    close_county(&t);
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(the_latest_local_round_earns_the_local_mark_under_each_pack),
        cmocka_unit_test(a_round_counts_no_further_than_its_territory),
        cmocka_unit_test(hubei_accepts_the_centres_of_every_level_for_imaging_only),
        cmocka_unit_test(a_row_with_a_local_round_does_not_share_the_mark_of_its_page),
        cmocka_unit_test(a_failure_ends_an_earlier_mark),
        cmocka_unit_test(the_standing_is_that_of_the_latest_round_and_evaluation),
        cmocka_unit_test(the_round_of_a_citys_consortium_counts_for_the_citys_list),
        cmocka_unit_test(a_logged_input_that_lacks_a_part_has_passed_no_round),
        cmocka_unit_test(a_failure_does_not_end_a_mark_that_rests_on_wider_rounds),
        cmocka_unit_test(a_passed_round_needs_a_valid_document_and_hunans_last_evaluation),
        cmocka_unit_test(an_arena_that_is_too_small_is_a_status_and_no_lost_mark),
        cmocka_unit_test(a_gap_is_found_only_if_a_step_can_end_it),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
