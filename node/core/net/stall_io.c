#include "node/core/net/stall_io.h"

#include <time.h>

constexpr int SECOND_US = 1000000;
constexpr int MINUTE_US = 60 * SECOND_US;

thread_local struct stall stall_of_loop;

static int64_t
clock_us(clockid_t clock)
{
    struct timespec now = {0};
    (void)clock_gettime(clock, &now);
    return (int64_t)now.tv_sec * SECOND_US + now.tv_nsec / 1000;
}

static struct stall_time
longer(struct stall_time a, struct stall_time b)
{
    a.wall_us = b.wall_us > a.wall_us ? b.wall_us : a.wall_us;
    a.cpu_us = b.cpu_us > a.cpu_us ? b.cpu_us : a.cpu_us;
    return a;
}

/* Read the clocks, and forget what lies before the last minute. */
static struct stall_time
advance(struct stall *stall)
{
    const struct stall_time now = {clock_us(CLOCK_MONOTONIC),
                                   clock_us(CLOCK_THREAD_CPUTIME_ID)};
    const int64_t minute = now.wall_us / MINUTE_US;
    if (minute != stall->minute) {
        stall->last_minute =
            minute == stall->minute + 1 ? stall->this_minute : (struct stall_time){0};
        stall->this_minute = (struct stall_time){0};
        stall->minute = minute;
    }
    return now;
}

void
stall_begin(struct stall *stall)
{
    stall->began = advance(stall);
}

void
stall_end(struct stall *stall)
{
    const struct stall_time now = advance(stall);
    const struct stall_time took = {now.wall_us - stall->began.wall_us,
                                    now.cpu_us - stall->began.cpu_us};
    if (stall->began.wall_us != 0) {
        stall->this_minute = longer(stall->this_minute, took);
    }
}

json_t *
stall_json(struct stall *stall)
{
    (void)advance(stall);
    const struct stall_time most = longer(stall->this_minute, stall->last_minute);
    return json_pack("{s:f,s:f}", "wall", (double)most.wall_us / SECOND_US, "cpu",
                     (double)most.cpu_us / SECOND_US);
}
