/* backup/restore_io.c: verifies a backup, and restores a data directory from it.  Even --partly
 * needs an intact manifest, seed, config.yaml and full copy of the store.  If a passphrase is
 * given, an unencrypted backup is refused. */
#include "proto/base.h"
#include <sodium.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#include "node/core/home/config.h"
#include "node/core/home/owner_io.h"
#include "node/core/home/progress_io.h"
#include "node/operations/backup/blocks_io.h"
#include "node/operations/backup/copy_io.h"
#include "node/operations/backup/list_io.h"

/* The first store format that has archive blocks and attachments. */
enum { FIRST_FORM_WITH_FILES = 5 };

static bool
is_changes(const struct backup_file *file, unsigned *number)
{
    return strcmp(backup_home_name(file->name, number), BACKUP_CHANGES) == 0;
}

/* Remove from the manifest every increment at index `from` or later. */
static void
leave_out(struct backup *backup, size_t from)
{
    size_t kept = from;
    unsigned number;
    for (size_t i = from; i < backup->file_count; i++) {
        if (!is_changes(&backup->files[i], &number)) {
            backup->files[kept++] = backup->files[i];
        }
    }
    backup->left_out = backup->file_count - kept;
    backup->file_count = kept;
}

static enum status
suggest_partly(enum status st, char *error, const char *hint)
{
    const size_t length = strlen(error);
    (void)snprintf(error + length, BACKUP_ERROR_CHARS - length, "%s", hint);
    return st;
}

static void
name_loss(struct backup *backup, const char *name)
{
    fprintf(stderr, _("%s is missing or damaged, and is not restored\n"), name);
    backup->lost_files++;
}

/* Check every file against the manifest, so that a damaged backup is refused before anything is
 * written.  With `partly`, damaged files that a node can do without are dropped from the
 * manifest instead. */
static enum status
compare_all(const char *from, bool partly, struct backup *backup, char *error)
{
    unsigned number;
    for (size_t i = 0; i < backup->file_count;) {
        struct backup_file *file = &backup->files[i];
        const enum status st = backup_compare_file(from, file, error);
        if (st == STATUS_OK) {
            i++;
            continue;
        }
        if (backup_needs(backup_home_name(file->name, &number))) {
            return st;
        }
        const bool is_increment = is_changes(file, &number);
        if (!partly) {
            return suggest_partly(
                st, error,
                is_increment ? _("; with --partly the store comes back as it was before it")
                             : _("; --partly restores the rest"));
        }
        name_loss(backup, file->name);
        if (is_increment) {
            leave_out(backup, i);
        } else {
            memmove(file, file + 1, (--backup->file_count - i) * sizeof *file);
        }
    }
    return STATUS_OK;
}

enum status
backup_verify(const char *from, struct view passphrase, backup_say_fn say, void *context,
              struct backup *backup, char error[BACKUP_ERROR_CHARS])
{
    uint8_t master[KEY_BYTES];
    enum status st = backup_read_list(from, backup, error), all = STATUS_OK;
    if (st == STATUS_OK && passphrase.count > 0) {
        st = backup_open_list(from, passphrase, backup, master, error);
        sodium_memzero(master, sizeof master);
    }
    for (size_t i = 0; st == STATUS_OK && i < backup->file_count; i++) {
        if (backup_compare_file(from, &backup->files[i], error) != STATUS_OK) {
            say(context, error);
            all = STATUS_CORRUPT;
        }
    }
    THEN(st, backup_blocks_verify(from, say, context, error));
    if (st == STATUS_OK && backup->unread[0] != '\0') {
        return backup_refuse(
            STATUS_CORRUPT, error,
            _("%s is INCOMPLETE: it has no current copy of files that could not "
              "be read: %s"),
            from, backup->unread);
    }
    return st == STATUS_OK ? all : st;
}

