/* Goal: nobody chooses which entries a hospital has to open, and whatever it shows instead of
 * the truth is noticed.
 * Method: a log of all kinds; requests that differ in one thing; texts that are changed one
 * after the other. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>
#include <sodium.h>

#include "node/core/logs/kept.h"
#include "node/oversight/audit/sample.h"
#include "proto/log.pb-c.h"
#include "tests/crypto/signer.h"
#include "tests/upgrade/format_1.h"

enum { ENTRIES = 400, WANTED = 60 };

static uint8_t bytes[4096], salt[STORE_SALT_BYTES] = {5}, other_salt[STORE_SALT_BYTES] = {6};
static uint8_t question[SHORT_HASH_BYTES], encounter[SHORT_HASH_BYTES], order[SHORT_HASH_BYTES],
    note[SHORT_HASH_BYTES];
static char potassium[] = "LAB.K", sodium[] = "LAB.NA", *items[] = {potassium, sodium};

static struct view
decided(void)
{
    Hr__Decided d;
    Hr__ExchEntry e;
    hr__decided__init(&d);
    hr__exch_entry__init(&e);
    kept_question(salt, "RI", "11010519491231002X", (const char *const *)items, 2, question);
    kept_hash(other_salt, "E-1", encounter);
    d.question = (ProtobufCBinaryData){SHORT_HASH_BYTES, question};
    d.encounter = (ProtobufCBinaryData){SHORT_HASH_BYTES, encounter};
    e.what_case = HR__EXCH_ENTRY__WHAT_DECIDED;
    e.decided = &d;
    return (struct view){bytes, hr__exch_entry__pack(&e, bytes)};
}

static struct view
outcome(void)
{
    Hr__Outcome o;
    Hr__ExchEntry e;
    hr__outcome__init(&o);
    hr__exch_entry__init(&e);
    kept_hash(salt, "急腹症", note);
    kept_hash(other_salt, "O-1", order);
    o.note = (ProtobufCBinaryData){SHORT_HASH_BYTES, note};
    o.order = (ProtobufCBinaryData){SHORT_HASH_BYTES, order};
    e.what_case = HR__EXCH_ENTRY__WHAT_OUTCOME;
    e.outcome = &o;
    return (struct view){bytes, hr__exch_entry__pack(&e, bytes)};
}

/* Every third entry is a decision; the rest are questions. */
static enum status
read_entry(void *ctx, uint64_t index, struct view *entry)
{
    Hr__Asked a;
    Hr__ExchEntry e;
    (void)ctx;
    assert_true(index < ENTRIES);
    hr__asked__init(&a);
    hr__exch_entry__init(&e);
    e.what_case = HR__EXCH_ENTRY__WHAT_ASKED;
    e.asked = &a;
    *entry = index % 3 == 0 ? decided() : (struct view){bytes, hr__exch_entry__pack(&e, bytes)};
    return STATUS_OK;
}

static void
test_the_seed_alone_says_which_entries_are_drawn(void **state)
{
    struct hash seed = {{1}}, next = {{2}};
    uint64_t a[SAMPLE_ENTRIES_MAX], b[SAMPLE_ENTRIES_MAX];
    size_t drawn;
    (void)state;
    assert_int_equal(sample_draw(&seed, ENTRIES, WANTED, read_entry, NULL, a, &drawn), 0);
    assert_int_equal(drawn, WANTED);
    for (size_t i = 0; i < drawn; i++) {
        assert_true(a[i] % 3 == 0);
        for (size_t k = 0; k < i; k++) {
            assert_true(a[i] != a[k]);
        }
    }
    assert_int_equal(sample_draw(&seed, ENTRIES, WANTED, read_entry, NULL, b, &drawn), 0);
    assert_memory_equal(a, b, WANTED * sizeof *a);
    assert_int_equal(sample_draw(&next, ENTRIES, WANTED, read_entry, NULL, b, &drawn), 0);
    assert_memory_not_equal(a, b, WANTED * sizeof *a);
    /* All decisions of a short log come, and the drawing ends. */
    assert_int_equal(sample_draw(&seed, 12, WANTED, read_entry, NULL, b, &drawn), 0);
    assert_int_equal(drawn, 4);
    assert_int_equal(sample_draw(&seed, 0, WANTED, read_entry, NULL, b, &drawn), 0);
    assert_int_equal(drawn, 0);
}

/* ---- the request ---- */

static json_t *
make_request(uint64_t size, const char *auditor, uint32_t count, uint8_t random, uint8_t key)
{
    struct note_signer signer;
    struct checkpoint c = {text_view("yx/h2/exch/00000001"), size, {{9}}, {NULL, 0}};
    uint8_t head[1024], drawn[HASH_BYTES] = {random};
    size_t bytes_count;
    make_signer("yx/h2/exch/00000001", NOTE_KEY_ED25519, key, &signer);
    assert_int_equal(checkpoint_sign(&signer, &c, head, sizeof head, &bytes_count), STATUS_OK);
    return sample_request((struct view){head, bytes_count}, signer.key.public_key, auditor,
                          count, drawn);
}

