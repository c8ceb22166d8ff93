/* Goal: a decoder that is forked while the data directory is open finds neither a key nor the
 * store in its memory.  Method: it searches all its writable mappings for the keys, which the
 * test itself keeps only inverted. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "node/core/home/child_io.h"
#include "tests/engine/home.h"

enum { KEYS = 4, RANGES_MAX = 4096 };

struct search {
    uint8_t inverted[KEYS][KEY_BYTES];
    struct {
        uintptr_t from, to;
    } ranges[RANGES_MAX];
    size_t range_count;
};

struct found {
    unsigned keys, store_maps;
};

static struct search search;
static struct found found;

/* This runs just before the child is confined.  A sanitizer's shadow memory is too large. */
static enum status
list_memory(void *user)
{
    FILE *maps = fopen("/proc/self/maps", "r");
    char line[1000];
    (void)user;
    while (maps != NULL && fgets(line, sizeof line, maps) && search.range_count < RANGES_MAX) {
        char *rest;
        const uintptr_t from = strtoull(line, &rest, 16), to = strtoull(rest + 1, &rest, 16);
        found.store_maps += strstr(line, ".mdb") != NULL;
        if (strncmp(rest, " rw-p", 5) == 0 && to - from < 64 * 1024 * 1024) {
            search.ranges[search.range_count].from = from;
            search.ranges[search.range_count++].to = to;
        }
    }
    return maps == NULL ? STATUS_IO : STATUS_OK;
}

static bool
holds_key(const uint8_t *at, const uint8_t *inverted)
{
    size_t i = 0;
    while (i < KEY_BYTES && (at[i] ^ inverted[i]) == 0xff) {
        i++;
    }
    return i == KEY_BYTES;
}

static enum status
find_keys(void *user, FILE *out)
{
    (void)user, (void)out;
#ifndef HR_SANITIZED /* A sanitizer forbids reading what is not allocated. */
    for (size_t r = 0; r < search.range_count; r++) {
        for (uintptr_t at = search.ranges[r].from; at + KEY_BYTES <= search.ranges[r].to;
             at++) {
            for (size_t k = 0; k < KEYS; k++) {
                found.keys |= (unsigned)holds_key((const uint8_t *)at, search.inverted[k]) << k;
            }
        }
    }
#else
    found.keys = holds_key(((struct engine *)user)->seed, search.inverted[0]);
#endif
    return STATUS_OK;
}

static void
a_decoder_inherits_no_key_and_no_store(void **state)
{
    static struct test_home h;
    uint8_t *answer;
    size_t count;
    (void)state;
    home_make(&h, "h1");
    assert_int_equal(home_call(&h, "sensitive", json_object(), NULL, 0), 0);
    const struct network *n = &h.engine->networks[0];
    const uint8_t *const keys[KEYS] = {h.engine->seed, n->ledger_key, n->keys.log.secret_key,
                                       n->keys.session.secret_key};
    for (size_t i = 0; i < KEYS * KEY_BYTES; i++) {
        search.inverted[i / KEY_BYTES][i % KEY_BYTES] =
            (uint8_t)~keys[i / KEY_BYTES][i % KEY_BYTES];
    }
    const struct child_work work = {find_keys, h.engine, &found, sizeof found,
                                    .prepare = list_memory};
    assert_int_equal(child_run(&work, &answer, &count), STATUS_OK);
    assert_int_equal(found.keys, 0);
    assert_int_equal(found.store_maps, 0);
    assert_true(holds_key(h.engine->seed, search.inverted[0]));
    free(answer);
    home_remove(&h);
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_decoder_inherits_no_key_and_no_store)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
