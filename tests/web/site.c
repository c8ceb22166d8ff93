/* Goal: who has no valid token sees nothing; forms of other sites and forms sent twice do
 * nothing; what stands in an answer cannot become markup; a page and a call put the question
 * that the command would. Method: a site whose questions are answered by this test. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

#include "node/app/web/ticket.h"
#include "node/app/web/turn.h"
#include "node/exchange/evidence/codes.h"
#include "proto/words.h"
#include "tests/web/fixture.h"
#include "tests/web/written_answer.h"

/* How every look-up of a page begins. */
#define OF_A_PAGE                                                                              \
    "lookup|{\"history_later\":true,\"all_networks\":true,\"can_switch\":true,\"prompts\":{},"

static const char answer_json[] =
    "{\"at\":\"2026-12-23T20:34:19+08:00\",\"items\":[{\"given\":\"<b>K</b>\",\"item\":null,"
    "\"found\":\"unknown_code\",\"results\":0}],\"results\":[{\"issuer\":\"h1\",\"issuer_"
    "name\":"
    "\"<script>alert(1)</script>\",\"item\":\"LAB.K\",\"name\":\"\\\"><img onerror=x>\","
    "\"value\":\"4.1\\u202e0\",\"unit\":\"mmol/L\",\"status\":\"final\",\"report_id\":\"A-1\","
    "\"examined_at\":\"2026-12-21T08:05:00+08:00\",\"preselected\":true,\"decisions\":[{"
    "\"pack\":"
    "\"hubei-2023\",\"verdict\":\"must\",\"decided\":\"b4db74c3/5\"}]}]}";

static const char *answer; /* of a look-up */
static unsigned outcomes;
static int exit_code;

static const char *message; /* of a command that fails */
static struct {
    char path[80], cookie[100];
    bool told;
} peek;

static int
answer_it(void *ctx, const struct live_token *token, const struct ask *a,
          const json_t *question, bool text, struct site_reply *reply)
{
    (void)token;
    (void)ctx;
    bool outcome = strcmp(a->name, "outcome") == 0;
    if (outcome && json_flag(question, "check")) {
        return 0;
    }
    hear_question(a, question);
    outcomes += outcome;
    const char *line = exit_code != 0 ? "" : outcome ? "{\"logged\":\"b4db74c3/6\"}" : answer;
    reply->text = text ? strdup(line) : NULL;
    reply->answers = text ? NULL : json_array();
    if (!text && line[0] != '\0') {
        json_array_append_new(reply->answers, json_loads(line, 0, NULL));
        reply->typed = written_answer(json_array_get(reply->answers, 0), policy);
    }
    reply->why = strdup(exit_code == 0 ? "" : message);
    if (outcome && peek.path[0] != '\0') { /* what another request sees meanwhile */
        struct live_answer seen = ask(peek.path, peek.cookie, "", NULL);
        peek.told = strstr(seen.body, "class=chart") != NULL;
        free(seen.body);
    }
    return exit_code;
}

static int
begin(void **state)
{
    (void)state;
    outcomes = 0;
    exit_code = 0;
    answer = answer_json;
    message = "it is <closed>\n";
    peek.path[0] = '\0';
    return site_begin((struct site_options){.ask = answer_it});
}

/* The page of the first result of an answer. */
static const char *
result_of(const char *answer_path)
{
    static char path[300];
    snprintf(path, sizeof path, "%s/0", answer_path);
    return path;
}

static void
test_nothing_is_open_without_a_token(void **state)
{
    (void)state;
    static const char *const calls[] = {"lookup", "outcome", "status", "launch", "nothing"};
    for (size_t i = 0; i < sizeof calls / sizeof *calls; i++) {
        char path[40], wrong[80];
        snprintf(path, sizeof path, "/api/v1/%s", calls[i]);
        snprintf(wrong, sizeof wrong, "Bearer %.34sf", tokens_of[LIVE_DOCTOR]);
        expect(ask(path, "", "", "{}"), 401, "Authorization: Bearer TOKEN", NULL);
        expect(ask(path, "", wrong, "{}"), 401, "not valid", NULL);
    }
    expect(ask("/", "", "", NULL), 200, "name=token", "name=number");
    expect(ask("/lookup/0123", "huren=0123", "", NULL), 401, "name=token", NULL);
    expect(ask("/lookup", "", "", "type=RI&number=1&items=K"), 401, "name=token", NULL);
    expect(ask("/login", "", "", "token=hr_0"), 401, "not valid", NULL);
}

static void
test_a_role_makes_its_own_calls_only(void **state)
{
    (void)state;
    char bearer[80];
    snprintf(bearer, sizeof bearer, "Bearer %s", tokens_of[LIVE_OPERATOR]);
    expect(ask("/api/v1/lookup", "", bearer, "{\"patient\":\"RI:1\",\"items\":[\"K\"]}"), 403,
           NULL, NULL);
    expect(ask("/api/v1/status", "", bearer, ""), 200, NULL, NULL);
    expect(ask("/api/v1/launch", "", bearer, "{\"patient\":\"RI:1\"}"), 403, NULL, NULL);
    snprintf(bearer, sizeof bearer, "Bearer %s", tokens_of[LIVE_DOCTOR]);
    expect(ask("/api/v1/status", "", bearer, ""), 403, NULL, NULL);
    expect(ask("/api/v1/lookup", "", bearer, NULL), 405, NULL, NULL);
}

#define TEN "钾钾钾钾钾钾钾钾钾钾"

