/* Goal: a store opens at once after a clean end or a finished check, within the allowed time
 * after a power cut, and only after a whole check if damage was met or may have crashed it. The
 * check beside the work has no false finding.  Method: stores that were closed, killed or
 * damaged, with and without a new time on the file; commits, growth and freed pages while the
 * check runs. */
#define _GNU_SOURCE /* pthread_setattr_default_np */
#include <fcntl.h>
#include <signal.h>
#include <sys/stat.h>
#include <time.h>

#include "store/changes.h"
#include "store/internal.h"
#include "store/pages.h"
#include "tests/store/util.h"

enum { ENTRIES = 20000 };
#define REBOOT "sed -i s/$(cat /proc/sys/kernel/random/boot_id)/earlier/ owner"

static void
count_calls(void *context, unsigned percent)
{
    assert_true(percent <= 100);
    ++*(int *)context;
}

enum extent { NO_PAGES, IN_TIME, ALL_PAGES };

/* Open it as a node does that allows no time; *first: what was checked before. */
static enum status
open_beside(const char *path, enum extent *first, struct store **s)
{
    int calls = 0;
    struct store_options options = {.handle_of = test_handle_of,
                                    .checking = count_calls,
                                    .checking_context = &calls,
                                    .beside = true};
    enum status st = store_open(path, &options, s);
    *first = calls < ALL_PAGES ? (enum extent)calls : ALL_PAGES;
    return st;
}

static enum status
checked(struct store *s)
{
    const struct timespec pause = {0, 10 * 1000000L};
    unsigned percent;
    enum status st = store_checked(s, &percent);
    for (int i = 0; i < 3000 && st == STATUS_NOT_YET; i++) {
        (void)nanosleep(&pause, NULL);
        st = store_checked(s, &percent);
    }
    return st;
}

static struct test_dir
make(uint32_t *id)
{
    struct test_dir dir = dir_make();
    struct store *s = open_store(dir.path);
    struct store_txn *t = begin_write(s);
    OK(store_log_create(t, text("n/a/pub"), 0, 1, id));
    OK(store_commit(t));
    OK(append_entries(s, *id, 0, ENTRIES, NULL));
    OK(store_index_some(s, ENTRIES));
    store_close(s);
    return dir;
}

static void
test_after_a_clean_end_the_check_runs_beside(void **state)
{
    uint32_t id;
    struct test_dir dir = make(&id);
    struct store *s;
    enum extent first;
    (void)state;

    for (int i = 0; i < 2; i++) {
        OK(open_beside(dir.path, &first, &s));
        assert_int_equal(first, NO_PAGES);
        OK(append_entries(s, id, ENTRIES + 10 * (uint64_t)i, 10, NULL));
        if (i == 0) {
            OK(checked(s));
        }
        store_close(s); /* once in the midst of the check */
    }
    dir_remove(&dir);
}

/* Damage the header of a page in the midst of the file; `silent`: as a disk does, without a new
 * time. */
static void
damage(const char *path, bool silent)
{
    char file[64];
    struct stat before;
    uint8_t bytes[16];
    (void)snprintf(file, sizeof file, "%s/data.mdb", path);
    int fd = open(file, O_RDWR);
    assert_true(fd >= 0);
    assert_int_equal(fstat(fd, &before), 0);
    off_t page = before.st_size / 4096 / 2;
    for (;; page++) { /* a leaf */
        assert_int_equal(pread(fd, bytes, sizeof bytes, page * 4096), sizeof bytes);
        if (bytes[10] == 2 && bytes[0] == (page & 0xFF)) {
            break;
        }
    }
    bytes[12] ^= 0x40;
    assert_int_equal(pwrite(fd, bytes, sizeof bytes, page * 4096), sizeof bytes);
    assert_int_equal(close(fd), 0);
    if (silent) {
        const struct timespec times[2] = {before.st_atim, before.st_mtim};
        assert_int_equal(utimensat(AT_FDCWD, file, times, 0), 0);
    }
}

