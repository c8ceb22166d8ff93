/* Goal: what is appended to a log is found again, with the tree that RFC 6962
 * defines, proofs of every leaf, and every handle, indexed or not.
 * Method: compare with the recursive definition, written here plainly; append
 * in batches of every awkward size; look up each handle before and after the
 * index was written, from old and new snapshots, and after a reopening. */
#include <sys/wait.h>

#include "crypto/tlog/tree.h"
#include "store/check.h"
#include "tests/store/util.h"

/* MTH of RFC 6962 2.1, over leaf hashes. */
static void
reference_root(const struct hash *leaves, size_t count, struct hash *out)
{
    struct hash left, right;
    size_t k = 1;

    if (count == 0) {
        tree_empty_root(out);
        return;
    }
    if (count == 1) {
        *out = leaves[0];
        return;
    }
    while (2 * k < count) {
        k *= 2;
    }
    reference_root(leaves, k, &left);
    reference_root(leaves + k, count - k, &right);
    tree_node_hash(&left, &right, out);
}

/* PATH of RFC 6962 2.1.1. */
static size_t
reference_path(const struct hash *leaves, size_t count, size_t m, struct hash *out)
{
    size_t k = 1, n;

    if (count == 1) {
        return 0;
    }
    while (2 * k < count) {
        k *= 2;
    }
    if (m < k) {
        n = reference_path(leaves, k, m, out);
        reference_root(leaves + k, count - k, &out[n]);
    } else {
        n = reference_path(leaves + k, count - k, m - k, out);
        reference_root(leaves, k, &out[n]);
    }
    return n + 1;
}

static void
leaf_hashes(struct hash *out, size_t count)
{
    uint8_t bytes[TEST_ENTRY_BYTES];

    for (size_t i = 0; i < count; i++) {
        struct view v = test_entry(bytes, i);
        tree_leaf_hash(v.bytes, v.count, &out[i]);
    }
}

static void
test_every_root_and_proof_equals_the_recursive_definition(void **state)
{
    enum { SIZE_MAX_HERE = 600 };
    static struct hash leaves[SIZE_MAX_HERE];
    static const size_t steps[] = {1, 1, 2, 3, 5, 17, 100, 127, 44, 200, 100};
    struct test_dir dir = dir_make();
    struct store *s = open_store(dir.path);
    struct store_txn *t = begin_write(s);
    struct hash root, want, proof[TREE_PROOF_HASHES_MAX], wanted[TREE_PROOF_HASHES_MAX];
    size_t size = 0, count;
    uint32_t id;
    (void)state;

    leaf_hashes(leaves, SIZE_MAX_HERE);
    OK(store_log_create(t, text("net/h1/pub"), STORE_LOG_OWN, 1, &id));
    OK(store_commit(t));
    for (size_t i = 0; i < sizeof steps / sizeof steps[0]; i++) {
        OK(append_entries(s, id, size, steps[i], &root));
        size += steps[i];
        reference_root(leaves, size, &want);
        assert_memory_equal(&root, &want, sizeof root);
    }
    assert_int_equal(size, SIZE_MAX_HERE);
    t = begin_read(s);
    for (size_t n = 1; n <= size; n += n < 300 ? 1 : 37) {
        reference_root(leaves, n, &want);
        OK(store_root_at(t, id, n, &root));
        assert_memory_equal(&root, &want, sizeof root);
        for (size_t m = 0; m < n; m += n < 40 || n == 300 ? 1 : 1 + n / 9) {
            OK(store_prove_inclusion(t, id, m, n, &root, proof, &count));
            assert_int_equal(count, reference_path(leaves, n, m, wanted));
            assert_memory_equal(proof, wanted, count * sizeof proof[0]);
            struct hash old;
            reference_root(leaves, m, &old);
            if (m > 0) {
                OK(store_prove_consistency(t, id, m, &old, n, &root, proof, &count));
                old.bytes[0] ^= 1;
                assert_int_equal(
                    store_prove_consistency(t, id, m, &old, n, &root, proof, &count),
                    STATUS_CORRUPT);
            }
        }
    }
    root.bytes[5] ^= 1;
    assert_int_equal(store_prove_inclusion(t, id, 3, size, &root, proof, &count),
                     STATUS_CORRUPT);
    assert_int_equal(store_prove_inclusion(t, id, size, size, &want, proof, &count),
                     STATUS_NOT_FOUND);
    assert_int_equal(store_prove_inclusion(t, id, 0, size + 1, &want, proof, &count),
                     STATUS_NOT_FOUND);
    store_abort(t);
    store_close(s);
    dir_remove(&dir);
}

