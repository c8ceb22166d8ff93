#include "store/store.h"

#include <assert.h>
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#include "proto/formats.h"
#include "proto/memory.h"
#include "store/compact.h"
#include "store/folder.h"
#include "store/internal.h"
#include "store/log.h"
#include "store/pages.h"
#include "store/rollback.h"
#include "store/tiles.h"

enum {
    OPEN_TRIES = 3, /* opening can fail while another process opens or closes the store (L13) */
    OPEN_PAUSE_MS = 20,
    STAT_BLOCK_BYTES = 512,
    LOCK_BYTES = 12 * 1024 /* no less than STORE_READERS_MAX slots take */
};
#define MAP_BYTES_START ((uint64_t)64 << 20)
#define MAP_BYTES_CAP ((uint64_t)1 << 46)  /* half of a process's address space */
#define MAP_BYTES_UNIT ((uint64_t)1 << 16) /* a multiple of every page size of Linux */
#define MAP_BYTES_LEAST ((uint64_t)1 << 20)

/* Stores open in this process: LMDB does not notice a second one (L4). */
static pthread_mutex_t registry_lock = PTHREAD_MUTEX_INITIALIZER;
static struct store *registry;

static enum status
registry_add(struct store *s)
{
    struct stat dir;
    enum status st = STATUS_OK;

    if (stat(s->path, &dir) != 0) {
        return errno == ENOENT ? STATUS_NOT_FOUND : STATUS_IO;
    }
    s->dev = dir.st_dev;
    s->ino = dir.st_ino;
    pthread_mutex_lock(&registry_lock);
    for (const struct store *o = registry; o != NULL; o = o->registry_next) {
        if (o->dev == s->dev && o->ino == s->ino && o->pid == s->pid) {
            st = STATUS_BUSY;
        }
    }
    if (st == STATUS_OK) {
        s->registry_next = registry;
        registry = s;
        s->registered = true;
    }
    pthread_mutex_unlock(&registry_lock);
    return st;
}

static void
registry_remove(struct store *s)
{
    pthread_mutex_lock(&registry_lock);
    for (struct store **o = &registry; *o != NULL; o = &(*o)->registry_next) {
        if (*o == s) {
            *o = s->registry_next;
            break;
        }
    }
    pthread_mutex_unlock(&registry_lock);
}

static char *
path_join(const char *dir, const char *name)
{
    const size_t bytes = strlen(dir) + 1 + strlen(name) + 1;
    char *path = xmalloc(bytes);

    snprintf(path, bytes, "%s/%s", dir, name);
    return path;
}

static enum status
take_ownership(struct store *s)
{
    char *path = path_join(s->path, "owner");

    s->owner_fd = open(path, O_RDWR | O_CREAT | O_CLOEXEC | O_NOFOLLOW, 0600);
    free(path);
    if (s->owner_fd < 0) {
        return STATUS_IO;
    }
    if (flock(s->owner_fd, LOCK_EX | LOCK_NB) != 0) {
        return errno == EWOULDBLOCK ? STATUS_BUSY : STATUS_IO;
    }
    return STATUS_OK;
}

/* If the data file is missing or empty, there is no store yet. */
static enum status
data_file_there(struct store *s, bool *there)
{
    char *path = path_join(s->path, "data.mdb");
    struct stat file;
    int rc;

    rc = stat(path, &file);
    free(path);
    if (rc != 0 && errno != ENOENT) {
        return STATUS_IO;
    }
    *there = rc == 0 && file.st_size > 0;
    return STATUS_OK;
}

/* LMDB maps its lock file and writes to it.  If the disk has no room for one of its pages,
 * that write ends the process with SIGBUS, so the room is allocated before.  This process
 * holds no lock on the file yet, which closing it would drop (L4). */