/* Copy one file of the backup into the folder `home`, as `name`. */
static enum status
put_file(const char *from, const char *home, const struct backup_file *file, const char *name,
         const uint8_t *master, char *error)
{
    char path[HOME_IO_PATH_CHARS], to[HOME_IO_PATH_CHARS];
    TRY(backup_path(from, file->name, path, error));
    TRY(backup_path(home, name, to, error));
    return backup_fetch_file(path, to, master, file, error);
}

/* Restore config.yaml atomically.  Call this last: a data directory cannot be opened without
 * that file, so a half-restored one is never used. */
static enum status
put_config(const char *from, const char *home, const struct backup_file *file,
           const uint8_t *master, char *error)
{
    char path[HOME_IO_PATH_CHARS], to[HOME_IO_PATH_CHARS];
    TRY(backup_path(home, "config.yaml.new", path, error));
    TRY(backup_path(home, "config.yaml", to, error));
    TRY(put_file(from, home, file, "config.yaml.new", master, error));
    return file_rename(path, to, error);
}

/* Restore the blocks into the configured archive folder, or into HOME/archive if that folder is
 * missing or not writable.  The setting is read from a temporary copy of config.yaml, because
 * the real file must be restored last. */
static enum status
put_archive(const char *from, const char *home, const struct backup_file *config_file,
            const uint8_t *master, char *error)
{
    char store[HOME_IO_PATH_CHARS], path[HOME_IO_PATH_CHARS], why[CONFIG_ERROR_CHARS];
    struct config *config = NULL;
    if (config_file == NULL || !home_io_has(home, BACKUP_BLOCKS_KEY)) {
        return STATUS_OK;
    }

    TRY(backup_path(home, "store", store, error));
    TRY(backup_path(store, "config.yaml", path, error));
    TRY(put_file(from, store, config_file, "config.yaml", master, error));
    const bool mounted = config_read(store, &config, why, sizeof why) == STATUS_OK &&
                         access(config->archive, W_OK) == 0;
    const enum status st = store_archive_link(store, mounted ? config->archive : "");
    config_free(config);
    if (st != STATUS_OK || unlink(path) != 0) {
        return backup_trouble(error, "write", store);
    }

    progress_step(_("copying the archive"), 0);
    return backup_blocks_restore(from, home, error);
}

/* Restore the attachments that the store refers to, and name every file that stays missing. */
static enum status
put_referenced(const char *from, const char *home, struct backup *backup, char *error)
{
    json_auto_t *missing = json_object();
    char path[PATH_MAX];
    stored_file file = {0};
    struct store *store;
    enum status st = STATUS_OK, next = STATUS_OK;
    TRY(backup_open_store(home, &store, error));
    while (st == STATUS_OK && (next = stored_next(store, &file)) == STATUS_OK) {
        enum status state = stored_check(store, home, &file, path);
        if (state == STATUS_IO) {
            st = backup_repair(store, home, from, &file, &state, error);
        }
        if (st == STATUS_OK && state == STATUS_IO) {
            name_loss(backup, file.name);
            backup->lost_blocks += stored_is_block(&file);
            (void)missing_add(missing, &file, time(NULL));
        } else {
            THEN(st, state);
        }
    }

    store_close(store);
    missing_report(home, missing);
    TRY(st);
    return next == STATUS_NOT_FOUND ? STATUS_OK : next;
}

/* Return whether the logs `found` in the restored store match the manifest `list`.  A mismatch
 * is accepted if increments were left out. */
static bool
same_logs(const struct backup *list, const struct backup *found)
{
    bool same = list->log_count == found->log_count;
    for (size_t i = 0; same && i < list->log_count; i++) {
        same = strcmp(list->logs[i].origin, found->logs[i].origin) == 0 &&
               list->logs[i].size == found->logs[i].size &&
               hash_equal(&list->logs[i].root, &found->logs[i].root);
    }
    /* Omitted increments leave the logs in an older state. */
    return same || list->left_out > 0;
}

/* Return the name under which a backup file is restored.  An increment gets its backup number
 * as a suffix, in `out`. */
