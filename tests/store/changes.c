/* Goal: an old copy of a store with the changes that came since is the store as it is now, and
 * these changes are small.
 * Method: a store lives through random days of everything that a home does; after each a copy
 * takes the changes.  Copies are compared by their marks, which cover every row, by the fsck
 * and by looking up handles. */
#include "store/changes.h"
#include "proto/bigend.h"
#include "tests/store/util.h"
#include "tests/whole/rounds.h"

enum { DAYS = 12 };

struct life {
    struct store *s;
    uint64_t chance, next; /* number of the next entry */
    uint32_t own, other;
};

static uint64_t
draw(struct life *l, uint64_t below)
{
    return mix(l->chance++) % below;
}

static struct store_own
own_row(uint64_t n, const char *rank)
{
    struct store_own own = {.rank = text(rank)};
    fill(own.report, sizeof own.report, mix(n) ^ 77);
    fill(own.content, sizeof own.content, mix(n) ^ 78);
    return own;
}

/* Publish: an entry of the own log, its own row, record and a value of its own. */
static void
publish(struct life *l, size_t count)
{
    struct store_txn *t = begin_write(l->s);
    struct store_log log;
    OK(store_log_get(t, l->own, &log));
    uint64_t leaf = log.size;
    for (size_t i = 0; i < count; i++, l->next++, leaf++) {
        uint8_t bytes[TEST_ENTRY_BYTES], record[3000], name[8];
        struct view entry = test_entry(bytes, l->next);
        struct store_own own = own_row(l->next, "first");
        size_t size = 100 + (size_t)draw(l, 2900);
        fill(record, size, l->next);
        OK(store_log_append(t, l->own, &entry, 1, NULL, NULL));
        OK(store_own_put(t, l->own, leaf, &own));
        OK(store_record_put_own(t, l->own, leaf, NULL, (struct view){record, size}, NULL));
        put_be64(name, l->next);
        OK(store_kv_put(t, 90, text("net"), (struct view){name, 8}, text("waits")));
    }
    OK(store_commit(t));
}

/* Change what is old: ranks, records that go, values, texts. */
static void
change_old(struct life *l)
{
    struct store_txn *t = begin_write(l->s);
    struct store_log log;
    struct hash hash;
    uint8_t name[16], blob[5000], salt[STORE_SALT_BYTES] = {1};
    OK(store_log_get(t, l->own, &log));
    for (int i = 0; i < 3; i++) {
        const uint64_t leaf = draw(l, log.size);
        OK(store_own_change(t, l->own, leaf, text(draw(l, 2) == 0 ? "third" : "fifth")));
        enum status st = store_record_drop(t, l->own, draw(l, log.size));
        assert_true(st == STATUS_OK || st == STATUS_NOT_FOUND);
        st = store_salt_put(t, l->own, draw(l, log.size), salt, text("what was asked"));
        assert_true(st == STATUS_OK || st == STATUS_EXISTS);
        fill(name, sizeof name, draw(l, 50));
        OK(store_kv_put(t, 91, text("net"), (struct view){name, 16}, text("random")));
        fill(name, sizeof name, draw(l, 50));
        st = store_kv_drop(t, 91, text("net"), (struct view){name, 16});
        assert_true(st == STATUS_OK || st == STATUS_NOT_FOUND);
    }
    fill(blob, sizeof blob, draw(l, 20));
    OK(store_blob_put(t, (struct view){blob, sizeof blob}, &hash));
    OK(store_commit(t));
}

static void
live_a_day(struct life *l)
{
    struct store_txn *t;
    publish(l, 1 + (size_t)draw(l, 400));
    change_old(l);
    OK(append_entries(l->s, l->other, l->next, 1 + (size_t)draw(l, 700), NULL));
    l->next += 700;
    if (draw(l, 4) == 0) { /* the other hospital's log begins anew, under another id */
        t = begin_write(l->s);
        OK(store_log_clear(t, l->other));
        OK(store_log_create(t, text("net/b/pub"), 0, 1, &l->other) == STATUS_EXISTS
               ? STATUS_OK
               : STATUS_CORRUPT);
        OK(store_commit(t));
        OK(append_entries(l->s, l->other, l->next, (size_t)draw(l, 300), NULL));
        l->next += 300;
    }
    if (draw(l, 2) == 0) { /* else entries stay without index rows */
        enum status st = store_index_some(l->s, draw(l, 2000) + 1);
        assert_true(st == STATUS_OK || st == STATUS_NOT_FOUND);
    }
}

static struct life
begin_life(const char *path, uint64_t seed)
{
    struct life l = {.s = open_store(path), .chance = seed << 32};
    struct store_txn *t = begin_write(l.s);
    OK(store_log_create(t, text("net/a/pub"), STORE_LOG_OWN, 1, &l.own));
    OK(store_log_create(t, text("net/b/pub"), 0, 1, &l.other));
    OK(store_commit(t));
    publish(&l, 500);
    return l;
}

