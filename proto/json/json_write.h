/* json_write.h: JSON as one line of text, written quickly.
 *
 * json_dumps of jansson 2.14 looks for circles, with a table of addresses for each object,
 * which takes nine tenths of its time.  What is written here was built without any
 * (json_read.h). */
#ifndef PROTO_JSON_WRITE_H
#define PROTO_JSON_WRITE_H

#include <jansson.h>
#include <stddef.h>

/* The text of json_dumps with JSON_COMPACT, in which signs that cannot be printed are escaped
 * as well; a zero follows it.  The caller frees it with free().  NULL: `value` is NULL, or
 * memory ran out, which json_alloc_failures() counts. */
char *json_write(const json_t *value, size_t *count);

#endif