static const char *
place_of(const struct backup_file *file, char out[BACKUP_NAME_CHARS + 16])
{
    unsigned number;
    const char *name = backup_home_name(file->name, &number);
    if (strcmp(name, BACKUP_CHANGES) != 0) {
        return name;
    }
    (void)snprintf(out, BACKUP_NAME_CHARS + 16, "%s.%u", name, number);
    return out;
}

static enum status
fill_home(const char *from, const char *home, bool partly, struct backup *backup,
          const uint8_t *master, char *error)
{
    char store[HOME_IO_PATH_CHARS], place[BACKUP_NAME_CHARS + 16];
    struct backup *found = xcalloc(1, sizeof *found);
    const struct backup_file *config = backup_find(backup, "config.yaml");
    enum status st = backup_path(home, "store", store, error);
    for (size_t i = 0; st == STATUS_OK && i < backup->file_count; i++) {
        const struct backup_file *file = &backup->files[i];
        if (file != config) {
            st = put_file(from, home, file, place_of(file, place), master, error);
        }
    }

    THEN(st, put_archive(from, home, config, master, error));
    THEN(st, backup_check(store, store, backup, found, error));
    if (st == STATUS_OK && found->store_form >= FIRST_FORM_WITH_FILES) {
        st = put_referenced(from, home, backup, error);
    }
    if (st == STATUS_OK && backup->lost_blocks > 0 && !partly) {
        st = backup_refuse(
            STATUS_CORRUPT, error,
            _("%s lacks files of the archive. Put the folder archive of its target beside it, "
              "or use --partly, and the node fetches them from other members"),
            from);
    }
    if (st == STATUS_OK && !same_logs(backup, found)) {
        st = backup_refuse(STATUS_CORRUPT, error,
                           _("%s: its logs are not those that the list of the backup names"),
                           store);
    }

    backup->store_form = found->store_form;

    /* Only backups of store format 1 were encrypted without a MAC on the manifest.  With any
     * other format, the MAC was stripped. */
    if (st == STATUS_OK && backup->open_list && backup->store_form != 1) {
        st = backup_refuse(STATUS_BAD_KEY, error, _("%s: the list of this backup was changed"),
                           from);
    }

    THEN(st, backup_sync_folder(store, error));
    if (st == STATUS_OK && config != NULL) {
        st = put_config(from, home, config, master, error);
    }

    free(found);
    TRY(st);
    return backup_sync_folder(home, error);
}

enum status
backup_restore(const char *from, const char *home, struct view passphrase, bool partly,
               struct backup *backup, char error[BACKUP_ERROR_CHARS])
{
    uint8_t master[KEY_BYTES];
    char why[HOME_IO_ERROR_CHARS];
    if (home_io_is_home(home)) {
        return backup_refuse(STATUS_EXISTS, error,
                             _("%s is a data directory already, and is left alone: restore "
                               "into another folder, or "
                               "move it away first"),
                             home);
    }

    /* If the folder exists already, a failed restore must leave it in place. */
    bool there = access(home, F_OK) == 0;
    enum status st = backup_read_list(from, backup, error);
    THEN(st, backup_open_list(from, passphrase, backup, master, error));
    const uint8_t *key = backup->sealed ? master : NULL;
    THEN(st, compare_all(from, partly, backup, error));
    if (st == STATUS_OK && (st = home_io_create(home, why)) != STATUS_OK) {
        (void)backup_refuse(st, error, "%s", why);
    } else if (st == STATUS_OK &&
               (st = fill_home(from, home, partly, backup, key, error)) != STATUS_OK) {
        backup_remove(home);
        if (there) {
            (void)mkdir(home, 0700);
        }
    }

    if (st == STATUS_OK) {
        /* If root ran the restore, give the new files to the owner of the folder. */
        (void)owner_io_keep(home);
    }

    sodium_memzero(master, sizeof master);
    return st;
}
