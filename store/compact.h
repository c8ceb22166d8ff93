/* compact.h: the form in which a node stores its own long records.
 *
 * A sealed record does not compress, and its bytes are fixed by the hash in its log entry.  The
 * issuer knows the record's key, so it stores that key and the compressed plaintext, encrypted
 * under a key of its own, and rebuilds the same sealed bytes whenever the record is read.  The
 * compact form never leaves the store and its backups (FORMATS 13).
 *
 * The length of a row is one of a few steps, each of which fills LMDB's pages.  A record of a
 * given length can be stored in at most four lengths, its own included, so compression reveals
 * at most two bits about a report to somebody who has the store without the seed. */
#ifndef STORE_COMPACT_H
#define STORE_COMPACT_H

#include "crypto/sha256.h"
#include "proto/limits.h"
#include "proto/status.h"
#include "proto/view.h"

struct compactor; /* Opaque: holds the encryption keys and zstd's state. */

struct compactor *compact_new(void); /* Returns NULL if the mutex cannot be initialized. */
void compact_free(struct compactor *compactor);
void compact_set_key(struct compactor *compactor, const uint8_t seed[KEY_BYTES]);

/* The row for a record with the hash `sealed` and the key `k`: its compact form, which is valid
 * until the next call, or else `record` itself.  Only the store's writer calls this. */
struct view compact_make(struct compactor *compactor, struct view record,
                         const struct hash *sealed, const uint8_t k[KEY_BYTES]);

/* The length of the record if `row` is an undamaged compact form of the record with this hash,
 * and otherwise 0.  It needs no key. */
size_t compact_record_bytes(struct view row, const struct hash *sealed);

/* Rebuild the sealed record from a compact row; `record_bytes` comes from compact_record_bytes.
 * Any thread may call this.  STATUS_BAD_KEY: no key, or the wrong key, was set.  Other failures
 * are STATUS_CORRUPT and STATUS_NO_MEMORY. */
MUST_USE enum status compact_rebuild(struct compactor *compactor, struct view row, uint8_t *out,
                                     size_t record_bytes);

#endif
