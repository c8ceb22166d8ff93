/* Goal: what has the shape of an entry is kept and passed on, also of a later version; nothing
 * else is, however well it parses. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

#include "node/core/logs/candidates.h"
#include "node/core/logs/entry.h"
#include "proto/log.pb-c.h"
#include "proto/pbcheck.h"
#include "tests/store/util.h"

static uint8_t bytes[2048], filler[1024] = "the token and more";

static struct view
packed(const Hr__PubEntry *e)
{
    return (struct view){bytes, hr__pub_entry__pack(e, bytes)};
}

/* The entry is valid, and the index finds it under its token: in a pub log alone. */
static void
expect_found(const Hr__PubEntry *e)
{
    uint8_t handle[TOKEN_BYTES];
    struct view entry = packed(e);
    assert_int_equal(entry_check(ORIGIN_PUB, entry), STATUS_OK);
    assert_true(candidates_handle_of(text("yx.cn/h9/pub/00000001"), entry, handle));
    assert_memory_equal(handle, filler, TOKEN_BYTES);
    assert_false(candidates_handle_of(text("yx.cn/pub/exch/00000001"), entry, handle));
    entry.count = 2 + TOKEN_BYTES;
    assert_false(candidates_handle_of(text("yx.cn/h9/pub"), entry, handle));
}

static void
test_published_entries_fit_with_the_right_lengths_alone(void **state)
{
    (void)state;
    static const struct {
        size_t token, sealed, brief;
        uint32_t epoch;
        bool fits;
    } rows[] = {{16, 32, 52, 1, true},   {16, 32, 0, 7, true},    {15, 32, 52, 1, false},
                {17, 32, 52, 1, false},  {16, 31, 52, 1, false},  {16, 0, 52, 1, false},
                {16, 32, 51, 1, false},  {16, 32, 300, 1, false}, {16, 32, 52, 0, false},
                {16, 32, 1000, 1, false}};
    for (size_t i = 0; i < sizeof rows / sizeof *rows; i++) {
        Hr__Publish p;
        Hr__Correct c;
        Hr__PubEntry e;
        hr__publish__init(&p);
        hr__correct__init(&c);
        hr__pub_entry__init(&e);
        p.token = c.token = (ProtobufCBinaryData){rows[i].token, filler};
        p.sealed = c.sealed = (ProtobufCBinaryData){rows[i].sealed, filler};
        p.brief = c.brief = (ProtobufCBinaryData){rows[i].brief, filler};
        p.epoch = c.epoch = rows[i].epoch;
        e.what_case = HR__PUB_ENTRY__WHAT_PUBLISH;
        e.publish = &p;
        enum status want = rows[i].fits ? STATUS_OK : STATUS_MALFORMED;
        assert_int_equal(entry_check(ORIGIN_PUB, packed(&e)), want);
        e.what_case = HR__PUB_ENTRY__WHAT_CORRECT;
        e.correct = &c;
        assert_int_equal(entry_check(ORIGIN_PUB, packed(&e)), want);
        if (rows[i].fits) {
            expect_found(&e);
            e.what_case = HR__PUB_ENTRY__WHAT_PUBLISH;
            e.publish = &p;
            expect_found(&e);
        }
    }
    Hr__Withdraw w;
    Hr__PubEntry e;
    hr__withdraw__init(&w);
    hr__pub_entry__init(&e);
    w.token = (ProtobufCBinaryData){16, filler};
    w.epoch = 1;
    e.what_case = HR__PUB_ENTRY__WHAT_WITHDRAW;
    e.withdraw = &w;
    expect_found(&e);
    uint64_t before[200]; /* so many that the length of the entry takes two bytes */
    for (size_t i = 0; i < 200; i++) {
        before[i] = i;
    }
    w.before = before;
    w.n_before = 200;
    expect_found(&e);
}

/* Most entries are checked without being unpacked: that must not let anything else through. */
static void
test_a_usual_entry_with_any_byte_changed_is_judged_by_its_fields(void **state)
{
    (void)state;
    Hr__Publish p;
    Hr__PubEntry e;
    size_t fits = 0;
    hr__publish__init(&p);
    hr__pub_entry__init(&e);
    p.token = (ProtobufCBinaryData){TOKEN_BYTES, filler};
    p.sealed = (ProtobufCBinaryData){HASH_BYTES, filler};
    p.brief = (ProtobufCBinaryData){BRIEF_BYTES, filler};
    p.order = (ProtobufCBinaryData){6, filler};
    p.epoch = 1;
    e.what_case = HR__PUB_ENTRY__WHAT_PUBLISH;
    e.publish = &p;
    struct view entry = packed(&e);
    assert_int_equal(entry_check(ORIGIN_PUB, entry), STATUS_OK);
    for (size_t i = 0; i < 256 * entry.count; i++) {
        struct pb_box box;
        uint8_t was = bytes[i / 256];
        bytes[i / 256] = (uint8_t)i;
        if (entry_check(ORIGIN_PUB, entry) == STATUS_OK) {
            OK(pb_open(&box, &hr__pub_entry__descriptor, entry, ENTRY_BYTES_MAX));
            const Hr__PubEntry *read = box.message;
            fits++;
            if (read->what_case == HR__PUB_ENTRY__WHAT_PUBLISH) {
                const Hr__Publish *q = read->publish;
                assert_true(q->token.len == TOKEN_BYTES && q->sealed.len == HASH_BYTES &&
                            (q->brief.len == BRIEF_BYTES || q->brief.len == 0) && q->epoch > 0);
            }
            pb_close(&box);
        }
        bytes[i / 256] = was;
    }
    assert_in_range(fits, 256 * (TOKEN_BYTES + HASH_BYTES + BRIEF_BYTES + 6), 256 * 110);
}

