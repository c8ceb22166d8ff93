/* Goal: what a job writes finds room as long as the disk has some, and is not committed if
 * the job met an unreadable block or a damaged row.  Deferred work shares a commit and is never
 * forgotten. Method: jobs are queued in a new data directory, whose store is small. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>

#include <cmocka.h>

#include "node/core/engine/pacing.h"
#include "node/core/engine/parts.h"
#include "proto/text.h"
#include "store/archive.h"
#include "store/index.h"
#include "store/kv.h"
#include "tests/engine/home.h"

/* More than the store of a new home has room for. */
static enum status
write_much(struct store_txn *txn, void *ctx)
{
    enum status st = STATUS_OK;
    for (uint8_t i = 1; st == STATUS_OK && i < 255; i++) {
        st = store_kv_put(txn, SPACE_HOME, text_view("test"), (struct view){&i, 1},
                          (struct view){ctx, STORE_KV_VALUE_BYTES_MAX});
    }
    return st;
}

static void
was_done(void *ctx, enum status st)
{
    (void)ctx;
    assert_int_equal(st, STATUS_OK);
}

static void
test_the_store_grows_for_a_job_that_writes_more_than_it_said(void **state)
{
    struct test_home home;
    uint8_t *value = calloc(1, STORE_KV_VALUE_BYTES_MAX);
    (void)state;
    home_make(&home, "h1");
    struct job job;
    engine_write(home.engine, &job, STORE_EXCHANGE, 4096, write_much, was_done, value);
    engine_turn(home.engine, 0);
    home_remove(&home);
    free(value);
}

struct probe {
    struct job job;
    uint32_t log;
    enum status outcome;
};

static enum status
write_log(struct store_txn *txn, void *ctx)
{
    struct probe *p = ctx;
    const struct view entries[] = {text_view("first"), text_view("second")};
    TRY(store_log_create(txn, text_view(HOME_NETWORK "/h2/pub"), 0, 1, &p->log));
    return store_log_append(txn, p->log, entries, 2, NULL, NULL);
}

static enum status
write_whether_found(struct store_txn *txn, void *ctx)
{
    const struct probe *p = ctx;
    struct view entry;
    const bool found = store_entry_get(txn, p->log, 1, &entry) == STATUS_OK;
    return store_kv_put_u64(txn, SPACE_HOME, text_view("test"), text_view("found"), found);
}

static void
note_outcome(void *ctx, enum status st)
{
    ((struct probe *)ctx)->outcome = st;
}

static void
test_only_the_job_that_ignores_a_missing_block_fails(void **state)
{
    struct test_home home;
    struct probe archived = {0}, other = {.outcome = STATUS_NOT_YET};
    char folder[64], away[64], why[ENGINE_ROOM_CHARS];
    (void)state;
    home_make(&home, "h1");
    struct engine *e = home.engine;
    engine_write(e, &archived.job, STORE_EXCHANGE, 4096, write_log, was_done, &archived);
    engine_turn(e, 0);
    while (store_index_some(e->store, 1000) == STATUS_OK) {
    }
    assert_int_equal(store_archive_next(e->store, archived.log, 2), STATUS_OK);
    snprintf(folder, sizeof folder, "%s/archive", home.path);
    snprintf(away, sizeof away, "%s/away", home.path);
    assert_int_equal(rename(folder, away), 0);
    engine_write(e, &archived.job, STORE_EXCHANGE, 4096, write_whether_found, note_outcome,
                 &archived);
    engine_write(e, &other.job, STORE_EXCHANGE, 4096, write_whether_found, note_outcome,
                 &other);
    engine_turn(e, 0);
    assert_int_equal(archived.outcome, STATUS_IO);
    assert_int_equal(other.outcome, STATUS_OK);
    assert_non_null(strstr(engine_why(e, STATUS_IO, why), ".block"));
    assert_int_equal(rename(away, folder), 0);
    assert_string_equal(engine_why(e, STATUS_IO, why), status_text(STATUS_IO));
    home_remove(&home);
}

