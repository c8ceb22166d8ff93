/* cut_call.c: an LD_PRELOAD library that kills a page's process between two calls to its
 * daemon.
 *
 * HR_CUT_FILE=FILE   While this file exists, it holds a call's name and a number N.  The first
 * process that begins that call for the Nth time removes the file, and dies. */
#define _GNU_SOURCE
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

enum { HEAD_BYTES_MAX = 100 };

/* `head` has the frames before a call's arguments, and so its name. */
static void
count_call(const char *path, const void *head, size_t count)
{
    static long calls;
    char name[64], last[16];
    FILE *order = fopen(path, "re");
    if (order == NULL) {
        return;
    }
    const bool is_named = fscanf(order, "%63s %15s", name, last) == 2 &&
                          memmem(head, count, name, strlen(name)) != NULL;
    (void)fclose(order);

    if (is_named && ++calls == strtol(last, NULL, 10)) {
        (void)unlink(path);
        (void)raise(SIGKILL);
    }
}

ssize_t
send(int fd, const void *bytes, size_t count, int flags)
{
    const char *path = getenv("HR_CUT_FILE");
    const char *arguments =
        memmem(bytes, count < HEAD_BYTES_MAX ? count : HEAD_BYTES_MAX, "{\"", 2);
    if (path != NULL && arguments != NULL) {
        count_call(path, bytes, (size_t)(arguments - (const char *)bytes));
    }
    return sendto(fd, bytes, count, flags, NULL, 0);
}
