/* Goal: results in a log that the asker does not hold are found by its digest, with all that
 * became of them, and decided on like others; a holder learns of no patient whom it does not
 * have, and gives nothing of another one; no stranger's answer is believed.
 * Method: two stores; the asker's has nothing of the issuer's log but its digests. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "node/exchange/lookup/places.h"
#include "proto/wire.pb-c.h"
#include "tests/whole/world.h"

[[gnu::nonstring]] static const uint8_t number[PLACES_NUMBER_BYTES] = "0123456789abcdef";

struct asked {
    struct world w;
    struct places_cache cache;
    struct places *p;
    struct places_told told;
    uint8_t message[MESSAGE_BYTES_MAX];
    size_t count;
};

static int
setup(void **state)
{
    struct asked *a = calloc(1, sizeof *a);
    world_open(&a->w, NULL);
    *state = a;
    return 0;
}

static int
teardown(void **state)
{
    struct asked *a = *state;
    places_free(a->p);
    places_cache_free(&a->cache);
    places_told_free(&a->told);
    world_close(&a->w);
    free(a);
    return 0;
}

static void
publish(struct asked *a, const char *id, const char *value, const char *card)
{
    struct world_report r;
    world_report(&r, id, card);
    r.items[0].value = text_of(value);
    OK(world_publish(&a->w, 0, &r, 0));
}

/* Publish a digest of all that h0 has published since the last one, and give it to the asker.
 */
static void
publish_digest(struct asked *a, uint64_t from)
{
    struct digest_made made;
    struct store_txn *t = begin_read(a->w.issuer);
    OK(digest_make(t, a->w.houses[0].log, from, world_size(&a->w, 0), FIXTURE_NOW - 7200,
                   FIXTURE_NOW - 3600, &made));
    store_abort(t);
    const struct digest_item item = {
        .origin = text_view(a->w.houses[0].origin),
        .leaf = world_append(&a->w, 0, (struct view){made.entry, made.entry_count}),
        .entry = {made.entry, made.entry_count},
        .set = {made.set, made.set_count}};
    t = begin_write(a->w.asker);
    OK(digest_keep(t, FIXTURE_NETWORK, &item, FIXTURE_NOW));
    OK(store_commit(t));
    digest_made_free(&made);
    world_sign(&a->w, 0, 7);
}

static void
search(struct asked *a, const char *card)
{
    struct patient_keys keys[2];
    for (size_t i = 0; i < 2; i++) {
        OK(token_patient_keys(&a->w.epochs[i], "RI", card, &keys[i]));
    }
    places_free(a->p);
    struct store_txn *t = begin_read(a->w.asker);
    OK(places_search(t, FIXTURE_NETWORK, keys, 2, 2026 * 4, 2027 * 4, 0, &a->p));
    store_abort(t);
}

/* As the gossip machine judges it, without the witnesses. */
static bool
is_head(void *ctx, const char *origin, struct view note)
{
    const struct asked *a = ctx;
    struct note_signer signer;
    struct checkpoint_opened head;
    OK(note_signer_make(text_view(origin), NOTE_KEY_ED25519, a->w.houses[0].keys.log.secret_key,
                        &signer));
    return checkpoint_open(note, text_view(origin), &signer.key, 1, FIXTURE_NOW, &head) ==
           STATUS_OK;
}

/* Ask the holder; *contradicts as places_take. */
static enum status
ask(struct asked *a, bool *contradicts)
{
    OK(places_ask(a->p, &a->p->questions[0], number, a->message, sizeof a->message, &a->count));
    struct store_txn *t = begin_read(a->w.issuer);
    places_told_free(&a->told);
    OK(places_answer(t, FIXTURE_NETWORK, &a->cache, (struct view){a->message, a->count},
                     &a->told));
    store_abort(t);
    return places_take(a->p, &a->p->questions[0],
                       (struct view){a->told.message, a->told.message_count},
                       (struct view){a->told.raw, a->told.raw_count}, is_head, a, contradicts);
}

static void
look(struct asked *a, struct world_lookup *q, const char *card)
{
    world_question(&a->w, q, 3, card);
    q->place.found = a->p;
    places_sort(a->p);
    world_ask(a->w.asker, q);
}

