/* Goal: the offices' pages stay small with 1,000 hospitals or 2,000 physicians, show every name
 * as text, say when there is nothing to count, and explain each mark.
 * Method: a site whose figures this test invents. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "node/oversight/office/marks.h"
#include "proto/day.h"
#include "tests/web/fixture.h"

#define EVIL "<img src=x>{1}\"'"

static size_t scale;                     /* 0: a new node without cases */
static bool no_logs, stale, is_updating; /* the node is no auditor */
static bool has_evader, fails_checks;
static unsigned evaders_rate;
static bool is_voluntary; /* No rule binds anybody, so no item is eligible. */
static bool has_old_results;

enum { EVADER = 69 };

/* These hospitals have one test in each visit.  The township accepts every offer.  The laggard
 * has the best official rate, and left more offers unanswered than it repeated unadvised. */
enum { TOWNSHIP, LAGGARD, REPEATER, USUAL, COUNTY = USUAL + 4 };

static struct office_row
county_hospital(size_t index)
{
    static const struct {
        uint64_t recognized, repeated, advised, unrecorded, grey;
    } habits[] = {[TOWNSHIP] = {20, 0, 0, 0, 980},
                  [LAGGARD] = {40, 10, 60, 50, 0},
                  [REPEATER] = {30, 70, 100, 0, 0},
                  [USUAL] = {70, 30, 0, 0, 400}};
    const size_t kind = index < USUAL ? index : USUAL;
    struct office_row row = {
        .count = {[OFFICE_RECOGNIZED] = habits[kind].recognized,
                  [OFFICE_JUSTIFIED] = habits[kind].repeated + habits[kind].advised,
                  [OFFICE_UNRECORDED] = habits[kind].unrecorded,
                  [OFFICE_GREY] = habits[kind].grey},
        .advised = habits[kind].advised,
        .advised_by_network = habits[kind].advised,
        .before = 500};
    const uint64_t lost = habits[kind].repeated + habits[kind].unrecorded;
    row.prompts = office_count(&row, OFFICE_PROMPTS);
    row.visits[VISITS_ELIGIBLE] = (habits[kind].recognized + lost) * VISIT_WEIGHT;
    row.visits[VISITS_NOT_RECOGNIZED] = lost * VISIT_WEIGHT;
    snprintf(row.key, sizeof row.key, "h%04zu", index);
    snprintf(row.name, sizeof row.name, "H%zu", index);
    return row;
}

static void
fill_county(const struct office_query *query, struct office_view *view)
{
    struct office_table *table = &view->tables[OFFICE_HOSPITAL];
    const char *code = query->filter.is[OFFICE_HOSPITAL];
    free(table->rows);
    *table =
        (struct office_table){.rows = calloc(COUNTY, sizeof *table->rows), .count = COUNTY};
    for (size_t i = 0; i < COUNTY; i++) {
        table->rows[i] = county_hospital(i);
        office_add(&table->total, &table->rows[i]);
    }

    view->whole = table->total;
    view->total = code == NULL ? table->total : county_hospital(strtoul(code + 1, NULL, 10));
    office_mark_hospitals(table);
    office_rank(table);
}

