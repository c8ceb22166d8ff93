/* Goal: records are asked of who holds them, and none is believed that is not what its entry
 * says. Method: the asker's replica has the entries of several hospitals and is given records,
 * or other bytes, by hand. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "node/exchange/lookup/released.h"
#include "proto/log.pb-c.h"
#include "store/spaces.h"
#include "tests/lookup/asked.h"

/* ---- holders ---- */

static void
records_are_asked_of_their_issuers_alone_and_by_leaf(void **state)
{
    struct asked *s = *state;
    const struct lookup_leaf *leaves[8];
    publish(s, 0, "R1", "4.1");
    publish(s, 1, "R1", "4.2");
    publish(s, 1, "R2", "4.3");
    (void)world_item(&s->r, "LAB.NA", "1");
    s->r.items[0].code = text_of("LAB.CL");
    publish(s, 2, "R3", "100"); /* cannot hold potassium */
    for (unsigned i = 0; i < 3; i++) {
        world_replicate(&s->w, i, false);
    }
    world_ask(s->w.asker, &s->a);
    struct lookup *l = s->a.l;
    assert_string_equal(lookup_holder_next(l, NULL), "h0");
    assert_string_equal(lookup_holder_next(l, "h0"), "h1");
    assert_null(lookup_holder_next(l, "h1"));
    assert_int_equal(lookup_wanted(l, "h1", leaves, 8), 2);
    assert_int_equal(leaves[0]->c.leaf, 1); /* the newest first */
    assert_int_equal(lookup_wanted(l, "h1", leaves, 1), 1);
    assert_false(lookup_complete(l));
    lookup_silent(l, "h0");
    lookup_without(l, "h1", s->w.houses[1].origin, 1, LOOKUP_MISSING);
    lookup_without(l, "h0", s->w.houses[1].origin, 0, LOOKUP_MISSING); /* not h0's to say */
    assert_string_equal(lookup_holder_next(l, NULL), "h1");
    lookup_silent(l, "h1");
    assert_true(lookup_complete(l));
    world_decide(s->w.asker, &s->a);
    assert_string_equal(shown(l), "issuer silent, issuer silent, not given by the issuer");
}

static void
without_an_item_the_index_is_listed_and_nobody_is_asked(void **state)
{
    struct asked *s = *state;
    for (unsigned i = 0; i < LOOKUP_UNOPENED_MAX + 1; i++) {
        char id[16];
        snprintf(id, sizeof id, "R%u", i);
        publish(s, 0, id, "4.1");
    }
    (void)world_item(&s->r, "LAB.NA", "140");
    (void)world_item(&s->r, "", "a code that is not mapped");
    s->r.report.examined_at = text_of("2027-01-12T08:00:00+08:00");
    publish(s, 1, "R2", "4.2");
    publish(s, 3, "R3", "own"); /* is no result of others */
    for (unsigned i = 0; i < 4; i++) {
        world_replicate(&s->w, i, true); /* with the records: they stay closed all the same */
    }
    s->a.question.item_count = 0;
    world_ask(s->w.asker, &s->a);
    struct lookup *l = s->a.l;
    assert_null(lookup_holder_next(l, NULL));
    world_decide(s->w.asker, &s->a);
    assert_int_equal(l->result_count, LOOKUP_UNOPENED_MAX + 2);
    for (size_t i = 0; i < l->leaf_count; i++) {
        assert_null(l->leaves[i].report);
    }
    json_t *o = result_json(l, &l->results[0]); /* the newest first */
    assert_string_equal(json_string_value(json_object_get(o, "issuer")), "h1");
    assert_string_equal(json_string_value(json_object_get(o, "examined_at")), "2027-01-12");
    assert_string_equal(json_string_value(json_object_get(o, "status")), "not opened");
    assert_true(json_is_null(json_object_get(o, "value")));
    json_t *items = json_pack("[s,s]", "LAB.K", "LAB.NA");
    assert_true(json_equal(json_object_get(o, "items"), items));
    assert_true(json_is_true(json_object_get(o, "more")));
    json_decref(items);
    json_decref(o);
}

