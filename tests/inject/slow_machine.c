/* A slow disk and a detour for connections, for LD_PRELOAD.
 *
 * Each flush takes HR_FLUSH_MS, and none reaches the real disk.  LMDB flushes twice for a
 * commit: with fdatasync, and by a write with O_DSYNC.  If HR_RELAY_<port> is set, connections
 * to that port go to the port that it names. */
#define _GNU_SOURCE
#include <fcntl.h>
#include <netinet/in.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/syscall.h>
#include <unistd.h>

enum { FILES_MAX = 1024 };
static bool synchronous[FILES_MAX];

static unsigned
setting(const char *name)
{
    const char *text = getenv(name);
    return text == NULL ? 0 : (unsigned)strtoul(text, NULL, 10);
}

int
fsync(int fd)
{
    (void)fd;
    (void)usleep(1000 * setting("HR_FLUSH_MS"));
    return 0;
}

int
fdatasync(int fd)
{
    return fsync(fd);
}

int
open(const char *path, int flags, ...)
{
    va_list more;
    va_start(more, flags);
    const int fd = openat(AT_FDCWD, path, flags & ~O_DSYNC, va_arg(more, int));
    va_end(more);
    if (fd >= 0 && fd < FILES_MAX) {
        synchronous[fd] = (flags & O_DSYNC) != 0;
    }
    return fd;
}

ssize_t
pwrite(int fd, const void *bytes, size_t count, off_t at)
{
    if (fd >= 0 && fd < FILES_MAX && synchronous[fd]) {
        (void)fsync(fd);
    }
    return syscall(SYS_pwrite64, fd, bytes, count, at);
}

int
connect(int fd, __CONST_SOCKADDR_ARG to, socklen_t size)
{
    if (to.__sockaddr__->sa_family != AF_INET) {
        return (int)syscall(SYS_connect, fd, to.__sockaddr__, size);
    }
    char name[32];
    struct sockaddr_in address = *to.__sockaddr_in__;
    snprintf(name, sizeof name, "HR_RELAY_%d", ntohs(address.sin_port));
    if (setting(name) != 0) {
        address.sin_port = htons((uint16_t)setting(name));
    }
    return (int)syscall(SYS_connect, fd, &address, size);
}