static void
fill_table(struct office_table *t, size_t count, bool ranked, bool is_of_hospitals)
{
    t->rows = calloc(count + 1, sizeof *t->rows);
    for (; t->count < count; t->count++) {
        const uint64_t i = t->count;
        struct office_row *r = &t->rows[i];
        *r = (struct office_row){
            .count = {scale * (30 + i % 70), scale * 9, scale * (i % 7), scale},
            .fen = 1050 * scale,
            .before = 500};
        if (is_voluntary) {
            *r = (struct office_row){.count[OFFICE_UNPROMPTED] = 1};
        }
        r->prompts = office_count(r, OFFICE_PROMPTS);
        r->visits[VISITS_ELIGIBLE] = r->prompts * VISIT_WEIGHT;
        r->visits[VISITS_ACCEPTED] = r->count[OFFICE_RECOGNIZED] * VISIT_WEIGHT;
        r->visits[VISITS_NOT_RECOGNIZED] =
            r->visits[VISITS_ELIGIBLE] - r->visits[VISITS_ACCEPTED];
        if (has_evader && is_of_hospitals) {
            /* Half of the items are recognized, and at the evader as many as its rate says. */
            r->prompts = 100;
            r->count[OFFICE_RECOGNIZED] = i == EVADER ? evaders_rate : 50;
            r->visits[VISITS_ELIGIBLE] = r->prompts * VISIT_WEIGHT;
            r->visits[VISITS_ACCEPTED] = r->count[OFFICE_RECOGNIZED] * VISIT_WEIGHT;
            r->visits[VISITS_NOT_RECOGNIZED] =
                r->visits[VISITS_ELIGIBLE] - r->visits[VISITS_ACCEPTED];

            r->has_lookups = true;
            r->looked_up = (struct portion){i == EVADER && fails_checks ? 20 : 90, 100};
            r->count[OFFICE_REORDERED] =
                i == EVADER && fails_checks ? r->count[OFFICE_RECOGNIZED] : 0;
            r->cross_checked =
                (struct portion){r->count[OFFICE_REORDERED], r->count[OFFICE_RECOGNIZED]};
            r->visits[VISITS_REORDERED] = r->count[OFFICE_REORDERED] * VISIT_WEIGHT;
        }
        snprintf(r->key, sizeof r->key, "h%04zu", t->count);
        snprintf(r->name, sizeof r->name, EVIL "%zu", t->count);
        snprintf(r->aside, sizeof r->aside, EVIL);
        office_add(&t->total, r);
    }
    if (is_of_hospitals) {
        office_mark_hospitals(t);
    }
    if (ranked) {
        office_rank(t);
    }
}

static int
load(struct cli *cli, const struct office_query *q, struct office_view *v)
{
    static const size_t sizes[OFFICE_KEYS] = {1000, 100, 2000, 300, 0, 5, 17, OFFICE_MONTHS};
    (void)cli;
    v->month = office_month_of(q->now_s) - 1;
    v->updated_s = q->now_s;
    v->problems = json_object();
    for (size_t k = 0; k < OFFICE_KEYS; k++) {
        if ((q->parts & OFFICE_BIT(k)) != 0) {
            fill_table(&v->tables[k], k == OFFICE_MONTH ? sizes[k] : sizes[k] * scale,
                       k != OFFICE_MONTH, k == OFFICE_HOSPITAL);
        }
        if (k < OFFICE_MONTH) {
            snprintf(v->names[k], sizeof v->names[k], EVIL);
        }
    }
    v->total = v->whole =
        (struct office_row){.prompts = 10 * scale, .count = {8 * scale, scale, scale}};
    if ((q->parts & OFFICE_FORM) != 0) {
        v->form = json_pack("[{s:i,s:i,s:i}]", "prompts", 10, "heeded", 8, "repeated", 3);
    }
    v->member_count = q->commission && scale > 0 ? sizes[OFFICE_HOSPITAL] : 1;
    v->members = calloc(v->member_count, sizeof *v->members);
    for (size_t i = 0; i < v->member_count; i++) {
        v->members[i] = (struct office_member){.name = EVIL,
                                               .is_of_month = true,
                                               .telephone = EVIL,
                                               .has_log = !no_logs,
                                               .unreachable = i % 10 == 1,
                                               .heard_s = q->now_s - 3600,
                                               .feed_silent = i % 10 == 2,
                                               .published_s = q->now_s - 9 * (int64_t)DAY_S,
                                               .assessed = true,
                                               .failed_count = 1,
                                               .failed = strdup(EVIL)};
        snprintf(v->members[i].code, sizeof v->members[i].code, "h%04zu", i);
    }
    v->expires_s[CHARTER_QUALITY] = q->now_s + 18 * (int64_t)DAY_S;
    v->findings = calloc(2, sizeof *v->findings);
    v->findings[0] = (struct office_finding){
        .hospital = "h0001", .title = EVIL, .words = EVIL, .month = v->month};
    v->findings[1] = (struct office_finding){
        .hospital = "h0001", .title = "", .words = "of a later month", .month = v->month + 1};
    v->stale = stale;
    v->is_updating = is_updating;
    v->finding_count = 2 * scale;
    if (has_old_results) {
        fill_county(q, v);
    }
    return 0;
}

static struct cli *
work_begin(void *ctx, const struct live_token *token, enum site_form form)
{
    (void)token;
    (void)ctx, (void)form;
    return (struct cli *)&scale;
}

