/* documents/tree.h: parses XML documents into trees.  Namespace prefixes are dropped, because
 * hospitals choose them freely. tree_read refuses a DOCTYPE, and no external entity is ever
 * loaded.  Pure. */
#ifndef NODE_DOCUMENTS_TREE_H
#define NODE_DOCUMENTS_TREE_H

#include "proto/base.h"

enum {
    TREE_DEPTH_MAX = 200,
    TREE_BYTES_MAX = 256 * 1024 * 1024 /* memory for one document */
};

struct tree_attribute {
    const char *name, *value;
    bool qualified; /* The attribute has a namespace prefix, or declares a namespace. */
    bool read;      /* set by the tree's user once it has used the attribute */
};

struct tree {
    const char *name;
    const struct tree_attribute *attributes; /* terminated by an entry whose name is NULL */
    struct tree *parent, *first, *last, *next;
    const char *before; /* the parent's text between the previous element and this one */
    const char *text;   /* this element's text after its last child */
    /* The tree's user sets these once it has accounted for the whole element, or for its
     * text. */
    bool read, shown;
};

/* Receives each document: an element named `root`, at any depth. */
struct tree_sink {
    const char *root; /* the documents' element name, or NULL for every outermost element */
    /* Process one document.  Returning false ends the parse with STATUS_NO_MEMORY. */
    bool (*document)(void *user, const struct tree *root);
    void *user;
};

/* Like tree_read, but also hand over the part of a document that precedes an error, and accept
 * a DOCTYPE without an internal subset. */
void tree_salvage(struct view text, const struct tree_sink *sink);

/* Parse UTF-8 text with any number of documents.  They may follow each other, be nested in
 * other elements, or be escaped as the text of one.  On STATUS_MALFORMED, STATUS_TOO_BIG or
 * STATUS_NO_MEMORY, *why is a message or NULL, and *line its line number. */
MUST_USE enum status tree_read(struct view text, const struct tree_sink *sink, const char **why,
                               size_t *line);

/* The value of an attribute; "" if there is none. */
const char *tree_attribute(const struct tree *tree, const char *name);

/* The first child of this name, or the next one after `after`; NULL: there is none.  `tree` and
 * `after` may be NULL. */
const struct tree *tree_child(const struct tree *tree, const char *name,
                              const struct tree *after);

/* The element of `root` that follows `at` in the order of the document; NULL: there is none. */
const struct tree *tree_next(const struct tree *root, const struct tree *at);

/* Return the element at a path such as "author/time", or NULL. */
const struct tree *tree_at(const struct tree *tree, const char *path);

#endif