static void
what_was_replaced_a_moment_ago_is_shown_as_such(void **state)
{
    struct asked *s = *state;
    publish(s, 1, "R1", "4.2");
    publish(s, 1, "R2", "4.3");
    world_replicate(&s->w, 1, false);
    world_ask(s->w.asker, &s->a);
    struct lookup *l = s->a.l;
    const char *origin = s->w.houses[1].origin;
    lookup_doubted(l, "h0", origin, 0, 2); /* not h0's to say */
    assert_int_equal(l->leaves[0].doubted, 0);
    lookup_replaced(l, "h0", origin, 0, false); /* likewise */
    lookup_replaced(l, "h1", origin, 0, true);
    lookup_replaced(l, "h1", origin, 1, false);
    lookup_without(l, "h1", origin, 1, LOOKUP_MISSING); /* the answer lists it here, too */
    assert_true(lookup_complete(l));
    world_decide(s->w.asker, &s->a);
    assert_string_equal(shown(l), "corrected, the new version is not here yet, withdrawn");
}

/* Give what the issuer's store has, changed by `change`, to the look-up. */
static enum status
give(struct asked *s, unsigned house, uint64_t leaf, const struct hash *sealed,
     const uint8_t *key, bool damage)
{
    struct view record;
    struct store_txn *t = begin_read(s->w.issuer);
    OK(store_record_get(t, s->w.houses[house].log, leaf, sealed, &record));
    uint8_t *copy = malloc(record.count);
    memcpy(copy, record.bytes, record.count);
    copy[record.count / 2] ^= damage;
    enum status st =
        lookup_record(s->a.l, s->w.houses[house].institution, s->w.houses[house].origin, leaf,
                      (struct view){copy, record.count}, key);
    free(copy);
    store_abort(t);
    return st;
}

static void
another_record_than_the_one_published_is_refused(void **state)
{
    struct asked *s = *state;
    publish(s, 0, "R1", "4.1");
    publish(s, 0, "R2", "4.2");
    world_replicate(&s->w, 0, false);
    world_ask(s->w.asker, &s->a);
    struct hash sealed = s->a.l->leaves[0].c.sealed;
    struct hash other = s->a.l->leaves[1].c.sealed;
    assert_int_equal(lookup_record(s->a.l, "h1", s->w.houses[0].origin, 0,
                                   (struct view){other.bytes, 1}, NULL),
                     STATUS_NOT_FOUND);
    assert_int_equal(give(s, 0, 0, &sealed, NULL, true), STATUS_BAD_PROOF);
    assert_int_equal(give(s, 0, 0, &sealed, NULL, false), STATUS_NOT_FOUND); /* no second try */
    OK(give(s, 0, 1, &other, NULL, false));
    assert_int_equal(give(s, 0, 1, &other, NULL, false), STATUS_NOT_FOUND); /* nobody asked */
    assert_int_equal(
        lookup_record(s->a.l, "h0", s->w.houses[0].origin, 1, (struct view){NULL, 0}, NULL),
        STATUS_NOT_FOUND);
    assert_true(lookup_complete(s->a.l));
    world_decide(s->w.asker, &s->a);
    assert_string_equal(shown(s->a.l), "4.2, unreadable"); /* which may be newer */
    assert_int_equal(s->a.l->findings, 1);
}

/* An issuer that answers now has no correction that is not here.  One that answered by letter,
 * months ago, may have. */
static void
only_what_its_issuer_gives_now_is_not_old(void **state)
{
    struct asked *s = *state;
    int64_t heard_s[WORLD_HOUSES + 1] = {0};
    s->a.place.heard_s = heard_s;
    publish(s, 0, "R1", "4.1");
    world_replicate(&s->w, 0, false);
    world_ask(s->w.asker, &s->a);
    struct hash sealed = s->a.l->leaves[0].c.sealed;
    OK(give(s, 0, 0, &sealed, NULL, false));
    world_decide(s->w.asker, &s->a);
    assert_string_equal(shown(s->a.l), "+4.1");
    lookup_free(s->a.l);
    world_replicate(&s->w, 0, true);
    world_ask(s->w.asker, &s->a);
    s->a.l->leaves[0].given = true; /* as lookup/daemon/waiting.c says of an answer by letter */
    world_decide(s->w.asker, &s->a);
    assert_string_equal(shown(s->a.l), "4.1");
}

