/* The functions of log.h for records.  A row is the record, or its compact form (compact.h). */
#include <stdlib.h>

#include "proto/memory.h"
#include "store/compact.h"
#include "store/internal.h"
#include "store/log.h"

/* A record that was rebuilt from its compact form.  It lives as long as its transaction. */
struct rebuilt {
    struct rebuilt *next;
    uint8_t bytes[];
};

void
records_release(struct store_txn *txn)
{
    while (txn->rebuilt != NULL) {
        struct rebuilt *next = txn->rebuilt->next;
        free(txn->rebuilt);
        txn->rebuilt = next;
    }
}

void
store_unlock_records(struct store *store, const uint8_t seed[KEY_BYTES])
{
    compact_set_key(store->compactor, seed);
}

static enum status
get_row(struct store_txn *txn, uint32_t id, uint64_t leaf, struct view *row)
{
    uint8_t key[STORE_LEAF_KEY_BYTES];

    leaf_key(key, id, leaf);
    return raw_get(txn, DB_RECORDS, view_of(key, sizeof key), row);
}

static enum status
put_row(struct store_txn *txn, uint32_t id, uint64_t leaf, struct view row)
{
    uint8_t key[STORE_LEAF_KEY_BYTES];
    MDB_val value = mdb_val_of(row);
    struct view there;
    enum status st;

    leaf_key(key, id, leaf);
    if ((st = raw_put_next(txn, DB_RECORDS, view_of(key, sizeof key), &value)) !=
        STATUS_EXISTS) {
        return st;
    }

    /* Replace an existing row that differs, since it may be damaged. */
    st = get_row(txn, id, leaf, &there);
    if (st == STATUS_OK && !view_equal(there, row)) {
        st = raw_put(txn, DB_RECORDS, view_of(key, sizeof key), row, 0);
    }
    return st;
}

static bool
has_hash(struct view record, const struct hash *sealed)
{
    struct hash hash;

    sha256(record.bytes, record.count, &hash);
    return hash_equal(&hash, sealed);
}

enum status
store_record_put_own(struct store_txn *txn, uint32_t id, uint64_t leaf,
                     const struct hash *sealed, struct view record, const uint8_t k[KEY_BYTES])
{
    if (record.count == 0 || record.count > RECORD_BYTES_MAX) {
        return STATUS_TOO_BIG;
    }
    return put_row(txn, id, leaf, compact_make(txn->s->compactor, record, sealed, k));
}

enum status
store_record_put(struct store_txn *txn, uint32_t id, uint64_t leaf, const struct hash *sealed,
                 struct view record)
{
    if (record.count == 0 || record.count > RECORD_BYTES_MAX) {
        return STATUS_TOO_BIG;
    }
    return has_hash(record, sealed) ? put_row(txn, id, leaf, record) : STATUS_BAD_PROOF;
}

enum status
store_record_get(struct store_txn *txn, uint32_t id, uint64_t leaf, const struct hash *sealed,
                 struct view *out)
{
    struct view record;
    enum status st = get_row(txn, id, leaf, &record);

    if (st != STATUS_OK) {
        return st;
    }

    const size_t bytes = compact_record_bytes(record, sealed);
    if (bytes > 0) {
        struct rebuilt *rebuilt = xmalloc(sizeof *rebuilt + bytes);
        rebuilt->next = txn->rebuilt;
        txn->rebuilt = rebuilt;
        TRY(st = compact_rebuild(txn->s->compactor, record, rebuilt->bytes, bytes));
        record = view_of(rebuilt->bytes, bytes);
    }
    if (!has_hash(record, sealed)) {
        return STATUS_CORRUPT;
    }

    *out = record;
    return STATUS_OK;
}

enum status
record_check(struct store_txn *txn, uint32_t id, uint64_t leaf, const struct hash *sealed)
{
    struct view row;
    enum status st = get_row(txn, id, leaf, &row);

    return st != STATUS_OK || compact_record_bytes(row, sealed) > 0 || has_hash(row, sealed)
               ? st
               : STATUS_CORRUPT;
}

enum status
store_record_has(struct store_txn *txn, uint32_t id, uint64_t leaf)
{
    struct view row;

    return get_row(txn, id, leaf, &row);
}

enum status
store_record_drop(struct store_txn *txn, uint32_t id, uint64_t leaf)
{
    uint8_t key[STORE_LEAF_KEY_BYTES];

    leaf_key(key, id, leaf);
    return raw_drop(txn, DB_RECORDS, view_of(key, sizeof key));
}
