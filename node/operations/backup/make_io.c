/* backup/make_io.c: makes a backup, either in a new folder or as an addition to an existing
 * backup. */
#define _DEFAULT_SOURCE /* for realpath() */
#include "proto/base.h"
#include <dirent.h>
#include <fcntl.h>
#include <sodium.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

#include "crypto/keys.h"
#include "node/core/home/process_io.h"
#include "node/core/home/progress_io.h"
#include "node/operations/backup/blocks_io.h"
#include "node/operations/backup/external_files_io.h"
#include "node/operations/backup/list_io.h"
#include "node/operations/backup/making_io.h"
#include "node/operations/backup/schedule.h"
#include "proto/formats.h"
#include "store/store.h"

#define BEGUN_WORDS "This backup was not finished. The next one begins it anew.\n"
enum { WHOLE_VERSION = 3, PARTED_VERSION = 4, EXIT_OF_STATUS_OK = 64 };

/* ---- the files of the data directory ---- */

/* Identify the file that holds the passphrase of the seed: it must not be stored together
 * with the seed that it unlocks.  *out is all zero when there is no such file. */
static enum status
find_passphrase(const struct making *making, struct stat *out)
{
    const char *path = making->config->passphrase_file;
    if (path[0] != '\0' && stat(path, out) == 0) {
        return STATUS_OK;
    }
    memset(out, 0, sizeof *out);
    return path[0] == '\0' || errno == ENOENT ? STATUS_OK
                                              : backup_trouble(making->error, "read", path);
}

static int
by_name(const void *a, const void *b)
{
    return strcmp(((const struct backup_file *)a)->name, ((const struct backup_file *)b)->name);
}

/* Add a file to the manifest, under the name that it has in backup number making->number. */
static enum status
list_name(const struct making *making, const char *name)
{
    struct backup *backup = making->backup;
    if (backup->file_count == BACKUP_FILES_MAX) {
        return backup_refuse(STATUS_TOO_BIG, making->error, _("%s holds more than %d files"),
                             making->home, BACKUP_HOME_FILES_MAX);
    }
    struct backup_file *file = &backup->files[backup->file_count++];
    *file = (struct backup_file){.bytes = 0};
    backup_list_name(making->number, name, file->name);
    return STATUS_OK;
}

/* Go on without the file at `path`, which this process may not read.  If an earlier backup into
 * this folder has it as `name`, keep that copy, because it may be the only one. */
static void
note_unread(const struct making *making, const char *name, const char *path)
{
    struct backup *backup = making->backup;
    const size_t used = strlen(backup->unread);
    fprintf(stderr, _("%s may not be read, and is not backed up\n"), path);
    backup->lost_files++;
    if (used == 0 || used + 1 + strlen(path) < BACKUP_UNREAD_CHARS) {
        snprintf(backup->unread + used, BACKUP_UNREAD_CHARS - used, "%s%s", used > 0 ? " " : "",
                 path);
    }

    /* After a restore, the data directory may have supplied its own copy of an external file.
     */
    const struct backup_file *earlier =
        making->old == NULL ? NULL : backup_find(making->old, name);
    if (earlier != NULL && backup_find(backup, name) == NULL &&
        backup->file_count < BACKUP_FILES_MAX) {
        backup->files[backup->file_count++] = *earlier;
    }
}

static bool
is_forbidden(const char *path)
{
    return access(path, R_OK) != 0 && errno == EACCES;
}

/* Find the file outside the data directory that is backed up as `name`.  Return false unless it
 * is a readable regular file. */
static bool
find_outside(const struct making *making, const char *name, struct backup_outside *out)
{
    struct stat sb;
    for (size_t i = 0; i < BACKUP_OUTSIDE_FILES; i++) {
        if (backup_outside_at(making->home, making->config, making->backup->sealed, i, out) &&
            strcmp(out->name, name) == 0) {
            return access(out->path, R_OK) == 0 && stat(out->path, &sb) == 0 &&
                   S_ISREG(sb.st_mode);
        }
    }
    return false;
}

