/* fail_alloc.c: allocations that fail on purpose (RELIABILITY F7).
 *
 * LD_PRELOAD puts this library's malloc and its relatives before those of libc.  It does what
 * the environment says, counting from just before main:
 *   HR_FAIL_ALLOC=N    the N-th allocation fails, once
 *   HR_FAIL_ALLOC=N+   it and all that follow fail
 *   HR_FAIL_WAYS=FILE  for each allocation 8 bytes that name the calls which led to it
 *   HR_FAIL_TRACE=FILE where the first failure was is written there
 *   HR_FAIL_COUNTS=DIR if DIR has a file named like an argument of the process, such as
 *                      "serve", the process counts in that file, and fails the allocation that
 *                      makes the count 1.  A test writes 1 - N there to fail the N-th from now.
 * Two places of nng and one of libseccomp are spared (see there). */
#define _GNU_SOURCE

#include <dlfcn.h>
#include <errno.h>
#include <execinfo.h>
#include <fcntl.h>
#include <malloc.h>
#include <stdatomic.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

enum { FRAMES_MAX = 64, BOOT_BYTES = 16384 };

int nng_aio_alloc(void **aio, void (*done)(void *), void *arg);
void nng_stream_dialer_dial(void *dialer, void *aio);
int seccomp_load(void *filter);

static void *(*next_malloc)(size_t);
static void *(*next_calloc)(size_t, size_t);
static void *(*next_realloc)(void *, size_t);
static void *(*next_memalign)(size_t, size_t);
static void (*next_free)(void *);

static atomic_long armed; /* number of the allocation that fails; 0: none */
static atomic_bool for_ever;
static atomic_long own_made, *made = &own_made; /* allocations since it was armed */
static atomic_long failed;
static char trace_path[512];
static int ways_fd = -1;
static thread_local bool spared; /* allocations are neither counted nor made to fail */

/* dlsym may allocate before the real malloc is known: it gets this memory, which is never
 * freed. */
static alignas(16) unsigned char boot[BOOT_BYTES];
static size_t boot_used;
static bool resolving;

static void
resolve(void)
{
    if (next_free != NULL || resolving) {
        return;
    }
    resolving = true;
    *(void **)&next_malloc = dlsym(RTLD_NEXT, "malloc");
    *(void **)&next_calloc = dlsym(RTLD_NEXT, "calloc");
    *(void **)&next_realloc = dlsym(RTLD_NEXT, "realloc");
    *(void **)&next_memalign = dlsym(RTLD_NEXT, "memalign");
    *(void **)&next_free = dlsym(RTLD_NEXT, "free");
    resolving = false;
}

static bool
booted(const void *p)
{
    return (const unsigned char *)p >= boot && (const unsigned char *)p < boot + BOOT_BYTES;
}

static void *
boot_take(size_t size)
{
    size = (size + 15) & ~(size_t)15;
    if (size > BOOT_BYTES - boot_used) {
        abort();
    }
    boot_used += size;
    return boot + boot_used - size;
}

/* Write where the allocation failed, for the person who corrects the code. */
static void
tell(void)
{
    void *frames[FRAMES_MAX];
    int fd = trace_path[0] == 0 ? -1 : open(trace_path, O_WRONLY | O_CREAT | O_TRUNC, 0600);
    if (fd >= 0) {
        backtrace_symbols_fd(frames, backtrace(frames, FRAMES_MAX), fd);
        close(fd);
    }
}

/* Compute a number from the chain of callers.  Of allocations with the same number, testing
 * a few is enough. */
static void
note_way(void)
{
    void *frames[FRAMES_MAX];
    int count = backtrace(frames, FRAMES_MAX);
    uint64_t way = 14695981039346656037u; /* FNV-1a over addresses */
    for (int i = 0; i < count; i++) {
        way = (way ^ (uint64_t)(uintptr_t)frames[i]) * 1099511628211u;
    }
    (void)!write(ways_fd, &way, sizeof way);
}

/* Count an allocation and return whether it must fail. */
static bool
fails(void)
{
    long at = atomic_load(&armed);
    if (at == 0 || spared) {
        return false;
    }
    long n = atomic_fetch_add(made, 1) + 1;
    if (ways_fd >= 0) {
        spared = true;
        note_way();
        spared = false;
    }
    if (n != at && !(n > at && atomic_load(&for_ever))) {
        return false;
    }
    if (atomic_fetch_add(&failed, 1) == 0) {
        spared = true;
        tell();
        spared = false;
    }
    errno = ENOMEM;
    return true;
}

void *
malloc(size_t size)
{
    resolve();
    if (next_malloc == NULL) {
        return boot_take(size);
    }
    return fails() ? NULL : next_malloc(size);
}

