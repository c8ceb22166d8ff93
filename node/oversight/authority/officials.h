/* authority/officials.h: the officials whom a root document lists.  Pure. */
#ifndef NODE_AUTHORITY_OFFICIALS_H
#define NODE_AUTHORITY_OFFICIALS_H

#include "crypto/keyfile.h"
#include "node/core/charter/document.h"

struct official {
    char name[INSTITUTION_CHARS_MAX + 1];
    uint8_t public_key[KEY_BYTES]; /* Ed25519 */
    bool signs[CHARTER_KIND_COUNT];
};

struct officials {
    size_t count;
    struct official at[CHARTER_KEYS_MAX];
    uint32_t thresholds[CHARTER_KIND_COUNT];
};

/* Read the officials and thresholds from a root document.  Returns STATUS_OK, STATUS_TOO_BIG,
 * or a status of charter_row_open. */
MUST_USE enum status officials_read(const struct charter_document *root, struct officials *out);

/* The official with this key, or NULL. */
const struct official *officials_find(const struct officials *all,
                                      const uint8_t public_key[KEY_BYTES]);

/* Return the official who owns this secret key, or NULL. */
const struct official *officials_find_key(const struct officials *all,
                                          const struct keyfile *key);

/* Return whether `official`, which may be NULL, signs member lists or roots, and is therefore
 * entrusted with the network keys.  Signers of roots count because they replace other
 * officials' lost keys. */
bool official_keeps_keys(const struct official *official);

bool official_has_signed(const struct official *official,
                         const struct charter_document *document);
/* The start of a public key in hexadecimal, for people to compare. */
enum { OFFICIAL_FINGERPRINT_CHARS = 17 };
void official_fingerprint(const uint8_t public_key[KEY_BYTES],
                          char out[OFFICIAL_FINGERPRINT_CHARS]);
/* Whether the key signs only roots, as a recovery key does. */
bool official_is_reserve(const struct official *official);
bool official_name_is_valid(const char *name);
size_t officials_who_sign(const struct officials *all, enum charter_kind kind);
/* Return whether two results of officials_read have the same officials, roles and
 * thresholds. */
bool officials_equal(const struct officials *a, const struct officials *b);

/* Build the unsigned root document that lists these officials.  If `previous` is not NULL, the
 * new root links to it and copies its lists of void documents.  The caller frees *file. */
MUST_USE enum status officials_write(struct officials *all, struct charter_header *header,
                                     const struct charter_document *previous, uint8_t **file,
                                     size_t *count, char reason[CHARTER_REASON_CHARS]);

#endif
