/* raw.h: for whoever reads a whole store: entries and tiles without the checks of log.h, as all
 * hashes are computed again.  Statuses as there. */
#ifndef STORE_RAW_H
#define STORE_RAW_H

#include "store/log.h"

MUST_USE enum status store_raw_entries(struct store_txn *t, uint32_t id, uint64_t from,
                                       size_t count, struct view *out, size_t *got);
MUST_USE enum status store_raw_tile(struct store_txn *t, uint32_t id, unsigned level,
                                    uint64_t index, unsigned width, struct view *out);

/* If this transaction took the full tile `index` from the archive, and `first` is the view of
 * its first entry from there, return the TILE_HASHES leaf hashes that it computed from those
 * bytes, and set *root to their root.  Otherwise return NULL.  The hashes live as long as the
 * transaction. */
const struct hash *store_raw_hashes(const struct store_txn *txn, uint32_t id, uint64_t index,
                                    struct view first, struct hash *root);
/* Return the size of the archived tiles that the transaction keeps until it ends. */
size_t store_raw_cached_bytes(const struct store_txn *txn);

/* Give back the memory of pages that were read.  LMDB maps its file, and a limit on the memory
 * of the process may count what it has touched.  Pages are read again if they are wanted. */
void store_raw_forget(struct store *s);

#endif