/* Prove the seed with this key. */
static struct hash
seed_for(json_t *line, uint8_t key)
{
    struct sample_request r;
    struct note_signer signer;
    struct hash seed;
    make_signer("yx/h2/exch/00000001", NOTE_KEY_ED25519, key, &signer);
    assert_null(sample_read(line, &r));
    assert_int_equal(sample_prove(&signer, &r, line, &seed), STATUS_OK);
    return seed;
}

static bool
is_proven(json_t *line)
{
    struct sample_request r;
    assert_null(sample_read(line, &r));
    return sample_proven(&r, line);
}

static void
test_neither_side_alone_can_choose_the_seed(void **state)
{
    json_t *lines[] = {
        make_request(ENTRIES, "reg", 9, 1, 1), make_request(ENTRIES - 1, "reg", 9, 1, 1),
        make_request(ENTRIES, "rex", 9, 1, 1), make_request(ENTRIES, "reg", 8, 1, 1),
        make_request(ENTRIES, "reg", 9, 2, 1), make_request(ENTRIES, "reg", 9, 1, 2)};
    enum { REQUESTS = sizeof lines / sizeof *lines };
    struct hash seeds[REQUESTS], other, shown;
    json_t *front;
    size_t sealed;
    (void)state;
    for (size_t i = 0; i < REQUESTS; i++) {
        seeds[i] = seed_for(lines[i], i + 1 == REQUESTS ? 2 : 1);
        assert_true(is_proven(lines[i]));
        for (size_t k = 0; k < i; k++) {
            assert_false(hash_equal(&seeds[i], &seeds[k]));
        }
    }
    /* The same request gives the same seed; that of another key does not count. */
    json_t *again = make_request(ENTRIES, "reg", 9, 1, 1);
    other = seed_for(again, 1);
    assert_true(hash_equal(&other, &seeds[0]));
    other = seed_for(again, 2);
    assert_false(hash_equal(&other, &seeds[0]));
    assert_false(is_proven(again));
    json_decref(again);
    /* Who has the answer reads the same seed in it.  A proof of another request is none. */
    char *text = json_dumps(lines[0], JSON_COMPACT);
    char file[4096];
    int count = snprintf(file, sizeof file, "%s\nsealed", text);
    assert_true(sample_front((struct view){(const uint8_t *)file, (size_t)count}, &front,
                             &shown, &sealed));
    assert_true(hash_equal(&shown, &seeds[0]));
    assert_string_equal(file + sealed, "sealed");
    assert_true(is_proven(front));
    json_object_set(front, "proof", json_object_get(lines[1], "proof"));
    assert_false(is_proven(front));
    json_object_del(front, "proof");
    assert_false(is_proven(front));
    json_decref(front);
    assert_false(sample_front(text_view("{}\nsealed"), &front, &shown, &sealed));
    assert_false(sample_front(text_view("no line"), &front, &shown, &sealed));
    free(text);
    for (size_t i = 0; i < REQUESTS; i++) {
        json_decref(lines[i]);
    }
}

static void
test_what_is_no_request_is_refused(void **state)
{
    static const char *const wrong[] = {
        "null", "{}", "{\"log\":\"yx/h2/exch/00000001\",\"size\":9,\"root\":\"\",\"count\":5}",
        "{\"head\":\"x\",\"auditor\":\"reg\",\"count\":5,\"random\":\"AAAA\"}"};
    struct sample_request r;
    (void)state;
    for (size_t i = 0; i < sizeof wrong / sizeof *wrong; i++) {
        json_t *o = json_loads(wrong[i], JSON_DECODE_ANY, NULL);
        assert_non_null(sample_read(o, &r));
        json_decref(o);
    }
    json_t *o = make_request(ENTRIES, "reg", 9, 1, 1);
    assert_null(sample_read(o, &r));
    for (json_int_t count = 0; count <= SAMPLE_ENTRIES_MAX + 1;
         count += SAMPLE_ENTRIES_MAX + 1) {
        json_object_set_new(o, "count", json_integer(count));
        assert_non_null(sample_read(o, &r));
    }
    json_decref(o);
}

static void
test_an_old_head_is_none_to_draw_from(void **state)
{
    const int64_t day_ms = 86400000, logged_ms = 20000 * day_ms;
    Hr__Asked a;
    Hr__ExchEntry e;
    (void)state;
    hr__asked__init(&a);
    hr__exch_entry__init(&e);
    a.at_ms = (uint64_t)logged_ms;
    e.what_case = HR__EXCH_ENTRY__WHAT_ASKED;
    e.asked = &a;
    struct view next = {bytes, hr__exch_entry__pack(&e, bytes)};
    assert_false(sample_is_old(next, logged_ms + 59 * day_ms));
    assert_true(sample_is_old(next, logged_ms + 61 * day_ms));
}

