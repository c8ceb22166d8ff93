/* timer.h: what is done every so often, and pauses between tries.  Pure: the caller reads the
 * clock, which must not run backwards. */
#ifndef PROTO_TIMER_H
#define PROTO_TIMER_H

#include <stdbool.h>
#include <stdint.h>

#include "proto/status.h"

/* Is it due?  *last_ms is when it was due last, and becomes now.  0: never, so it is due at
 * once, however young the clock is. */
MUST_USE bool timer_every(int64_t *last_ms, int64_t now_ms, int64_t every_ms);

/* The pause after one more failure: `least_ms` at first, then twice the last, up to `most_ms`.
 * *pause_ms is the last one; a success sets it to 0. */
int64_t timer_pause(int64_t *pause_ms, int64_t least_ms, int64_t most_ms);

#endif