static void
test_damage_is_found_beside_and_then_before(void **state)
{
    (void)state;
    for (int silent = 0; silent < 2; silent++) {
        uint32_t id;
        struct test_dir dir = make(&id);
        struct store *s;
        enum extent first;
        damage(dir.path, silent);
        OK(open_beside(dir.path, &first, &s));
        assert_int_equal(first, silent ? NO_PAGES : IN_TIME);
        assert_int_equal(checked(s), STATUS_CORRUPT);
        assert_int_equal(store_is_unproven(s), !silent);
        store_close(s);
        for (int again = 0; again < 2; again++) {
            assert_int_equal(open_beside(dir.path, &first, &s), STATUS_CORRUPT);
            assert_int_equal(first, ALL_PAGES);
        }
        dir_remove(&dir);
    }
}

/* While this is set, no thread starts, so the check beside the work does not finish. */
static void
forbid_threads(bool is_forbidden)
{
    pthread_attr_t attr;
    assert_int_equal(pthread_attr_init(&attr), 0);
    assert_int_equal(pthread_attr_setstacksize(&attr, is_forbidden ? SIZE_MAX / 4 : 8 << 20),
                     0);
    assert_int_equal(pthread_setattr_default_np(&attr), 0);
    assert_int_equal(pthread_attr_destroy(&attr), 0);
}

static void
test_a_store_stays_unproven_until_a_check_has_finished(void **state)
{
    uint32_t id;
    struct test_dir dir = make(&id);
    struct store *s;
    enum extent first;
    (void)state;

    mark_write(dir.path, MARK_NONE);
    for (int round = 0; round < 4; round++) {
        forbid_threads(round < 2);
        OK(open_beside(dir.path, &first, &s));
        assert_int_equal(first, round == 0 ? IN_TIME : NO_PAGES);
        if (round == 2) {
            OK(checked(s));
        }
        assert_int_equal(store_is_unproven(s), round < 2);
        store_close(s);
    }
    dir_remove(&dir);
}

static void
test_an_unchecked_store_with_damage_gives_no_increment(void **state)
{
    uint32_t id;
    struct test_dir dir = make(&id);
    const struct store_options reader = {.read_only = true};
    struct store_changes whole = {.marks = tmpfile()};
    struct store_changes added = {
        .before = whole.marks, .changes = tmpfile(), .marks = tmpfile()};
    struct store *s;
    (void)state;

    OK(store_open(dir.path, &reader, &s));
    OK(store_changes_write(s, &whole, NULL, NULL));
    assert_int_equal(fseek(whole.marks, 0, SEEK_SET), 0);
    damage(dir.path, false);
    assert_int_equal(store_changes_write(s, &added, NULL, NULL), STATUS_CORRUPT);
    (void)fclose(whole.marks);
    (void)fclose(added.changes);
    (void)fclose(added.marks);
    store_close(s);
    dir_remove(&dir);
}

static void
test_a_damaged_store_is_not_wiped(void **state)
{
    uint32_t id;
    struct test_dir dir = make(&id);
    struct store *s;
    struct stat before, after;
    enum extent first;
    int fd;
    (void)state;

    damage(dir.path, false);
    OK(open_beside(dir.path, &first, &s));
    for (int i = 0; i < 3; i++) { /* This leaves free pages that hold rows. */
        struct store_txn *t = begin_write(s);
        OK(store_kv_put(t, 1, text("n"), text("name"), text("value")));
        OK(store_commit(t));
    }
    assert_int_equal(mdb_env_get_fd(s->env, &fd), 0);
    assert_int_equal(futimens(fd, (struct timespec[2]){{1, 0}, {1, 0}}), 0);
    assert_int_equal(fstat(fd, &before), 0);
    store_wipe(s);
    while (!store_wiped(s)) {
        (void)nanosleep(&(struct timespec){0, 1000000L}, NULL);
    }
    assert_int_equal(fstat(fd, &after), 0);
    assert_int_equal(after.st_mtime, before.st_mtime);
    store_close(s);
    dir_remove(&dir);
}

enum mishap {
    NOTHING,
    UNFINISHED,
    UNFINISHED_OTHER_BOOT,
    IO_ERROR,
    OTHER_BOOT,
    OTHER_FILE,
    FOUND_DAMAGE,
    MISHAPS
};

