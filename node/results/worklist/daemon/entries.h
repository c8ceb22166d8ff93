/* worklist/daemon/entries.h: stores the entries of each clinic, encrypted. */
#ifndef NODE_WORKLIST_DAEMON_ENTRIES_H
#define NODE_WORKLIST_DAEMON_ENTRIES_H

#include "node/results/publish/daemon/publishing.h"

/* Erase the worklist entries that `erasure` selects, by the same rules as quarantined messages,
 * and add their number to *count. */
MUST_USE enum status worklist_erase(const struct network *network, struct store_txn *txn,
                                    const struct quarantine_erasure *erasure, uint64_t *count);

#endif
