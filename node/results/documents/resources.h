/* documents/resources.h: parses the FHIR R4 resources of one document, and resolves references
 * between them.  Numbers are kept as text, so 6.50 does not become 6.5.  Pure. */
#ifndef NODE_DOCUMENTS_RESOURCES_H
#define NODE_DOCUMENTS_RESOURCES_H

#include "proto/base.h"

enum { RESOURCES_BYTES_MAX = 64 * 1024 * 1024, RESOURCES_PLACE_CHARS = 80 };

/* Parse the JSON value at *at in a sequence of values (ndjson), and advance *at. *out is a new
 * reference, or NULL at the end.  Errors are STATUS_MALFORMED, with its line in *line, and
 * STATUS_TOO_BIG. */
MUST_USE enum status resources_parse(struct view text, size_t *at, json_t **out, size_t *line);
/* Has the first JSON value of `text` more members than resources_parse takes?  Parsing costs
 * far more memory than the text, so ask this of every large one. */
bool resources_have_too_many(struct view text);
/* The translated sentence for STATUS_TOO_BIG. */
const char *resources_limits(void);

struct resources {
    json_t *root;  /* one resource, or a Bundle of them; borrowed */
    json_t *index; /* maps each full URL and "Type/id" to its resource */
};

/* Index the resources in `root`, so that references can be resolved. */
void resources_open(json_t *root, struct resources *out);
void resources_close(struct resources *resources);

/* Return resource `index`, or NULL past the end, and write its path, such as
 * "Bundle.entry[3].resource".  For an entry without a resource, the entry itself is
 * returned. */
const json_t *resources_at(const struct resources *resources, size_t index,
                           char place[RESOURCES_PLACE_CHARS]);

/* Resolve a Reference in `owner` to a contained resource or one in the Bundle.  A relative
 * reference is resolved against the owner's server.  Return NULL if there is none, or if
 * different resources share the address. */
const json_t *resources_find(const struct resources *resources, const json_t *owner,
                             const json_t *reference);

/* Like resources_find, for an `owner` that may be contained in the resource `container`. */
const json_t *resources_find_in(const struct resources *resources, const json_t *container,
                                const json_t *owner, const json_t *reference);

/* Return the string at a path such as "code/text", or "".  In an array, the first element is
 * used. */
const char *resource_text(const json_t *resource, const char *path);
/* Return the JSON value at a path such as "code/text", or NULL. */
const json_t *resource_get(const json_t *resource, const char *path);
bool resource_is(const json_t *resource, const char *type);

#endif
