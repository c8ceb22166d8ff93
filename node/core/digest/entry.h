/* entry.h: a Digest of a publication log (log.proto). Pure. */
#ifndef NODE_DIGEST_ENTRY_H
#define NODE_DIGEST_ENTRY_H

#include "crypto/sha256.h"
#include "proto/base.h"

enum {
    DIGEST_ENTRIES_MAX = 262144, /* in the stretch of one digest */
    DIGEST_ENTRY_BYTES_MAX = 96
};

/* Whose patients the set has: those of entries [from, to). */
struct digest_entry {
    uint64_t from, to;
    int64_t since_s, until_s; /* of the first one of a log: 0, and the time of writing */
    uint32_t count;
    struct hash hash;
};

/* Read any entry of a publication log that a stranger may have written.
 *
 * STATUS_OK
 * STATUS_NOT_FOUND  it is of another kind, also of a later release.
 * STATUS_MALFORMED  no entry, or a Digest over the limits: no set can belong to it. */
MUST_USE enum status digest_read(struct view entry, struct digest_entry *out);

/* Write the entry. Returns how long it is. */
size_t digest_write(const struct digest_entry *d, uint8_t out[DIGEST_ENTRY_BYTES_MAX]);

#endif
