/* timer.h: periodic timers and exponential backoff.  Pure: the caller reads the clock, which
 * must not run backwards. */
#ifndef PROTO_TIMER_H
#define PROTO_TIMER_H

#include <stdint.h>

#include "proto/status.h"

/* Return true, and set *last_ms to now, if `every_ms` has passed since *last_ms.  A *last_ms of
 * 0 means never, and is due at once. */
MUST_USE bool timer_every(int64_t *last_ms, int64_t now_ms, int64_t every_ms);

/* Return the next backoff and store it in *pause_ms: `least_ms` at first, then double each
 * time, up to `most_ms`.  The caller resets *pause_ms to 0 after a success. */
int64_t timer_pause(int64_t *pause_ms, int64_t least_ms, int64_t most_ms);

#endif
