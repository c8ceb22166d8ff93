/* audit/trail/clock.h: finds the entries of a log that a wrong clock dated.
 *
 * Entries are appended in the order of time.  Where their dates contradict each other, the
 * dates of most entries are taken as right.  Pure. */
#ifndef NODE_AUDIT_TRAIL_CLOCK_H
#define NODE_AUDIT_TRAIL_CLOCK_H

#include <stddef.h>
#include <stdint.h>

#include "proto/status.h"

/* Entries one after the other whose dates do not leap. */
struct clock_run {
    uint64_t from, count;
    int64_t first_ms, last_ms;
    bool ahead; /* dated after the present */
};
/* All zero at first. */
struct clock_runs {
    struct clock_run *at;
    size_t count, room;
};

enum { CLOCK_RUNS_MAX = 128 * 1024 };

/* Take the date of the next entry.  Dates may differ by `skew_ms` without being wrong, and
 * nothing can be dated after `now_ms`, which stays the same for one log. */
void clock_take(struct clock_runs *c, uint64_t entry, int64_t at_ms, int64_t skew_ms,
                int64_t now_ms);

/* Take the dates of the entries that follow, which were taken apart. */
void clock_join(struct clock_runs *c, const struct clock_runs *next, int64_t skew_ms);

/* Remove the runs with right dates: *first_ms and *last_ms become the dates between which they
 * lie (INT64_MAX and INT64_MIN: there are none).  What remains is wrong, or `ahead`: then
 * perhaps this machine's clock is wrong.  Neighbours are joined, so that one wrong clock is one
 * run. */
void clock_judge(struct clock_runs *c, int64_t skew_ms, int64_t *first_ms, int64_t *last_ms);

/* The dates that a wrong run bears, and those between which it was really written. */
struct clock_periods {
    int64_t dated_from_ms, dated_to_ms;
    int64_t written_from_ms, written_to_ms;
};
/* `wrong` is a run that clock_judge has left, and `all` has the runs from before that call. */
struct clock_periods clock_periods_of(const struct clock_runs *all,
                                      const struct clock_run *wrong, int64_t now_ms);

/* Whether such entries may count in this month wrongly, or may be missing from it (month.c). */
bool clock_concerns_month(const struct clock_periods *p, int32_t month);

/* Replace the runs by a copy of `count` others. */
void clock_set(struct clock_runs *c, const void *runs, size_t count);

/* Make the older runs one, so that judging stays cheap.  None of them may be wrong. */
void clock_compact(struct clock_runs *d);
void clock_free(struct clock_runs *c);

#endif
