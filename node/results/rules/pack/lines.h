/* rules/pack/lines.h: writing the compiled form of catalogs and packs (policy/README.md).
 * Pure.  Used by rules/pack/compile.c and rules/pack/table.c. */
#ifndef NODE_RULES_LINES_H
#define NODE_RULES_LINES_H

#include <stddef.h>
#include <stdint.h>

/* Text under construction.  Set it to zero first; free bytes and origins with
 * pack_text_free. */
struct pack_text {
    char *bytes;
    size_t size, capacity;
    uint32_t *origins; /* for each line, the line of the source it came from; 0: look it up */
    size_t line_count, line_capacity;
    bool line_open;
};
void pack_text_free(struct pack_text *t);
/* Add a field to the current line.  NULL and "" are written as "-".  Control characters
 * become blanks, so that no source text can begin a new line. */
void pack_text_field(struct pack_text *t, const char *field);
/* Add a field of two texts, "a b"; "-" when b is NULL or empty. */
void pack_text_joined(struct pack_text *t, const char *a, const char *b);
void pack_text_end_line(struct pack_text *t, uint32_t origin);
/* Write the last line, by which a reader sees that the text is whole (policy/lines.h). */
void pack_text_finish(struct pack_text *t);

#endif