static enum status
list_outside(const struct making *making, const struct stat *passphrase)
{
    struct backup_outside outside;
    struct stat sb;
    for (size_t i = 0; i < BACKUP_OUTSIDE_FILES; i++) {
        const bool is_named = backup_outside_at(making->home, making->config,
                                                making->backup->sealed, i, &outside);
        if (is_named && is_forbidden(outside.path)) {
            note_unread(making, outside.name, outside.path);
        } else if (is_named && find_outside(making, outside.name, &outside) &&
                   stat(outside.path, &sb) == 0 &&
                   (sb.st_dev != passphrase->st_dev || sb.st_ino != passphrase->st_ino)) {
            TRY(list_name(making, outside.name));
        }
    }
    return STATUS_OK;
}

/* Add the data directory's file `name` to the manifest, unless it must be skipped.
 * `passphrase` identifies the seed's passphrase file, which is always skipped. */
static enum status
list_file(const struct making *making, const char *name, const struct stat *passphrase)
{
    char path[HOME_IO_PATH_CHARS];
    struct stat sb;
    TRY(backup_path(making->home, name, path, making->error));
    if (lstat(path, &sb) != 0) { /* Skip a file that was deleted in the meantime. */
        return errno == ENOENT ? STATUS_OK : backup_trouble(making->error, "read", path);
    }
    if (!S_ISREG(sb.st_mode) ||
        (sb.st_dev == passphrase->st_dev && sb.st_ino == passphrase->st_ino)) {
        return STATUS_OK;
    }
    if (!making->backup->sealed && strcmp(name, making->config->backup.passphrase_file) == 0) {
        /* An unencrypted backup must not reveal the passphrase of the encrypted ones. */
        return STATUS_OK;
    }
    if (is_forbidden(path) && !backup_needs(name)) {
        note_unread(making, name, path);
        return STATUS_OK;
    }
    return list_name(making, name);
}

/* Add the data directory's files, except the store, and the external files to the manifest,
 * sorted by name. */
static enum status
list_files(const struct making *making)
{
    const size_t first = making->backup->file_count;
    const struct dirent *entry;
    struct stat passphrase;
    enum status st = find_passphrase(making, &passphrase);
    TRY(st);
    DIR *dir = opendir(making->home);
    if (dir == NULL) {
        return backup_trouble(making->error, "read", making->home);
    }

    while (st == STATUS_OK && (errno = 0, entry = readdir(dir)) != NULL) {
        struct backup_outside newer;
        if (backup_takes(entry->d_name) && !find_outside(making, entry->d_name, &newer)) {
            st = list_file(making, entry->d_name, &passphrase);
        }
    }

    if (st == STATUS_OK && errno != 0) {
        st = backup_trouble(making->error, "read", making->home);
    }

    (void)closedir(dir);
    THEN(st, list_outside(making, &passphrase));
    qsort(making->backup->files + first, making->backup->file_count - first,
          sizeof making->backup->files[0], by_name);
    return st;
}

/* ---- copying the store and the files ---- */

/* Copy one file into the backup. */
static enum status
copy_in(const struct making *making, const char *folder, const char *name, const char *as,
        struct backup_file *file)
{
    char from[FILE_PATH_CHARS_MAX], to[HOME_IO_PATH_CHARS];
    struct backup_outside outside;
    enum status st = backup_path(folder, name, from, making->error);
    if (find_outside(making, name, &outside) && realpath(outside.path, from) == NULL) {
        st = backup_trouble(making->error, "read", outside.path);
    }
    TRY(st);
    TRY(backup_path(making->folder, as, to, making->error));
    return backup_copy_file(from, to, making->backup->sealed ? making->master : NULL, false,
                            file, making->error);
}

/* Move the store's marks (store/changes.h) from `staging` into the backup.  The next increment
 * is computed from them. */
static enum status
keep_marks(const struct making *making, const char *staging)
{
    struct backup_file marks = {.bytes = 0};
    char path[HOME_IO_PATH_CHARS];
    backup_list_name(making->number, BACKUP_MARKS, marks.name);
    enum status st = copy_in(making, staging, "marks", BACKUP_MARKS, &marks);
    backup_list_name(1, BACKUP_MARKS, marks.name);
    THEN(st, backup_compare_file(making->folder, &marks, making->error));
    THEN(st, backup_path(staging, "marks", path, making->error));
    return st != STATUS_OK || unlink(path) == 0 ? st
                                                : backup_trouble(making->error, "remove", path);
}