static void
a_result_of_a_log_that_is_not_here_is_asked_for(void **state)
{
    struct asked *a = *state;
    struct world_lookup q;
    const struct lookup_leaf *wanted[4];
    bool contradicts;
    publish(a, "R1", "4.1", WORLD_CARD);
    publish(a, "R2", "5.1", WORLD_OTHER_CARD);
    publish_digest(a, 0);
    search(a, WORLD_CARD);
    assert_non_null(a->p);
    OK(ask(a, &contradicts));
    assert_false(contradicts);
    assert_false(places_open(&a->p->questions[0], true));
    assert_int_equal(a->p->found_count, 1);
    look(a, &q, WORLD_CARD);
    assert_string_equal(lookup_holder_next(q.l, NULL), "h0");
    assert_int_equal(lookup_wanted(q.l, "h0", wanted, 4), 1);
    assert_int_equal(wanted[0]->c.leaf, 0);
    struct store_txn *t = begin_read(a->w.issuer);
    struct view record;
    OK(store_record_get(t, a->w.houses[0].log, 0, &wanted[0]->c.sealed, &record));
    OK(lookup_record(q.l, "h0", a->w.houses[0].origin, 0, record, NULL));
    store_abort(t);
    world_decide(a->w.asker, &q);
    assert_int_equal(q.l->result_count, 1);
    assert_string_equal(q.l->results[0].item->value, "4.1");
    assert_int_equal(q.l->leaves[0].cosigned_by,
                     2); /* of two: h0 is no witness of its own log */
    assert_true(q.l->results[0].preselected);
    lookup_free(q.l);
}

static void
corrections_behind_the_digest_count(void **state)
{
    struct asked *a = *state;
    struct world_lookup q;
    bool contradicts;
    publish(a, "R1", "4.1", WORLD_CARD);
    publish_digest(a, 0);
    publish(a, "R1", "4.9", WORLD_CARD); /* no digest has it yet */
    world_sign(&a->w, 0, 7);
    search(a, WORLD_CARD);
    OK(ask(a, &contradicts));
    assert_int_equal(a->p->found_count, 2);
    look(a, &q, WORLD_CARD);
    assert_int_equal(q.l->leaf_count, 1);
    assert_int_equal(q.l->leaves[0].c.leaf, 2);
    assert_true(q.l->leaves[0].c.correct);
    lookup_free(q.l);
}

static void
nothing_is_given_of_another_patient(void **state)
{
    struct asked *a = *state;
    bool contradicts;
    publish(a, "R1", "4.1", WORLD_OTHER_CARD);
    publish_digest(a, 0);
    search(a, WORLD_CARD);
    assert_null(a->p);
    /* one false hit in a million: the asker has found a stranger's place */
    search(a, WORLD_OTHER_CARD);
    a->p->tokens[a->p->questions[0].sought[0].token].bytes[15] ^= 1;
    OK(ask(a, &contradicts));
    assert_int_equal(a->told.raw_count, 0);
    assert_int_equal(a->p->found_count, 0);
    assert_false(places_open(&a->p->questions[0], false));
    assert_true(places_open(&a->p->questions[0], true)); /* a witness may say otherwise */
}

static void
the_question_does_not_have_the_token(void **state)
{
    struct asked *a = *state;
    bool contradicts;
    publish(a, "R1", "4.1", WORLD_CARD);
    publish_digest(a, 0);
    search(a, WORLD_CARD);
    OK(ask(a, &contradicts));
    const struct token *token = &a->p->tokens[a->p->questions[0].sought[0].token];
    for (size_t i = 0; i + 5 <= a->count; i++) { /* nor the 36 bits that a digest shows */
        assert_memory_not_equal(a->message + i, token->bytes, 5);
    }
}

static void
what_is_here_already_is_not_asked_for(void **state)
{
    struct asked *a = *state;
    publish(a, "R1", "4.1", WORLD_CARD);
    publish_digest(a, 0);
    world_replicate(&a->w, 0, false);
    search(a, WORLD_CARD);
    assert_null(a->p);
}

