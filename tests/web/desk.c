/* Goal: the doctor's pages show every caveat, antibiogram and earlier value of an answer, and
 * record exactly what the physician decided, for their own patient only.
 * Method: a site whose look-ups and outcomes are answered by this test. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "node/app/web/desk/doctor.h"
#include "node/exchange/order/attention.h"
#include "proto/json/json_read.h"
#include "tests/web/fixture.h"
#include "tests/web/written_answer.h"

static json_t *answer, *order;
static const char
    *visit; /* its number, or NULL if the HIS names neither it nor the physician */
static char logged[1000];   /* each call as "DECISIONS WHAT REASON;" */
static const char *refused; /* the decision whose outcome is refused */
static const char *revoked; /* the decision whose acceptance another caller has undone */
static bool store_is_down;
static const char *recheck_says = ""; /* Without a reason, the entries are unchanged. */
static char view[200], orders[80];

static int
answer_it(void *ctx, const struct live_token *token, const struct ask *a, const json_t *q,
          bool text, struct site_reply *reply)
{
    (void)token;
    (void)ctx;
    (void)text;
    const char *code = json_string_value(json_array_get(json_object_get(q, "codes"), 0));
    const json_int_t known = json_number(q, "unless_entries");
    if (known != 0 && known == json_number(answer, "entries")) {
        reply->why = strdup(recheck_says);
        return 1;
    }
    if (strcmp(a->name, "lookup") == 0) {
        reply->typed = written_answer(answer, policy);
        return 0;
    }
    json_auto_t *all = json_pack("[s]", json_text(q, "decision"));
    json_array_extend(all, json_object_get(q, "also"));
    JSON_EACH (one, all) {
        if (strcmp(json_string_value(one), refused) == 0) {
            reply->why = strdup(words_english() ? "corrected: 4.1 → 6.9" : "已更正为 6.9");
            return 1;
        }
    }
    if (json_flag(q, "check")) {
        reply->answers =
            revoked == NULL ? json_array() : json_pack("[{s:s}]", "revoked", revoked);
        return store_is_down ? 2 : 0;
    }
    FILE *log = fmemopen(logged, sizeof logged, "a");
    JSON_EACH (one, all) {
        fprintf(log, "%s ", json_string_value(one));
    }
    fprintf(log, "%s %s%s%s", json_text(q, "what"), code == NULL ? "" : code,
            json_text(q, "note"), json_text(q, "informed"));
    JSON_EACH (one, json_object_get(q, "recognized")) {
        fprintf(log, " with %s", json_string_value(one));
    }
    if (json_number(q, "advised") != 0) {
        fprintf(log, " advised %lld", json_number(q, "advised"));
    }
    fputc(';', log);
    fclose(log);
    return 0;
}

static int
begin(void **state)
{
    (void)state;
    logged[0] = '\0';
    refused = "none";
    revoked = NULL;
    visit = NULL;
    json_decref(answer);
    json_decref(order);
    order = json_array();
    answer =
        json_pack("{s:s,s:[],s:[]}", "at", "2026-12-23T20:00:00+08:00", "items", "results");
    return site_begin((struct site_options){.ask = answer_it});
}

/* JSON that is written with single quotes. */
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

static json_t *
item(const char *code, const char *panel)
{
    json_t *o = json_pack("{s:s,s:s,s:s*,s:s}", "given", code, "item", code, "panel", panel,
                          "state", "results");
    json_array_append_new(json_object_get(answer, "items"), o);
    json_auto_t *line = json_string(panel == NULL ? code : panel);
    if (!json_equal(line, json_array_get(order, json_array_size(order) - 1))) {
        json_array_append(order, line);
    }
    return o;
}

/* A preselected result that must be recognized.  Its decision is "d/ROW". */
static json_t *
result(const char *code, const char *more)
{
    json_t *results = json_object_get(answer, "results"), *other = parse(more);
    json_t *o = parse("{'value':'4.1','unit':'mmol/L','status':'final','report_id':'A',"
                      "'examined_at':'2026-12-23T08:00:00+08:00','preselected':true}");
    json_object_set_new(o, "item", json_string(code));
    json_object_set_new(o, "decisions",
                        json_pack("[{s:s,s:s,s:s,s:o}]", "pack", "hubei-2023", "verdict",
                                  "must", "repeat", "listed_reason", "decided",
                                  json_sprintf("d/%zu", json_array_size(results))));
    json_object_update(o, other);
    json_decref(other);
    json_array_append_new(results, o);
    return o;
}

static json_t *
caveat(json_t *owner, const char *severity, const char *text)
{
    json_t *c =
        json_pack("{s:s,s:s,s:s}", "kind", "invented", "severity", severity, "text", text);
    json_object_set_new(owner, "caveats", json_pack("[o]", c));
    return c;
}

static struct live_answer
call(const char *path, const char *body)
{
    char bearer[80];
    snprintf(bearer, sizeof bearer, "Bearer %s", tokens_of[LIVE_INTEGRATION]);
    return ask(path, "", bearer, body);
}

static void
launch(void)
{
    char link[80];
    json_auto_t *question =
        json_pack("{s:s,s:O,s:s*,s:s*}", "patient", "RI:1", "items", order, "encounter_id",
                  visit, "person", visit == NULL ? NULL : "D1");
    char *body = json_dumps(question, 0);
    struct live_answer a = call("/api/v1/launch", body);
    free(body);
    snprintf(link, sizeof link, "%.38s", strstr(a.body, "/open/"));
    snprintf(orders, sizeof orders, "{\"page\":\"%.32s\"}",
             strstr(a.body, "\"page\":") + strlen("\"page\":\""));
    free(a.body);
    snprintf(view, sizeof view, "%.190s", ask(link, "", "", NULL).location);
}

/* `part` is "" for the table, "/print" for the sheet, "/ROW" for a result. */
static char *
page(const char *part)
{
    char path[300];
    snprintf(path, sizeof path, "%s%s", view, part);
    struct live_answer a = ask(path, "", "", NULL);
    assert_int_equal(a.status, 200);
    return a.body;
}

static void
shows(const char *part, const char *text, unsigned times)
{
    char *body = page(part);
    unsigned found = 0;
    for (const char *at = strstr(body, text); at != NULL; at = strstr(at + 1, text)) {
        found++;
    }
    if (found != times) {
        fail_msg("%u times, not %u: %s\n%s", found, times, text, body);
    }
    free(body);
}

static void
post(const char *action, const char *fields, unsigned status)
{
    char path[80], form[2000], proof[40], *body = page("");
    take_proof(body, proof);
    free(body);
    snprintf(path, sizeof path, "%.36s%s", view, action);
    snprintf(form, sizeof form, "proof=%s&view=%s&%s", proof, strrchr(view, '/') + 1, fields);
    expect(ask(path, "", "", form), status, NULL, NULL);
}

static void
is_settled(bool settled)
{
    expect(call("/api/v1/orders", orders), 200,
           settled ? "\"settled\":true" : "\"settled\":false", NULL);
}

