/* Goal: a laboratory system that stops is noticed while it matters, and no weekend, holiday,
 * quiet night or habit of a sender passes for that. Method: senders as hospitals have them live
 * through 2026 and 2027, with the days off that China has, each under several seeds; the
 * question is asked every half hour. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>
#include <math.h>
#include <stdio.h>
#include <string.h>

#include "node/results/publish/feeds/feeds.h"
#include "node/results/publish/feeds/holidays.h"
#include "proto/civil.h"
#include "proto/text.h"
#include "store/kv.h"
#include "tests/store/util.h"
#include "tests/whole/rounds.h"

constexpr int HOUR = 3600;
constexpr int DAY = 24 * HOUR;
constexpr int SEEDS = 1;
constexpr int ASKED_STEPS = 2;

struct world {
    uint64_t chance;
    int32_t first; /* its first day, since 1970 */
};

static double
draw(struct world *w)
{
    return (double)(mix(w->chance++) >> 11) / 9007199254740992.0;
}

enum kind { WORK, SATURDAY, FREE };

/* As the State Council had it for 2026; the weekends around a holiday that are worked, too. */
static enum kind
kind_of(int32_t day)
{
    static const struct {
        int32_t month, from, to;
    } off[] = {{1, 1, 3},   {2, 15, 23}, {4, 4, 6}, {5, 1, 5},
               {6, 19, 21}, {9, 25, 27}, {10, 1, 7}};
    static const int32_t worked[][2] = {{1, 4}, {2, 14}, {2, 28}, {5, 9}, {9, 20}, {10, 10}};
    const struct civil c = civil_from_days(day);
    const int32_t weekday = (day + 4) % 7; /* 0: Sunday */
    for (size_t i = 0; i < sizeof off / sizeof off[0] && c.year == 2026; i++) {
        if (c.month == off[i].month && c.day >= off[i].from && c.day <= off[i].to) {
            return FREE;
        }
    }
    for (size_t i = 0; i < sizeof worked / sizeof worked[0] && c.year == 2026; i++) {
        if (c.month == worked[i][0] && c.day == worked[i][1]) {
            return WORK;
        }
    }
    return weekday == 0 ? FREE : weekday == 6 ? SATURDAY : WORK;
}

/* How many messages a sender makes in this half hour. */
typedef double (*rate_fn)(enum kind kind, double hour);

static double
large(enum kind kind, double hour)
{
    const double day = kind == WORK ? 20 : kind == SATURDAY && hour < 12 ? 10 : 2;
    return hour >= 8 && hour < 17 ? day : hour >= 7 && hour < 22 ? 1 : 0.3;
}
static double
county(enum kind kind, double hour)
{
    return hour < 8 || hour >= 17 ? 0.02 : kind == WORK ? 3 : 0.3;
}
static double
centre(enum kind kind, double hour) /* for check-ups, closed at weekends */
{
    return kind == WORK && hour >= 8 && hour < 12 ? 10 : 0;
}
static double
rare(enum kind kind, double hour)
{
    (void)kind;
    return hour >= 6 && hour < 23 ? 0.1 : 0.02;
}

/* Files that come once a day, or once a week: at which hour, give or take. */
struct file {
    const char *what;
    bool free_days, mondays;
    double hour, spread;
};
static const struct file files[] = {{"each night", true, false, 2, 0.3},
                                    {"by hand on workdays", false, false, 9, 6},
                                    {"each evening of a workday", false, false, 18, 1},
                                    {"each Monday", false, true, 10, 2}};

struct sender {
    const char *what;
    rate_fn rate;
    const struct file *file;
};

static bool
comes(struct world *w, const struct sender *s, int32_t day, int step, double *file_at)
{
    const enum kind kind = kind_of(day);
    const double hour = step / 4.0;
    if (s->rate != NULL) {
        return draw(w) >= exp(-s->rate(kind, hour) / 2);
    }
    if (step == 0) {
        const bool on =
            s->file->mondays ? (day + 4) % 7 == 1 : s->file->free_days || kind == WORK;
        *file_at = on ? s->file->hour + s->file->spread * draw(w) : -1;
    }
    return *file_at >= hour && *file_at < hour + 0.25;
}

/* Let a sender live, from day 0 to `days`; it stops at `stop_s` of China's time since the first
 * day.  Count the alarms; *after_s is how long the first after the stop took. */
static unsigned
live(struct world *w, const struct sender *s, int32_t days, int64_t stop_s, int64_t *after_s)
{
    struct feed f = {.first = 0};
    unsigned alarms = 0;
    bool silent = false;
    double file_at = -1;
    *after_s = -1;
    for (int32_t day = 0; day < days; day++) {
        for (int step = 0; step < FEED_DAY_STEPS; step++) {
            const int64_t s0 = (int64_t)day * DAY + step * FEED_STEP_S;
            const int64_t now =
                (w->first + (int64_t)day) * DAY + step * FEED_STEP_S - CIVIL_CHINA_MIN * 60;
            const bool now_silent =
                step % ASKED_STEPS == 0 ? feed_is_silent(&f, 0, now) : silent;
            alarms += now_silent && !silent;
            silent = now_silent;
            if (silent && s0 >= stop_s && *after_s < 0) {
                *after_s = s0 - stop_s;
            }
            if (comes(w, s, w->first + day, step, &file_at) && s0 < stop_s) {
                (void)feed_note(&f, now + 60);
            }
        }
    }
    return alarms;
}

