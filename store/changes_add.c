/* store/changes_add.c: adding changes to the copy that they were made against (changes.h). */
#include <stdlib.h>
#include <string.h>

#include "proto/memory.h"
#include "store/block.h"
#include "store/changefile.h"
#include "store/changes.h"
#include "store/index.h"
#include "store/internal.h"
#include "store/log.h"

enum {
    COMMIT_BYTES = 32 * 1024 * 1024,
    /* the estimated overhead of a row in the index and its page */
    ROW_BYTES = 64,
    VALUE_BYTES_MAX = 17 * 1024 * 1024 /* larger than any blob with its checksum */
};

struct add {
    struct store *store;
    struct store_txn *txn;
    FILE *in;
    uint8_t *value;
    uint64_t written; /* the estimated bytes written in the current transaction */
    /* For each log id, the number of entries that are in the index.  Later entries become
     * pending, as if they had just been appended. */
    uint64_t indexed[LOGS_MAX + 1];
};

/* Make sure that a write transaction is open for `more` bytes, first committing the current one
 * if it is large. */
static enum status
next_txn(struct add *add, uint64_t more)
{
    enum status st = STATUS_OK;
    add->written += more;
    if (add->txn != NULL && add->written > COMMIT_BYTES) {
        st = store_commit(add->txn);
        add->txn = NULL;
    }
    if (add->txn == NULL && st == STATUS_OK) {
        add->written = more;
        st = store_begin_write(add->store, STORE_EXCHANGE, 2 * COMMIT_BYTES, &add->txn);
    }
    return st;
}

/* ---- the index ---- */

/* Drop the index row that belongs to a row of DB_ENTRIES or DB_OWN which is being deleted. */
static enum status
drop_handle(struct add *add, enum store_db db, struct view key, struct view value)
{
    const struct store_options *options = &add->store->options;
    uint8_t handle[TOKEN_BYTES];
    struct store_log log;
    enum status st = STATUS_OK;
    if (key.count != STORE_LEAF_KEY_BYTES) {
        return STATUS_CORRUPT;
    }

    if (db == DB_OWN) {
        if (value.count < STORE_ROW_CHECK_BYTES + TOKEN_BYTES) {
            return STATUS_CORRUPT;
        }
        memcpy(handle, value.bytes + STORE_ROW_CHECK_BYTES, TOKEN_BYTES);
    } else if ((st = store_log_get(add->txn, get_be32(key.bytes), &log)) != STATUS_OK ||
               options->handle_of == NULL || !options->handle_of(log.origin, value, handle)) {
        return st;
    }

    return none_is_fine(
        index_drop(add->txn, get_be32(key.bytes), get_be64(key.bytes + 4), handle));
}

/* Write the index row for a row of DB_OWN, unless its entry will be indexed later anyway. */
static enum status
put_handle(struct add *add, struct view key, struct view value)
{
    if (key.count != STORE_LEAF_KEY_BYTES ||
        value.count < STORE_ROW_CHECK_BYTES + TOKEN_BYTES || get_be32(key.bytes) > LOGS_MAX) {
        return STATUS_CORRUPT;
    }
    const uint32_t id = get_be32(key.bytes);
    const uint64_t leaf = get_be64(key.bytes + 4);
    return leaf < add->indexed[id]
               ? index_put(add->txn, id, leaf, value.bytes + STORE_ROW_CHECK_BYTES)
               : STATUS_OK;
}

/* ---- a range of rows ---- */

static enum status
drop_one(struct add *add, enum store_db db, const struct change_key *from,
         const struct change_key *to, bool *more)
{
    MDB_val row_key = {from->count, (void *)(uintptr_t)from->bytes}, value;
    MDB_cursor *cursor = NULL;
    struct change_key key;

    TRY(status_of_mdb(mdb_cursor_open(add->txn->mdb, add->store->dbi[db], &cursor)));
    const int rc =
        mdb_cursor_get(cursor, &row_key, &value, from->count == 0 ? MDB_FIRST : MDB_SET_RANGE);
    mdb_cursor_close(cursor);
    *more = rc == 0 && !change_behind(view_of_val(row_key), to);
    if (!*more) {
        return rc == MDB_NOTFOUND ? STATUS_OK : status_of_mdb(rc);
    }
    if (row_key.mv_size > sizeof key.bytes) {
        return STATUS_CORRUPT;
    }

    /* Copy the key, because a write invalidates LMDB's pointers. */
    key.count = (uint16_t)row_key.mv_size;
    memcpy(key.bytes, row_key.mv_data, row_key.mv_size);
    if (db == DB_ENTRIES || db == DB_OWN) {
        TRY(drop_handle(add, db, view_of_val(row_key), view_of_val(value)));
    }
    return raw_drop(add->txn, db, view_of(key.bytes, key.count));
}

static enum status
drop_range(struct add *add, enum store_db db, const struct change_key *from,
           const struct change_key *to)
{
    for (bool more = true; more;) {
        TRY(next_txn(add, ROW_BYTES));
        TRY(drop_one(add, db, from, to, &more));
    }
    return STATUS_OK;
}

/* Read the value of a row. */
static enum status
read_value(struct add *add, struct view *out)
{
    uint8_t count[4];
    if (fread(count, 1, sizeof count, add->in) != sizeof count ||
        get_be32(count) > VALUE_BYTES_MAX) {
        return STATUS_CORRUPT;
    }
    *out = view_of(add->value, get_be32(count));
    return fread(add->value, 1, out->count, add->in) == out->count ? STATUS_OK : STATUS_CORRUPT;
}

