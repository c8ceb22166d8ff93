/* json_read.h: members of a JSON object.  Pure. */
#ifndef PROTO_JSON_READ_H
#define PROTO_JSON_READ_H

#include <jansson.h>
#include <string.h>

/* Read a member of an object.  The result is "", 0 or false if `object` is NULL, or has no
 * member of this name and type. */
const char *json_text(const json_t *object, const char *name);
long long json_number(const json_t *object, const char *name);
bool json_flag(const json_t *object, const char *name);

#define json_says(object, name, text) (strcmp(json_text(object, name), text) == 0)
#define json_has_text(object, name) (json_text(object, name)[0] != '\0')

#define json_set_text(object, name, text) json_object_set_new(object, name, json_string(text))
#define json_set_number(object, name, number)                                                  \
    json_object_set_new(object, name, json_integer((json_int_t)(number)))
#define json_set_flag(object, name, flag) json_object_set_new(object, name, json_boolean(flag))

/* Loop over an array, which may be NULL.  `break` and `continue` work as usual.  The element is
 * const if the array is. */
#define JSON_EACH(one, array)                                                                  \
    for (size_t one##_at = 0, one##_once = 1; one##_once; one##_once = 0)                      \
        for (typeof(*(array)) *one; (one = json_array_get(array, one##_at)) != NULL; one##_at++)

#endif