static void
test_a_call_puts_the_question_of_its_command(void **state)
{
    (void)state;
    char bearer[80];
    snprintf(bearer, sizeof bearer, "Bearer %s", tokens_of[LIVE_DOCTOR]);
    expect(
        ask("/api/v1/lookup", "", bearer,
            "{\"patient\":\"RI:1\",\"items\":[\"K\",\"--help\"],\"order\":{\"side\":"
            "\"left\"},\"encounter_id\":\"E-1\",\"purpose\":\"order\",\"department\":\"03.01\","
            "\"person\":\"77\"}"),
        200, "\"results\"", NULL);
    assert_string_equal(said,
                        "lookup|{\"patient\":\"RI:1\",\"items\":[\"K\",\"--help\"],\"order\":{"
                        "\"side\":\"left\"},\"encounter_id\":\"E-1\",\"purpose\":\"order\","
                        "\"department\":\"03.01\",\"person\":\"77\"}|");
    expect(ask("/api/v1/outcome", "", bearer,
               "{\"decision\":\"--json\",\"what\":\"repeated\",\"codes\":[\"NEG.OTHER\"],"
               "\"title\":\"chief\",\"informed\":\"patient\",\"order\":\"O-1\"}"),
           200, "logged", NULL);
    assert_string_equal(
        said, "outcome|{\"decision\":\"--json\",\"what\":\"repeated\",\"codes\":[\"NEG.OTHER\"]"
              ",\"title\":\"chief\",\"informed\":\"patient\",\"order\":\"O-1\"}|");
    static const char *const bad[] = {"[]",
                                      "{",
                                      "{\"patient\":1}",
                                      "{\"isuer\":\"x\"}",
                                      "{\"items\":\"K\"}",
                                      "{\"patient\":\"a\",\"patient\":\"b\"}",
                                      "{\"patient\":\"a\\u0000b\"}"};
    said[0] = '\0';
    for (size_t i = 0; i < sizeof bad / sizeof *bad; i++) {
        expect(ask("/api/v1/lookup", "", bearer, bad[i]), 400, "error", NULL);
    }
    assert_string_equal(said, "");
    exit_code = 2;
    expect(ask("/api/v1/lookup", "", bearer, "{\"patient\":\"RI:1\"}"), 422,
           "it is <closed>\"}", NULL);
}

static void
test_an_answer_cannot_become_markup(void **state)
{
    (void)state;
    char cookie[100], proof[40], form[200];
    sign_in(LIVE_DOCTOR, cookie, proof);
    snprintf(form, sizeof form,
             "proof=%s&type=RI&number=11010519491231002X&items=%%3Cb%%3E%%EF%%BC%%8CGLU",
             proof);
    struct live_answer a = ask("/lookup", cookie, "", form);
    assert_string_equal(said, OF_A_PAGE "\"lines\":[\"<b>，GLU\"],"
                                        "\"patient\":\"RI:11010519491231002X\",\"items\":[\"<b>"
                                        "，GLU\"],\"compact\":true,\"critical\":true}|");
    assert_int_equal(a.status, 303);
    assert_null(strstr(a.location, "11010519491231002X"));
    a = ask(a.location, cookie, "", NULL);
    assert_int_equal(a.status, 200);
    static const char *const never[] = {"<script>", "<img", "<b>K", "11010519491231002X",
                                        "\u202e"};
    for (size_t i = 0; i < sizeof never / sizeof *never; i++) {
        assert_null(strstr(a.body, never[i]));
    }
    assert_non_null(strstr(a.body, "4.1&lt;U+202E&gt;0"));
    free(a.body);
    exit_code = 2;
    expect(ask("/lookup", cookie, "", form), 422, "it is &#60;closed&#62;", NULL);
    /* A value that is too long refuses its form. */
    snprintf(form, sizeof form, "proof=%s&type=RIRIRIRIRIRIRI&number=1&items=K", proof);
    expect(ask("/lookup", cookie, "", form), 413, "too long", NULL);
    assert_string_equal(said, "");
}

/* The server hands paths over decoded, so any sign may stand in one. */
static void
test_a_path_becomes_neither_markup_nor_another_site(void **state)
{
    (void)state;
    char cookie[100], proof[40];
    static const char *const elsewhere[] = {"//evil.example/en", "/\\evil.example/en",
                                            "/\t/evil.example/zh", "/\"><b>x/en", "/en"};
    sign_in(LIVE_DOCTOR, cookie, proof);
    expect(ask("/\"><b>x", "", "", NULL), 401, NULL, "<b>x");
    expect(ask("/\"><b>x", cookie, "", NULL), 404, NULL, "<b>x");
    for (size_t i = 0; i < sizeof elsewhere / sizeof *elsewhere; i++) {
        struct live_answer a = ask(elsewhere[i], cookie, "", NULL);
        assert_int_equal(a.status, 303);
        assert_string_equal(a.location, "/");
    }
    assert_string_equal(ask("/lookup/0a/print/zh", cookie, "", NULL).location,
                        "/lookup/0a/print");
}

/* A doctor who could recognize a result of the hospital itself would make it look dishonest. */
static void
test_own_results_cannot_be_recognized(void **state)
{
    (void)state;
    char cookie[100], proof[40], form[400], own[sizeof answer_json];
    const char *at = strstr(answer_json, "\"preselected\"");
    snprintf(own, sizeof own, "%.*s\"own\"%s", (int)(at - answer_json), answer_json,
             at + strlen("\"preselected\""));
    answer = own;
    sign_in(LIVE_DOCTOR, cookie, proof);
    snprintf(form, sizeof form, "proof=%s&type=RI&number=1&items=K", proof);
    struct live_answer a = ask("/lookup", cookie, "", form);
    expect(ask(a.location, cookie, "", NULL), 200, "of this hospital", "name=choice");
    expect(ask(result_of(a.location), cookie, "", NULL), 200, "value=repeated",
           "value=recognized");
    answer = answer_json;
}

