/* rows.h: tables of tests, in which each row names its situation.  Include after cmocka.h. */
#ifndef TESTS_WHOLE_ROWS_H
#define TESTS_WHOLE_ROWS_H

#include <string.h>

/* Let `row` point to each element of an array of structs that have the member `situation`. */
#define FOR_ROWS(rows)                                                                         \
    for (typeof(&(rows)[0]) row = (rows); row < (rows) + sizeof(rows) / sizeof((rows)[0]);     \
         row++)

/* These assertions belong inside FOR_ROWS.  A failure names the row's situation. */
#define assert_row(actual, expected)                                                           \
    row_compare(row->situation, #actual, (long long)(actual), (long long)(expected))
#define assert_row_text(actual, expected)                                                      \
    row_compare_texts(row->situation, #actual, (actual), (expected))

static inline void
row_compare(const char *situation, const char *what, long long actual, long long expected)
{
    if (actual != expected) {
        fail_msg("%s: %s is %lld, not %lld", situation, what, actual, expected);
    }
}

static inline void
row_compare_texts(const char *situation, const char *what, const char *actual,
                  const char *expected)
{
    if (strcmp(actual, expected) != 0) {
        fail_msg("%s: %s is \"%s\", not \"%s\"", situation, what, actual, expected);
    }
}

#endif