static bool
is_scheduled(const struct making *making)
{
    const char *target = making->config->backup.target, *slash = strrchr(making->to, '/');
    return target[0] != '\0' && text_begins(text_view(making->to), target) && slash != NULL &&
           schedule_name_owner(slash + 1) > 0;
}

static enum status
copy_blocks(const struct making *making)
{
    struct store *store;
    TRY(backup_open_store(making->home, &store, making->error));
    const enum status st = backup_blocks_copy(
        store, making->home, making->to, making->is_scheduled, making->backup, making->error);
    store_close(store);
    return st;
}

/* Copy everything except the store into the backup: the archive, the data directory's files,
 * and the file "marks" in `staging`. */
static enum status
copy_rest(const struct making *making, const char *staging)
{
    struct backup *backup = making->backup;
    char store[HOME_IO_PATH_CHARS];
    unsigned number;
    const size_t first = backup->file_count;

    /* This may create the archive's key file, so it must precede list_files. */
    TRY(copy_blocks(making));
    TRY(list_files(making));
    for (size_t i = first; i < backup->file_count; i++) {
        const char *name = backup_home_name(backup->files[i].name, &number);
        if (number == making->number) { /* Otherwise note_unread has kept an earlier copy. */
            TRY(copy_in(making, making->home, name, name, &backup->files[i]));
        }
    }

    TRY(keep_marks(making, staging));
    TRY(backup_path(making->folder, "store", store, making->error));
    return backup_sync_folder(store, making->error);
}

/* A child process writes a consistent copy of the store to a pipe; a daemon may run meanwhile.
 */
[[noreturn]] static void
stream_store(const struct making *making, int fd)
{
    struct store *store;
    enum status st = backup_open_store(making->home, &store, making->error);
    THEN(st, store_copy_stream(store, fd));
    store_close(store);
    _exit(EXIT_OF_STATUS_OK + (int)st);
}

/* Copy the whole store into the backup, as the first file of the manifest. */
static enum status
copy_store(const struct making *making)
{
    char to[HOME_IO_PATH_CHARS];
    struct store *store;
    struct store_room room = {.used_bytes = 0};
    int fd;
    making->backup->file_count = making->backup->log_count = 0;
    TRY(list_name(making, BACKUP_STORE));
    TRY(backup_path(making->folder, BACKUP_STORE, to, making->error));
    TRY(backup_open_store(making->home, &store, making->error));

    /* The size is needed only for the progress display, so a failure is ignored. */
    (void)!store_room(store, &room);
    store_close(store);
    progress_step(_("copying the store"), room.used_bytes);
    const pid_t pid = process_fork(&fd);
    if (pid < 0) {
        return backup_trouble(making->error, "copy", making->home);
    }

    if (pid == 0) {
        stream_store(making, fd);
    }

    enum status st =
        backup_copy_pipe(fd, making->home, to, making->backup->sealed ? making->master : NULL,
                         making->backup->files, making->error);
    const int ended = process_wait(pid), told = WEXITSTATUS(ended) - EXIT_OF_STATUS_OK;
    TRY(st);
    st = WIFEXITED(ended) && told >= 0 && told < STATUS_COUNT ? (enum status)told : STATUS_IO;
    if (st != STATUS_OK) {
        return backup_refuse(st, making->error, _("copy the store to %s: %s"), making->folder,
                             status_text(st));
    }
    return STATUS_OK;
}

static bool
store_is_parted(const char *folder)
{
    return home_io_has(folder, BACKUP_STORE ".2");
}

/* Return whether LMDB can open the store's copy directly in the backup.  It cannot if the copy
 * is encrypted, split into parts, or on a file system such as a network share. */
static bool
checks_in_place(const struct making *making)
{
    return !making->backup->sealed && !store_is_parted(making->folder) &&
           store_check_place(making->folder) == STATUS_OK;
}

/* Check the copy of the store in `staging`, and complete the backup. */
static enum status
check_copy(const struct making *making, const char *staging)
{
    char original[HOME_IO_PATH_CHARS];
    TRY(backup_path(making->home, "store", original, making->error));
    TRY(backup_check(staging, original, NULL, making->backup, making->error));
    return copy_rest(making, staging);
}

/* Read the store's copy back into `staging` as a restore would, so that the check covers the
 * bytes on the backup disk.  Then complete the backup. */
