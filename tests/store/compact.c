/* Goal: a compressed record is served as exactly the sealed bytes, only with the seed, and its
 * stored length says little.
 * Method: reports of many lengths and degrees of redundancy, sealed by crypto/record.h; every
 * byte of one row flipped; the store's file searched for the plaintext. */
#include <sodium.h>

#include "crypto/record.h"
#include "store/compact.h"
#include "tests/store/util.h"

static const uint8_t SEED[KEY_BYTES] = {1}, OTHER_SEED[KEY_BYTES] = {2},
                     PATIENT[KEY_BYTES] = {3};
static const char PLAIN[] = "potassium 4.1 mmol/L;";

struct sealed_record {
    uint8_t bytes[RECORD_BYTES_MAX], k[KEY_BYTES];
    struct view view;
    struct hash hash;
};

/* Seal a report whose first `random` bytes do not compress. */
static void
seal(size_t count, size_t random, struct sealed_record *out)
{
    static uint8_t report[REPORT_BYTES_MAX];
    for (size_t i = 0; i < count; i++) {
        report[i] = (uint8_t)PLAIN[i % strlen(PLAIN)];
    }
    fill(report, random, count);
    out->view.bytes = out->bytes;
    OK(record_seal((struct view){report, count}, PATIENT, "n", "a", out->bytes,
                   sizeof out->bytes, &out->view.count));
    OK(record_k(out->view, PATIENT, out->k));
    record_sealed(out->view, &out->hash);
}

static void
test_a_record_is_rebuilt_exactly_from_one_of_at_most_four_lengths(void **state)
{
    static struct sealed_record r;
    static uint8_t rebuilt[RECORD_BYTES_MAX];
    struct compactor *c = compact_new();
    (void)state;

    compact_set_key(c, SEED);
    for (size_t count = 0; count <= REPORT_BYTES_MAX; count += count < 6000 ? 256 : count / 2) {
        size_t lengths = 0, last = 0, shortest = SIZE_MAX;
        for (size_t part = 0; part <= 24; part++) {
            seal(count, count * part / 24, &r);
            const struct view row = compact_make(c, r.view, &r.hash, r.k);
            lengths += row.count != last;
            last = row.count;
            shortest = row.count < shortest ? row.count : shortest;
            if (row.bytes == r.bytes) {
                assert_int_equal(compact_record_bytes(row, &r.hash), 0);
                continue;
            }
            assert_int_equal(compact_record_bytes(row, &r.hash), r.view.count);
            OK(compact_rebuild(c, row, rebuilt, r.view.count));
            assert_memory_equal(rebuilt, r.bytes, r.view.count);
        }
        assert_in_range(lengths, 1, 4);
        assert_true(count < 1024 || shortest < r.view.count * 4 / 5);
    }
    compact_free(c);
}

static void
test_damage_and_a_row_of_another_record_are_found_without_the_key(void **state)
{
    static struct sealed_record r;
    uint8_t copy[4096];
    struct compactor *c = compact_new();
    (void)state;

    compact_set_key(c, SEED);
    seal(2600, 900, &r);
    const struct view row = compact_make(c, r.view, &r.hash, r.k);
    assert_true(row.count < r.view.count);
    for (size_t i = 0; i < row.count; i++) {
        memcpy(copy, row.bytes, row.count);
        copy[i] ^= 4;
        assert_int_equal(compact_record_bytes((struct view){copy, row.count}, &r.hash), 0);
        assert_int_equal(compact_record_bytes((struct view){row.bytes, i}, &r.hash), 0);
    }
    r.hash.bytes[0] ^= 1;
    assert_int_equal(compact_record_bytes(row, &r.hash), 0);
    compact_free(c);
}

static enum status
read_back(const char *path, const uint8_t *seed, uint32_t id, const struct sealed_record *r)
{
    struct store *s = open_store(path);
    struct view first = {NULL, 0}, second = {NULL, 0};
    if (seed != NULL) {
        store_unlock_records(s, seed);
    }
    struct store_txn *t = begin_read(s);
    enum status st = store_record_get(t, id, 0, &r->hash, &first);
    if (st == STATUS_OK) {
        OK(store_record_get(t, id, 1, &r->hash, &second));
        assert_true(view_equal(first, r->view) && view_equal(second, r->view));
    }
    store_abort(t);
    store_close(s);
    return st;
}

static bool
file_holds(const char *folder, const void *bytes, size_t count)
{
    static uint8_t file[1 << 20];
    char path[64];
    (void)snprintf(path, sizeof path, "%s/data.mdb", folder);
    FILE *f = fopen(path, "rb");
    assert_non_null(f);
    size_t n = fread(file, 1, sizeof file, f);
    (void)fclose(f);
    for (size_t at = 0; at + count <= n; at++) {
        if (memcmp(file + at, bytes, count) == 0) {
            return true;
        }
    }
    return false;
}

static void
test_the_store_serves_it_only_with_the_seed_and_holds_no_plaintext(void **state)
{
    static struct sealed_record r;
    struct test_dir dir = dir_make();
    struct store *s = open_store(dir.path);
    uint32_t id;
    (void)state;

    store_unlock_records(s, SEED);
    seal(2600, 0, &r);
    struct store_txn *t = begin_write(s);
    OK(store_log_create(t, text("n/a/pub"), STORE_LOG_OWN, 1, &id));
    OK(store_record_put_own(t, id, 0, &r.hash, r.view, r.k));
    OK(store_record_put_own(t, id, 1, &r.hash, r.view, r.k));
    OK(store_commit(t));
    store_close(s);

    assert_true(file_holds(dir.path, "n/a/pub", 7));
    assert_false(file_holds(dir.path, r.bytes + 100, 32));
    assert_false(file_holds(dir.path, PLAIN, 9));
    assert_false(file_holds(dir.path, r.k, KEY_BYTES));
    assert_int_equal(read_back(dir.path, NULL, id, &r), STATUS_BAD_KEY);
    assert_int_equal(read_back(dir.path, OTHER_SEED, id, &r), STATUS_BAD_KEY);
    OK(read_back(dir.path, SEED, id, &r));
    dir_remove(&dir);
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_a_record_is_rebuilt_exactly_from_one_of_at_most_four_lengths),
        cmocka_unit_test(test_damage_and_a_row_of_another_record_are_found_without_the_key),
        cmocka_unit_test(test_the_store_serves_it_only_with_the_seed_and_holds_no_plaintext),
    };
    return sodium_init() < 0 ? 1 : cmocka_run_group_tests(tests, NULL, NULL);
}
