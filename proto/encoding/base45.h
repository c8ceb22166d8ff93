/* base45.h: bytes as the 45 characters that QR codes pack best (RFC 9285).
 *
 * Readers of QR codes turn bytes into text, each in its own way; these characters survive all
 * of them.  Two bytes take three characters, one byte at the end takes two.  Pure. */
#ifndef PROTO_BASE45_H
#define PROTO_BASE45_H

#include <stddef.h>
#include <stdint.h>

#include "proto/status.h"
#include "proto/view.h"

#define BASE45_CHARS(bytes) ((size_t)(bytes) / 2 * 3 + (size_t)(bytes) % 2 * 2)

/* Write BASE45_CHARS(data.count) characters, no NUL. */
void base45_encode(struct view data, char *out);

/* Decode all of `text` into `out`, which has room for text.count bytes.
 * STATUS_OK, or STATUS_MALFORMED. */
MUST_USE enum status base45_decode(struct view text, uint8_t *out, size_t *count);

#endif
