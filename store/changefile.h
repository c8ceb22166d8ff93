/* changefile.h: helpers for the files of marks and changes in changes.h (internal to
 * store/). */
#ifndef STORE_CHANGEFILE_H
#define STORE_CHANGEFILE_H

#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "store/internal.h"

#define MARKS_HEAD "huren marks 1"
#define CHANGES_HEAD "huren changes 1"
enum { CHANGES_END = 255, CHANGE_HASH_BYTES = 16 };

struct change_key {
    uint16_t count;
    uint8_t bytes[STORE_KEY_BYTES_MAX];
};

/* Map the errno of a failed stdio call to a status. */
static inline enum status
change_trouble(void)
{
    return errno == ENOSPC || errno == EDQUOT ? STATUS_NO_SPACE : STATUS_IO;
}

static inline void
change_put_key(FILE *out, struct view key)
{
    uint8_t count[2];
    put_be16(count, (uint16_t)key.count);
    (void)fwrite(count, 1, sizeof count, out);
    (void)fwrite(key.count == 0 ? (const void *)"" : key.bytes, 1, key.count, out);
}

/* Read a length-prefixed key.  Returns false if the file ends or the key is too long. */
static inline bool
change_get_key(FILE *in, struct change_key *key)
{
    uint8_t count[2];
    if (fread(count, 1, sizeof count, in) != sizeof count) {
        return false;
    }
    key->count = get_be16(count);
    return key->count <= sizeof key->bytes &&
           fread(key->bytes, 1, key->count, in) == key->count;
}

/* The order of keys in LMDB. */
static inline int
change_order(const struct change_key *a, const struct change_key *b)
{
    return view_compare((struct view){a->bytes, a->count}, (struct view){b->bytes, b->count});
}

/* Whether `key` is at or past `to`, the exclusive end of a range.  An empty `to` means no
 * end. */
static inline bool
change_behind(struct view key, const struct change_key *to)
{
    return to->count > 0 && view_compare(key, (struct view){to->bytes, to->count}) >= 0;
}

#endif
