#include "node/core/archive/due.h"

#include "proto/base.h"
#include "proto/bigend.h"
#include "store/cursor.h"
#include "store/kv.h"

/* A row of SPACE_ARCHIVE: log id BE32, size BE64 -> Unix seconds. */
enum { NAME_BYTES = 12 };

static struct view
name_of(uint32_t id, uint64_t size, uint8_t name[NAME_BYTES])
{
    put_be32(name, id);
    put_be64(name + 4, size);
    return (struct view){name, NAME_BYTES};
}

static uint64_t
complete_size(const struct store_log *log)
{
    return log->size - log->size % ARCHIVE_BLOCK_ENTRIES;
}

/* Set *size to the lowest log size above `after` that has a recorded time, or to UINT64_MAX if
 * there is none. */
static enum status
next_noted(struct store_txn *txn, uint32_t id, uint64_t after, uint64_t *size)
{
    uint8_t bytes[NAME_BYTES];
    struct view name, value;
    const enum status st = store_kv_next_under(txn, SPACE_ARCHIVE, text_view(""),
                                               name_of(id, after, bytes), 4, &name, &value);
    *size = st == STATUS_OK && name.count == NAME_BYTES ? get_be64(name.bytes + 4) : UINT64_MAX;
    return st == STATUS_NOT_FOUND ? STATUS_OK : st;
}

enum status
archive_due(struct store_txn *txn, const struct store_log *log, int64_t before_s,
            struct archive_due *out)
{
    uint8_t name[NAME_BYTES];
    struct store_archived archived;
    uint64_t size, at_s;
    *out = (struct archive_due){0};
    TRY(store_archived(txn, log->id, &archived));
    if (complete_size(log) <= archived.to) {
        return STATUS_OK;
    }

    TRY(next_noted(txn, log->id, complete_size(log) - 1, &size));
    out->needs_note = size == UINT64_MAX;
    TRY(next_noted(txn, log->id, archived.to, &size));
    if (size != UINT64_MAX) {
        TRY(store_kv_get_u64(txn, SPACE_ARCHIVE, text_view(""), name_of(log->id, size, name),
                             &at_s));
        out->to = (int64_t)at_s <= before_s ? size : 0;
    }
    return STATUS_OK;
}

enum status
archive_note(struct store_txn *txn, uint32_t id, int64_t now_s)
{
    uint8_t name[NAME_BYTES];
    struct store_archived archived;
    struct store_log log;
    uint64_t size;
    TRY(store_log_get(txn, id, &log));
    TRY(store_archived(txn, id, &archived));
    TRY(next_noted(txn, id, 0, &size));
    while (size <= archived.to) {
        TRY(store_kv_drop(txn, SPACE_ARCHIVE, text_view(""), name_of(id, size, name)));
        TRY(next_noted(txn, id, size, &size));
    }
    return store_kv_put_u64(txn, SPACE_ARCHIVE, text_view(""),
                            name_of(id, complete_size(&log), name), (uint64_t)now_s);
}
