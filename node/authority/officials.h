/* authority/officials.h: the officials whom a root document lists.  Pure. */
#ifndef NODE_AUTHORITY_OFFICIALS_H
#define NODE_AUTHORITY_OFFICIALS_H

#include "node/charter/document.h"

struct official {
    char name[INSTITUTION_CHARS_MAX + 1];
    uint8_t public_key[KEY_BYTES]; /* Ed25519 */
    bool signs[CHARTER_KIND_COUNT];
};

struct officials {
    size_t count;
    struct official at[CHARTER_KEYS_MAX];
};

/* STATUS_OK, STATUS_TOO_BIG, or a status of charter_row_open. */
MUST_USE enum status officials_read(const struct charter_document *root, struct officials *out);

/* The official with this key, or NULL. */
const struct official *officials_find(const struct officials *all,
                                      const uint8_t public_key[KEY_BYTES]);

#endif
