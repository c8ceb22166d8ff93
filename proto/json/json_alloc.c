/* json_alloc.c: see json_alloc.h. */
#include "proto/json/json_alloc.h"

#include <pthread.h>
#include <stdlib.h>

static _Thread_local unsigned long failed;

static void *
take(size_t size)
{
    void *p = malloc(size);
    failed += p == NULL;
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
