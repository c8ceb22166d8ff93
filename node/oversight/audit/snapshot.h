/* audit/snapshot.h: shares a read transaction among many reads of single entries.
 *
 * Reading one archived entry decompresses and hashes its whole tile, which the transaction then
 * keeps.  Reads in the log's order therefore pay for a tile about once.  The transaction is
 * renewed often, because it keeps the daemon from reusing pages.  Pure: reads the store. */
#ifndef NODE_AUDIT_SNAPSHOT_H
#define NODE_AUDIT_SNAPSHOT_H

#include "store/store.h"

enum { SNAPSHOT_READS_MAX = 1024, SNAPSHOT_BYTES_MAX = 1024 * 1024 };

/* A zeroed struct holds no transaction. */
struct snapshot {
    struct store_txn *txn;
    uint64_t reads;
};

/* Make snapshot->txn ready for one more read, which may invalidate the views of earlier reads.
 * If `store` is NULL, so is the transaction.  Returns the statuses of store_begin_read. */
MUST_USE enum status snapshot_prepare(struct snapshot *snapshot, struct store *store);
/* End the transaction, if there is one.  Call this after the last read, and before anything
 * that may wait or that begins another transaction. */
void snapshot_release(struct snapshot *snapshot);

#endif