static void
test_tiles_of_every_width_are_the_leaf_hashes(void **state)
{
    enum { SIZE = 700 };
    static struct hash leaves[SIZE];
    struct test_dir dir = dir_make();
    struct store *s = open_store(dir.path);
    struct store_txn *t = begin_write(s);
    struct hash want, leaf;
    struct view tile;
    uint32_t id;
    (void)state;

    leaf_hashes(leaves, SIZE);
    OK(store_log_create(t, text("net/h1/pub"), 0, 1, &id));
    OK(store_commit(t));
    OK(append_entries(s, id, 0, SIZE, NULL));
    t = begin_read(s);
    for (unsigned index = 0; index < 3; index++) {
        unsigned widest = index < 2 ? 256 : SIZE - 512;
        for (unsigned width = 1; width <= widest; width++) {
            OK(store_tile_get(t, id, 0, index, width, &tile));
            assert_int_equal(tile.count, width * 32);
            assert_memory_equal(tile.bytes, leaves + index * 256, tile.count);
        }
        if (widest < 256) {
            assert_int_equal(store_tile_get(t, id, 0, index, widest + 1, &tile),
                             STATUS_NOT_FOUND);
        }
    }
    OK(store_tile_get(t, id, 1, 0, 2, &tile));
    for (size_t i = 0; i < 2; i++) {
        reference_root(leaves + 256 * i, 256, &want);
        assert_memory_equal(tile.bytes + 32 * i, &want, 32);
    }
    assert_int_equal(store_tile_get(t, id, 1, 0, 3, &tile), STATUS_NOT_FOUND);
    assert_int_equal(store_tile_get(t, id, 2, 0, 1, &tile), STATUS_NOT_FOUND);
    assert_int_equal(store_tile_get(t, id, 63, 0, 1, &tile), STATUS_NOT_FOUND);
    assert_int_equal(store_tile_get(t, id, 0, 0, 0, &tile), STATUS_NOT_FOUND);
    OK(store_leaf_get(t, id, 511, &leaf));
    assert_memory_equal(&leaf, &leaves[511], 32);
    assert_int_equal(store_leaf_get(t, id, SIZE, &leaf), STATUS_NOT_FOUND);
    store_abort(t);
    store_close(s);
    dir_remove(&dir);
}

/* The hashes come from who checked the entries.  Were they of other bytes, nobody would ever be
 * given these. */
static void
test_an_entry_without_its_hash_is_never_given(void **state)
{
    struct test_dir dir = dir_make();
    struct store *s = open_store(dir.path);
    struct store_txn *t = begin_write(s);
    uint8_t bytes[4][TEST_ENTRY_BYTES];
    struct view entries[4], got[4];
    struct hash leaves[4], root, want;
    size_t count;
    uint32_t id, bad;
    (void)state;

    OK(store_log_create(t, text("net/h2/pub"), 0, 1, &id));
    OK(store_log_create(t, text("net/h3/pub"), 0, 1, &bad));
    leaf_hashes(leaves, 4);
    for (size_t i = 0; i < 4; i++) {
        entries[i] = test_entry(bytes[i], i);
    }
    OK(store_log_append(t, id, entries, 4, leaves, &root));
    reference_root(leaves, 4, &want);
    assert_memory_equal(&root, &want, sizeof root);
    leaves[3].bytes[31] ^= 1;
    OK(store_log_append(t, bad, entries, 4, leaves, &root));
    assert_memory_not_equal(&root, &want, sizeof root); /* no head of its author covers this */
    OK(store_commit(t));
    t = begin_read(s);
    OK(store_entries_get(t, id, 0, 4, got, &count));
    assert_int_equal(count, 4);
    OK(store_entry_get(t, bad, 2, &got[0]));
    assert_int_equal(store_entry_get(t, bad, 3, &got[0]), STATUS_CORRUPT);
    assert_int_equal(store_entries_get(t, bad, 0, 4, got, &count), STATUS_CORRUPT);
    store_abort(t);
    store_close(s);
    dir_remove(&dir);
}

