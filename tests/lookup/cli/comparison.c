/* Goal: a look-up is repeated in the other networks unless its caller chose one, and their
 * answers are judged as their own pages would judge them (comparison.h).  Method: the daemon is
 * a function of this test.  Each network's answer is a real look-up of a patient of its own. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "node/core/net/control.h"
#include "node/core/tokens/token.h"
#include "node/exchange/lookup/cli/comparison.h"
#include "node/exchange/lookup/cli/typed_answer.h"
#include "node/exchange/order/known.h"
#include "proto/json/json_set.h"
#include "tests/lookup/patients.h"
#include "tests/whole/answer.h"

static struct world world;
static struct cli cli;

static int
open_world(void **state)
{
    (void)state;
    world_open(&world, NULL);
    cli = (struct cli){.home = world.asker_dir.path, .out = stdout, .err = stderr};
    return 0;
}

static int
close_world(void **state)
{
    (void)state;
    world_close(&world);
    return 0;
}

/* ---- the daemon ---- */

static struct {
    const char *blob; /* the name under which it sends `answer`; NULL: it refuses */
    struct view answer;
    json_t *args; /* of the last call, or NULL */
} owner;

enum status
control_call(const char *path, const struct call *call, struct call_sink *sink)
{
    (void)path;
    assert_string_equal(call->command, "lookup");
    assert_int_equal(call->blob_count, 0);
    json_decref(owner.args);
    owner.args = json_deep_copy(call->args);

    if (owner.blob != NULL) {
        sink->blob(sink->ctx, owner.blob, owner.answer);
    }
    sink->done(sink->ctx, owner.blob != NULL ? CLI_YES : CLI_TROUBLE);
    return STATUS_OK;
}

/* These two share a file with control_call, and so must be replaced with it. */
enum status
control_dial(const char *path, int *fd)
{
    (void)path;
    *fd = -1;
    return STATUS_UNAVAILABLE;
}

bool
control_answers(const char *path)
{
    (void)path;
    return false;
}

/* Return a network's answer to an order of potassium.  It names the city's network as having
 * entries, and asks for a comparison, unless the phrase says otherwise. */
static struct view
make_answer(char *phrase, const char *network)
{
    const bool is_alone = phrase_take(phrase, "one-network");
    const bool has_entries = !phrase_take(phrase, "no-entries") && !is_alone;
    const bool compares = !phrase_take(phrase, "chosen");
    const char *card = new_patient();
    publish_reports(&world, card, phrase);

    struct world_lookup asked;
    world_question(&world, &asked, ASKING_HOUSE, card);
    asked.question.history = HISTORY_DATED;
    world_ask(world.issuer, &asked);
    world_decide(world.issuer, &asked);

    Hr__Answer__Lookup answer;
    Hr__Answer__Scope scope = HR__ANSWER__SCOPE__INIT;
    struct lookup_told told;
    assert_true(result_tell(asked.l, &answer, &told));
    scope.network = text_of(network);
    answer.scope = &scope;
    answer.compares = compares;
    answer.other_networks = answer.networks_with_entries = (char *[]){text_of("city")};
    answer.n_other_networks = !is_alone;
    answer.n_networks_with_entries = has_entries;

    uint8_t *bytes = report_alloc(phrase_memory, hr__answer__lookup__get_packed_size(&answer));
    const struct view packed = {bytes, hr__answer__lookup__pack(&answer, bytes)};
    lookup_free(asked.l);
    return packed;
}

/* ---- the comparison ---- */

static struct order_answer *
compare(struct view first, const json_t *question, json_t *sent)
{
    struct order_answer *answer = order_answer_new();
    struct caller *caller = caller_open(&cli);
    OK(typed_answer_read(&cli, first, answer));
    comparison_add(&cli, caller, question, sent, answer);
    caller_close(caller);
    return answer;
}

static void
forget_call(void)
{
    json_decref(owner.args);
    owner.args = NULL;
}

static void
wish(const char *given)
{
    json_auto_t *question = json_loads(given, 0, NULL);
    assert_non_null(question);
    see_word(comparison_is_wanted(question) ? "compares" : "alone");
}

static void
naming_a_network_hides_no_other(void **state)
{
    (void)state;
    static const struct phrase_row rows[] = {
        {"a call", "{}", "compares"},
        {"a call that names one", "{\"network\": \"county\"}", "compares"},
        {"a look-up of all reports", "{\"all\": true}", "alone"},
        {"a page asks for all", "{\"all\": true, \"all_networks\": true}", "compares"},
        {"a page asks for one", "{\"all_networks\": false}", "alone"},
    };
    assert_phrases(rows, wish);
}

/* The county's reports stand before ">".  Observe whether the city is asked, and which network
 * prompts for potassium. */
static void
calls(const char *given)
{
    char *county = phrase_copy(given), *city = strchr(county, '>');
    *city++ = '\0';
    owner.blob = "answer";
    owner.answer = make_answer(city, "city");
    json_auto_t *question =
        json_pack("{s:[s],s:b}", "items", "LAB.K", "can_switch", !phrase_take(county, "named"));
    json_auto_t *sent = json_copy(question);
    struct order_answer *answer = compare(make_answer(county, "county"), question, sent);

    assert_int_equal(answer->others != NULL, owner.args != NULL);
    see_word(owner.args != NULL ? "asked" : "skipped");
    if (json_object_size(json_object_get(sent, "prompts")) > 0) {
        see_word(json_text(json_object_get(sent, "prompts"), "LAB.K"));
    }
    order_answer_release(answer);
    forget_call();
}

#define NORMAL "K=4.1 ref:3.5-5.3"

