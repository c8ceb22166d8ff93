/* spelling.h: the ways in which the catalog may spell a name that a hospital printed.
 *
 * 血清肌酐测定(酶法) is also 肌酐, and 嗜酸细胞比率 is 嗜酸性粒细胞百分比.  Each spelling
 * records what the words that it lost said, so that the matcher can hold the item to them.
 * Pure. */
#ifndef NODE_IMPORT_CODES_SPELLING_H
#define NODE_IMPORT_CODES_SPELLING_H

#include "proto/base.h"

enum { SPELLING_CHARS = 160, SPELLING_ALIAS_CHARS = 64, SPELLINGS_MAX = 128 };

/* These bits say what the removed words stated. */
enum {
    STATED_SERUM = 1 << 0, /* serum or plasma */
    STATED_WHOLE_BLOOD = 1 << 1,
    STATED_BLOOD = 1 << 2,
    STATED_URINE = 1 << 3,
    STATED_QUANTITATIVE = 1 << 4,
    STATED_QUALITATIVE = 1 << 5,
    STATED_STRIP = 1 << 6,
    STATED_MICROSCOPY = 1 << 7, /* microscopy, or flow cytometry of a sediment */
    STATED_PCR = 1 << 8,
    STATED_METHOD = 1 << 9, /* a method that has no bit of its own */
    STATED_COUNT = 1 << 10,
    STATED_ACTIVITY = 1 << 11,
    STATED_CONCENTRATION = 1 << 12,
    STATED_HASH = 1 << 13, /* a "#", which is either decoration or means a cell count */
    /* A text like "2-HR", which is either a recognition mark or means two hours. */
    STATED_HOURS = 1 << 14,
    STATED_RAPID = 1 << 15,
    STATED_PERCENT = 1 << 16,
    STATED_RATIO = 1 << 17,
};

struct spelling {
    char text[SPELLING_CHARS];
    /* The spelling holds only if this removed part names the same test, as K does in 钾(K). */
    char alias[SPELLING_ALIAS_CHARS];
    uint32_t stated;
};

struct spellings {
    struct spelling list[SPELLINGS_MAX];
    size_t count, given, varied;
};

/* Start iterating over the spellings of `name`.  A name of SPELLING_CHARS bytes or more has
 * none. */
void spellings_begin(struct spellings *spellings, struct view name);

/* Return the name itself, then spellings with more and more changes, and at last NULL. */
const struct spelling *spellings_next(struct spellings *spellings);

#endif
