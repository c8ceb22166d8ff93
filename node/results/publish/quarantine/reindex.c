#include "node/results/publish/quarantine/reindex.h"

#include "node/results/publish/quarantine/due.h"
#include "node/results/publish/quarantine/order.h"
#include "node/results/publish/quarantine/share.h"

static const struct view indexes = {(const uint8_t *)"/indexes", 8};
static const struct view outdated = {(const uint8_t *)"outdated", 8};

enum status
quarantine_outdate_indexes(struct store_txn *txn)
{
    return store_kv_put_u64(txn, SPACE_QUARANTINE, indexes, outdated, 1);
}

enum status
quarantine_check_indexes(struct store_txn *txn)
{
    uint64_t is_outdated;
    TRY(store_kv_get_u64(txn, SPACE_QUARANTINE, indexes, outdated, &is_outdated));
    return is_outdated ? STATUS_NOT_YET : STATUS_OK;
}

static enum status
index_records(struct store_txn *txn)
{
    TRY(quarantine_order_clear(txn));
    TRY(quarantine_due_clear(txn));
    TRY(quarantine_clear_ages(txn));

    struct cursor cursor = cursor_under(txn, SPACE_QUARANTINE, "", text_view(""));
    while (cursor_next(&cursor)) {
        struct hash record;
        json_auto_t *description = NULL;
        TRY(cursor.name.count == HASH_BYTES ? STATUS_OK : STATUS_CORRUPT);
        memcpy(record.bytes, cursor.name.bytes, HASH_BYTES);
        TRY(quarantine_description(txn, &record, &description));
        TRY(quarantine_order_add(txn, &record, description));
        TRY(quarantine_due_add(txn, &record, description, 0));
    }
    TRY(cursor.status);
    return store_kv_drop(txn, SPACE_QUARANTINE, indexes, outdated);
}

enum status
quarantine_reindex(struct store *store)
{
    struct store_txn *txn;
    TRY(store_begin_read(store, &txn));
    enum status st = quarantine_check_indexes(txn);
    store_abort(txn);
    if (st != STATUS_NOT_YET) {
        return st;
    }

    do {
        TRY(store_begin_write(store, STORE_EXCHANGE, 65536, &txn));
        st = store_finish(txn, index_records(txn));
    } while (st == STATUS_NO_SPACE && store_grow(store, STORE_EXCHANGE));
    return st;
}
