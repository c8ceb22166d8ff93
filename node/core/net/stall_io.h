/* net/stall_io.h: the longest piece of work for which all other work had to wait. */
#ifndef NODE_NET_STALL_IO_H
#define NODE_NET_STALL_IO_H

#include "proto/base.h"

/* Tracks the longest piece of work per minute.  Start with a zeroed struct; it is not
 * thread-safe. */
struct stall {
    struct stall_time {
        int64_t wall_us, cpu_us;
    } began, this_minute, last_minute;
    int64_t minute;
};

void stall_begin(struct stall *stall);
void stall_end(struct stall *stall);
/* The longest times of this minute and the last one, in seconds: {wall, cpu}. */
json_t *stall_json(struct stall *stall);

/* Times the iterations of this thread's event loop. */
extern thread_local struct stall stall_of_loop;

#endif