static FILE *
marks_of(struct store *s)
{
    struct store_changes c = {.marks = tmpfile()};
    OK(store_changes_write(s, &c, NULL, NULL));
    assert_int_equal(fseek(c.marks, 0, SEEK_SET), 0);
    return c.marks;
}

static void
index_all(struct store *s)
{
    while (store_index_some(s, UINT64_MAX) == STATUS_OK) {
    }
}

static void
expect_same(struct store *a, struct store *b)
{
    index_all(a);
    index_all(b);
    FILE *x = marks_of(a), *y = marks_of(b);
    int c;
    do {
        c = fgetc(x);
        assert_int_equal(c, fgetc(y));
    } while (c != EOF);
    (void)fclose(x);
    (void)fclose(y);
}

/* What the marks of both would hide if they left it out. */
static void
expect_own_rows(struct store_txn *t, struct store_txn *u, uint32_t id)
{
    struct store_log log;
    struct store_own a, b;
    OK(store_log_get(t, id, &log));
    for (uint64_t leaf = 0; leaf < log.size; leaf++) {
        OK(store_own_get(t, id, leaf, &a));
        OK(store_own_get(u, id, leaf, &b));
        assert_int_equal(a.rank.count, b.rank.count);
        assert_memory_equal(a.rank.bytes, b.rank.bytes, a.rank.count);
    }
}

static void
expect_handles(const struct life *l, struct store *b)
{
    struct store_txn *t = begin_read(l->s), *u = begin_read(b);
    expect_own_rows(t, u, l->own);
    for (uint64_t n = 0; n < 3000; n++) {
        uint8_t handle[TOKEN_BYTES];
        for (int own = 0; own < 2; own++) {
            struct hits x = {0}, y = {0};
            struct store_own row = own_row(n, "");
            test_handle(handle, n);
            OK(store_index_find(t, own ? row.report : handle, take_hit, &x));
            OK(store_index_find(u, own ? row.report : handle, take_hit, &y));
            assert_memory_equal(&x, &y, sizeof x);
        }
    }
    store_abort(t);
    store_abort(u);
}

static long
add_day(struct store *s, struct store *copy, FILE **marks)
{
    struct store_changes c = {.before = *marks, .changes = tmpfile(), .marks = tmpfile()};
    OK(store_changes_write(s, &c, NULL, NULL));
    const long bytes = ftell(c.changes);
    assert_int_equal(fseek(c.changes, 0, SEEK_SET), 0);
    OK(store_changes_add(copy, c.changes));
    (void)fclose(c.changes);
    (void)fclose(*marks);
    assert_int_equal(fseek(c.marks, 0, SEEK_SET), 0);
    *marks = c.marks;
    return bytes;
}

static void
test_a_copy_and_its_changes_are_the_store(void **state)
{
    (void)state;
    for (uint64_t seed = 1; seed <= rounds_of(3); seed++) {
        struct test_dir dir = dir_make(), copy = dir_make();
        struct life l = begin_life(dir.path, seed);
        OK(store_copy(l.s, copy.path));
        FILE *marks = marks_of(l.s);
        struct store *to = open_store(copy.path);
        for (int day = 0; day < DAYS; day++) {
            live_a_day(&l);
            (void)add_day(l.s, to, &marks);
            if (day % 3 == 2) {
                expect_clean(to);
                expect_same(l.s, to);
                expect_handles(&l, to);
                expect_clean(to);
            }
            if (day == DAYS / 2) {
                store_close(to);
                to = open_store(copy.path);
            }
        }
        store_close(to);
        (void)fclose(marks);
        store_close(l.s);
        dir_remove(&dir);
        dir_remove(&copy);
    }
}

static void
test_rows_that_go_one_by_one_go_in_the_copy(void **state)
{
    enum { ROWS = 300 }; /* some of them begin a stretch */
    struct test_dir dir = dir_make(), copy = dir_make();
    struct life l = begin_life(dir.path, 1);
    uint8_t name[8];
    (void)state;
    for (int n = 0; n < ROWS; n++) {
        struct store_txn *t = begin_write(l.s);
        put_be64(name, (uint64_t)n);
        OK(store_kv_put(t, 99, text("net"), (struct view){name, 8}, text("goes")));
        OK(store_commit(t));
    }
    OK(store_copy(l.s, copy.path));
    FILE *marks = marks_of(l.s);
    struct store *to = open_store(copy.path);
    for (int n = ROWS - 1; n >= 0; n--) {
        struct store_txn *t = begin_write(l.s);
        struct view found;
        put_be64(name, (uint64_t)n);
        OK(store_kv_drop(t, 99, text("net"), (struct view){name, 8}));
        OK(store_commit(t));
        (void)add_day(l.s, to, &marks);
        t = begin_read(to);
        assert_int_equal(store_kv_get(t, 99, text("net"), (struct view){name, 8}, &found),
                         STATUS_NOT_FOUND);
        store_abort(t);
    }
    (void)fclose(marks);
    store_close(to);
    store_close(l.s);
    dir_remove(&dir);
    dir_remove(&copy);
}