static void
test_a_hundred_thousand_entries_and_the_tail_stays_bounded(void **state)
{
    enum { BATCH = 9973, BATCHES = 13 };
    static struct hash leaves[BATCH * BATCHES];
    struct test_dir dir = dir_make();
    struct store *s = open_store(dir.path);
    struct store_txn *t = begin_write(s);
    struct hash root, want;
    struct store_log log;
    struct view *entries = calloc(BATCH, sizeof *entries);
    size_t got;
    uint32_t id;
    (void)state;

    assert_non_null(entries);
    OK(store_log_create(t, text("net/a/pub"), 0, 1, &id));
    OK(store_commit(t));
    for (size_t b = 0; b < BATCHES; b++) {
        OK(append_entries(s, id, b * BATCH, BATCH, &root));
        assert_true(store_index_pending(s) <= UNINDEXED_ENTRIES_MAX);
    }
    leaf_hashes(leaves, BATCH * BATCHES);
    reference_root(leaves, BATCH * BATCHES, &want);
    assert_memory_equal(&root, &want, sizeof root);
    t = begin_read(s);
    OK(store_log_get(t, id, &log));
    assert_int_equal(log.size, BATCH * BATCHES);
    assert_true(log.indexed_to > 0);
    OK(store_entries_get(t, id, 100, BATCH, entries, &got));
    assert_int_equal(got, BATCH);
    for (size_t i = 0; i < BATCH; i++) {
        uint8_t bytes[TEST_ENTRY_BYTES];
        struct view entry = test_entry(bytes, 100 + i);
        assert_int_equal(entries[i].count, entry.count);
        assert_memory_equal(entries[i].bytes, entry.bytes, entry.count);
    }
    for (uint64_t n = 0; n < BATCH * BATCHES; n += 501) {
        expect_hit(t, n, id, n);
    }
    store_abort(t);
    free(entries);
    store_close(s);
    dir_remove(&dir);
}

static void
test_logs_are_listed_by_origin_and_keep_their_notes(void **state)
{
    static const char *const origins[] = {"n/c/pub", "n/a/pub", "n/b/pub", "n/a/exch/01"};
    static const char *const sorted[] = {"n/a/exch/01", "n/a/pub", "n/b/pub", "n/c/pub"};
    struct test_dir dir = dir_make();
    struct store *s = open_store(dir.path);
    struct store_txn *t = begin_write(s);
    struct view after = {NULL, 0}, note;
    char longest[ORIGIN_CHARS_MAX + 2];
    struct store_log log;
    uint32_t id;
    (void)state;

    for (size_t i = 0; i < 4; i++) {
        OK(store_log_create(t, text(origins[i]), 0, (int64_t)i, &id));
        OK(store_note_put(t, id, STORE_NOTE_HEAD, text(origins[i])));
    }
    assert_int_equal(store_log_create(t, text("n/b/pub"), 0, 9, &id), STATUS_EXISTS);
    assert_int_equal(store_log_create(t, text(""), 0, 9, &id), STATUS_MALFORMED);
    assert_int_equal(store_log_create(t, text("n/b pub"), 0, 9, &id), STATUS_MALFORMED);
    assert_int_equal(store_log_create(t, text("n/\xe4\xba\x92/pub"), 0, 9, &id),
                     STATUS_MALFORMED);
    memset(longest, 'x', sizeof longest);
    longest[ORIGIN_CHARS_MAX + 1] = 0;
    assert_int_equal(store_log_create(t, text(longest), 0, 9, &id), STATUS_TOO_BIG);
    longest[ORIGIN_CHARS_MAX] = 0;
    OK(store_log_create(t, text(longest), 0, 9, &id));
    OK(store_log_set(t, id, STORE_LOG_FROZEN, 17));
    OK(store_commit(t));
    t = begin_read(s);
    for (size_t i = 0; i < 4; i++) {
        OK(store_log_next(t, after, &log));
        assert_int_equal(log.origin.count, strlen(sorted[i]));
        assert_memory_equal(log.origin.bytes, sorted[i], log.origin.count);
        OK(store_note_get(t, log.id, STORE_NOTE_HEAD, &note));
        assert_memory_equal(note.bytes, sorted[i], note.count);
        assert_int_equal(store_note_get(t, log.id, STORE_NOTE_COSIGNED, &note),
                         STATUS_NOT_FOUND);
        after = log.origin;
    }
    OK(store_log_next(t, after, &log));
    assert_int_equal(log.flags, STORE_LOG_FROZEN);
    assert_int_equal(log.serve_to, 17);
    assert_int_equal(log.first_seen_s, 9);
    assert_int_equal(store_log_next(t, log.origin, &log), STATUS_NOT_FOUND);
    assert_int_equal(store_log_find(t, text("n/d/pub"), &log), STATUS_NOT_FOUND);
    store_abort(t);
    store_close(s);
    dir_remove(&dir);
}