static void
test_a_kind_of_a_later_version_fits_when_it_is_small(void **state)
{
    (void)state;
    /* Field 15, of length 100 and of 600. */
    uint8_t later[700] = {0x7a, 100};
    assert_int_equal(entry_check(ORIGIN_PUB, (struct view){later, 102}), STATUS_OK);
    later[1] = 0xd8;
    later[2] = 0x04;
    assert_int_equal(entry_check(ORIGIN_PUB, (struct view){later, 603}), STATUS_MALFORMED);
    assert_int_equal(entry_check(ORIGIN_PUB, (struct view){later, 0}), STATUS_MALFORMED);
    /* A Publish whose token is a number, from format 9 on. */
    static const uint8_t format_9[] = {0x0a, 2, 0x08, 7, 0x20, 9};
    assert_int_equal(entry_check(ORIGIN_PUB, (struct view){format_9, 6}), STATUS_OK);
    assert_int_equal(entry_check(ORIGIN_PUB, (struct view){format_9, 4}), STATUS_MALFORMED);
    memset(later, 0xa5, sizeof later);
    assert_int_equal(entry_check(ORIGIN_PUB, (struct view){later, 100}), STATUS_MALFORMED);
}

static void
test_an_exchange_log_goes_on_behind_an_entry_that_nobody_here_can_read(void **state)
{
    static uint8_t noise[ENTRY_BYTES_MAX + 1];
    (void)state;
    memset(noise, 0xa5, sizeof noise);
    assert_int_equal(entry_check(ORIGIN_EXCH, (struct view){noise, 100}), STATUS_OK);
    assert_int_equal(entry_check(ORIGIN_EXCH, (struct view){noise, sizeof noise}),
                     STATUS_MALFORMED);
}

/* Fields and kinds of exchange logs grow with releases.  An auditor of today holds what members
 * of tomorrow wrote, and hands on the same bytes. */
static void
test_what_a_later_schema_adds_is_kept_byte_for_byte(void **state)
{
    static const uint8_t names[] = {0xba, 0x02, 3, 'n', 'e', 'w'};      /* field 39, a text */
    static const uint8_t kind[] = {0xa2, 0x06, 5, 0x08, 7, 0x12, 1, 9}; /* field 100 */
    struct test_dir dir = dir_make();
    struct store *s = open_store(dir.path);
    uint8_t asked[64];
    uint32_t id;
    (void)state;
    Hr__Asked a;
    Hr__ExchEntry e;
    hr__asked__init(&a);
    hr__exch_entry__init(&e);
    a.at_ms = 1;
    a.purpose = 2;
    e.what_case = HR__EXCH_ENTRY__WHAT_ASKED;
    e.asked = &a;
    size_t count = hr__exch_entry__pack(&e, asked);
    memcpy(asked + count, names, sizeof names); /* the entry's one field is as much longer */
    asked[1] = (uint8_t)(asked[1] + sizeof names);
    struct view entries[] = {{asked, count + sizeof names}, {kind, sizeof kind}}, kept[2];
    size_t got;
    struct store_txn *t = begin_write(s);
    OK(store_log_create(t, text("yx.cn/h9/exch/00000001"), 0, 1, &id));
    for (size_t i = 0; i < 2; i++) {
        assert_int_equal(entry_check(ORIGIN_EXCH, entries[i]), STATUS_OK);
    }
    OK(store_log_append(t, id, entries, 2, NULL, NULL));
    OK(store_commit(t));
    OK(store_begin_read(s, &t));
    OK(store_entries_get(t, id, 0, 2, kept, &got));
    assert_int_equal(got, 2);
    for (size_t i = 0; i < 2; i++) {
        assert_int_equal(kept[i].count, entries[i].count);
        assert_memory_equal(kept[i].bytes, entries[i].bytes, entries[i].count);
        struct pb_box box; /* and packing it again loses nothing */
        uint8_t again[64];
        OK(pb_open(&box, &hr__exch_entry__descriptor, kept[i], ENTRY_BYTES_MAX));
        OK(pb_pack(box.message, again, sizeof again, &got));
        assert_int_equal(got, entries[i].count);
        assert_memory_equal(again, entries[i].bytes, got);
        pb_close(&box);
    }
    store_abort(t);
    store_close(s);
    dir_remove(&dir);
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_published_entries_fit_with_the_right_lengths_alone),
        cmocka_unit_test(test_a_usual_entry_with_any_byte_changed_is_judged_by_its_fields),
        cmocka_unit_test(test_a_kind_of_a_later_version_fits_when_it_is_small),
        cmocka_unit_test(
            test_an_exchange_log_goes_on_behind_an_entry_that_nobody_here_can_read),
        cmocka_unit_test(test_what_a_later_schema_adds_is_kept_byte_for_byte),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