static void
test_a_form_does_nothing_twice_nor_for_another_site(void **state)
{
    (void)state;
    char cookie[100], proof[40], form[400], view[40];
    sign_in(LIVE_DOCTOR, cookie, proof);
    snprintf(form, sizeof form, "proof=%s&type=RI&number=1&items=K", proof);
    struct live_answer a = ask("/lookup", cookie, "", form);
    snprintf(view, sizeof view, "%.32s", a.location + strlen("/lookup/"));
    snprintf(form, sizeof form, "view=%s&decision=b4db74c3/5&what=recognized", view);
    expect(ask("/outcome", cookie, "", form), 403, NULL, NULL);
    assert_int_equal(outcomes, 0);
    snprintf(form, sizeof form, "proof=%s&view=%s&decision=b4db74c3/5&what=recognized", proof,
             view);
    for (int i = 0; i < 20; i++) {
        expect(ask("/outcome", cookie, "", form), 303, NULL, NULL);
    }
    assert_int_equal(outcomes, 1);
    expect(ask(a.location, cookie, "", NULL), 200, "value=accept checked", NULL);
    expect(ask(result_of(a.location), cookie, "", NULL), 200, "class=chart", NULL);
    /* Another answer replaces it; one that was refused does not.  Nothing is called recorded
     * before it is. */
    snprintf(peek.path, sizeof peek.path, "/lookup/%s/0", view);
    snprintf(peek.cookie, sizeof peek.cookie, "%s", cookie);
    snprintf(form, sizeof form,
             "proof=%s&view=%s&decision=b4db74c3/5&what=repeated&code=NEG.OTHER", proof, view);
    exit_code = 1;
    expect(ask("/outcome", cookie, "", form), 422, a.location, NULL); /* the way back */
    exit_code = 0;
    expect(ask("/outcome", cookie, "", form), 303, NULL, NULL);
    assert_int_equal(outcomes, 3);
    assert_false(peek.told);
    expect(ask(peek.path, cookie, "", NULL), 200, "class=chart", NULL);
}

/* The page has to say whose results it shows, however the number was typed. */
static void
test_a_page_names_its_patient(void **state)
{
    (void)state;
    static const char *const numbers[][2] = {
        {"11010519491231002X", "Resident card 1101…002X"},
        {"１１０１０５１９４９１２３１００２Ｘ", "Resident card 1101…002X"},
        {"军字第12345678号", "Resident card 军字第1…678号"},
        {"E12345678", "Resident card E12345678"}};
    char cookie[100], proof[40], form[300];
    sign_in(LIVE_DOCTOR, cookie, proof);
    for (size_t i = 0; i < sizeof numbers / sizeof *numbers; i++) {
        snprintf(form, sizeof form, "proof=%s&type=RI&number=%s&items=K", proof, numbers[i][0]);
        struct live_answer a = ask("/lookup", cookie, "", form);
        expect(ask(a.location, cookie, "", NULL), 200, numbers[i][1], NULL);
    }
}

/* Without examinations a look-up lists all reports, so a long list must not be taken for none.
 */
static void
test_all_examinations_that_fit_the_field_are_asked_for(void **state)
{
    (void)state;
    char cookie[100], proof[40], form[6200];
    sign_in(LIVE_DOCTOR, cookie, proof);
    int size = snprintf(form, sizeof form, "proof=%s&type=RI&number=1&items=", proof);
    for (int i = 0; i < 2000; i++) { /* as many signs as the page lets pass */
        size +=
            snprintf(form + size, sizeof form - (size_t)size, "%s", i == 1000 ? "、" : "钾");
    }
    expect(ask("/lookup", cookie, "", form), 303, NULL, NULL);
    assert_non_null(strstr(said, "\"items\":[\"钾"));
}

static void
test_a_result_is_doubted_from_the_page(void **state)
{
    (void)state;
    char cookie[100], proof[40], form[400];
    sign_in(LIVE_DOCTOR, cookie, proof);
    snprintf(form, sizeof form, "proof=%s&type=RI&number=1&items=K", proof);
    struct live_answer a = ask("/lookup", cookie, "", form);
    const char *view = a.location + strlen("/lookup/");
    expect(ask(result_of(a.location), cookie, "", NULL), 200, "/doubt\"", "DISPUTED");
    snprintf(form, sizeof form, "proof=%s&view=%.32s&decision=b4db74c3/5&reason=other&note=+",
             proof, view);
    struct live_answer back = ask("/doubt", cookie, "", form);
    assert_string_equal(said, "");
    expect(ask(back.location, cookie, "", NULL), 200, "<option value=other selected>", NULL);
    snprintf(form, sizeof form, "view=%.32s&decision=b4db74c3/5&reason=value", view);
    expect(ask("/doubt", cookie, "", form), 403, NULL, NULL);
    snprintf(form, sizeof form,
             "proof=%s&view=%.32s&decision=b4db74c3/5&reason=value&note=--open", proof, view);
    exit_code = 1;
    expect(ask("/doubt", cookie, "", form), 422, a.location, NULL);
    expect(ask(result_of(a.location), cookie, "", NULL), 200, "/doubt\"", "DISPUTED");
    exit_code = 0;
    expect(ask("/doubt", cookie, "", form), 303, NULL, NULL);
    assert_string_equal(said, "doubt|{\"of_page\":true,\"decision\":\"b4db74c3/"
                              "5\",\"reason\":\"value\",\"note\":\"--open\"}|");
}

