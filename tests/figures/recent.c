/* Goal: a recount gives the last two months first, with their final figures, and a rule pack
 * rereads only the logs that name it. Method: a file in the place of the oldest month's folder
 * stops a recount after its early pass. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "node/oversight/figures/overview_io.h"
#include "node/oversight/figures/recent_io.h"
#include "node/oversight/figures/update_io.h"
#include "tests/export/home.h"

#define DAYS_MS(days) (INT64_C(24) * HOUR_MS * (days))
#define MONTHS "$FOLDER/home/figures/months/" FIXTURE_NETWORK

static struct exported auditor;
static char error[FILE_ERROR_CHARS];

/* Store the logs, and return the month before the one in which they end. */
static int32_t
store_logs(int64_t pause_days)
{
    hospitals_clear(&auditor.hospitals);
    auditor.hospitals.pause_ms = DAYS_MS(pause_days);
    hospitals_run(&auditor.hospitals, NULL, 0);
    exported_home(&auditor, 0);
    auditor.now_ms = hospitals_time(&auditor.hospitals, EXCHANGES + 1);
    return trail_month_of(auditor.now_ms) - 1;
}

static void
interrupt_recount(void)
{
    run_shell("mkdir -p " MONTHS " && touch " MONTHS "/2027-01");
    assert_int_not_equal(
        update_figures(auditor.home, auditor.now_ms, &(struct update_result){0}), STATUS_OK);
    run_shell("rm " MONTHS "/2027-01");
}

/* Returns -1 if there is no overview. */
static int32_t
counted_from(void)
{
    struct overview overview;
    const enum status st = overview_read(auditor.home, NULL, &overview, error);
    const int32_t month = st == STATUS_OK ? overview.counted_from : -1;
    overview_free(&overview);
    return month;
}

static struct figures_row
total_of(int32_t month)
{
    const struct figures_query query = {
        .home = auditor.home, .network = FIXTURE_NETWORK, .month = month};
    struct figures_table table;
    OK(figures_table(&query, 0, &table, error));
    figures_table_free(&table);
    return table.total;
}

static uint64_t
cases_of(int32_t month)
{
    const struct figures_row total = total_of(month);
    return total.prompts + total.count[FIGURES_UNPROMPTED];
}

static void
drop_finding(void *ctx, json_t *finding)
{
    (void)ctx;
    json_decref(finding);
}

static void
check_form(int32_t month)
{
    struct audit_logs logs = {.by = TRAIL_FORM, .month = month};
    json_auto_t *whole = exported_run(&auditor, audit_trail, logs, NULL, drop_finding, NULL);
    logs.read = update_read_early;
    json_auto_t *early = exported_run(&auditor, audit_trail, logs, NULL, drop_finding, NULL);
    assert_true(json_equal(json_object_get(whole, "form"), json_object_get(early, "form")));
}

static void
the_early_figures_are_the_final_ones(void **state)
{
    (void)state;
    for (int64_t pause_days = 19; pause_days <= 27; pause_days += 4) {
        const int32_t last = store_logs(pause_days);
        interrupt_recount();
        assert_int_equal(counted_from(), last);
        const struct figures_row early[] = {total_of(last), total_of(last + 1)};
        assert_true(cases_of(last) > 0);
        assert_int_equal(cases_of(last - 1), 0);

        int lock; /* The form does not wait for the full pass. */
        OK(cache_lock(auditor.home, &lock, error));
        check_form(last);
        close(lock);
        check_form(last - 1);

        OK(update_figures(auditor.home, auditor.now_ms, &(struct update_result){0}));
        const struct figures_row final[] = {total_of(last), total_of(last + 1)};
        assert_memory_equal(early, final, sizeof early);
        assert_int_equal(counted_from(), 0);
        assert_true(cases_of(last - 1) > 0);
        run_shell("test ! -e $FOLDER/home/figures/" RECENT_FOLDER);

        run_shell("rm -r " MONTHS "/2027-01");
        interrupt_recount();
        assert_int_equal(counted_from(), 0); /* Figures of all months are never taken away. */
    }
}

static void
a_short_history_is_read_once(void **state)
{
    (void)state;
    (void)store_logs(0);
    interrupt_recount();
    run_shell("test ! -e $FOLDER/home/figures/" RECENT_FOLDER);
}

/* Replace the first log by runs of entries, each given by its length and its day from 1
 * February on. */