static struct site_reply
work_end(void *ctx, struct cli *cli, int code)
{
    (void)ctx, (void)cli;
    return (struct site_reply){.code = code};
}

static int
rpc(struct cli *cli, const char *name, json_t *args)
{
    (void)cli, (void)name, (void)args;
    return 0;
}

static int
begin(void **state)
{
    static const struct services services = {.office_load = load, .service_rpc = rpc};
    (void)state;
    scale = 1;
    no_logs = stale = is_updating = has_evader = is_voluntary = has_old_results = false;
    return site_begin(
        (struct site_options){.services = &services, .begin = work_begin, .end = work_end});
}

static struct live_answer
get(const char *path)
{
    char body[80], cookie[100];
    snprintf(body, sizeof body, "token=%s",
             tokens_of[path[1] == 'a' ? LIVE_AFFAIRS : LIVE_COMMISSION]);
    struct live_answer a = ask("/login", "", "", body);
    snprintf(cookie, sizeof cookie, "%.*s", (int)strcspn(a.cookie, ";"), a.cookie);
    free(a.body);
    return ask(path, cookie, "", NULL);
}

static void
test_large_pages_stay_small_and_names_stay_text(void **state)
{
    static const struct {
        const char *path, *has;
        size_t kilobytes;
    } pages[] = {{"/affairs", "93 others", 30},
                 {"/affairs/by/physician/n.10", "2,000 rows, 200 on a page", 250},
                 {"/affairs/notice", "The downloaded notice lists all 1,714", 200},
                 {"/affairs/notice/html", "<h1>Notice on", 320},
                 {"/affairs/notice/p.h0001", "To &#60;img", 10},
                 {"/affairs/ledger", "Add the ticked problems", 30},
                 {"/affairs/cases/d.03", "&#60;img", 10},
                 {"/commission", "993 other hospitals", 80},
                 {"/commission", "Hospitals that have stopped sending data: 197 more", 80},
                 {"/commission", "Hospitals that failed a quality assessment: 997 more", 80},
                 {"/commission/members", "Hospitals: 1,000; no longer sending data: 200", 250},
                 {"/commission", "expires in 18 d", 80},
                 {"/commission", "log is not current: &#60;img", 80},
                 {"/commission", " and others (100 in all).", 80},
                 {"/commission/by/hospital", "1,000 rows", 250},
                 {"/commission/members", "has published no result since", 250},
                 {"/commission/form/n.5", "0 received, 1,000 awaited", 120},
                 {"/commission/notice/h.h0001", "Audit findings", 10},
                 {"/commission/notice/h.h0001", "cannot be reached: 1.", 10},
                 {"/commission/notice/h.h0001", "log is not current: h0001.", 10},
                 {"/commission/notice/html", "cannot be reached: 100.", 300},
                 {"/commission/reminder/", "<h1>Reminder", 100},
                 {"/commission/ledger", "Choose a hospital", 150}};
    (void)state;
    for (size_t i = 0; i < sizeof pages / sizeof *pages; i++) {
        const struct live_answer a = get(pages[i].path);
        print_message("%s: %zu bytes\n", pages[i].path, a.size);
        assert_in_range(a.size, 1, pages[i].kilobytes * 1000);
        assert_non_null(strstr(a.body, "&#60;img src=x&#62;{1}&#34;&#39;"));
        expect(a, 200, pages[i].has, "<img");
    }
    expect(get("/commission/members"), 200, "for 9 d", "for 0 d");
    expect(get("/commission/notice/h.h0001"), 200, "Audit findings", "of a later month");
    expect(get("/commission/audit"), 303, NULL, NULL);
}

static void
test_a_month_without_cases_has_no_rate(void **state)
{
    (void)state;
    is_voluntary = true;
    expect(get("/commission"), 200, "993 other hospitals</a>", "No item was eligible");

    scale = 0;
    expect(get("/affairs"), 200, "so there is no rate", "0.0%");
    expect(get("/commission"), 200, "No audit has finished yet", "0.0%");
    no_logs = true;
    expect(get("/commission"), 200, "this node has no hospital", "no order had");
    expect(get("/commission"), 200, "Improper repeats</h2><p class=big>–", "went unanswered");
}