/* Potassium and sodium of one panel, and glucose. */
static void
three_results(void)
{
    static const char *const codes[] = {"LAB.K", "LAB.NA", "LAB.GLU"};
    for (size_t i = 0; i < 3; i++) {
        item(codes[i], i < 2 ? "钾+钠" : NULL);
        result(codes[i], "{}");
    }
}

#define EARLIER(day) "'older':true,'decisions':[],'report_id':'B','examined_at':'" day "'"

/* ---- what is shown ---- */

static void
test_a_caveat_of_any_kind_is_shown_once(void **state)
{
    (void)state;
    caveat(answer, "info", "<of the look-up>");
    caveat(item("LAB.K", "钾+钠"), "warning", "of the item");
    item("LAB.NA", "钾+钠");
    item("LAB.GLU", NULL);
    caveat(result("LAB.K", "{}"), "warning", "of the panel");
    caveat(result("LAB.NA", "{}"), "warning", "of the panel");
    caveat(result("LAB.GLU", "{}"), "info", "of the result");
    caveat(result("LAB.GLU", "{" EARLIER("2026-01-02") "}"), "critical", "of a folded row");
    caveat(result("", "{'status':'held by the issuer','value':null,'decisions':[]}"), "warning",
           "of a restricted report");
    launch();
    static const char *const texts[] = {
        "&#60;of the look-up", "of the item",     "of the panel",  "of the result",
        "of a folded row",     "of a restricted", "Another report"};
    for (size_t i = 0; i < sizeof texts / sizeof *texts; i++) {
        shows("", texts[i], 1);
        shows("/print", texts[i], 1);
    }
    shows("", "<h2 class=name>", 2);
    shows("/0", "of the panel", 1);
    shows("/2", "of a folded row", 1);
}

static void
test_a_line_of_two_draws_says_so_and_is_not_preselected(void **state)
{
    (void)state;
    item("LAB.K", "钾+钠");
    item("LAB.NA", "钾+钠");
    result("LAB.K", "{'interval':'inside','issuer_name':'First'}");
    result("LAB.NA",
           "{'interval':'inside','leaf':1,'issuer_name':'Second','examined_at':'2026-12-22T07:"
           "00:00+08:00'}");
    launch();
    shows("", "<div class=from><p>today 08:00　<span>First</span></p></div>", 1);
    shows("", "yesterday 07:00　Second</small></span> <i>details</i></summary>", 1);
    shows("", " checked", 0);
}

static void
test_a_folded_row_does_not_say_that_it_is_earlier(void **state)
{
    (void)state;
    item("LAB.K", NULL);
    result("LAB.K", "{}");
    json_object_set_new(
        caveat(result("LAB.K", "{" EARLIER("2026-01-02") "}"), "warning", "not the latest"),
        "only_earlier", json_true());
    launch();
    shows("", "not the latest", 0);
}

static void
test_an_item_without_a_result_says_why(void **state)
{
    (void)state;
    json_t *one = item("LAB.K", NULL);
    json_set_text(one, "found", "none");
    json_object_set_new(one, "unread", json_integer(1));
    launch();
    shows("", "the search was not complete", 1);
    shows("/print", "the search was not complete", 1);
    shows("", "were not found at other hospitals so far</h1>", 1);
    json_object_del(one, "unread");
    launch();
    shows("", "were not found at other hospitals</h1>", 1);
}

static void
test_an_incomplete_search_of_a_panel_speaks_of_its_missing_tests(void **)
{
    item("LAB.K", "钾+钠");
    json_t *sodium = item("LAB.NA", "钾+钠");
    json_set_text(sodium, "found", "none");
    json_set_number(sodium, "unread", 1);
    launch();
    shows("", "caveat>no result so far", 1);
    result("LAB.K", "{}");
    launch();
    shows("", "caveat>Missing tests: no result so far", 1);
}

static void
test_an_antibiogram_is_whole_and_decided_together(void **state)
{
    (void)state;
#define OF "'asked':'LAB.BACT.ID_AST','unit':'','organism':'E. coli',"
    item("LAB.BACT.ID_AST", NULL);
    result("LAB.BACT.ID", "{'asked':'LAB.BACT.ID_AST','value':'E. coli'}");
    result("LAB.BACT.AST", "{" OF "'name':'ceftriaxone','value':'64','flags':['R']}");
    result("LAB.BACT.AST", "{" OF "'name':'meropenem','value':'敏感'}");
    result("LAB.BACT.AST", "{" OF "'name':'colistin','value':'不敏感'}");
    json_t *esbl = result("LAB.BACT.AST", "{" OF "'name':'ESBL','value':'阳性'}");
    launch();
    static const char *const parts[] = {"", "/0", "/print"};
    for (size_t i = 0; i < 3; i++) {
        shows(parts[i], "resistant</th> <td><span>ceftriaxone <small>64", 1);
        shows(parts[i], "susceptible</th> <td><span>meropenem</span></td>", 1);
        shows(parts[i], "not susceptible</th> <td><span>colistin", 1);
        shows(parts[i], "ESBL <span class=\"value\">阳性", 1);
    }
    shows("", " checked", 0);
    post("/take", "choice0=accept", 303);
    assert_string_equal(logged, "d/0 d/1 d/2 d/3 d/4 recognized ;");
    json_object_set_new(caveat(esbl, "warning", "to be confirmed"), "against", json_true());
    launch();
    shows("", "to be confirmed", 1);
    shows("", "value=accept checked", 0);
}

static void
test_the_most_dangerous_values_come_first_and_no_critical_one_is_folded(void **state)
{
    (void)state;
    static const char *const codes[] = {
        "LAB.NEUT.PCT", "LAB.LYMPH.PCT", "LAB.MONO.ABS", "LAB.LYMPH.ABS", "LAB.RBC",
        "LAB.MCV",      "LAB.MCH",       "LAB.MCHC",     "LAB.WBC",       "LAB.PLT"};
    json_t *results[10];
    for (size_t i = 0; i < 10; i++) {
        item(codes[i], "血常规");
        results[i] = result(codes[i], "{'abnormal':true,'reference':'20-30'}");
        json_object_set_new(results[i], "value", json_sprintf("%zu.5", i));
    }
    json_set_flag(results[7], "critical", true);
    launch();
    /* The critical one; those that have critical limits; the rest by their distance. */
    static const char *const texts[] = {">7.5<", ">8.5<",    ">9.5<",           ">0.5<",
                                        ">4.5<", "<details", "2 more abnormal", ">5.5<"};
    char *body = page("");
    const char *at = body;
    for (size_t i = 0; i < sizeof texts / sizeof *texts; i++) {
        at = strstr(at, texts[i]);
        assert_non_null(at);
    }
    free(body);
    shows("/print", "<details", 0);
    for (size_t i = 0; i < 10; i++) {
        json_set_flag(results[i], "critical", true);
    }
    launch();
    shows("", "<details>", 0);
}

