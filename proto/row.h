/* row.h: the fields of stored rows and of their names, one after the other.  Numbers are
 * big-endian, so that names sort as their numbers do.  Pure.
 *
 * The put functions return how many bytes they wrote; the caller must have room for them.  The
 * take functions move *rest behind the field, or return false if the row is too short for it.
 */
#ifndef PROTO_ROW_H
#define PROTO_ROW_H

#include <stddef.h>
#include <stdint.h>

#include "proto/status.h"
#include "proto/view.h"

/* Write or read a big-endian number of 1 to 8 bytes. */
size_t row_put_number(uint8_t *out, uint64_t number, size_t bytes);
MUST_USE bool row_take_number(struct view *rest, size_t bytes, uint64_t *out);

/* Write or read a text that ends with a zero byte if `ended`, and otherwise at the end of the
 * row.  For reading, `out` needs room for `chars_max` bytes and a zero; a longer text fails. */
size_t row_put_text(uint8_t *out, const char *text, bool ended);
MUST_USE bool row_take_text(struct view *rest, char *out, size_t chars_max, bool ended);

#endif
