/* exposure.h: which members used, or could read, the versions before a critical correction. */
#ifndef NODE_RECALL_DAEMON_EXPOSURE_H
#define NODE_RECALL_DAEMON_EXPOSURE_H

#include "node/core/engine/engine.h"
#include "node/results/publish/critical.h"

struct exposure {
    /* By institution, the members that are known to have had an earlier version.  Each has
     * `waits` or `acknowledged_s`, and `fetched_ms` if it was given the correction itself.  It
     * has `misses_reissue` unless its node said of each reissue that it reopened the recall. */
    json_t *users;
    uint64_t open_until;  /* The entry that ended the last unrestricted version; 0: none. */
    bool restricted;      /* The new value needs a grant, or was erased. */
    bool withdrawn;       /* There is no new value to fetch. */
    int64_t restricted_s; /* Since when; 0: from the start, or unknown. */
};

/* The caller zeroes `out`, and provides and owns out->users. */
MUST_USE enum status exposure_find(const struct network *n, struct store_txn *txn,
                                   const struct critical_correction *c, struct exposure *out);

#endif
