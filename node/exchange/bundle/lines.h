/* bundle/lines.h: walks through the frontier lines of a state: sorted, each ended by LF. */
#ifndef NODE_BUNDLE_LINES_H
#define NODE_BUNDLE_LINES_H

#include <stddef.h>
#include <string.h>

#include "crypto/line.h"
#include "proto/view.h"

/* What names the line: the text before its first blank, and the blank.  Lines that are sorted
 * are sorted by this, too. */
static inline struct view
lines_key(struct view line)
{
    const uint8_t *blank = line.count == 0 ? NULL : memchr(line.bytes, ' ', line.count);
    return (struct view){line.bytes, blank == NULL ? 0 : (size_t)(blank - line.bytes) + 1};
}

#endif