static void
test_records_must_hash_to_what_the_entry_says(void **state)
{
    static uint8_t big[RECORD_BYTES_MAX + 1];
    struct test_dir dir = dir_make();
    struct store *s = open_store(dir.path);
    struct store_txn *t = begin_write(s);
    struct view record = text("sealed bytes"), got;
    struct hash sealed, other = {{1}};
    (void)state;

    sha256(record.bytes, record.count, &sealed);
    assert_int_equal(store_record_put(t, 1, 5, &other, record), STATUS_BAD_PROOF);
    assert_int_equal(store_record_put(t, 1, 5, &sealed, (struct view){big, sizeof big}),
                     STATUS_TOO_BIG);
    assert_int_equal(store_record_put(t, 1, 5, &sealed, (struct view){big, 0}), STATUS_TOO_BIG);
    assert_int_equal(store_record_has(t, 1, 5), STATUS_NOT_FOUND);
    OK(store_record_put(t, 1, 5, &sealed, record));
    OK(store_record_put(t, 1, 5, &sealed, record));
    OK(store_commit(t));
    t = begin_read(s);
    OK(store_record_get(t, 1, 5, &sealed, &got));
    assert_int_equal(got.count, record.count);
    assert_memory_equal(got.bytes, record.bytes, record.count);
    OK(store_record_has(t, 1, 5));
    assert_int_equal(store_record_get(t, 1, 5, &other, &got), STATUS_CORRUPT);
    assert_int_equal(store_record_get(t, 1, 6, &sealed, &got), STATUS_NOT_FOUND);
    store_abort(t);
    store_close(s);
    dir_remove(&dir);
}

static void
test_appends_over_the_limits_are_refused(void **state)
{
    static uint8_t big[ENTRY_BYTES_MAX + 1];
    struct test_dir dir = dir_make();
    struct store *s = open_store(dir.path);
    struct store_txn *t = begin_write(s);
    struct view entry = {big, sizeof big}, got;
    struct view *many = calloc(STORE_APPEND_ENTRIES_MAX + 1, sizeof *many);
    uint32_t id;
    (void)state;

    assert_non_null(many);
    OK(store_log_create(t, text("n/a/pub"), 0, 1, &id));
    assert_int_equal(store_log_append(t, id, &entry, 1, NULL, NULL), STATUS_TOO_BIG);
    assert_int_equal(store_log_append(t, id, many, STORE_APPEND_ENTRIES_MAX + 1, NULL, NULL),
                     STATUS_TOO_BIG);
    entry.count = ENTRY_BYTES_MAX;
    OK(store_log_append(t, id, &entry, 1, NULL, NULL));
    OK(store_log_append(t, id, many, 1, NULL, NULL)); /* an empty entry is one */
    OK(store_commit(t));
    t = begin_read(s);
    OK(store_entry_get(t, id, 0, &got));
    assert_int_equal(got.count, ENTRY_BYTES_MAX);
    OK(store_entry_get(t, id, 1, &got));
    assert_int_equal(got.count, 0);
    store_abort(t);
    free(many);
    store_close(s);
    dir_remove(&dir);
}

