/* Goal: whoever runs a home that is not his is told whose it is; what root makes in it belongs
 * to its user, and nothing else does.
 * Method: as root, in the home of user 1234, who then runs it himself. */
#include <errno.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cmocka.h>

#include "node/core/home/home_io.h"
#include "node/core/home/owner_io.h"

enum { USER = 1234 };

static char base[] = "/tmp/hrownerXXXXXX";
static char home[64], error[HOME_IO_ERROR_CHARS];

static const char *
in_home(const char *name)
{
    static char path[HOME_IO_PATH_CHARS];
    assert_int_equal(home_io_path(home, name, path), STATUS_OK);
    return path;
}

static void
put(const char *name, mode_t mode, uid_t owner)
{
    FILE *f = fopen(in_home(name), "w");
    assert_non_null(f);
    assert_int_equal(fclose(f), 0);
    assert_int_equal(chmod(in_home(name), mode), 0);
    assert_int_equal(chown(in_home(name), owner, owner), 0);
}

static uid_t
owner_of(const char *name)
{
    struct stat s;
    assert_int_equal(lstat(in_home(name), &s), 0);
    return s.st_uid;
}

static int
setup(void **state)
{
    (void)state;
    if (geteuid() != 0) {
        print_message("SKIPPED HERE: only root can make files of several users\n");
        exit(0);
    }
    if (mkdtemp(base) == NULL || chmod(base, 0755) != 0) {
        return -1;
    }
    snprintf(home, sizeof home, "%s/h", base);
    return home_io_create(home, error) == STATUS_OK && chown(home, USER, USER) == 0 &&
                   chown(in_home("store"), USER, USER) == 0
               ? 0
               : -1;
}

static int
teardown(void **state)
{
    char command[128];
    (void)state;
    snprintf(command, sizeof command, "rm -r %s", base);
    return system(command); /* NOLINT(cert-env33-c): the test wrote it */
}

/* Open the home as its user; true if it opens, else `says` stands in the message. */
static bool
opens(const char *says)
{
    int done;
    pid_t child = fork();
    assert_true(child >= 0);
    if (child == 0) {
        struct home *h;
        pid_t holder;
        if (setgid(USER) != 0 || setuid(USER) != 0) {
            _exit(3);
        }
        enum status st = home_io_own(home, &h, &holder, error);
        if (st != STATUS_OK && strstr(error, says) == NULL) {
            print_message("%s\n", error);
        }
        _exit(st == STATUS_OK ? 0 : strstr(error, says) != NULL ? 1 : 2);
    }
    assert_int_equal(waitpid(child, &done, 0), child);
    assert_true(WIFEXITED(done) && WEXITSTATUS(done) < 2);
    return WEXITSTATUS(done) == 0;
}

static void
test_a_start_as_root_leaves_the_home_to_its_user(void **state)
{
    struct home_head head = {.origin = "n/a/pub", .size = 1};
    struct home *h;
    pid_t holder;
    (void)state;

    put("store/data.mdb", 0600, 0);
    assert_int_equal(home_io_own(home, &h, &holder, error), STATUS_OK);
    assert_int_equal(owner_of("lock"), USER);
    assert_int_equal(owner_of("store/data.mdb"), USER);
    assert_int_equal(home_io_signed(home, &head, 1, error), STATUS_OK);
    assert_int_equal(owner_of("last-signed"), USER);
    put("control", 0600, 0);
    put("config.yaml", 0644, 0); /* kept by root on purpose, and open to read */
    home_io_close(h);
    assert_int_equal(owner_of("control"), USER);
    assert_int_equal(owner_of("config.yaml"), 0);
    assert_true(opens(""));
}

static void
test_root_gives_away_nothing_that_was_linked_into_a_home(void **state)
{
    char secret[80];
    struct stat s;
    (void)state;

    snprintf(secret, sizeof secret, "%s/secret", base);
    FILE *f = fopen(secret, "w");
    assert_non_null(f);
    assert_int_equal(fclose(f), 0);
    assert_int_equal(chmod(secret, 0600), 0);
    assert_int_equal(link(secret, in_home("linked")), 0);
    assert_int_equal(symlink(secret, in_home("pointed")), 0);
    assert_true(owner_io_keep(home));
    assert_int_equal(stat(secret, &s), 0);
    assert_int_equal(s.st_uid, 0);
}

