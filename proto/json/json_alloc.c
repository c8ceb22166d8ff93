/* json_alloc.c: see json_alloc.h. */
#include "proto/json/json_alloc.h"

#include <pthread.h>
#include <stdlib.h>

static _Thread_local unsigned long failed;
static _Thread_local enum { NOT_PARSING, PARSING, PARSE_FAILED } parse;

static void *
take(size_t size)
{
    void *p = parse == PARSE_FAILED ? NULL : malloc(size);
    failed += p == NULL;
    parse = parse == PARSING && p == NULL ? PARSE_FAILED : parse;
    return p;
}

static void
begin(void)
{
    json_set_alloc_funcs(take, free);
}

unsigned long
json_alloc_failures(void)
{
    static pthread_once_t once = PTHREAD_ONCE_INIT;
    pthread_once(&once, begin);
    return failed;
}

bool
json_alloc_lacks(enum status st)
{
    failed += st == STATUS_NO_MEMORY;
    return st == STATUS_NO_MEMORY;
}

json_t *
json_alloc_checked(json_t *value, unsigned long failures)
{
    if (failed == failures) {
        return value;
    }
    json_decref(value);
    return NULL;
}

char *
json_alloc_dumps(const json_t *value, size_t flags, unsigned long failures)
{
    char *text = json_dumps(value, flags);
    if (failed != failures) {
        free(text);
        text = NULL;
    }
    return text;
}

json_t *
json_alloc_loadb(const char *text, size_t count, size_t flags, json_error_t *error)
{
    (void)json_alloc_failures();
    parse = PARSING;
    json_t *value = json_loadb(text, count, flags, error);
    parse = NOT_PARSING;
    return value;
}
