/* Goal: an operator sees what needs a person and can act on it; an auditor sees it and cannot;
 * a doctor sees none of it.  What stands in a message or comes from a member cannot become
 * markup.  A command that fails is named on the page, and what it said before stands there.
 * Method: a site whose questions, RPCs and services are answered by this test. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

#include "tests/web/fixture.h"

/* What a command answers: the first whose words begin so. */
static struct answer {
    const char *words;
    int code;
    const char *out, *err;
} answers[8];

static const struct answer *
answer_to(const char *const *words)
{
    static const struct answer nothing = {"", 0, "", ""};
    const char *now = hear(words);
    const struct answer *a = answers;
    while (a->words != NULL && strncmp(now, a->words, strlen(a->words)) != 0) {
        a++;
    }
    return a->words == NULL ? &nothing : a;
}

static json_t *
objects_of(const char *lines)
{
    json_t *list = json_array();
    for (const char *at = lines; *at != '\0'; at += *at == '\n') {
        json_array_append_new(list, json_loadb(at, strcspn(at, "\n"), 0, NULL));
        at += strcspn(at, "\n");
    }
    return list;
}

/* A question is heard as the words of its command. */
static int
answer_it(void *ctx, const struct live_token *token, const struct ask *a,
          const json_t *question, bool text, struct site_reply *reply)
{
    (void)token;
    const char *action = json_string_value(json_object_get(question, "action"));
    const struct answer *of = answer_to((const char *const[]){a->name, action, NULL});
    (void)ctx, (void)text;
    reply->answers = objects_of(of->out);
    reply->why = strdup(of->err);
    return of->code;
}

/* ---- services: each is heard as its name and arguments ---- */

static const struct answer *served;

#define SERVE(...) (served = answer_to((const char *const[]){__VA_ARGS__, NULL}))->code

static struct cli *
work_begin(void *ctx, const struct live_token *token, enum site_form form)
{
    (void)token;
    static enum site_form context;
    (void)ctx;
    context = form;
    return (struct cli *)&context;
}

static struct site_reply
work_end(void *ctx, struct cli *cli, int code)
{
    (void)ctx;
    bool objects = *(enum site_form *)cli == SITE_OBJECTS;
    return (struct site_reply){code,
                               objects ? objects_of(served->out) : NULL,
                               strdup(served->out),
                               strlen(served->out),
                               strdup(served->err),
                               NULL,
                               false};
}

static int
rpc(struct cli *cli, const char *name, json_t *args)
{
    char text[400] = "";
    (void)cli;
    assert_true(json_dumpb(args, text, sizeof text - 1, JSON_COMPACT | JSON_SORT_KEYS) > 0);
    return SERVE(name, text);
}

