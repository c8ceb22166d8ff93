/* sealed_io.h: encrypts what a node keeps for itself, under a subkey of one of its secrets.
 *
 * A box is a random nonce and a MAC, SEAL_BYTES together, followed by the content. */
#ifndef NODE_PUBLISH_SEALED_IO_H
#define NODE_PUBLISH_SEALED_IO_H

#include <sodium.h>

#include "node/results/publish/identity.h"

enum { SEAL_BYTES = crypto_secretbox_NONCEBYTES + crypto_secretbox_MACBYTES };

/* Encrypt in place a box of `count` bytes, whose first SEAL_BYTES are still free. */
void sealed_close(const uint8_t secret[KEY_BYTES], const char *label, uint8_t *box,
                  size_t count);

/* Decrypt a box in place.  Return false if it is too short, altered, or has another key. */
MUST_USE bool sealed_open(const uint8_t secret[KEY_BYTES], const char *label, uint8_t *box,
                          size_t count);

#endif
