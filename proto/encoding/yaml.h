/* yaml.h: reads YAML files by libcyaml, and finds line numbers in them.  Pure.
 *
 * A schema of libcyaml describes what a file may contain.  Declare every value as text,
 * numbers too, because YAML reads 010 as 8. */
#ifndef PROTO_YAML_H
#define PROTO_YAML_H

#include <stddef.h>

#include "proto/status.h"
#include "proto/view.h"

struct cyaml_schema_value; /* of cyaml/cyaml.h */

/* Read `yaml` by `schema`.  *out is the structure that the schema describes; free it with
 * yaml_source_free.  Aliases are refused, since they can make little text huge.
 *
 * STATUS_MALFORMED  `error` is "FILE:LINE: what is wrong"; also for an empty file.
 * STATUS_NO_MEMORY  `error` is filled as well. */
MUST_USE enum status yaml_source_load(struct view yaml, size_t bytes_max, const char *file,
                                      const struct cyaml_schema_value *schema, void **out,
                                      char *error, size_t error_bytes);
void yaml_source_free(const struct cyaml_schema_value *schema,
                      void *data); /* NULL is allowed */

/* Return the line, from 1, of the first `value` after `entry`, both as written in the file;
 * the line of `entry` if there is no such value; 1 if there is no `entry`.  NULL or "" is
 * skipped.  This is needed because libcyaml does not keep the lines of values. */
size_t yaml_line(struct view yaml, const char *entry, const char *value);

#endif