/* A letter brought the record and said that some hospital doubts it. */
static void
what_became_of_a_doubt_is_asked_and_the_record_is_shown_meanwhile(void **state)
{
    enum { SILENT, WITHOUT, SOUND, DOUBTED, ANSWERS };
    struct asked *s = *state;
    const char *origin = s->w.houses[0].origin;
    publish(s, 0, "R1", "4.1");
    world_replicate(&s->w, 0, true);
    for (int answer = 0; answer < ANSWERS; answer++) {
        lookup_free(s->a.l);
        world_ask(s->w.asker, &s->a);
        struct lookup *l = s->a.l;
        struct hash sealed = l->leaves[0].c.sealed;
        assert_null(lookup_holder_next(l, NULL));
        l->leaves[0].doubted_then = 2;
        assert_string_equal(lookup_holder_next(l, NULL), "h0");
        if (answer == DOUBTED) {
            lookup_doubted(l, "h0", origin, 0, 1);
        }
        if (answer >= SOUND) {
            OK(give(s, 0, 0, &sealed, NULL, false));
        } else if (answer == WITHOUT) {
            lookup_without(l, "h0", origin, 0, LOOKUP_MISSING);
        }
        lookup_silent(l, "h0");
        assert_null(lookup_holder_next(l, NULL));
        world_decide(s->w.asker, &s->a);
        assert_string_equal(shown(l), answer == SOUND ? "+4.1" : "4.1");
        assert_int_equal(l->leaves[0].doubted, answer == SOUND ? 0 : answer == DOUBTED ? 1 : 2);
    }
}

static void
records_that_came_by_replication_need_no_question(void **state)
{
    struct asked *s = *state;
    publish(s, 0, "R1", "4.1");
    world_replicate(&s->w, 0, true);
    world_ask(s->w.asker, &s->a);
    assert_true(lookup_complete(s->a.l));
    world_decide(s->w.asker, &s->a);
    assert_string_equal(shown(s->a.l), "+4.1");
}

/* h0 told the asker that these leaves of its log are released to it until then. */
static void
hear_release(struct asked *s, const uint64_t *leaves, size_t count, int64_t until_s)
{
    static struct released r;
    static uint8_t bytes[MESSAGE_BYTES_MAX];
    size_t n;
    memset(&r, 0, sizeof r);
    strcpy(r.origin, s->w.houses[0].origin);
    for (size_t i = 0; i < count; i++) {
        released_add(&r, leaves[i], until_s);
    }
    OK(released_pack(&r, bytes, sizeof bytes, &n));
    struct store_txn *t = begin_write(s->w.asker);
    OK(store_kv_put(t, SPACE_RELEASED, text_view(FIXTURE_NETWORK), text_view("h0"),
                    (struct view){bytes, n}));
    OK(store_commit(t));
}