static void
the_first_network_with_a_result_prompts_for_it(void **state)
{
    (void)state;
    static const struct phrase_row rows[] = {
        {"both have one", NORMAL " > " NORMAL, "asked county"},
        {"only the second has one", "> " NORMAL, "asked city"},
        {"the order counts only in the first", "named > " NORMAL, "asked"},
        {"the second has no entries", "no-entries " NORMAL " >", "skipped county"},
        {"the caller chose the first", "chosen " NORMAL " > " NORMAL, "skipped"},
        {"there is no second", "one-network " NORMAL " >", "skipped"},
    };
    assert_phrases(rows, calls);
}

static void
the_basis_goes_along_but_nothing_that_the_patient_brought(void **state)
{
    (void)state;
    phrase_begin();
    owner.blob = NULL;
    json_auto_t *sent =
        json_pack("{s:s,s:s,s:s,s:s,s:b,s:i}", "network", "county", "basis", "consent",
                  "report", "R1", "paper", "K=4.1", "evidence", 1, "unless_entries", 7);
    order_answer_release(compare(make_answer(phrase_copy(""), "county"), sent, sent));

    assert_string_equal(json_text(owner.args, "network"), "city");
    assert_string_equal(json_text(owner.args, "basis"), "consent");
    assert_true(json_flag(owner.args, "for_comparison"));
    FOR_PARTS (name, "report paper evidence unless_entries", " ") {
        assert_non_null(json_object_get(sent, name));
        assert_null(json_object_get(owner.args, name));
    }
    forget_call();
    assert_true(phrase_end("", ""));
}

/* Return what the physician knows after she has confirmed the city's page. */
static json_t *
noted_in_city(const json_t *items)
{
    struct order_answer *answer = order_answer_new();
    OK(typed_answer_read(&cli, owner.answer, answer));
    json_auto_t *lines = typed_answer_lines(&cli, answer, items);
    struct order_model order;
    OK(order_model_make(answer, &(struct order_state){.lines = lines}, &order));

    json_t *noted = known_after_page(&order);
    order_model_free(&order);
    order_answer_release(answer);
    return noted;
}

/* Potassium is ordered alone, or in a `panel`.  With `supplemented`, the look-up asks for it
 * once more behind that panel. */
static json_t *
take_question(char *phrase)
{
    const char *line = phrase_take(phrase, "panel") ? "电解质" : "LAB.K";
    json_t *question = json_pack("{s:[s],s:b}", "items", line, "whole_lines",
                                 phrase_take(phrase, "whole-lines"));
    json_t *items = json_object_get(question, "items");
    if (phrase_take(phrase, "supplemented")) {
        json_object_set_new(question, "lines", json_copy(items));
        json_array_append_new(items, json_string("LAB.K"));
    }
    if (phrase_take(phrase, "noted")) {
        json_object_set_new(question, "noted", noted_in_city(items));
    }
    return question;
}

static void
judgement(const char *given)
{
    char *county = phrase_copy(given), *city = strchr(county, '>');
    *city++ = '\0';
    const bool is_shared = phrase_take(county, "the-same");
    owner.blob = phrase_take(city, "misnamed") ? "evidence" : "answer";
    owner.blob = phrase_take(city, "refuses") ? NULL : owner.blob;
    owner.answer = make_answer(city, "city");
    json_auto_t *question = take_question(county), *sent = json_copy(question);
    struct order_answer *answer =
        compare(is_shared ? owner.answer : make_answer(county, "county"), question, sent);

    const struct other_answer *other = answer->others;
    assert_non_null(other);
    see_word(other->interrupts ? "window" : "quiet");
    SEE("%s%s", other->failed ? " failed" : "", other->has_danger ? " danger" : "");
    if (other->critical != NULL) {
        see_word(other->critical->row->report->items[0]->value);
    }
    order_answer_release(answer);
    forget_call();
}

#define HIGH "K=5.9 ref:3.5-5.3"
#define CRITICAL "K=6.9 ref:3.5-5.3 40d"

static void
a_danger_counts_unless_we_have_it_or_its_recheck(void **state)
{
    (void)state;
    static const struct phrase_row rows[] = {
        {"a normal value", "> " NORMAL, "window"},
        {"an abnormal value", "> " HIGH " 2d", "window danger"},
        {"an older critical value", "> " CRITICAL, "window danger 6.9"},
        {"we have it too", "the-same > " CRITICAL, "window"},
        {"we have its recheck", NORMAL " > " CRITICAL, "window"},
        {"ours is older", NORMAL " 50d > " CRITICAL, "window danger 6.9"},
        {"she has noted it", "noted > " CRITICAL, "window 6.9"},
    };
    assert_phrases(rows, judgement);
}

static void
the_other_answer_opens_a_window_as_its_own_page_would(void **state)
{
    (void)state;
    static const struct phrase_row rows[] = {
        {"it has nothing", ">", "quiet"},
        {"it has a part of a panel", "panel > " NORMAL, "window"},
        {"that panel cannot be split", "panel whole-lines > " NORMAL, "quiet"},
        {"a supplement is no line", "panel whole-lines supplemented > " NORMAL, "quiet"},
        {"it refuses", "> refuses", "window failed"},
        {"it sends something else", "> misnamed", "window failed"},
    };
    assert_phrases(rows, judgement);
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(naming_a_network_hides_no_other),
        cmocka_unit_test(the_first_network_with_a_result_prompts_for_it),
        cmocka_unit_test(the_basis_goes_along_but_nothing_that_the_patient_brought),
        cmocka_unit_test(a_danger_counts_unless_we_have_it_or_its_recheck),
        cmocka_unit_test(the_other_answer_opens_a_window_as_its_own_page_would),
    };
    return cmocka_run_group_tests(tests, open_world, close_world);
}