/* Without an examination others' reports are listed.  A row opens for the same patient, whose
 * number stays here. */
static void
test_a_row_of_a_list_opens_and_the_number_stays_here(void **state)
{
    (void)state;
    char cookie[100], proof[40], form[200];
    answer = "{\"items\":[],\"results\":[{\"issuer_name\":\"<b>h1\",\"items\":[\"LAB.K\","
             "\"LAB.NA\"],\"status\":\"not "
             "opened\",\"examined_at\":\"2026-12-21\",\"origin\":\"yx/h1/pub\","
             "\"leaf\":7},"
             "{\"issuer_name\":\"h2\",\"items\":[],\"status\":\"held by the issuer\"}]}";
    sign_in(LIVE_DOCTOR, cookie, proof);
    snprintf(form, sizeof form, "proof=%s&type=RI&number=11010519491231002X&items=", proof);
    struct live_answer a = ask("/lookup", cookie, "", form);
    assert_string_equal(said, OF_A_PAGE "\"lines\":[],"
                                        "\"patient\":\"RI:11010519491231002X\",\"items\":[],"
                                        "\"compact\":true,\"all\":true}|");
    expect(ask(a.location, cookie, "", NULL), 200, "2026-12-21", "11010519491231002X");
    expect(ask(a.location, cookie, "", NULL), 200, "could be read so far", "<b>h1");
    answer = answer_json;
    snprintf(form, sizeof form, "proof=%s&view=%.32s&items=LAB.K", proof,
             a.location + strlen("/lookup/"));
    struct live_answer order = ask("/again", cookie, "", form);
    assert_string_equal(said, OF_A_PAGE "\"lines\":[\"LAB.K\"],\"patient\":\"RI:"
                                        "11010519491231002X\",\"items\":[\"LAB.K\"],"
                                        "\"compact\":true,\"critical\":true}|");
    expect(ask(order.location, cookie, "", NULL), 200, "/all\"", "11010519491231002X");
    snprintf(form, sizeof form, "proof=%s&view=%.32s", proof,
             order.location + strlen("/lookup/"));
    expect(ask("/all", cookie, "", form), 303, NULL, NULL);
    assert_string_equal(said,
                        OF_A_PAGE "\"patient\":\"RI:11010519491231002X\",\"compact\":true,"
                                  "\"all\":true}|");
}

static void
test_the_language_is_the_visitors(void **state)
{
    (void)state;
    char cookie[100], proof[40], form[200];
    sign_in(LIVE_DOCTOR, cookie, proof);
    snprintf(form, sizeof form, "proof=%s&type=RI&number=1&items=K", proof);
    expect(ask("/", "lang=zh", "", NULL), 200, NULL, "name=number");
    assert_false(words_english());
    expect(ask("/api/v1/launch", "", "", "{}"), 401, NULL, NULL);
    assert_true(words_english()); /* programs read the same whoever asked before */
    /* The reason of a refusal, without the words that a terminal needs. */
    exit_code = 2;
    message = "证件号码：少一位\n";
    expect(ask("/lookup", cookie, "", form), 422, ">证件号码：少一位<", NULL);
}

/* Who typed the number alone has no name to write on it. */
static void
test_a_sheet_for_the_chart_names_its_patient(void **state)
{
    (void)state;
    char cookie[100], proof[40], form[300];
    sign_in(LIVE_DOCTOR, cookie, proof);
    snprintf(form, sizeof form, "proof=%s&type=RI&number=1&items=K", proof);
    answer = "{\"results\":[{\"item\":\"LAB.K\",\"value\":\"4.1\",\"status\":\"final\","
             "\"reported_name\":\"王<b>\"}]}";
    struct live_answer a = ask("/lookup", cookie, "", form);
    snprintf(form, sizeof form, "%s/print", a.location);
    expect(ask(form, cookie, "", NULL), 200, "王&#60;b&#62;", NULL);
    expect(ask(form, cookie, "", NULL), 200, "<thead><tr><th colspan=4>王",
           NULL); /* each leaf */
}

static void
test_a_session_ends_with_its_token_and_its_time(void **state)
{
    (void)state;
    char cookie[100], proof[40];
    sign_in(LIVE_DOCTOR, cookie, proof);
    now_s += LIVE_IDLE_S + 1;
    expect(ask("/", cookie, "", NULL), 200, "name=token", "name=number");
    sign_in(LIVE_DOCTOR, cookie, proof);
    tokens.at[0].revoked_s = now_s;
    expect(ask("/", cookie, "", NULL), 200, "name=token", "name=number");
}

static char page_id[LIVE_ID_CHARS]; /* of the last launch */

/* Let the hospital's system ask for a page. */
static void
make_link(const char *question, char link[80])
{
    char bearer[80];
    snprintf(bearer, sizeof bearer, "Bearer %s", tokens_of[LIVE_INTEGRATION]);
    struct live_answer a = ask("/api/v1/launch", "", bearer, question);
    assert_int_equal(a.status, 200);
    assert_null(strstr(a.body, "1101"));
    snprintf(link, 80, "/open/%.32s", strstr(a.body, "/open/") + 6);
    snprintf(page_id, sizeof page_id, "%.32s",
             strstr(a.body, "\"page\":") + strlen("\"page\":\""));
    free(a.body);
}