static enum status
fetch_and_check_copy(const struct making *making, const char *staging)
{
    char path[HOME_IO_PATH_CHARS], to[HOME_IO_PATH_CHARS];
    TRY(backup_path(making->folder, BACKUP_STORE, path, making->error));
    TRY(backup_path(staging, "data.mdb", to, making->error));
    TRY(backup_fetch_file(path, to, making->backup->sealed ? making->master : NULL,
                          making->backup->files, making->error));
    return check_copy(making, staging);
}

/* Run `make` with a temporary staging folder in the data directory.  The folder is not on the
 * backup disk, which must never hold the plaintext of an encrypted backup. */
static enum status
make_aside(const struct making *making,
           enum status (*make)(const struct making *, const char *))
{
    char staging[HOME_IO_PATH_CHARS];
    TRY(backup_path(making->home, "backup.new", staging, making->error));
    backup_remove(staging); /* A crash may have left this folder behind. */
    const enum status st = mkdir(staging, 0700) != 0
                               ? backup_trouble(making->error, "make", staging)
                               : make(making, staging);
    backup_remove(staging);
    return st;
}

static enum status
add_changes(const struct making *making, const char *staging)
{
    struct backup *backup = making->backup;
    TRY(increment_write(making, staging));
    TRY(list_name(making, BACKUP_CHANGES));
    TRY(copy_in(making, staging, "changes", BACKUP_CHANGES,
                &backup->files[backup->file_count - 1]));
    return copy_rest(making, staging);
}

static enum status
make_files(const struct making *making)
{
    char staging[HOME_IO_PATH_CHARS];
    enum status st = STATUS_UNSUPPORTED;
    if (increment_is_possible(making)) {
        st = make_aside(making, add_changes);
    }
    if (st != STATUS_UNSUPPORTED) {
        return st;
    }
    TRY(copy_store(making));
    if (!checks_in_place(making)) {
        return make_aside(making, fetch_and_check_copy);
    }
    TRY(backup_path(making->folder, "store", staging, making->error));
    return check_copy(making, staging);
}

/* ---- adding to an existing backup ---- */

/* Choose the next backup number N, and create the folder N.new inside the existing backup. */
static enum status
begin_added(struct making *making)
{
    char name[32], store[HOME_IO_PATH_CHARS];
    making->number = backup_newest(making->old);

    /* Skip numbers whose folder exists: such a backup was interrupted just before it wrote the
     * manifest. */
    do {
        (void)snprintf(name, sizeof name, "%u", ++making->number);
    } while (home_io_has(making->to, name));
    (void)snprintf(name, sizeof name, "%u.new", making->number);
    TRY(backup_path(making->to, name, making->folder, making->error));
    TRY(backup_path(making->folder, "store", store, making->error));
    backup_remove(making->folder); /* An interrupted backup may have left this folder behind. */
    if (mkdir(making->folder, 0700) != 0 || mkdir(store, 0700) != 0) {
        return backup_trouble(making->error, "make", making->folder);
    }
    return STATUS_OK;
}

/* Sync the finished folder N.new and rename it to N, the backup's number. */
static enum status
end_added(const struct making *making)
{
    char name[32], path[HOME_IO_PATH_CHARS];
    (void)snprintf(name, sizeof name, "%u", making->number);
    TRY(backup_path(making->to, name, path, making->error));
    TRY(backup_sync_folder(making->folder, making->error));
    return file_rename(making->folder, path, making->error);
}

/* ---- a backup from start to finish ---- */

/* Remove what a first backup wrote that was broken off. */
static enum status
clear_begun(const struct making *making)
{
    char path[HOME_IO_PATH_CHARS];
    TRY(list_files(making));
    for (size_t i = 0; i < making->backup->file_count; i++) {
        backup_unlink(making->to, making->backup->files[i].name);
    }
    making->backup->file_count = 0;
    backup_unlink(making->to, BACKUP_MARKS);
    TRY(backup_path(making->to, "store", path, making->error));
    backup_remove(path);
    return STATUS_OK;
}

/* Prepare making->to for its first backup.  The folder must be missing, empty, or left by an
 * interrupted first backup. */
