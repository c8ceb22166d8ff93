/* Goal: a scheduled backup is due once in each period, at the configured local time, and a
 * failed one is retried.  Method: a clock that runs through several days, minute by minute. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>

#include <cmocka.h>

#include "node/operations/backup/schedule.h"
#include "proto/text.h"

/* 2026-12-24T12:00:00+08:00 */
enum { NOON_S = 1798084800, HOUR_S = 3600 };

static struct config *
configured(const char *backup)
{
    char yaml[200], error[CONFIG_ERROR_CHARS];
    struct config *c;
    snprintf(yaml, sizeof yaml, "institution: h1\nname: x\n%s\n", backup);
    assert_int_equal(config_parse(text_view(yaml), "c", &c, error, sizeof error), STATUS_OK);
    return c;
}

static void
test_due_once_in_each_period(void **state)
{
    (void)state;
    static const char *const cases[][2] = {
        {"", ""},
        {"backup: {target: none}", ""},
        {"backup: {target: /b}", "12:00 02:00 02:00 "},
        {"backup: {target: /b, schedule: '23:45'}", "12:00 23:45 23:45 "},
        {"backup: {target: /b, schedule: 8h}", "12:00 16:00 00:00 08:00 16:00 00:00 08:00 "}};
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        struct config *c = configured(cases[i][0]);
        struct backup_history h = {.made_s = 0};
        char times[200] = "";
        for (int minute = 0; minute < 48 * 60; minute++) {
            if (schedule_is_due(c, &h, 0, NOON_S + minute * 60)) {
                h.tried_s = h.scheduled_s = NOON_S + minute * 60;
                strcpy(h.target, "/b");
                snprintf(times + strlen(times), sizeof times - strlen(times), "%02d:%02d ",
                         (12 + minute / 60) % 24, minute % 60);
            }
        }
        assert_string_equal(times, cases[i][1]);
        config_free(c);
    }
}

static void
test_a_failed_or_killed_attempt_is_retried(void **state)
{
    (void)state;
    struct config *c = configured("backup: {target: /b}");
    struct backup_history h = {
        .scheduled_s = NOON_S - HOUR_S, .tried_s = NOON_S, .target = "/b"};
    for (int killed = 1; killed >= 0; killed--) {
        strcpy(h.error, killed ? "" : "full");
        assert_false(schedule_is_due(c, &h, 0, NOON_S + 599));
        assert_true(schedule_is_due(c, &h, 0, NOON_S + 600));
        assert_true(schedule_is_due(c, &h, NOON_S + 5, NOON_S + 6));
        assert_true(schedule_is_due(c, &h, 0, NOON_S - 1)); /* the clock was set back */
    }
    config_free(c);
}

static void
test_backups_go_on_after_a_clock_that_ran_ahead(void **state)
{
    (void)state;
    enum { YEAR_S = 365 * 24 * HOUR_S };
    struct config *c = configured("backup: {target: /b}");
    const struct backup_history h = {
        .scheduled_s = NOON_S + YEAR_S, .tried_s = NOON_S + YEAR_S, .target = "/b"};
    assert_false(schedule_is_due(c, &h, 0, NOON_S + YEAR_S + HOUR_S));
    assert_true(schedule_is_due(c, &h, 0, NOON_S));
    config_free(c);
}

static void
test_only_a_later_backup_covers_a_decision(void **state)
{
    (void)state;
    const struct backup_history history = {.tried_s = NOON_S};
    assert_true(schedule_covers(&history, NOON_S - 1, NOON_S));
    assert_false(schedule_covers(&history, NOON_S, NOON_S + HOUR_S));
    /* The clock was set back after the backup. */
    assert_false(schedule_covers(&history, NOON_S - HOUR_S, NOON_S - 1));
}

static void
test_an_early_backup_displaces_no_day(void **state)
{
    (void)state;
    struct config *config = configured("backup: {target: /b, keep: 1, schedule: '12:00'}");
    assert_int_equal(schedule_days_kept(config, NOON_S - 1), 2);
    assert_int_equal(schedule_days_kept(config, NOON_S), 1);
    assert_int_equal(schedule_days_kept(config, NOON_S + 12 * HOUR_S), 2);
    config_free(config);
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_only_a_later_backup_covers_a_decision),
        cmocka_unit_test(test_an_early_backup_displaces_no_day),
        cmocka_unit_test(test_due_once_in_each_period),
        cmocka_unit_test(test_backups_go_on_after_a_clock_that_ran_ahead),
        cmocka_unit_test(test_a_failed_or_killed_attempt_is_retried)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
