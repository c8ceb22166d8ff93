/* Goal: a look-up is repeated in exactly those other networks whose index has entries that
 * count, or cannot be read (other_indexes.h).  Method: the hospital h3 asks in the county's
 * network.  Its engine is made in memory, and its second network is that of world.h. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "node/core/engine/parts.h"
#include "node/exchange/lookup/daemon/lookup.h"
#include "node/exchange/lookup/places.h"
#include "node/exchange/lookup/stay.h"
#include "proto/memory.h"
#include "store/internal.h"
#include "tests/lookup/patients.h"

static struct world world;
static uint32_t last_version;

/* What the visit has done in the second network, such as "K 2ms repeated; NA 1ms D2". */
static const char *visit_there = "";

/* The linker sends each call of visit_read here. */
enum status read_visit(struct lookup_run *run,
                       struct store_txn *txn) __asm__("__wrap_visit_read");

enum status
read_visit(struct lookup_run *run, struct store_txn *)
{
    enum { OUTCOMES_MAX = 4 };
    struct visit_outcomes *visit = &run->lookup->visit;
    visit->at = xcalloc(OUTCOMES_MAX, sizeof *visit->at);
    FOR_PARTS (phrase, visit_there, ";") {
        Hr__Kept *kept = report_alloc(phrase_memory, sizeof *kept);
        hr__kept__init(kept);
        kept->person = text_of(phrase_take(phrase, "D2") ? "D2" : "");

        struct visit_outcome *outcome = &visit->at[visit->count++];
        outcome->kept = kept;
        outcome->at_ms = phrase_take_number(phrase, "ms", 1);
        outcome->is_accepted = !phrase_take(phrase, "repeated");
        outcome->asked = outcome->item = phrase_code(strtok(phrase, " "));
    }
    return STATUS_OK;
}

static int
open_world(void **state)
{
    (void)state;
    world_open(&world, NULL);
    return 0;
}

static int
close_world(void **state)
{
    (void)state;
    world_close(&world);
    return 0;
}

/* Return the world's charter with a policy that accepts only look-ups that state a basis. */
static struct charter *
strict_charter(struct fixture_doc *policy)
{
    Hr__NetworkSettings settings = HR__NETWORK_SETTINGS__INIT;
    Hr__PolicyRow row = HR__POLICY_ROW__INIT;
    settings.basis_required = true;
    row.settings = &settings;
    *policy =
        fixture_build(fixture_head(CHARTER_POLICY, 1), (ProtobufCMessage *[]){&row.base}, 1, 1);

    const struct charter_document *others[] = {&world.documents[CHARTER_MEMBERS].doc,
                                               &policy->doc};
    char reason[CHARTER_REASON_CHARS];
    struct charter *charter;
    OK(charter_load(&world.documents[CHARTER_ROOT].doc, others, 2, &charter, reason));
    return charter;
}

/* Give the store `asker` a digest of what a hospital has published from the leaf `from` on. */
static void
keep_digest(unsigned house, uint64_t from)
{
    struct digest_made made;
    struct store_txn *txn = begin_read(world.issuer);
    OK(digest_make(txn, world.houses[house].log, from, world_size(&world, house),
                   FIXTURE_NOW - 7200, FIXTURE_NOW - 3600, &made));
    store_abort(txn);

    const struct view entry = {made.entry, made.entry_count};
    const struct digest_item item = {.origin = text_view(world.houses[house].origin),
                                     .leaf = world_append(&world, house, entry),
                                     .entry = entry,
                                     .set = {made.set, made.set_count}};
    txn = begin_write(world.asker);
    OK(digest_keep(txn, FIXTURE_NETWORK, &item, FIXTURE_NOW));
    OK(store_commit(txn));
    digest_made_free(&made);
}