/* Flip a byte of the row "found" in every copy of its page. */
static void
damage_row(const struct test_home *home)
{
    static const char key[] = "test\0found";
    char path[128], window[sizeof key - 1] = {0};
    snprintf(path, sizeof path, "%s/store/data.mdb", home->path);
    FILE *file = fopen(path, "r+");
    assert_non_null(file);
    for (int c; (c = getc(file)) != EOF;) {
        if (memcmp(window, key, sizeof window) == 0) {
            assert_int_equal(fseek(file, -1, SEEK_CUR), 0);
            putc(c ^ 1, file);
            assert_int_equal(fflush(file), 0);
        }
        memmove(window, window + 1, sizeof window - 1);
        window[sizeof window - 1] = (char)c;
    }
    assert_int_equal(fclose(file), 0);
}

/* Take an unreadable row for a missing one. */
static enum status
write_if_missing(struct store_txn *txn, const char *name)
{
    struct view value;
    const bool found = store_kv_get(txn, SPACE_HOME, text_view("test"), text_view("found"),
                                    &value) == STATUS_OK;
    return found ? STATUS_EXISTS
                 : store_kv_put_u64(txn, SPACE_HOME, text_view("test"), text_view(name), 1);
}

static enum status
write_another_row(struct store_txn *txn, void *ctx)
{
    (void)ctx;
    return write_if_missing(txn, "another");
}

static enum status
write_the_row(struct store_txn *txn, void *ctx)
{
    (void)ctx;
    return write_if_missing(txn, "found");
}

static void
test_a_job_that_ignores_a_damaged_row_fails_unless_it_replaces_it(void **state)
{
    struct test_home home;
    struct probe ignoring = {0}, repairing = {.outcome = STATUS_NOT_YET};
    (void)state;
    home_make(&home, "h1");
    struct engine *e = home.engine;
    engine_write(e, &repairing.job, STORE_EXCHANGE, 4096, write_the_row, was_done, NULL);
    engine_turn(e, 0);
    damage_row(&home);
    engine_write(e, &ignoring.job, STORE_EXCHANGE, 4096, write_another_row, note_outcome,
                 &ignoring);
    engine_write(e, &repairing.job, STORE_EXCHANGE, 4096, write_the_row, note_outcome,
                 &repairing);
    engine_turn(e, 0);
    assert_int_equal(ignoring.outcome, STATUS_CORRUPT);
    assert_int_equal(repairing.outcome, STATUS_OK);
    home_remove(&home);
}

static void
defer(struct engine *e, struct probe *p, enum store_purpose purpose)
{
    *p = (struct probe){.outcome = STATUS_NOT_YET};
    e->daemon = true;
    pacing_write(e, &p->job, purpose, 4096, write_whether_found, note_outcome, p);
    e->daemon = false;
    assert_null(e->jobs);
    assert_true(parts_owe(e));
}

static void
test_a_deferred_write_ends_with_the_next_commit_its_timer_or_the_daemon(void **state)
{
    static const enum store_purpose purposes[] = {STORE_EXCHANGE, STORE_PUBLISH};
    struct test_home home;
    struct probe deferred, urgent = {0};
    (void)state;
    home_make(&home, "h1");
    struct engine *e = home.engine;
    engine_turn(e, 0);
    for (size_t i = 0; i < 2; i++) {
        const uint64_t before = e->committed;
        defer(e, &deferred, STORE_PUBLISH);
        engine_write(e, &urgent.job, purposes[i], 4096, write_whether_found, was_done, &urgent);
        engine_turn(e, 0);
        assert_int_equal(deferred.outcome, STATUS_OK);
        assert_int_equal(e->committed, before + 1);
    }
    defer(e, &deferred, STORE_PUBLISH);
    parts_tick(e, net_time_ms() + PACING_WRITE_MS);
    engine_turn(e, 0);
    assert_int_equal(deferred.outcome, STATUS_OK);
    defer(e, &deferred, STORE_PUBLISH);
    engine_stop(e);
    assert_int_equal(deferred.outcome, STATUS_OK);
    defer(e, &deferred, STORE_PUBLISH);
    home_remove(&home);
    assert_int_equal(deferred.outcome, STATUS_UNAVAILABLE);
}

