/* Goal: a failure that any of the node's networks has signed counts until a later pass, and is
 * told unless the result's own verdict rests on it.
 * Method: each row has words about a result of h0, the rounds of the asking network "ours", and
 * those of "theirs".  It was examined on 11 January 2027, and is looked up four days later.
 * The expectations are model-labelled, and follow the manual's page on several networks. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "node/core/decision/input.h"
#include "node/exchange/lookup/failures.h"
#include "node/results/rules/facts.h"
#include "tests/lookup/studies.h"
#include "tests/rules/quality_text.h"

static struct world world;

static int
open_world(void **)
{
    world_open(&world, &(struct world_options){.pack = "hunan-2025"});
    return 0;
}

static int
close_world(void **)
{
    world_close(&world);
    return 0;
}

/* `listing` is empty, or a status with its first and last day, such as "exited/2027-01-01". */
static struct charter *
load_charter(const struct fixture_doc *quality, const char *listing)
{
    struct charter *charter;
    char reason[CHARTER_REASON_CHARS];
    const struct charter_document *others[] = {&world.documents[CHARTER_MEMBERS].doc,
                                               &quality->doc,
                                               &world.documents[CHARTER_POLICY].doc};
    OK(charter_load(&world.documents[CHARTER_ROOT].doc, others, 3, &charter, reason));

    Hr__Listing *period = charter_member(charter, "h0")->listings[0];
    char **fields[] = {&period->status, &period->from, &period->to}, ***field = fields;
    FOR_PARTS (part, listing, "/") {
        **field++ = part;
    }
    return charter;
}

static void
decide(struct lookup *lookup, const char *pack, const char *code, struct lookup_decision *out)
{
    const struct decision_case asked = {"h0", "h1", lookup->question.at_s,
                                        .policy = world.policy};
    struct world_report report;
    world_report(&report, "R1", WORLD_CARD);
    report.items[0].code = text_of(code);

    out->pack = policy_set_find(world.policy, pack, strlen(pack));
    out->input = decision_input(lookup->place.charter, &asked, "hunan-2025", &report.report,
                                report.items, &lookup->memory);
    OK(policy_input_decide(policy_set_pack(world.policy, out->pack),
                           policy_set_catalog(world.policy), out->input, &out->decision));
}

static const char *
text_or(const char *text, const char *otherwise)
{
    return text[0] == '\0' ? otherwise : text;
}

static void
see_failure(struct lookup *lookup, char *words)
{
    struct lookup_paper paper = {.words = phrase_take_text(words, "paper:")};
    struct lookup_leaf leaf = {.paper = paper.words[0] == '\0' ? NULL : &paper};
    strcpy(leaf.c.institution, text_or(phrase_take_text(words, "issuer:"), "h0"));
    lookup->leaves = &leaf;

    struct lookup_decision decision;
    struct lookup_result result = {.code = text_or(phrase_take_text(words, "code:"), "LAB.K"),
                                   .older = phrase_take(words, "older"),
                                   .examined_ms = (FIXTURE_NOW - 4 * INT64_C(86400)) * 1000};
    if (!phrase_take(words, "undecided")) {
        decide(lookup, text_or(phrase_take_text(words, "pack:"), "hunan-2025"),
               text_or(phrase_take_text(words, "listed-as:"), result.code), &decision);
        result.decisions = &decision;
        result.decision_count = 1;
    }

    Hr__Answer__Row row = HR__ANSWER__ROW__INIT;
    row.failed_on = phrase_take_text(words, "mark-ended:");
    assert_int_equal(words[strspn(words, " ")], '\0');

    static const char *const kinds[] = {"suspension", "round", "evaluation", "inspection"};
    const Hr__Answer__Failure *found = failures_find(lookup, &result, &row);
    if (found != NULL) {
        SEE("%s %s %s", found->network, text_or(found->organiser, kinds[found->of]),
            found->date);
    }
}