/* Who publishes a held report under a card number would else learn of each look-up. */
static void
a_held_report_is_asked_for_when_its_issuer_released_it(void **state)
{
    struct asked *s = *state;
    (void)world_item(&s->r, "LAB.HIVAB", "negative");
    publish(s, 0, "R1", "4.1");
    publish(s, 0, "R2", "4.1");
    publish(s, 0, "R1", "4.3"); /* leaf 2 corrects leaf 0 */
    world_replicate(&s->w, 0, true);
    world_ask(s->w.asker, &s->a);
    assert_null(lookup_holder_next(s->a.l, NULL));
    world_decide(s->w.asker, &s->a);
    assert_string_equal(shown(s->a.l), "held by the issuer, held by the issuer");
    const struct {
        uint64_t leaf;
        int64_t until_s;
        uint64_t asked; /* UINT64_MAX: none */
    } rows[] = {{1, s->a.question.at_s + 1, 1},
                {0, s->a.question.at_s + 1, 2}, /* a release goes with corrections */
                {1, s->a.question.at_s, UINT64_MAX},
                {7, s->a.question.at_s + 1, UINT64_MAX}};
    for (size_t i = 0; i < sizeof rows / sizeof *rows; i++) {
        const struct lookup_leaf *wanted[4];
        /* A host and its clinic have one grant each. */
        hear_release(s, (uint64_t[]){rows[i].leaf, rows[i].leaf}, 2, rows[i].until_s);
        lookup_free(s->a.l);
        world_ask(s->w.asker, &s->a);
        size_t count = lookup_wanted(s->a.l, "h0", wanted, 4);
        assert_int_equal(count, rows[i].asked != UINT64_MAX);
        assert_true(count == 0 || wanted[0]->c.leaf == rows[i].asked);
    }
}

static void
a_held_report_opens_only_with_the_key_that_its_issuer_gives(void **state)
{
    struct asked *s = *state;
    uint8_t k[KEY_BYTES], wrong[KEY_BYTES] = {1};

    (void)world_item(&s->r, "LAB.HIVAB", "negative");
    for (unsigned i = 0; i < 4; i++) {
        char id[8];
        snprintf(id, sizeof id, "R%u", i);
        publish(s, 0, id, "4.1");
    }
    world_replicate(&s->w, 0, true);
    hear_release(s, (const uint64_t[]){3, 1, 0, 2}, 4, INT64_MAX);
    world_ask(s->w.asker, &s->a);
    assert_int_equal(s->a.l->leaf_count, 4); /* it may hold anything */
    assert_string_equal(lookup_holder_next(s->a.l, NULL), "h0");
    struct hash sealed[4];
    for (size_t i = 0; i < 4; i++) {
        sealed[i] = s->a.l->leaves[i].c.sealed;
    }
    struct store_txn *t = begin_read(s->w.issuer);
    OK(held_k(t, s->w.houses[0].ledger_key, s->w.houses[0].log, 0, k));
    store_abort(t);
    OK(give(s, 0, 0, &sealed[0], k, false));
    OK(give(s, 0, 1, &sealed[1], wrong, false));
    OK(give(s, 0, 2, &sealed[2], NULL, false));
    lookup_without(s->a.l, "h0", s->w.houses[0].origin, 3, LOOKUP_MISSING);
    assert_true(lookup_complete(s->a.l));
    world_decide(s->w.asker, &s->a);
    /* The closed reports follow the open one, and nothing says that they came on its day. */
    assert_string_equal(shown(s->a.l),
                        "4.1, unreadable, held by the issuer, held by the issuer");
    /* the issuer itself opens its own */
    lookup_free(s->a.l);
    s->a.place.institution = "h0";
    s->a.place.ledger_key = s->w.houses[0].ledger_key;
    world_ask(s->w.issuer, &s->a);
    assert_true(lookup_complete(s->a.l));
    world_decide(s->w.issuer, &s->a);
    assert_int_equal(s->a.l->result_count, 4);
    assert_non_null(s->a.l->results[3].item);
}

static void
our_own_record_that_is_gone_is_missing_and_nobody_is_silent(void **state)
{
    struct asked *s = *state;
    publish(s, 3, "R1", "4.1");
    world_replicate(&s->w, 3, false); /* as after a loss: entries back, records not */
    world_ask(s->w.asker, &s->a);
    assert_true(lookup_complete(s->a.l));
    world_decide(s->w.asker, &s->a);
    assert_string_equal(shown(s->a.l), "not given by the issuer");
}

/* ---- records that are not what their entry says ---- */