static enum status
lock_file_reserve(struct store *s)
{
    char *path = path_join(s->path, "lock.mdb");
    struct stat file;
    int fd, rc = 0;

    fd = open(path, O_RDWR | O_CREAT | O_CLOEXEC | O_NOFOLLOW, 0600);
    free(path);
    if (fd < 0) {
        return status_of_mdb(errno);
    }
    if (fstat(fd, &file) != 0) {
        rc = errno;
    } else if (file.st_size == 0 || file.st_blocks * STAT_BLOCK_BYTES < file.st_size) {
        rc = posix_fallocate(fd, 0, file.st_size > 0 ? file.st_size : LOCK_BYTES);
    }
    (void)close(fd);
    return rc == EINVAL || rc == EOPNOTSUPP ? STATUS_OK : status_of_mdb(rc);
}

static int
env_open(struct store *s)
{
    unsigned flags = MDB_NOTLS | (s->options.read_only ? MDB_RDONLY : 0);
    int rc = 0;

    for (int i = 0; i < OPEN_TRIES; i++) {
        if ((rc = mdb_env_create(&s->env)) != 0) {
            return rc;
        }
        if ((rc = mdb_env_set_mapsize(s->env, (size_t)s->options.map_bytes)) == 0 &&
            (rc = mdb_env_set_maxdbs(s->env, DB_COUNT)) == 0 &&
            (rc = mdb_env_set_maxreaders(s->env, STORE_READERS_MAX)) == 0 &&
            (rc = mdb_env_open(s->env, s->path, flags, 0600)) == 0) {
            int fd; /* of the data file; LMDB lets child processes inherit it (F26) */
            if (mdb_env_get_fd(s->env, &fd) == 0) {
                (void)fcntl(fd, F_SETFD, FD_CLOEXEC);
                (void)posix_fadvise(
                    fd, 0, 0, s->options.spares_cache ? POSIX_FADV_NOREUSE : POSIX_FADV_NORMAL);
            }
            return 0;
        }
        mdb_env_close(s->env); /* Required after a failed open, too. */
        s->env = NULL;
        /* MDB_INVALID gets another try: LMDB also says it of a new lock file that it could not
         * lock exclusively, and then the data is sound. */
        if (rc == MDB_VERSION_MISMATCH || rc == ENOMEM || rc == ENOSPC) {
            return rc;
        }
        (void)nanosleep(&(struct timespec){0, OPEN_PAUSE_MS * 1000000L}, NULL);
    }
    return rc;
}

static const char format_key[] = "format";

/* Read the row "format": STORE_FORMAT and a number, then " from " and a lower one as long as
 * the store is being converted. */
static enum status
form_read(struct store_txn *t, struct store_form *form)
{
    struct view value;
    unsigned number = 0, from = 0;
    char text[64] = "";
    int end = 0, all = 0;
    enum status st = row_get(t, DB_META, view_of(format_key, sizeof format_key - 1), &value);

    if (st != STATUS_OK) {
        return st == STATUS_NOT_FOUND ? STATUS_UNSUPPORTED : st;
    }
    if (value.count >= sizeof text) {
        return STATUS_UNSUPPORTED;
    }
    memcpy(text, value.bytes, value.count);
    if (sscanf(text, STORE_FORMAT "%9u%n from %9u%n", &number, &end, &from, &all) < 1 ||
        number == 0 || (size_t)(from == 0 ? end : all) != value.count) {
        return STATUS_UNSUPPORTED;
    }
    *form = (struct store_form){.number = from == 0 ? number : from, .converting = from != 0};
    return number > FORMAT_HOME ? STATUS_NEWER : STATUS_OK;
}

static enum status
form_write(struct store_txn *t, uint32_t number, uint32_t from)
{
    char text[64];
    int n = from == 0 ? snprintf(text, sizeof text, STORE_FORMAT "%u", number)
                      : snprintf(text, sizeof text, STORE_FORMAT "%u from %u", number, from);

    return row_put(t, DB_META, view_of(format_key, sizeof format_key - 1),
                   view_of(text, (size_t)n), view_of(NULL, 0));
}

struct store_form
store_form(const struct store *s)
{
    return s->form;
}

enum status
store_form_put(struct store_txn *t, bool converting)
{
    enum status st =
        txn_fail(t, form_write(t, FORMAT_HOME, converting ? t->s->form.number : 0));

    if (st == STATUS_OK && !converting) {
        t->s->form.number = FORMAT_HOME;
    }
    t->s->form.converting = converting;
    return st;
}

