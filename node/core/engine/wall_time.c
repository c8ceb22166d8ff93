/* engine/wall_time.c: the time that the engine stores and decides by.  It is the system clock
 * unless the peers overrule that. */
#include <time.h>

#include "node/core/engine/clock.h"

struct clock_vote *
engine_clock_vote(void)
{
    static struct clock_vote vote;
    return &vote;
}

int64_t
engine_system_ms(void)
{
    struct timespec now;
    clock_gettime(CLOCK_REALTIME, &now);
    return (int64_t)now.tv_sec * 1000 + now.tv_nsec / 1000000;
}

int64_t
engine_system_offset_ms(void)
{
    return engine_system_ms() - net_time_ms();
}

int64_t
engine_clock_error_ms(void)
{
    const int64_t own_ms = engine_system_offset_ms();
    return own_ms - clock_vote_offset(engine_clock_vote(), own_ms);
}

int64_t
engine_now_ms(void)
{
    const int64_t monotonic_ms = net_time_ms();
    return monotonic_ms +
           clock_vote_offset(engine_clock_vote(), engine_system_ms() - monotonic_ms);
}
