#define _DEFAULT_SOURCE /* for closefrom */
#include "node/core/home/child_io.h"

#include "proto/base.h"
#include <pthread.h>
#include <signal.h>
#include <sodium.h>
#include <sys/mman.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>

#include "node/core/home/confine_io.h"
#include "node/core/home/file_io.h"
#include "node/core/home/process_io.h"
#include "proto/encoding/charset.h"
#include "proto/list.h"
#include "store/secrets.h"

enum {
    CPU_S = 60,
    OUT_FD = 3,
    OUT_BYTES_MAX = INT32_MAX,
    EXIT_NO_MEMORY = 2 /* as in proto/memory.h */
};
enum { STACK_WIPED_BYTES = 512 * 1024 };

/* The trailer that the child writes last, after its output and its report. */
struct tail {
    uint32_t magic;
    enum status status;
};
enum { TAIL_MAGIC = 0x48524254 };

/* ---- in the child ------------------------------------------------------------------ */

/* Unmap LMDB's files, because the child could write to the store through their shared mappings.
 * Only the kernel's list of mappings gives their addresses. */
static void
unmap_stores(void)
{
    FILE *maps = fopen("/proc/self/maps", "re");
    if (maps == NULL) {
        return;
    }
    for (char line[2 * FILE_PATH_CHARS_MAX]; fgets(line, sizeof line, maps) != NULL;) {
        char *rest;
        const uintptr_t from = strtoull(line, &rest, 16);
        if (text_has_any(text_view(line), "/data.mdb|/lock.mdb")) {
            (void)munmap((void *)from, strtoull(rest + 1, NULL, 16) - from);
        }
    }
    (void)fclose(maps);
}

void
child_forget_data_directory(void)
{
    secrets_wipe_all();
    sodium_stackzero(STACK_WIPED_BYTES);
    unmap_stores();
}

/* Give up all that the child does not need.  The resource limits also work without seccomp. */
static bool
shut_in(unsigned cpu_s)
{
    /* The soft limit ends a slow child with SIGXCPU, so that SIGKILL means a lack of memory. */
    const struct rlimit cpu = {cpu_s, cpu_s + 1}, none = {0, 0};
    closefrom(OUT_FD + 1);
    if (setrlimit(RLIMIT_CPU, &cpu) != 0 || setrlimit(RLIMIT_CORE, &none) != 0 ||
        setrlimit(RLIMIT_NOFILE, &none) != 0 || setrlimit(RLIMIT_FSIZE, &none) != 0) {
        return false;
    }
    confine_decoder();
    return true;
}

/* Return a stream on `fd`, and connect the standard streams to nothing. */
static FILE *
open_answer(int fd)
{
    bool good = dup2(fd, OUT_FD) == OUT_FD;
    const int null = file_open_nothing();
    for (int i = 0; i < OUT_FD; i++) {
        good = good && dup2(null, i) == i;
    }
    return good ? fdopen(OUT_FD, "w") : NULL;
}

[[noreturn]] void
child_answer(const struct child_work *work, int fd)
{
    struct tail tail = {.magic = TAIL_MAGIC, .status = STATUS_OK};
    FILE *out = open_answer(fd);
    if (work->prepare != NULL) {
        tail.status = work->prepare(work->user);
    }
    if (out == NULL || !shut_in(work->cpu_s > 0 ? work->cpu_s : CPU_S)) {
        _exit(1);
    }

    THEN(tail.status, work->run(work->user, out));
    if (work->report_bytes > 0) {
        (void)fwrite(work->report, work->report_bytes, 1, out);
    }

    (void)fwrite(&tail, sizeof tail, 1, out);
    _exit(fflush(out) == 0 ? 0 : 1);
}

/* ---- in the parent ----------------------------------------------------------------- */

/* Read all that the child writes; NULL if reading fails or passes `most` bytes. */
static uint8_t *
read_all(int fd, size_t most, size_t *count)
{
    size_t room = 0;
    uint8_t *all = NULL;
    ssize_t got = 1;
    *count = 0;
    while (got != 0 && *count <= most) {
        list_grow(&all, &room, *count + 64 * 1024, 1);
        got = read(fd, all + *count, room - *count);
        if (got < 0 && errno != EINTR) {
            break;
        }
        *count += got > 0 ? (size_t)got : 0;
    }
    if (got != 0) {
        free(all);
        return NULL;
    }
    return all;
}

enum status
child_receive(const struct child_work *work, int fd, size_t most, uint8_t **out, size_t *count)
{
    struct tail tail = {0};
    uint8_t *all = read_all(fd, most, count);
    (void)close(fd);
    if (all == NULL) {
        return *count > most ? STATUS_TOO_BIG : STATUS_IO;
    }

    if (*count >= sizeof tail + work->report_bytes) {
        *count -= sizeof tail;
        memcpy(&tail, all + *count, sizeof tail);
    }
    if (tail.magic != TAIL_MAGIC) {
        free(all);
        return STATUS_CORRUPT;
    }

    *count -= work->report_bytes;
    if (work->report_bytes > 0) {
        memcpy(work->report, all + *count, work->report_bytes);
    }
    if (tail.status != STATUS_OK) {
        free(all);
        return tail.status;
    }

    all[*count] = '\0'; /* The report and the trailer have left room for this byte. */
    *out = all;
    return STATUS_OK;
}

enum status
child_run(const struct child_work *work, uint8_t **out, size_t *count)
{
    static pthread_once_t once = PTHREAD_ONCE_INIT;
    int fd;
    *out = NULL;
    *count = 0;

    /* Load the character sets once, for every child to inherit. */
    (void)pthread_once(&once, charset_load_all);
    const pid_t pid = process_fork(&fd);
    if (pid < 0) {
        return STATUS_IO;
    }

    if (pid == 0) {
        child_forget_data_directory();
        child_answer(work, fd);
    }

    const enum status st = child_receive(work, fd, OUT_BYTES_MAX, out, count);
    const int ended = process_wait(pid);
    const bool lacked_memory = (WIFEXITED(ended) && WEXITSTATUS(ended) == EXIT_NO_MEMORY) ||
                               (WIFSIGNALED(ended) && WTERMSIG(ended) == SIGKILL);
    return st == STATUS_CORRUPT && lacked_memory ? STATUS_NO_MEMORY : st;
}
