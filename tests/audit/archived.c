/* Goal: the audit's shortcuts through archived logs lose, double and overlook nothing.
 * Method: hashes are compared with libsodium's, findings with the false entries that the test
 * wrote, and an audit in monthly steps with one that reads everything in one piece. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include <sodium.h>

#include "node/oversight/audit/nightly/closing_io.h"
#include "node/oversight/audit/snapshot.h"
#include "node/oversight/audit/sources_io.h"
#include "node/oversight/audit/tail.h"
#include "store/archive.h"
#include "store/index.h"
#include "store/raw.h"
#include "tests/audit/nights.h"

enum { PUBLICATIONS = 48 * TILE_HASHES + 5 };

static struct store *
open_home_store(void)
{
    char path[PATH_MAX];
    struct store *store;
    snprintf(path, sizeof path, "%s/store", nights.home);
    OK(store_open(path, &(struct store_options){.handle_of = candidates_handle_of}, &store));
    return store;
}

/* All publications are of one patient. */
static void
publish(struct store *store, unsigned house, size_t count)
{
    char origin[ORIGIN_CHARS_MAX + 1];
    uint32_t log;
    origin_pub(FIXTURE_NETWORK, nights.hospitals.world.houses[house].institution, origin);
    struct store_txn *txn = begin_write(store);
    OK(store_log_create(txn, text_view(origin), 0, 0, &log));

    for (size_t i = 0; i < count; i++) {
        uint8_t token[TOKEN_BYTES] = {1}, sealed[HASH_BYTES] = {(uint8_t)i, (uint8_t)(i >> 8)},
                bytes[128];
        Hr__Publish result = HR__PUBLISH__INIT;
        result.token = (ProtobufCBinaryData){sizeof token, token};
        result.sealed = (ProtobufCBinaryData){sizeof sealed, sealed};
        result.epoch = 1;
        Hr__PubEntry entry = HR__PUB_ENTRY__INIT;
        entry.what_case = HR__PUB_ENTRY__WHAT_PUBLISH;
        entry.publish = &result;
        const struct view packed = {bytes, protobuf_c_message_pack(&entry.base, bytes)};
        OK(store_log_append(txn, log, &packed, 1, NULL, NULL));
    }

    exported_sign(&nights, txn, log);
    OK(store_commit(txn));
}

/* Store about a year of exchanges and so many publications, and archive the full tiles. */
static void
store_year(lie_fn lie, size_t publications)
{
    nights_spread(lie, 0, 45);
    nights.now_ms = hospitals_time(&nights.hospitals, EXCHANGES) + 50 * NIGHTS_DAY_MS;
    nights_store_until(EXCHANGES, EXCHANGES);

    struct store *store = open_home_store();
    for (unsigned i = 0; i < HOUSES; i++) {
        publish(store, i, i == 0 ? publications : 4 * EXCHANGES);
    }
    while (store_index_some(store, 1000) == STATUS_OK) {
    }
    for (uint32_t log = 1; log <= 3 * HOUSES; log++) {
        for (uint64_t to = TILE_HASHES; store_archive_next(store, log, to) == STATUS_OK;
             to += TILE_HASHES) {
        }
    }
    store_close(store);
}

static enum status
check_entry(void *ctx, uint64_t index, struct view entry, const struct hash *leaf)
{
    uint64_t *next = ctx;
    assert_int_equal(index, (*next)++);

    uint8_t prefixed[128] = {0}, wanted[HASH_BYTES];
    memcpy(prefixed + 1, entry.bytes, entry.count);
    crypto_hash_sha256(wanted, prefixed, entry.count + 1);
    assert_memory_equal(leaf->bytes, wanted, HASH_BYTES);
    return STATUS_OK;
}

static void
archived_entries_are_checked_against_the_signed_root(void **state)
{
    static const uint64_t ranges[][2] = {
        {0, PUBLICATIONS}, {1, 1024}, {255, 769}, {256, 511}, {768, 1024}};
    (void)state;
    store_year(NULL, PUBLICATIONS);
    struct store *store = open_home_store();
    struct charter *charter = NULL;
    struct held held;
    struct hash root;
    OK(sources_open_held(store, FIXTURE_NETWORK "/h0/pub", &charter, &held, &root));

    for (size_t i = 0; i < sizeof ranges / sizeof *ranges; i++) {
        uint64_t next = ranges[i][0];
        OK(tail_read_range(&held, next, ranges[i][1], &root, check_entry, &next));
        assert_int_equal(next, ranges[i][1]);
    }
    assert_int_equal(tail_read(&held, 0, &(struct hash){{1}}, NULL, NULL), STATUS_BAD_PROOF);

    /* Every file becomes a well-formed block of other entries. */
    run_shell("cd $FOLDER/home/archive && cp $(ls -S */* | head -1) ../other && for f in */*; "
              "do cp -f ../other $f; done");
    assert_int_not_equal(tail_read(&held, 0, &root, NULL, NULL), STATUS_OK);

    held_close(&held);
    charter_free(charter);
    store_close(store);
}