/* A laboratory's platelet count of a day in December 2026, in a report of its own. */
static json_t *
platelets(const char *value, int day, const char *more)
{
    json_t *count = result("LAB.PLT", "{'kind':'laboratory','reference':'125-350'}");
    json_auto_t *other = parse(more);
    json_set_text(count, "value", value);
    json_set_number(count, "leaf", day);
    json_object_set_new(count, "report_id", json_sprintf("P%d", day));
    json_object_set_new(count, "examined_at", json_sprintf("2026-12-%02dT08:00:00+08:00", day));
    json_object_update(count, other);
    return count;
}

#define PAST "'older':true,'rechecked':true,'decisions':[]"
#define LOW "'abnormal':true,'interval':'below'"

/* A line with normal platelets, red cells and MCV, all of which would fold. */
static void
recovered_count(void)
{
    static const char *const others[] = {"LAB.RBC", "LAB.MCV"};
    item("LAB.PLT", "LAB.PLT+LAB.RBC+LAB.MCV");
    platelets("180", 23, "{}");
    for (size_t i = 0; i < 2; i++) {
        item(others[i], "LAB.PLT+LAB.RBC+LAB.MCV");
        result(others[i], "{'kind':'laboratory','leaf':23,'report_id':'P23'}");
    }
}

static void
test_the_months_lowest_value_opens_its_line_and_leaves_the_choice(void **)
{
    recovered_count();
    platelets("140", 18, "{" PAST "}");
    launch();
    shows("", "All within the reference interval", 1);
    shows("", "<svg", 0);

    platelets("96", 12, "{" PAST "," LOW "}");
    platelets("57", 6, "{" PAST "," LOW "}");
    platelets("31", 9, "{" PAST "," LOW ",'doubtful':true}");
    platelets("22", 1, "{" PAST "," LOW ",'examined_at':'2026-11-20T08:00:00+08:00'}");
    launch();
    shows("", "Lowest</small> <span class=\"value out\">57 ↓</span>", 1);
    shows("", "12-06</small></p></table><details>", 1);
    shows("", " ↓", 1);
    shows("", "Others within the reference interval", 1);
    shows("", "<svg", 1);
    shows("", "<circle", 2);
    shows("", "value=accept checked", 1);
}

static void
test_a_critical_value_stays_although_a_lower_one_was_not_flagged(void **)
{
    recovered_count();
    platelets("52", 12, "{" PAST "," LOW "}");
    platelets("55", 6, "{" PAST "," LOW ",'critical':true}");
    launch();
    shows("", "Lowest</small> <span class=\"value out\">52 ↓<", 1);
    shows("", "Was critical</small> <span class=\"value bad\">55 ↓↓<", 1);
}

static void
test_a_low_is_shown_although_the_newest_count_lacks_its_test(void **)
{
    item("LAB.RBC", "血常规");
    item("LAB.PLT", "血常规");
    result("LAB.RBC", "{'kind':'laboratory'}");
    platelets("57", 6, "{" PAST "," LOW ",'remeasured':true}");
    launch();
    shows("", ">57 ↓<", 1);
    shows("", "17 days ago", 1);
}

static void
test_a_newer_value_that_accept_does_not_take_never_folds(void **)
{
    recovered_count();
    json_set_text(platelets("199", 22, "{'own':true,'preselected':false}"), "examined_at",
                  "2026-12-23T15:00:00+08:00");
    launch();
    shows("", "Newer</small> <span class=\"value\">199</span>", 1);
    shows("", "today 15:00　this hospital</small></p></table><details>", 1);
}

static void
test_no_summary_calls_a_value_normal_that_may_be_another_patients(void **)
{
    recovered_count();
    platelets("199", 20, "{" PAST ",'identity_in_doubt':'name differs'}");
    launch();
    shows("", ">199</span>", 1);
    shows("", "</table><details>", 1);
    shows("", "All within", 0);
}

static void
test_the_warning_line_has_the_first_caveat_each_note_and_the_other_labels(void **)
{
    item("LAB.K", NULL);
    result("LAB.K",
           "{'caveats':[{'kind':'witnesses','text':'of witnesses'},"
           "{'kind':'specimen','text':'haemolysed'},{'kind':'doubted','text':'of a doubt'},"
           "{'kind':'identity','text':'of a name'}]}");
    launch();
    shows("",
          "of a name</p> <div class=warnings><p class=\"caveat warning\">of a doubt</p> "
          "<p class=\"caveat warning\">haemolysed</p> <details><summary>"
          "<span class=\"tag amber\">too few witnesses</span>",
          1);
    shows("", "</summary><p class=\"caveat warning\">of witnesses</p> </details>", 1);
    shows("/print", "of witnesses", 1);
    shows("/print", "<details", 0);
}

static void
test_a_shared_reason_stands_once_and_the_button_counts_the_open_rows(void **)
{
    item("LAB.K", NULL);
    item("LAB.NA", NULL);
    item("LAB.CL", NULL);
    result("LAB.K", "{'abnormal':true}");
    result("LAB.NA", "{'abnormal':true,'leaf':1}");
    json_t *chloride = result("LAB.CL", "{'leaf':2}");
    launch();
    shows("", "Abnormal values: please choose", 1);
    shows("", "Abnormal values: please choose</small></h1>", 1);
    shows("", "Rows still to answer: 2", 1);
    shows("", "id=confirm data-open", 1);

    json_set_flag(chloride, "unrated", true);
    launch();
    shows("", "Abnormal values: please choose</p>", 2);
    shows("", "No reference interval: please choose</p>", 1);
}

static void
test_the_button_does_not_promise_to_drop_a_partly_covered_panel(void **)
{
    item("LAB.K", "钾+钠");
    item("LAB.NA", "钾+钠");
    result("LAB.K", "{}");
    launch();
    shows("", "served>Accept 1 result, and order as its row says", 1);

    result("LAB.NA", "{}");
    launch();
    shows("", "served>Accept 1 result, and drop its order", 1);
    shows("", "data-open", 0);
}

static void
test_an_impression_is_not_cut(void **state)
{
    (void)state;
#define LONG "1. A nodule of 8 mm in the right upper lobe. 2. Small effusions. 3. Malignant?"
    item("CT.CHEST.PLAIN", NULL);
    result("CT.CHEST.PLAIN", "{'value':'','impression':'" LONG "'}");
    launch();
    shows("", LONG, 1);
    shows("", "<details>", 0);
}

