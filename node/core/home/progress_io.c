#define _DEFAULT_SOURCE /* for MAP_ANONYMOUS */
#include "node/core/home/progress_io.h"

#include "proto/base.h"
#include <pthread.h>
#include <signal.h>
#include <stdatomic.h>
#include <sys/mman.h>
#include <time.h>
#include <unistd.h>

enum { TICK_MS = 200, TICKS = 5 /* per update of the line */, SOON_S = 3, MINUTES_S = 90 };

/* Shared with child processes, which may do a part of the work. */
static struct shown {
    _Atomic(const char *) what; /* the current step's name, or NULL */
    _Atomic uint64_t done, all;
    _Atomic int64_t begun_s;
    atomic_bool over;
} *shown;
static pthread_t thread;

static int64_t
now_s(void)
{
    struct timespec now;
    (void)clock_gettime(CLOCK_MONOTONIC, &now);
    return (int64_t)now.tv_sec;
}

static void
put(const char *line, int length)
{
    if (length > 0) {
        /* Avoid stdio, whose locks a forked child could inherit while they are held. */
        (void)!write(STDERR_FILENO, line, (size_t)length);
    }
}

static void
show(void)
{
    char line[300], left[80] = "";
    const char *what = atomic_load(&shown->what);
    uint64_t all = atomic_load(&shown->all), done = atomic_load(&shown->done);
    const uint64_t took_s = (uint64_t)(now_s() - atomic_load(&shown->begun_s));
    if (what == NULL) {
        return;
    }
    if (all == 0) {
        put(line, snprintf(line, sizeof line, "\r\033[K%.200s: %" PRIu64, what, done));
        return;
    }

    done = done < all ? done : all;
    const uint64_t rest_s = done == 0 ? 0 : took_s * (all - done) / done;
    if (took_s >= SOON_S && rest_s >= MINUTES_S) {
        snprintf(left, sizeof left, _(", about %u min left"), (unsigned)((rest_s + 30) / 60));
    } else if (took_s >= SOON_S && done > 0) {
        snprintf(left, sizeof left, _(", about %u s left"), (unsigned)rest_s + 1);
    }

    const unsigned percent = (unsigned)(done / (all / 100 + 1));
    put(line, snprintf(line, sizeof line, "\r\033[K%.150s: %u %%%s", what, percent, left));
}

static void *
run(void *unused)
{
    const struct timespec tick = {0, TICK_MS * 1000000L};
    for (unsigned n = 1; !atomic_load(&shown->over); n++) {
        (void)nanosleep(&tick, NULL);
        if (n % TICKS == 0 && !atomic_load(&shown->over)) {
            show();
        }
    }
    return unused;
}

void
progress_begin(void)
{
    sigset_t all, before;
    if (shown != NULL || isatty(STDERR_FILENO) != 1) {
        return;
    }

    void *at =
        mmap(NULL, sizeof *shown, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
    if (at == MAP_FAILED) {
        return;
    }

    shown = at;

    /* Block all signals in the new thread, so that the working thread receives them. */
    (void)sigfillset(&all);
    (void)pthread_sigmask(SIG_SETMASK, &all, &before);
    if (pthread_create(&thread, NULL, run, NULL) != 0) {
        (void)munmap(at, sizeof *shown);
        shown = NULL;
    }
    (void)pthread_sigmask(SIG_SETMASK, &before, NULL);
}

void
progress_end(void)
{
    static const char clear[] = "\r\033[K";
    if (shown != NULL) {
        atomic_store(&shown->over, true);
        (void)pthread_join(thread, NULL);
        put(clear, sizeof clear - 1);
        (void)munmap(shown, sizeof *shown);
        shown = NULL;
    }
}

void
progress_step(const char *what, uint64_t all)
{
    if (shown != NULL) {
        atomic_store(&shown->what, NULL);
        atomic_store(&shown->done, 0);
        atomic_store(&shown->all, all);
        atomic_store(&shown->begun_s, now_s());
        atomic_store(&shown->what, what);
    }
}

void
progress_done(uint64_t more)
{
    if (shown != NULL) {
        atomic_fetch_add(&shown->done, more);
    }
}
