/* source/daemon/sources.h: what other parts may ask about the sources. */
#ifndef NODE_SOURCE_DAEMON_SOURCES_H
#define NODE_SOURCE_DAEMON_SOURCES_H

#include "node/core/engine/core.h"
#include "node/core/logs/gaps.h"

/* Add to `gaps` the gap of each polled source that has one, and a gap if the profiles or
 * the code map are unreadable. */
MUST_USE enum status sources_find_gaps(struct network *network, struct store_txn *txn,
                                       struct gaps *gaps);

/* Return the institution code of the hosted clinic that owns the source or feed `name`, or
 * "". */
const char *sources_clinic_of(const struct network *network, const char *name);

/* Return the gaps in this node's results.  Unless `fresh` is set, they may come from a cache
 * that lasts up to ten seconds.  If the search fails, the last known gaps are returned. */
const struct gaps *engine_own_gaps(struct network *network, struct store_txn *txn, bool fresh);
/* Return whether this hospital may have results that its signed log lacks, as after a
 * restore. */
bool engine_lacks_results(struct network *network, struct store_txn *txn);

#endif
