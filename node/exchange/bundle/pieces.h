/* bundle/pieces.h: values that are larger than one value of the store may be. */
#ifndef NODE_BUNDLE_PIECES_H
#define NODE_BUNDLE_PIECES_H

#include "store/kv.h"

enum {
    PIECE_BYTES = 250 * 1000,
    PIECES_BYTES_MAX = 5 * PIECE_BYTES,
    PIECES_NAME_BYTES_MAX = STORE_KV_NAME_BYTES_MAX - 2
};

/* Store a value in place of the one of this name.  STATUS_TOO_BIG, or a status of the store. */
MUST_USE enum status pieces_put(struct store_txn *txn, uint8_t space, struct view network,
                                struct view name, struct view value);

/* Read a value; *out is malloced, and NULL unless STATUS_OK.  STATUS_NOT_FOUND,
 * Or a status of the store. */
MUST_USE enum status pieces_get(struct store_txn *txn, uint8_t space, struct view network,
                                struct view name, uint8_t **out, size_t *count);

/* Get the first PIECE_BYTES of a value, or all of it. */
MUST_USE enum status pieces_begin(struct store_txn *txn, uint8_t space, struct view network,
                                  struct view name, struct view *out);

/* STATUS_NOT_FOUND: there is none of this name. */
MUST_USE enum status pieces_drop(struct store_txn *txn, uint8_t space, struct view network,
                                 struct view name);

/* Find the next name in their order, which may replace `after`.  With `whole`, `after` is the
 * name of a value; else names may begin with it.  A plain value that stands there gives a name
 * that is cut. STATUS_NOT_FOUND: there are no more. */
MUST_USE enum status pieces_next(struct store_txn *txn, uint8_t space, struct view network,
                                 struct view after, bool whole,
                                 uint8_t name[PIECES_NAME_BYTES_MAX], size_t *count);

#endif