static enum status
begin_first(struct making *making)
{
    char begun[HOME_IO_PATH_CHARS], store[HOME_IO_PATH_CHARS];
    making->number = 1;
    (void)snprintf(making->folder, sizeof making->folder, "%s", making->to);
    enum status st = backup_path(making->to, BACKUP_BEGUN, begun, making->error);
    TRY(st);
    TRY(backup_path(making->to, "store", store, making->error));
    const bool made = mkdir(making->to, 0700) == 0;
    if (!made && errno != EEXIST) {
        return backup_trouble(making->error, "make", making->to);
    }

    if (access(begun, F_OK) == 0) {
        st = clear_begun(making);
    } else if (!made && !file_is_empty_folder(making->to)) {
        return backup_refuse(STATUS_EXISTS, making->error,
                             _("%s is not empty, and holds no backup: choose another folder"),
                             making->to);
    } else {
        (void)chmod(making->to, 0700); /* A USB drive may not support permissions. */
        /* Create the marker without a temporary file, which an interruption could leave
         * behind. */
        FILE *file = backup_make_file(making->to, BACKUP_BEGUN, making->error);
        if (file == NULL || fputs(BEGUN_WORDS, file) < 0 || fclose(file) != 0) {
            st = file == NULL ? STATUS_IO : backup_trouble(making->error, "write", begun);
        }
    }

    if (st == STATUS_OK && mkdir(store, 0700) != 0) {
        st = backup_trouble(making->error, "make", store);
    }
    if (st != STATUS_OK && made) {
        backup_remove(making->to);
    }
    return st;
}

/* If making->to holds a backup, read its manifest into `old` and set making->old.  Refuse the
 * backup of another institution, or one that does not match the passphrase. */
static enum status
read_old(struct making *making, struct backup *old)
{
    if (!home_io_has(making->to, BACKUP_LIST)) {
        return STATUS_OK;
    }

    TRY(backup_read_list(making->to, old, making->error));
    if (strcmp(old->institution, making->backup->institution) != 0) {
        return backup_refuse(STATUS_EXISTS, making->error,
                             _("%s is the backup of %s, not of %s: choose another folder"),
                             making->to, old->institution, making->backup->institution);
    }
    if (!old->sealed && making->passphrase.count > 0) {
        return backup_refuse(STATUS_BAD_KEY, making->error,
                             _("%s holds an unencrypted backup: back up to a new folder, and "
                               "then delete this one"),
                             making->to);
    }

    TRY(backup_open_list(making->to, making->passphrase, old, making->master, making->error));
    making->old = old;

    /* Keep the existing backup's encryption parameters, and thus its key. */
    making->backup->sealed = old->sealed;
    making->backup->passes = old->passes;
    making->backup->memory_kib = old->memory_kib;
    memcpy(making->backup->salt, old->salt, sizeof old->salt);
    return STATUS_OK;
}

static enum status
begin(struct making *making)
{
    struct backup *backup = making->backup;
    if (making->old != NULL) {
        return begin_added(making);
    }
    enum status st = begin_first(making);
    if (st == STATUS_OK && making->passphrase.count > 0) {
        backup->sealed = true;
        backup->passes = KEYFILE_PASSES;
        backup->memory_kib = KEYFILE_MEMORY_KIB;
        randombytes_buf(backup->salt, sizeof backup->salt);
        st = backup_master_key(making->passphrase, backup, making->master, making->error);
    }
    return st;
}

/* Read back and verify this backup's new files before any old ones are removed.  Files kept
 * from earlier backups were verified in increment_io.c. */
static enum status
read_back(const struct making *making)
{
    for (size_t i = 0; i < making->backup->file_count; i++) {
        struct backup_file file = making->backup->files[i];
        unsigned number;
        backup_list_name(1, backup_home_name(making->backup->files[i].name, &number),
                         file.name);
        const bool was_fetched =
            strcmp(file.name, BACKUP_STORE) == 0 && !checks_in_place(making);
        if (number == making->number && !was_fetched) {
            TRY(backup_compare_file(making->folder, &file, making->error));
        }
    }
    return STATUS_OK;
}