static unsigned
wrong_in(struct view entry, const Hr__OpenedEntry *o)
{
    unsigned wrong;
    assert_int_equal(sample_check(entry, o, &wrong), STATUS_OK);
    return wrong;
}

static void
test_another_text_than_the_logged_one_is_noticed(void **state)
{
    Hr__OpenedEntry o;
    Hr__Kept k;
    (void)state;
    hr__opened_entry__init(&o);
    hr__kept__init(&k);
    o.texts = &k;
    o.salt = (ProtobufCBinaryData){sizeof salt, salt};
    o.encounter_salt = o.order_salt = (ProtobufCBinaryData){sizeof other_salt, other_salt};
    char card[] = "11010519491231002X", type[] = "RI", visit[] = "E-1";
    k.type = type;
    k.value = card;
    k.items = items;
    k.n_items = 2;
    k.encounter = visit;
    assert_int_equal(wrong_in(decided(), &o), 0);
    k.n_items = 1;
    assert_int_equal(wrong_in(decided(), &o), SAMPLE_IDENTIFIER);
    k.n_items = 2;
    card[17] = '1';
    assert_int_equal(wrong_in(decided(), &o), SAMPLE_IDENTIFIER);
    card[17] = 'X';
    visit[2] = '2';
    assert_int_equal(wrong_in(decided(), &o), SAMPLE_ENCOUNTER);
    k.encounter[0] = '\0';
    assert_int_equal(wrong_in(decided(), &o), SAMPLE_CLOSED);
    o.salt.len = 3;
    assert_int_equal(wrong_in(decided(), &o), SAMPLE_CLOSED);
    o.salt.len = sizeof salt;
    char words[] = "急腹症", number[] = "O-1";
    k.note = words;
    k.order = number;
    assert_int_equal(wrong_in(outcome(), &o), 0);
    number[0] = 'P';
    assert_int_equal(wrong_in(outcome(), &o), SAMPLE_ORDER);
    words[0] = 'x';
    assert_int_equal(wrong_in(outcome(), &o), SAMPLE_ORDER | SAMPLE_NOTE);
    o.texts = NULL;
    assert_int_equal(wrong_in(outcome(), &o), SAMPLE_CLOSED);
}

static int
setup(void **state)
{
    (void)state;
    return sodium_init() < 0 ? -1 : 0;
}

/* Its home has the salt of the question alone. */
static void
test_a_hospital_need_not_show_what_the_first_release_did_not_keep(void **state)
{
    static uint8_t old[2048];
    Hr__OpenedEntry o;
    size_t count;
    unsigned wrong;
    (void)state;
    assert_int_equal(sodium_hex2bin(old, sizeof old, format_1_decided, strlen(format_1_decided),
                                    NULL, &count, NULL),
                     0);
    hr__opened_entry__init(&o);
    o.salt = (ProtobufCBinaryData){sizeof salt, salt};
    assert_int_equal(sample_check((struct view){old, count}, &o, &wrong), STATUS_OK);
    assert_int_equal(wrong, 0);
}

static void
test_an_auditor_gets_no_person_and_no_value(void **state)
{
    (void)state;
    char secret[] = "secret", visit[] = "V1";
    Hr__Kept texts = HR__KEPT__INIT, earlier = HR__KEPT__INIT, allowed = HR__KEPT__INIT;
    Hr__AccessRecord access = HR__ACCESS_RECORD__INIT;
    Hr__Older older = HR__OLDER__INIT, *list = &older;
    texts.encounter = allowed.encounter = visit;
    texts.person = texts.signer = texts.token = access.person = secret;
    texts.decided_value = earlier.decided_value = secret;
    older.texts = &earlier;
    texts.access = &access;
    texts.older = texts.twins = &list;
    texts.n_older = texts.n_twins = 1;
    sample_redact(&texts);
    assert_int_equal(hr__kept__get_packed_size(&texts), hr__kept__get_packed_size(&allowed));
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_an_auditor_gets_no_person_and_no_value),
        cmocka_unit_test(test_the_seed_alone_says_which_entries_are_drawn),
        cmocka_unit_test(test_a_hospital_need_not_show_what_the_first_release_did_not_keep),
        cmocka_unit_test(test_neither_side_alone_can_choose_the_seed),
        cmocka_unit_test(test_an_old_head_is_none_to_draw_from),
        cmocka_unit_test(test_what_is_no_request_is_refused),
        cmocka_unit_test(test_another_text_than_the_logged_one_is_noticed),
    };
    return cmocka_run_group_tests(tests, setup, NULL);
}
