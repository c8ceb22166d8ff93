/* report.h: building hr.Report messages piece by piece.
 * An arena holds a report and all its texts, so that one call frees it.  Pure.
 *
 * Every allocating call can fail (no memory, or the arena's limit is reached).  It then returns
 * NULL, and the arena remembers the failure, so that one call of report_arena_failed at the end
 * is enough.  Texts in a report are never NULL: a text that was not given is protobuf-c's empty
 * string. */
#ifndef PROTO_REPORT_H
#define PROTO_REPORT_H

#include "proto/limits.h"
#include "proto/report.pb-c.h"
#include "proto/view.h"

struct report_arena; /* opaque */

/* Make an arena that hands out at most `bytes_max` bytes.  Returns NULL if there is no
 * memory. */
struct report_arena *report_arena_new(size_t bytes_max);

/* Free the arena and everything that was allocated from it.  NULL is allowed. */
void report_arena_free(struct report_arena *a);

/* Free everything that was allocated, but keep the arena for the next report. */
void report_arena_reset(struct report_arena *a);

bool report_arena_failed(const struct report_arena *a);

/* Allocate zeroed memory for any object.  Returns NULL after a failure. */
void *report_alloc(struct report_arena *a, size_t bytes);

/* Make room for one more in an array of `count` elements in the arena, which has room for
 * `*room`. Returns the array, perhaps at another place, or NULL after a failure. */
void *report_grow(struct report_arena *a, void *array, size_t count, size_t *room,
                  size_t bytes);

/* Copy `v` as a C string.  Every line break, also that of Word (0x0B), becomes LF.  Other
 * control characters but tabs become blanks, or what Word means by them; bytes that are not
 * UTF-8 become U+FFFD.  Never NULL: the result is the empty string after a failure. */
char *report_text(struct report_arena *a, struct view v);

/* Make an empty report of format 1, with an empty patient. */
Hr__Report *report_new(struct report_arena *a);

/* Add an item, identifier, flag or mark.  Returns NULL or false after a failure, or when
 * there are already REPORT_ITEMS_MAX, REPORT_IDENTIFIERS_MAX or REPORT_FLAGS_MAX of them. */
Hr__Item *report_add_item(struct report_arena *a, Hr__Report *r);
Hr__Identifier *report_add_identifier(struct report_arena *a, Hr__Report *r, char *type,
                                      char *value);
bool report_add_flag(struct report_arena *a, Hr__Item *item, char *flag);

/* Begins what was added to the impression of an examination later. */
#define REPORT_ADDENDUM "补充报告："

/* Append `more` to the text `old`, with `between` between them.  Never returns NULL. */
char *report_join(struct report_arena *a, char *old, const char *between, char *more);

/* Like `*text = report_join(a, *text, between, more)`, for a loop over many pieces: time and
 * memory are in proportion to the whole text.  It grows in place, so between two calls nobody
 * may change the text, or keep a pointer to it and expect it to stay. */
void report_append(struct report_arena *a, char **text, const char *between, char *more);

/* Make a shallow copy whose items can be changed.  NULL: the arena is full. */
Hr__Report *report_editable(struct report_arena *arena, const Hr__Report *report);

#endif
