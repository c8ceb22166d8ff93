#include "node/core/net/loop_op_io.h"
#include "node/core/net/stall_io.h"
#include "proto/memory.h"

#include <assert.h>
#include <errno.h>
#include <pthread.h>
#include <stdlib.h>
#include <time.h>

struct loop {
    pthread_mutex_t lock;
    pthread_cond_t posted;
    struct op *first; /* guarded by the lock */
    struct op **last;
    bool woken;
    bool waiting;

    pthread_t reaper;
    pthread_cond_t work; /* signals that the reaper has tasks */
    pthread_cond_t idle; /* signals that it has none left */
    struct reaper_task *tasks;
    struct reaper_task **tasks_last;
    bool reaping;
    bool stop;

    size_t alive; /* streams, dials and listeners not yet freed; loop's thread only */
    struct loop_listener *listeners;
};

/* ---- time ------------------------------------------------------------------- */

static int64_t
clock_now_ms(clockid_t id)
{
    struct timespec t;
    int rc = clock_gettime(id, &t);
    assert(rc == 0);
    return (int64_t)t.tv_sec * 1000 + t.tv_nsec / 1000000;
}

int64_t
loop_now_ms(void)
{
    return clock_now_ms(CLOCK_MONOTONIC);
}

int64_t
loop_clock_ms(void)
{
    return clock_now_ms(CLOCK_REALTIME);
}

static struct timespec
at_ms(int64_t ms)
{
    return (struct timespec){.tv_sec = (time_t)(ms / 1000),
                             .tv_nsec = (long)(ms % 1000) * 1000000};
}

enum status
loop_status(int nng_result)
{
    switch (nng_result) {
    case 0:
        return STATUS_OK;
    case NNG_ENOMEM:
        return STATUS_NO_MEMORY;
    case NNG_EADDRINUSE:
        return STATUS_BUSY;
    case NNG_EINVAL:
    case NNG_EADDRINVAL:
    case NNG_ENOTSUP:
        return STATUS_MALFORMED;
    case NNG_ECONNREFUSED:
    case NNG_EUNREACHABLE:
    case NNG_ETIMEDOUT:
    case NNG_ENOENT:
        return STATUS_UNAVAILABLE;
    default:
        return STATUS_IO;
    }
}

/* ---- reaper ----------------------------------------------------------------- */

static void *
reaper_main(void *arg)
{
    struct loop *l = arg;
    pthread_mutex_lock(&l->lock);
    for (;;) {
        while (l->tasks == NULL && !l->stop) {
            pthread_cond_wait(&l->work, &l->lock);
        }
        struct reaper_task *task = l->tasks;
        if (task == NULL) {
            break;
        }
        l->tasks = task->next;
        if (l->tasks == NULL) {
            l->tasks_last = &l->tasks;
        }
        l->reaping = true;
        pthread_mutex_unlock(&l->lock);
        task->run(task->object); /* this may free `task` */
        pthread_mutex_lock(&l->lock);
        l->reaping = false;
        pthread_cond_signal(&l->idle);
    }
    pthread_mutex_unlock(&l->lock);
    return NULL;
}

void
loop_reap(struct loop *l, struct reaper_task *task, void (*run)(void *object), void *object)
{
    *task = (struct reaper_task){NULL, run, object};
    pthread_mutex_lock(&l->lock);
    *l->tasks_last = task;
    l->tasks_last = &task->next;
    pthread_cond_signal(&l->work);
    pthread_mutex_unlock(&l->lock);
}

/* ---- queue ------------------------------------------------------------------ */

/* Called on a thread of nng. */
static void
op_post(void *arg)
{
    struct op *op = arg;
    struct loop *l = op->loop;
    pthread_mutex_lock(&l->lock);
    op->next = NULL;
    *l->last = op;
    l->last = &op->next;
    if (l->waiting) {
        pthread_cond_signal(&l->posted);
    }
    pthread_mutex_unlock(&l->lock);
}

bool
op_init(struct op *op, struct loop *l, void (*done)(void *owner), void *owner)
{
    *op = (struct op){.loop = l, .done = done, .owner = owner};
    return nng_aio_alloc(&op->aio, op_post, op) == 0;
}

