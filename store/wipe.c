/* store/wipe.c: overwrites deleted data in the store's file.
 *
 * When LMDB deletes a row, its bytes stay in a free page until that page is reused.  LMDB also
 * builds new pages in recycled memory, and writes that memory whole.  So this file zeroes free
 * pages, and the walk in pages.c zeroes the gaps in used pages.  A free page is written only
 * while there is no writer and no snapshot needs it, as when LMDB itself reuses one. */
#define _GNU_SOURCE /* for sync_file_range */
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "proto/memory.h"
#include "store/internal.h"

enum { PAGES_AT_ONCE = 256, ROUNDS_MAX = 8 };

bool
all_zero(const uint8_t *bytes, size_t count)
{
    return count == 0 || (bytes[0] == 0 && memcmp(bytes, bytes + 1, count - 1) == 0);
}

enum status
wipe_write(int fd, uint8_t *bytes, size_t count, uint64_t offset)
{
    static thread_local unsigned written;
    memset(bytes, 0, count);
    if (pwrite(fd, bytes, count, (off_t)offset) != (ssize_t)count) {
        return STATUS_IO;
    }
    if (++written % PAGES_AT_ONCE == 0) {
        /* Unlike fdatasync, this leaves an error for the next commit to report. */
        (void)sync_file_range(fd, 0, 0, SYNC_FILE_RANGE_WRITE);
    }
    return STATUS_OK;
}

/* A position in LMDB's free list, whose rows are keyed by the transaction that freed the
 * pages. */
struct free_place {
    uint64_t last;  /* the newest transaction whose freed pages this wipe covers */
    uint64_t row;   /* the key of the row that is being read */
    uint64_t index; /* how many pages of the current row are done */
    bool wrote;     /* This round has found a page that still needed wiping. */
};

/* A callback for mdb_reader_list that lowers *context to the oldest snapshot in use by any
 * process.  Each line has a process, a thread and a transaction ("-" for none). */
static int
take_reader(const char *line, void *context)
{
    uint64_t *oldest = context;
    unsigned long long number;

    if (sscanf(line, "%*s %*s %llu", &number) == 1 && number < *oldest) {
        *oldest = number;
    }
    return 0;
}

/* Overwrite a page with zeros, unless it is already zero or is one of the two meta pages. */
static enum status
wipe_page(struct store *store, int fd, uint64_t page, uint8_t *bytes, bool *wrote)
{
    off_t at = (off_t)(page * store->page_bytes);
    ssize_t got = page < 2 ? 0 : pread(fd, bytes, store->page_bytes, at);

    if (got <= 0 || all_zero(bytes, (size_t)got)) {
        return got < 0 ? STATUS_IO : STATUS_OK; /* A page beyond the file's end is no error. */
    }
    *wrote = true;
    return wipe_write(fd, bytes, (size_t)got, (uint64_t)at);
}

/* Return the i-th 64-bit number in a row of the free list, or 0 past the row's end. */
static uint64_t
number_at(MDB_val value, uint64_t index)
{
    uint64_t number = 0;

    if (value.mv_size / sizeof number > index) {
        memcpy(&number, (const uint8_t *)value.mv_data + index * sizeof number, sizeof number);
    }
    return number;
}

/* Wipe up to PAGES_AT_ONCE pages that no reader needs and that were freed by at->last or
 * earlier, starting at *at. *over is set when no such pages remain. */
static enum status
wipe_listed(struct store *store, MDB_txn *txn, struct free_place *at, uint8_t *bytes,
            bool *over)
{
    uint64_t oldest = mdb_txn_id(txn);
    MDB_cursor *cursor = NULL;
    MDB_val key = {sizeof at->row, &at->row}, value;
    size_t done = 0;
    int fd, rc;
    enum status st = STATUS_OK;

    (void)mdb_reader_list(store->env, take_reader, &oldest);
    if ((rc = mdb_env_get_fd(store->env, &fd)) != 0 ||
        (rc = mdb_cursor_open(txn, 0, &cursor)) != 0) {
        return status_of_mdb(rc);
    }

    rc = mdb_cursor_get(cursor, &key, &value, MDB_SET_RANGE);
    while (rc == 0 && st == STATUS_OK && done < PAGES_AT_ONCE) {
        /* A row is a count followed by that many page numbers. */
        uint64_t row, count = number_at(value, 0);
        memcpy(&row, key.mv_data, sizeof row);
        if (row > at->last || row >= oldest) {
            rc = MDB_NOTFOUND;
            break;
        }
        at->index = row == at->row ? at->index : 0;
        at->row = row;
        while (st == STATUS_OK && at->index < count && done < PAGES_AT_ONCE) {
            st = wipe_page(store, fd, number_at(value, ++at->index), bytes, &at->wrote);
            done++;
        }
        if (at->index >= count) {
            rc = mdb_cursor_get(cursor, &key, &value, MDB_NEXT);
        }
    }

    mdb_cursor_close(cursor);
    *over = rc == MDB_NOTFOUND;
    return st != STATUS_OK || *over ? st : status_of_mdb(rc);
}

void
wipe_take_turn(struct store *store)
{
    pthread_mutex_lock(&store->lock);
    while (store->writer || store->growing) {
        pthread_cond_wait(&store->changed, &store->lock);
    }
    store->writer = true;
    store->writer_thread = pthread_self();
    store->readers++;
    atomic_store(&store->beside.yield, false);
    pthread_mutex_unlock(&store->lock);
}

/* Run wipe_listed while holding the writer's turn, so that no free page is reused meanwhile. */
static enum status
wipe_some(struct store *store, struct free_place *at, uint8_t *bytes, bool *over)
{
    MDB_txn *txn = NULL;

    *over = false;
    wipe_take_turn(store);
    enum status st = atomic_load(&store->poisoned)
                         ? STATUS_IO
                         : status_of_mdb(mdb_txn_begin(store->env, NULL, MDB_RDONLY, &txn));
    if (st == STATUS_OK) {
        at->last = at->last == 0 ? mdb_txn_id(txn) : at->last;
        st = wipe_listed(store, txn, at, bytes, over);
        mdb_txn_abort(txn);
    }

    pthread_mutex_lock(&store->lock);
    store->writer = false;
    store->readers--;
    pthread_cond_broadcast(&store->changed);
    pthread_mutex_unlock(&store->lock);
    return st;
}

enum status
wipe_free_pages(struct store *store)
{
    struct free_place at = {.last = 0};
    uint8_t *bytes = xmalloc(store->page_bytes);
    enum status st = STATUS_OK;

    /* Repeat until a round wipes nothing, up to ROUNDS_MAX, because writers take pages from the
     * free list meanwhile, which shifts the remaining ones. */
    for (int round = 0; st == STATUS_OK && round < ROUNDS_MAX; round++) {
        bool over = false;
        at.row = at.index = 0;
        at.wrote = false;
        while (st == STATUS_OK && !over && !atomic_load(&store->beside.stop)) {
            st = wipe_some(store, &at, bytes, &over);
        }
        if (!at.wrote || atomic_load(&store->beside.stop)) {
            break;
        }
    }

    free(bytes);
    return st;
}
