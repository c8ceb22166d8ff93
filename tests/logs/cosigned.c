/* Goal: a leaf is vouched for by the newest head that anybody cosigned and that
 * covers it, also while a newer head has fewer cosignatures than an older one; and a copy is as
 * old as the times of most witnesses say, however late its heads come.
 * Method: notes with any lines in a store; which one is chosen for which leaf. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "node/core/logs/cosigned.h"
#include "node/core/logs/witnessed.h"
#include "node/results/publish/journal/last_decision.h"
#include "store/cursor.h"
#include "store/log.h"
#include "tests/whole/rows.h"
#include "tests/whole/world.h"

enum { DAY_S = 86400 };

/* Store a head that house i < `cosigners` signed i days before `last_s`. */
static void
put_at(struct world *w, enum store_note kind, uint64_t size, unsigned cosigners, int64_t last_s)
{
    struct world_house *h = &w->houses[3];
    struct note_signer signer;
    struct note parsed;
    struct checkpoint head = {text_view(h->origin), size, {{1}}, {NULL, 0}};
    uint8_t note[8192], more[8192], line[512];
    size_t count, line_count;
    OK(note_signer_make(text_view(h->origin), NOTE_KEY_ED25519, h->keys.log.secret_key,
                        &signer));
    OK(checkpoint_sign(&signer, &head, note, sizeof note, &count));
    for (unsigned i = 0; i < cosigners; i++) {
        char name[KEY_NAME_CHARS_MAX + 1];
        origin_witness_name(FIXTURE_NETWORK, w->houses[i].institution, name);
        OK(note_signer_make(text_view(name), NOTE_KEY_COSIGNATURE,
                            w->houses[i].keys.witness.secret_key, &signer));
        OK(note_parse((struct view){note, count}, &parsed));
        OK(cosignature_line(&signer, parsed.text, last_s - i * DAY_S, line, sizeof line,
                            &line_count));
        OK(note_add_line((struct view){note, count}, (struct view){line, line_count}, more,
                         sizeof more, &count));
        memcpy(note, more, count);
    }
    struct store_txn *t = begin_write(w->issuer);
    OK(store_note_put(t, h->log, kind, (struct view){note, count}));
    OK(store_commit(t));
}

static void
put(struct world *w, enum store_note kind, uint64_t size, unsigned cosigners)
{
    put_at(w, kind, size, cosigners, FIXTURE_NOW);
}

/* The size of the head that vouches for a leaf; 0: none. */
static uint64_t
vouches(struct world *w, uint64_t leaf)
{
    struct view bytes;
    struct note note;
    struct checkpoint c = {.size = 0};
    struct store_txn *t = begin_read(w->issuer);
    enum status st = cosigned_note(t, w->houses[3].log, leaf, &bytes);
    assert_true(st == STATUS_OK || st == STATUS_NOT_FOUND);
    if (st == STATUS_OK) {
        OK(note_parse(bytes, &note));
        OK(checkpoint_parse(note.text, &c));
    }
    store_abort(t);
    return c.size;
}

static void
the_newest_leaves_stand_under_the_offered_head(void **state)
{
    struct world *w = *state;
    assert_int_equal(vouches(w, 0), 0);
    put(w, STORE_NOTE_OFFERED, 5, 0);
    assert_int_equal(vouches(w, 0), 0); /* nobody cosigned it */
    put(w, STORE_NOTE_COSIGNED, 5, 3);
    put(w, STORE_NOTE_OFFERED, 8, 2);
    assert_int_equal(vouches(w, 4), 5); /* three are better than two */
    assert_int_equal(vouches(w, 5), 8);
    assert_int_equal(vouches(w, 7), 8);
    assert_int_equal(vouches(w, 8), 5); /* neither covers it: what there is */
    put(w, STORE_NOTE_OFFERED, 9, 0);
    assert_int_equal(vouches(w, 7), 5);
}

/* How many days old the copy of house 3's log is, which has 9 entries, as `us` sees it. */
static int64_t
age(struct world *w, const char *us)
{
    int64_t at_s;
    struct store_txn *t = begin_read(w->issuer);
    OK(witnessed_as_of(t, w->charter, w->houses[3].institution, us, w->houses[3].log, 9,
                       FIXTURE_NOW, &at_s));
    store_abort(t);
    return at_s == 0 ? -1 : (FIXTURE_NOW - at_s) / DAY_S;
}

static void
old_heads_that_come_one_at_a_time_keep_a_copy_old(void **state)
{
    struct world *w = *state;
    put_at(w, STORE_NOTE_COSIGNED, 5, 3, FIXTURE_NOW - 50 * DAY_S);
    put_at(w, STORE_NOTE_OFFERED, 6, 1, FIXTURE_NOW); /* one witness alone signs anything */
    assert_int_equal(age(w, "h9"), 51);
    put_at(w, STORE_NOTE_OFFERED, 7, 3, FIXTURE_NOW - 40 * DAY_S);
    assert_int_equal(age(w, "h9"), 41);
    assert_int_equal(age(w, w->houses[0].institution), 42); /* it signs what it is shown */
    put_at(w, STORE_NOTE_OFFERED, 10, 3, FIXTURE_NOW);      /* its entries are not here */
    assert_int_equal(age(w, "h9"), 51);
}

