#include "proto/json/json_set.h"

#include "proto/json/json_read.h"

void
json_set_stated(json_t *object, const char *name, const char *text)
{
    if (text != NULL && text[0] != '\0') {
        json_set_text(object, name, text);
    }
}

void
json_set_if_any(json_t *object, const char *name, json_t *list)
{
    if (json_array_size(list) > 0) {
        json_object_set(object, name, list);
    }
    json_decref(list);
}

json_t *
json_object_in(json_t *object, const char *name)
{
    if (json_object_get(object, name) == NULL) {
        json_object_set_new(object, name, json_object());
    }
    return json_object_get(object, name);
}

json_t *
json_array_in(json_t *object, const char *name)
{
    if (json_object_get(object, name) == NULL) {
        json_object_set_new(object, name, json_array());
    }
    return json_object_get(object, name);
}
