/* text.h: text from outside: UTF-8, width, blanks, printable characters, decimals.
 * Source: RFC 3629 (UTF-8); DESIGN.md section 13 (text is checked before it is shown).
 * Pure: no allocation, no I/O, no locale. */
#ifndef PROTO_TEXT_H
#define PROTO_TEXT_H

#include "proto/view.h"

/* Return a view of the string `s`, without its final zero byte. */
struct view text_view(const char *s);

/* Return `s` without its const, for a member or parameter that is only read although its type
 * allows writing.  protobuf-c declares every string so, also in a message that is only packed.
 * Whoever gets the result must neither change nor free it. */
static inline char *
text_lend(const char *s)
{
    return (char *)(uintptr_t)s;
}

/* Read the character at `at` (< v.count) into `*point` and return its length in bytes, 1 to
 * 4; 0 when the bytes there are not UTF-8 (overlong forms, surrogates and points above
 * U+10FFFF included). */
size_t text_next(struct view v, size_t at, uint32_t *point);

/* Write `point` as UTF-8 to `out` and return its length; 0 for a surrogate or
 * a point above U+10FFFF. */
size_t text_put(uint32_t point, uint8_t out[4]);

/* Return whether all of `v` is UTF-8.  `*bad_at`, unless NULL, is the place of
 * the first byte that is not, or v.count. */
bool text_is_utf8(struct view v, size_t *bad_at);
bool text_is_ascii(struct view v);

/* Return whether `point` may be shown to a person: no control character, no surrogate, no
 * noncharacter, no character that changes the direction of text. */
bool text_is_printable(uint32_t point);
/* Return whether `v` is UTF-8 of printable characters only. */
bool text_all_printable(struct view v);

/* Copy `v` to `out` (capacity `cap` > 0, always ends with a zero byte), each
 * unprintable character or wrong byte as <U+200E> or <FF>.  Line breaks and
 * tabs become blanks.  Cut at a whole character.  Return the length. */
size_t text_show(struct view v, char *out, size_t cap);

/* Write the character at `at` (< v.count) for the content of an element or a quoted attribute
 * of HTML: escaped, an unprintable one or a wrong byte as by text_show.  Tabs and CR become
 * blanks.  Return how many bytes of `v` it takes. */
enum { TEXT_HTML_CHARS = 24 };
size_t text_html(struct view v, size_t at, char out[TEXT_HTML_CHARS]);

/* Return `v` without blanks at both ends: all white space of Unicode, U+200B, U+FEFF. */
struct view text_trim(struct view v);

/* Copy `v` to `out` with full-width ASCII (U+FF01 to U+FF5E) and the ideographic space
 * (U+3000) replaced by ordinary ASCII.  `out` needs v.count bytes.  Return the length. */
size_t text_narrow(struct view v, uint8_t *out);

/* Return whether `v` equals `s`; the second function ignores the case of ASCII letters. */
bool text_is(struct view v, const char *s);
bool text_is_nocase(struct view v, const char *s);

/* Compare with `s` as strcmp would; the second function is for qsort, of a list of `char *`. */
int text_compare(struct view v, const char *s);
int text_order(const void *a, const void *b);

/* Is it one of A to Z or a to z? */
bool text_is_letter(uint8_t c);

static inline bool
text_is_upper(uint8_t c)
{
    return c >= 'A' && c <= 'Z';
}

static inline bool
text_is_line_end(uint8_t c)
{
    return c == '\r' || c == '\n';
}

/* Return whether `v` contains / begins with `s`, byte for byte; `_nocase` as above. */
bool text_has(struct view v, const char *s);
bool text_has_nocase(struct view v, const char *s);
bool text_begins(struct view v, const char *s);

/* The same with a list of words, parted by "|"; the case of ASCII letters does not matter.
 * Those with a size return the bytes of the longest word that stands there; 0: none does. */
bool text_is_any(struct view v, const char *words);
bool text_has_any(struct view v, const char *words);
size_t text_begins_any(struct view v, const char *words);
size_t text_ends_any(struct view v, const char *words);
/* Return whether `v` consists of these words alone, in any order. */
bool text_is_made_of(struct view v, const char *words);

/* Cut the first line off `rest`, and give it without its end.  False: nothing is left. */
bool text_next_line(struct view *rest, struct view *line);

/* Return whether `name` stands in `list`, a text with commas between its parts. */
bool text_lists(struct view list, struct view name);

/* Return whether `v` is [+-]digits[.digits] or [+-].digits: the numbers that HL7 type NM
 * allows. */
bool text_is_decimal(struct view v);

/* Read 1 to 9 ASCII digits, nothing else. */
bool text_to_u32(struct view v, uint32_t *out);

#endif
