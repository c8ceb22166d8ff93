/* line.h: the few text rules that notes, checkpoints, proofs and tile paths
 * share.  Pure; input may be hostile. */
#ifndef CRYPTO_LINE_H
#define CRYPTO_LINE_H

#include <stddef.h>
#include <stdint.h>

#include "proto/status.h"
#include "proto/view.h"

enum { LINE_DECIMAL_CHARS_MAX = 20 };

/* Take the first line off *rest; `line` gets it without its LF.
 * STATUS_NOT_FOUND *rest is empty, STATUS_MALFORMED no LF; both change nothing. */
MUST_USE enum status line_take(struct view *rest, struct view *line);

/* Take the first line if it is `key`, a blank, and a value.  False: it is left. */
MUST_USE bool line_take_value(struct view *rest, const char *key, struct view *value);

/* Take the text before the first blank, and that blank.  Without a blank, take all. */
struct view line_take_word(struct view *rest);

/* Read a decimal number 0..max: ASCII digits only, no leading zero but in "0".
 * STATUS_MALFORMED otherwise. */
MUST_USE enum status line_decimal(struct view t, uint64_t max, uint64_t *out);

/* Write `value` in decimal, no NUL; returns the number of characters. */
size_t line_put_decimal(uint64_t value, uint8_t out[LINE_DECIMAL_CHARS_MAX]);

/* Valid UTF-8 (no surrogates, no long forms, at most U+10FFFF) without bytes
 * below 0x20, LF excepted where `lf_allowed`. */
bool line_is_clean(struct view t, bool lf_allowed);

/* The same, and not empty, without '+' and without any Unicode white space:
 * what a key name may be (C2SP signed-note). */
bool line_is_key_name(struct view t);

/* Read exactly eight digits of lower-case hex. */
MUST_USE bool line_hex32(struct view text, uint32_t *out);

#endif
