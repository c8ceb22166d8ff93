/* no_memory.h: runs a function many times while its allocations fail one by one (RELIABILITY
 * F7).  Include after cmocka.h.
 *
 * In a build with a sanitizer, the sanitizer's malloc is used and no allocation fails: then
 * each function runs normally, and the test says so. */
#ifndef TESTS_WHOLE_NO_MEMORY_H
#define TESTS_WHOLE_NO_MEMORY_H

#include <jansson.h>
#include <limits.h>

#include "proto/json/json_alloc.h"
#include "tests/inject/fail_alloc.h"
#include "tests/whole/world.h"

static struct world *w;
static struct hash seen; /* hash of everything that a run returned */
static long tried;
static bool grows; /* a successful run may keep memory */

/* ---- the trial ---- */

static inline void
give(const void *bytes, size_t count)
{
    fail_alloc_spare(true);
    sha256_2((struct view){seen.bytes, HASH_BYTES}, (struct view){bytes, count}, &seen);
    fail_alloc_spare(false);
}

static inline void
give_text(const char *s)
{
    give(s, strlen(s));
}

static inline void
give_json(const json_t *o)
{
    fail_alloc_spare(true);
    char *line = json_dumps(o, JSON_COMPACT | JSON_SORT_KEYS | JSON_ENCODE_ANY);
    assert_non_null(line);
    give_text(line);
    free(line);
    fail_alloc_spare(false);
}

/* Let each allocation of `run` fail in turn.  `bad` is a status that is allowed besides
 * STATUS_NO_MEMORY, because libcyaml and libyaml report a lack of memory as a bad file. */
static inline void
try_each(const char *name, enum status (*run)(void), enum status bad)
{
    for (int warm = 0; warm < 2; warm++) { /* what a library allocates once is no leak */
        memset(&seen, 0, sizeof seen);
        OK(run());
    }
    struct hash whole = seen;
    for (int forever = 0; forever < 2; forever++) {
        long failed = 1;
        for (long n = 1; failed > 0; n++) {
            memset(&seen, 0, sizeof seen);
            long live = fail_alloc_live();
            fail_alloc_arm(n, forever == 1);
            enum status st = run();
            failed = fail_alloc_disarm();
            if (fail_alloc_live() != live && !(grows && st == STATUS_OK)) {
                fail_msg("%s: allocation %ld failed: %ld are not given back", name, n,
                         fail_alloc_live() - live);
            }
            if (st == STATUS_OK ? !hash_equal(&seen, &whole)
                                : failed == 0 || (st != STATUS_NO_MEMORY && st != bad)) {
                fail_msg("%s: allocation %ld failed: %s", name, n,
                         st == STATUS_OK ? "another answer" : status_text(st));
            }
            tried += failed > 0;
        }
    }
}

static inline int
no_memory_setup(void **state)
{
    (void)state;
    (void)json_alloc_failures();
    w = calloc(1, sizeof *w);
    world_open(w, NULL);
    return 0;
}

static inline bool
can_fail(void)
{
    fail_alloc_arm(1, false);
    void *volatile p = malloc(1);
    free(p);
    return fail_alloc_disarm() == 1;
}

static inline int
no_memory_teardown(void **state)
{
    (void)state;
    if (!can_fail()) {
        print_message("SKIPPED HERE: malloc is not ours here: NO ALLOCATION FAILED\n");
        tried = LONG_MAX;
    }
    world_close(w);
    free(w);
    if (tried < LONG_MAX) {
        print_message("%ld allocations failed\n", tried);
    }
    return tried > 500 ? 0 : -1;
}

#endif