/* Both networks have the same keys and members, unless the phrase changes the second one. */
static struct engine *
make_engine(char *phrase, struct charter *charter)
{
    struct engine *engine = xcalloc(1, sizeof *engine);
    parts_allocate(engine, engine_parts);
    strcpy(engine->institution, world.houses[ASKING_HOUSE].institution);
    engine->store = phrase_take(phrase, "by-digest") ? world.asker : world.issuer;
    engine->policy = world.policy;
    engine->network_count = 2;
    for (struct network *n = engine->networks; n < engine->networks + 2; n++) {
        n->engine = engine;
        n->charter = charter;
        n->epochs[0] = world.epochs[0];
        n->epoch_count = 1;
        n->current_key = n->epochs;
    }

    struct network *second = &engine->networks[1];
    strcpy(engine->networks[0].name, "county");
    strcpy(second->name, FIXTURE_NETWORK);
    engine->networks[0].left = phrase_take(phrase, "first-left");
    second->left = phrase_take(phrase, "left");
    if (phrase_take(phrase, "keyless")) {
        second->current_key = NULL;
        second->epoch_count = 0;
    }

    struct store_txn *txn = begin_read(engine->store);
    const struct gossip_options options = {.network = second->name,
                                           .institution = engine->institution};
    OK(gossip_open(&options, 0, txn, &second->gossip));
    store_abort(txn);
    return engine;
}

static void
free_engine(struct engine *engine)
{
    engine->policy = NULL; /* The world owns it. */
    parts_close(engine);
    parts_free(engine);
    free(engine);
}

/* The patient may bring a paper of h0 with potassium and sodium.  With `known-paper`, h0 is a
 * member of the first network. */
static void
add_paper(struct lookup_run *run, char *question)
{
    static char words[32];
    const bool is_of_member = phrase_take(question, "known-paper");
    if (!is_of_member && !phrase_take(question, "paper")) {
        return;
    }
    const Hr__Report *report = phrase_report(phrase_copy("K=4.1 NA=140"));
    (void)snprintf(words, sizeof words, "h0\n%.10s\nR1", report->examined_at);
    run->papers[run->question.paper_count++] = (struct lookup_paper){
        .institution = is_of_member ? "h0" : "", .report = report, .words = words};
    run->question.papers = run->papers;
}

static void
see_blind_spots(const struct other_indexes *others)
{
    for (size_t k = 0; k < others->coverage_count; k++) {
        for (size_t i = 0; i < others->coverage[k].unseen_count; i++) {
            const Hr__Answer__Unseen *unseen = others->coverage[k].unseen[i];
            see_word(unseen->institution);
            SEE("%s", unseen->distant ? "-distant" : "");
        }
    }
    SEE("%s", others->has_heard_silent ? " heard" : "");
}