/* Like make_link; returns where the link leads. */
static struct live_answer
launch(const char *question, char link[80])
{
    make_link(question, link);
    return ask(link, "", "", NULL);
}

#define CARD "11010519491231002X"

/* A form of this page with the rest of its fields. */
static const char *
form_of(const char *location, const char *rest)
{
    static char form[600];
    char proof[40];
    struct live_answer page = ask(location, "", "", NULL);
    take_proof(page.body, proof);
    free(page.body);
    snprintf(form, sizeof form, "proof=%s&view=%.32s&%s", proof,
             strstr(location, "/lookup/") + strlen("/lookup/"), rest);
    return form;
}

static void
post_to(const char *location, const char *action, const char *rest, unsigned status)
{
    char path[80], form[600];
    snprintf(form, sizeof form, "%s", form_of(location, rest));
    snprintf(path, sizeof path, "%.*s%s", (int)(strstr(location, "/lookup/") - location),
             location, action);
    expect(ask(path, "", "", form), status, NULL, NULL);
}

/* Two patients in two windows of one browser: each page goes on showing its own, also after
 * Back, reload, and what is done there. */
static void
test_a_page_belongs_to_one_patient_for_good(void **state)
{
    (void)state;
    char link[80], other[80];
    struct live_answer a = launch(
        "{\"patient\":\"RI:" CARD
        "\",\"name\":\"<b>张晋\",\"sex\":\"女\",\"encounter_id\":\"M-7\","
        "\"items\":[\"K\"],\"doctor\":\"李\",\"person\":\"77\",\"department\":\"03.01\"}",
        link);
    assert_int_equal(a.status, 303);
    assert_non_null(strstr(a.cookie, "; Path=/at/")); /* No other window shares it. */
    assert_int_equal(strncmp(a.location, "/at/", 4), 0);
    struct live_answer b = launch("{\"patient\":\"PP:E12345678\",\"items\":[\"K\"]}", other);
    expect(ask(a.location, "", "", NULL), 200, "&#60;b&#62;张晋", "E12345678");
    expect(ask(a.location, "", "", NULL), 200, "1101…002X", CARD);
    expect(ask(a.location, "", "", NULL), 200, "M-7", "name=number");
    expect(ask(b.location, "", "", NULL), 200, "E12345678", "张晋");
    expect(ask(result_of(a.location), "", "", NULL), 200, "张晋", "E12345678");
    /* What is recorded there names who asked, as the system said. */
    post_to(a.location, "/outcome",
            "decision=b4db74c3/5&what=repeated&code=NEG.OTHER&title=chief&informed=family",
            303);
    assert_non_null(strstr(said, "\"person\":\"77\""));
    assert_non_null(strstr(said, "\"department\":\"03.01\""));
    /* It is no session for the other pages, and the cookie of another port is not ours. */
    char cookie[100];
    snprintf(cookie, sizeof cookie, "huren8420=%.32s", a.location + strlen("/at/"));
    expect(ask("/", cookie, "", NULL), 200, "name=token", "张晋");
    /* A second click opens the same page, and looks up nothing again. */
    struct live_answer again = ask(link, "", "", NULL);
    assert_int_equal(again.status, 303);
    assert_string_equal(said, "");
    assert_int_equal(strncmp(again.location, a.location, 36), 0);
    now_s += LIVE_LAUNCH_S + 1;
    expect(ask(link, "", "", NULL), 404, "Open it again from the order", NULL);
    expect(ask(a.location, "", "", NULL), 200, "张晋", NULL);
}

/* Each row has the cookies of a page's successive requests, and the status of each. */
static void
test_a_page_belongs_to_the_first_browser_that_returns_its_cookie(void **state)
{
    (void)state;
    enum { NONE, HERS, FALLBACK, FOREIGN };
    static const struct {
        bool proxied;
        unsigned cookies[3], statuses[3];
    } rows[] = {{false, {HERS, NONE, HERS}, {200, 404, 200}},
                {false, {HERS, FOREIGN, FALLBACK}, {200, 404, 200}},
                {false, {NONE, HERS, NONE}, {200, 200, 200}},
                {true, {NONE, FOREIGN, HERS}, {404, 404, 200}}};
    for (size_t i = 0; i < sizeof rows / sizeof *rows; i++) {
        char link[80], cookies[4][80] = {""};
        site->options.proxied = false;
        const struct live_answer a =
            launch("{\"patient\":\"RI:" CARD "\",\"items\":[\"K\"]}", link);
        const char *secret = strchr(a.cookie, '=') + 1;
        snprintf(cookies[HERS], sizeof *cookies, "huren_page=%.32s", secret);
        snprintf(cookies[FALLBACK], sizeof *cookies, "huren_old=%.32s", secret);
        snprintf(cookies[FOREIGN], sizeof *cookies, "huren_page=%.32s", page_id);

        site->options.proxied = rows[i].proxied;
        for (size_t k = 0; k < 3; k++) {
            expect(ask(a.location, cookies[rows[i].cookies[k]], "", NULL), rows[i].statuses[k],
                   NULL, NULL);
        }
    }
}

