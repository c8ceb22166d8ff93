/* Goal: after a start, a daemon doubts a clock that is behind its own log, and dates nothing
 * while its peers may still overrule the clock (DESIGN 10).  Method: the votes are set by hand
 * in a new data directory, whose event loop then stands still. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "node/core/engine/clock.h"
#include "node/core/engine/parts.h"
#include "tests/engine/home.h"

enum { MINUTE_MS = 60000, HOUR_MS = 60 * MINUTE_MS };

extern const struct part engine_clock_part;

static int
open_home(void **state)
{
    static struct test_home home;
    *engine_clock_vote() = (struct clock_vote){0};
    home_make(&home, "h1");
    home.engine->daemon = true;
    *state = &home;
    return 0;
}

static int
remove_home(void **state)
{
    struct test_home *home = *state;
    home->engine->daemon = false;
    home_remove(home);
    return 0;
}

/* Let the daemon find an entry that is so far ahead of the system clock. */
static void
start_with_entry(struct engine *engine, int64_t ahead_ms)
{
    Hr__Seen seen = HR__SEEN__INIT;
    Hr__ExchEntry entry = HR__EXCH_ENTRY__INIT;
    uint8_t bytes[32];
    seen.at_ms = (uint64_t)(engine_system_ms() + ahead_ms);
    entry.what_case = HR__EXCH_ENTRY__WHAT_SEEN;
    entry.seen = &seen;
    const struct view packed = {bytes, hr__exch_entry__pack(&entry, bytes)};

    struct network *network = &engine->networks[0];
    struct store_txn *txn;
    assert_int_equal(store_begin_write(engine->store, STORE_EXCHANGE, 4096, &txn), STATUS_OK);
    assert_int_equal(store_log_append(txn, network->exch.id, &packed, 1, NULL, NULL),
                     STATUS_OK);
    assert_int_equal(engine_clock_part.open(network, txn), STATUS_OK);
    store_abort(txn);
}

static void
test_a_clock_behind_the_own_log_looks_slow_until_the_peers_agree(void **state)
{
    struct engine *engine = ((struct test_home *)*state)->engine;
    assert_false(engine_clock_looks_slow(engine));
    start_with_entry(engine, INT64_C(9) * MINUTE_MS);
    assert_false(engine_clock_looks_slow(engine));
    start_with_entry(engine, HOUR_MS);
    assert_true(engine_clock_looks_slow(engine));
    engine_clock_vote()->has_agreed = true;
    assert_false(engine_clock_looks_slow(engine));
}

static bool
awaits(const struct engine *engine, enum clock_verdict verdict, bool has_agreed)
{
    *engine_clock_vote() = (struct clock_vote){verdict, has_agreed, engine_system_offset_ms()};
    return engine_clock_awaits_votes(engine);
}

static void
test_only_a_daemon_that_has_agreed_on_no_time_awaits_the_end_of_a_dispute(void **state)
{
    struct engine *engine = ((struct test_home *)*state)->engine;
    assert_false(awaits(engine, CLOCK_ALONE, false));
    assert_true(awaits(engine, CLOCK_DISPUTED, false));
    assert_false(awaits(engine, CLOCK_DISPUTED, true));
    engine->daemon = false;
    assert_false(awaits(engine, CLOCK_DISPUTED, false));
}

static void
test_a_daemon_awaits_a_session_that_is_opening(void **state)
{
    struct test_home *home = *state;
    struct engine *engine = home->engine;
    char url[80];
    const uint8_t peer_key[KEY_BYTES] = {9}; /* The base point is a valid key. */
    uint32_t session;
    snprintf(url, sizeof url, "ipc://%s/peer", home->base);
    assert_int_equal(net_listen(engine->net, url, NULL), STATUS_OK);
    assert_int_equal(net_dial(engine->net, HOME_NETWORK, "h2", url, peer_key, &session),
                     STATUS_OK);
    assert_true(awaits(engine, CLOCK_ALONE, false));
    assert_false(awaits(engine, CLOCK_CONFIRMED, true));
}

/* The first tick is dated ahead, so that no pause of this test can use up the five seconds. */
static void
test_the_wait_outlasts_the_first_tick(void **state)
{
    struct engine *engine = ((struct test_home *)*state)->engine;
    engine_clock_part.tick(engine, net_time_ms() + HOUR_MS);
    assert_true(awaits(engine, CLOCK_DISPUTED, false));
}

static void
test_the_wait_ends_after_five_seconds(void **state)
{
    struct engine *engine = ((struct test_home *)*state)->engine;
    engine_clock_part.tick(engine, net_time_ms() - 5000);
    assert_false(awaits(engine, CLOCK_DISPUTED, false));
}

#define TEST(f) cmocka_unit_test_setup_teardown(f, open_home, remove_home)

int
main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(test_a_clock_behind_the_own_log_looks_slow_until_the_peers_agree),
        TEST(test_only_a_daemon_that_has_agreed_on_no_time_awaits_the_end_of_a_dispute),
        TEST(test_a_daemon_awaits_a_session_that_is_opening),
        TEST(test_the_wait_outlasts_the_first_tick),
        TEST(test_the_wait_ends_after_five_seconds),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