/* The phrase has the question, "|", and the patient's reports in the second network. */
static void
second_network(const char *given)
{
    char *question = phrase_copy(given), *reports = strchr(question, '|');
    *reports++ = '\0';
    struct fixture_doc policy = {0};
    struct charter *strict = phrase_take(question, "strict") ? strict_charter(&policy) : NULL;
    struct engine *engine = make_engine(question, strict != NULL ? strict : world.charter);

    const char *card = new_patient();
    const unsigned house = strstr(reports, "own") != NULL ? ASKING_HOUSE : 0;
    const uint64_t size = world_size(&world, house);
    publish_reports(&world, card, reports);
    if (engine->store == world.asker) {
        keep_digest(house, size);
    }
    if (phrase_take(question, "second-digest")) {
        const uint64_t later_size = world_size(&world, house);
        publish_reports(&world, card, phrase_copy("K=4.1 id:R2"));
        keep_digest(house, later_size);
    }

    Hr__Basis consent = HR__BASIS__INIT;
    consent.kind = BASIS_CONSENT;
    struct lookup_run *run = xcalloc(1, sizeof *run);
    run->network = engine->networks;
    run->stated = (struct stated){.encounter = "",
                                  .order = "",
                                  .person = "",
                                  .member = phrase_take(question, "clinic") ? "c1" : ""};
    run->question =
        (struct lookup_question){.type = "RI",
                                 .value = card,
                                 .items = run->items,
                                 .at_s = FIXTURE_NOW,
                                 .case_file = phrase_take(question, "case-file"),
                                 .basis = phrase_take(question, "consent") ? &consent : NULL};
    pb_box_init(&run->memory);
    const bool is_comparison = phrase_take(question, "comparison");
    json_auto_t *args = json_pack("{s:b,s:b}", "all_networks",
                                  is_comparison || phrase_take(question, "compared"),
                                  "for_comparison", is_comparison);
    if (phrase_take(question, "h0-is-back")) {
        json_object_set_new(args, "known_silent", json_pack("{s:[s]}", FIXTURE_NETWORK, "h0"));
        json_object_set_new(args, "known_at", json_integer(engine_now_ms() / 1000 - 60));
        struct store_txn *txn = begin_read(engine->store);
        OK(blind_spots_find(&engine->networks[1], txn, FIXTURE_NOW, &(struct blind_spots){0}));
        store_abort(txn);
        blind_spots_note_answer(&engine->networks[1], "h0");
    }
    run->args = args;
    const int third_network_ms = phrase_take_number(question, "ms-in-third-network", 0);
    add_paper(run, question);
    FOR_PARTS (name, question, " ") {
        assert_true(isupper((unsigned char)name[0]));
        run->items[run->question.item_count++] = phrase_code(name);
    }

    run->others.repeated_ms[0] = third_network_ms;
    other_indexes_read(run);
    const struct other_indexes *others = &run->others;
    assert_true(others->count <= 1 && others->with_entries_count <= others->count);
    assert_int_equal(others->version != 0, others->with_entries_count);
    last_version = others->version;
    see_word(others->count == 0 ? "unlisted" : others->version == 0 ? "skipped" : "asked");
    if (run->papers[0].fate_elsewhere == HR__ANSWER__ACCEPTANCE__FATE__withdrawn) {
        see_word("paper-withdrawn");
    }
    see_blind_spots(others);
    if (others->repeated_ms[0] != 0) {
        SEE(" repeated at %d", (int)others->repeated_ms[0]);
    }

    /* The rules of failures read each network of which the node is a member. */
    const struct network *second = &engine->networks[1];
    assert_int_equal(others->charter_count,
                     second->left || second->current_key == NULL ? 1 : 2);

    pb_close(&run->memory);
    free(run);
    free_engine(engine);
    charter_free(strict);
    fixture_doc_free(&policy);
}

static void
our_own_entries_count_only_if_they_bear_on_the_question(void **state)
{
    (void)state;
    static const struct phrase_row rows[] = {
        {"no entries", "K |", "skipped"},
        {"another hospital has any test", "K | NA=140", "asked"},
        {"we have another test", "K | NA=140 own", "skipped"},
        {"ours is beside another hospital's", "K | NA=140; NA=141 own", "asked"},
        {"we have the test", "K | K=4.1 own; NA=140 own", "asked"},
        {"we have the second test", "CL K | K=4.1 own", "asked"},
        {"we have it by a blood gas", "K | BG.K=4.1 own", "asked"},
        {"we have an alternative assay", "TNI | TNT=0.01 own", "asked"},
        {"we have a wider test", "CRP.HS | CRP=2 own", "asked"},
        {"we have a critical value", "K | NA=112 flagged own", "asked"},
        {"we have an unmapped test", "K | 自建酶=20 own", "asked"},
        {"we have a restricted report", "K | NA=140 restricted own", "asked"},
        {"a case file takes any report", "case-file | NA=140 own", "asked"},
    };
    assert_phrases(rows, second_network);
}

static void
a_network_that_would_refuse_is_not_asked_for_our_own_entries(void **state)
{
    (void)state;
    static const struct phrase_row rows[] = {
        {"ours, without a basis", "strict K | K=4.1 own", "skipped"},
        {"ours, with a basis", "strict consent K | K=4.1 own", "asked"},
        {"another hospital's, without a basis", "strict K | K=4.1", "asked"},
    };
    assert_phrases(rows, second_network);
}

static void
another_hospitals_digest_counts_as_an_entry(void **state)
{
    (void)state;
    static const struct phrase_row rows[] = {
        {"another hospital's", "by-digest K | NA=140", "asked"},
        {"our own", "by-digest K | NA=140 own", "skipped"},
    };
    assert_phrases(rows, second_network);

    /* A further digest with the patient makes a page look again. */
    phrase_begin();
    second_network("by-digest K | NA=140");
    const uint32_t with_one = last_version;
    second_network("by-digest second-digest K | NA=140");
    assert_int_not_equal(last_version, with_one);
    assert_true(phrase_end("two look-ups", "asked asked"));
}