static void
test_old_figures_need_the_it_department_only_without_progress(void **state)
{
    (void)state;
    stale = is_updating = true;
    expect(get("/commission"), 200, "have not been updated since", "Tell the IT department");
    is_updating = false;
    expect(get("/commission"), 200, "Tell the IT department", "are being counted");
}

static void
test_a_form_mixes_in_no_older_sums(void **state)
{
    (void)state;
    expect(get("/affairs/form"), 200, "Adjusted rate", NULL);
    expect(get("/affairs/form"), 200, " eligible)", NULL);
    scale = 2;
    expect(get("/affairs/form"), 200, "Recognition rate", "Adjusted rate");
    expect(get("/affairs/form"), 200, "Repeated items", " eligible)");
}

static void
test_a_rate_is_in_doubt_only_if_it_is_high_and_fails_a_cross_check(void **state)
{
    static const char *const notice = "/h.h0069/html";
    (void)state;
    expect(get("/commission"), 200, "unknown", "in doubt");

    has_evader = true;
    fails_checks = false;
    evaders_rate = 95;
    expect(get("/commission"), 200, "<tbody><tr class=high><th scope=row>", "in doubt");
    expect(get("/commission"), 200,
           "Its adjusted rate is 95.0% and the median 50.0%. That may be good", notice);

    fails_checks = true;
    expect(get("/commission"), 200, "<tbody><tr class=doubtful><th scope=row>", notice);
    expect(get("/commission"), 200, "69 is in doubt</b>", "That may be good work");
    expect(get("/commission/by/hospital/n.5"), 200, "a cross-check fails too", notice);

    evaders_rate = 55;
    expect(get("/commission"), 200, "/h.h0069/s.64\">100.0%", "in doubt");
    expect(get("/commission"), 200,
           "looked up 20.0% of its patients, and the others 90.0%. Health checks", notice);
    expect(get("/commission"), 200,
           "did 100.0% of its accepted items again, and the others 0.0%. Referrals", notice);
    expect(get("/commission/cases/h.h0069/s.64"), 200, "Accepted, then done again: ", NULL);
}

static void
test_marks_and_documents_go_by_the_adjusted_rate(void **state)
{
    static const char *const demand = "corrective measures";
    static const struct {
        const char *path, *has, *lacks;
    } pages[] = {
        {"/commission", ">11.0%</a><small> Adjusted rate 59.7%<", "H0 is clearly below"},
        {"/commission", "The adjusted rate leaves out results too old", NULL},
        {"/commission", "ranked by adjusted rate; the line is the median, 70.0%", NULL},
        {"/commission", "Its adjusted rate is 40.0% and the median 70.0%", NULL},
        {"/commission", ">50</a> items have no outcome", NULL},
        {"/commission", ">170</a> items were repeated with a reason, of which 70 count", NULL},
        {"/commission/by/hospital", ">2.0%</a><td><span class=pc>100.0%", NULL},
        {"/commission/by/hospital", ">+50.0<", "−48.0"},
        {"/commission/notice", "below the median in the adjusted rate: H2, H1.", NULL},
        {"/commission/notice/h.h0000", "the adjusted rate was 100.0%", demand},
        {"/commission/notice/h.h0000", "adjusted rate was 59.7%", "Rectification"},
        {"/commission/notice/h.h0003", "the median was 70.0%", demand},
        {"/commission/notice/h.h0002", demand, "<h1>Notice"},
        {"/commission/ledger",
         "the adjusted rate of 30.0% is clearly below the median of 70.0%", "H0"}};
    (void)state;
    has_old_results = true;
    for (size_t i = 0; i < sizeof pages / sizeof *pages; i++) {
        expect(get(pages[i].path), 200, pages[i].has, pages[i].lacks);
    }
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(test_large_pages_stay_small_and_names_stay_text, begin,
                                        end),
        cmocka_unit_test_setup_teardown(test_marks_and_documents_go_by_the_adjusted_rate, begin,
                                        end),
        cmocka_unit_test_setup_teardown(test_a_month_without_cases_has_no_rate, begin, end),
        cmocka_unit_test_setup_teardown(test_a_form_mixes_in_no_older_sums, begin, end),
        cmocka_unit_test_setup_teardown(
            test_old_figures_need_the_it_department_only_without_progress, begin, end),
        cmocka_unit_test_setup_teardown(
            test_a_rate_is_in_doubt_only_if_it_is_high_and_fails_a_cross_check, begin, end)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