static void
test_a_log_that_is_cleared_leaves_nothing_but_what_was_cosigned(void **state)
{
    enum { COUNT = 700, INDEXED = 300 };
    struct test_dir dir = dir_make();
    struct store *s = open_store(dir.path);
    struct store_txn *t = begin_write(s), *old;
    struct store_log log;
    struct hash sealed;
    struct view note;
    uint32_t a, b, own;
    (void)state;

    OK(store_log_create(t, text("net/a/pub/1"), STORE_LOG_FROZEN, 5, &a));
    OK(store_log_create(t, text("net/b/pub"), 0, 1, &b));
    OK(store_log_create(t, text("net/c/pub"), STORE_LOG_OWN, 1, &own));
    OK(store_note_put(t, a, STORE_NOTE_HEAD, text("head")));
    OK(store_note_put(t, a, STORE_NOTE_WITNESSED, text("signed by us")));
    OK(store_commit(t));
    OK(append_entries(s, a, 0, COUNT, NULL));
    OK(append_entries(s, b, COUNT, COUNT, NULL));
    OK(store_index_some(s, INDEXED)); /* the rest stays pending */
    sha256((const uint8_t *)"record", 6, &sealed);
    t = begin_write(s);
    OK(store_record_put(t, a, 0, &sealed, text("record")));
    OK(store_commit(t));
    old = begin_read(s);

    t = begin_write(s);
    assert_int_equal(store_log_clear(t, own), STATUS_REFUSED);
    OK(store_log_clear(t, a));
    OK(store_commit(t));
    assert_int_equal(store_index_pending(s), COUNT); /* those of b */
    expect_hit(old, INDEXED - 1, a, INDEXED - 1);    /* an open snapshot stays as it is */
    expect_hit(old, COUNT - 1, a, COUNT - 1);
    store_abort(old);

    for (int again = 0; again < 2; again++) { /* now, and when the store is opened anew */
        t = begin_read(s);
        assert_int_equal(store_log_get(t, a, &log), STATUS_NOT_FOUND);
        OK(store_log_find(t, text("net/a/pub/1"), &log));
        assert_true(log.id > own && log.flags == STORE_LOG_FROZEN && log.first_seen_s == 5);
        assert_int_equal(log.size, again == 0 ? 0 : 10);
        assert_int_equal(store_note_get(t, log.id, STORE_NOTE_HEAD, &note), STATUS_NOT_FOUND);
        OK(store_note_get(t, log.id, STORE_NOTE_WITNESSED, &note));
        assert_memory_equal(note.bytes, "signed by us", note.count);
        assert_false(store_record_has(t, a, 0) == STATUS_OK);
        for (uint64_t n = 10; n < COUNT; n += 10) {
            expect_no_hit(t, n);
            expect_hit(t, COUNT + n, b, n);
        }
        store_abort(t);
        if (again == 0) {
            OK(append_entries(s, log.id, 0, 10, NULL)); /* it may come back */
            store_close(s);
            s = open_store(dir.path);
        }
    }
    t = begin_read(s);
    expect_hit(t, 9, log.id, 9);
    store_abort(t);
    while (store_index_some(s, UINT64_MAX) == STATUS_OK) {
    }
    expect_clean(s);
    store_close(s);
    dir_remove(&dir);
}

