/* Goal: an entry's noted arrival is never too early, is exact for eight days and of the right
 * day afterwards, and is unknown if nobody noted it.  Method: a month of two logs, against a
 * list. */
#include "tests/store/util.h"

#include "node/core/logs/arrivals.h"
#include "proto/day.h"
#include "store/kv.h"

enum { STEPS = 720, STEP_S = 3600, BEGIN_S = 1800000000, ZONE_S = 8 * 3600 };

static int64_t
arrival(struct store_txn *t, uint64_t leaf)
{
    int64_t at_s;
    OK(arrivals_find(t, "net", 1, leaf, &at_s));
    return at_s;
}

/* An earlier release ran before the upgrade, and again during a rollback. */
static bool
is_noted(uint64_t step)
{
    return step >= 5 && (step < 700 || step > 703);
}

static void
test_an_arrival_is_never_dated_too_early(void **state)
{
    (void)state;
    struct test_dir dir = dir_make();
    struct store *store;
    struct store_txn *t;
    OK(store_open(dir.path, &(struct store_options){.map_bytes = 64 << 20}, &store));
    OK(store_begin_write(store, STORE_PUBLISH, 1 << 20, &t));
    OK(arrivals_note(t, "net", 2, 0, 9000, BEGIN_S));
    for (uint64_t leaf = 0; leaf < 2 * (uint64_t)STEPS; leaf++) {
        if (is_noted(leaf / 2)) {
            OK(arrivals_note(t, "net", 1, leaf, leaf + 1,
                             BEGIN_S + (int64_t)(leaf / 2) * STEP_S));
        }
    }
    for (uint64_t leaf = 0; leaf < 2 * (uint64_t)STEPS; leaf++) {
        int64_t truth = is_noted(leaf / 2) ? BEGIN_S + (int64_t)(leaf / 2) * STEP_S : 0;
        bool recent = leaf / 2 >= STEPS - 8 * 24;
        assert_true(recent ? arrival(t, leaf) == truth : arrival(t, leaf) >= truth);
        assert_int_equal((arrival(t, leaf) + ZONE_S) / DAY_S, (truth + ZONE_S) / DAY_S);
    }
    assert_int_equal(arrival(t, 5000), 0);
    size_t rows = 0;
    for (struct view name = text(""), value;
         store_kv_next(t, SPACE_RECEIVED, text("net"), name, &name, &value) == STATUS_OK;) {
        rows++;
    }
    assert_in_range(rows, 8 * 24, 8 * 24 + 30);
    OK(arrivals_note(t, "net", 1, 0, 1000, BEGIN_S + 40 * DAY_S)); /* The log is copied anew. */
    assert_int_equal(arrival(t, 500), BEGIN_S + 40 * DAY_S);
    store_abort(t);
    store_close(store);
    dir_remove(&dir);
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_an_arrival_is_never_dated_too_early)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
