/* backup/check_io.c: checking a copied store in a child process. */
#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

#include "node/core/home/file_io.h"
#include "node/core/home/partfile_io.h"
#include "node/core/home/process_io.h"
#include "node/core/home/progress_io.h"
#include "node/core/logs/candidates.h"
#include "node/operations/backup/copy_io.h"
#include "node/oversight/audit/audit.h"
#include "proto/memory.h"
#include "proto/text.h"
#include "proto/words.h"
#include "store/archive.h"
#include "store/changes.h"
#include "store/check.h"
#include "store/kv.h"
#include "store/log.h"

/* What the child sends back through the pipe. */
struct said {
    enum status status;
    uint32_t store_form;
    size_t log_count;
    char finding[256]; /* the first one */
    uint64_t done;     /* of the present step of the check */
    bool tables;       /* all logs are checked */
    struct backup_log logs[BACKUP_LOGS_MAX];
};

static void
on_finding(void *context, const struct store_finding *f)
{
    struct said *s = context;
    if (s->finding[0] == '\0') {
        (void)snprintf(s->finding, sizeof s->finding, "%s %.*s %" PRIu64 ": %s", f->part,
                       (int)f->origin.count, (const char *)f->origin.bytes, f->index, f->what);
    }
}

static enum status
own_logs(struct store *store, struct said *s)
{
    struct store_txn *txn;
    struct store_log log = {0};
    enum status st = store_begin_read(store, &txn);
    if (st != STATUS_OK) {
        return st;
    }
    while ((st = store_log_next(txn, log.origin, &log)) == STATUS_OK &&
           s->log_count < BACKUP_LOGS_MAX) {
        if ((log.flags & STORE_LOG_OWN) != 0 && log.origin.count <= ORIGIN_CHARS_MAX) {
            struct backup_log *l = &s->logs[s->log_count++];
            memcpy(l->origin, log.origin.bytes, log.origin.count);
            l->size = log.size;
            l->root = log.root;
        }
    }
    store_abort(txn);
    return st == STATUS_NOT_FOUND ? STATUS_OK : st;
}

/* Open PATH/name; with a number that is appended. */
static FILE *
open_file(const char *path, const char *name, unsigned number, const char *mode)
{
    char file[4096];
    const int n = number == 0 ? snprintf(file, sizeof file, "%s/%s", path, name)
                              : snprintf(file, sizeof file, "%s/%s.%u", path, name, number);
    FILE *f = n > 0 && (size_t)n < sizeof file ? fopen(file, mode) : NULL;
    if (f != NULL && mode[0] == 'r') {
        (void)unlink(file); /* it is read once */
    }
    return f;
}

/* Add to the store what later backups brought. */
static enum status
add_changes(const char *path, struct store *store, const struct backup *added)
{
    enum status st = STATUS_OK;
    unsigned number;
    for (size_t i = 0; i < added->file_count && st == STATUS_OK; i++) {
        if (strcmp(backup_home_name(added->files[i].name, &number), BACKUP_CHANGES) == 0) {
            FILE *in = open_file(path, "changes", number, "rbe");
            st = in == NULL ? STATUS_IO : store_changes_add(store, in);
            if (in != NULL) {
                (void)fclose(in);
            }
        }
    }
    return st;
}

static enum status
check_and_mark(const char *path, struct store *store, const struct store_check_options *check)
{
    struct store_changes c = {.marks = open_file(path, "marks", 0, "wbe"), .check = check};
    enum status st = c.marks == NULL ? STATUS_IO : store_changes_write(store, &c, NULL, NULL);
    return c.marks == NULL || fclose(c.marks) == 0 || st != STATUS_OK ? st : STATUS_IO;
}

static uint64_t
count_entries(struct store *store)
{
    struct store_txn *txn;
    struct store_log log = {0};
    uint64_t count = 0;
    if (store_begin_read(store, &txn) == STATUS_OK) {
        while (store_log_next(txn, log.origin, &log) == STATUS_OK) {
            count += log.size;
        }
        store_abort(txn);
    }
    return count;
}

/* Each log is a step, then each table. */
static bool
on_step(void *context, unsigned number, const char *part, struct view origin, uint64_t done)
{
    struct said *s = context;
    (void)number, (void)part;
    if (origin.count == 0 && !s->tables) {
        s->tables = true;
        progress_step(_("checking the copy, rows"), 0);
    }
    progress_done(done > s->done ? done - s->done : 0);
    s->done = done;
    return true;
}