static void
failure(const char *given)
{
    char *words = phrase_copy(given), *our_rounds = strchr(words, '|');
    *our_rounds++ = '\0';
    char *their_rounds = strchr(our_rounds, '|');
    *their_rounds++ = '\0';

    struct fixture_doc quality[] = {quality_of(our_rounds), quality_of(their_rounds)};
    struct charter *ours = load_charter(&quality[0], phrase_take_text(words, "ours:"));
    struct charter *theirs = load_charter(&quality[1], phrase_take_text(words, "theirs:"));
    ((Hr__MemberRow *)(uintptr_t)charter_member(theirs, "h0"))->name = text_of("县医院");
    if (phrase_take(words, "their-pack-ended")) {
        ((Hr__PolicyRow *)(uintptr_t)charter_pack_at(theirs, 0))->in_force_to =
            text_of("2026-12-31");
    }

    struct lookup_network networks[] = {{"ours", ours}, {"theirs", theirs}};
    if (phrase_take(words, "theirs-first")) {
        networks[1] = networks[0];
        networks[0] = (struct lookup_network){"theirs", theirs};
    }

    struct lookup *lookup = xcalloc(1, sizeof *lookup);
    pb_arena_init(&lookup->memory, lookup->room, sizeof lookup->room,
                  LOOKUP_DECISIONS_BYTES_MAX);
    lookup->question.at_s = FIXTURE_NOW + phrase_take_number(words, "d-later", 0) * 86400;
    lookup->place =
        (struct lookup_place){.network = "ours",
                              .institution = phrase_take(words, "own") ? "h0" : "h1",
                              .charter = ours,
                              .networks = networks,
                              .network_count = phrase_take(words, "alone") ? 1 : 2,
                              .policy = world.policy};
    see_failure(lookup, words);

    pb_free(&lookup->memory);
    free(lookup);
    charter_free(ours);
    charter_free(theirs);
    fixture_doc_free(&quality[0]);
    fixture_doc_free(&quality[1]);
}

#define PASSED(day) "LAB.K provincial " day " yes;"
#define FAILED(day) "LAB.K provincial " day " no;"
#define COUNTY(day, passed) "local.LAB.K county " day " " passed ";"

static void
a_failed_round_counts_until_any_network_signs_a_later_pass(void **)
{
    static const struct phrase_row rows[] = {
        {"no round was held", "||", ""},
        {"both were passed", "|" PASSED("2026-09-01") "|" PASSED("2026-10-01"), ""},
        {"theirs failed later", "|" PASSED("2026-09-01") "|" FAILED("2026-10-01"),
         "theirs provincial 2026-10-01"},
        {"ours passed later", "|" PASSED("2026-11-01") "|" FAILED("2026-10-01"), ""},
        {"theirs passed later", "||" FAILED("2026-10-01") PASSED("2026-11-01"), ""},
        {"ours passed on that day", "|" PASSED("2026-10-01") "|" FAILED("2026-10-01"),
         "theirs provincial 2026-10-01"},
        {"that pass is read last",
         "theirs-first|" PASSED("2026-10-01") "|" FAILED("2026-10-01"),
         "theirs provincial 2026-10-01"},
        {"the failure lies in the future", "||" FAILED("2027-01-16"), ""},
        {"it is of another test", "||LAB.NA provincial 2026-10-01 no;", ""},
        {"the list has the test under that item",
         "listed-as:LAB.NA||LAB.NA provincial 2026-10-01 no;", "theirs provincial 2026-10-01"},
        {"it is of the modality", "code:DR.CHEST||DR provincial 2026-10-01 no;",
         "theirs provincial 2026-10-01"},
        {"the result has no known item", "code:NET.X undecided||" FAILED("2026-10-01"), ""},
        {"no rule has judged it", "undecided|" PASSED("2026-10-01") "|" FAILED("2026-10-01"),
         "theirs provincial 2026-10-01"},
    };
    assert_phrases(rows, failure);
}

static void
a_local_pass_ends_only_a_local_failure(void **)
{
    static const struct phrase_row rows[] = {
        {"a local failure", "|" PASSED("2026-09-01") "|" COUNTY("2027-01-13", "no"),
         "theirs county 2027-01-13"},
        {"a wider pass follows it", "|" PASSED("2026-11-01") "|" COUNTY("2026-10-01", "no"),
         ""},
        {"a local one does", "|" COUNTY("2026-11-01", "yes") "|" COUNTY("2026-10-01", "no"),
         ""},
        {"it stood at the examination",
         "|" COUNTY("2027-01-13", "yes") "|" COUNTY("2026-10-01", "no"),
         "theirs county 2026-10-01"},
        {"a local pass follows a wider failure",
         "undecided|" COUNTY("2026-11-01", "yes") "|" FAILED("2026-10-01"),
         "theirs provincial 2026-10-01"},
    };
    assert_phrases(rows, failure);
}

