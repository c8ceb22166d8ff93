/* quoted_json.h: JSON with single quotes, for the rows of tables.  Include after cmocka.h. */
#ifndef TESTS_WHOLE_QUOTED_JSON_H
#define TESTS_WHOLE_QUOTED_JSON_H

#include <jansson.h>
#include <stdlib.h>
#include <string.h>

/* Return a new reference. */
static inline json_t *
quoted_json(const char *quoted)
{
    char *text = strdup(quoted);
    assert_non_null(text);
    for (char *c = text; (c = strchr(c, '\'')) != NULL;) {
        *c = '"';
    }

    json_t *value = json_loads(text, 0, NULL);
    free(text);
    if (value == NULL) {
        fail_msg("this is no JSON: %s", quoted);
    }
    return value;
}

/* Merge the members of `quoted` into `object` at every depth, and return `object`. */
static inline json_t *
quoted_update(json_t *object, const char *quoted)
{
    json_auto_t *changes = quoted_json(quoted);
    assert_int_equal(json_object_update_recursive(object, changes), 0);
    return object;
}

#endif
