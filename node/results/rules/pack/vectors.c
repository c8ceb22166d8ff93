#include "node/results/rules/pack/vectors.h"

#include <stdio.h>
#include <stdlib.h>

#include "node/results/rules/rules.h"
#include "proto/words.h"

/* Say which member differs, as short JSON. */
static void
say_difference(const char *key, const json_t *got, const json_t *expected, char *out,
               size_t max)
{
    const size_t flags = JSON_COMPACT | JSON_SORT_KEYS | JSON_ENCODE_ANY;
    char *a = got == NULL ? NULL : json_dumps(got, flags);
    char *b = json_dumps(expected, flags);
    snprintf(out, max, _("%s is %.120s where %.120s is expected"), key,
             a == NULL ? "missing" : a, b == NULL ? "?" : b);
    free(a);
    free(b);
}

/* Say what differs.  If both values are objects, name only the first member that differs. */
static void
explain(const char *key, const json_t *got, const json_t *expected, char *out, size_t max)
{
    if (json_is_object(expected) && json_is_object(got)) {
        void *i = json_object_iter((json_t *)(uintptr_t)expected);
        for (; i != NULL; i = json_object_iter_next((json_t *)(uintptr_t)expected, i)) {
            const char *name = json_object_iter_key(i);
            const json_t *value = json_object_iter_value(i);
            if (!json_equal(json_object_get(got, name), value)) {
                say_difference(name, json_object_get(got, name), value, out, max);
                return;
            }
        }
    }
    say_difference(key, got, expected, out, max);
}

static enum status
run_one(const struct hr_pack *pack, const struct hr_catalog *catalog, const json_t *vector,
        char *why, size_t max)
{
    json_t *answer = NULL;
    json_t *expected = json_object_get(vector, "expect");
    const json_t *input = json_object_get(vector, "input");
    if (!json_is_object(input) || !json_is_object(expected) ||
        json_object_size(expected) == 0) {
        snprintf(why, max, _("is no vector: input and expect are needed"));
        return STATUS_MALFORMED;
    }
    enum status st = policy_decide_pack(pack, catalog, input, &answer);
    for (void *i = json_object_iter(expected); st == STATUS_OK && i != NULL;
         i = json_object_iter_next(expected, i)) {
        const char *key = json_object_iter_key(i);
        if (!json_equal(json_object_get(answer, key), json_object_iter_value(i))) {
            explain(key, json_object_get(answer, key), json_object_iter_value(i), why, max);
            st = STATUS_REFUSED;
        }
    }
    json_decref(answer);
    return st;
}

enum status
pack_vectors_run(const struct hr_pack *pack, const struct hr_catalog *catalog,
                 struct view vectors, const char *name, size_t *count, char *error,
                 size_t error_bytes)
{
    *count = 0;
    for (struct view text; text_next_line(&vectors, &text);) {
        char why[400] = "";
        json_t *vector;
        enum status st =
            policy_json_parse((const char *)text.bytes, text.count, &vector, why, sizeof why);
        st = st == STATUS_OK ? run_one(pack, catalog, vector, why, sizeof why) : st;
        json_decref(vector);
        if (st != STATUS_OK) {
            snprintf(error, error_bytes, "%s:%zu: %s", name, *count + 1,
                     why[0] != '\0' ? why : status_text(st));
            return st;
        }
        ++*count;
    }
    if (*count < PACK_VECTORS_MIN) {
        snprintf(error, error_bytes, _("%s:%zu: a pack needs at least %d vectors"), name,
                 *count + 1, PACK_VECTORS_MIN);
        return STATUS_MALFORMED;
    }
    return STATUS_OK;
}
