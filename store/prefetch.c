/* store/prefetch.c: controls read-ahead, and prefetches rows in parallel threads.  Each page
 * that is not in memory costs a disk access, so reading thirty in sequence would wait thirty
 * times. */
#define _GNU_SOURCE /* for RUSAGE_THREAD and madvise */
#include <string.h>
#include <sys/mman.h>
#include <sys/resource.h>
#include <unistd.h>

#include "store/internal.h"
#include "store/kv.h"

enum {
    THREADS_MAX = 32,
    SAMPLES = 3,
    ROWS_A_SAMPLE = 64,
    STACK_BYTES = 256 * 1024,
    READAHEAD_BYTES = 128 * 1024
};

struct warming {
    struct store *store;
    const uint8_t *index_keys; /* the index keys to prefetch, or NULL to prefetch `names` */
    uint8_t space;
    struct view network;
    const struct view *names;
    size_t count;
    atomic_size_t next;
};

static void
touch(const struct warming *warming, struct store_txn *txn, size_t index)
{
    struct view value;
    if (warming->index_keys != NULL) {
        const uint8_t *key = warming->index_keys + index * STORE_HANDLE_KEY_BYTES;
        (void)!raw_get(txn, DB_HANDLES, view_of(key, STORE_HANDLE_KEY_BYTES), &value);
        return;
    }
    if (kv_peek(txn, warming->space, warming->network, warming->names[index], &value) !=
            STATUS_OK ||
        value.count == 0) {
        return;
    }

    uintptr_t page = (uintptr_t)sysconf(_SC_PAGESIZE), from = (uintptr_t)value.bytes;

    /* Let the kernel read the rest of a large value in the background. */
    if (value.count > page) {
        (void)madvise((void *)(from - from % page), value.count + from % page, MADV_WILLNEED);
    }
    (void)*(const volatile uint8_t *)value.bytes;
}

static void *
touch_some(void *ctx)
{
    struct warming *warming = ctx;
    struct store_txn txn = {.s = warming->store};
    size_t i;
    /* The caller's open transaction keeps the map from being moved. */
    if (mdb_txn_begin(warming->store->env, NULL, MDB_RDONLY, &txn.mdb) == 0) {
        while ((i = atomic_fetch_add(&warming->next, 1)) < warming->count) {
            touch(warming, &txn, i);
        }
        mdb_txn_abort(txn.mdb);
    }
    return NULL;
}

static long
disk_reads(void)
{
    struct rusage usage;
    return getrusage(RUSAGE_THREAD, &usage) == 0 ? usage.ru_majflt : 0;
}

static void
warm(struct warming *warming, struct store_txn *txn)
{
    const size_t count = warming->count, samples = SAMPLES + count / ROWS_A_SAMPLE;
    pthread_t threads[THREADS_MAX];
    pthread_attr_t attr;
    size_t begun = 0, wanted = count < THREADS_MAX ? count : THREADS_MAX;
    long before = disk_reads();
    for (size_t i = 0; i < samples && i < count && disk_reads() == before; i++) {
        touch(warming, txn, i * (count - 1) / samples);
    }
    if (count <= SAMPLES || disk_reads() == before || pthread_attr_init(&attr) != 0) {
        return; /* Usually the sampled rows were in memory, so no threads are needed. */
    }

    (void)pthread_attr_setstacksize(&attr, STACK_BYTES);
    while (begun < wanted && pthread_create(&threads[begun], &attr, touch_some, warming) == 0) {
        begun++;
    }

    (void)pthread_attr_destroy(&attr);
    for (size_t i = 0; i < begun; i++) {
        (void)pthread_join(threads[i], NULL);
    }
}

void
store_kv_warm(struct store_txn *txn, uint8_t space, struct view network,
              const struct view *names, size_t count)
{
    warm(&(struct warming){txn->s, NULL, space, network, names, count, 0}, txn);
}

void
index_warm(struct store_txn *txn, const uint8_t *keys, size_t count)
{
    warm(&(struct warming){.store = txn->s, .index_keys = keys, .count = count}, txn);
}

/* Call madvise on the whole map.  LMDB does not reveal the map's address, but each page begins
 * with its number (store/pages.c), so the page of any small row leads to it. */
void
map_advise(struct store_txn *txn, int advice)
{
    const struct store *store = txn->s;
    struct view row;
    MDB_envinfo info;
    MDB_stat stat;
    if (raw_get(txn, DB_META, view_of("format", 6), &row) == STATUS_OK &&
        mdb_env_info(store->env, &info) == 0 && mdb_env_stat(store->env, &stat) == 0) {
        uint64_t number;
        const uint8_t *page = row.bytes - (uintptr_t)row.bytes % stat.ms_psize;
        memcpy(&number, page, sizeof number);
        if (number <= info.me_last_pgno) {
            (void)madvise((void *)(uintptr_t)(page - number * stat.ms_psize), info.me_mapsize,
                          advice);
        }
    }
}

void
map_limit_readahead(struct store_txn *txn)
{
    const uint64_t limit = txn->s->options.readahead_bytes_max;
    if (limit != 0 && txn->s->length > limit &&
        !atomic_exchange(&txn->s->lacks_readahead, true)) {
        map_advise(txn, MADV_RANDOM);
    }
}

void
map_read_ahead(const struct store *store, const uint8_t *place)
{
    if (atomic_load(&store->lacks_readahead)) {
        const uintptr_t from = (uintptr_t)place - (uintptr_t)place % store->page_bytes;
        (void)madvise((void *)from, READAHEAD_BYTES, MADV_WILLNEED);
    }
}