enum status
store_form_lower(struct store_txn *t, uint32_t number)
{
    return txn_fail(t, form_write(t, number, 0));
}

/* Open the databases, and make them if the store is new; check the format. */
static enum status
databases_open(struct store *s, bool fresh)
{
    struct store_txn t = {.s = s, .write = fresh};
    unsigned flags = fresh ? MDB_CREATE : 0;
    enum status st;
    int rc;

    rc = mdb_txn_begin(s->env, NULL, fresh ? 0 : MDB_RDONLY, &t.mdb);
    if (rc == MDB_MAP_RESIZED && (rc = mdb_env_set_mapsize(s->env, 0)) == 0) {
        rc = mdb_txn_begin(s->env, NULL, fresh ? 0 : MDB_RDONLY, &t.mdb);
    }
    if (rc != 0) {
        return status_of_mdb(rc);
    }
    rc = mdb_dbi_open(t.mdb, store_db_names[DB_META], flags, &s->dbi[DB_META]);
    if (rc != 0) {
        st = rc == MDB_NOTFOUND ? STATUS_UNSUPPORTED : status_of_mdb(rc);
        goto cleanup;
    }
    st = fresh ? form_write(&t, FORMAT_HOME, 0) : STATUS_OK;
    st = st == STATUS_OK ? form_read(&t, &s->form) : st;
    for (int i = DB_META + 1; i < DB_COUNT && st == STATUS_OK; i++) {
        rc = mdb_dbi_open(t.mdb, store_db_names[i], flags, &s->dbi[i]);
        st = rc == MDB_NOTFOUND ? STATUS_CORRUPT : status_of_mdb(rc);
    }
    if (st == STATUS_OK) {
        /* Committing keeps the database handles, even after a read. */
        st = status_of_mdb(mdb_txn_commit(t.mdb));
        t.mdb = NULL;
    }
cleanup:
    if (t.mdb != NULL) {
        mdb_txn_abort(t.mdb);
    }
    return st;
}

/* Each log must be the one that its origin leads to: a damaged origin would
 * make the owner begin that log anew. */
static enum status
origins_check(struct store_txn *t)
{
    struct store_log log, found;
    struct view key = view_of(NULL, 0), row;
    MDB_stat logs, origins;
    enum status st;

    if (mdb_stat(t->mdb, t->s->dbi[DB_LOGS], &logs) != 0 ||
        mdb_stat(t->mdb, t->s->dbi[DB_ORIGINS], &origins) != 0 ||
        logs.ms_entries != origins.ms_entries) {
        return STATUS_CORRUPT;
    }
    while ((st = row_next(t, DB_LOGS, key, 0, &key, &row)) == STATUS_OK) {
        if (key.count != 4 || store_log_get(t, get_be32(key.bytes), &log) != STATUS_OK ||
            store_log_find(t, log.origin, &found) != STATUS_OK || found.id != log.id) {
            return STATUS_CORRUPT;
        }
    }
    return st == STATUS_NOT_FOUND ? STATUS_OK : st;
}

static int64_t
monotonic_ms(void)
{
    struct timespec t;

    (void)clock_gettime(CLOCK_MONOTONIC, &t);
    return (int64_t)t.tv_sec * 1000 + t.tv_nsec / 1000000;
}

struct first_check {
    const struct store_options *options;
    int64_t until_ms;
};

static bool
tell_checking(void *context, uint64_t done, uint64_t all)
{
    const struct first_check *c = context;

    if (c->options->checking != NULL) {
        c->options->checking(c->options->checking_context, (unsigned)(done * 100 / (all + 1)));
    }
    return monotonic_ms() < c->until_ms;
}

/* Check pages before LMDB opens the file, because damaged ones can crash it.  *is_done: nothing
 * is left for the check beside the work. */