/* The picture is 110 by 22, with a margin of 3.  The axis spans 10 days. */
static void
test_trends_share_an_axis_and_keep_proportion(void **state)
{
    (void)state;
    item("LAB.NA", NULL);
    item("LAB.K", NULL);
    result("LAB.NA", "{'value':'139','reference':'137-147'}");
    result("LAB.NA", "{'value':'140','reference':'137.0～147.00','unit':'mmol/l'," EARLIER(
                         "2026-12-18T08:00:00+08:00") "}");
    result("LAB.NA", "{'value':'322','unit':'mg/dL'," EARLIER("2026-12-20T08:00:00+08:00") "}");
    result("LAB.K", "{'value':'4'}");
    result("LAB.K", "{'value':'2'," EARLIER("2026-12-13T08:00:00+08:00") "}");
    launch();
    shows("/0", "<rect y=3.0 width=110 height=16.0 /><path d=\"M55.0 14.2h0L107.0 15.8\"", 1);
    shows("/3", "</title><path d=\"M3.0 11.0h0L107.0 3.0\"", 1); /* no interval: from zero */
    shows("/0", ">140</span>", 1);
    shows("/0", ">322</span> <small>mg/dL", 1);
}

static char *
patients_page(void)
{
    char cookie[100], proof[40], form[200];
    sign_in(LIVE_DOCTOR, cookie, proof);
    snprintf(form, sizeof form, "proof=%s&type=RI&number=1&items=", proof);
    return ask(ask("/lookup", cookie, "", form).location, cookie, "", NULL).body;
}

static void
test_examinations_are_by_date_and_old_reports_keep_their_age(void **state)
{
    (void)state;
    result("", "{'examined_at':'2026-01-17','leaf':1}");
    result("", "{'examined_at':'2026-12-20','leaf':2}");
    char *body = patients_page();
    assert_non_null(strstr(body, "(3 days ago"));
    assert_non_null(strstr(strstr(body, "(3 days ago"), "(340 days ago"));
    free(body);
}

static void
test_a_flowsheet_loses_no_old_test_and_no_warning(void **state)
{
    (void)state;
    char more[100];
    for (int day = 10; day < 18; day++) {
        snprintf(more, sizeof more, "{'kind':'laboratory','examined_at':'2026-12-%d'}", day);
        result("LAB.K", more);
    }
    caveat(result("LAB.NA", "{'kind':'laboratory','value':'141','examined_at':'2026-01-02'}"),
           "warning", "<clotted>");
    result("LAB.K",
           "{'kind':'laboratory','value':'7.1','critical':true,'examined_at':'2026-01-01'}");
    char *body = patients_page();
    const char *sheet = strstr(body, "card flow");
    assert_non_null(sheet);
    assert_non_null(strstr(sheet, ">141</span>"));
    assert_non_null(strstr(sheet, "clotted"));
    assert_null(strstr(body, "<clotted>"));
    assert_null(
        strstr(body, "tell alarm")); /* The critical value is neither new nor the latest. */
    free(body);
}

static void
test_a_test_that_was_critical_is_not_folded(void **state)
{
    (void)state;
    for (int i = 0; i < 40; i++) {
        json_object_set_new(result("", "{'kind':'laboratory','abnormal':true}"), "name",
                            json_sprintf("test %d", i));
    }
    result("LAB.K", "{'kind':'laboratory','name':'recovered'}");
    result("LAB.K", "{'kind':'laboratory','critical':true," EARLIER("2026-12-21") "}");
    char *body = patients_page();
    assert_non_null(strstr(strstr(body, "recovered"), "test 0"));
    free(body);
}

/* ---- what is recorded ---- */

static void
orders_have(const char *text)
{
    expect(call("/api/v1/orders", orders), 200, text, NULL);
}

static void
test_a_line_needs_a_choice_and_a_repeat_needs_a_reason(void **state)
{
    (void)state;
    three_results();
    launch();
    shows("", " selected", 0);
    post("/take", "choice1=accept", 303);
    post("/take", "choice0=repeat&code0=old&choice1=accept", 303);
    post("/take", "choice0=repeat&choice1=accept", 303);
    assert_string_equal(logged, "");
    is_settled(false);
    shows("", "value=accept checked", 1); /* as the physician left them */
    post("/take", "choice0=repeat&code0=NEG.EMERGENCY&choice1=accept", 303);
    assert_string_equal(logged, "d/0 d/1 repeated NEG.EMERGENCY;d/2 recognized ;");
    is_settled(true);
    shows("", "1 to order as usual, <span class=ok>1 no longer", 1);
    post("/undo", "", 303);
    is_settled(false);
    orders_have("\"recognized\":[]");
}

static void
test_a_rejected_reason_keeps_the_form(void **state)
{
    (void)state;
    three_results();
    launch();
    refused = "d/0";
    post("/take", "choice0=repeat&choice1=accept&code0=NEG.OTHER&note0=%22typed", 303);
    assert_string_equal(logged, "");
    is_settled(false);
    shows("", "value=\"NEG.OTHER\" selected", 1);
    shows("", "value=\"&#34;typed\"", 1);
}

static void
test_accepting_a_panel_whose_members_vary_drops_its_rest(void **state)
{
    (void)state;
    static const char *const codes[] = {"LAB.PG1", "LAB.PG2", "LAB.GASTRIN17"};
    for (size_t i = 0; i < sizeof codes / sizeof *codes; i++) {
        item(codes[i], "胃功能三项");
        result(codes[i], "{}");
    }
    launch();
    shows("", " checked", 0);
    shows("", "cover only: Pepsinogen I, ", 1);
    post("/take", "choice0=accept", 303);
    orders_have("\"drop\",\"parts\":[]");
    orders_have("\"order\":[]");
}

static void
test_a_differential_is_ordered_unless_its_report_has_it(void **state)
{
    (void)state;
    static const char *const codes[] = {"LAB.WBC",  "LAB.RBC", "LAB.HGB",
                                        "LAB.HCT",  "LAB.MCV", "LAB.MCH",
                                        "LAB.MCHC", "LAB.PLT", "LAB.NEUT.ABS"};
    for (size_t i = 0; i < sizeof codes / sizeof *codes; i++) {
        item(codes[i], "血常规");
        result(codes[i], "{}");
    }
    result("LAB.LYMPH.ABS", "{'report_id':'B','examined_at':'2026-12-20'}");
    launch();
    post("/take", "choice0=accept", 303);
    orders_have("\"keep_parts\",\"parts\":[{\"item\":null,\"name\":\"白细胞分类\"}]");
    orders_have("\"order\":[{\"given\":\"白细胞分类\"");
    result("LAB.LYMPH.PCT", "{'value':'8','interval':'below','preselected':false}");
    json_object_set_new(answer, "other_abnormal",
                        parse("[{'name':'blasts','value':'46','report_id':'A'}]"));
    launch();
    shows("", " checked", 0);
    shows("", "8 ↓", 1);
    shows("", "blasts", 1);
    post("/take", "choice0=accept", 303);
    orders_have("\"action\":\"drop\"");
}

static void
test_an_old_value_is_not_accepted_with_recent_ones(void **state)
{
    (void)state;
    three_results();
    json_auto_t *old = parse("{'preselected':false,'age_days':9,'own_limit_days':7,'caveats':[{"
                             "'kind':'too_old','text':'old'}]}");
    json_object_update(json_array_get(json_object_get(answer, "results"), 0), old);
    launch();
    shows("", "Still to order: Potassium", 1);
    post("/take", "choice0=accept&code0=NEG.EMERGENCY&choice1=accept", 303);
    assert_string_equal(logged, "d/0 repeated NEG.OTHERpast the suggested limit of 7 days with "
                                "d/1 with d/2 advised 2;");
    orders_have("\"parts\":[{\"item\":\"LAB.K\"");
}