/* The job claims so much that only the reserve has room for it. */
static enum status
outcome_in_reserve(struct engine *e, enum store_purpose purpose)
{
    struct store_room room;
    struct probe deferred, urgent = {.outcome = STATUS_NOT_YET};
    assert_int_equal(store_room(e->store, &room), STATUS_OK);
    defer(e, &deferred, purpose);
    deferred.job.bytes = (room.free_bytes - room.reserve_bytes / 2) / 5 * 4;
    engine_write(e, &urgent.job, STORE_EXCHANGE, 4096, write_whether_found, note_outcome,
                 &urgent);
    engine_turn(e, 0);
    assert_int_equal(urgent.outcome, STATUS_OK);
    return deferred.outcome;
}

static void
test_a_deferred_copy_does_not_ride_into_the_reserve_with_a_look_up(void **state)
{
    struct test_home home;
    (void)state;
    home_make(&home, "h1");
    engine_turn(home.engine, 0);
    assert_int_equal(outcome_in_reserve(home.engine, STORE_PUBLISH), STATUS_NO_SPACE);
    assert_int_equal(outcome_in_reserve(home.engine, STORE_EXCHANGE), STATUS_OK);
    home_remove(&home);
}

static void
test_look_ups_postpone_a_signature_within_limits(void **state)
{
    struct test_home home;
    (void)state;
    home_make(&home, "h1");
    const int64_t grown_ms = net_time_ms() - 100;
    for (int i = 0; i < PACING_RECEIPTS_MAX; i++) {
        pacing_postpone(home.engine);
        assert_int_equal(pacing_sign_ms(home.engine, grown_ms), grown_ms + PACING_SIGN_MS);
    }
    pacing_postpone(home.engine);
    assert_true(pacing_sign_ms(home.engine, grown_ms) < grown_ms);
    home_remove(&home);
}

static bool
warns_after(struct test_home *home, int commits, uint64_t bytes, int64_t took_ms)
{
    for (int i = 0; i < commits; i++) {
        pacing_committed(home->engine, bytes, took_ms);
    }
    (void)home_call(home, "status", json_object(), NULL, 0);
    return strstr(home->answer.text, "slow_disk") != NULL;
}

static void
test_only_a_steadily_slow_disk_raises_a_warning(void **state)
{
    struct test_home home;
    (void)state;
    home_make(&home, "h1");
    assert_false(warns_after(&home, 20, 4096, 24));
    assert_false(warns_after(&home, 3, 4096, 5000));
    assert_false(warns_after(&home, 20, 50000000, 900));
    assert_true(warns_after(&home, 20, 4096, 140));
    assert_false(warns_after(&home, 10, 4096, 2));
    home_remove(&home);
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_the_store_grows_for_a_job_that_writes_more_than_it_said),
        cmocka_unit_test(test_only_the_job_that_ignores_a_missing_block_fails),
        cmocka_unit_test(
            test_a_deferred_write_ends_with_the_next_commit_its_timer_or_the_daemon),
        cmocka_unit_test(test_a_deferred_copy_does_not_ride_into_the_reserve_with_a_look_up),
        cmocka_unit_test(test_look_ups_postpone_a_signature_within_limits),
        cmocka_unit_test(test_a_job_that_ignores_a_damaged_row_fails_unless_it_replaces_it),
        cmocka_unit_test(test_only_a_steadily_slow_disk_raises_a_warning),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