void *
calloc(size_t count, size_t size)
{
    resolve();
    if (next_calloc == NULL) {
        return boot_take(count * size);
    }
    return fails() ? NULL : next_calloc(count, size);
}

void *
realloc(void *old, size_t size)
{
    resolve();
    if (next_realloc == NULL || booted(old)) {
        void *p = next_malloc == NULL ? boot_take(size) : malloc(size);
        if (p != NULL && old != NULL) {
            size_t room = (size_t)(boot + BOOT_BYTES - (unsigned char *)old);
            memcpy(p, old, size < room ? size : room);
        }
        return p;
    }
    return fails() ? NULL : next_realloc(old, size);
}

void *
reallocarray(void *old, size_t count, size_t size)
{
    if (size != 0 && count > SIZE_MAX / size) {
        errno = ENOMEM;
        return NULL;
    }
    return realloc(old, count * size);
}

void *
memalign(size_t alignment, size_t size)
{
    resolve();
    return fails() ? NULL : next_memalign(alignment, size);
}

void *
aligned_alloc(size_t alignment, size_t size)
{
    return memalign(alignment, size);
}

int
posix_memalign(void **out, size_t alignment, size_t size)
{
    void *p = memalign(alignment, size);
    if (p == NULL) {
        return ENOMEM;
    }
    *out = p;
    return 0;
}

void
free(void *p)
{
    if (p == NULL || booted(p)) {
        return;
    }
    resolve();
    next_free(p);
}

/* Allocations in two places of nng 1.5.2 never fail, because nng crashes there.  The first
 * is its start, by the first call (loop_open and somebody_answers make it before anything is
 * written): nng crashes without memory for its threads.  The second is a dial without memory
 * for its connection: nng unlocks a lock that it does not hold, and panics. */
int
nng_aio_alloc(void **aio, void (*done)(void *), void *arg)
{
    static int (*next)(void **, void (*)(void *), void *);
    static atomic_bool started;
    bool was = spared;
    spared = spared || !atomic_exchange(&started, true);
    if (next == NULL) {
        *(void **)&next = dlsym(RTLD_NEXT, "nng_aio_alloc");
    }
    int rc = next(aio, done, arg);
    spared = was;
    return rc;
}

void
nng_stream_dialer_dial(void *dialer, void *aio)
{
    static void (*next)(void *, void *);
    bool was = spared;
    spared = true;
    if (next == NULL) {
        *(void **)&next = dlsym(RTLD_NEXT, "nng_stream_dialer_dial");
    }
    next(dialer, aio);
    spared = was;
}

/* libseccomp 2.5.4 crashes without memory while it compiles a filter. */
int
seccomp_load(void *filter)
{
    int (*next)(void *);
    bool was = spared;
    spared = true;
    *(void **)&next = dlsym(RTLD_NEXT, "seccomp_load");
    int rc = next(filter);
    spared = was;
    return rc;
}

static void
count_in_file(const char *folder, const char *name)
{
    char path[1024];
    snprintf(path, sizeof path, "%s/%s", folder, name);
    const int fd = open(path, O_RDWR | O_CLOEXEC);
    if (fd < 0) {
        return;
    }
    made = mmap(NULL, sizeof *made, PROT_READ | PROT_WRITE, MAP_SHARED, fd, 0);
    if (made == MAP_FAILED) {
        abort();
    }
    close(fd);
    atomic_store(&armed, 1);
}

__attribute__((constructor)) static void
begin(int argc, char **argv)
{
    const char *n = getenv("HR_FAIL_ALLOC"), *trace = getenv("HR_FAIL_TRACE");
    const char *ways = getenv("HR_FAIL_WAYS"), *counts = getenv("HR_FAIL_COUNTS");
    void *frames[FRAMES_MAX];
    /* the first call loads a library, so it is made before allocations fail */
    (void)backtrace(frames, FRAMES_MAX);
    if (trace != NULL) {
        snprintf(trace_path, sizeof trace_path, "%s", trace);
    }
    if (ways != NULL) {
        ways_fd = open(ways, O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0600);
    }
    if (n != NULL || ways != NULL) {
        /* A forked child counts on, or its N-th allocation would fail besides the parent's. */
        made =
            mmap(NULL, sizeof *made, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
        if (made == MAP_FAILED) {
            abort();
        }
        atomic_store(&for_ever, n != NULL && strchr(n, '+') != NULL);
        atomic_store(&armed, n == NULL ? INT32_MAX : atol(n));
    }
    for (int i = 1; counts != NULL && i < argc; i++) {
        count_in_file(counts, argv[i]);
    }
}
