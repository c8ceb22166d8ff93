/* store/page_worker.c: the background thread that checks the store's pages, unless they were
 * checked before it opened (mark.c), and wipes them after a deletion (wipe.c).  The check reads
 * one snapshot, whose pages stay unchanged meanwhile.  It is interrupted, and starts again,
 * when the map must grow or freed pages must be reused. */
#define _GNU_SOURCE /* for syscall */
#include <sys/resource.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

#include "store/internal.h"
#include "store/pages.h"

enum {
    /* The first pause after an interruption.  It doubles until it reaches PAUSE_MS_MOST. */
    PAUSE_MS_FIRST = 100,
    PAUSE_MS_MOST = 300000,
    TRIES = 2, /* Damage is reported only after this many checks have found it. */
    /* The last level of IOPRIO_CLASS_BE.  The idle class could starve writes that a commit
       awaits. */
    IO_LOWEST = 2 << 13 | 7
};

/* ---- the check ---- */

static void
writer_may_go_on(void *ctx)
{
    txn_release_writer(ctx);
}

static bool
go_on(void *ctx, uint64_t done, uint64_t all)
{
    struct store *store = ctx;
    atomic_store(&store->beside.percent, (unsigned)(done * 100 / (all + 1)));
    return !atomic_load(&store->beside.yield) && !atomic_load(&store->beside.stop);
}

/* Check the pages of one snapshot, and with `wipe` also zero their unused bytes.  Writers are
 * blocked until the file's meta pages have been read.  The snapshot is not added to
 * store->reading, because only its pages are needed.  STATUS_BUSY: the check was interrupted.
 */
static enum status
check_once(struct store *store, bool wipe)
{
    struct store_pages_totals totals;
    const struct store_pages_run run = {
        .heads_read = writer_may_go_on, .go_on = go_on, .context = store, .wipe = wipe};
    MDB_txn *txn = NULL;

    wipe_take_turn(store);
    int rc = mdb_txn_begin(store->env, NULL, MDB_RDONLY, &txn);
    enum status st = status_of_mdb(rc);
    if (rc == 0) {
        st = store_pages_run(store->path, &run, &totals);
        mdb_txn_abort(txn);
    } else {
        writer_may_go_on(store);
    }

    pthread_mutex_lock(&store->lock);
    store->readers--;
    pthread_cond_broadcast(&store->changed);
    pthread_mutex_unlock(&store->lock);
    return st;
}

/* Wait, unless the store is being closed. */
static void
rest(struct store *store, unsigned ms)
{
    struct timespec until;
    (void)clock_gettime(CLOCK_MONOTONIC, &until);
    until.tv_sec += ms / 1000 + (until.tv_nsec / 1000000 + ms % 1000) / 1000;
    until.tv_nsec = (until.tv_nsec + ms % 1000 * 1000000L) % 1000000000L;
    pthread_mutex_lock(&store->lock);
    while (!atomic_load(&store->beside.stop) &&
           pthread_cond_timedwait(&store->changed, &store->lock, &until) == 0) {
    }
    pthread_mutex_unlock(&store->lock);
}

/* Check the pages until that is done, or the store is closed. */
static void
check(struct store *store)
{
    unsigned pause_ms = PAUSE_MS_FIRST;
    int corrupt = 0;
    while (!atomic_load(&store->beside.stop)) {
        enum status st = check_once(store, false);
        corrupt += st == STATUS_CORRUPT;
        if (st == STATUS_OK) {
            mark_put(store, MARK_CHECKED);
            atomic_store(&store->unproven, false);
        }
        if (st == STATUS_OK || corrupt == TRIES) {
            atomic_store(&store->beside.status, (int)st);
            break;
        }
        if (st != STATUS_CORRUPT) {
            rest(store, pause_ms);
            pause_ms = pause_ms < PAUSE_MS_MOST ? 2 * pause_ms : pause_ms;
        }
    }
}

/* Write zeros over what was deleted (wipe.c): in pages that are in use, then in free ones. */
static void
wipe(struct store *store)
{
    unsigned pause_ms = PAUSE_MS_FIRST;
    atomic_store(&store->beside.percent, 0);
    while (!atomic_load(&store->beside.stop) && check_once(store, true) == STATUS_BUSY) {
        rest(store, pause_ms);
        pause_ms = pause_ms < PAUSE_MS_MOST ? 2 * pause_ms : pause_ms;
    }
    (void)!wipe_free_pages(store); /* After a failure, the next wipe tries again. */
}

/* Consume a pending request for a wipe, and return whether to carry it out.  If not, mark the
 * thread as finished. */
static bool
wants_wipe(struct store *store)
{
    pthread_mutex_lock(&store->lock);
    bool wants = store->beside.wipe && !atomic_load(&store->beside.stop) &&
                 atomic_load(&store->beside.status) == STATUS_OK;
    store->beside.wipe = false;
    store->beside.works = wants;
    pthread_mutex_unlock(&store->lock);
    return wants;
}

static void *
work_beside(void *ctx)
{
    struct store *store = ctx;
    /* Lower this thread's CPU and I/O priority, so that look-ups come first. */
    long thread = syscall(SYS_gettid);
    (void)setpriority(PRIO_PROCESS, (id_t)thread, 19);
    (void)syscall(SYS_ioprio_set, 1, thread, IO_LOWEST);
    if (atomic_load(&store->beside.status) == STATUS_NOT_YET) {
        check(store);
    }
    while (wants_wipe(store)) {
        wipe(store);
    }
    return NULL;
}

static void
begin(struct store *store)
{
    atomic_store(&store->beside.stop, false);
    store->beside.works = true; /* The thread clears this when it has finished. */
    store->beside.runs = pthread_create(&store->beside.thread, NULL, work_beside, store) == 0;
    if (!store->beside.runs) {
        /* Without a thread, the work is skipped for now. */
        store->beside.works = store->beside.wipe = false;
    }
}

void
beside_begin(struct store *store)
{
    atomic_store(&store->beside.status, STATUS_NOT_YET);
    atomic_store(&store->beside.percent, 0);
    begin(store);
}

void
store_wipe(struct store *store)
{
    pthread_mutex_lock(&store->lock);
    bool works = store->beside.works;
    store->beside.wipe = true;
    pthread_mutex_unlock(&store->lock);
    if (!works) { /* No thread is working, so join any finished one and start another. */
        if (store->beside.runs) {
            (void)pthread_join(store->beside.thread, NULL);
        }
        begin(store);
    }
}

bool
store_wiped(struct store *store)
{
    pthread_mutex_lock(&store->lock);
    bool wiped = !store->beside.works && !store->beside.wipe;
    pthread_mutex_unlock(&store->lock);
    return wiped;
}

void
beside_end(struct store *store)
{
    if (store->beside.runs) {
        pthread_mutex_lock(&store->lock);
        atomic_store(&store->beside.stop, true);
        pthread_cond_broadcast(&store->changed);
        pthread_mutex_unlock(&store->lock);
        (void)pthread_join(store->beside.thread, NULL);
        store->beside.runs = false;
    }
}

enum status
store_checked(struct store *store, unsigned *percent)
{
    *percent = atomic_load(&store->beside.percent);
    return (enum status)atomic_load(&store->beside.status);
}

bool
store_is_unproven(const struct store *store)
{
    return atomic_load(&store->unproven);
}
