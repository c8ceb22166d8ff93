/* figures/heartbeat_io.h: distinguishes a long update of the figures from one that is stuck.
 * After an unfinished update, the next one records progress only once it is past the hospital
 * at which the earlier one stopped.  Otherwise a worker that fails at the same place every
 * minute would look healthy. */
#ifndef NODE_FIGURES_HEARTBEAT_IO_H
#define NODE_FIGURES_HEARTBEAT_IO_H

#include "proto/base.h"

struct heartbeat {
    const char *home;
    /* The seconds by which the caller's clock is ahead of the system clock. */
    int64_t offset_s;
    /* The position, from 1, of the hospital that is being counted, and of the one at which an
     * unfinished update stopped (0 if there was none). */
    uint64_t hospital, ended_at;
    /* The entries of the logs that are finished, those read of the present log, and those of
     * all exchange logs. */
    uint64_t finished, in_log, entries;
};

/* Begin to track an update's progress.  Hold cache_lock from this call to the end of the
 * update. */
struct heartbeat heartbeat_begin(const char *home, int64_t offset_s);
/* Record progress, if the update is past the hospital `ended_at`.  A zeroed struct records
 * nothing. */
void heartbeat_note(const struct heartbeat *heartbeat);
void heartbeat_finish(const struct heartbeat *heartbeat);

/* Whether an update has made progress in the last twenty minutes. */
bool heartbeat_is_recent(const char *home, int64_t now_s);

struct heartbeat_progress {
    uint64_t read, entries;
};
/* Get the progress of an update that is under way.  Returns false if there is none, or if it
 * has made no progress recently. */
bool heartbeat_progress(const char *home, int64_t now_s, struct heartbeat_progress *out);

#endif