/* An increment that deletes rows leaves their bytes in the pages of the full backup. */
static enum status
wipe_deleted(struct store *store, const struct backup *added)
{
    const struct timespec pause = {0, 10 * 1000000L};
    const struct view name = text_view(STORE_WIPE_NAME);
    const bool increments = backup_find(added, BACKUP_CHANGES) != NULL;
    enum status st = STATUS_OK;
    /* Pages that a commit frees can be wiped only after the next one. */
    for (int round = 0; st == STATUS_OK && increments && round < 2; round++) {
        struct store_txn *txn;
        TRY(store_begin_write(store, STORE_EXCHANGE, 4096, &txn));
        st = store_finish(txn, round == 0
                                   ? store_kv_put_u64(txn, SPACE_HOME, text_view(""), name, 2)
                                   : store_kv_drop(txn, SPACE_HOME, text_view(""), name));
        if (st == STATUS_OK) {
            store_wipe(store);
        }
        while (st == STATUS_OK && !store_wiped(store)) {
            (void)nanosleep(&pause, NULL);
        }
    }
    return st;
}

static void
look(const char *path, const char *original, const struct backup *added, struct said *s)
{
    struct store_options options = {
        .must_exist = true, .spares_cache = true, .handle_of = candidates_handle_of};
    struct store_check_options check = {.skip_archive = original != NULL,
                                        .is_unwritten = true,
                                        .sealed_of = audit_sealed_of,
                                        .finding = on_finding,
                                        .finding_context = s,
                                        .step = on_step,
                                        .context = s};
    struct store_check_totals totals;
    struct store *store;
    s->status = store_open(path, &options, &store);
    if (s->status != STATUS_OK) {
        return;
    }
    store_archive_borrow(store, original);
    s->store_form = store_form(store).number;
    s->status = added == NULL ? STATUS_OK : add_changes(path, store, added);
    progress_step(_("checking the copy"), count_entries(store));
    if (added == NULL) {
        THEN(s->status, check_and_mark(path, store, &check));
    } else {
        THEN(s->status, store_check(store, &check, &totals));
        THEN(s->status, wipe_deleted(store, added));
    }
    THEN(s->status, own_logs(store, s));
    store_close(store);
}

/* The child process: it writes no core file, and messages of LMDB do not reach the
 * terminal. */
[[noreturn]] static void
child(const char *path, const char *original, const struct backup *added, int fd)
{
    struct rlimit none = {0, 0};
    struct said *s = xcalloc(1, sizeof *s);
    int null = file_open_nothing();
    (void)setrlimit(RLIMIT_CORE, &none);
    (void)umask(0077);
    if (null < 0 || dup2(null, STDERR_FILENO) < 0) {
        _exit(2);
    }
    look(path, original, added, s);
    _exit(file_put(fd, (struct view){(const uint8_t *)s, sizeof *s}) ? 0 : 2);
}

enum status
backup_check(const char *path, const char *original, const struct backup *added,
             struct backup *b, char error[BACKUP_ERROR_CHARS])
{
    int fd = -1;
    struct said *s = xcalloc(1, sizeof *s);
    enum status st = STATUS_OK;
    const pid_t pid = process_fork(&fd);
    if (pid < 0) {
        free(s);
        return backup_refuse(STATUS_IO, error, _("check %s: %s"), path, _(strerror(errno)));
    }
    if (pid == 0) {
        child(path, original, added, fd);
    }
    const ssize_t got = partfile_read(&(struct partfile){.fd = fd, .part = 1, .parts_max = 1},
                                      (uint8_t *)s, sizeof *s);
    const bool told = got == sizeof *s;
    (void)close(fd);
    const int code = process_wait(pid);
    if (got < 0 || (!told && WIFEXITED(code))) { /* it gave up before the check */
        st = backup_refuse(
            STATUS_IO, error,
            _("check %s: the process that looks at it could not do so; try again"), path);
    } else if (!told || !WIFEXITED(code)) {
        st = backup_refuse(
            STATUS_IO, error,
            _("check %s: the checking process died (signal %d), so nothing is known "
              "about the data; try again, if possible on another machine"),
            path, WTERMSIG(code));
    } else if (s->status != STATUS_OK) {
        s->finding[sizeof s->finding - 1] = '\0';
        st =
            backup_refuse(s->status, error, _("check %s: %s%s%s"), path, status_text(s->status),
                          s->finding[0] == '\0' ? "" : ": ", s->finding);
    } else {
        b->store_form = s->store_form;
        b->log_count = s->log_count;
        memcpy(b->logs, s->logs, sizeof b->logs);
    }
    backup_unlink(path, "lock.mdb");
    backup_unlink(path, "owner");
    free(s);
    return st;
}
