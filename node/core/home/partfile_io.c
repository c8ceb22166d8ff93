#include "node/core/home/partfile_io.h"

#include "proto/base.h"
#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

enum { PARTS_MAX = 4096 };

static void
begin(struct partfile *partfile, const char *path, bool parted)
{
    *partfile = (struct partfile){.fd = -1, .part = 1, .parts_max = parted ? PARTS_MAX : 1};
    snprintf(partfile->path, sizeof partfile->path, "%s", path);
    snprintf(partfile->at, sizeof partfile->at, "%s", path);
}

static bool
open_present(struct partfile *partfile)
{
    struct stat info;
    partfile->fd = open(partfile->at, O_RDONLY | O_CLOEXEC | O_NOFOLLOW | O_NONBLOCK);
    return partfile->fd >= 0 && fstat(partfile->fd, &info) == 0 && S_ISREG(info.st_mode);
}

static bool
make_present(struct partfile *partfile)
{
    partfile->fd =
        open(partfile->at, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC | O_NOFOLLOW, 0600);
    return partfile->fd >= 0;
}

static void
name_next(struct partfile *partfile)
{
    partfile->part++;
    snprintf(partfile->at, sizeof partfile->at, "%s.%u", partfile->path, partfile->part);
}

bool
partfile_open(struct partfile *partfile, const char *path, bool parted)
{
    begin(partfile, path, parted);
    return open_present(partfile);
}

bool
partfile_make(struct partfile *partfile, const char *path, bool parted)
{
    begin(partfile, path, parted);
    return make_present(partfile);
}

/* Open the next part for reading.  Returns false if there is none or it cannot be opened. */
static bool
go_on(struct partfile *partfile)
{
    struct stat info;
    if (partfile->part == partfile->parts_max) {
        return false;
    }
    name_next(partfile);
    if (lstat(partfile->at, &info) != 0 && errno == ENOENT) {
        partfile->parts_max =
            partfile->part; /* There are no more parts, so do not look again. */
        errno = 0;
        return false;
    }
    (void)close(partfile->fd);
    return open_present(partfile);
}

ssize_t
partfile_read(struct partfile *partfile, uint8_t *bytes, size_t count)
{
    size_t got = 0;
    while (got < count) {
        ssize_t length = read(partfile->fd, bytes + got, count - got);
        if (length < 0 && errno == EINTR) {
            continue;
        }
        errno = length == 0 ? 0 : errno;
        if (length < 0 || (length == 0 && !go_on(partfile))) {
            return length < 0 || errno != 0 ? -1 : (ssize_t)got;
        }
        got += (size_t)length;
    }
    return (ssize_t)got;
}

bool
partfile_write(struct partfile *partfile, const uint8_t *bytes, size_t count)
{
    while (count > 0) {
        ssize_t written = write(partfile->fd, bytes, count);
        if (written < 0 && errno == EINTR) {
            continue;
        }
        if (written < 0 && errno == EFBIG && partfile->part < partfile->parts_max) {
            if (!partfile_sync(partfile) || !partfile_close(partfile)) {
                return false;
            }
            name_next(partfile);
            if (!make_present(partfile)) {
                return false;
            }
            continue;
        }
        if (written <= 0) {
            return false;
        }
        bytes += written;
        count -= (size_t)written;
    }
    return true;
}

bool
partfile_sync(struct partfile *partfile)
{
    const bool synced = fsync(partfile->fd) == 0;
    (void)posix_fadvise(partfile->fd, 0, 0, POSIX_FADV_DONTNEED);
    return synced;
}

bool
partfile_close(struct partfile *partfile)
{
    const int fd = partfile->fd;
    partfile->fd = -1;
    return fd < 0 || close(fd) == 0;
}
