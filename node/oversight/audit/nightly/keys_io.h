/* audit/nightly/keys_io.h: the index of a closed month's facts, HOME/audit/months/2026-11.keys.
 *
 * The file is an array of struct key_row, sorted like the facts.  It maps the key of a later
 * month's fact to the few old entries that must be read again.
 */
#ifndef NODE_AUDIT_KEYS_IO_H
#define NODE_AUDIT_KEYS_IO_H

#include <stdio.h>

#include "node/oversight/audit/trail/trail.h"

struct key_row {
    uint64_t key : 48; /* the fact's keys_prefix() */
    uint64_t log : 16; /* the closing_place.ordinal of the entry's log */
    uint32_t entry;
    uint32_t digest; /* a salted hash of the fact's digest */
};

/* Return 48 bits made of a fact's topic and the start of its key.  A collision only causes an
 * entry to be read needlessly. */
uint64_t keys_prefix(const struct trail_fact *fact);

/* One month's keys file, open either for writing or for reading.  Zero-initialize it before
 * use. */
struct keys {
    FILE *file;
    uint64_t checksum; /* the running checksum of the rows written */
    struct key_row *rows;
    size_t count, next;
};

/* Append a row to the month's keys file, which the first call creates.  On STATUS_IO, errno is
 * set. */
MUST_USE enum status keys_append(struct keys *keys, const char *home, int32_t month,
                                 const struct key_row *row);
/* Map the month's keys file into memory.  Returns false if the file is missing or does not
 * match `checksum`.  A month without rows has checksum 0 and needs no file. */
bool keys_map(struct keys *keys, const char *home, int32_t month, uint64_t checksum);
/* Close or unmap the file.  Returns STATUS_IO if not all rows could be written. */
enum status keys_close(struct keys *keys);

#endif
