/* sha256_stream.h: SHA-256 of bytes that come in pieces.
 *
 * Like sha256.h, it uses the processor's SHA instructions, which libsodium does not.  Nothing
 * here allocates memory or can fail. */
#ifndef CRYPTO_SHA256_STREAM_H
#define CRYPTO_SHA256_STREAM_H

#include <openssl/sha.h>

#include "crypto/sha256.h"

struct sha256_stream {
    SHA256_CTX state;
};

void sha256_begin(struct sha256_stream *stream);
/* `bytes` may be NULL when `count` is 0. */
void sha256_add(struct sha256_stream *stream, const void *bytes, size_t count);
void sha256_end(struct sha256_stream *stream, uint8_t out[HASH_BYTES]);

#endif
