/* Goal: a daemon that cannot take results for ten minutes, because its disk is full or a port
 * stays closed, states a gap.  Method: a new data directory borrows a charter, and the agreed
 * time of its peers is moved. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "node/core/engine/clock.h"
#include "node/core/engine/parts.h"
#include "node/results/source/daemon/sources.h"
#include "tests/engine/home.h"
#include "tests/whole/phrases.h"

extern const struct part engine_incomplete_part;

static struct test_home home;
static struct world world;

static int
open_home(void **state)
{
    (void)state;
    world_open(&world, NULL);
    home_make(&home, "h1");
    return 0;
}

static int
remove_home(void **state)
{
    (void)state;
    home_remove(&home);
    world_close(&world);
    return 0;
}

/* Let the clock show so many minutes after a fixed moment that is far from the system's time.
 */
static void
set_clock(int minutes)
{
    const int64_t now_ms = (INT64_C(4000000000) + minutes * INT64_C(60)) * 1000;
    *engine_clock_vote() = (struct clock_vote){CLOCK_OUTVOTED, true, now_ms - net_time_ms()};
}

static void
set_port(char *phrase, const char *open, const char *closed, const char **wanted, char *actual)
{
    const bool is_open = phrase_take(phrase, open);
    *wanted = is_open || phrase_take(phrase, closed) ? ":1" : "";
    strcpy(actual, is_open ? ":1" : "");
}

static bool
has_gap_after_tick(char *phrase)
{
    struct engine *engine = home.engine;
    const struct config original = *engine->config;
    set_clock(phrase_take_number(phrase, "min", 0));
    set_port(phrase, "mllp", "no-mllp", &engine->config->mllp, engine->mllp);
    set_port(phrase, "http", "no-http", &engine->config->http, engine->http);
    engine->daemon = !phrase_take(phrase, "command");
    engine->room = phrase_take(phrase, "full")   ? ROOM_RESERVE
                   : phrase_take(phrase, "near") ? ROOM_NEAR
                                                 : ROOM_ENOUGH;
    assert_int_equal(strspn(phrase, " "), strlen(phrase));
    engine_incomplete_part.tick(engine, net_time_ms());
    engine->daemon = false;
    *engine->config = original;

    struct network *network = &engine->networks[0];
    struct store_txn *txn = begin_read(engine->store);
    network->charter = world.charter;
    network->current_key = &world.epochs[1];
    const struct gap gap = engine_own_gaps(network, txn, true)->at[0];
    network->charter = NULL;
    network->current_key = NULL;
    store_abort(txn);
    return gap.unreadable;
}

/* Each part of the phrase is the node's condition at one tick. */
static void
gaps_at_ticks(const char *given)
{
    assert_false(has_gap_after_tick(phrase_copy("")));
    FOR_PARTS (tick, given, ";") {
        see_word(has_gap_after_tick(tick) ? "gap" : "-");
    }
}

static void
ten_minutes_without_room_or_a_port_are_a_gap(void **state)
{
    (void)state;
    static const struct phrase_row rows[] = {
        {"no port is configured", "0min; 11min", "- -"},
        {"both ports are open", "mllp http; mllp http 11min", "- -"},
        {"MLLP is closed", "no-mllp http; no-mllp http 5min; no-mllp http 11min", "- - gap"},
        {"HTTP is closed", "mllp no-http; mllp no-http 11min", "- gap"},
        {"a command opens no ports", "command no-http; command no-http 11min", "- -"},
        {"the disk is full", "full; full 11min; 12min", "- gap -"},
        {"it is nearly full", "near; near 11min", "- -"},
        {"two short outages", "full; 5min; full 8min; full 11min", "- - - -"},
        {"the clock is set back", "full 600min; full 0min; full 11min", "- - gap"},
    };
    assert_phrases(rows, gaps_at_ticks);
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(ten_minutes_without_room_or_a_port_are_a_gap),
    };
    return cmocka_run_group_tests(tests, open_home, remove_home);
}
