/* The transactions of store.h: any number of readers, one writer. */
#include <assert.h>
#include <errno.h>
#include <stdlib.h>
#include <unistd.h>

#include "proto/memory.h"
#include "store/block.h"
#include "store/internal.h"

enum { RESIZE_TRIES = 3 };

/* The cached process id.  Every transaction checks it (L5), and getpid would cost a system call
 * each time. */
static atomic_int process_id;

static void
note_process(void)
{
    atomic_store(&process_id, getpid());
}

static void
watch_process(void)
{
    note_process();
    (void)pthread_atfork(NULL, NULL, note_process);
}

pid_t
store_process(void)
{
    static pthread_once_t once = PTHREAD_ONCE_INIT;

    (void)pthread_once(&once, watch_process);
    return atomic_load(&process_id);
}

bool
store_poisoned(const struct store *store)
{
    return atomic_load(&store->poisoned);
}

static enum status
usable(const struct store *store)
{
    assert(store->pid == store_process()); /* L5: a store does not survive fork. */
    if (atomic_load(&store->poisoned)) {
        errno = EIO;
        return STATUS_IO;
    }
    return STATUS_OK;
}

enum status
store_begin_read(struct store *store, struct store_txn **out)
{
    struct store_txn *txn;
    enum status st;
    int rc = MDB_MAP_RESIZED;

    *out = NULL;
    TRY(st = usable(store));
    txn = xcalloc(1, sizeof *txn);
    txn->s = store;
    for (int i = 0; i < RESIZE_TRIES && rc == MDB_MAP_RESIZED; i++) {
        pthread_mutex_lock(&store->lock);
        while (store->growing) {
            pthread_cond_wait(&store->changed, &store->lock);
        }
        if ((rc = mdb_txn_begin(store->env, NULL, MDB_RDONLY, &txn->mdb)) == 0) {
            txn->id = mdb_txn_id(txn->mdb);
            txn->log_changes = store->log_changes;
            store->readers++;
            txn->next = store->reading;
            if (txn->next != NULL) {
                txn->next->previous = txn;
            }
            store->reading = txn;
        }
        pthread_mutex_unlock(&store->lock);
        if (rc == MDB_MAP_RESIZED && (st = space_set_map(store, 0)) != STATUS_OK) {
            free(txn);
            return st;
        }
    }
    if (rc != 0) {
        free(txn);
        return status_of_mdb(rc);
    }

    *out = txn;
    return STATUS_OK;
}

uint64_t
store_oldest_reader(struct store *store)
{
    uint64_t oldest = UINT64_MAX;

    pthread_mutex_lock(&store->lock);
    for (const struct store_txn *txn = store->reading; txn != NULL; txn = txn->next) {
        if (txn->id < oldest) {
            oldest = txn->id;
        }
    }
    pthread_mutex_unlock(&store->lock);
    return oldest;
}

void
txn_release_writer(struct store *store)
{
    pthread_mutex_lock(&store->lock);
    store->writer = false;
    pthread_cond_broadcast(&store->changed);
    pthread_mutex_unlock(&store->lock);
}

uint64_t
store_log_changes(const struct store_txn *txn)
{
    return txn->s->options.counts == NULL ? 0 : txn->log_changes + 1;
}

enum status
store_begin_write(struct store *store, enum store_purpose purpose, uint64_t bytes,
                  struct store_txn **out)
{
    struct store_txn *txn = NULL;
    enum status st;
    int rc;

    *out = NULL;
    if (store->options.read_only) {
        return STATUS_REFUSED;
    }

    TRY(st = usable(store));
    pthread_mutex_lock(&store->lock);
    assert(!store->writer || !pthread_equal(store->writer_thread, pthread_self()));
    while (store->writer) {
        pthread_cond_wait(&store->changed, &store->lock);
    }

    store->writer = true;
    store->writer_thread = pthread_self();
    pthread_mutex_unlock(&store->lock);

