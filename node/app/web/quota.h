/* web/quota.h: how many different patients one token looked up in the last hour.
 *
 * The window slides by the minute.  A patient is a keyed hash, so no identifier is kept.  Pure.
 */
#ifndef NODE_LIVE_QUOTA_H
#define NODE_LIVE_QUOTA_H

#include "proto/base.h"

enum { QUOTA_MINUTES = 60 };

struct quota_entry {
    uint64_t patient; /* the patient's keyed hash, or 0 in a free slot */
    int64_t minute;   /* the minute of the patient's latest look-up */
};

/* The sliding window of one token.  Initialize it to zero. */
struct quota {
    /* A hash table.  Expired entries are dropped when it is rebuilt. */
    struct quota_entry *entries;
    size_t used, capacity;
    int64_t minute; /* the newest minute of the window */
    /* For each minute of the window, the number of patients whose latest look-up fell in it. */
    uint32_t counts[QUOTA_MINUTES];
};

/* Count a look-up and return 0, or refuse it and return the seconds until it would pass.  A
 * patient who is already in the window always passes. */
unsigned quota_take(struct quota *quota, uint64_t patient, uint32_t limit, int64_t now_s);
void quota_clear(struct quota *quota);

#endif
