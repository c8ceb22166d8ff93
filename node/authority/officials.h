/* authority/officials.h: the officials whom a root document lists.  Pure. */
#ifndef NODE_AUTHORITY_OFFICIALS_H
#define NODE_AUTHORITY_OFFICIALS_H

#include "crypto/keyfile.h"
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

/* The same for a secret key. */
const struct official *officials_find_key(const struct officials *all,
                                          const struct keyfile *key);

/* Whether the network keys are entrusted to this official; NULL is allowed.  Those who sign
 * roots are included, because they replace a lost key of the others. */
bool official_keeps_keys(const struct official *o);

#endif
