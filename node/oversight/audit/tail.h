/* audit/tail.h: reads the end of a stored log, and checks it against the signed checkpoint
 * without reading the entries before it.  Pure: reads snapshots of the store. */
#ifndef NODE_AUDIT_TAIL_H
#define NODE_AUDIT_TAIL_H

#include "node/core/charter/charter.h"
#include "node/oversight/audit/held.h"

/* Get the Merkle root of the log's stored checkpoint.  `charter` may be NULL.  Returns
 * STATUS_BAD_SIGNATURE if the checkpoint is malformed, names another log, or has no valid
 * signature of the log's author. */
MUST_USE enum status tail_signed_root(const struct held *held, const struct charter *charter,
                                      const char *origin, struct hash *root);

/* Whether the first `size` entries of the log have this root. */
bool tail_continues(const struct held *held, uint64_t size, const struct hash *root);

/* Return the unverified time of an entry in ms, or INT64_MAX if the entry is not yet signed or
 * cannot be read. */
int64_t tail_date(const struct held *held, uint64_t index);
/* Return the size at which to cut the log so that it has the entries dated before `until_ms`,
 * plus one more entry to show that the log continues.  Entries before index `from` count as
 * dated earlier.  If the cut is short of the whole log, *root becomes the unverified root at
 * that size; if that root cannot be read, the log is not cut. */
uint64_t tail_cut(const struct held *held, uint64_t from, int64_t until_ms, struct hash *root);

typedef enum status (*tail_entry_fn)(void *ctx, uint64_t index, struct view entry,
                                     const struct hash *leaf);
/* Call `take`, unless it is NULL, for each entry from index `from` to the end.  Returns
 * STATUS_BAD_PROOF if the entries do not hash to `root`, and passes on a failure of `take` or
 * the store. */
MUST_USE enum status tail_read(const struct held *held, uint64_t from, const struct hash *root,
                               tail_entry_fn take, void *ctx);
/* Like tail_read, for the entries from `from` up to, but not including, `to`. */
MUST_USE enum status tail_read_range(const struct held *held, uint64_t from, uint64_t to,
                                     const struct hash *root, tail_entry_fn take, void *ctx);

#endif