static void
test_only_repeats_with_the_same_reason_share_a_call(void **state)
{
    (void)state;
    static const char *const codes[] = {"LAB.K", "LAB.NA", "LAB.GLU", "LAB.CL"};
    for (size_t i = 0; i < 4; i++) {
        item(codes[i], NULL);
        json_set_number(result(codes[i], "{'caveats':[{'kind':'too_old'}]}"), "own_limit_days",
                        i == 1 ? 3 : 7);
    }
    launch();
    post("/take",
         "choice0=repeat&code0=old&choice1=repeat&code1=old&choice2=repeat&code2=old&"
         "choice3=repeat&code3=NEG.EMERGENCY",
         303);
    assert_string_equal(
        logged, "d/0 d/2 repeated NEG.OTHERpast the suggested limit of 7 days advised 2;"
                "d/1 repeated NEG.OTHERpast the suggested limit of 3 days advised 2;"
                "d/3 repeated NEG.EMERGENCY advised 2;");
}

static void
test_a_long_order_is_accepted_and_undone_in_one_call_each(void **state)
{
    (void)state;
    char code[80], fields[1500] = "";
    for (uint32_t i = 0; i < 70; i++) {
        const struct hr_text own =
            hr_catalog_by_number(policy_set_catalog(policy), i + 1)->code;
        snprintf(code, sizeof code, "%.*s", (int)own.size, own.bytes);
        item(code, NULL);
        result(code, "{}");
        sprintf(fields + strlen(fields), "choice%u=accept&", i);
    }
    launch();
    post("/take", fields, 303);
    is_settled(true);
    assert_ptr_equal(strchr(logged, ';'), strrchr(logged, ';'));
    post("/undo", "", 303);
    assert_non_null(strstr(logged, "d/69 recognized ;d/0 d/1 "));
    assert_non_null(strstr(logged, "d/69 undone ;"));
}

static void
test_one_title_signs_all_repeats(void **state)
{
    (void)state;
    three_results();
    json_auto_t *old = parse("{'preselected':false,'caveats':[{'kind':'too_old','text':'old'}],"
                             "'obligations':{'if_repeated':['sign_off']}}");
    for (size_t i = 0; i < 3; i++) {
        json_t *r = json_array_get(json_object_get(answer, "results"), i);
        json_object_update(r, old);
        json_object_set_new(json_array_get(json_object_get(r, "decisions"), 0), "pack",
                            json_string("shanxi-2021"));
    }
    launch();
    shows("", "name=title", 1);
    post("/take", "choice0=repeat&code0=old&choice1=repeat&code1=old", 303);
    shows("", "choose the title", 1);
    assert_string_equal(logged, "");
    post("/take", "choice0=repeat&code0=old&choice1=repeat&code1=old&title=chief", 303);
    is_settled(true);
}

static void
test_the_record_names_only_accepted_tests_and_each_once(void **state)
{
    (void)state;
    item("LAB.K", "钾+钠");
    item("LAB.NA", "钾+钠");
    item("LAB.K", NULL);
    result("LAB.K", "{}");
    launch();
    post("/take", "choice0=accept&choice1=accept", 303);
    orders_have("[Potassium]");
}

static void
test_a_part_of_an_examination_does_not_cover_it(void **state)
{
    (void)state;
    item("CT.CHEST.PLAIN_CE", NULL);
    result("CT.CHEST.PLAIN", "{'asked':'CT.CHEST.PLAIN_CE','answers':'part'}");
    launch();
    post("/take", "choice0=accept", 303);
    post("/outcome", "decision=d/0&what=recognized", 303);
    orders_have("\"action\":\"keep\"");
}

static void
test_a_result_repeated_on_its_own_page_stays_ordered(void **state)
{
    (void)state;
    three_results();
    launch();
    post("/outcome", "decision=d/0&what=repeated&code=NEG.EMERGENCY", 303);
    post("/take", "choice0=accept&choice1=accept", 303);
    assert_string_equal(logged, "d/0 repeated NEG.EMERGENCY;d/1 d/2 recognized ;");
    orders_have("\"parts\":[{\"item\":\"LAB.K\"");
}

static void
test_a_doubt_ends_a_kept_acceptance(void **state)
{
    (void)state;
    three_results();
    json_object_set_new(answer, "entries", json_integer(7));
    launch();
    post("/result", "choice0=accept&choice1=accept&row=0", 303);
    post("/doubt", "decision=d/0&reason=value", 303);
    json_object_set_new(answer, "entries", json_integer(8));
    json_t *disputed = json_array_get(json_object_get(answer, "results"), 0);
    json_object_set_new(caveat(disputed, "warning", "DISPUTED"), "kind",
                        json_string("doubted"));
    shows("", "choice0 value=accept checked", 0);
    shows("", "choice1 value=accept checked", 1);
}

static void
test_a_page_records_only_its_own_decisions(void **state)
{
    (void)state;
    three_results();
    json_object_set_new(caveat(answer, "critical", "corrected"), "acknowledge",
                        json_string("old/7"));
    launch();
    post("/read", "decision=other/1", 403);
    post("/outcome", "decision=other/1&what=recognized", 403);
    post("/outcome", "decision=other/1&what=repeated&code=NEG.EMERGENCY", 403);
    post("/outcome", "decision=other/1&what=undone", 403);
    post("/outcome", "decision=other/1&what=read", 403);
    post("/outcome", "decision=old/7&what=recognized", 403);
    post("/read", "decision=", 403);
    post("/doubt", "decision=other/1&reason=value", 403);
    assert_string_equal(logged, "");
    shows("", "name=decision value=\"old/7\"", 1);
    post("/read", "decision=old/7", 303);
    assert_string_equal(logged, "old/7 read ;");
    shows("", "name=decision", 0);
}

static void
test_a_value_corrected_meanwhile_is_shown_and_not_settled(void **state)
{
    (void)state;
    three_results();
    launch();
    refused = "d/1";
    post("/take", "choice0=accept&choice1=accept", 303);
    assert_string_equal(logged, "d/2 recognized ;");
    is_settled(false);
    shows("", "4.1 → 6.9", 2); /* above the order, and in its line */
    shows("/1", "4.1 → 6.9", 1);
    shows("", "choice0 value=accept checked", 0);
}

static void
test_a_refused_recheck_confirms_no_acceptance(void **state)
{
    (void)state;
    char path[80], form[400], proof[40];
    three_results();
    json_object_set_new(answer, "entries", json_integer(7));
    launch();
    post("/take", "choice0=accept&choice1=accept", 303);
    char *body = page("");
    take_proof(body, proof);
    free(body);
    snprintf(path, sizeof path, "%.36s/again", view);
    snprintf(form, sizeof form, "proof=%s&view=%s&items=LAB.GLU", proof,
             strrchr(view, '/') + 1);
    recheck_says = "the basis is not accepted";
    expect(call("/api/v1/orders", orders), 503, NULL, "drop");
    expect(ask(path, "", "", form), 503, NULL, NULL);
    recheck_says = "";
    expect(call("/api/v1/orders", orders), 200, "drop", NULL);
    expect(ask(path, "", "", form), 303, NULL, NULL);
}