static void
test_the_first_cookie_tells_whether_a_page_is_in_a_foreign_frame(void **)
{
    static const struct {
        const char *cookie;
        bool proxied, framed, was_bound, was_requested;
        bool in_foreign_frame;
    } rows[] = {{"huren_page=a", .framed = true, .in_foreign_frame = true},
                {"huren_page=a; huren_same_site=1", .framed = true},
                {"huren_page=a", .framed = false},
                /* The probe is deleted after its first return. */
                {"huren_page=a", .proxied = true, .framed = true, .was_bound = true},
                {"huren_page=a", .proxied = true, .framed = true, .was_requested = true,
                 .in_foreign_frame = true}};
    site->options.public_url = "https://huren.example";
    for (size_t i = 0; i < sizeof rows / sizeof *rows; i++) {
        struct live_session session = {.proof = "a",
                                       .keeps_cookie = rows[i].was_bound,
                                       .was_requested = rows[i].was_requested};
        const struct live_request request = {.cookie = rows[i].cookie};
        site->options.proxied = rows[i].proxied;
        site->options.framed = rows[i].framed;

        assert_true(ticket_admit(&(struct turn){.site = site, .q = &request}, &session));
        assert_true(session.keeps_cookie);
        assert_int_equal(session.in_foreign_frame, rows[i].in_foreign_frame);
    }
}

static void
test_a_link_needs_its_secret_its_token_and_its_member(void **state)
{
    (void)state;
    struct live_token *token = &tokens.at[LIVE_INTEGRATION - LIVE_DOCTOR];
    char link[80], by_id[80];
    make_link("{\"patient\":\"RI:" CARD "\",\"items\":[\"K\"]}", link);
    snprintf(by_id, sizeof by_id, "/open/%s", page_id);
    expect(ask(by_id, "", "", NULL), 404, "has expired", NULL);

    token->revoked_s = now_s;
    expect(ask(link, "", "", NULL), 404, "has expired", NULL);
    token->revoked_s = 0;

    strcpy(token->member, "c1");
    site->members = json_pack("[{s:s,s:b}]", "institution", "c1", "left", true);
    site->members_s = now_s;
    expect(ask(link, "", "", NULL), 404, "has expired", NULL);
    json_set_flag(json_array_get(site->members, 0), "left", false);
    expect(ask(link, "", "", NULL), 303, NULL, NULL);
}

/* A page that is over says how to go on, and gives back what was typed. */
static void
test_a_page_that_ended_keeps_what_was_typed(void **state)
{
    (void)state;
    char link[80], path[80];
    struct live_answer a = launch("{\"patient\":\"RI:" CARD "\",\"items\":[\"K\"]}", link);
    snprintf(path, sizeof path, "%.36s/outcome", a.location);
    now_s += LIVE_IDLE_S + 1;
    expect(ask(a.location, "", "", NULL), 404, "from the order", "name=token");
    expect(ask(path, "", "", "note=%3Cb%3E\xe6\xba\xb6\xe8\xa1\x80"), 404, "&#60;b&#62;溶血",
           "name=token");
}

/* One click takes over what is ticked, and the system learns what is left to be ordered. */
#define OF_REPORT                                                                              \
    "\"issuer\":\"\",\"issuer_name\":\"\",\"report_id\":\"A-1\",\"examined_at\":\"\""

static void
test_one_click_recognizes_and_the_rest_is_ordered(void **state)
{
    (void)state;
    char link[80], bearer[80], page[80];
    answer = "{\"at\":\"2026-12-23T20:34:19+08:00\",\"items\":[{\"given\":\"LAB.K\",\"item\":"
             "\"LAB.K\","
             "\"found\":\"results\",\"panel\":\"电解质\"},{\"given\":\"LAB.NA\",\"item\":\"LAB."
             "NA\",\"found\":"
             "\"none\",\"panel\":\"电解质\"},{\"given\":\"护理\",\"item\":null,\"found\":"
             "\"unknown_code\"}],"
             "\"results\":[{\"item\":\"LAB.K\",\"asked\":\"LAB.K\",\"value\":\"4.1\","
             "\"status\":\"final\","
             "\"origin\":\"n/h1/"
             "pub\",\"leaf\":5,\"report_id\":\"A-1\",\"preselected\":true,\"decisions\":[{"
             "\"verdict\":\"must\","
             "\"decided\":"
             "\"b4db74c3/5\"}]}]}";
    struct live_answer a =
        launch("{\"patient\":\"RI:" CARD "\",\"items\":[\"钾+钠\",\"护理\"]}", link);
    expect(ask(a.location, "", "", NULL), 200, "1 can use another hospital", "Confirmed");
    snprintf(bearer, sizeof bearer, "Bearer %s", tokens_of[LIVE_INTEGRATION]);
    snprintf(page, sizeof page, "{\"page\":\"%.32s\"}", page_id);
    expect(ask("/api/v1/orders", "", bearer, page), 200,
           "{\"settled\":false,\"recognized\":[],", NULL);
    post_to(a.location, "/take", "choice0=accept", 303);
    post_to(a.location, "/take", "choice0=accept", 303); /* a second click */
    assert_int_equal(outcomes, 1);
    expect(ask(a.location, "", "", NULL), 200, "Order only Sodium", "name=choice");
    expect(ask("/api/v1/orders", "", bearer, page), 200,
           "{\"settled\":true,\"recognized\":[{\"item\":\"LAB.K\",\"decision\":\"b4db74c3/"
           "5\"," OF_REPORT "}],\"repeated\":[],\"order\":["
           "{\"given\":\"LAB.NA\",\"item\":\"LAB.NA\"},{\"given\":"
           "\"护理\",\"item\":null}],\"lines\":[{\"given\":\"钾+钠\"",
           NULL);
    expect(ask("/api/v1/orders", "", bearer, "{\"page\":\"0\"}"), 404, "error", NULL);
    /* A click can be taken back for a minute, and the system learns that, too. */
    expect(ask(a.location, "", "", NULL), 200, "/undo\"", NULL);
    now_s += LIVE_UNDO_S / 2;
    post_to(a.location, "/undo", "", 303);
    assert_string_equal(said, "outcome|{\"decision\":\"b4db74c3/5\",\"what\":\"undone\"}|");
    expect(ask(a.location, "", "", NULL), 200, "1 can use another hospital", "/undo\"");
    expect(ask("/api/v1/orders", "", bearer, page), 200,
           "{\"settled\":false,\"recognized\":[],", NULL);
    post_to(a.location, "/take", "choice0=accept", 303);
    now_s += LIVE_UNDO_S;
    post_to(a.location, "/undo", "", 303); /* It only opens the form again. */
    assert_string_equal(said, "");
    post_to(a.location, "/undo", "", 422);
    /* The same patient can be asked about again, with other examinations.  What was recorded
     * stays, and is not lost to the system. */
    post_to(a.location, "/again", "items=GLU", 303);
    assert_non_null(strstr(said, "\"patient\":\"RI:" CARD "\",\"items\":[\"GLU\"]"));
    expect(ask("/api/v1/orders", "", bearer, page), 200,
           "\"recognized\":[{\"item\":\"LAB.K\",\"decision\":\"b4db74c3/"
           "5\"," OF_REPORT "}],\"repeated\":[],\"order\":[{\"given\":"
           "\"LAB.NA\"",
           NULL);
    post_to(a.location, "/again", "items=", 303);
    assert_non_null(strstr(said, "\"items\":[\"钾+钠\",\"护理\"]"));
    snprintf(page, sizeof page, "%.36s/", a.location);
    struct live_answer newest = ask(page, "", "", NULL);
    assert_string_not_equal(newest.location, a.location);
    expect(ask(newest.location, "", "", NULL), 200, "value=accept checked", NULL);
    answer = answer_json;
}

