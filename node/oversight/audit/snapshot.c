#include "node/oversight/audit/snapshot.h"

#include "store/raw.h"

enum status
snapshot_prepare(struct snapshot *snapshot, struct store *store)
{
    if (store == NULL) {
        return STATUS_OK;
    }

    if (++snapshot->reads % SNAPSHOT_READS_MAX == 0) {
        snapshot_release(snapshot);
        store_raw_forget(store); /* Each read may have mapped pages that no other one needs. */
    }
    if (snapshot->txn != NULL && store_raw_cached_bytes(snapshot->txn) <= SNAPSHOT_BYTES_MAX) {
        return STATUS_OK;
    }

    snapshot_release(snapshot);
    return store_begin_read(store, &snapshot->txn);
}

void
snapshot_release(struct snapshot *snapshot)
{
    store_abort(snapshot->txn);
    snapshot->txn = NULL;
}