static void
test_a_value_corrected_after_the_click_keeps_its_line(void **state)
{
    (void)state;
    three_results();
    launch();
    post("/take", "choice0=accept&choice1=accept", 303);
    store_is_down = true;
    expect(call("/api/v1/orders", orders), 503, NULL, "drop");
    store_is_down = false;
    refused = "d/1";
    for (int again = 0; again < 2; again++) {
        orders_have("\"keep\",\"parts\":[],\"why\":\"corrected: 4.1 → 6.9\"");
        orders_have("\"recognized\":[{\"item\":\"LAB.GLU\",\"decision\":\"d/2\",");
        expect(call("/api/v1/orders", orders), 200, "\"repeated\":[]", "\"d/1\"");
    }
    shows("", "4.1 → 6.9", 1);
    shows("/0", "4.1 → 6.9", 0);
    is_settled(true);
}

static void
test_the_reason_for_a_kept_line_follows_the_language(void **)
{
    three_results();
    json_set_number(answer, "entries", 1);
    launch();
    post("/take", "choice0=accept&choice1=accept", 303);
    refused = "d/1";
    json_set_number(answer, "entries", 2);
    shows("", "4.1 → 6.9", 1);
    expect(ask(view, "lang=zh", "", NULL), 200, "已更正为 6.9", NULL);
}

static void
test_an_advised_repeat_has_its_cause_and_no_verdict(void **state)
{
    (void)state;
    item("LAB.K", NULL);
    item("LAB.CREA", NULL);
    item("LAB.GLU", NULL);
    result("LAB.K", "{'critical':true}");
    result("LAB.CREA", "{'caveats':[{'kind':'changed','text':'rose'}]}");
    result("LAB.GLU",
           "{'own_limit_days':1,'hospital_limit':true,'caveats':[{'kind':'too_old'}]}");
    launch();
    shows("", "class=\"verdict", 0);
    shows("/grounds", hr_verdict_title(HR_MUST, true), 0);
    shows("/grounds", ">for you to judge</h2>", 1);
    shows("/grounds", ">too old<", 1);
#define OTHERS "&choice1=repeat&code1=NEG.EMERGENCY&choice2=repeat&code2=old"
    post("/take", "choice0=repeat&code0=changed" OTHERS, 303);
    assert_string_equal(logged, "");
    post("/take", "choice0=repeat&code0=critical" OTHERS, 303);
    assert_string_equal(logged,
                        "d/0 repeated NEG.OTHERrecheck of a critical value advised 1;"
                        "d/1 repeated NEG.EMERGENCY advised 3;"
                        "d/2 repeated NEG.OTHERpast this hospital's limit of 1 day advised 2;");
    expect(
        call("/api/v1/outcome", "{\"decision\":\"d/0\",\"what\":\"repeated\",\"advised\":1}"),
        400, NULL, NULL);
}

/* ---- her last word ---- */

enum word { NO_WORD, ACCEPTS, REPEATS };

#define ACCEPT "choice0=accept"
#define REPEAT "choice0=repeat&code0=NEG.EMERGENCY"

/* Let the log have her last outcome for a test, with the time `at_ms`. */
static void
log_says(const char *code, enum word word, int at_ms)
{
    JSON_EACH (one, json_object_get(answer, "results")) {
        if (json_says(one, "item", code)) {
            json_t *o = json_array_get(json_object_get(answer, "results"), one_at);
            json_set_number(o, "last_outcome_ms", word == NO_WORD ? 0 : at_ms);
            json_set_flag(o, "repeated_in_visit", word == REPEATS);
        }
    }
    json_set_number(answer, "entries", json_number(answer, "entries") + 1);
}

/* Return the choice that the form has for its first line. */
static enum word
first_choice(void)
{
    char *body = page("");
    const enum word word = strstr(body, "choice0 value=accept checked") != NULL   ? ACCEPTS
                           : strstr(body, "choice0 value=repeat checked") != NULL ? REPEATS
                                                                                  : NO_WORD;
    free(body);
    return word;
}

/* Fill in the page as it is now, to be sent later. */
static void
fill_tab(const char *fields, char tab[100])
{
    char *body = page("");
    snprintf(tab, 100, "turn=%ld&%s",
             strtol(strstr(body, "name=turn value=") + strlen("name=turn value="), NULL, 10),
             fields);
    free(body);
}

/* In each row the log has the word `before` when the page opens.  She then fills in the page,
 * and the log gets the word `after`. */
static void
test_only_a_line_that_disagrees_with_her_last_word_asks_again(void **state)
{
    static const struct {
        enum word before;
        const char *form;
        enum word after;
        bool stays;
    } rows[] = {{NO_WORD, ACCEPT, ACCEPTS, true},  {NO_WORD, ACCEPT, REPEATS, false},
                {NO_WORD, REPEAT, ACCEPTS, false}, {NO_WORD, REPEAT, REPEATS, true},
                {ACCEPTS, ACCEPT, NO_WORD, false}, {REPEATS, REPEAT, NO_WORD, false},
                {REPEATS, ACCEPT, REPEATS, true},  {ACCEPTS, REPEAT, ACCEPTS, true}};
    for (size_t i = 0; i < 2 * (sizeof rows / sizeof *rows); i++) {
        const bool confirms = i % 2 == 1, stays = rows[i / 2].stays;
        const enum word before = rows[i / 2].before, after = rows[i / 2].after;
        const enum word chosen = strcmp(rows[i / 2].form, ACCEPT) == 0 ? ACCEPTS : REPEATS;
        end(state);
        begin(state);
        item("LAB.K", NULL);
        result("LAB.K", "{}");
        log_says("LAB.K", before, 1);
        launch();
        post(confirms ? "/take" : "/noted", rows[i / 2].form, 303);
        log_says("LAB.K", after, after == before ? 1 : 2);

        is_settled(confirms && stays);
        orders_have(confirms && stays && chosen == ACCEPTS ? "\"drop\"" : "\"keep\"");
        if (!confirms) { /* An undo contradicts only what was recorded. */
            assert_int_equal(first_choice(), stays || after == NO_WORD ? chosen : NO_WORD);
        }
        shows("", "You have since accepted", !stays && after == ACCEPTS);
    }
}

