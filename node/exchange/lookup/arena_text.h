/* arena_text.h: copies a text into the memory of a look-up.  Pure. */
#ifndef NODE_LOOKUP_ARENA_TEXT_H
#define NODE_LOOKUP_ARENA_TEXT_H

#include <string.h>

#include "proto/pbcheck.h"
#include "proto/view.h"

/* Return a copy of `text` with a terminating zero.  If the arena is exhausted, return "";
 * memory->trouble then says so. */
static inline char *
arena_text(struct pb_arena *memory, struct view text)
{
    static char none[] = "";
    char *copy = text.count == 0 ? NULL : pb_take(memory, text.count + 1);
    return copy == NULL ? none : memcpy(copy, text.bytes, text.count);
}

#endif
