/* import/codes/vertebrae.h: reads the numbers of vertebrae, as in 胸11-腰1 or L3/4、5.  Pure.
 */
#ifndef NODE_IMPORT_CODES_VERTEBRAE_H
#define NODE_IMPORT_CODES_VERTEBRAE_H

#include "proto/base.h"

/* The parser's state between the words of a name.  Zero it for each name. */
struct vertebrae {
    const struct spine_section *section;
    uint32_t latest; /* the bit of the latest vertebra */
    bool is_range;
};

/* Return the vertebrae (struct extent) that the next word of a name adds. */
uint32_t vertebrae_read(struct vertebrae *vertebrae, struct view word, bool is_of_spine);

#endif
