#include "node/exchange/bundle/pieces.h"
#include "proto/memory.h"

#include <stdlib.h>
#include <string.h>

enum { PIECES_MAX = PIECES_BYTES_MAX / PIECE_BYTES };
static_assert((int)PIECE_BYTES <= (int)STORE_KV_VALUE_BYTES_MAX, "a piece is one value");

/* The name of piece `i`; `out` has STORE_KV_NAME_BYTES_MAX bytes. */
static struct view
piece_name(struct view name, size_t i, uint8_t *out)
{
    size_t n = name.count < PIECES_NAME_BYTES_MAX ? name.count : PIECES_NAME_BYTES_MAX;
    if (n > 0) {
        memcpy(out, name.bytes, n);
    }
    out[n] = '/';
    out[n + 1] = (uint8_t)('0' + i);
    return (struct view){out, n + 2};
}

enum status
pieces_put(struct store_txn *txn, uint8_t space, struct view network, struct view name,
           struct view value)
{
    uint8_t key[STORE_KV_NAME_BYTES_MAX];
    enum status st = STATUS_OK;
    if (value.count > PIECES_BYTES_MAX || name.count > PIECES_NAME_BYTES_MAX) {
        return STATUS_TOO_BIG;
    }
    for (size_t i = 0; st == STATUS_OK && i < PIECES_MAX; i++) {
        size_t n = value.count < PIECE_BYTES ? value.count : PIECE_BYTES;
        struct view at = piece_name(name, i, key);
        if (n > 0 || i == 0) {
            st = store_kv_put(txn, space, network, at, (struct view){value.bytes, n});
        } else { /* what is left of a longer value */
            st = store_kv_drop(txn, space, network, at);
        }
        value = view_from(value, n);
    }
    return st == STATUS_NOT_FOUND ? STATUS_OK : st;
}

enum status
pieces_get(struct store_txn *txn, uint8_t space, struct view network, struct view name,
           uint8_t **out, size_t *count)
{
    uint8_t key[STORE_KV_NAME_BYTES_MAX], *all = NULL;
    struct view value;
    enum status st = STATUS_OK;
    size_t used = 0;
    *out = NULL;
    *count = 0;
    for (size_t i = 0; st == STATUS_OK && i < PIECES_MAX; i++) {
        st = store_kv_get(txn, space, network, piece_name(name, i, key), &value);
        if (st == STATUS_OK) {
            all = xrealloc(all, used + value.count + 1);
            memcpy(all + used, value.bytes, value.count);
            used += value.count;
        }
    }
    if (all == NULL || (st != STATUS_OK && st != STATUS_NOT_FOUND)) {
        free(all);
        return st;
    }
    *out = all;
    *count = used;
    return STATUS_OK;
}

enum status
pieces_begin(struct store_txn *txn, uint8_t space, struct view network, struct view name,
             struct view *out)
{
    uint8_t key[STORE_KV_NAME_BYTES_MAX];
    return store_kv_get(txn, space, network, piece_name(name, 0, key), out);
}

enum status
pieces_drop(struct store_txn *txn, uint8_t space, struct view network, struct view name)
{
    uint8_t key[STORE_KV_NAME_BYTES_MAX];
    enum status st = store_kv_drop(txn, space, network, piece_name(name, 0, key));
    if (st != STATUS_OK) {
        return st;
    }
    for (size_t i = 1; st == STATUS_OK && i < PIECES_MAX; i++) {
        st = store_kv_drop(txn, space, network, piece_name(name, i, key));
    }
    return st == STATUS_NOT_FOUND ? STATUS_OK : st;
}

enum status
pieces_next(struct store_txn *txn, uint8_t space, struct view network, struct view after,
            bool whole, uint8_t name[PIECES_NAME_BYTES_MAX], size_t *count)
{
    uint8_t key[STORE_KV_NAME_BYTES_MAX];
    struct view found, value;
    struct view from = whole ? piece_name(after, PIECES_MAX, key) : after;
    enum status st = store_kv_next(txn, space, network, from, &found, &value);
    if (st == STATUS_OK) {
        *count = found.count < 2 ? 0 : found.count - 2;
        memcpy(name, found.bytes, *count);
    }
    return st;
}