static void
test_a_file_of_somebody_else_is_named_with_the_way_out(void **state)
{
    static const char *const names[] = {"lock", "last-signed", "store/data.mdb", "store", ""};
    (void)state;

    for (size_t i = 0; i < sizeof names / sizeof *names; i++) {
        struct stat s;
        assert_int_equal(stat(in_home(names[i]), &s), 0);
        assert_int_equal(chown(in_home(names[i]), 0, 0), 0);
        assert_int_equal(chmod(in_home(names[i]), s.st_mode & 0700), 0);
        assert_false(opens("chown -R 1234"));
        assert_false(opens("belongs to root"));
        assert_int_equal(chown(in_home(names[i]), USER, USER), 0);
    }
    assert_true(opens(""));
}

static void
test_a_file_that_root_writes_belongs_to_the_user_at_once(void **state)
{
    (void)state;
    const struct view text = {(const uint8_t *)"{}", 2};
    owner_io_watch(home);
    assert_int_equal(file_write(in_home("codemap.csv"), text, 0644, true, error), STATUS_OK);
    assert_int_equal(owner_of("codemap.csv"), USER);

    /* A link may lead the file out of the home, here into a folder with a similar name. */
    assert_int_equal(mkdir(in_home("../h2"), 0755), 0);
    assert_int_equal(symlink("../h2", in_home("out")), 0);
    assert_int_equal(file_write(in_home("out/file"), text, 0600, true, error), STATUS_OK);
    assert_int_equal(owner_of("../h2/file"), 0);
}

static void
test_root_gives_what_only_root_could_read(void **state)
{
    static const struct {
        const char *name;
        mode_t mode;
        gid_t group;
        uid_t owner;
    } files[] = {{"umask-027", 0640, 0, USER},
                 {"a/b/c/deep", 0600, 0, USER},
                 {"attachments/ab/restored", 0600, 0, USER},
                 {"shared-key", 0640, USER, 0},
                 {"public", 0644, 0, 0},
                 {"lost+found/1", 0600, 0, 0}};
    (void)state;

    for (size_t i = 0; i < sizeof files / sizeof *files; i++) {
        char path[HOME_IO_PATH_CHARS];
        assert_int_equal(home_io_path(home, files[i].name, path), STATUS_OK);
        assert_true(file_make_folders(path));
        put(files[i].name, files[i].mode, 0);
        assert_int_equal(chown(path, 0, files[i].group), 0);
    }
    put("of-another-user", 0600, USER + 1);
    assert_int_equal(mkdir(in_home("private"), 0700), 0);
    assert_true(owner_io_keep(home));
    assert_int_equal(owner_of("private"), USER);
    assert_int_equal(owner_of("of-another-user"), USER + 1);
    for (size_t i = 0; i < sizeof files / sizeof *files; i++) {
        assert_int_equal(owner_of(files[i].name), files[i].owner);
    }
    assert_int_equal(owner_of("lost+found"), 0);
}

static void
test_root_refuses_a_link_of_the_user_that_leads_to_root(void **state)
{
    static const struct {
        const char *name, *target;
        uid_t owner;
        int error;
    } links[] = {{"polling", "..", USER, ELOOP},
                 {"archive", "..", USER, ELOOP},
                 {"a/b/cache", "/", USER, ELOOP},
                 {"notes", "../secret", USER, ELOOP},
                 {"polling", "..", 0, 0},
                 {"polling", "store", USER, 0},
                 {"key", "shared-key", USER, 0},
                 {"store/archive", "/", USER, 0},
                 {"backups", "../unmounted", USER, 0}};
    (void)state;

    for (size_t i = 0; i < sizeof links / sizeof *links; i++) {
        assert_int_equal(symlink(links[i].target, in_home(links[i].name)), 0);
        assert_int_equal(lchown(in_home(links[i].name), links[i].owner, 0), 0);
        assert_int_equal(owner_io_keep(home) ? 0 : errno, links[i].error);
        assert_int_equal(unlink(in_home(links[i].name)), 0);
    }
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_a_start_as_root_leaves_the_home_to_its_user),
        cmocka_unit_test(test_root_gives_away_nothing_that_was_linked_into_a_home),
        cmocka_unit_test(test_a_file_of_somebody_else_is_named_with_the_way_out),
        cmocka_unit_test(test_a_file_that_root_writes_belongs_to_the_user_at_once),
        cmocka_unit_test(test_root_gives_what_only_root_could_read),
        cmocka_unit_test(test_root_refuses_a_link_of_the_user_that_leads_to_root),
    };
    return cmocka_run_group_tests_name("owner", tests, setup, teardown);
}