/* Clients of hospital systems embed Chromium 49: what newer ones know may only stand in rules
 * of operators' pages. */
static void
test_the_doctors_pages_need_no_newer_browser(void **state)
{
    (void)state;
    static const char *const newer[] = {"gap:",    "grid",   "inset:", ":is(",     ":where(",
                                        ":has(",   "clamp(", "sticky", "@layer",   "@container",
                                        "@import", "dvh",    "calc(0", "contain:", "aspect-"};
    expect(ask("/app.css", "", "", NULL), 200, NULL, "var(--"); /* IE11 */
    for (size_t i = 0; i < sizeof newer / sizeof *newer; i++) {
        /* Without :has(), a script keeps the main button's label up to date. */
        bool has_fallback = text_is_any(text_view(newer[i]), "sticky|:has(");
        expect(ask("/app.css", "", "", NULL), 200, "@supports (position:sticky)",
               has_fallback ? NULL : newer[i]);
    }
}

static void
test_a_scanned_code_is_sent_once_for_the_visits_folder(void **state)
{
    (void)state;
    char link[80], code[CODE_CHARS + 1], form[200] = "qr=";
    codes_write(text_view("a slip"), 0, code);
    for (const char *at = code; *at != '\0'; at++) {
        sprintf(form + strlen(form), "%%%02X", (unsigned)*at);
    }

    const struct live_answer a =
        launch("{\"patient\":\"RI:" CARD "\",\"items\":[\"K\"]}", link);
    post_to(a.location, "/scan", form, 303);
    assert_non_null(strstr(said, code));
    assert_non_null(strstr(said, "\"folder_change\":{\"scan\":true}"));
    expect(ask(a.location, "", "", NULL), 200, "The QR code is verified", NULL);

    post_to(a.location, "/again", "", 303);
    assert_null(strstr(said, "qr_codes"));
    assert_null(strstr(said, "folder_change"));
}

static bool
has_answer(const char *page)
{
    return live_launch_find(&site->sessions, page, now_s)->answer != NULL;
}

static struct live_launch *
add_quiet_link(uint32_t serial)
{
    uint8_t secret[32] = {1};
    memcpy(secret + 1, &serial, sizeof serial);
    struct live_launch *link =
        live_launch_add(&site->sessions, &tokens.at[LIVE_INTEGRATION - LIVE_DOCTOR], secret,
                        json_pack("{s:s,s:[s]}", "patient", "RI:" CARD, "items", "K"),
                        order_answer_new(), now_s);
    link->quiet = true;
    return link;
}

static void
test_a_link_loses_its_answer_only_to_the_limit_and_then_has_ended(void **state)
{
    (void)state;
    char first[LIVE_ID_CHARS], second[LIVE_ID_CHARS], bearer[80], body[80];
    uint32_t serial = 0;
    while (serial < LIVE_ANSWERED_MAX - 10) {
        add_quiet_link(serial++);
    }
    now_s += LIVE_FRESH_S + 1;
    live_sessions_sweep(&site->sessions, now_s); /* Later links reuse these places. */

    strcpy(first, add_quiet_link(serial++)->id);
    strcpy(second, add_quiet_link(serial++)->id);
    for (size_t i = 2; i < LIVE_ANSWERED_MAX; i++) {
        add_quiet_link(serial++);
    }
    assert_true(has_answer(first));

    add_quiet_link(serial);
    assert_true(has_answer(second));
    snprintf(bearer, sizeof bearer, "Bearer %s", tokens_of[LIVE_INTEGRATION]);
    snprintf(body, sizeof body, "{\"page\":\"%s\"}", first);
    expect(ask("/api/v1/orders", "", bearer, body), 404, "launch again", NULL);
}