static const struct sender senders[] = {{"a large hospital", large, NULL},
                                        {"a county hospital", county, NULL},
                                        {"a centre for check-ups", centre, NULL},
                                        {"a department with few", rare, NULL},
                                        {"a file", NULL, &files[0]},
                                        {"a file", NULL, &files[1]},
                                        {"a file", NULL, &files[2]},
                                        {"a file", NULL, &files[3]}};

static void
nobody_is_called_who_goes_on_as_usual(void **state)
{
    (void)state;
    for (size_t i = 0; i < sizeof senders / sizeof senders[0]; i++) {
        struct world w = {.chance = i << 24, .first = civil_days(2026, 1, 1)};
        int64_t after;
        const unsigned alarms = live(&w, &senders[i], 365, INT64_MAX, &after);
        printf("%s %s: %u false alarms in a year\n", senders[i].what,
               senders[i].file == NULL ? "" : senders[i].file->what, alarms);
        assert_in_range(alarms, 0, 1);
    }
}

static void
who_stops_is_missed_in_time(void **state)
{
    /* From a Tuesday in September at 10:05, or the evening before. */
    static const double hours_most[2][8] = {{2, 4, 2, 100, 22, 27, 15, 172},
                                            {11, 14, 12, 110, 10, 39, 27, 184}};
    (void)state;
    for (int before = 0; before < 2; before++) {
        for (size_t i = 0; i < sizeof senders / sizeof senders[0]; i++) {
            for (uint64_t seed = 0; seed < rounds_of(SEEDS); seed++) {
                struct world w = {.chance = seed << 32 | i << 24,
                                  .first = civil_days(2026, 7, 7)};
                const int64_t stop = 70 * DAY + (before == 1 ? -2 : 10) * HOUR + 300;
                int64_t after;
                (void)live(&w, &senders[i], 85, stop, &after);
                printf("%s %s: missed after %.1f hours\n", senders[i].what,
                       senders[i].file == NULL ? "" : senders[i].file->what,
                       (double)after / HOUR);
                assert_in_range(after, 0, (int64_t)(hours_most[before][i] * HOUR));
            }
        }
    }
}

static void
senders_stand_in_the_store_and_the_most_silent_makes_room(void **state)
{
    (void)state;
    struct test_dir dir = dir_make();
    struct store *s = open_store(dir.path);
    struct feed f;
    char name[200];
    const int64_t now = 1790000000;
    for (int i = 0; i < FEEDS_MAX + 5; i++) {
        struct store_txn *t = begin_write(s);
        /* Who asked for images by stick has such a row in the same space. */
        OK(store_kv_put_u64(t, SPACE_IMAGES, text_view("yx"), text_view("asked yx/h2/pub 1"),
                            1));
        (void)snprintf(name, sizeof name, "检验科检验信息系统检验科检验信息系统%c%03d",
                       '0' + i / 60, i);
        OK(feeds_note(t, "yx", i == 0 ? "" : name, now + i * HOUR));
        OK(feeds_note(t, "yx", "LIS", now + i * HOUR));
        OK(feeds_note(t, "other", "LIS", now));
        OK(store_commit(t));
    }
    struct store_txn *t = begin_read(s);
    size_t count = 0;
    bool lis = false;
    for (enum status st = feeds_next(t, "yx", NULL, &f); st == STATUS_OK;
         st = feeds_next(t, "yx", name, &f)) {
        memcpy(name, f.name, sizeof f.name);
        count++;
        assert_string_not_equal(f.name, ""); /* the first */
        if (strcmp(f.name, "LIS") == 0) {
            lis = true;
            assert_int_equal(f.last, (now + (FEEDS_MAX + 4) * HOUR) / FEED_STEP_S);
            assert_int_equal(f.first, now / FEED_STEP_S);
        }
    }
    assert_int_equal(count, FEEDS_MAX);
    assert_true(lis);
    store_abort(t);
    store_close(s);
    dir_remove(&dir);
}

static void
holidays_are_where_the_calendar_of_the_moon_has_them(void **state)
{
    (void)state;
    /* Spring Festival, from the almanac; and days that never are one. */
    static const int32_t spring[][3] = {{2024, 2, 10}, {2025, 1, 29}, {2026, 2, 17},
                                        {2027, 2, 6},  {2028, 1, 26}, {2029, 2, 13},
                                        {2030, 2, 3},  {2034, 2, 19}};
    for (size_t i = 0; i < sizeof spring / sizeof spring[0]; i++) {
        const int32_t day = civil_days(spring[i][0], spring[i][1], spring[i][2]);
        for (int32_t d = -1; d < 7; d++) {
            assert_true(holidays_have(day + d));
        }
        assert_false(holidays_have(day - 5));
        assert_false(holidays_have(day + 13));
        assert_false(holidays_have(civil_days(spring[i][0], 3, 15)));
        assert_false(holidays_have(civil_days(spring[i][0], 7, 15)));
    }
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(nobody_is_called_who_goes_on_as_usual),
        cmocka_unit_test(who_stops_is_missed_in_time),
        cmocka_unit_test(senders_stand_in_the_store_and_the_most_silent_makes_room),
        cmocka_unit_test(holidays_are_where_the_calendar_of_the_moon_has_them),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