/* Publish as `house` a record that was sealed as the context says. */
static void
publish_as(struct asked *s, unsigned house, const struct publish_context *c,
           const Hr__Report *report, const char *origin)
{
    struct publication p;
    struct publish_step step = {.plan = {.what = PUBLISH_NEW, .report = report},
                                .identifier = report->patient->identifiers[0]};
    struct publish_context context = *c;
    struct hash sealed;
    context.origin = origin;
    OK(publish_make(&context, &step, NULL, &p));
    uint64_t leaf = world_append(&s->w, house, (struct view){p.entry, p.entry_count});
    struct store_txn *t = begin_write(s->w.issuer);
    record_sealed((struct view){p.record, p.record_count}, &sealed);
    OK(store_record_put(t, s->w.houses[house].log, leaf, &sealed,
                        (struct view){p.record, p.record_count}));
    OK(store_commit(t));
    publication_free(&p);
}

static uint32_t
lying_number(void *ctx, const char *code)
{
    (void)code;
    return world_number(ctx, "LAB.K"); /* whatever it is, the brief says potassium */
}

static void
a_record_that_does_not_say_what_its_entry_says_is_unreadable(void **state)
{
    struct asked *s = *state;
    struct world_house *h = &s->w.houses[0];
    struct publish_context c = h->publish;
    struct world_report other;
    /* 1. the report names another institution */
    s->r.report.institution = text_of("h1");
    publish_as(s, 0, &c, &s->r.report, h->origin);
    s->r.report.institution = text_of("h0");
    /* 2. sealed for another network */
    c.network = "other.cn";
    publish_as(s, 0, &c, &s->r.report, h->origin);
    c = h->publish;
    /* 3. sealed as another institution's */
    c.institution = "h1";
    publish_as(s, 0, &c, &s->r.report, h->origin);
    c = h->publish;
    /* 4. the brief names an item that the report omits */
    c.number = lying_number;
    world_report(&other, "R4", WORLD_CARD);
    other.report.institution = text_of("h0");
    other.items[0].code = text_of("LAB.NA");
    publish_as(s, 0, &c, &other.report, h->origin);
    struct lookup *l = decide(s);
    assert_string_equal(shown(l), "unreadable, unreadable, unreadable, unreadable");
    assert_int_equal(l->findings, 4);
    assert_int_equal(best_of(l), HR_NO_RULE);
    for (size_t i = 0; i < 4; i++) {
        assert_null(l->leaves[i].report);
    }
}

/* h0 publishes a result in the name of h1.  Returns the period in which it is the host. */
static Hr__Host *
publish_hosted(struct asked *s)
{
    static Hr__Host period, *hosts[] = {&period};
    Hr__MemberRow *row = (Hr__MemberRow *)(uintptr_t)charter_member(s->a.place.charter, "h1");
    struct publish_context c = s->w.houses[0].publish;
    hr__host__init(&period);
    period.institution = text_of("h0");
    row->hosts = hosts;
    row->n_hosts = 1;
    strcpy(c.member, "h1");
    s->r.report.institution = text_of("h1");
    publish_as(s, 0, &c, &s->r.report, s->w.houses[0].origin);
    return &period;
}

static void
a_result_counts_only_if_its_node_was_the_host_on_that_day(void **state)
{
    struct asked *s = *state;
    char day[CHARTER_DATE_CHARS], next[CHARTER_DATE_CHARS];
    Hr__Host *period = publish_hosted(s);
    assert_int_equal(decide(s)->leaves[0].state, LOOKUP_OPENED);
    assert_string_equal(s->a.l->results[0].decisions[0].input->issuer->code, "h1");
    charter_date(s->a.l->leaves[0].c.brief.day * INT64_C(86400), day);
    charter_date((s->a.l->leaves[0].c.brief.day + 1) * INT64_C(86400), next);
    period->from = period->to = day;
    assert_int_equal(decide(s)->result_count, 1);
    period->from = period->to = next;
    assert_int_equal(decide(s)->result_count, 0);
    assert_int_equal(s->a.l->findings, 1);
    assert_false(lookup_node_may_issue(s->a.place.charter, "h0", &s->r.report));
    period->from = day;
    period->institution = text_of("h2");
    assert_int_equal(decide(s)->result_count, 0);
}

