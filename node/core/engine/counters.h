/* engine/counters.h: what the daemon has done since it started, for /metrics.
 *
 * Labels are words of the program, never texts from outside.  They must stay valid for ever. */
#ifndef NODE_STATUS_DAEMON_COUNTERS_H
#define NODE_STATUS_DAEMON_COUNTERS_H

#include "node/core/engine/core.h"

enum counter { COUNTER_MESSAGES, COUNTER_LOOKUPS, COUNTER_OUTCOMES, COUNTERS };

void counters_add(const struct engine *engine, enum counter which, const char *label,
                  size_t count);

/* Count a look-up, and add its duration to the histogram. */
void counters_lookup(const struct engine *engine, const char *result, int64_t took_ms);

#endif
