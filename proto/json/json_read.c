#include "proto/json/json_read.h"

const char *
json_text(const json_t *object, const char *name)
{
    const char *text = json_string_value(json_object_get(object, name));
    return text == NULL ? "" : text;
}

long long
json_number(const json_t *object, const char *name)
{
    return json_integer_value(json_object_get(object, name));
}

bool
json_flag(const json_t *object, const char *name)
{
    return json_is_true(json_object_get(object, name));
}
