/* age.h: encrypted files that several recipients can open, chunk by chunk.
 *
 * Source: c2sp.org/age (age-encryption.org/v1), binary form, X25519 recipients; `age -d` opens
 * what is written here.  A file is a header, 16 bytes, and sealed chunks.  Each chunk opens
 * alone, so damage costs one chunk and not the rest.  Pure: the caller reads and writes files,
 * and gives the random bytes. */
#ifndef CRYPTO_AGE_H
#define CRYPTO_AGE_H

#include <stddef.h>
#include <stdint.h>

#include "crypto/keys.h"
#include "proto/view.h"

enum {
    AGE_CHUNK_BYTES = 65536, /* of plain text in each chunk but the last */
    AGE_SEALED_BYTES = AGE_CHUNK_BYTES + 16,
    AGE_HEADER_BYTES_MAX = 256 * 1024,
    AGE_RECIPIENTS_MAX = 2000,
    AGE_LABEL_CHARS_MAX = 65536
};

/* The key of a file's chunks.  Wipe it after use (sodium_memzero). */
struct age_stream {
    uint8_t key[KEY_BYTES];
};

/* Bytes that age_write_header writes at most. */
size_t age_header_bytes(const char *label, size_t recipient_count);

/* Write header and nonce for `recipients` (X25519 keys that passed keys_vet_x25519; one at
 * least, asserted).  `label`, unless NULL, becomes a first stanza that anybody can read: words
 * of printable ASCII with one blank between them.  `random`: 32 fresh random bytes; the same
 * ones give the same file.  Returns how many bytes were written to `out`. */
size_t age_write_header(const char *label, const uint8_t (*recipients)[KEY_BYTES],
                        size_t recipient_count, const uint8_t random[KEY_BYTES], uint8_t *out,
                        struct age_stream *stream);

/* Find the label of a file that begins with `bytes`; no key is needed.  `*label` points into
 * `bytes`, and is empty if the first stanza has a body or is an X25519 one.
 *
 * STATUS_OK
 * STATUS_MALFORMED  not the header of an age file.
 * STATUS_GAP        `bytes` ends before the header does. */
MUST_USE enum status age_read_label(struct view bytes, struct view *label);

/* Open the header of a file that begins with `bytes` by one of `keys`.  `*header_bytes` is
 * where the first chunk begins.
 *
 * STATUS_OK
 * STATUS_MALFORMED      not the header of an age file, or over AGE_HEADER_BYTES_MAX.
 * STATUS_GAP            `bytes` ends before the header does.
 * STATUS_UNKNOWN_KEY    the file is not sealed to any of `keys`.
 * STATUS_BAD_SIGNATURE  the header was changed. */
MUST_USE enum status age_read_header(struct view bytes, const struct dh_key *keys,
                                     size_t key_count, size_t *header_bytes,
                                     struct age_stream *stream);

/* Seal chunk `index` (from 0).  `plain` has AGE_CHUNK_BYTES, the last one 1 to as many, or 0 in
 * an empty file.  Writes plain.count + 16 bytes to `out`. */
void age_seal_chunk(const struct age_stream *stream, uint64_t index, bool last,
                    struct view plain, uint8_t *out);

/* Open chunk `index`.  Writes sealed.count - 16 bytes to `out`.
 *
 * STATUS_OK
 * STATUS_MALFORMED  a size that this chunk cannot have.
 * STATUS_CORRUPT    damaged, from another place or file, or `last` is not what was sealed. */
MUST_USE enum status age_open_chunk(const struct age_stream *stream, uint64_t index, bool last,
                                    struct view sealed, uint8_t *out);

#endif
