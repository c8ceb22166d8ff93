/* small_cache.c: an LD_PRELOAD library that plays a page cache smaller than the store, and
 * counts what a process and its children would read from the disk.  Reads within LMDB's own
 * copy of a store are not seen.
 *
 * HR_COUNTS=FILE     three 64-bit numbers: bytes, seeks, and bytes of the main thread
 * HR_CACHE_PAGES=N   the size of the cache
 * HR_READ_MS=N       each pread of the main thread moves the monotonic clock on by so much */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <fcntl.h>
#include <lmdb.h>
#include <stdatomic.h>
#include <stdint.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#define REAL(name)                                                                             \
    typeof(name) *real;                                                                        \
    *(void **)&real = dlsym(RTLD_NEXT, #name)

enum { PAGE_BYTES = 4096, SLOTS = 1 << 22, RECENT = 16, NEAR_PAGES = 32 };

static struct counts {
    _Atomic uint64_t bytes, seeks, main_bytes;
} *counts;
static uint32_t cache_pages, stamps[SLOTS], now;
static uintptr_t recent[RECENT];
static _Atomic long ahead_ms;

static long
setting(const char *name)
{
    const char *text = getenv(name);
    return text == NULL ? 0 : strtol(text, NULL, 10);
}

__attribute__((constructor)) static void
begin(void)
{
    const char *path = getenv("HR_COUNTS");
    const int fd = path == NULL ? -1 : open(path, O_RDWR | O_CLOEXEC);
    counts = mmap(NULL, sizeof *counts, PROT_READ | PROT_WRITE, MAP_SHARED, fd, 0);
    if (counts == MAP_FAILED) {
        abort();
    }
    (void)close(fd);
    cache_pages = (uint32_t)setting("HR_CACHE_PAGES");
    now = cache_pages + 1;
}

static void
count(uint64_t bytes)
{
    counts->bytes += bytes;
    counts->main_bytes += gettid() == getpid() ? bytes : 0;
}

/* A page stays until `cache_pages` others have come in since its last use.  A miss is a seek
 * unless it is near a recent one. */
static void
touch(uintptr_t at, size_t bytes)
{
    for (uintptr_t page = at / PAGE_BYTES; page * PAGE_BYTES < at + bytes; page++) {
        if (now - stamps[page % SLOTS] > cache_pages) {
            int is_near = 0;
            for (int i = 0; i < RECENT; i++) {
                is_near |= page - recent[i] + NEAR_PAGES <= 2 * (uintptr_t)NEAR_PAGES;
            }
            recent[now++ % RECENT] = page;
            counts->seeks += !is_near;
            count(PAGE_BYTES);
        }
        stamps[page % SLOTS] = now;
    }
}

static int
touch_value(int rc, const MDB_val *value)
{
    if (rc == 0 && value != NULL) {
        touch((uintptr_t)value->mv_data, value->mv_size);
    }
    return rc;
}

int
mdb_get(MDB_txn *txn, MDB_dbi dbi, MDB_val *key, MDB_val *data)
{
    REAL(mdb_get);
    return touch_value(real(txn, dbi, key, data), data);
}

int
mdb_cursor_get(MDB_cursor *cursor, MDB_val *key, MDB_val *data, MDB_cursor_op op)
{
    REAL(mdb_cursor_get);
    return touch_value(real(cursor, key, data, op), data);
}

ssize_t
pread(int fd, void *buf, size_t nbytes, off_t offset)
{
    REAL(pread);
    touch((uintptr_t)offset, nbytes);
    ahead_ms += gettid() == getpid() ? setting("HR_READ_MS") : 0;
    return real(fd, buf, nbytes, offset);
}

ssize_t
read(int fd, void *buf, size_t nbytes)
{
    REAL(read);
    struct stat file;
    const ssize_t got = real(fd, buf, nbytes);
    if (got > 0 && fstat(fd, &file) == 0 && S_ISREG(file.st_mode)) {
        count((uint64_t)got);
    }
    return got;
}

int
clock_gettime(clockid_t clock_id, struct timespec *tp)
{
    REAL(clock_gettime);
    const int rc = real(clock_id, tp);
    tp->tv_sec += clock_id == CLOCK_MONOTONIC ? ahead_ms / 1000 : 0;
    return rc;
}
