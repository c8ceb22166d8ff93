/* Goal: only a list of whole hashes that fits is stored or read, whatever a peer sends.
 * Method: a table of sizes, in a real store. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "node/exchange/recall/doubt_replaced.h"
#include "tests/whole/rows.h"
#include "tests/whole/world.h"

enum { FULL_BYTES = sizeof(struct replaced_doubts){0}.hashes };

static void
only_a_list_that_fits_is_kept(void **)
{
    static const struct {
        const char *situation;
        size_t bytes;
        bool is_list;
    } rows[] = {
        {"one hash", HASH_BYTES, true},
        {"a full list", FULL_BYTES, true},
        {"nothing", 0, false},
        {"a part of a hash", HASH_BYTES + 1, false},
        {"one hash too many", FULL_BYTES + HASH_BYTES, false},
    };
    static const uint8_t name[1 + HASH_BYTES] = {RECALL_DOUBT_REPLACED};
    static const uint8_t sent[FULL_BYTES + HASH_BYTES] = {7};
    const uint8_t *doubt = name + 1;
    struct test_dir dir;
    struct store *store = world_store(&dir);
    FOR_ROWS (rows) {
        const struct view hashes = {sent, row->bytes}, key = {name, sizeof name};
        struct store_txn *txn = begin_write(store);
        OK(doubt_replaced_put(txn, FIXTURE_NETWORK, doubt, hashes));
        assert_row(
            store_kv_get(txn, SPACE_RECALL, text(FIXTURE_NETWORK), key, &(struct view){0}),
            row->is_list ? STATUS_OK : STATUS_NOT_FOUND);

        /* A damaged row reads as an empty list.  The second element would take an overflow. */
        struct replaced_doubts read[2];
        OK(store_kv_put(txn, SPACE_RECALL, text(FIXTURE_NETWORK), key, hashes));
        OK(doubt_replaced_get(txn, FIXTURE_NETWORK, doubt, read));
        assert_row(read->bytes, row->is_list ? row->bytes : 0);
        assert_memory_equal(read->hashes, sent, read->bytes);
        store_abort(txn);
    }
    store_close(store);
    dir_remove(&dir);
}

static void
a_full_list_stays_as_it_is(void **)
{
    struct replaced_doubts lists[2] = {{.bytes = FULL_BYTES}};
    doubt_replaced_add(lists, (const uint8_t[HASH_BYTES]){1});
    assert_int_equal(lists->bytes, FULL_BYTES);
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(only_a_list_that_fits_is_kept),
        cmocka_unit_test(a_full_list_stays_as_it_is),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
