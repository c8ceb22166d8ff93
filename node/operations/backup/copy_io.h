/* backup/copy_io.h: copies, compares and removes the files of a backup, and formats error
 * messages. */
#ifndef NODE_BACKUP_COPY_IO_H
#define NODE_BACKUP_COPY_IO_H

#include <stdio.h>

#include "node/core/home/home_io.h"
#include "node/operations/backup/backup_io.h"

/* Format a message into `error`, which holds BACKUP_ERROR_CHARS, and return `st`. */
enum status backup_refuse(enum status st, char *error, const char *format, ...)
    __attribute__((format(printf, 3, 4)));
/* Write "DOING PATH: text of errno" into `error`.  Return STATUS_NO_SPACE for a full disk or
 * quota, and otherwise STATUS_IO. */
enum status backup_trouble(char *error, const char *doing, const char *path);

/* Join `folder` and `name` into a path.  Return STATUS_TOO_BIG if it does not fit. */
MUST_USE enum status backup_path(const char *folder, const char *name,
                                 char out[HOME_IO_PATH_CHARS], char *error);

/* Derive the backup's master key from its passphrase with Argon2id. */
MUST_USE enum status backup_master_key(struct view passphrase, const struct backup *backup,
                                       uint8_t out[KEY_BYTES], char *error);
/* Compute the MAC that protects the manifest of an encrypted backup. */
void backup_list_mac(const struct backup *backup, const uint8_t master[KEY_BYTES],
                     struct hash *mac);

/* Copy the file `from` to the new file `to`, or only read it if `to` is NULL.  Unless `master`
 * is NULL, the data is decrypted if `opening`, and encrypted otherwise.  The caller sets
 * file->name, and `file` gets the size and hash of the file as the backup stores it.  Return
 * STATUS_NOT_FOUND if `from` does not exist. */
MUST_USE enum status backup_copy_file(const char *from, const char *to, const uint8_t *master,
                                      bool opening, struct backup_file *file, char *error);

/* Copy the pipe `fd` into the backup file `to`, as backup_copy_file copies a file, and close
 * `fd`.  `from` names the source in error messages. */
MUST_USE enum status backup_copy_pipe(int fd, const char *from, const char *to,
                                      const uint8_t *master, struct backup_file *file,
                                      char *error);

/* Copy the backup file at `path` to `to`, decrypting it unless `master` is NULL.  Return
 * STATUS_CORRUPT if its hash differs from the manifest entry `file`. */
MUST_USE enum status backup_fetch_file(const char *path, const char *to, const uint8_t *master,
                                       const struct backup_file *file, char *error);

/* Check a file of the backup `from` against the size and hash in `file`.  Return STATUS_CORRUPT
 * if the file differs or is missing. */
MUST_USE enum status backup_compare_file(const char *from, const struct backup_file *file,
                                         char *error);

struct store;
/* Open the store of `home` read-only.  This works while the daemon runs. */
MUST_USE enum status backup_open_store(const char *home, struct store **store, char *error);

/* Create the file `name` in `folder` for writing.  On failure, set `error` and return NULL. */
FILE *backup_make_file(const char *folder, const char *name, char *error);

MUST_USE enum status backup_sync_folder(const char *path, char *error);

/* Remove the file FOLDER/name, if that is possible. */
void backup_unlink(const char *folder, const char *name);

/* Remove a folder with its files and its subfolders `store`, `archive` and `attachments`.  Use
 * this only on a folder that this process, or an interrupted earlier run, created. */
void backup_remove(const char *path);

/* Remove the BACKUP_MARKS file of the backup `old`, and the files in its manifest.  Keep those
 * that `except` lists too; `except` may be NULL. */
void backup_remove_listed(const char *folder, const struct backup *old,
                          const struct backup *except);

#endif