static void
only_a_network_of_which_the_asker_is_a_member_is_read(void **state)
{
    (void)state;
    static const struct phrase_row rows[] = {
        {"it is not approved yet", "keyless K | K=4.1", "unlisted"},
        {"it has left", "left K | K=4.1", "unlisted"},
        {"its hosted clinic is no member there", "clinic K | K=4.1", "unlisted"},
    };
    assert_phrases(rows, second_network);
}

static void
a_paper_is_compared_with_the_other_index(void **state)
{
    (void)state;
    static const struct phrase_row rows[] = {
        {"its report stands", "paper K NA | K=4.1", "asked"},
        {"its first test is withdrawn", "paper K NA | K=4.1 taken-back",
         "asked paper-withdrawn"},
        {"its second test is withdrawn", "paper K NA | NA=140 taken-back",
         "asked paper-withdrawn"},
        {"another test is withdrawn", "paper K NA | CL=100 taken-back", "asked"},
        {"the first network knows its hospital", "known-paper K NA | K=4.1 taken-back",
         "asked paper-withdrawn"},
    };
    assert_phrases(rows, second_network);
}

static void
blind_spots_are_noted_only_for_a_client_that_compares_the_networks(void **)
{
    static const struct phrase_row rows[] = {
        {"no hospital was ever heard there", "compared K |", "skipped h0 h1 h2"},
        {"one has answered since it was silent", "compared h0-is-back K |",
         "skipped h0 h1 h2 heard"},
        {"this is the comparison itself", "comparison K |", "skipped"},
        {"we have left the asking network", "first-left K |", "skipped"},
        {"the comparison will judge a paper", "compared paper K NA | K=4.1 taken-back",
         "asked h0 h1 h2"},
        {"it would be refused", "strict compared paper K NA | K=4.1 taken-back",
         "asked paper-withdrawn h0 h1 h2"},
    };
    assert_phrases(rows, second_network);
}

static void
a_hospital_whose_digest_has_the_patient_is_not_distant(void **)
{
    ((Hr__MemberRow *)(uintptr_t)charter_member(world.charter, "h3"))->territory =
        text_of("420102");
    static const struct phrase_row rows[] = {
        {"all are in another city", "by-digest compared K | NA=140",
         "asked h0 h1-distant h2-distant"},
    };
    assert_phrases(rows, second_network);
}

static size_t
unseen_from(const char *given, Hr__Answer__Unseen **list)
{
    size_t count = 0;
    FOR_PARTS (phrase, given + strspn(given, " "), ";") {
        Hr__Answer__Unseen *unseen = list[count++] =
            report_alloc(phrase_memory, sizeof *unseen);
        hr__answer__unseen__init(unseen);
        unseen->distant = phrase_take(phrase, "distant");
        unseen->incomplete_since = phrase_take(phrase, "gap");
        unseen->reports = phrase_take(phrase, "unmapped");
        unseen->source_unreadable = phrase_take(phrase, "unreadable");
        unseen->institution = strtok(phrase, " ");
    }
    return count;
}

/* The phrase has the hospitals that the answer names, "|", and those of the second network.
 * Observe the answer's, and "lost" if a source of the clinic c1 or its host h0 is unreadable.
 */
static void
told(const char *given)
{
    char *ours = phrase_copy(given), *theirs = strchr(ours, '|');
    *theirs++ = '\0';
    struct engine *engine = make_engine(phrase_copy(""), world.charter);
    struct lookup *lookup = xcalloc(1, sizeof *lookup);
    pb_arena_init(&lookup->memory, lookup->room, sizeof lookup->room,
                  LOOKUP_DECISIONS_BYTES_MAX);
    lookup->of_relative = phrase_take(ours, "relative");

    Hr__Answer__Unseen *named[4], *elsewhere[4];
    Hr__Answer__Lookup answer = HR__ANSWER__LOOKUP__INIT;
    answer.unseen = named;
    answer.n_unseen = unseen_from(ours, named);
    struct lookup_run *run = xcalloc(1, sizeof *run);
    run->lookup = lookup;
    run->others.coverage[run->others.coverage_count++] =
        (struct other_coverage){&engine->networks[1], .unseen = elsewhere,
                                .unseen_count = unseen_from(theirs, elsewhere)};

    other_indexes_tell(run, &answer);
    for (size_t i = 0; i < answer.n_unseen; i++) {
        see_word(answer.unseen[i]->institution);
    }
    if (other_indexes_lost_source(&run->others,
                                  &(struct candidate){.institution = "c1", .node = "h0"})) {
        see_word("lost");
    }

    free(run);
    pb_free(&lookup->memory);
    free(lookup);
    free_engine(engine);
}