static enum status
pages_check(struct store *s, bool *is_done)
{
    struct first_check c = {&s->options, INT64_MAX};
    const struct store_pages_run run = {.go_on = tell_checking, .context = &c};
    struct store_pages_totals totals;

    *is_done = false;
    if (s->options.beside && s->whole) {
        return STATUS_OK;
    }
    if (s->options.beside && !mark_is(s, MARK_DAMAGED) && !mark_is(s, MARK_CHECKING)) {
        c.until_ms = monotonic_ms() + s->options.check_first_ms;
    }
    const enum status st = store_pages_run(s->path, &run, &totals);
    *is_done = st == STATUS_OK;
    atomic_store(&s->unproven, !*is_done);
    atomic_store(&s->met_damage, false);
    atomic_store(&s->met_io_error, false);
    return st == STATUS_BUSY ? STATUS_OK : st;
}

/* Everything that store_reopen does again. */
static enum status
environment_open(struct store *s)
{
    struct store_txn *t = NULL;
    MDB_stat stat;
    MDB_envinfo info;
    bool there = false, is_checked = true;
    enum status st;
    int dead, rc;

    if ((st = data_file_there(s, &there)) != STATUS_OK) {
        return st;
    }
    const bool may_create = !s->options.read_only && !s->options.must_exist;
    if (!there && !may_create) {
        return STATUS_LOST;
    }
    if (there && !s->options.read_only && (st = pages_check(s, &is_checked)) != STATUS_OK) {
        return st;
    }
    if (!s->options.read_only && (st = lock_file_reserve(s)) != STATUS_OK) {
        return st;
    }
    if (!is_checked) {
        mark_put(s, MARK_CHECKING);
    }
    if ((rc = env_open(s)) != 0) {
        return rc == ENOMEM ? STATUS_NO_MEMORY : status_of_mdb(rc);
    }
    if ((rc = mdb_env_stat(s->env, &stat)) != 0 || (rc = mdb_env_info(s->env, &info)) != 0) {
        return status_of_mdb(rc);
    }
    if (info.me_last_txnid == 0 && !may_create) {
        return STATUS_LOST;
    }
    s->options.must_exist = true; /* for store_reopen */
    s->page_bytes = stat.ms_psize;
    s->length = s->lengthened = 0;
    atomic_store(&s->lacks_readahead, false);
    if (!s->options.read_only && (rc = mdb_reader_check(s->env, &dead)) != 0) {
        return status_of_mdb(rc);
    }
    if ((st = space_fill_file(s)) != STATUS_OK ||
        (st = databases_open(s, info.me_last_txnid == 0)) != STATUS_OK) {
        return st;
    }
    atomic_store(&s->poisoned, false);
    if ((st = store_begin_read(s, &t)) == STATUS_OK) {
        st = s->options.read_only ? STATUS_OK : origins_check(t);
        st = st == STATUS_OK && !s->options.read_only ? tail_load(t) : st;
        store_abort(t);
    }
    if (st != STATUS_OK) {
        atomic_store(&s->poisoned, true);
    } else if (!is_checked) {
        beside_begin(s);
    } else if (!s->options.read_only) {
        atomic_store(&s->beside.status, STATUS_OK);
        mark_put(s, MARK_CHECKED);
    }
    s->whole = st == STATUS_OK;
    return st;
}

static enum status
sync_init(struct store *s)
{
    pthread_condattr_t attr;

    if (pthread_mutex_init(&s->lock, NULL) != 0) {
        return STATUS_NO_MEMORY;
    }
    if (pthread_condattr_init(&attr) != 0 ||
        pthread_condattr_setclock(&attr, CLOCK_MONOTONIC) != 0 ||
        pthread_cond_init(&s->changed, &attr) != 0) {
        pthread_mutex_destroy(&s->lock);
        return STATUS_NO_MEMORY;
    }
    (void)pthread_condattr_destroy(&attr);
    s->sync_ready = true;
    return STATUS_OK;
}

/* LMDB takes any size, but wants whole pages. */
static uint64_t
map_bytes_of(uint64_t wanted, uint64_t usual)
{
    uint64_t bytes = wanted == 0 ? usual : wanted - wanted % MAP_BYTES_UNIT;

    return bytes < MAP_BYTES_LEAST ? MAP_BYTES_LEAST
           : bytes > MAP_BYTES_CAP ? MAP_BYTES_CAP
                                   : bytes;
}