static void
a_siblings_record_in_the_store_must_be_asked_for(void **state)
{
    struct asked *s = *state;
    publish_hosted(s);
    s->a.place.node = s->a.place.institution = "h0";
    assert_int_equal(decide(s)->leaves[0].state, LOOKUP_SILENT);
    s->a.place.institution = "h1";
    assert_int_equal(decide(s)->leaves[0].state, LOOKUP_OPENED);
}

/* The entry stands under this patient's token, the record names somebody else. */
static void
a_record_of_another_patient_is_unreadable(void **state)
{
    struct asked *s = *state;
    struct patient_keys keys;
    struct token token;
    struct hash sealed;
    uint8_t plain[2048], record[4096], token_bytes[TOKEN_BYTES], entry[256];
    size_t count, entry_count;
    world_report(&s->r, "R1", WORLD_OTHER_CARD);
    s->r.report.institution = text_of("h0");
    OK(token_patient_keys(&s->w.epochs[0], "RI", WORLD_CARD, &keys));
    token_make(&keys, 2027 * 4, &token);
    memcpy(token_bytes, token.bytes, TOKEN_BYTES);
    size_t packed = hr__report__pack(&s->r.report, plain);
    OK(record_seal((struct view){plain, packed}, keys.record_key, FIXTURE_NETWORK, "h0", record,
                   sizeof record, &count));
    record_sealed((struct view){record, count}, &sealed);
    Hr__PubEntry e = HR__PUB_ENTRY__INIT;
    Hr__Publish p = HR__PUBLISH__INIT;
    uint8_t sealed_brief[BRIEF_BYTES];
    struct brief brief;
    const uint32_t number = world_number(s->w.policy, "LAB.K");
    p.token = (ProtobufCBinaryData){TOKEN_BYTES, token_bytes};
    p.epoch = 1;
    p.sealed = (ProtobufCBinaryData){HASH_BYTES, sealed.bytes};
    e.what_case = HR__PUB_ENTRY__WHAT_PUBLISH;
    e.publish = &p;
    OK(pb_pack(&e.base, entry, sizeof entry, &entry_count));
    OK(brief_make(20000, BRIEF_FINAL, &number, 1, &brief));
    OK(brief_seal(&brief, keys.brief_key, s->w.houses[0].origin,
                  (struct view){entry, entry_count}, sealed_brief));
    p.brief = (ProtobufCBinaryData){BRIEF_BYTES, sealed_brief};
    OK(pb_pack(&e.base, entry, sizeof entry, &entry_count));
    uint64_t leaf = world_append(&s->w, 0, (struct view){entry, entry_count});
    struct store_txn *t = begin_write(s->w.issuer);
    OK(store_record_put(t, s->w.houses[0].log, leaf, &sealed, (struct view){record, count}));
    OK(store_commit(t));
    assert_string_equal(shown(decide(s)), "unreadable");
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(records_are_asked_of_their_issuers_alone_and_by_leaf),
        TEST(without_an_item_the_index_is_listed_and_nobody_is_asked),
        TEST(another_record_than_the_one_published_is_refused),
        TEST(only_what_its_issuer_gives_now_is_not_old),
        TEST(what_became_of_a_doubt_is_asked_and_the_record_is_shown_meanwhile),
        TEST(records_that_came_by_replication_need_no_question),
        TEST(a_held_report_is_asked_for_when_its_issuer_released_it),
        TEST(a_held_report_opens_only_with_the_key_that_its_issuer_gives),
        TEST(our_own_record_that_is_gone_is_missing_and_nobody_is_silent),
        TEST(what_was_replaced_a_moment_ago_is_shown_as_such),
        TEST(a_record_that_does_not_say_what_its_entry_says_is_unreadable),
        TEST(a_result_counts_only_if_its_node_was_the_host_on_that_day),
        TEST(a_siblings_record_in_the_store_must_be_asked_for),
        TEST(a_record_of_another_patient_is_unreadable),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
