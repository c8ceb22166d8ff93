/* exposure.h: which members used, or could read, the versions before a critical correction. */
#ifndef NODE_RECALL_DAEMON_EXPOSURE_H
#define NODE_RECALL_DAEMON_EXPOSURE_H

#include "node/core/engine/engine.h"
#include "node/results/publish/critical.h"

struct exposure {
    /* Maps the code of each member that is known to have had an earlier version to an object.
     * The object has `waits` or `acknowledged_s`; `fetched_ms` if the member was given the
     * correction itself; and `misses_reissue` unless the member's node confirmed for each
     * reissue that it reopened the recall. */
    json_t *users;
    /* The entry that ended the last unrestricted version; 0: none; UINT64_MAX: it still
     * stands. */
    uint64_t open_until;
    bool restricted;      /* The new value needs a grant, or was erased. */
    bool withdrawn;       /* whether the report was withdrawn, leaving no new value to fetch */
    int64_t restricted_s; /* when the restriction began; 0 if from the start, or unknown */
};

/* Find who may have had a version before the correction `correction`.  The caller zeroes `out`,
 * and provides and owns the object out->users. */
MUST_USE enum status exposure_find(const struct network *network, struct store_txn *txn,
                                   const struct critical_correction *correction,
                                   struct exposure *out);

#endif
