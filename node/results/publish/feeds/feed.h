/* feed.h: detects that a laboratory system has stopped sending.
 *
 * For each sender (MSH-3, or a table's column), the node records in which quarter-hours of the
 * last eight weeks anything arrived, whether by MLLP, FHIR or file.  A silence is compared with
 * the same time of day on similar days, so nights, weekends, half Saturdays and daily files
 * need no configuration.  On public holidays, only traffic that comes on every day of the week
 * is expected.  Pure.
 */
#ifndef NODE_PUBLISH_FEED_H
#define NODE_PUBLISH_FEED_H

#include "proto/base.h"

enum {
    FEED_STEP_S = 900,
    FEED_DAY_STEPS = 96,
    FEED_DAYS = 56,
    FEED_STEPS = FEED_DAYS * FEED_DAY_STEPS,
    FEED_NAME_BYTES = 64 /* longer sender names are truncated */
};

struct feed {
    char name[FEED_NAME_BYTES + 1]; /* the sender's name; "" if it gives none */
    /* the first and last arrival, in quarter-hours since 1970 */
    uint64_t first, last;
    /* One bit per quarter-hour, set if anything arrived, indexed by its number modulo
     * FEED_STEPS. */
    uint8_t steps[FEED_STEPS / 8];
};

/* Record an arrival at `now_s`.  Returns false if nothing changed, because this or a later
 * quarter-hour is already recorded. */
bool feed_note(struct feed *feed, int64_t now_s);

/* Whether the sender has been silent for unusually long.  The time before `up_s`, when the node
 * started, does not count.  After FEED_DAYS without an arrival, the answer is false again. */
bool feed_is_silent(const struct feed *feed, int64_t up_s, int64_t now_s);

/* Does `other` explain why `silent` has stopped?  A hospital that changes its channel or
 * renames a source must not count as incomplete for weeks. */
bool feed_is_successor(const struct feed *other, const struct feed *silent);

#endif
