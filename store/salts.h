/* salts.h: searches the rows of store_salt_put. */
#ifndef STORE_SALTS_H
#define STORE_SALTS_H

#include "store/kv.h"

/* Read the log's first row at or after *leaf, and set *leaf to its place.
 * STATUS_NOT_FOUND: there is none. */
MUST_USE enum status store_salt_from(struct store_txn *txn, uint32_t log, uint64_t *leaf,
                                     uint8_t salt[STORE_SALT_BYTES], struct view *text);

#endif