static void
a_hospital_that_does_not_answer_is_silent(void **state)
{
    struct asked *a = *state;
    struct world_lookup q;
    publish(a, "R1", "4.1", WORLD_CARD);
    publish_digest(a, 0);
    search(a, WORLD_CARD);
    look(a, &q, WORLD_CARD);
    assert_int_equal(q.l->leaf_count, 1);
    assert_int_equal(q.l->leaves[0].state, LOOKUP_SILENT);
    assert_null(lookup_holder_next(q.l, NULL));
    world_decide(a->w.asker, &q);
    assert_int_equal(q.l->result_count, 1);
    assert_null(q.l->results[0].item);
    lookup_free(q.l);
}

/* Take the last answer again, changed. */
static enum status
take(struct asked *a, size_t raw_count)
{
    bool contradicts;
    return places_take(a->p, &a->p->questions[0],
                       (struct view){a->told.message, a->told.message_count},
                       (struct view){a->told.raw, raw_count}, is_head, a, &contradicts);
}

static void
no_altered_answer_is_believed(void **state)
{
    struct asked *a = *state;
    bool contradicts;
    publish(a, "R1", "4.1", WORLD_CARD);
    publish_digest(a, 0);
    search(a, WORLD_CARD);
    OK(ask(a, &contradicts));
    a->p->found_count = 0;
    a->p->questions[0].sought[0].state = PLACES_OPEN;
    size_t cosigned = 0; /* behind the signature of the log stand those of witnesses */
    for (size_t i = 0, lines = 0; lines < 5; i++) {
        lines += a->told.raw[i] == '\n';
        cosigned = i;
    }
    for (size_t i = 0; i < a->told.raw_count; i++) {
        a->told.raw[i] ^= 1;
        enum status st = take(a, a->told.raw_count);
        a->told.raw[i] ^= 1;
        if (st == STATUS_OK) {
            assert_true(a->p->found_count == 1 && i > cosigned);
            a->p->found_count = 0;
            a->p->questions[0].sought[0].state = PLACES_OPEN;
        }
        assert_int_equal(a->p->found_count, 0);
    }
    assert_int_equal(take(a, a->told.raw_count - 1), STATUS_MALFORMED);
    /* what an earlier release answers to a question that it does not know */
    a->told.message_count = 0;
    assert_int_equal(take(a, 0), STATUS_NOT_FOUND);
    assert_true(places_open(&a->p->questions[0], false));
}

static void
strange_questions_are_refused(void **state)
{
    struct asked *a = *state;
    bool contradicts;
    publish(a, "R1", "4.1", WORLD_CARD);
    publish_digest(a, 0);
    search(a, WORLD_CARD);
    for (uint32_t place = 0; place < 4; place++) { /* places and digests that there are not */
        a->p->hits.at[0].place = place == 0 ? 7 : UINT32_MAX - place;
        a->p->hits.at[0].leaf = place < 2 ? 1 : place == 2 ? 0 : UINT64_MAX;
        OK(ask(a, &contradicts));
        assert_int_equal(a->told.raw_count, 0);
        assert_true(places_open(&a->p->questions[0], false));
    }
    struct store_txn *t = begin_read(a->w.issuer);
    for (size_t cut = 1; cut < a->count; cut++) {
        places_told_free(&a->told);
        (void)!places_answer(t, FIXTURE_NETWORK, &a->cache, (struct view){a->message, cut},
                             &a->told);
        assert_int_equal(a->told.raw_count, 0);
    }
    store_abort(t);
}

int
main(void)
{
#define TEST(name) cmocka_unit_test_setup_teardown(name, setup, teardown)
    const struct CMUnitTest tests[] = {
        TEST(a_result_of_a_log_that_is_not_here_is_asked_for),
        TEST(corrections_behind_the_digest_count),
        TEST(nothing_is_given_of_another_patient),
        TEST(the_question_does_not_have_the_token),
        TEST(what_is_here_already_is_not_asked_for),
        TEST(a_hospital_that_does_not_answer_is_silent),
        TEST(no_altered_answer_is_believed),
        TEST(strange_questions_are_refused),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