static void
test_a_read_only_store_follows_its_owner(void **state)
{
    struct test_dir dir = dir_make();
    int down[2], up[2];
    char byte;
    pid_t child;
    (void)state;

    assert_int_equal(pipe(down), 0);
    assert_int_equal(pipe(up), 0);
    child = fork();
    assert_true(child >= 0);
    if (child == 0) { /* the owner: commits a batch for each byte it gets */
        struct store *s = open_store(dir.path);
        struct store_txn *t = begin_write(s);
        uint32_t id;
        (void)close(down[1]);
        OK(store_log_create(t, text("n/a/pub"), 0, 1, &id));
        OK(store_commit(t));
        for (uint64_t b = 0; write(up[1], "", 1) == 1 && read(down[0], &byte, 1) == 1; b++) {
            OK(append_entries(s, id, b * 1000, 1000, NULL));
            if (b == 1) {
                OK(store_index_some(s, 1500));
            }
        }
        _exit(0);
    }
    struct store_options options = {.read_only = true, .handle_of = test_handle_of};
    struct store *s;
    struct store_txn *t;
    (void)close(up[1]);
    assert_int_equal(read(up[0], &byte, 1), 1);
    OK(store_open(dir.path, &options, &s));
    assert_int_equal(store_begin_write(s, STORE_EXCHANGE, 0, &t), STATUS_REFUSED);
    for (uint64_t b = 0; b < 4; b++) {
        t = begin_read(s);
        expect_no_hit(t, b * 1000);
        assert_int_equal(write(down[1], "", 1), 1);
        assert_int_equal(read(up[0], &byte, 1), 1);
        expect_no_hit(t, b * 1000); /* a snapshot stays as it is */
        store_abort(t);
        t = begin_read(s);
        for (uint64_t n = 0; n < (b + 1) * 1000; n += 13) {
            expect_hit(t, n, 1, n);
        }
        store_abort(t);
    }
    store_close(s);
    (void)close(down[1]);
    int wait_status;
    assert_int_equal(waitpid(child, &wait_status, 0), child);
    dir_remove(&dir);
}

/* Change the first byte of these bytes, wherever the file has them. */
static void
rot(const char *folder, const struct hash *bytes)
{
    static uint8_t all[1 << 20];
    char path[64];

    (void)snprintf(path, sizeof path, "%s/data.mdb", folder);
    FILE *f = fopen(path, "r+b");
    size_t count = fread(all, 1, sizeof all, f), found = 0;
    for (size_t i = 0; i + sizeof *bytes <= count; i++) {
        if (memcmp(all + i, bytes, sizeof *bytes) == 0) {
            assert_int_equal(fseek(f, (long)i, SEEK_SET), 0);
            found += fputc(all[i] ^ 1, f) != EOF;
        }
    }
    assert_int_equal(fclose(f), 0);
    assert_true(found > 0);
}

static void
test_a_row_that_rots_after_it_was_checked_is_refused(void **state)
{
    struct test_dir dir = dir_make();
    struct store *s = open_store(dir.path);
    struct store_txn *t = begin_write(s);
    struct store_log log;
    struct hash root, leaf;
    uint32_t id;

    (void)state;
    OK(store_log_create(t, text("n/h1/pub"), 0, 0, &id));
    OK(store_commit(t));
    OK(append_entries(s, id, 0, 3, &root));
    t = begin_read(s);
    OK(store_leaf_get(t, id, 1, &leaf));
    rot(dir.path, &leaf);
    assert_int_equal(store_leaf_get(t, id, 1, &leaf), STATUS_CORRUPT);
    assert_int_equal(append_entries(s, id, 3, 1, NULL), STATUS_CORRUPT);
    OK(store_log_get(t, id, &log));
    rot(dir.path, &root);
    assert_int_equal(store_log_get(t, id, &log), STATUS_CORRUPT);
    store_abort(t);
    store_close(s);
    dir_remove(&dir);
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_every_root_and_proof_equals_the_recursive_definition),
        cmocka_unit_test(test_tiles_of_every_width_are_the_leaf_hashes),
        cmocka_unit_test(test_an_entry_without_its_hash_is_never_given),
        cmocka_unit_test(test_a_hundred_thousand_entries_and_the_tail_stays_bounded),
        cmocka_unit_test(test_logs_are_listed_by_origin_and_keep_their_notes),
        cmocka_unit_test(test_records_must_hash_to_what_the_entry_says),
        cmocka_unit_test(test_appends_over_the_limits_are_refused),
        cmocka_unit_test(test_a_log_that_is_cleared_leaves_nothing_but_what_was_cosigned),
        cmocka_unit_test(test_a_row_that_rots_after_it_was_checked_is_refused),
        cmocka_unit_test(test_a_read_only_store_follows_its_owner),
    };
    return cmocka_run_group_tests_name("store_log", tests, NULL, NULL);
}