static void
test_only_a_lost_repeat_is_explained_by_her_acceptance_elsewhere(void **state)
{
    for (int has_accepted_here = 0; has_accepted_here <= 1; has_accepted_here++) {
        end(state);
        begin(state);
        item("LAB.K", NULL);
        result("LAB.K", "{'preselected':false}");
        log_says("LAB.K", NO_WORD, 1);
        launch();
        if (has_accepted_here) {
            post("/outcome", "decision=d/0&what=recognized", 303);
        }
        post("/noted", has_accepted_here ? REPEAT : "", 303);

        log_says("LAB.K", ACCEPTS, 2);
        orders_have("\"action\"");
        shows("", "You have since accepted", 0);
    }
}

static void
test_an_acceptance_that_was_undone_elsewhere_reopens_only_its_line(void **state)
{
    (void)state;
    item("LAB.K", NULL);
    item("LAB.NA", NULL);
    result("LAB.K", "{}");
    result("LAB.NA", "{}");
    launch();
    post("/take", "choice0=accept&choice1=accept", 303);
    revoked = "d/0";
    is_settled(false);
    orders_have("\"keep\"");
    orders_have("\"drop\"");

    revoked = NULL;
    assert_int_equal(first_choice(), NO_WORD);
    post("/take", "choice0=accept&choice1=accept", 303);
    assert_string_equal(logged, "d/0 d/1 recognized ;d/0 recognized ;");
    is_settled(true);
}

/* Accept potassium and sodium, and let a reload take the potassium back. */
static void
lose_first_acceptance(void)
{
    item("LAB.K", NULL);
    item("LAB.NA", NULL);
    result("LAB.K", "{}");
    result("LAB.NA", "{}");
    launch();
    post("/take", "choice0=accept&choice1=accept", 303);
    revoked = "d/0";
    assert_int_equal(first_choice(), NO_WORD);
    revoked = NULL;
    logged[0] = '\0';
}

static void
test_a_new_acceptance_is_not_undone(void **)
{
    lose_first_acceptance();
    post("/take", "choice0=accept&choice1=accept", 303);
    is_settled(true);
    assert_string_equal(logged, "d/0 recognized ;");
}

static void
test_a_repeat_needs_no_undo(void **)
{
    lose_first_acceptance();
    post("/take", "choice0=repeat&code0=NEG.EMERGENCY&choice1=accept", 303);
    is_settled(true);
    assert_string_equal(logged, "d/0 repeated NEG.EMERGENCY;");
}

static void
test_a_repeat_of_one_test_agrees_with_its_accepted_line(void **state)
{
    (void)state;
    char tab[100];
    three_results();
    result("LAB.K", "{" EARLIER("2026-01-02") "}");
    log_says("LAB.K", NO_WORD, 0);
    launch();
    post("/outcome", "decision=d/0&what=repeated&code=NEG.EMERGENCY", 303);
    post("/take", "choice0=accept&choice1=accept", 303);
    fill_tab("choice0=accept&choice1=accept", tab);
    log_says("LAB.K", REPEATS, 1);
    is_settled(true);
    post("/take", tab, 303);
    is_settled(true);
    orders_have("\"parts\":[{\"item\":\"LAB.K\"");

    revoked = "d/1"; /* The repeat outlasts the acceptance in its line. */
    orders_have("\"repeated\":[{\"item\":\"LAB.K\"");
}

static void
test_an_old_tab_that_asks_again_does_not_deny_the_recorded_repeat(void **state)
{
    (void)state;
    char tab[100];
    item("LAB.K", NULL);
    result("LAB.K", "{}");
    launch();
    fill_tab(ACCEPT, tab);
    post("/take", REPEAT, 303);
    post("/take", tab, 303);
    assert_string_equal(logged, "d/0 repeated NEG.EMERGENCY;");
    shows("", "to accept or to repeat. These choices are not recorded yet.", 1);
}

static void
test_a_repeat_of_a_test_that_is_not_offered_stops_no_tab(void **state)
{
    (void)state;
    char tab[100];
    item("LAB.K", "钾+钠");
    item("LAB.NA", "钾+钠");
    result("LAB.K", "{'own':true,'preselected':false}");
    result("LAB.NA", "{}");
    log_says("LAB.K", NO_WORD, 0);
    launch();
    fill_tab(ACCEPT, tab);
    log_says("LAB.K", REPEATS, 1);
    post("/take", tab, 303);
    assert_string_equal(logged, "d/1 recognized ;");
}

/* A value can stay readable while its issuer is silent about another report. */
static void
test_an_acceptance_since_the_page_opened_is_no_earlier_order(void **state)
{
    (void)state;
    item("LAB.K", NULL);
    result("LAB.K", "{'preselected':false," EARLIER("2026-01-02") "}");
    json_t *potassium = result("LAB.K", "{'issuer':'h1'}");
    log_says("LAB.K", NO_WORD, 0);
    launch();
    json_object_set_new(answer, "silent", parse("['h1']"));
    json_set_number(potassium, "accepted_at", 1);
    log_says("LAB.K", ACCEPTS, 1);
    shows("", "Already accepted", 0);
    launch();
    shows("", "Already accepted", 1);

    json_object_del(potassium, "accepted_at");
    log_says("LAB.K", NO_WORD, 0);
    shows("", "Already accepted", 0);
}

/* In each row she confirms the page and opens a tab.  Then she speaks elsewhere, and confirms
 * the tab. */
static void
test_only_a_later_repeat_stops_an_old_tab_that_accepts(void **state)
{
    static const struct {
        const char *first;
        enum word elsewhere;
        const char *tab;
        bool settles;
    } rows[] = {{ACCEPT, REPEATS, ACCEPT, false},
                {ACCEPT, REPEATS, REPEAT, true},
                {REPEAT, ACCEPTS, ACCEPT, true}};
    for (size_t i = 0; i < sizeof rows / sizeof *rows; i++) {
        char tab[100];
        end(state);
        begin(state);
        item("LAB.K", NULL);
        result("LAB.K", "{}");
        log_says("LAB.K", NO_WORD, 0);
        launch();
        post("/take", rows[i].first, 303);
        fill_tab(rows[i].tab, tab);
        log_says("LAB.K", rows[i].elsewhere, 1);
        post("/take", tab, 303);
        is_settled(rows[i].settles);
    }
}

static void
test_an_old_tab_leaves_the_repeat_of_its_own_page(void **state)
{
    (void)state;
    char tab[100];
    item("LAB.K", NULL);
    result("LAB.K", "{}");
    launch();
    fill_tab(ACCEPT, tab);
    post("/take", REPEAT, 303);
    post("/take", tab, 303);
    is_settled(false);
    orders_have("\"repeated\":[{\"item\":\"LAB.K\"");
    assert_string_equal(logged, "d/0 repeated NEG.EMERGENCY;");
}

/* The log does not tell of a repeat in another network, so only the pages know of it. */
static void
test_an_old_tab_loses_its_acceptance_to_a_repeat_on_another_page(void **state)
{
    (void)state;
    char tab[100], old_view[sizeof view], old_orders[sizeof orders];
    visit = "V1";
    item("LAB.K", NULL);
    result("LAB.K", "{}");
    launch();
    post("/take", ACCEPT, 303);
    fill_tab(ACCEPT, tab);
    strcpy(old_view, view);
    strcpy(old_orders, orders);

    launch();
    post("/take", REPEAT, 303);

    strcpy(view, old_view);
    strcpy(orders, old_orders);
    post("/take", tab, 303);
    is_settled(false);
    orders_have("\"recognized\":[]");
}