static void
store_dates(const int runs[4][2])
{
    hospitals_clear(&auditor.hospitals);
    (void)hospitals_begin(&auditor.hospitals, 0, 1);
    for (size_t i = 0; i < 4; i++) {
        for (int k = 0; k < runs[i][0]; k++) {
            hospitals_adopt(&auditor.hospitals, 0, CHARTER_POLICY, 1,
                            FEBRUARY_MS + DAYS_MS(runs[i][1]));
        }
    }
    exported_home(&auditor, 0);
}

static void
a_wrong_clock_hides_no_recent_entry(void **state)
{
    static const struct {
        int runs[4][2];
        uint64_t earliest, latest;
    } rows[] = {{{{0}}, 0, 0},
                {{{300, 5}}, 0, 0},
                {{{300, -40}}, 299, 299},
                {{{300, -40}, {77, 0}}, 300, 300},
                {{{300, -2}, {9, -1}, {50, 3}}, 300, 300},
                {{{300, -40}, {3, 2}, {100, -9000}, {20, 9}}, 0, 300},
                {{{300, -40}, {3, 2}, {100, -9000}}, 0, 300},
                {{{100, -50}, {60, 900}, {140, -40}, {20, 9}}, 0, 300}};
    (void)state;

    for (size_t i = 0; i < sizeof rows / sizeof *rows; i++) {
        struct store *store;
        struct held held;
        store_dates(rows[i].runs);
        OK(sources_home(auditor.home, &store));
        OK(held_open(store, text_view(auditor.hospitals.now[0]->origin), &held));
        assert_in_range(recent_first_entry(&held, trail_month_of(FEBRUARY_MS)),
                        rows[i].earliest, rows[i].latest);
        held_close(&held);
        store_close(store);
    }
}

static const uint8_t *
hash_of(const char *pack)
{
    const struct policy_set *all = auditor.hospitals.world.policy;
    return policy_set_hash(all, policy_set_find(all, pack, strlen(pack)));
}

static void
only_a_named_pack_rereads_a_log(void **state)
{
    static const struct {
        const char *packs[2];
        bool rereads;
    } steps[] = {{{NULL}, true},
                 {{"chuanyu-2022"}, false},
                 {{"chuanyu-2022", WORLD_PACK}, true},
                 {{WORLD_PACK, "taiyuan-2024"}, false},
                 {{"taiyuan-2024"}, true}};
    static struct facts_log log;
    struct store *store;
    struct charter *charter;
    (void)state;
    (void)store_logs(0);
    OK(sources_home(auditor.home, &store));
    OK(sources_charter(store, FIXTURE_NETWORK, &charter));

    for (size_t i = 0; i < sizeof steps / sizeof *steps; i++) {
        struct policy_set *policy = policy_set_load_catalog();
        for (size_t k = 0; k < 2 && steps[i].packs[k] != NULL; k++) {
            OK(policy_set_add_embedded(policy, hash_of(steps[i].packs[k])));
        }
        struct facts_source from = {
            .home = auditor.home, .store = store, .policy = policy, .now_ms = auditor.now_ms};
        OK(facts_update(&from, charter, auditor.hospitals.now[0]->origin, &log));
        assert_int_equal(from.read, steps[i].rereads ? auditor.hospitals.now[0]->count : 0);
        facts_free(&log);
        policy_set_free(policy);
    }
    charter_free(charter);
    store_close(store);
}

static void
new_reasons_or_items_change_the_stamp_of_all_facts(void **state)
{
    (void)state;
    struct policy_set *policy = policy_set_load_catalog();
    const struct hash bare = facts_rules(policy);
    OK(policy_set_add_embedded(policy, hash_of(WORLD_PACK)));
    const struct hash with_reasons = facts_rules(policy);
    assert_false(hash_equal(&bare, &with_reasons));

    struct network_item item = {.kind = "lab", .name_zh = "虚构甲"};
    assert_true(network_item_derive(&item));
    OK(policy_set_add_items(policy, FIXTURE_NETWORK, &item, 1));
    const struct hash with_item = facts_rules(policy);
    assert_false(hash_equal(&with_reasons, &with_item));
    policy_set_free(policy);
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(the_early_figures_are_the_final_ones),
        cmocka_unit_test(a_short_history_is_read_once),
        cmocka_unit_test(a_wrong_clock_hides_no_recent_entry),
        cmocka_unit_test(only_a_named_pack_rereads_a_log),
        cmocka_unit_test(new_reasons_or_items_change_the_stamp_of_all_facts),
    };
    exported_open(&auditor);
    const int failed = cmocka_run_group_tests(tests, NULL, NULL);
    exported_close(&auditor);
    return failed;
}