enum status
store_open(const char *path, const struct store_options *options, struct store **out)
{
    struct store *s;
    enum status st;

    *out = NULL;
    s = xcalloc(1, sizeof *s);
    s->owner_fd = -1;
    s->pid = store_process();
    s->options = *options;
    s->options.map_bytes = map_bytes_of(options->map_bytes, MAP_BYTES_START);
    s->options.map_bytes_max = map_bytes_of(options->map_bytes_max, MAP_BYTES_CAP);
    if (s->options.map_bytes > s->options.map_bytes_max) {
        s->options.map_bytes = s->options.map_bytes_max;
    }
    s->path = xstrdup(path);
    s->grids = grids_new();
    s->known = known_new();
    if ((s->compactor = compact_new()) == NULL) {
        st = STATUS_NO_MEMORY;
    } else if ((st = tail_init(&s->tail)) == STATUS_OK && (st = sync_init(s)) == STATUS_OK &&
               (st = store_check_place(path)) == STATUS_OK &&
               (st = registry_add(s)) == STATUS_OK &&
               (options->read_only || (st = take_ownership(s)) == STATUS_OK)) {
        atomic_store(&s->unproven, !options->read_only && mark_is(s, MARK_PAUSED));
        s->whole =
            store_is_unproven(s) ||
            (!options->read_only && (mark_is(s, MARK_CLOSED) || mark_is(s, MARK_CHECKED)));
        st = environment_open(s);
    }
    if (st != STATUS_OK) {
        int saved = errno;
        store_close(s);
        errno = saved;
        return st;
    }
    *out = s;
    return STATUS_OK;
}

void
store_close(struct store *s)
{
    if (s == NULL) {
        return;
    }
    if (s->pid == store_process()) {
        beside_end(s);
    }
    assert(s->readers == 0 && !s->writer);
    if (s->env != NULL && s->pid == store_process()) {
        mdb_env_close(s->env);
        if (!s->options.read_only && s->whole && !store_poisoned(s) &&
            atomic_load(&s->beside.status) != STATUS_CORRUPT) {
            mark_put(s, store_is_unproven(s) ? MARK_PAUSED : MARK_CLOSED);
        }
    }
    if (s->registered) {
        registry_remove(s);
    }
    if (s->owner_fd >= 0) {
        (void)close(s->owner_fd);
    }
    if (s->sync_ready) {
        pthread_cond_destroy(&s->changed);
        pthread_mutex_destroy(&s->lock);
    }
    tail_free(&s->tail);
    free(s->grids);
    free(s->known);
    compact_free(s->compactor);
    free(s->path);
    free(s);
}

enum status
store_reopen(struct store *s)
{
    assert(s->pid == store_process());
    beside_end(s);
    assert(s->readers == 0 && !s->writer);
    atomic_store(&s->poisoned, true);
    if (s->env != NULL) {
        mdb_env_close(s->env);
        s->env = NULL;
    }
    tail_free(&s->tail);
    return tail_init(&s->tail) == STATUS_OK ? environment_open(s) : STATUS_NO_MEMORY;
}

static enum status
sync_file(const char *path)
{
    int fd = open(path, O_RDONLY | O_CLOEXEC);
    enum status st;

    if (fd < 0) {
        return STATUS_IO;
    }
    st = fsync(fd) == 0 ? STATUS_OK : STATUS_IO;
    (void)close(fd);
    return st;
}

enum status
store_copy(struct store *s, const char *path)
{
    struct store_txn *t;
    char *file;
    enum status st;

    /* While the snapshot is open the map does not move. */
    if ((st = store_begin_read(s, &t)) != STATUS_OK) {
        return st;
    }
    st = status_of_mdb(mdb_env_copy2(s->env, path, MDB_CP_COMPACT));
    store_abort(t);
    if (st != STATUS_OK) {
        return st;
    }
    file = path_join(path, "data.mdb");
    st = sync_file(file);
    free(file);
    return st == STATUS_OK ? store_sync_folder(path) : st;
}

enum status
store_copy_stream(struct store *s, int fd)
{
    struct store_txn *t;

    TRY(store_begin_read(s, &t));
    const enum status st = status_of_mdb(mdb_env_copyfd2(s->env, fd, MDB_CP_COMPACT));
    store_abort(t);
    return st;
}
