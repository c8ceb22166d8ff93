/* entry.h: a Digest of a publication log (log.proto). Pure. */
#ifndef NODE_DIGEST_ENTRY_H
#define NODE_DIGEST_ENTRY_H

#include "crypto/sha256.h"
#include "proto/base.h"

enum {
    DIGEST_ENTRIES_MAX = 262144, /* the most log entries that one digest covers */
    DIGEST_ENTRY_BYTES_MAX = 96
};

/* A decoded Digest entry.  Its set holds the patients of log entries [from, to). */
struct digest_entry {
    uint64_t from, to;
    int64_t since_s, until_s; /* the period covered; since_s is 0 in a log's first digest */
    uint32_t count;
    struct hash hash;
};

/* Decode an untrusted entry of a publication log as a Digest.
 *
 * STATUS_NOT_FOUND  the entry is of another kind, or from a later release.
 * STATUS_MALFORMED  the bytes are not an entry, or the Digest violates a limit. */
MUST_USE enum status digest_read(struct view entry, struct digest_entry *out);

/* Encode `entry` as an entry of a publication log, and return its length. */
size_t digest_write(const struct digest_entry *entry, uint8_t out[DIGEST_ENTRY_BYTES_MAX]);

#endif
