#include "proto/list.h"

#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include "proto/memory.h"
#include "proto/words.h"

enum { FIRST = 16 };

void
list_grow(void *at, size_t *room, size_t wanted, size_t bytes)
{
    void *list;
    if (wanted <= *room) {
        return;
    }
    size_t larger = wanted <= FIRST ? FIRST : 2 * wanted;
    memcpy(&list, at, sizeof list); /* `at` may point to a pointer of any type. */
    list = xrealloc(list, larger * bytes);
    memcpy(at, &list, sizeof list);
    *room = larger;
}

void
list_insert(void *at, size_t *count, size_t *room, size_t place, size_t bytes)
{
    char *list;
    list_grow(at, room, *count + 1, bytes);
    memcpy(&list, at, sizeof list);
    memmove(list + (place + 1) * bytes, list + place * bytes, (*count - place) * bytes);
    ++*count;
}

void
list_add_bytes(void *at, size_t *count, size_t *room, const void *bytes, size_t added)
{
    char *list;
    if (added == 0) {
        return;
    }
    list_grow(at, room, *count + added, 1);
    memcpy(&list, at, sizeof list);
    memcpy(list + *count, bytes, added);
    *count += added;
}

void
list_sort(void *list, size_t count, size_t bytes, int (*order)(const void *, const void *))
{
    if (count > 1) {
        qsort(list, count, bytes, order);
    }
}

size_t
list_sort_distinct(void *list, size_t count, size_t bytes,
                   int (*order)(const void *, const void *))
{
    char *at = list;
    size_t kept = 0;
    list_sort(list, count, bytes, order);
    for (size_t i = 0; i < count; i++) {
        if (kept == 0 || order(at + (kept - 1) * bytes, at + i * bytes) != 0) {
            memmove(at + kept++ * bytes, at + i * bytes, bytes);
        }
    }
    return kept;
}

int
list_order_u64(const void *a, const void *b)
{
    const uint64_t *one = a, *other = b;
    return (*one > *other) - (*one < *other);
}

bool
list_has_text(char *const *list, size_t count, const char *text)
{
    for (size_t i = 0; i < count; i++) {
        if (strcmp(list[i], text) == 0) {
            return true;
        }
    }
    return false;
}

const char *
list_label(const char *const pairs[][2], size_t count, const char *name, const char *otherwise)
{
    for (size_t i = 0; i < count; i++) {
        if (strcmp(pairs[i][0], name) == 0) {
            return _(pairs[i][1]);
        }
    }
    return otherwise;
}
