/* json_set.h: members that are added to a JSON object only when they are needed.  Pure. */
#ifndef PROTO_JSON_SET_H
#define PROTO_JSON_SET_H

#include <jansson.h>

/* Set the member unless `text` is NULL or empty. */
void json_set_stated(json_t *object, const char *name, const char *text);
/* Set the member unless the array `list` is empty.  Release `list` in either case. */
void json_set_if_any(json_t *object, const char *name, json_t *list);

/* Return the member, which is first added as an empty object or array if `object` lacks it. */
json_t *json_object_in(json_t *object, const char *name);
json_t *json_array_in(json_t *object, const char *name);

#endif