static int
setup(void **state)
{
    static struct world w;
    world_open(&w, NULL);
    *state = &w;
    return 0;
}

static int
teardown(void **state)
{
    world_close(*state);
    return 0;
}

static void
a_copy_is_as_fresh_as_the_later_of_its_two_heads(void **state)
{
    struct world *w = *state;
    put_at(w, STORE_NOTE_COSIGNED, 5, 3, FIXTURE_NOW - 10 * DAY_S);
    put_at(w, STORE_NOTE_OFFERED, 7, 3, FIXTURE_NOW - 40 * DAY_S);
    assert_int_equal(age(w, "h9"), 11);
}

static void
a_damaged_head_gives_way_to_the_offered_one(void **state)
{
    static const struct {
        const char *situation, *note;
    } rows[] = {
        {"it is no checkpoint", "damaged\n\n"},
        {"it is cut off", "yx.cn/h3/pub\n9"},
    };
    struct world *w = *state;
    put(w, STORE_NOTE_OFFERED, 8, 2);
    FOR_ROWS (rows) {
        struct store_txn *t = begin_write(w->issuer);
        OK(store_note_put(t, w->houses[3].log, STORE_NOTE_COSIGNED, text(row->note)));
        OK(store_commit(t));
        assert_row(vouches(w, 0), 8);
    }
}

static uint64_t
first_waiting(struct store_txn *t, const struct world_house *house)
{
    struct witnessed_wait wait;
    OK(witnessed_get(t, FIXTURE_NETWORK, house->origin, &wait));
    return wait.from;
}

static void
the_first_entry_without_enough_cosignatures_waits(void **state)
{
    /* The log of h3 has three entries and three witnesses. */
    static const struct {
        const char *situation, *us;
        uint32_t wanted;
        struct {
            unsigned size, cosigners;
        } cosigned, offered;
        uint64_t waiting;
    } rows[] = {
        {"neither head has enough", "h0", 2, {1, 1}, {3, 1}, 0},
        {"the older head has enough", "h0", 2, {1, 2}, {3, 1}, 1},
        {"the newer head has enough", "h0", 2, {1, 3}, {3, 2}, UINT64_MAX},
        {"all three are wanted", "h0", 3, {1, 3}, {3, 2}, 1},
        {"the offered head is the smaller one", "h0", 2, {2, 2}, {1, 2}, 2},
        {"no witness is wanted", "h0", 0, {1, 0}, {1, 0}, UINT64_MAX},
        {"the log is our own", "h3", 2, {1, 0}, {1, 0}, UINT64_MAX},
    };
    struct world *w = *state;
    for (int i = 0; i < 3; i++) {
        (void)world_append(w, 3, text("entry"));
    }
    FOR_ROWS (rows) {
        const struct witnessed_policy policy = {row->wanted, DAY_S};
        put(w, STORE_NOTE_COSIGNED, row->cosigned.size, row->cosigned.cosigners);
        put(w, STORE_NOTE_OFFERED, row->offered.size, row->offered.cosigners);

        size_t changed;
        struct store_txn *t = begin_write(w->issuer);
        OK(witnessed_note_all(t, w->charter, &policy, row->us, FIXTURE_NOW, true, &changed));
        assert_row(changed, row->waiting != UINT64_MAX);
        assert_row(first_waiting(t, &w->houses[3]), UINT64_MAX);

        OK(witnessed_note_all(t, w->charter, &policy, row->us, FIXTURE_NOW, false, &changed));
        assert_row(first_waiting(t, &w->houses[3]), row->waiting);
        store_abort(t);
    }
}

static void
the_log_of_a_witness_waits_only_for_the_other_witnesses(void **state)
{
    const struct witnessed_policy all_three = {3, DAY_S};
    struct world *w = *state;
    size_t changed;
    (void)world_append(w, 0, text("entry"));
    struct store_txn *t = begin_write(w->issuer);
    OK(witnessed_note_all(t, w->charter, &all_three, "h3", FIXTURE_NOW, false, &changed));
    assert_int_equal(first_waiting(t, &w->houses[0]), 0);
    OK(store_commit(t));

    world_sign(w, 0, 1 << 1 | 1 << 2);
    t = begin_write(w->issuer);
    OK(witnessed_note_all(t, w->charter, &all_three, "h3", FIXTURE_NOW, false, &changed));
    assert_int_equal(store_kv_any(t, SPACE_WITNESSED, FIXTURE_NETWORK), STATUS_NOT_FOUND);
    store_abort(t);
}

