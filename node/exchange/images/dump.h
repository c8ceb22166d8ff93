/* images/dump.h: walks through the files, sequences and items that `dcmdump +F +L +Qn -Un`
 * printed.  A reader decides which attributes are kept, and in which form.  Pure. */
#ifndef NODE_IMAGES_DUMP_H
#define NODE_IMAGES_DUMP_H

#include "proto/base.h"

enum { DUMP_DEPTH_MAX = 32, DUMP_TAG_CHARS = 9 };

/* An attribute is a line such as "(0010,0020) LO [L1]  # 2, 1 PatientID". */
struct dump_attribute {
    char tag[DUMP_TAG_CHARS];
    struct view vr;
    /* The start and end of the value, which a reader may modify.  `to` is NULL if no end was
     * found. */
    char *from, *to;
    /* True if the value is a tag, or a remark like "(no value available)". */
    bool in_parentheses;
    const json_t *file; /* the file's top-level data set, as far as it has been read */
};

struct dump_reader {
    /* Lines at this nesting depth or deeper are skipped.  A sequence and its item are two
     * levels. */
    size_t depth_max;
    size_t line_bytes_max; /* Lines are truncated to this length. */
    /* Add an attribute to the data set, or ignore it.  Return the array that takes the items of
     * a sequence, or NULL to skip them. */
    json_t *(*add)(json_t *data_set, const struct dump_attribute *attribute);
};

/* Return an array with a data set for each file, whose member "file" is its path. */
json_t *dump_read(struct view dump, const struct dump_reader *reader);

/* Turn "(0020,000d)" into "0020000D". */
void dump_tag(const char *text, char out[DUMP_TAG_CHARS]);

#endif