/* Commit the backup by writing its manifest, and then remove the files that it supersedes. */
static enum status
end(const struct making *making)
{
    struct backup *backup = making->backup;
    TRY(making->old == NULL ? STATUS_OK : end_added(making));
    backup->version = making->old == NULL ? WHOLE_VERSION : FORMAT_BACKUP;
    if (making->old == NULL && store_is_parted(making->to)) {
        /* This version makes releases that cannot read a split store refuse it with a clear
         * message. */
        backup->version = PARTED_VERSION;
    }
    if (backup->sealed) {
        backup_list_mac(backup, making->master, &backup->mac);
    }

    TRY(backup_write_list(backup, making->to, making->error));
    if (making->old != NULL) {
        backup_remove_listed(making->to, making->old, backup);
        backup_attachments_prune(making->home, making->to, false);
    }

    backup_unlink(making->to, BACKUP_BEGUN);
    return STATUS_OK;
}

/* Lock the directory `name` in `folder` until *fd is closed.  Return STATUS_BUSY if another
 * backup holds the lock; other failures to open or lock it are ignored. */
static enum status
hold(const char *folder, const char *name, int *fd, char *error)
{
    char path[HOME_IO_PATH_CHARS];
    TRY(backup_path(folder, name, path, error));
    *fd = open(path, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    return *fd >= 0 && flock(*fd, LOCK_EX | LOCK_NB) != 0 && errno == EWOULDBLOCK
               ? backup_refuse(STATUS_BUSY, error, _("another backup of %s is being made"),
                               folder)
               : STATUS_OK;
}

static void
let_go(int fd)
{
    if (fd >= 0) {
        (void)close(fd);
    }
}

/* Check that the seed files are readable and intact, because a running node does not notice
 * their loss.  A backup without the seed would restore nothing, and must not displace good
 * backups. */
static enum status
check_seeds(const struct making *making)
{
    char name[24] = "seed", path[HOME_IO_PATH_CHARS];
    for (unsigned next = 2;; next++) {
        struct keyfile key;
        uint8_t *text;
        size_t count;
        TRY(backup_path(making->home, name, path, making->error));
        enum status st = file_read(path, KEYFILE_BYTES_MAX, &text, &count, making->error);
        if (st != STATUS_OK) {
            return st == STATUS_NOT_FOUND && next > 2 ? STATUS_OK : st;
        }
        st = keyfile_decode((struct view){text, count}, text_view(""), &key);
        keyfile_wipe(&key);
        free_secret(text, count);
        if (st != STATUS_OK && st != STATUS_BAD_KEY) {
            return backup_refuse(st, making->error,
                                 _("%s is damaged: take it from an earlier backup before this "
                                   "node is restarted"),
                                 path);
        }
        snprintf(name, sizeof name, "seed-%u", next);
    }
}

static enum status
make(struct making *making, struct backup *old)
{
    TRY(check_seeds(making));
    making->error[0] = '\0';
    TRY(read_old(making, old));
    TRY(begin(making));
    enum status st = make_files(making);
    THEN(st, read_back(making));
    THEN(st, end(making));
    /* Check that the new manifest can be read back, using `old` as scratch space. */
    THEN(st, backup_read_list(making->to, old, making->error));
    if (st != STATUS_OK) {
        backup_remove(making->folder);
    }
    return st;
}

enum status
backup_make(const char *home, const char *to, struct view passphrase, struct backup *backup,
            char error[BACKUP_ERROR_CHARS])
{
    struct making making = {
        .home = home, .to = to, .passphrase = passphrase, .backup = backup, .error = error};
    char why[CONFIG_ERROR_CHARS] = "";
    struct config *config = NULL;
    int homes = -1, folders = -1;
    memset(backup, 0, sizeof *backup);
    enum status st = config_load(home, &config, why, sizeof why);
    if (st != STATUS_OK) {
        return backup_refuse(st, error, "%s", why[0] != '\0' ? why : status_text(st));
    }

    strcpy(backup->institution, config->institution);
    making.config = config;
    making.is_scheduled = is_scheduled(&making);
    backup->made_s = (int64_t)time(NULL);
    struct backup *old = xcalloc(1, sizeof *old);
    st = hold(home, "store", &homes, error);
    THEN(st, hold(to, "", &folders, error));
    THEN(st, make(&making, old));
    let_go(folders);
    let_go(homes);
    config_free(config);
    sodium_memzero(making.master, sizeof making.master);
    free(old);
    return st;
}