    txn = xcalloc(1, sizeof *txn);
    if ((st = usable(store)) == STATUS_OK &&
        (st = space_prepare(store, purpose, bytes)) == STATUS_OK) {
        txn->s = store;
        txn->write = true;
        rc = mdb_txn_begin(store->env, NULL, 0, &txn->mdb);
        if (rc == MDB_MAP_RESIZED && (st = space_set_map(store, 0)) == STATUS_OK) {
            rc = mdb_txn_begin(store->env, NULL, 0, &txn->mdb);
        }
        if ((st = st == STATUS_OK ? status_of_mdb(rc) : st) == STATUS_OK) {
            txn->id = mdb_txn_id(txn->mdb);
            map_limit_readahead(txn);
            *out = txn;
            return STATUS_OK;
        }
    }

    free(txn);
    txn_release_writer(store);
    return st;
}

static void
cursors_close(struct store_txn *txn)
{
    for (int i = 0; i < DB_COUNT; i++) {
        if (txn->cursor[i] != NULL) {
            mdb_cursor_close(txn->cursor[i]);
            txn->cursor[i] = NULL;
        }
    }
}

/* Free everything that belongs to the transaction; the LMDB transaction itself has already
 * ended. */
static void
txn_free(struct store_txn *txn)
{
    struct store *store = txn->s;

    if (txn->write) {
        txn_release_writer(store);
    } else {
        pthread_mutex_lock(&store->lock);
        assert(store->readers > 0);
        store->readers--;
        if (txn->previous != NULL) {
            txn->previous->next = txn->next;
        } else {
            store->reading = txn->next;
        }
        if (txn->next != NULL) {
            txn->next->previous = txn->previous;
        }
        if (store->readers == 0) {
            pthread_cond_broadcast(&store->changed);
        }
        pthread_mutex_unlock(&store->lock);
    }

    records_release(txn);
    block_cache_release(txn);
    free(txn->pending);
    free(txn->pending_heads);
    free(txn->touched);
    free(txn);
}

enum status
store_commit(struct store_txn *txn)
{
    struct store *store = txn->s;
    enum status st = txn->failed;
    int rc;

    assert(store->pid == store_process());
    if (!txn->write) {
        store_abort(txn);
        return STATUS_OK;
    }

    if (st == STATUS_OK) {
        /* Every own row that was written ahead of its log entry must have that entry by now. */
        assert(txn->ahead == 0);
        st = tail_prepare(txn);
    }
    if (st != STATUS_OK) {
        store_abort(txn);
        return st;
    }

    cursors_close(txn);
    rc = mdb_txn_commit(txn->mdb);
    if (rc == 0) {
        pthread_mutex_lock(&store->lock);
        store->log_changes += txn->changes_log;
        pthread_mutex_unlock(&store->lock);
        tail_take(txn);
    } else if (rc != MDB_MAP_FULL && rc != MDB_TXN_FULL && rc != MDB_BAD_TXN) {
        atomic_store(&store->poisoned, true); /* L9: nobody knows what reached the disk. */
        /* A full disk damages nothing: LMDB had not begun to use the new pages. */
        store->whole = store->whole && rc == ENOSPC;
    }

    atomic_store(&store->map_full, rc == MDB_MAP_FULL);
    st = mark_heed(store, status_of_mdb(rc));
    if (rc == 0 && space_fill_file(store) != STATUS_OK) {
        /* The commit has succeeded anyway, and the next one tries to fill the file again. */
    }

    txn_free(txn);
    return st;
}

void
store_abort(struct store_txn *txn)
{
    if (txn == NULL) {
        return;
    }
    assert(txn->s->pid == store_process());
    cursors_close(txn);
    mdb_txn_abort(txn->mdb);
    txn_free(txn);
}

enum status
store_reader_check(struct store *store, int *dead)
{
    enum status st = usable(store);

    *dead = 0;
    TRY(st);
    return status_of_mdb(mdb_reader_check(store->env, dead));
}

enum status
store_finish(struct store_txn *txn, enum status work)
{
    if (work != STATUS_OK) {
        store_abort(txn);
        return work;
    }
    return store_commit(txn);
}
