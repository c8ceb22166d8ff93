/* backup/increment_io.c: writes an increment, which holds the store's changes since the newest
 * backup in a folder.  During a backup the store cannot reuse its free pages, and so grows
 * faster. */
#include "proto/base.h"

#include "node/core/home/backup_history_io.h"
#include "node/operations/backup/making_io.h"
#include "node/oversight/audit/audit.h"
#include "store/archive.h"
#include "store/changes.h"
#include "store/kv.h"
#include "store/log.h"
#include "store/store.h"

static void
on_log(void *context, const struct store_log *log)
{
    struct backup *backup = context;
    if ((log->flags & STORE_LOG_OWN) != 0 && log->origin.count <= ORIGIN_CHARS_MAX &&
        backup->log_count < BACKUP_LOGS_MAX) {
        struct backup_log *backup_log = &backup->logs[backup->log_count++];
        memcpy(backup_log->origin, log->origin.bytes, log->origin.count);
        backup_log->size = log->size;
        backup_log->root = log->root;
    }
}

static int
by_origin(const void *a, const void *b)
{
    return strcmp(((const struct backup_log *)a)->origin,
                  ((const struct backup_log *)b)->origin);
}

/* Copy the newest backup's marks, which summarize what its store held (store/changes.h), to the
 * file "before" in `staging`, and open that file. */
static enum status
fetch_marks(const struct making *making, const char *staging, FILE **before)
{
    char from[HOME_IO_PATH_CHARS], to[HOME_IO_PATH_CHARS];
    struct backup_file marks = {.bytes = 0};
    backup_list_name(backup_newest(making->old), BACKUP_MARKS, marks.name);
    enum status st = backup_path(making->to, marks.name, from, making->error);
    THEN(st, backup_path(staging, "before", to, making->error));
    THEN(st, backup_copy_file(from, to, making->backup->sealed ? making->master : NULL, true,
                              &marks, making->error));
    *before = st == STATUS_OK ? fopen(to, "rbe") : NULL;
    return st != STATUS_OK || *before != NULL ? st : STATUS_IO;
}

static enum status
write_changes(const struct making *making, const char *staging)
{
    struct store *store = NULL;
    struct store_changes store_changes = {.sealed_of = audit_sealed_of};
    enum status st = fetch_marks(making, staging, &store_changes.before);
    if (st != STATUS_OK) {
        /* Without the previous marks, ask for a full copy, unless the disk is full. */
        return st == STATUS_NO_SPACE ? st : STATUS_UNSUPPORTED;
    }

    store_changes.changes = backup_make_file(staging, "changes", making->error);
    store_changes.marks = backup_make_file(staging, "marks", making->error);
    st = store_changes.changes == NULL || store_changes.marks == NULL
             ? STATUS_IO
             : backup_open_store(making->home, &store, making->error);
    if (st == STATUS_OK) {
        st = store_changes_write(store, &store_changes, on_log, making->backup);
        qsort(making->backup->logs, making->backup->log_count, sizeof making->backup->logs[0],
              by_origin);
        if (st == STATUS_IO && store_block_failing(store, &(struct store_block){0})) {
            /* An archive block is unreadable.  Fall back to a full copy of the store, which
             * does not need it. */
            st = STATUS_UNSUPPORTED;
        } else if (st == STATUS_NO_SPACE) {
            /* The full disk is that of the data directory, where the increment is staged. */
            errno = ENOSPC;
            (void)backup_trouble(making->error, "write", staging);
        } else if (st != STATUS_OK) {
            (void)backup_refuse(st, making->error, _("read the store of %s: %s"), making->home,
                                status_text(st));
        }
    }

    store_close(store);
    FILE *const files[] = {store_changes.before, store_changes.changes, store_changes.marks};
    for (size_t i = 0; i < 3; i++) {
        if (files[i] != NULL && fclose(files[i]) != 0 && st == STATUS_OK) {
            st = backup_trouble(making->error, "write", staging);
        }
    }
    return st;
}

enum status
increment_write(const struct making *making, const char *staging)
{
    struct backup *backup = making->backup;
    unsigned number;
    TRY(write_changes(making, staging));
    /* Carry the full store and the earlier increments over into the new manifest. */
    for (size_t i = 0; i < making->old->file_count; i++) {
        const char *name = backup_home_name(making->old->files[i].name, &number);
        if (strcmp(name, BACKUP_STORE) == 0 || strcmp(name, BACKUP_CHANGES) == 0) {
            backup->files[backup->file_count++] = making->old->files[i];
        }
    }
    return STATUS_OK;
}

/* Return whether the old backup's store and increments are intact, and there is room for one
 * more increment.  A restore needs all of them. */
static bool
may_add_to(const struct making *making)
{
    char why[BACKUP_ERROR_CHARS];
    size_t increments = 0;
    unsigned number;
    for (size_t i = 0; i < making->old->file_count; i++) {
        const char *name = backup_home_name(making->old->files[i].name, &number);
        const bool is_increment = strcmp(name, BACKUP_CHANGES) == 0;
        increments += is_increment;
        if ((is_increment || strcmp(name, BACKUP_STORE) == 0) &&
            backup_compare_file(making->to, &making->old->files[i], why) != STATUS_OK) {
            fprintf(stderr, _("%s; a full backup replaces it\n"), why);
            return false;
        }
    }
    return increments < BACKUP_ADDED_MAX;
}

/* Return whether a manual backup may hold a patient who was erased since, and whom an increment
 * would not remove.  Scheduled backups are exempt, because they expire. */
static bool
holds_erased(const struct making *making)
{
    char why[BACKUP_ERROR_CHARS];
    struct store *store;
    struct store_txn *txn = NULL;
    uint64_t erased_s = 0;
    if (making->is_scheduled || backup_open_store(making->home, &store, why) != STATUS_OK) {
        return false;
    }
    enum status st = store_begin_read(store, &txn);
    THEN(st, store_kv_get_u64(txn, SPACE_HOME, text_view(""), text_view(BACKUP_ERASED_NAME),
                              &erased_s));
    store_abort(txn);
    store_close(store);
    return st != STATUS_OK || (int64_t)erased_s >= making->old->made_s;
}

bool
increment_is_possible(const struct making *making)
{
    return making->old != NULL && !holds_erased(making) && may_add_to(making);
}