static void
test_changes_are_as_large_as_what_is_new(void **state)
{
    struct test_dir dir = dir_make(), copy = dir_make();
    struct life l = begin_life(dir.path, 1);
    (void)state;
    for (int i = 0; i < 40; i++) {
        publish(&l, 500);
    }
    OK(store_copy(l.s, copy.path));
    FILE *marks = marks_of(l.s);
    struct store *to = open_store(copy.path);
    const long none = add_day(l.s, to, &marks);
    publish(&l, 100);
    const long hundred = add_day(l.s, to, &marks);
    store_close(to);
    assert_true(none < 1000);
    /* 100 reports of 1,600 bytes in the mean, and what is written again at the end of tables */
    assert_in_range(hundred, 100 * 1600, 100 * 1600 * 5);
    (void)fclose(marks);
    store_close(l.s);
    dir_remove(&dir);
    dir_remove(&copy);
}

static void
test_damaged_changes_are_refused_and_never_crash(void **state)
{
    struct test_dir dir = dir_make(), copy = dir_make();
    struct life l = begin_life(dir.path, 1);
    (void)state;
    FILE *before = marks_of(l.s);
    OK(store_copy(l.s, copy.path));
    live_a_day(&l);
    struct store_changes c = {.before = before, .changes = tmpfile(), .marks = tmpfile()};
    OK(store_changes_write(l.s, &c, NULL, NULL));
    const long size = ftell(c.changes);
    for (int i = 0; i < 40; i += (int)rounds_step()) {
        struct test_dir one = dir_make();
        struct store *from = open_store(copy.path);
        OK(store_copy(from, one.path));
        store_close(from);
        FILE *bad = tmpfile();
        assert_int_equal(fseek(c.changes, 0, SEEK_SET), 0);
        const long at = (long)(mix((uint64_t)i) % (uint64_t)(i % 2 == 0 ? size : 600));
        for (long n = 0; n < (i % 3 == 0 ? at : size); n++) { /* cut short, or one byte other */
            int byte = fgetc(c.changes);
            (void)fputc(n == at ? byte ^ (1 << i % 8) : byte, bad);
        }
        assert_int_equal(fseek(bad, 0, SEEK_SET), 0);
        struct store *to = open_store(one.path);
        enum status st = store_changes_add(to, bad);
        assert_true(i % 3 != 0 || st == STATUS_CORRUPT);
        store_close(to);
        (void)fclose(bad);
        dir_remove(&one);
    }
    (void)fclose(before);
    (void)fclose(c.changes);
    (void)fclose(c.marks);
    store_close(l.s);
    dir_remove(&dir);
    dir_remove(&copy);
}

static void
test_changes_that_cannot_be_read_are_not_called_damaged(void **state)
{
    struct test_dir dir = dir_make();
    struct store *to = open_store(dir.path);
    FILE *unreadable = fopen(dir.path, "rb"); /* each read of a directory fails */
    (void)state;
    assert_non_null(unreadable);
    assert_int_equal(store_changes_add(to, unreadable), STATUS_IO);
    (void)fclose(unreadable);
    store_close(to);
    dir_remove(&dir);
}

static void
test_marks_of_something_else_are_refused(void **state)
{
    struct test_dir dir = dir_make();
    struct life l = begin_life(dir.path, 1);
    (void)state;
    for (int cut = 0; cut < 200; cut += 7) {
        FILE *whole = marks_of(l.s);
        struct store_changes c = {tmpfile(), tmpfile(), tmpfile(), NULL, NULL};
        for (int i = 0; i < cut; i++) {
            (void)fputc(fgetc(whole), c.before);
        }
        assert_int_equal(fseek(c.before, 0, SEEK_SET), 0);
        assert_int_equal(store_changes_write(l.s, &c, NULL, NULL), STATUS_UNSUPPORTED);
        (void)fclose(whole);
        (void)fclose(c.before);
        (void)fclose(c.changes);
        (void)fclose(c.marks);
    }
    store_close(l.s);
    dir_remove(&dir);
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_a_copy_and_its_changes_are_the_store),
        cmocka_unit_test(test_rows_that_go_one_by_one_go_in_the_copy),
        cmocka_unit_test(test_changes_are_as_large_as_what_is_new),
        cmocka_unit_test(test_damaged_changes_are_refused_and_never_crash),
        cmocka_unit_test(test_changes_that_cannot_be_read_are_not_called_damaged),
        cmocka_unit_test(test_marks_of_something_else_are_refused),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