static void
kill_owner(const char *path, enum mishap mishap)
{
    const pid_t child = fork();
    if (child == 0) {
        struct store *s;
        enum extent first;
        const bool finishes = mishap != UNFINISHED && mishap != UNFINISHED_OTHER_BOOT;
        forbid_threads(!finishes);
        OK(open_beside(path, &first, &s));
        OK(finishes ? checked(s) : STATUS_OK);
        struct store_txn *t = begin_write(s);
        OK(store_kv_put(t, 1, text("n"), text("name"), text("value")));
        int fd;
        if (mishap == IO_ERROR && mdb_env_get_fd(s->env, &fd) == 0) {
            (void)close(fd);
        }
        const bool committed = store_commit(t) == STATUS_OK;
        _exit(committed != (mishap == IO_ERROR) ? raise(SIGKILL) : 1);
    }
    int done;
    assert_int_equal(waitpid(child, &done, 0), child);
    assert_true(WIFSIGNALED(done) && WTERMSIG(done) == SIGKILL);
}

static void
test_after_a_kill_the_mark_decides_what_is_checked_first(void **state)
{
    static const char *const commands[MISHAPS] = {
        [OTHER_BOOT] = REBOOT,
        [UNFINISHED_OTHER_BOOT] = REBOOT,
        [OTHER_FILE] = "cp -p data.mdb copy && mv copy data.mdb"};
    static const enum extent expected[MISHAPS] = {
        [NOTHING] = NO_PAGES,      [UNFINISHED] = ALL_PAGES, [UNFINISHED_OTHER_BOOT] = IN_TIME,
        [IO_ERROR] = IN_TIME,      [OTHER_BOOT] = IN_TIME,   [OTHER_FILE] = IN_TIME,
        [FOUND_DAMAGE] = ALL_PAGES};
    uint32_t id;
    struct test_dir dir = make(&id);
    (void)state;
    for (enum mishap mishap = NOTHING; mishap < MISHAPS; mishap++) {
        char command[256];
        struct store_pages_totals totals;
        struct store *s;
        enum extent first;
        kill_owner(dir.path, mishap);
        if (commands[mishap] != NULL) {
            snprintf(command, sizeof command, "cd %s && %s", dir.path, commands[mishap]);
            /* NOLINTNEXTLINE(cert-env33-c): the text is fixed. */
            assert_int_equal(system(command), 0);
        }
        if (mishap == FOUND_DAMAGE) {
            damage(dir.path, true);
            assert_int_equal(store_pages_check(dir.path, NULL, NULL, &totals), STATUS_CORRUPT);
            damage(dir.path, true);
        }
        OK(open_beside(dir.path, &first, &s));
        assert_int_equal(first, expected[mishap]);
        OK(checked(s));
        store_close(s);
    }
    dir_remove(&dir);
}

static void
test_commits_go_on_during_the_check(void **state)
{
    uint32_t id;
    struct test_dir dir = make(&id);
    uint8_t *bytes = calloc(1, 20000);
    uint64_t next = ENTRIES;
    (void)state;

    assert_non_null(bytes);
    for (uint64_t round = 0; round < 12; round++) {
        struct store *s;
        enum extent first;
        unsigned percent;
        OK(open_beside(dir.path, &first, &s));
        assert_int_equal(first, NO_PAGES);
        for (uint64_t i = 0; i < 2000 && store_checked(s, &percent) == STATUS_NOT_YET; i++) {
            struct store_txn *t = begin_write(s);
            char name[16];
            (void)snprintf(name, sizeof name, "%d", (int)(mix(round * 100 + i) % 50));
            OK(store_kv_put(t, 1, text("n"), text(name),
                            (struct view){bytes, (size_t)(mix(i) % 20000)}));
            OK(store_commit(t));
        }
        OK(append_entries(s, id, next, 3000, NULL)); /* the map grows now and then */
        next += 3000;
        OK(checked(s));
        store_close(s);
    }
    free(bytes);
    dir_remove(&dir);
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_after_a_kill_the_mark_decides_what_is_checked_first),
        cmocka_unit_test(test_after_a_clean_end_the_check_runs_beside),
        cmocka_unit_test(test_damage_is_found_beside_and_then_before),
        cmocka_unit_test(test_a_store_stays_unproven_until_a_check_has_finished),
        cmocka_unit_test(test_a_damaged_store_is_not_wiped),
        cmocka_unit_test(test_an_unchecked_store_with_damage_gives_no_increment),
        cmocka_unit_test(test_commits_go_on_during_the_check),
    };
    return cmocka_run_group_tests_name("beside", tests, NULL, NULL);
}