static void
a_damaged_wait_counts_as_none(void **state)
{
    struct world *w = *state;
    struct store_txn *t = begin_write(w->issuer);
    OK(store_kv_put(t, SPACE_WITNESSED, text(FIXTURE_NETWORK), text(w->houses[0].origin),
                    text("too short")));
    assert_int_equal(first_waiting(t, &w->houses[0]), UINT64_MAX);
    store_abort(t);
}

/* Append an unverified line whose payload begins with a time. */
static void
add_line(uint8_t *note, size_t *count, const char *name, uint8_t time_s, size_t payload_count)
{
    static const uint8_t seed[NOTE_SEED_BYTES] = {1};
    const uint8_t payload[COSIGNATURE_PAYLOAD_BYTES] = {[7] = time_s};
    struct note_signer signer;
    size_t added;
    OK(note_signer_make(text(name), NOTE_KEY_COSIGNATURE, seed, &signer));
    OK(note_line_write(&signer.key, (struct view){payload, payload_count}, note + *count,
                       NOTE_LINE_BYTES_MAX, &added));
    *count += added;
}

static void
a_witness_signed_at_the_time_of_its_latest_cosignature(void **state)
{
    /* Each row adds a second line to one that h1 signed at second 50. */
    static const struct {
        const char *situation, *name;
        uint8_t time_s;
        size_t payload_count;
        int64_t expected_s;
    } rows[] = {
        {"a later cosignature", "n/h1/witness", 60, 72, 60},
        {"an earlier cosignature", "n/h1/witness", 40, 72, 50},
        {"another witness's cosignature", "n/h2/witness", 60, 72, 50},
        {"a plain signature, which has no time", "n/h1/witness", 60, 64, 50},
    };
    (void)state;
    FOR_ROWS (rows) {
        uint8_t note[1024] = "text\n\n";
        size_t count = strlen((char *)note);
        add_line(note, &count, "n/h1/witness", 50, 72);
        add_line(note, &count, row->name, row->time_s, row->payload_count);
        assert_row(cosigned_at((struct view){note, count}, "n", "h1"), row->expected_s);
    }
}

static void
the_beginning_of_an_overlong_name_is_not_that_witness(void **state)
{
    (void)state;
    char network[KEY_NAME_CHARS_MAX + 1] = "";
    memset(network, 'n', KEY_NAME_CHARS_MAX);
    uint8_t note[1024] = "text\n\n";
    size_t count = strlen((char *)note);
    add_line(note, &count, network, 50, 72);
    assert_int_equal(cosigned_at((struct view){note, count}, network, "h1"), 0);
}

static bool
is_decision_cosigned(struct world *world, uint64_t leaf)
{
    struct last_decision decision;
    struct store_txn *txn = begin_write(world->issuer);
    OK(last_decision_put(txn, FIXTURE_NETWORK, (struct last_decision){FIXTURE_NOW, leaf}));
    OK(last_decision_get(txn, FIXTURE_NETWORK, &decision));
    assert_int_equal(decision.at_s, FIXTURE_NOW);

    const bool is_cosigned = last_decision_is_cosigned(txn, world->houses[3].log, decision);
    store_abort(txn);
    return is_cosigned;
}

static void
one_cosignature_makes_a_decision_safe(void **state)
{
    struct world *world = *state;
    assert_false(is_decision_cosigned(world, 0));
    put(world, STORE_NOTE_COSIGNED, 3, 0);
    assert_false(is_decision_cosigned(world, 0));

    put(world, STORE_NOTE_COSIGNED, 5, 1);
    assert_true(is_decision_cosigned(world, 4));
    assert_false(is_decision_cosigned(world, 5));
    assert_false(is_decision_cosigned(world, LEAF_IN_OUTBOX));
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(the_newest_leaves_stand_under_the_offered_head, setup,
                                        teardown),
        cmocka_unit_test_setup_teardown(old_heads_that_come_one_at_a_time_keep_a_copy_old,
                                        setup, teardown),
        cmocka_unit_test_setup_teardown(a_copy_is_as_fresh_as_the_later_of_its_two_heads, setup,
                                        teardown),
        cmocka_unit_test_setup_teardown(a_damaged_head_gives_way_to_the_offered_one, setup,
                                        teardown),
        cmocka_unit_test_setup_teardown(the_first_entry_without_enough_cosignatures_waits,
                                        setup, teardown),
        cmocka_unit_test_setup_teardown(the_log_of_a_witness_waits_only_for_the_other_witnesses,
                                        setup, teardown),
        cmocka_unit_test_setup_teardown(a_damaged_wait_counts_as_none, setup, teardown),
        cmocka_unit_test_setup_teardown(one_cosignature_makes_a_decision_safe, setup, teardown),
        cmocka_unit_test(a_witness_signed_at_the_time_of_its_latest_cosignature),
        cmocka_unit_test(the_beginning_of_an_overlong_name_is_not_that_witness),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
