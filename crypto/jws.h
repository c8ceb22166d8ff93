/* jws.h: signatures of JSON Web Tokens, by keys as other systems publish them.
 * Source: RFC 7515 (JWS), RFC 7517 and 7518 (keys, ES384, RS384), RFC 8017 8.2.2. */
#ifndef CRYPTO_JWS_H
#define CRYPTO_JWS_H

#include "proto/status.h"
#include "proto/view.h"

/* The supported algorithms are the two that CDS Hooks recommends.  With `none` anybody could
 * sign, and with HMAC whoever can verify a token could also forge one. */
enum jws_algorithm { JWS_NONE, JWS_ES384, JWS_RS384 };

enum { JWS_EC_BYTES = 48, JWS_RSA_BYTES_MIN = 256, JWS_RSA_BYTES_MAX = 1024 };

/* A public key: x and y of a point on P-384, or n and e of RSA; big-endian. */
struct jws_key {
    enum jws_algorithm algorithm;
    struct view x, y; /* For RSA, x is the modulus and y the exponent. */
};

/* Parse an algorithm's name.  Returns JWS_NONE unless it is "ES384" or "RS384". */
enum jws_algorithm jws_algorithm(const char *name);

/* Decode base64url without padding (RFC 4648, 5), the encoding of all parts of tokens and keys.
 * Fails with STATUS_TOO_BIG or STATUS_MALFORMED if the text is invalid or needs more than `max`
 * bytes. */
MUST_USE enum status jws_decode(struct view text, uint8_t *out, size_t max, size_t *count);

/* Verify the signature of `text`, which is the token up to its last dot.
 *
 * STATUS_BAD_SIGNATURE  the signature does not match the key and the text.
 * STATUS_MALFORMED      the key is invalid, such as a point off the curve or a short RSA key.
 * STATUS_NO_MEMORY      an allocation in OpenSSL failed. */
MUST_USE enum status jws_verify(const struct jws_key *key, struct view text,
                                struct view signature);

#endif