static void
a_hospital_is_named_again_only_if_the_other_network_knows_worse(void **)
{
    static const struct phrase_row rows[] = {
        {"another hospital", "h0 | h1", "h0 h1"},
        {"the same one", "h0 | h0", "h0"},
        {"it is distant only here", "h0 distant | h0", "h0 h0"},
        {"it is distant in both", "h0 distant | h0 distant", "h0"},
        {"it announces a gap there", "h0 | h0 gap", "h0 h0"},
        {"it does in both", "h0 gap | h0 gap", "h0"},
        {"here it only has unmapped reports", "h0 unmapped | h0", "h0 h0"},
        {"the look-up is of a relative", "h0 relative | h1", "h0"},
        {"the issuer cannot read a source", "| c1 unreadable", "c1 lost"},
        {"its host cannot", "| h0 unreadable", "h0 lost"},
        {"another hospital cannot", "| h1 unreadable", "h1"},
    };
    assert_phrases(rows, told);
}

static void
repeats(const char *given)
{
    char *question = phrase_copy(given), *visit = strchr(question, '>');
    *visit++ = '\0';
    visit_there = visit;
    second_network(question);
    visit_there = "";
}

static void
a_repeat_there_counts_if_it_is_her_last_word_on_the_test(void **)
{
    static const struct phrase_row rows[] = {
        {"she has repeated it", "case-file K | > K 2ms repeated", "skipped repeated at 2"},
        {"she had accepted it before", "case-file K | > K 2ms repeated; K 1ms",
         "skipped repeated at 2"},
        {"she has accepted it since", "case-file K | > K 2ms repeated; K 3ms; K 1ms",
         "skipped"},
        {"a colleague has repeated it", "case-file K | > K 2ms repeated D2", "skipped"},
        {"she has repeated another test", "case-file K | > NA 2ms repeated", "skipped"},
        {"a third network has a later repeat",
         "case-file 5ms-in-third-network K | > K 2ms repeated", "skipped repeated at 5"},
    };
    assert_phrases(rows, repeats);
}

/* The search passes over a damaged head of an empty log, and ends without an error. */
static void
a_damaged_index_is_not_taken_for_an_empty_one(void **state)
{
    (void)state;
    uint8_t name[5] = {[4] = STORE_NOTE_HEAD}, damaged[32] = {0};
    put_be32(name, world.houses[1].log);
    MDB_val key = {sizeof name, name}, value = {sizeof damaged, damaged};
    struct store_txn *txn = begin_write(world.issuer);
    assert_int_equal(mdb_put(txn->mdb, txn->s->dbi[DB_NOTES], &key, &value, 0), 0);
    OK(store_commit(txn));

    static const struct phrase_row rows[] = {{"no entries are seen", "K |", "asked"}};
    assert_phrases(rows, second_network);
}

#define TEST(f) cmocka_unit_test_setup_teardown(f, open_world, close_world)

int
main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(our_own_entries_count_only_if_they_bear_on_the_question),
        TEST(a_network_that_would_refuse_is_not_asked_for_our_own_entries),
        TEST(another_hospitals_digest_counts_as_an_entry),
        TEST(only_a_network_of_which_the_asker_is_a_member_is_read),
        TEST(a_paper_is_compared_with_the_other_index),
        TEST(blind_spots_are_noted_only_for_a_client_that_compares_the_networks),
        TEST(a_hospital_whose_digest_has_the_patient_is_not_distant),
        TEST(a_hospital_is_named_again_only_if_the_other_network_knows_worse),
        TEST(a_repeat_there_counts_if_it_is_her_last_word_on_the_test),
        TEST(a_damaged_index_is_not_taken_for_an_empty_one),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
