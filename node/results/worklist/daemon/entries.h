/* worklist/daemon/entries.h: stores the entries of each clinic, encrypted. */
#ifndef NODE_WORKLIST_DAEMON_ENTRIES_H
#define NODE_WORKLIST_DAEMON_ENTRIES_H

#include "node/results/publish/daemon/publishing.h"

/* Erase the worklist entries that `erasure` selects, by the same rules as quarantined messages.
 * Add the number of drafts among them to *count, and set *has_published if there are others. */
MUST_USE enum status worklist_erase(const struct network *network, struct store_txn *txn,
                                    const struct quarantine_erasure *erasure, uint64_t *count,
                                    bool *has_published);

#endif
