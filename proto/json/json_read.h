/* json_read.h: members of a JSON object.  Pure. */
#ifndef PROTO_JSON_READ_H
#define PROTO_JSON_READ_H

#include <jansson.h>
#include <stdbool.h>

/* "", 0 or false: it has no member of this name and kind, or is NULL. */
const char *json_text(const json_t *o, const char *name);
long long json_number(const json_t *o, const char *name);
bool json_flag(const json_t *o, const char *name);

#endif
