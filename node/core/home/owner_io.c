#define _GNU_SOURCE /* for O_PATH and AT_EMPTY_PATH */
#include "node/core/home/owner_io.h"

#include "proto/base.h"
#include <dirent.h>
#include <fcntl.h>
#include <pwd.h>
#include <sys/stat.h>
#include <unistd.h>

enum { NAME_CHARS = 64 };

static void
name_of(uid_t user, char out[NAME_CHARS])
{
    const struct passwd *account = getpwuid(user);
    if (account != NULL) {
        snprintf(out, NAME_CHARS, "%s", account->pw_name);
    } else {
        snprintf(out, NAME_CHARS, "%lu", (unsigned long)user);
    }
}

/* Explain in `error` why `path` is inaccessible, naming its owner or that of the folder that
 * hides it.  Returns STATUS_IO. */
static enum status
forbidden(const char *home, const char *path, char *error)
{
    char at[FILE_PATH_CHARS_MAX], us[NAME_CHARS], them[NAME_CHARS];
    struct stat info = {.st_uid = geteuid()};
    memcpy(at, path, strlen(path) + 1);
    while (lstat(at, &info) != 0 && strrchr(at, '/') > at) {
        *strrchr(at, '/') = '\0';
    }

    name_of(info.st_uid, them);
    name_of(geteuid(), us);
    if (info.st_uid == geteuid()) {
        snprintf(error, FILE_ERROR_CHARS,
                 _("open data directory %.100s: its user %s may not use %.200s: run chmod -R "
                   "u+rwX %.100s; "
                   "if that changes nothing, SELinux or AppArmor forbids it"),
                 home, us, at, home);
    } else {
        snprintf(error, FILE_ERROR_CHARS,
                 _("open data directory %.100s: %.200s belongs to %s, and this runs as %s: "
                   "start huren as the "
                   "user of the data directory, or run chown -R %s %.100s"),
                 home, at, them, us, us, home);
    }
    return STATUS_IO;
}

enum status
owner_io_may_run(const char *home, char error[FILE_ERROR_CHARS])
{
    static const struct {
        const char *name;
        int mode;
    } needs[] = {{"", R_OK | W_OK | X_OK},         {"/store", R_OK | W_OK | X_OK},
                 {"/lock", R_OK | W_OK},           {"/last-signed", R_OK},
                 {"/config.yaml", R_OK},           {"/seed", R_OK},
                 {"/store/data.mdb", R_OK | W_OK}, {"/store/lock.mdb", R_OK | W_OK},
                 {"/store/owner", R_OK | W_OK}};
    char path[FILE_PATH_CHARS_MAX];
    for (size_t i = 0; i < sizeof needs / sizeof *needs; i++) {
        int length = snprintf(path, sizeof path, "%s%s", home, needs[i].name);
        if (length >= (int)sizeof path) {
            return file_trouble(ENAMETOOLONG, _("open data directory"), home, error);
        }
        if (faccessat(AT_FDCWD, path, needs[i].mode, AT_EACCESS) == 0) {
            continue;
        }
        if (errno == EACCES || errno == EPERM) {
            return forbidden(home, path, error);
        }
        if (errno == EROFS) {
            return file_trouble(errno, _("open data directory"), home, error);
        }
        if (i < 2) {
            return STATUS_NOT_FOUND;
        }
    }
    return STATUS_OK;
}

/* ---- root in the home of another user ---------------------------------------------- */

static bool
give(int folder, const char *name, const struct stat *home, bool *is_folder)
{
    struct stat info;
    int fd = openat(folder, name, O_PATH | O_NOFOLLOW | O_CLOEXEC);
    *is_folder = false;
    if (fd < 0) {
        return errno == ENOENT;
    }

    bool ok = fstat(fd, &info) == 0;
    *is_folder = ok && S_ISDIR(info.st_mode);

    /* Skip symbolic and hard links, by which the directory's owner could gain one of root's
     * files. */
    bool made_here = ok && info.st_uid == 0 && (info.st_mode & (S_IRWXG | S_IRWXO)) == 0 &&
                     !S_ISLNK(info.st_mode) && (*is_folder || info.st_nlink == 1);
    ok = ok && (!made_here || fchownat(fd, "", home->st_uid, home->st_gid, AT_EMPTY_PATH) == 0);
    int code = errno;
    (void)close(fd);
    errno = code;
    return ok;
}

static bool
give_all(int folder, const struct stat *home, int depth)
{
    DIR *dir = fdopendir(folder);
    const struct dirent *entry;
    bool ok = dir != NULL;
    while (ok && (entry = readdir(dir)) != NULL) {
        bool is_folder;
        if (strcmp(entry->d_name, ".") == 0 || strcmp(entry->d_name, "..") == 0) {
            continue;
        }
        ok = give(dirfd(dir), entry->d_name, home, &is_folder);
        int fd = ok && is_folder && depth > 0
                     ? openat(dirfd(dir), entry->d_name,
                              O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC)
                     : -1;
        ok = ok && (fd < 0 || give_all(fd, home, depth - 1));
    }

    if (dir != NULL) {
        (void)closedir(dir);
    } else {
        (void)close(folder);
    }
    return ok;
}

bool
owner_io_keep(const char *home)
{
    struct stat info;
    if (geteuid() != 0 || stat(home, &info) != 0 || info.st_uid == 0) {
        return true;
    }
    int folder = open(home, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    return folder >= 0 && give_all(folder, &info, 1);
}
