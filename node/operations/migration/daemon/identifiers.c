/* identifiers.c: the upgrade to format 7, which stores a patient's identifier only once
 * (publish/copies.h). */
#include "proto/base.h"

#include "node/operations/migration/daemon/upgrade.h"
#include "node/results/publish/copies.h"
#include "node/results/publish/daemon/meanings.h"
#include "store/log.h"

enum status
upgrade_identifiers(struct network *network)
{
    enum { WRITE_BYTES = 65536 };
    struct store_txn *txn;
    struct store_log log = {0};
    struct meanings meanings;
    TRY(copies_gather(network->engine->store, network->name, network->pub.id));
    TRY(store_begin_write(network->engine->store, STORE_EXCHANGE, WRITE_BYTES, &txn));
    enum status st = store_log_get(txn, network->pub.id, &log);
    THEN(st, meanings_read(network, txn, &meanings));
    THEN(st, log.size > 0 ? meanings_settle(network, txn, &meanings, true) : STATUS_OK);
    if (st != STATUS_OK) {
        store_abort(txn);
        return st == STATUS_NOT_FOUND ? STATUS_OK : st;
    }
    return store_commit(txn);
}