void
op_free(struct op *op)
{
    if (op->aio != NULL) {
        nng_aio_free(op->aio); /* waits until a running callback has returned */
    }
}

void
op_start(struct op *op)
{
    assert(!op->busy);
    op->busy = true;
}

bool
loop_run(struct loop *l, int64_t deadline_ms)
{
    int64_t retry_ms = listeners_deadline_ms(l->listeners);
    struct timespec until = at_ms(deadline_ms < retry_ms ? deadline_ms : retry_ms);
    bool no_limit = deadline_ms == INT64_MAX && retry_ms == INT64_MAX;
    stall_end(&stall_of_loop);
    pthread_mutex_lock(&l->lock);
    l->waiting = true;
    int rc = 0;
    while (l->first == NULL && !l->woken && rc != ETIMEDOUT) {
        rc = no_limit ? pthread_cond_wait(&l->posted, &l->lock)
                      : pthread_cond_timedwait(&l->posted, &l->lock, &until);
    }
    bool woken = l->woken;
    l->waiting = false;
    l->woken = false;
    struct op *op = l->first;
    l->first = NULL;
    l->last = &l->first;
    pthread_mutex_unlock(&l->lock);
    stall_begin(&stall_of_loop);
    while (op != NULL) {
        struct op *next = op->next; /* `done` may start the operation again */
        op->busy = false;
        op->done(op->owner);
        op = next;
    }
    listeners_retry(l->listeners);
    return woken;
}

void
loop_wake(struct loop *l)
{
    pthread_mutex_lock(&l->lock);
    l->woken = true;
    pthread_cond_signal(&l->posted);
    pthread_mutex_unlock(&l->lock);
}

enum status
loop_open(struct loop **out)
{
    *out = NULL;
    struct loop *l = xcalloc(1, sizeof *l);
    pthread_condattr_t attr;
    nng_aio *aio = NULL;
    /* This starts nng before anything is written: nng 1.5.2 crashes if it cannot start its
     * threads. */
    if (nng_aio_alloc(&aio, NULL, NULL) != 0) {
        free(l);
        return STATUS_NO_MEMORY;
    }
    nng_aio_free(aio);
    l->last = &l->first;
    l->tasks_last = &l->tasks;
    pthread_condattr_init(&attr);
    pthread_condattr_setclock(&attr, CLOCK_MONOTONIC);
    pthread_mutex_init(&l->lock, NULL);
    pthread_cond_init(&l->posted, &attr);
    pthread_cond_init(&l->work, &attr);
    pthread_cond_init(&l->idle, &attr);
    pthread_condattr_destroy(&attr);
    if (pthread_create(&l->reaper, NULL, reaper_main, l) != 0) {
        free(l);
        return STATUS_IO;
    }
    *out = l;
    return STATUS_OK;
}

void
loop_close(struct loop *l, int64_t wait_ms)
{
    if (l == NULL) {
        return;
    }
    int64_t end_ms = loop_now_ms() + wait_ms;
    while (l->alive > 0 && loop_now_ms() < end_ms) {
        (void)loop_run(l, end_ms);
    }
    struct timespec until = at_ms(end_ms);
    int rc = 0;
    pthread_mutex_lock(&l->lock);
    while ((l->tasks != NULL || l->reaping) && rc != ETIMEDOUT) {
        rc = pthread_cond_timedwait(&l->idle, &l->lock, &until);
    }
    bool hangs = l->alive > 0 || l->tasks != NULL || l->reaping;
    l->stop = true;
    pthread_cond_signal(&l->work);
    pthread_mutex_unlock(&l->lock);
    if (hangs) { /* nng may still use the memory, so it is not freed (N9) */
        pthread_detach(l->reaper);
        return;
    }
    pthread_join(l->reaper, NULL);
    pthread_cond_destroy(&l->posted);
    pthread_cond_destroy(&l->work);
    pthread_cond_destroy(&l->idle);
    pthread_mutex_destroy(&l->lock);
    free(l);
}

void
loop_hold(struct loop *l)
{
    l->alive++;
}

void
loop_release(struct loop *l)
{
    assert(l->alive > 0);
    l->alive--;
}

struct loop_listener **
loop_listeners(struct loop *l)
{
    return &l->listeners;
}
