/* list.h: lists that grow, and sorted ones.  Pure. */
#ifndef PROTO_LIST_H
#define PROTO_LIST_H

#include <stddef.h>

#include "proto/status.h"

/* Grow an array to hold `wanted` elements of `bytes` each.  `at` is the address of the array's
 * heap pointer (NULL at first), and *room is its capacity in elements. */
void list_grow(void *at, size_t *room, size_t wanted, size_t bytes);

/* Open a gap at `place` and add one to *count; the caller fills the gap. */
void list_insert(void *at, size_t *count, size_t *room, size_t place, size_t bytes);

/* Append `added` bytes to a list of *count bytes.  `bytes` may be NULL when `added` is 0. */
void list_add_bytes(void *at, size_t *count, size_t *room, const void *bytes, size_t added);

/* Sort as qsort does, except that an empty list may be NULL. */
void list_sort(void *list, size_t count, size_t bytes,
               int (*order)(const void *, const void *));
/* Sort likewise, and keep one of each run of equal elements.  Returns how many remain. */
size_t list_sort_distinct(void *list, size_t count, size_t bytes,
                          int (*order)(const void *, const void *));
/* The ascending order of a list of uint64_t. */
int list_order_u64(const void *a, const void *b);

/* Return whether one of the `count` strings of `list` equals `text`. */
bool list_has_text(char *const *list, size_t count, const char *text);

/* Each of the `count` pairs is a name and its English label.  Return the translated label of
 * `name`, or `otherwise` if it has none. */
const char *list_label(const char *const pairs[][2], size_t count, const char *name,
                       const char *otherwise);

/* Binary search.  The variable `at` becomes the first place at which `before`, an
 * expression with `at` in it, is false; `count` if there is none. */
#define LIST_PLACE(at, count, before)                                                          \
    for (size_t low_ = 0, high_ = (count); (at) = low_ + (high_ - low_) / 2, low_ < high_;)    \
    (before) ? (low_ = (at) + 1) : (high_ = (at))

#endif
