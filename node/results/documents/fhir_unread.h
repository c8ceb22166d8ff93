/* documents/fhir_unread.h: accounts for every element of a report, result or specimen.  Pure.
 *
 * The reader works on a copy of the resource and removes what it interprets.  What remains is
 * on the list of irrelevant elements in fhir_unread.c, or becomes a remark. */
#ifndef NODE_DOCUMENTS_FHIR_UNREAD_H
#define NODE_DOCUMENTS_FHIR_UNREAD_H

#include "proto/base.h"

#include "node/results/documents/outline.h"

/* Return a working copy of a resource without its "contained" resources, or NULL if `resource`
 * is NULL. */
json_t *unread_copy(const json_t *resource);

/* Remove the text at a path (see resource_text) and return it; "" if there is none. */
const char *unread_take(struct outline *outline, json_t *at, const char *path);

/* Remove the codings and the text of a CodeableConcept, and return its words, or else its code.
 */
const char *unread_concept(struct outline *outline, json_t *concept);

/* Call unread_concept for each element of `list`, and add the texts to `lines`. */
void unread_concepts(struct outline *outline, json_t *list, const char **lines);

/* Add a remark for each element that remains in `rest`, a resource of this type, unless it is
 * empty or irrelevant. */
void unread_remarks(struct outline *outline, json_t *rest, const char *type,
                    const char **notes);

#endif
