#include "store/salts.h"

#include <string.h>

#include "proto/bigend.h"
#include "store/internal.h"

enum status
store_salt_from(struct store_txn *txn, uint32_t log, uint64_t *leaf,
                uint8_t salt[STORE_SALT_BYTES], struct view *text)
{
    enum status st = store_salt_get(txn, log, *leaf, salt, text);
    if (st != STATUS_NOT_FOUND) {
        return st;
    }

    uint8_t after[STORE_LEAF_KEY_BYTES];
    struct view key, row;
    leaf_key(after, log, *leaf);
    st = row_next(txn, DB_SALTS, view_of(after, sizeof after), sizeof log, &key, &row);
    if (st != STATUS_OK) {
        return st;
    }
    if (key.count != sizeof after || row.count < STORE_SALT_BYTES) {
        return STATUS_CORRUPT;
    }

    *leaf = get_be64(key.bytes + sizeof log);
    memcpy(salt, row.bytes, STORE_SALT_BYTES);
    *text = view_from(row, STORE_SALT_BYTES);
    return STATUS_OK;
}
