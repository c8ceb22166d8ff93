/* meanings.h: tracks whether the published reports have been checked against the current code
 * map and patient tables.  import/remap_job.h describes the work that checks them. */
#ifndef NODE_PUBLISH_DAEMON_MEANINGS_H
#define NODE_PUBLISH_DAEMON_MEANINGS_H

#include "node/core/engine/engine.h"

struct meanings {
    /* A version stamp of the code map, the patient tables and the charter's sensitive items.
     * It fits a JSON number. */
    uint64_t edition;
    uint64_t mappings;  /* the same without the patient tables */
    uint64_t updated_s; /* when the data directory was last updated; 0: never */
    bool is_unused;     /* Nothing was published yet. */
    bool is_changed;    /* Reports were published under another edition. */
    bool is_remapped;   /* And more than a patient table has changed. */
    /* An earlier release published the reports, and they were never checked against the code
     * map. */
    bool is_assumed;
    /* A mapping change of the last 30 days could not be applied to some reports. */
    bool awaits_resending;
};

MUST_USE enum status meanings_read(const struct network *network, struct store_txn *txn,
                                   struct meanings *out);

/* Record that the published reports agree with the `edition` and the `mappings` of `agreed`.
 * If its `edition` is 0, they agree only with the mappings. */
MUST_USE enum status meanings_settle(const struct network *network, struct store_txn *txn,
                                     const struct meanings *agreed, bool is_assumed);

MUST_USE enum status meanings_await_resending(const struct network *network,
                                              struct store_txn *txn, bool awaits);

/* Record that reports are being published under the current edition, so that a code map row is
 * noticed even if it is deleted again later. */
MUST_USE enum status meanings_note_use(const struct network *network, struct store_txn *txn);

#endif
