/* quarantine/reindex.h: makes the quarantine's indexes anew after an update.  An earlier
 * release adds and drops records without them, also between a rollback and the next update. */
#ifndef NODE_PUBLISH_QUARANTINE_REINDEX_H
#define NODE_PUBLISH_QUARANTINE_REINDEX_H

#include "store/store.h"

/* Note that an earlier release has had the store. */
MUST_USE enum status quarantine_outdate_indexes(struct store_txn *txn);
/* STATUS_NOT_YET: the indexes are outdated, so their lists and counts must not be shown. */
MUST_USE enum status quarantine_check_indexes(struct store_txn *txn);
/* Make outdated indexes anew, in a transaction of its own.  Every record that waits for its
 * patient is then due, and its retry tells which keys it awaits. */
MUST_USE enum status quarantine_reindex(struct store *store);

#endif