static void
test_a_page_keeps_one_cookie_for_as_long_as_it_lives(void **state)
{
    (void)state;
    char link[80], cookies[200];
    site->options.framed = true;
    site->options.public_url = "https://huren.example";
    const struct live_answer a =
        launch("{\"patient\":\"RI:" CARD "\",\"items\":[\"K\"]}", link);
    const char *secret = strchr(a.cookie, '=') + 1;
    assert_non_null(strstr(a.cookie, "; Max-Age=1800; HttpOnly; SameSite=None; Partitioned"));

    snprintf(cookies, sizeof cookies, "huren_page=%.32s; huren_old=%.32s; huren_same_site=1",
             secret, secret);
    struct live_answer next = ask(a.location, cookies, "", NULL);
    assert_string_equal(next.cookie, a.cookie);
    assert_non_null(strstr(next.second_cookie, "Max-Age=0"));
    assert_non_null(strstr(next.third_cookie, "Max-Age=0"));
    expect(next, 200, NULL, NULL);

    snprintf(cookies, sizeof cookies, "huren_old=%.32s",
             secret); /* as Chromium 51 to 66 does */
    next = ask(a.location, cookies, "", NULL);
    assert_string_equal(next.second_cookie, a.second_cookie);
    expect(next, 200, NULL, NULL);

    next = ask(a.location, "huren_page=0; huren_same_site=1", "", NULL);
    assert_null(strstr(next.cookie, "huren_page"));
    expect(next, 404, NULL, NULL);
}

/* A system that fetches links for all order forms must not lock anybody out. */
static void
test_links_that_nobody_opened_make_room(void **state)
{
    (void)state;
    char link[80];
    for (int i = 0; i < 300; i++) {
        struct live_answer a = launch("{\"patient\":\"RI:" CARD "\",\"items\":[\"K\"]}", link);
        assert_int_equal(a.status, 303);
    }
}

static const struct accounts *
given_accounts(void *ctx)
{
    return ctx;
}

static bool
never_hand_over(void *ctx, struct turn *t)
{
    (void)ctx;
    fail_msg("%s was answered outside its lane", t->path);
    return false;
}

static void
test_the_first_request_through_a_proxy_waits_in_its_lane(void **state)
{
    (void)state;
    struct live_token *hers = &tokens.at[LIVE_OPERATOR - LIVE_DOCTOR];
    json_auto_t *rows = json_pack("{s:{}}", hers->id);
    strcpy(hers->name, "IT1");
    site->options.ctx = &(struct accounts){.rows = rows};
    site->options.accounts = given_accounts;
    site->options.hand_over = never_hand_over;
    const char *const paths[] = {"/", "/state", "/tokens"};
    const enum live_lane lanes[] = {LANE_PAGES, LANE_PAGES, LANE_URGENT};
    for (size_t i = 0; i < sizeof paths / sizeof *paths; i++) {
        const struct live_request q = {.path = paths[i],
                                       .host = "",
                                       .cookie = "",
                                       .languages = "",
                                       .proxy_user = "IT1",
                                       .proxy_token = tokens_of[LIVE_PROXY],
                                       .now_s = now_s};
        struct live_answer plain = {0}, with_body = {0};
        site_answer(site, &q, &plain);
        site_admit(site, &q, &with_body);
        assert_int_equal(plain.moves_to, lanes[i]);
        assert_int_equal(with_body.moves_to, lanes[i]);
    }
}

int
main(void)
{
#define TEST(name) cmocka_unit_test_setup_teardown(name, begin, end)
    const struct CMUnitTest tests[] = {
        TEST(test_nothing_is_open_without_a_token),
        TEST(test_a_role_makes_its_own_calls_only),
        TEST(test_a_call_puts_the_question_of_its_command),
        TEST(test_an_answer_cannot_become_markup),
        TEST(test_a_path_becomes_neither_markup_nor_another_site),
        TEST(test_own_results_cannot_be_recognized),
        TEST(test_a_form_does_nothing_twice_nor_for_another_site),
        TEST(test_a_page_names_its_patient),
        TEST(test_all_examinations_that_fit_the_field_are_asked_for),
        TEST(test_a_result_is_doubted_from_the_page),
        TEST(test_a_row_of_a_list_opens_and_the_number_stays_here),
        TEST(test_the_language_is_the_visitors),
        TEST(test_a_sheet_for_the_chart_names_its_patient),
        TEST(test_a_session_ends_with_its_token_and_its_time),
        TEST(test_a_page_belongs_to_one_patient_for_good),
        TEST(test_a_page_belongs_to_the_first_browser_that_returns_its_cookie),
        TEST(test_the_first_cookie_tells_whether_a_page_is_in_a_foreign_frame),
        TEST(test_a_link_needs_its_secret_its_token_and_its_member),
        TEST(test_a_page_that_ended_keeps_what_was_typed),
        TEST(test_one_click_recognizes_and_the_rest_is_ordered),
        TEST(test_the_first_request_through_a_proxy_waits_in_its_lane),
        TEST(test_a_scanned_code_is_sent_once_for_the_visits_folder),
        TEST(test_a_link_loses_its_answer_only_to_the_limit_and_then_has_ended),
        TEST(test_a_page_keeps_one_cookie_for_as_long_as_it_lives),
        TEST(test_links_that_nobody_opened_make_room),
        TEST(test_the_doctors_pages_need_no_newer_browser),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
