/* Goal: what a hospital publishes is in a digest a few minutes later, a quiet one says each
 * hour that there is nothing, and the digests of a week stay few. Method: a log of four days,
 * looked at each minute; the real digests are made and kept. */
#include "tests/store/util.h"

#include "node/core/digest/collection.h"
#include "node/core/digest/make.h"
#include "node/core/digest/schedule.h"
#include "proto/day.h"
#include "proto/log.pb-c.h"

enum { DAYS = 4, HOUR_S = 3600, MINUTE_S = 60 };
enum { BEGAN_S = 1800000000 / DAY_S * DAY_S };
static const char network[] = "yx.cn", origin[] = "yx.cn/h1/pub";

struct hospital {
    struct test_dir dir;
    struct store *store;
    uint32_t log;
    int64_t oldest_s; /* of what no digest has yet; 0: there is nothing */
    bool overtakes;   /* a result is written between finding a digest due and writing it */
};

static void
open_hospital(struct hospital *h)
{
    struct store_options o = {.map_bytes = 64 << 20};
    struct store_txn *t;
    *h = (struct hospital){.dir = dir_make()};
    OK(store_open(h->dir.path, &o, &h->store));
    OK(store_begin_write(h->store, STORE_PUBLISH, 1 << 20, &t));
    OK(store_log_create(t, text(origin), 0, 0, &h->log));
    OK(store_commit(t));
}

static void
close_hospital(struct hospital *h)
{
    store_close(h->store);
    dir_remove(&h->dir);
}

static void
publish_result(struct hospital *h, struct store_txn *t, int64_t now_s)
{
    Hr__PubEntry e = HR__PUB_ENTRY__INIT;
    Hr__Publish p = HR__PUBLISH__INIT;
    uint8_t bytes[256], filler[64] = {1};
    struct token token = {{(uint8_t)(now_s / 60), (uint8_t)(now_s / 15000)}};
    p.token = (ProtobufCBinaryData){TOKEN_BYTES, token.bytes};
    p.sealed = (ProtobufCBinaryData){HASH_BYTES, filler};
    p.epoch = 1;
    e.what_case = HR__PUB_ENTRY__WHAT_PUBLISH;
    e.publish = &p;
    struct view entry = {bytes, hr__pub_entry__pack(&e, bytes)};
    OK(store_log_append(t, h->log, &entry, 1, NULL, NULL));
    h->oldest_s = h->oldest_s == 0 ? now_s : h->oldest_s;
}

/* Publish a digest if one is due.  Returns whether it was. */
static bool
publish_digest(struct hospital *h, struct store_txn *t, int64_t now_s)
{
    const struct digest_clock clock = {now_s, DIGEST_EVERY_S, 1234};
    struct store_log log;
    struct digest_due due;
    struct digest_made made;
    bool found;
    OK(store_log_get(t, h->log, &log));
    OK(digest_due_find(t, network, &log, &clock, &due, &found));
    if (!found) {
        return false;
    }
    if (h->overtakes) {
        publish_result(h, t, now_s);
        OK(store_log_get(t, h->log, &log));
    }
    OK(digest_make(t, h->log, due.from, due.to, due.since_s, due.until_s, &made));
    const struct view entry = {made.entry, made.entry_count};
    const struct digest_item item = {.origin = text(origin),
                                     .leaf = log.size,
                                     .entry = entry,
                                     .set = {made.set, made.set_count}};
    OK(store_log_append(t, h->log, &entry, 1, NULL, NULL));
    OK(digest_keep(t, network, &item, now_s));
    digest_made_free(&made);
    h->oldest_s = due.until_s == now_s ? 0 : h->oldest_s;
    return true;
}

static size_t
count_kept(struct store_txn *t)
{
    struct digest_stretch d = {.leaf = UINT64_MAX};
    size_t count = 0;
    while (digest_next_stretch(t, network, text(origin), d.leaf + 1, &d) == STATUS_OK) {
        count++;
    }
    return count;
}

