/* cursor.h: walks the named values of one space (kv.h) whose names begin with a prefix.
 *
 *     struct cursor c = cursor_under(txn, SPACE_X, network, prefix);
 *     while (cursor_next(&c)) { ... c.name, c.value ... }
 *     return c.status;
 *
 * The names come in sorted order, and the prefix itself is not among them. */
#ifndef STORE_CURSOR_H
#define STORE_CURSOR_H

#include "store/kv.h"

struct cursor {
    struct view name;   /* a copy of the current row's name, which survives writes */
    struct view value;  /* the current row's value, valid until the next write */
    enum status status; /* why cursor_next failed; STATUS_OK at the normal end */
    /* The other members are private. */
    struct store_txn *txn;
    uint8_t space;
    struct view network;
    size_t prefix_count;
    uint8_t bytes[STORE_KV_NAME_BYTES_MAX];
};

/* The cursor borrows `network`, and copies `prefix`, which may be empty. */
struct cursor cursor_under(struct store_txn *txn, uint8_t space, const char *network,
                           struct view prefix);
/* Go on after `name`, which begins with the prefix, and need not exist. */
void cursor_skip_to(struct cursor *cursor, struct view name);
/* Go to the next row.  False: there is none, or `status` says why it cannot be read. */
MUST_USE bool cursor_next(struct cursor *cursor);
/* Delete the current row. */
MUST_USE enum status cursor_drop(const struct cursor *cursor);

/* Take one step without a cursor: find the first name after `after` that shares its first
 * `prefix_count` bytes.  STATUS_NOT_FOUND: there is none. */
MUST_USE enum status store_kv_next_under(struct store_txn *txn, uint8_t space,
                                         struct view network, struct view after,
                                         size_t prefix_count, struct view *name,
                                         struct view *value);

/* Delete all rows whose names are longer than the prefix and begin with it. */
MUST_USE enum status store_kv_drop_under(struct store_txn *txn, uint8_t space,
                                         const char *network, struct view prefix);

/* STATUS_OK: the space has a row of this network.  STATUS_NOT_FOUND: it has none. */
MUST_USE enum status store_kv_any(struct store_txn *txn, uint8_t space, const char *network);

#endif
