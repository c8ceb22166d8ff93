/* documents/clinical_node.h: reads the values of a CDA document, and accounts for the rest.
 * Pure.
 *
 * Each function marks what it reads in the tree.  What stays unmarked is on the list of
 * irrelevant elements in clinical_node.c, or becomes a remark. */
#ifndef NODE_DOCUMENTS_CLINICAL_NODE_H
#define NODE_DOCUMENTS_CLINICAL_NODE_H

#include "proto/base.h"

#include "node/results/documents/outline.h"
#include "node/results/documents/tree.h"

struct clinical {
    const struct tree *document;
    struct outline outline;
    json_t *ids;         /* maps each ID attribute to the address of its element */
    const char *sex;     /* the patient's sex: "男", "女" or "" */
    const char *refusal; /* the untranslated reason why the document is refused, or NULL */
    size_t stopped;      /* the number of results that were left out */
    const char *why_stopped;
    /* `wants_refused` is the argument of clinical_write.  `has_negation` is set once a negated
     * result is seen. */
    bool wants_refused, has_negation;
};

/* An attribute of `tree`, or of the element at `path` below it; "" if there is none. */
const char *node_attribute(struct clinical *clinical, const struct tree *tree, const char *path,
                           const char *name);

/* All text of an element, or of the narrative to which it refers. */
const char *node_text(struct clinical *clinical, const struct tree *tree);

/* What a value says: a quantity, a range, a ratio, text, or the meaning of a code.  `unit` may
 * be NULL. */
const char *node_value(struct clinical *clinical, const struct tree *value, const char **unit);

/* The `name` of a person or an institution, which may have parts. */
const char *node_name(struct clinical *clinical, const struct tree *at);

/* The value of a time, or the beginning of a period. */
const char *node_time(struct clinical *clinical, const struct tree *time);

/* Mark an element as irrelevant, with all that is inside it.  `tree` may be NULL. */
void node_skip(const struct tree *tree);

/* Return the unread attributes and texts of a subtree as one text, except the irrelevant ones,
 * and mark them as read. */
const char *node_unread(struct clinical *clinical, const struct tree *tree);

#endif