static void
a_snapshot_is_shared_but_stays_small_and_short(void **state)
{
    static const struct {
        uint64_t stride, reads, fewest_begun, most_begun;
    } rows[] = {{1, 3 * SNAPSHOT_READS_MAX, 3, 4}, {TILE_HASHES, 48, 2, 2}};
    (void)state;
    store_year(NULL, PUBLICATIONS);
    struct store *store = open_home_store();
    struct held held;
    OK(held_open(store, text_view(FIXTURE_NETWORK "/h0/pub"), &held));

    for (size_t i = 0; i < sizeof rows / sizeof *rows; i++) {
        struct snapshot snapshot = {0};
        uint64_t begun = 0;
        for (uint64_t k = 0; k < rows[i].reads; k++) {
            struct view entry;
            OK(snapshot_prepare(&snapshot, store));
            assert_true(store_raw_cached_bytes(snapshot.txn) <= SNAPSHOT_BYTES_MAX);
            begun += store_raw_cached_bytes(snapshot.txn) == 0;
            OK(store_entry_get(snapshot.txn, held.log, 1 + k * rows[i].stride, &entry));
        }
        snapshot_release(&snapshot);
        assert_in_range(begun, rows[i].fewest_begun, rows[i].most_begun);
    }
    held_close(&held);
    store_close(store);

    struct snapshot homeless = {0};
    OK(snapshot_prepare(&homeless, NULL));
    assert_null(homeless.txn);
}

static size_t false_repeats;

/* The first hospital names no new results, and the third names the first one's as their own. */
static void
misreports_repeats(struct hospitals *hospitals, Hr__ExchEntry *entry)
{
    if ((int)entry->what_case == HR__EXCH_ENTRY__WHAT_REPEATED && hospitals->house != 1) {
        entry->repeated->leaf->origin = text_of(FIXTURE_NETWORK "/h0/pub");
        hospitals->drop = hospitals->house == 0;
        false_repeats += !hospitals->drop;
    } else if ((int)entry->what_case == HR__EXCH_ENTRY__WHAT_REPEATED) {
        entry->repeated->leaf->index = 0; /* The second one is honest. */
    }
}

static size_t
count_findings(json_t *by_id, const char *code)
{
    size_t count = 0;
    const char *id;
    json_t *finding;
    json_object_foreach(by_id, id, finding)
    {
        count += json_says(finding, "finding", code);
    }
    return count;
}

static void
each_repeat_is_judged_whichever_step_is_lost(void **state)
{
    (void)state;
    false_repeats = 0;
    store_year(misreports_repeats, 4 * EXCHANGES);
    nights.least = 1;
    json_auto_t *full = json_object();
    nights_audit(NULL, full);
    assert_true(false_repeats > 9);
    assert_int_equal(count_findings(full, "repeat"), false_repeats);
    assert_true(count_findings(full, "omitted") > 3);

    for (unsigned lost = 0; lost < 7; lost += 3) {
        json_auto_t *stepwise = json_object();
        run_shell("rm -rf $FOLDER/audit/*");
        nights_killed_step = lost;
        nights_audit(&(struct increment_task){0}, stepwise);
        assert_true(nights_steps > 6);
        assert_true(json_equal(stepwise, full));
    }
    nights_killed_step = 0;
}

static void
a_closing_keeps_only_new_facts_that_need_no_earlier_entry(void **state)
{
    static const struct {
        uint64_t index;
        struct trail_fact fact;
        bool is_kept;
    } rows[] = {{7, {.topic = TRAIL_DECISION, .at_ms = 10}, false},
                {8, {.topic = TRAIL_MINUTES, .at_ms = 9}, false},
                {8, {.topic = TRAIL_DECISION, .at_ms = 10}, false},
                {9, {.topic = TRAIL_DECISION, .at_ms = 11}, true},
                {9, {.topic = TRAIL_LOOKUP, .at_ms = 11}, false},
                {9, {.topic = TRAIL_MINUTES, .at_ms = 11}, false},
                {9, {.topic = TRAIL_DATED, .at_ms = 11, .digest = {1}}, true},
                {10, {.topic = TRAIL_DATED, .at_ms = 12}, false},
                {11, {.topic = TRAIL_ASKING, .at_ms = 10}, true}};
    struct closing_log log = {0};
    (void)state;

    for (size_t i = 0; i < sizeof rows / sizeof *rows; i++) {
        assert_int_equal(closing_keep_new(&log, rows[i].index, &rows[i].fact), rows[i].is_kept);
    }
    assert_int_equal(log.kept_from, 9);
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(archived_entries_are_checked_against_the_signed_root),
        cmocka_unit_test(a_snapshot_is_shared_but_stays_small_and_short),
        cmocka_unit_test(each_repeat_is_judged_whichever_step_is_lost),
        cmocka_unit_test(a_closing_keeps_only_new_facts_that_need_no_earlier_entry),
    };
    exported_open(&nights);
    const int failed = cmocka_run_group_tests(tests, NULL, NULL);
    exported_close(&nights);
    return failed;
}