static void
a_failure_that_has_ended_counts_as_the_asking_networks_rules_say(void **)
{
    static const struct phrase_row rows[] = {
        {"the result was made before the pass",
         "|" PASSED("2027-01-13") "|" FAILED("2026-10-01"), "theirs provincial 2026-10-01"},
        {"their own pass ended it", "||" FAILED("2026-10-01") PASSED("2027-01-13"),
         "theirs provincial 2026-10-01"},
        {"no rule has judged it", "undecided|" PASSED("2027-01-13") "|" FAILED("2026-10-01"),
         ""},
        {"a local pass lies between",
         "|" PASSED("2027-01-13") COUNTY("2026-11-01", "yes") "|" FAILED("2026-10-01"),
         "theirs provincial 2026-10-01"},
        {"our rules reject it already",
         "|" FAILED("2026-11-01") PASSED("2027-01-13") "|" FAILED("2026-10-01"), ""},
        {"each organiser must pass it",
         "pack:chuanyu-2022|" PASSED("2026-11-01") "|LAB.K national 2026-10-01 no;",
         "theirs national 2026-10-01"},
        {"that organiser has passed it",
         "pack:chuanyu-2022|" PASSED("2026-11-01") "|" FAILED("2026-10-01"), ""},
        {"a later failure of ours has ended too",
         "|" FAILED("2027-01-12") PASSED("2027-01-13") "|" FAILED("2026-10-01"),
         "theirs provincial 2026-10-01"},
    };
    assert_phrases(rows, failure);
}

static void
an_evaluation_inspection_or_suspension_concerns_every_test(void **)
{
    static const struct phrase_row rows[] = {
        {"a failed evaluation", "||- - 2026H2 no;", "theirs evaluation 2026H2"},
        {"a later one was passed", "|- - 2027H1 yes;|- - 2026H2 no;", ""},
        {"its half-year has not begun", "||- - 2027H2 no;", ""},
        {"it has in July", "180d-later||- - 2027H2 no;", "theirs evaluation 2027H2"},
        {"this year's inspection", "||- inspection 2027 no;", "theirs inspection 2027"},
        {"last year's", "||- inspection 2026 no;", "theirs inspection 2026"},
        {"an earlier one", "||- inspection 2025 no;", ""},
        {"a suspension", "theirs:suspended/2027-01-13||", "theirs suspension 2027-01-13"},
        {"it has ended", "theirs:suspended/2027-01-10/2027-01-13||", ""},
        {"its pack has", "theirs:suspended/2027-01-13 their-pack-ended||", ""},
        {"the result was made during a rectification",
         "theirs:rectifying/2027-01-10/2027-01-13||", "theirs suspension 2027-01-10"},
        {"the hospital has left the list", "theirs:exited/2027-01-10||", ""},
        {"the gravest is told", "theirs:suspended/2027-01-13||" FAILED("2026-10-01"),
         "theirs suspension 2027-01-13"},
        {"it has joined it since", "theirs:listed/2027-01-13||", ""},
    };
    assert_phrases(rows, failure);
}

static void
a_failure_is_not_told_twice_nor_without_need(void **)
{
    static const struct phrase_row rows[] = {
        {"our verdict rests on it", "|" FAILED("2026-10-01") "|", ""},
        {"both have signed it", "|" FAILED("2026-10-01") "|" FAILED("2026-10-01"), ""},
        {"theirs is read first", "theirs-first|" FAILED("2026-10-01") "|" FAILED("2026-10-01"),
         ""},
        {"they have signed a later one", "|" FAILED("2026-10-01") "|" FAILED("2026-11-01"),
         "theirs provincial 2026-11-01"},
        {"our verdict ignores it", "|" COUNTY("2026-10-01", "no") "|",
         "ours county 2026-10-01"},
        {"it has ended the mark", "mark-ended:2026-10-01|" COUNTY("2026-10-01", "no") "|", ""},
        {"the node has one network", "alone|" COUNTY("2026-10-01", "no") "|", ""},
        {"the result is our own", "own||" FAILED("2026-10-01"), ""},
        {"another hospital has issued it", "issuer:h9||" FAILED("2026-10-01"), ""},
        {"it is only history", "older undecided||" FAILED("2026-10-01"), ""},
        {"an older one is judged", "older||" FAILED("2026-10-01"),
         "theirs provincial 2026-10-01"},
        {"its paper names the hospital", "issuer:paper paper:h0||" FAILED("2026-10-01"),
         "theirs provincial 2026-10-01"},
        {"it names no member", "paper:elsewhere||" FAILED("2026-10-01"), ""},
        {"only their list spells it so", "paper:县医院||" FAILED("2026-10-01"),
         "theirs provincial 2026-10-01"},
    };
    assert_phrases(rows, failure);
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_failed_round_counts_until_any_network_signs_a_later_pass),
        cmocka_unit_test(a_local_pass_ends_only_a_local_failure),
        cmocka_unit_test(a_failure_that_has_ended_counts_as_the_asking_networks_rules_say),
        cmocka_unit_test(an_evaluation_inspection_or_suspension_concerns_every_test),
        cmocka_unit_test(a_failure_is_not_told_twice_nor_without_need),
    };
    return cmocka_run_group_tests(tests, open_world, close_world);
}