/* Let `every_s` pass between two results, from 8 in the morning to 6 in the evening; 0: there
 * are none. */
static void
live_through(struct hospital *h, int64_t every_s, unsigned *published, size_t *most)
{
    *published = 0;
    *most = 0;
    for (int64_t now_s = BEGAN_S; now_s < BEGAN_S + DAYS * DAY_S; now_s += MINUTE_S) {
        int64_t of_day_s = now_s % DAY_S;
        struct digest_cover c;
        struct store_txn *t;
        OK(store_begin_write(h->store, STORE_PUBLISH, 4 << 20, &t));
        if (every_s > 0 && of_day_s < 10 * HOUR_S && of_day_s % every_s == 0) {
            publish_result(h, t, now_s);
        }
        while (publish_digest(h, t, now_s)) {
            ++*published;
        }
        OK(digest_covered(t, network, text(origin), &c));
        assert_true(c.from == 0 && c.since_s == 0);
        assert_true(c.until_s > now_s - HOUR_S - MINUTE_S);
        assert_true(h->oldest_s == 0 || h->oldest_s > now_s - DIGEST_EVERY_S);
        size_t kept = count_kept(t);
        *most = kept > *most ? kept : *most;
        OK(store_commit(t));
    }
}

static void
a_result_is_in_a_digest_within_five_minutes_and_digests_stay_few(void **state)
{
    struct hospital h;
    unsigned published;
    size_t most;
    (void)state;
    open_hospital(&h);
    live_through(&h, MINUTE_S, &published, &most);
    assert_in_range(published, DAYS * 10 * 12, DAYS * (10 * 13 + 24 + 4));
    assert_true(most <= DAYS + 24 + 13);
    close_hospital(&h);
}

static void
a_quiet_hospital_says_each_hour_that_there_is_nothing(void **state)
{
    struct hospital h;
    unsigned published;
    size_t most;
    (void)state;
    open_hospital(&h);
    live_through(&h, 0, &published, &most);
    assert_in_range(published, DAYS * 24, DAYS * 25 + 2);
    close_hospital(&h);
}

static void
a_clock_that_goes_back_publishes_nothing_twice(void **state)
{
    struct hospital h;
    struct store_txn *t;
    (void)state;
    open_hospital(&h);
    OK(store_begin_write(h.store, STORE_PUBLISH, 4 << 20, &t));
    assert_true(publish_digest(&h, t, BEGAN_S + DAY_S));
    publish_result(&h, t, BEGAN_S);
    assert_false(publish_digest(&h, t, BEGAN_S));
    assert_true(publish_digest(&h, t, BEGAN_S + DAY_S + DIGEST_EVERY_S));
    store_abort(t);
    close_hospital(&h);
}

static void
a_result_that_overtakes_a_digest_is_in_the_next_one(void **state)
{
    struct hospital h;
    struct store_txn *t;
    struct digest_cover c;
    (void)state;
    open_hospital(&h);
    OK(store_begin_write(h.store, STORE_PUBLISH, 4 << 20, &t));
    h.overtakes = true;
    assert_true(publish_digest(&h, t, BEGAN_S));
    h.overtakes = false;
    assert_true(publish_digest(&h, t, BEGAN_S + DIGEST_EVERY_S));
    OK(digest_covered(t, network, text(origin), &c));
    assert_int_equal(c.to, 2);
    assert_false(publish_digest(&h, t, BEGAN_S + 2 * DIGEST_EVERY_S));
    store_abort(t);
    close_hospital(&h);
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_result_is_in_a_digest_within_five_minutes_and_digests_stay_few),
        cmocka_unit_test(a_quiet_hospital_says_each_hour_that_there_is_nothing),
        cmocka_unit_test(a_clock_that_goes_back_publishes_nothing_twice),
        cmocka_unit_test(a_result_that_overtakes_a_digest_is_in_the_next_one),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
