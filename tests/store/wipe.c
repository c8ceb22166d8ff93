/* Goal: what was deleted is nowhere in the file afterwards, and all else is whole.
 * Method: records with a mark among many others, of one and of several pages, beside keys and
 * small rows; they are dropped, and the file is searched before and after it is wiped, also
 * while others read and write. */
#define _GNU_SOURCE /* memmem */
#include <fcntl.h>
#include <time.h>

#include "store/kv.h"
#include "tests/store/util.h"

enum { RECORDS = 400, ROWS_BYTES = 3000 };
static const char mark[] = "the patient's sealed bytes";

static size_t
marks_in(const char *path)
{
    char file[64];
    size_t found = 0;
    (void)snprintf(file, sizeof file, "%s/data.mdb", path);
    int fd = open(file, O_RDONLY);
    off_t bytes = lseek(fd, 0, SEEK_END);
    char *all = malloc((size_t)bytes + 1);
    assert_non_null(all);
    assert_int_equal(pread(fd, all, (size_t)bytes, 0), bytes);
    for (char *at = all;
         (at = memmem(at, (size_t)(all + bytes - at), mark, sizeof mark - 1)) != NULL; at++) {
        found++;
    }
    free(all);
    assert_int_equal(close(fd), 0);
    return found;
}

static void
wait_wiped(struct store *s)
{
    const struct timespec pause = {0, 10 * 1000000L};
    for (int i = 0; i < 3000 && !store_wiped(s); i++) {
        (void)nanosleep(&pause, NULL);
    }
    assert_true(store_wiped(s));
}

/* Write or drop records; every third has the mark, in sizes from a small row to several pages.
 */
static void
put_some(struct store *s, uint32_t id, uint64_t first, uint64_t count, bool marked)
{
    uint8_t bytes[4 * ROWS_BYTES];
    struct store_txn *t = begin_write(s);
    for (uint64_t i = first; i < first + count; i++) {
        size_t size = 100 + (size_t)(mix(i) % (sizeof bytes - 100));
        size = i % 2 == 0 ? 200 : size;
        fill(bytes, size, i);
        if (marked && i % 3 == 0) {
            memcpy(bytes + size - sizeof mark, mark, sizeof mark);
        }
        OK(store_record_put_own(t, id, i, NULL, (struct view){bytes, size}, NULL));
    }
    OK(store_commit(t));
}

static void
drop_marked(struct store *s, uint32_t id)
{
    struct store_txn *t = begin_write(s);
    for (uint64_t i = 0; i < RECORDS; i += 3) {
        OK(store_record_drop(t, id, i));
    }
    OK(store_commit(t));
}

static void
test_what_was_deleted_leaves_the_file(void **state)
{
    struct test_dir dir = dir_make();
    struct store *s = open_store(dir.path);
    struct store_txn *t = begin_write(s);
    uint32_t id;
    (void)state;

    OK(store_log_create(t, text("n/a/pub"), 0, 1, &id));
    OK(store_commit(t));
    OK(append_entries(s, id, 0, 3 * RECORDS, NULL));
    for (uint64_t i = 0; i < RECORDS; i += 20) {
        put_some(s, id, i, 20, true);
    }
    drop_marked(s, id);
    put_some(s, id, RECORDS, 1, false); /* what one commit frees, the next may use */
    assert_true(marks_in(dir.path) > 0);
    store_wipe(s);
    wait_wiped(s);
    assert_int_equal(marks_in(dir.path), 0);
    expect_clean(s);
    store_close(s);
    s = open_store(dir.path);
    expect_clean(s);
    store_close(s);
    dir_remove(&dir);
}

static void
test_wiping_beside_readers_and_writers_harms_nobody(void **state)
{
    struct test_dir dir = dir_make();
    struct store *s = open_store(dir.path);
    struct store_txn *t = begin_write(s), *reader;
    struct view before, after;
    uint8_t copy[RECORDS];
    uint32_t id;
    (void)state;

    OK(store_log_create(t, text("n/a/pub"), 0, 1, &id));
    OK(store_kv_put(t, 1, text("n"), text("name"), text("value")));
    OK(store_commit(t));
    OK(append_entries(s, id, 0, 3 * RECORDS, NULL));
    put_some(s, id, 0, RECORDS, true);
    reader = begin_read(s); /* its snapshot still has all of them */
    drop_marked(s, id);
    for (uint64_t round = 0; round < 20; round++) {
        store_wipe(s);
        put_some(s, id, RECORDS + 20 * round, 20, false);
        OK(store_kv_get(reader, 1, text("n"), text("name"), &before));
        memcpy(copy, before.bytes, before.count);
        OK(store_record_has(reader, id, 3));
    }
    wait_wiped(s);
    assert_true(marks_in(dir.path) > 0);
    OK(store_kv_get(reader, 1, text("n"), text("name"), &after));
    assert_memory_equal(copy, after.bytes, after.count);
    store_abort(reader);
    expect_clean(s);
    put_some(s, id, 2 * RECORDS, 1, false);
    store_wipe(s);
    wait_wiped(s);
    assert_int_equal(marks_in(dir.path), 0);
    expect_clean(s);
    store_close(s);
    dir_remove(&dir);
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_what_was_deleted_leaves_the_file),
        cmocka_unit_test(test_wiping_beside_readers_and_writers_harms_nobody),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
