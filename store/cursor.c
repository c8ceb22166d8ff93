#include "store/cursor.h"

#include <assert.h>
#include <string.h>

#include "proto/text.h"

struct cursor
cursor_under(struct store_txn *txn, uint8_t space, const char *network, struct view prefix)
{
    struct cursor cursor = {.name.count = prefix.count,
                            .txn = txn,
                            .space = space,
                            .network = text_view(network),
                            .prefix_count = prefix.count};
    assert(prefix.bytes != NULL && prefix.count <= sizeof cursor.bytes);
    memcpy(cursor.bytes, prefix.bytes, prefix.count);
    return cursor;
}

void
cursor_skip_to(struct cursor *cursor, struct view name)
{
    assert(name.count >= cursor->prefix_count && name.count <= sizeof cursor->bytes);
    memcpy(cursor->bytes, name.bytes, name.count);
    cursor->name.count = name.count;
}

bool
cursor_next(struct cursor *cursor)
{
    struct view found;
    cursor->name.bytes = cursor->bytes;
    const enum status st =
        store_kv_next_under(cursor->txn, cursor->space, cursor->network, cursor->name,
                            cursor->prefix_count, &found, &cursor->value);
    cursor->status = none_is_fine(st);
    if (st == STATUS_OK) {
        /* Damage cannot lengthen the name, because the row's hash covers it. */
        assert(found.count <= sizeof cursor->bytes);
        memcpy(cursor->bytes, found.bytes, found.count);
        cursor->name.count = found.count;
    }
    return st == STATUS_OK;
}

enum status
cursor_drop(const struct cursor *cursor)
{
    return store_kv_drop(cursor->txn, cursor->space, cursor->network, cursor->name);
}

enum status
store_kv_drop_under(struct store_txn *txn, uint8_t space, const char *network,
                    struct view prefix)
{
    struct cursor cursor = cursor_under(txn, space, network, prefix);
    while (cursor_next(&cursor)) {
        TRY(cursor_drop(&cursor));
    }
    return cursor.status;
}

enum status
store_kv_any(struct store_txn *txn, uint8_t space, const char *network)
{
    struct view name, value;
    return store_kv_next(txn, space, text_view(network), text_view(""), &name, &value);
}
