/* Goal: cosignatures that a stick brings under an older head never cost newer results theirs,
 * and a head that cannot get a majority does not stay offered.
 * Method: the machine holds a log of ten entries with five witnesses; bundles bring heads. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include <cmocka.h>

#include "crypto/tlog/checkpoint.h"
#include "crypto/tlog/cosignature.h"
#include "proto/wire.pb-c.h"
#include "tests/gossip/fixture.h"

enum { WITNESSES = 5, SIZE = 10 };

static char origin[] = "n.cn/h0/pub";
static struct network_keys witness_keys[WITNESSES];
static struct hash roots[SIZE + 1];

static int
begin_returned(void **state)
{
    struct gossip_member all[1 + WITNESSES];
    struct store_txn *t = NULL;
    uint32_t id;
    assert_int_equal(begin(state), 0);
    all[0] = members[0];
    for (int i = 0; i < WITNESSES; i++) {
        uint8_t seed[KEY_BYTES] = {(uint8_t)(100 + i)};
        struct network_public public;
        keys_derive(seed, NETWORK, &witness_keys[i]);
        keys_public(&witness_keys[i], &public);
        all[1 + i] = members[1];
        snprintf(all[1 + i].institution, sizeof all[1 + i].institution, "w%d", i);
        memcpy(all[1 + i].witness_keys[0].public_key, public.witness, KEY_BYTES);
    }
    all[WITNESSES].address_count = 0;
    assert_int_equal(
        gossip_set_members(g, all, 1 + WITNESSES, &(struct gossip_settings){.cosign_s = 10}),
        STATUS_OK);
    assert_int_equal(store_begin_write(store, STORE_PUBLISH, 1 << 20, &t), STATUS_OK);
    assert_int_equal(store_log_create(t, text_view(origin), STORE_LOG_OWN, 0, &id), STATUS_OK);
    for (size_t i = 1; i <= SIZE; i++) {
        struct view entry = {(const uint8_t *)&i, sizeof i};
        assert_int_equal(store_log_append(t, id, &entry, 1, NULL, &roots[i]), STATUS_OK);
    }
    assert_int_equal(store_commit(t), STATUS_OK);
    return 0;
}

/* A head of `size` that the first `by` witnesses have cosigned. */
static struct view
head_of(uint64_t size, int by)
{
    static uint8_t out[4096];
    struct note_signer signer;
    struct note note;
    size_t count = 0, more = 0;
    struct checkpoint c = {.origin = text_view(origin), .size = size, .root = roots[size]};
    assert_int_equal(
        note_signer_make(c.origin, NOTE_KEY_ED25519, keys[0].log.secret_key, &signer),
        STATUS_OK);
    assert_int_equal(checkpoint_sign(&signer, &c, out, 1024, &count), STATUS_OK);
    for (int i = 0; i < by; i++) {
        char institution[8], name[KEY_NAME_CHARS_MAX + 1];
        snprintf(institution, sizeof institution, "w%d", i);
        origin_witness_name(NETWORK, institution, name);
        assert_int_equal(note_signer_make(text_view(name), NOTE_KEY_COSIGNATURE,
                                          witness_keys[i].witness.secret_key, &signer),
                         STATUS_OK);
        assert_int_equal(note_parse((struct view){out, count}, &note), STATUS_OK);
        assert_int_equal(cosignature_line(&signer, note.text, 1800000000, out + count,
                                          sizeof out - count, &more),
                         STATUS_OK);
        count += more;
    }
    return (struct view){out, count};
}

/* Store what is offered now, and the best head so far. */
static void
hold(uint64_t offered, uint64_t size, int by)
{
    struct store_txn *t = NULL;
    struct store_log log;
    assert_int_equal(store_begin_write(store, STORE_PUBLISH, 1 << 20, &t), STATUS_OK);
    assert_int_equal(store_log_find(t, text_view(origin), &log), STATUS_OK);
    assert_int_equal(store_note_put(t, log.id, STORE_NOTE_HEAD, head_of(SIZE, 0)), STATUS_OK);
    assert_int_equal(store_note_put(t, log.id, STORE_NOTE_OFFERED, head_of(offered, 0)),
                     STATUS_OK);
    assert_int_equal(store_note_put(t, log.id, STORE_NOTE_COSIGNED, head_of(size, by)),
                     STATUS_OK);
    assert_int_equal(store_commit(t), STATUS_OK);
    step((struct gossip_event){.type = GOSSIP_RELOAD});
}

/* Whether the machine stores this head when a bundle brings it. */
static bool
is_taken(uint64_t size, int by)
{
    static uint32_t session = 5;
    Hr__HeadTell tell;
    struct view note = head_of(size, by);
    hr__head_tell__init(&tell);
    tell.origin = origin;
    tell.cosigned = (ProtobufCBinaryData){note.count, (uint8_t *)(uintptr_t)note.bytes};
    up(++session, NULL);
    gossip_update_reset(&u);
    frame(session, 0, FRAME_HEAD, &tell.base, (struct view){0});
    tick(250);
    const struct gossip_action *a = action(GOSSIP_STORE_COSIGNED, 0, 0);
    if (a != NULL) {
        step((struct gossip_event){
            .type = GOSSIP_STORED, .ticket = a->ticket, .status = STATUS_GAP});
    }
    return a != NULL;
}

static void
test_a_larger_head_with_a_majority_stays(void **state)
{
    (void)state;
    hold(SIZE, 8, 3);
    assert_false(is_taken(6, 4));
    assert_true(is_taken(9, 4));
}

static void
test_a_larger_head_without_a_majority_gives_way(void **state)
{
    (void)state;
    hold(SIZE, 8, 2);
    assert_false(is_taken(6, 1));
    assert_true(is_taken(6, 4));
}

static void
test_a_newer_majority_replaces_more_cosignatures(void **state)
{
    (void)state;
    hold(SIZE, 6, 5);
    assert_false(is_taken(8, 2));
    assert_true(is_taken(8, 3));
}

/* Whether the machine offers its newest head after so many more days. */
static bool
offers_after(int64_t days)
{
    tick(days * 86400000 + 250);
    tick(250);
    return action(GOSSIP_STORE_COSIGNED, 0, 0) != NULL;
}

/* The last majority is six days old, and nobody has cosigned the offered head. */
static void
wait_for_a_majority(void)
{
    clock_ms += INT64_C(6) * 86400000;
    hold(8, 6, 3);
    assert_false(offers_after(0));
}

static void
test_an_offer_that_nobody_cosigns_is_replaced(void **state)
{
    (void)state;
    wait_for_a_majority();
    assert_false(offers_after(13));
    assert_true(offers_after(2));
}

static void
test_no_offer_waits_for_drives_while_a_majority_is_connected(void **state)
{
    (void)state;
    wait_for_a_majority();
    up(1, "w0");
    up(2, "w1");
    assert_false(offers_after(0));
    up(3, "w2");
    assert_true(offers_after(0));
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(test_an_offer_that_nobody_cosigns_is_replaced,
                                        begin_returned, end),
        cmocka_unit_test_setup_teardown(
            test_no_offer_waits_for_drives_while_a_majority_is_connected, begin_returned, end),
        cmocka_unit_test_setup_teardown(test_a_newer_majority_replaces_more_cosignatures,
                                        begin_returned, end),
        cmocka_unit_test_setup_teardown(test_a_larger_head_with_a_majority_stays,
                                        begin_returned, end),
        cmocka_unit_test_setup_teardown(test_a_larger_head_without_a_majority_gives_way,
                                        begin_returned, end),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