static enum status
put_rows(struct add *add, enum store_db db, const struct change_key *from,
         const struct change_key *to)
{
    struct change_key key, last = *from;
    struct view value;
    for (bool first = true;; first = false) {
        if (!change_get_key(add->in, &key)) {
            return STATUS_CORRUPT;
        }
        if (key.count == 0) {
            return STATUS_OK;
        }
        const struct view key_view = view_of(key.bytes, key.count);
        const int order = change_order(&key, &last);
        if (order < 0 || (order == 0 && !first) || change_behind(key_view, to)) {
            return STATUS_CORRUPT;
        }
        last = key;
        enum status st = read_value(add, &value);
        THEN(st, next_txn(add, ROW_BYTES + key.count + value.count));
        THEN(st, raw_put(add->txn, db, key_view, value, 0));
        st = st == STATUS_OK && db == DB_OWN ? put_handle(add, key_view, value) : st;
        TRY(st);
    }
}

/* Drop the index rows of the archived entries of a log that is being replaced. */
static enum status
drop_archived_handles(struct add *add, uint32_t id)
{
    uint8_t origin[ORIGIN_CHARS_MAX];
    struct store_archived archived;
    struct store_log log;
    TRY(store_archived(add->txn, id, &archived));
    if (archived.to == 0) {
        return STATUS_OK;
    }
    TRY(store_log_get(add->txn, id, &log));
    memcpy(origin, log.origin.bytes, log.origin.count);
    return log_drop_handles(add->txn, id, view_of(origin, log.origin.count), archived.to);
}

/* Delete the rows that the node has archived since the earlier copy. */
static enum status
drop_archived_rows(struct add *add)
{
    for (uint32_t id = 1; id <= LOGS_MAX; id++) {
        for (bool more = add->indexed[id] > 0; more;) {
            TRY(archive_drop_rows(add->txn, id, &more));
            TRY(next_txn(add, more ? ARCHIVE_BLOCK_ENTRIES * ROW_BYTES : 0));
        }
    }
    return STATUS_OK;
}

static enum status
add_range(struct add *add, int db)
{
    struct change_key from, to;
    if (db < 0 || db >= DB_COUNT || db == DB_HANDLES || !change_get_key(add->in, &from) ||
        !change_get_key(add->in, &to)) {
        return STATUS_CORRUPT;
    }

    if (db == DB_ENTRIES) {
        if (from.count != STORE_LEAF_KEY_BYTES || get_be32(from.bytes) > LOGS_MAX) {
            return STATUS_CORRUPT;
        }
        uint64_t *indexed = &add->indexed[get_be32(from.bytes)],
                 leaf = get_be64(from.bytes + 4);
        *indexed = leaf < *indexed ? leaf : *indexed;
    }

    TRY(drop_range(add, (enum store_db)db, &from, &to));
    if (db == DB_ENTRIES && get_be64(from.bytes + 4) == 0) {
        TRY(drop_archived_handles(add, get_be32(from.bytes)));
    }
    return put_rows(add, (enum store_db)db, &from, &to);
}

/* ---- the whole file ---- */

/* Index all pending entries, and record each log's size in add->indexed. */
static enum status
index_all(struct add *add)
{
    struct store_log log;
    enum status st = STATUS_OK;
    while (st == STATUS_OK) {
        st = store_index_some(add->store, UINT64_MAX);
    }
    st = st == STATUS_NOT_FOUND ? next_txn(add, 0) : st;
    for (uint32_t id = 1; id <= LOGS_MAX && st == STATUS_OK; id++) {
        st = store_log_get(add->txn, id, &log);
        add->indexed[id] = st == STATUS_OK ? log.size : 0;
        st = st == STATUS_NOT_FOUND ? STATUS_OK : st;
    }
    return st;
}

/* Store how far each log is indexed in this copy, because the copied rows describe the index of
 * the original store. */
static enum status
set_indexed(struct add *add)
{
    enum status st = next_txn(add, 0);
    for (uint32_t id = 1; id <= LOGS_MAX && st == STATUS_OK; id++) {
        struct store_log log;
        st = store_log_get(add->txn, id, &log);
        if (st == STATUS_OK) {
            const uint64_t indexed = add->indexed[id] < log.size ? add->indexed[id] : log.size;
            st = log_set_indexed(add->txn, &log, indexed);
        }
        st = st == STATUS_NOT_FOUND ? STATUS_OK : st;
    }
    return st;
}

enum status
store_changes_add(struct store *store, FILE *changes)
{
    char head[sizeof CHANGES_HEAD];
    struct add *add = xcalloc(1, sizeof *add);
    enum status st;
    add->value = xmalloc(VALUE_BYTES_MAX);
    add->store = store;
    add->in = changes;
    st = fread(head, 1, sizeof head, changes) == sizeof head &&
                 memcmp(head, CHANGES_HEAD, sizeof head) == 0
             ? index_all(add)
             : STATUS_CORRUPT;
    for (int db = 0; st == STATUS_OK && (db = fgetc(changes)) != CHANGES_END;) {
        st = add_range(add, db);
    }

    THEN(st, drop_archived_rows(add));
    THEN(st, set_indexed(add));
    if (st == STATUS_OK) {
        st = store_commit(add->txn);
        add->txn = NULL;
        THEN(st, store_begin_read(store, &add->txn));
        THEN(st, tail_reload(add->txn));
    }

    store_abort(add->txn);

    /* A store must open without its archive, so no archived entry may stay pending. */
    while (st == STATUS_OK && store_index_pending(store) > 0) {
        st = store_index_some(store, UINT64_MAX);
    }

    free(add->value);
    free(add);
    return st == STATUS_CORRUPT && ferror(changes) ? STATUS_IO : st;
}
