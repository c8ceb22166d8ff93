/* store/mark.c: the mark in PATH/owner, which decides how much is checked before a store opens.
 *
 * "closed" and "paused" name the length and time of the file that its owner closed, so nobody
 * has written since.  "checking" and "checked" name the file and the boot: a killed process
 * tears no page, but a power cut may.  These marks count as none if they do not fit the file
 * or the boot.  "damaged" names neither. */
#define _GNU_SOURCE /* for statx */
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "store/internal.h"

enum { MARK_CHARS = 160, BOOT_ID_CHARS = 36 };

static void
closed_text(const char *word, const char *path, char out[MARK_CHARS])
{
    struct stat file;
    if (stat(path, &file) == 0) {
        snprintf(out, MARK_CHARS, "%s %ju %jd %jd.%09ld\n", word, (uintmax_t)file.st_ino,
                 (intmax_t)file.st_size, (intmax_t)file.st_mtim.tv_sec, file.st_mtim.tv_nsec);
    }
}

/* Format a mark that identifies this boot and the file.  It includes the file's birth time,
 * because a new file may reuse a deleted one's inode. */
static void
boot_text(const char *word, const char *path, char out[MARK_CHARS])
{
    char boot[BOOT_ID_CHARS + 1] = "";
    struct statx file = {0};
    const int fd = open("/proc/sys/kernel/random/boot_id", O_RDONLY | O_CLOEXEC);
    if (fd < 0) {
        return;
    }
    if (read(fd, boot, BOOT_ID_CHARS) == BOOT_ID_CHARS &&
        statx(AT_FDCWD, path, 0, STATX_INO | STATX_BTIME, &file) == 0) {
        snprintf(out, MARK_CHARS, "%s %s %u:%u %ju %jd.%09u\n", word, boot, file.stx_dev_major,
                 file.stx_dev_minor, (uintmax_t)file.stx_ino, (intmax_t)file.stx_btime.tv_sec,
                 file.stx_btime.tv_nsec);
    }
    (void)close(fd);
}

/* Format the mark of this kind for the store's data file.  `out` is empty for MARK_NONE, or if
 * the file cannot be identified. */
static void
mark_text(const char *store_path, enum mark_kind kind, char out[MARK_CHARS])
{
    char path[PATH_MAX];
    snprintf(path, sizeof path, "%s/data.mdb", store_path);
    out[0] = '\0';
    if (kind == MARK_DAMAGED) {
        strcpy(out, "damaged\n");
    } else if (kind == MARK_CHECKING || kind == MARK_CHECKED) {
        boot_text(kind == MARK_CHECKED ? "checked" : "checking", path, out);
    } else if (kind == MARK_PAUSED || kind == MARK_CLOSED) {
        closed_text(kind == MARK_CLOSED ? "closed" : "paused", path, out);
    }
}

static bool
file_has_mark(int fd, const char *store_path, enum mark_kind kind)
{
    char mark[MARK_CHARS], found[MARK_CHARS] = "";
    mark_text(store_path, kind, mark);
    return mark[0] != '\0' && pread(fd, found, sizeof found - 1, 0) > 0 &&
           strncmp(mark, found, strlen(mark)) == 0;
}

bool
mark_is(const struct store *store, enum mark_kind kind)
{
    return file_has_mark(store->owner_fd, store->path, kind);
}

static int
open_mark(const char *store_path, int access)
{
    char path[PATH_MAX];
    snprintf(path, sizeof path, "%s/owner", store_path);
    return open(path, access | O_CLOEXEC | O_NOFOLLOW | O_NONBLOCK);
}

bool
mark_proves_pages(const char *store_path)
{
    const int fd = open_mark(store_path, O_RDONLY);
    if (fd < 0) {
        return false;
    }
    const bool proves = file_has_mark(fd, store_path, MARK_CHECKED) ||
                        file_has_mark(fd, store_path, MARK_CLOSED);
    (void)close(fd);
    return proves;
}

void
mark_write(const char *store_path, enum mark_kind kind)
{
    char mark[MARK_CHARS];
    const int saved = errno;
    mark_text(store_path, kind, mark);
    const int fd = open_mark(store_path, O_RDWR);
    if (fd >= 0) {
        const bool stays = kind != MARK_CHECKED && file_has_mark(fd, store_path, MARK_DAMAGED);
        /* Write before truncating, so that a crash in between still leaves a mark. */
        if (!stays && pwrite(fd, mark, strlen(mark), 0) >= 0 &&
            ftruncate(fd, (off_t)strlen(mark)) == 0 && kind == MARK_DAMAGED) {
            (void)fsync(fd);
        }
        (void)close(fd);
    }
    errno = saved;
}

void
mark_put(struct store *store, enum mark_kind kind)
{
    mark_write(store->path, kind);
    /* Check for errors after the write, so that an error which another thread has just met is
     * not overwritten. */
    if (atomic_load(&store->met_damage)) {
        mark_write(store->path, MARK_DAMAGED);
    } else if (atomic_load(&store->met_io_error)) {
        mark_write(store->path, MARK_NONE);
    }
}

enum status
mark_heed(struct store *store, enum status st)
{
    if (st == STATUS_CORRUPT && !atomic_exchange(&store->met_damage, true)) {
        mark_write(store->path, MARK_DAMAGED);
    } else if (st == STATUS_IO && !atomic_exchange(&store->met_io_error, true)) {
        mark_write(store->path, MARK_NONE);
    }
    return st;
}