static void
test_her_last_word_holds_while_the_issuer_is_silent(void **state)
{
    for (enum word word = ACCEPTS; word <= REPEATS; word++) {
        end(state);
        begin(state);
        item("LAB.NA", NULL);
        item("LAB.K", NULL);
        json_t *both[] = {result("LAB.NA", "{'issuer':'h1'}"),
                          result("LAB.K", "{'issuer':'h1'}")};
        log_says("LAB.K", NO_WORD, 0);
        launch();
        post("/take", "choice0=accept&choice1=accept", 303);

        json_auto_t *unread = parse("{'value':null,'status':'issuer silent','decisions':[]}");
        json_object_update(both[0], unread);
        json_object_update(both[1], unread);
        json_object_set_new(answer, "silent", parse("['h1']"));
        log_says("LAB.K", word, 1);
        is_settled(word == ACCEPTS);
        orders_have("\"recognized\":[{\"item\":\"LAB.NA\"");
        expect(call("/api/v1/orders", orders), 200,
               word == ACCEPTS ? "\"order\":[]" : "\"order\":[{\"given\":\"LAB.K\"", NULL);
    }
}

static void
test_a_value_that_replaces_an_accepted_one_is_told_whatever_she_said(void **state)
{
    (void)state;
    item("LAB.K", NULL);
    json_t *potassium = result("LAB.K", "{}");
    log_says("LAB.K", NO_WORD, 0);
    launch();
    post("/take", ACCEPT, 303);
    json_set_text(potassium, "value", "4.4");
    log_says("LAB.K", REPEATS, 1);
    orders_have("\"keep\",\"parts\":[],\"why\":");
}

static bool
opens_page(const char *warning)
{
    json_auto_t *found = json_pack("{s:[{s:s}]}", "caveats", "kind", warning);
    struct order_answer *typed = written_answer(found, policy);
    struct order_model all;
    assert_int_equal(order_model_make(typed, &(struct order_state){.lines = order}, &all),
                     STATUS_OK);
    bool news = order_interrupts(&all);
    order_model_free(&all);
    order_answer_release(typed);
    return news;
}

static void
test_only_a_gap_that_may_concern_the_patient_opens_the_page(void **state)
{
    (void)state;
    assert_true(opens_page("no_key"));
    assert_false(opens_page("unseen"));
    assert_true(opens_page("posted"));
    assert_false(opens_page("stale"));
}

int
main(void)
{
#define TEST(name) cmocka_unit_test_setup_teardown(name, begin, end)
    const struct CMUnitTest tests[] = {
        TEST(test_a_caveat_of_any_kind_is_shown_once),
        TEST(test_a_line_of_two_draws_says_so_and_is_not_preselected),
        TEST(test_a_folded_row_does_not_say_that_it_is_earlier),
        TEST(test_an_item_without_a_result_says_why),
        TEST(test_an_incomplete_search_of_a_panel_speaks_of_its_missing_tests),
        TEST(test_an_antibiogram_is_whole_and_decided_together),
        TEST(test_the_months_lowest_value_opens_its_line_and_leaves_the_choice),
        TEST(test_a_critical_value_stays_although_a_lower_one_was_not_flagged),
        TEST(test_a_low_is_shown_although_the_newest_count_lacks_its_test),
        TEST(test_a_newer_value_that_accept_does_not_take_never_folds),
        TEST(test_no_summary_calls_a_value_normal_that_may_be_another_patients),
        TEST(test_the_warning_line_has_the_first_caveat_each_note_and_the_other_labels),
        TEST(test_a_shared_reason_stands_once_and_the_button_counts_the_open_rows),
        TEST(test_the_button_does_not_promise_to_drop_a_partly_covered_panel),
        TEST(test_an_impression_is_not_cut),
        TEST(test_the_most_dangerous_values_come_first_and_no_critical_one_is_folded),
        TEST(test_trends_share_an_axis_and_keep_proportion),
        TEST(test_examinations_are_by_date_and_old_reports_keep_their_age),
        TEST(test_a_flowsheet_loses_no_old_test_and_no_warning),
        TEST(test_a_line_needs_a_choice_and_a_repeat_needs_a_reason),
        TEST(test_a_rejected_reason_keeps_the_form),
        TEST(test_a_differential_is_ordered_unless_its_report_has_it),
        TEST(test_accepting_a_panel_whose_members_vary_drops_its_rest),
        TEST(test_an_old_value_is_not_accepted_with_recent_ones),
        TEST(test_one_title_signs_all_repeats),
        TEST(test_only_repeats_with_the_same_reason_share_a_call),
        TEST(test_a_long_order_is_accepted_and_undone_in_one_call_each),
        TEST(test_the_record_names_only_accepted_tests_and_each_once),
        TEST(test_a_test_that_was_critical_is_not_folded),
        TEST(test_a_part_of_an_examination_does_not_cover_it),
        TEST(test_a_result_repeated_on_its_own_page_stays_ordered),
        TEST(test_a_refused_recheck_confirms_no_acceptance),
        TEST(test_a_value_corrected_after_the_click_keeps_its_line),
        TEST(test_the_reason_for_a_kept_line_follows_the_language),
        TEST(test_an_advised_repeat_has_its_cause_and_no_verdict),
        TEST(test_a_doubt_ends_a_kept_acceptance),
        TEST(test_a_page_records_only_its_own_decisions),
        TEST(test_a_value_corrected_meanwhile_is_shown_and_not_settled),
        TEST(test_only_a_line_that_disagrees_with_her_last_word_asks_again),
        TEST(test_only_a_lost_repeat_is_explained_by_her_acceptance_elsewhere),
        TEST(test_an_acceptance_that_was_undone_elsewhere_reopens_only_its_line),
        TEST(test_a_new_acceptance_is_not_undone),
        TEST(test_a_repeat_needs_no_undo),
        TEST(test_a_repeat_of_one_test_agrees_with_its_accepted_line),
        TEST(test_an_old_tab_that_asks_again_does_not_deny_the_recorded_repeat),
        TEST(test_a_repeat_of_a_test_that_is_not_offered_stops_no_tab),
        TEST(test_an_acceptance_since_the_page_opened_is_no_earlier_order),
        TEST(test_only_a_later_repeat_stops_an_old_tab_that_accepts),
        TEST(test_an_old_tab_leaves_the_repeat_of_its_own_page),
        TEST(test_an_old_tab_loses_its_acceptance_to_a_repeat_on_another_page),
        TEST(test_her_last_word_holds_while_the_issuer_is_silent),
        TEST(test_a_value_that_replaces_an_accepted_one_is_told_whatever_she_said),
        TEST(test_only_a_gap_that_may_concern_the_patient_opens_the_page),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