#define PLAIN(name)                                                                            \
    static int name(struct cli *cli)                                                           \
    {                                                                                          \
        (void)cli;                                                                             \
        return SERVE(#name);                                                                   \
    }

static int
retry(struct cli *cli, struct remap_wish wish, struct import_changes *out)
{
    (void)cli, (void)wish;
    out->waiting.published = 3;
    return SERVE("retry");
}

static int
quarantined(struct cli *cli, size_t most)
{
    (void)cli;
    assert_int_equal(most, 200);
    return SERVE("quarantined");
}

static int
unmapped(struct cli *cli, bool only_newest)
{
    (void)cli;
    assert_true(only_newest);
    return SERVE("unmapped");
}
PLAIN(status)

static int
oversight(struct cli *cli, enum oversight_list list, const char *network, uint64_t first)
{
    char number[24];
    (void)cli, (void)network;
    snprintf(number, sizeof number, "%llu", (unsigned long long)first);
    return SERVE("oversight", list == OVERSIGHT_NOTICES ? "recalls" : "impact", number);
}

static int
map(struct cli *cli, const char *const c[], size_t count, bool is_unmapped,
    const json_t *const *seen)
{
    (void)cli, (void)seen;
    assert_true(is_unmapped);
    assert_int_equal(count, 1);
    return SERVE("map", c[0], c[1], c[2], c[3], c[4], c[5]);
}

static int
review(struct cli *cli, const struct review_query *q, json_t **shown)
{
    (void)cli, (void)q, (void)shown;
    return SERVE("review");
}

static int
exact(struct cli *cli, bool only_newest, bool dry_run)
{
    (void)cli;
    assert_true(only_newest);
    assert_false(dry_run);
    return SERVE("exact");
}

static int
drop(struct cli *cli, const char *const *ids, size_t count)
{
    (void)cli;
    assert_in_range(count, 1, 2);
    return SERVE("drop", ids[0], count == 2 ? ids[1] : NULL);
}

static int
ping(struct cli *cli, const char *network, const char *institution)
{
    (void)cli;
    return SERVE("ping", network, institution);
}

static int
verify(struct cli *cli, struct view file)
{
    char text[100];
    (void)cli;
    snprintf(text, sizeof text, "%.*s", (int)file.count, (const char *)file.bytes);
    return SERVE("verify", text);
}

static int
no_roots(struct cli *cli, const char *network)
{
    (void)cli, (void)network;
    return 0;
}

static int
refused_note(struct cli *cli, const char *network, const char *number)
{
    (void)cli, (void)network;
    return SERVE("note", number);
}

static int
no_changes(struct cli *cli)
{
    (void)cli;
    return 0;
}

static int
read_now(struct cli *cli, const char *name, const char *vanished)
{
    (void)cli;
    return SERVE("read", name, vanished);
}

static const struct services services = {.service_rpc = rpc,
                                         .source_read_now = read_now,
                                         .token_list_changes = no_changes,
                                         .import_apply_changes = retry,
                                         .import_list_unmapped = unmapped,
                                         .map_add = map,
                                         .map_exact = exact,
                                         .review_show = review,
                                         .quarantine_list = quarantined,
                                         .quarantine_drop = drop,
                                         .ping_member = ping,
                                         .status_report = status,
                                         .oversight_list = oversight,
                                         .verify_upload = verify,
                                         .verify_roots = no_roots,
                                         .charter_refused_note = refused_note};

static int
begin(void **state)
{
    (void)state;
    memset(answers, 0, sizeof answers);
    return site_begin((struct site_options){.network = "city",
                                            .ask = answer_it,
                                            .services = &services,
                                            .begin = work_begin,
                                            .end = work_end});
}

static void
test_the_first_page_says_what_to_do(void **state)
{
    (void)state;
    char cookie[100], proof[40];
    sign_in(LIVE_OPERATOR, cookie, proof);
    expect(ask("/", cookie, "", NULL), 200, "There is nothing to do", "<article");
    answers[0] = (struct answer){
        "todo|", 1,
        "{\"level\":\"now\",\"kind\":\"quarantine\",\"text\":\"<script>x</script> "
        "4.1\\u202e0\","
        "\"ends\":\"shell\",\"page\":\"/quarantine\","
        "\"since\":\"2026-12-24T08:05:00+08:00\",\"command\":\"huren \\\"><img onerror=x>\"}\n"
        "{\"level\":\"watch\",\"kind\":\"other\",\"text\":\"second\",\"since\":\"\","
        "\"command\":"
        "\"\"}\n",
        ""};
    expect(ask("/", cookie, "", NULL), 200, "since 2026-12-24 08:05", "<script>");
    expect(ask("/", cookie, "", NULL), 200, "href=\"/quarantine\"", "<img");
    expect(ask("/", cookie, "", NULL), 200, "second", "\xe2\x80\xae");
    answers[0] = (struct answer){"todo|", 2, "", "the daemon <hangs>\n"};
    expect(ask("/", cookie, "", NULL), 200, "the daemon &#60;hangs&#62;", "nothing to do");
}

static void
test_who_may_only_look_changes_nothing(void **state)
{
    (void)state;
    static const char *const forms[] = {"/quarantine", "/network"};
    char cookie[100], proof[40], form[200];
    answers[0] = (struct answer){"quarantined|", 0,
                                 "{\"id\":\"ab12\",\"file\":\"<b>a.hl7\",\"record\":1,"
                                 "\"total\":1,\"reason\":\"no \\\"OBR\\\"\"}\n",
                                 ""};
    sign_in(LIVE_AUDITOR, cookie, proof);
    expect(ask("/quarantine", cookie, "", NULL), 200, "Messages: 1", "type=checkbox");
    expect(ask("/quarantine", cookie, "", NULL), 200, NULL, "OBR");
    for (size_t i = 0; i < sizeof forms / sizeof *forms; i++) {
        snprintf(form, sizeof form, "proof=%s&do=retry", proof);
        expect(ask(forms[i], cookie, "", form), 404, NULL, NULL);
        assert_string_equal(said, "");
    }
    sign_in(LIVE_DOCTOR, cookie, proof);
    expect(ask("/quarantine", cookie, "", NULL), 404, NULL, "a.hl7");
    expect(ask("/state", cookie, "", NULL), 404, NULL, NULL);
    sign_in(LIVE_OPERATOR, cookie, proof);
    expect(ask("/quarantine", cookie, "", NULL), 200, "value=\"ab12\"", "<b>a");
    expect(ask("/quarantine", cookie, "", "do=retry"), 403, NULL, NULL);
    assert_string_equal(said, "");
}

static void
test_marked_messages_are_deleted_and_no_others(void **state)
{
    (void)state;
    char cookie[100], proof[40], form[200];
    sign_in(LIVE_OPERATOR, cookie, proof);
    snprintf(form, sizeof form, "proof=%s&id=ab12&id=--all&do=drop", proof);
    expect(ask("/quarantine", cookie, "", form), 200, NULL, NULL);
    assert_string_equal(said, "drop|ab12|--all|");
    snprintf(form, sizeof form, "proof=%s&do=drop", proof);
    expect(ask("/quarantine", cookie, "", form), 400, "Tick the messages", NULL);
    assert_string_equal(said, ""); /* without a name all of them would go */
    snprintf(form, sizeof form, "proof=%s&do=retry", proof);
    expect(ask("/quarantine", cookie, "", form), 200, "3 published", NULL);
}

static void
test_a_field_that_is_too_long_refuses_its_form(void **state)
{
    (void)state;
    char cookie[100], proof[40], form[8000];
    sign_in(LIVE_OPERATOR, cookie, proof);
    snprintf(form, sizeof form, "proof=%s&doubt=5a6b/40&note=%07000d", proof, 0);
    expect(ask("/doubts", cookie, "", form), 413, "too long", NULL);
    assert_string_equal(said, "");
}

/* What needs a person is done by buttons, and an auditor has none. */
static void
test_a_doubt_is_answered_and_a_physician_told_by_a_button(void **state)
{
    (void)state;
    char cookie[100], proof[40], form[200];
    answers[0] = (struct answer){
        "doubts|", 1,
        "{\"side\":\"received\",\"doubt\":\"5a6b/40\",\"name\":\"<b>h2\",\"item\":\"LAB.K\","
        "\"report\":\"R-7\",\"reason\":\"value\",\"note\":\"<i>x\",\"answer\":null}\n",
        ""};
    answers[1] = (struct answer){
        "recall|list|", 0,
        "{\"side\":\"heard\",\"origin\":\"yx/h1/"
        "pub\",\"leaf\":4,\"name\":\"h1\",\"uses\":[{\"person\":\"D7\",\"decided\":"
        "\"5a6b/7\",\"item\":\"LAB.K\",\"outcome\":\"recognized\"}]}\n"
        "{\"side\":\"more\",\"left_out\":7}\n",
        ""};
    sign_in(LIVE_AUDITOR, cookie, proof);
    expect(ask("/doubts", cookie, "", NULL), 200, "Potassium", "action=/doubts");
    expect(ask("/doubts", cookie, "", NULL), 200, NULL, "R-7");
    expect(ask("/recalls", cookie, "", NULL), 200, "Potassium", "action=/recalls");
    snprintf(form, sizeof form, "proof=%s&doubt=5a6b/40", proof);
    expect(ask("/doubts", cookie, "", form), 404, NULL, NULL);
    sign_in(LIVE_OPERATOR, cookie, proof);
    expect(ask("/doubts", cookie, "", NULL), 200, "value=\"5a6b/40\"", "<i>x");
    snprintf(form, sizeof form, "proof=%s&doubt=5a6b/40&note=--all", proof);
    expect(ask("/doubts", cookie, "", form), 303, NULL, NULL);
    assert_string_equal(
        said, "doubt|{\"doubt\":\"5a6b/40\",\"note\":\"--all\",\"reason\":\"confirmed\"}|");
    expect(ask("/recalls", cookie, "", NULL), 200, "name=notice", NULL);
    expect(ask("/recalls", cookie, "", NULL), 200, "7 more are not shown", NULL);
    snprintf(form, sizeof form, "proof=%s&notice={\"leaves\":[4],\"physician\":\"D7\"}", proof);
    expect(ask("/recalls", cookie, "", form), 409, "Nothing was recorded", NULL);
    answers[2] = (struct answer){"recall-told|", 0, "{\"recorded\":1}\n", ""};
    expect(ask("/recalls", cookie, "", form), 303, NULL, NULL);
    assert_non_null(strstr(said, "\"physician\":\"D7\""));
}

static void
test_the_state_is_told_in_words(void **state)
{
    (void)state;
    char cookie[100], proof[40];
    answers[0] = (struct answer){
        "status|", 0,
        "{\"networks\":[{\"network\":\"<b>yx\",\"signing\":{\"pub\":{\"state\":\"open\"}},"
        "\"members\":[{\"connected\":true},{},{\"left\":true}],\"charter\":{\"root\":"
        "{\"stale_after\":1814529189}}}],\"space\":{\"used_percent\":7}}\n",
        ""};
    sign_in(LIVE_OPERATOR, cookie, proof);
    expect(ask("/state", cookie, "", NULL), 200, "1 of 2 connected", "<b>yx");
    expect(ask("/state", cookie, "", NULL), 200, "valid until 2027-07-02", NULL);
    expect(ask("/state", cookie, "", NULL), 200, "7 % used", "not published");

    /* The strip and a distant reminder hide no task. */
    answers[1] =
        (struct answer){"todo|", 1,
                        "{\"level\":\"now\",\"kind\":\"used\",\"text\":\"Telephone\"}\n"
                        "{\"level\":\"watch\",\"kind\":\"reminder\",\"text\":\"Long\","
                        "\"brief\":\"<i>Short\"}\n",
                        ""};
    expect(ask("/todo", cookie, "", NULL), 200, "1 of 2 connected", "<b>yx");
    expect(ask("/todo", cookie, "", NULL), 200, "Now</p><div><p>Telephone", "<div><p>Long");
    expect(ask("/todo", cookie, "", NULL), 200, "Short</summary><p>Long", "<i>Short");
    expect(ask("/todo", cookie, "", NULL), 200, "href=\"/setup\"", "href=\"/erase\"");
    expect(ask("/todo", cookie, "", NULL), 200, "Menu</summary></details><nav", NULL);
}

static void
show_vanished(int since, int count)
{
    static char status[300];
    snprintf(status, sizeof status,
             "{\"networks\":[{\"fed\":true,\"sources\":[{\"name\":\"lis\",\"notices\":[{"
             "\"kind\":\"vanished\",\"since\":%d,\"count\":%d}]}]}]}\n",
             since, count);
    answers[0] = (struct answer){"status|", 0, status, ""};
}

static void
test_only_the_vanished_reports_that_were_shown_are_withdrawn(void **state)
{
    (void)state;
    char cookie[100], proof[40], form[200];
    sign_in(LIVE_OPERATOR, cookie, proof);
    show_vanished(1000, 30);
    expect(ask("/sources", cookie, "", NULL), 200, "name=revision_vanished value=\"[1000,30]\"",
           NULL);
    snprintf(form, sizeof form, "proof=%s&name=lis&do=withdraw&revision_vanished=[1000,30]",
             proof);
    expect(ask("/sources/act", cookie, "", form), 200, NULL, NULL);
    assert_string_equal(said, "status|read|lis|withdraw|");

    static const int later[][2] = {{1000, 300}, {2000, 30}}; /* more, or as many others */
    for (size_t i = 0; i < sizeof later / sizeof *later; i++) {
        show_vanished(later[i][0], later[i][1]);
        expect(ask("/sources/act", cookie, "", form), 409, "Nothing was changed", NULL);
        assert_string_equal(said, "status|");
    }
}

/* Only an upgrade from an old release raises this task, so no scenario has it. */
static void
test_repeated_requests_confirm_nothing_else(void **state)
{
    (void)state;
    char cookie[100], proof[40], form[200];
    sign_in(LIVE_OPERATOR, cookie, proof);
    snprintf(form, sizeof form, "proof=%s&task=[\"opt_out_networks\",\"\",\"\"]", proof);
    expect(ask("/todo/requests", cookie, "", form), 409, "Nothing was changed", NULL);
    assert_string_equal(said, "todo|");

    answers[0] = (struct answer){"todo|", 1,
                                 "{\"kind\":\"opt_out_networks\",\"ends\":\"page\",\"page\":\"/"
                                 "todo/requests\",\"text\":\"Again. Run huren erase.\"}\n",
                                 ""};
    expect(ask("/todo/requests", cookie, "", NULL), 200, "entered again</button>",
           "huren erase");
    expect(ask("/todo/requests", cookie, "", form), 303, NULL, NULL);
    assert_string_equal(said, "todo|optout-repeated|{}|");
}

static void
test_only_marked_codes_are_written(void **state)
{
    (void)state;
    char cookie[100], proof[40], form[600];
    answers[0] = (struct answer){
        "unmapped|", 0,
        "{\"sender\":\"LIS\",\"system\":\"L\",\"local_code\":\"\\\"><b>1\",\"name\":"
        "\"<i>K\",\"unit\":\"mmol/L\",\"specimen\":\"\",\"suggestion\":\"LAB.K\","
        "\"gained\":true,\"results\":12}\n",
        ""};
    sign_in(LIVE_AUDITOR, cookie, proof);
    expect(ask("/codes", cookie, "", NULL), 404, NULL, NULL);
    sign_in(LIVE_OPERATOR, cookie, proof);
    expect(ask("/codes", cookie, "", NULL), 200, "value=\"LAB.K\"", "<i>K");
    expect(ask("/codes", cookie, "", NULL), 200, "&#34;&#62;&#60;b&#62;1", "<b>1");
    snprintf(form, sizeof form,
             "proof=%s&sender0=LIS&system0=L&local_code0=1&item0=LAB.K&sender1=&local_code1=--"
             "x&item1="
             "LAB.NA&yes1=1&specimen1=urine",
             proof);
    expect(ask("/codes", cookie, "", form), 200, "released: 3", NULL);
    assert_string_equal(said, "map|||--x|LAB.NA||urine|retry|");
    /* Antibiotics have a tick of their own, which keeps them in the antibiogram. */
    snprintf(form, sizeof form,
             "proof=%s&antibiotics=1&local_code0=1&item0=LAB.K&local_code1=AMK&item1="
             "LAB.BACT.AST",
             proof);
    expect(ask("/codes", cookie, "", form), 200, "saved and in effect: 1", NULL);
    assert_string_equal(said, "map|||AMK|LAB.BACT.AST|||retry|");
    snprintf(form, sizeof form, "proof=%s&local_code0=1&item0=LAB.K&yes0=1", proof);
    answers[1] = (struct answer){"map|", 2, "", "no item <x>\n"};
    expect(ask("/codes", cookie, "", form), 200, "no item &#60;x&#62;", "released: 3");
    snprintf(form, sizeof form, "proof=%s&exact=1", proof);
    answers[1] = (struct answer){"exact|", 0, "2 of 3 <codes>\n", ""};
    expect(ask("/codes", cookie, "", form), 200, "2 of 3 &#60;codes", "saved");
    assert_string_equal(said, "exact|retry|");
}

static void
test_one_failing_source_empties_no_page(void **state)
{
    (void)state;
    char cookie[100], proof[40], form[600];
    answers[0] = (struct answer){"oversight|recalls|", 2, "", "the log <x>\n"};
    answers[1] = (struct answer){
        "charter|refused|", 0,
        "{\"kind\":\"members\",\"version\":3,\"reason\":\"<u>\",\"number\":7}\n", ""};
    answers[2] = (struct answer){"status|", 0,
                                 "{\"networks\":[{\"forks\":[{\"origin\":\"yx/<h2>/pub\","
                                 "\"proven\":true}]}]}\n",
                                 ""};
    answers[3] = (struct answer){"verify|", 1, "NOT VERIFIED\n", ""};
    answers[4] = (struct answer){"fork|", 0, "bytes", ""};
    answers[5] = (struct answer){
        "oversight|impact|", 0,
        "{\"exch\":\"yx/<h3>/exch\",\"entry\":17,\"issuer\":\"h1\",\"item\":\"<K>\"}\n"
        "{\"logs\":1,\"count\":401,\"missing\":[{}]}\n",
        ""};
    sign_in(LIVE_AUDITOR, cookie, proof);
    expect(ask("/oversight", cookie, "", NULL), 200, "the log &#60;x&#62;", "<u>");
    expect(ask("/oversight", cookie, "", NULL), 200, "name=number value=\"7\">", "<h2>/pub");
    expect(ask("/oversight", cookie, "", NULL), 200, "name=entry value=\"17\">", "<h3>");
    expect(ask("/oversight", cookie, "", NULL), 200, "Some logs are incomplete", "<K>");
    expect(ask("/oversight", cookie, "", NULL), 200, "/oversight/decisions/2", "Newer rows");
    expect(ask("/oversight/decisions/3", cookie, "", NULL), 200, "Page 3 of 3", "Older rows");
    assert_non_null(strstr(said, "oversight|impact|400"));
    expect(ask("/oversight/decisions/0", cookie, "", NULL), 404, NULL, NULL);
    answers[0] = (struct answer){
        "oversight|recalls|", 1,
        "{\"state\":\"overdue\",\"issuer\":\"h1\",\"institution\":\"<i>2\",\"exch\":\"x\","
        "\"entry\":5}\n{\"state\":\"counts\",\"logs\":2}\n",
        ""};
    expect(ask("/oversight", cookie, "", NULL), 200, "h1 told &#60;i&#62;2 of a correction",
           "<i>2");
    expect(ask("/oversight", cookie, "", NULL), 200, "Exchange logs checked: 2.", NULL);
    expect(ask("/oversight", cookie, "", NULL), 200, "name=entry value=\"5\">", "counts");
    snprintf(form, sizeof form,
             "--xyz\r\n; name=\"proof\"\r\n\r\n%s\r\n--xyz\r\n; name=\"file\"\r\n\r\nEVIDENCE"
             "\r\n--xyz--",
             proof);
    expect(ask("/verify", cookie, "", form), 200, "it proves nothing", NULL);
    assert_non_null(strstr(said, "verify|EVIDENCE|"));
    form[strlen("--xyz\r\n; name=\"proof\"\r\n\r\n")] = 'x'; /* a form of another site */
    expect(ask("/verify", cookie, "", form), 403, NULL, NULL);
    snprintf(form, sizeof form, "proof=%s&origin=--all", proof);
    struct live_answer a = ask("/fork.proof", cookie, "", form);
    assert_string_equal(a.type, "application/octet-stream");
    assert_string_equal(said, "fork|{\"origin\":\"--all\"}|");
    free(a.body);
    snprintf(form, sizeof form, "proof=%s&exch=yx/h3/exch&entry=17", proof);
    free(ask("/entry.proof", cookie, "", form).body);
    assert_string_equal(
        said,
        "log|{\"index\":17,\"log\":\"yx/h3/exch\",\"network\":\"yx\",\"what\":\"prove\"}|");
    snprintf(form, sizeof form, "proof=%s&number=7", proof);
    free(ask("/refused.note", cookie, "", form).body);
    assert_string_equal(said, "note|7|");
    sign_in(LIVE_OPERATOR, cookie, proof);
    expect(ask("/oversight", cookie, "", NULL), 404, NULL, NULL);
}

/* Every member has its row, connected or not, and one that breaks off leaves the page whole. */
static void
test_the_network_shows_all_members(void **state)
{
    (void)state;
    char cookie[100], proof[40], form[200];
    answers[0] = (struct answer){
        "status|", 0,
        "{\"networks\":[{\"network\":\"yx\",\"members\":["
        "{\"institution\":\"h2\",\"name\":\"<i>two\",\"connected\":true,\"entries\":7,"
        "\"missing\":3,\"clock_s\":-90,\"witness\":true,\"cosigned\":\"\"},"
        "{\"institution\":\"h3\",\"name\":\"three\",\"fails\":true,\"heard\":"
        "\"2026-12-20T08:05:00+08:00\",\"clock_s\":null},"
        "{\"institution\":\"h4\",\"name\":\"four\",\"left\":true}]}]}\n",
        ""};
    answers[1] = (struct answer){"ping|", 1,
                                 "{\"step\":\"name\",\"ok\":true,\"text\":\"fine\"}\n"
                                 "{\"step\":\"port\",\"ok\":false,\"text\":\"<u>closed\"}\n",
                                 ""};
    sign_in(LIVE_OPERATOR, cookie, proof);
    static const char *const has[] = {
        "connected",        "3 missing", "-90 s",  "cannot be reached",
        "2026-12-20 08:05", "has left",  "not yet"};
    for (size_t i = 0; i < sizeof has / sizeof *has; i++) {
        expect(ask("/network", cookie, "", NULL), 200, has[i], "<i>two");
    }
    snprintf(form, sizeof form, "proof=%s&network=yx&member=--all", proof);
    expect(ask("/network", cookie, "", form), 200, "Port: BROKEN</b> &#60;u&#62;closed", "<u>");
    assert_string_equal(said, "ping|yx|--all|");
}

/* Whoever used a value that changed since is named with the visit; who only saw it is counted.
 */
static void
test_a_correction_names_the_physician_who_used_the_old_value(void **state)
{
    (void)state;
    char cookie[100], proof[40];
    sign_in(LIVE_OPERATOR, cookie, proof);
    answers[0] = (struct answer){
        "recall|list|", 0,
        "{\"side\":\"heard\",\"institution\":\"h1\",\"name\":\"<b>中医院\",\"what\":"
        "\"corrected\","
        "\"heard_at\":\"2026-12-24T09:00:00+08:00\",\"uses\":[{\"item\":\"LAB.K\",\"at\":"
        "\"2026-12-22T14:07:00+08:00\",\"outcome\":\"recognized\",\"value\":\"4.7 "
        "mmol/L\",\"encounter\":"
        "\"M-7\",\"person\":\"D1\",\"patient\":\"RI:4205…0037\"},{\"item\":\"LAB.K\",\"at\":"
        "\"\","
        "\"outcome\":null,\"encounter\":\"M-8\"}]}\n",
        ""};
    expect(ask("/recalls", cookie, "", NULL), 200, "4.7 mmol/L", "<b>中医院");
    expect(ask("/recalls", cookie, "", NULL), 200, "M-7", "M-8");
    expect(ask("/recalls", cookie, "", NULL), 200, "have since changed: 1.", NULL);
}

static void
test_sources_are_counted_in_the_network_that_gets_results(void **state)
{
    (void)state;
    char cookie[100], proof[40];
    sign_in(LIVE_OPERATOR, cookie, proof);
    answers[0] = (struct answer){
        "status|", 0,
        "{\"networks\":[{\"network\":\"county\",\"sources\":[{\"name\":\"lis\",\"read\":3}]},"
        "{\"network\":\"city\",\"fed\":true,\"sources\":[{\"name\":\"lis\",\"read\":7}]}]}\n",
        ""};
    expect(ask("/sources", cookie, "", NULL), 200, "<b>7</b> reports read",
           "Records in quarantine");
    expect(ask("/sources", cookie, "", NULL), 200, "<b>7</b> reports read",
           "reports waiting in");
}

static void
test_sources_mention_records_that_wait_without_a_source(void **state)
{
    (void)state;
    char cookie[100], proof[40];
    sign_in(LIVE_OPERATOR, cookie, proof);
    answers[0] = (struct answer){"status|", 0, "{\"quarantine\":{\"records\":104}}\n", ""};
    expect(ask("/sources", cookie, "", NULL), 200, "Records in quarantine: 104.", NULL);
}

int
main(void)
{
#define TEST(name) cmocka_unit_test_setup_teardown(name, begin, end)
    const struct CMUnitTest tests[] = {
        TEST(test_a_correction_names_the_physician_who_used_the_old_value),
        TEST(test_the_first_page_says_what_to_do),
        TEST(test_who_may_only_look_changes_nothing),
        TEST(test_marked_messages_are_deleted_and_no_others),
        TEST(test_a_field_that_is_too_long_refuses_its_form),
        TEST(test_a_doubt_is_answered_and_a_physician_told_by_a_button),
        TEST(test_the_state_is_told_in_words),
        TEST(test_only_marked_codes_are_written),
        TEST(test_only_the_vanished_reports_that_were_shown_are_withdrawn),
        TEST(test_repeated_requests_confirm_nothing_else),
        TEST(test_one_failing_source_empties_no_page),
        TEST(test_the_network_shows_all_members),
        TEST(test_sources_are_counted_in_the_network_that_gets_results),
        TEST(test_sources_mention_records_that_wait_without_a_source),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
