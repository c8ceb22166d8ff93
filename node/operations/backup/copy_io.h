/* backup/copy_io.h: files and folders of a backup, and its words for trouble. */
#ifndef NODE_BACKUP_COPY_IO_H
#define NODE_BACKUP_COPY_IO_H

#include <stdio.h>

#include "node/core/home/home_io.h"
#include "node/operations/backup/backup_io.h"

/* Write the text to `error`, of BACKUP_ERROR_CHARS, and return `st`. */
enum status backup_refuse(enum status st, char *error, const char *format, ...)
    __attribute__((format(printf, 3, 4)));
/* The same for errno: "DOING PATH: why". */
enum status backup_trouble(char *error, const char *doing, const char *path);

/* FOLDER/name.  STATUS_TOO_BIG. */
MUST_USE enum status backup_path(const char *folder, const char *name,
                                 char out[HOME_IO_PATH_CHARS], char *error);

/* The key of all files of a backup, from its passphrase. */
MUST_USE enum status backup_master_key(struct view passphrase, const struct backup *b,
                                       uint8_t out[KEY_BYTES], char *error);
/* The MAC of the list of a sealed backup. */
void backup_list_mac(const struct backup *b, const uint8_t master[KEY_BYTES], struct hash *mac);

/* Copy the file `from` to the new file `to` (NULL: only read it), and encrypt it into the
 * backup or decrypt it out of it (`opening`) under `master` (NULL: neither).  file->name says
 * which one it is; `file` gets the size and hash of the file in the backup. STATUS_NOT_FOUND:
 * there is no `from`. */
MUST_USE enum status backup_copy_file(const char *from, const char *to, const uint8_t *master,
                                      bool opening, struct backup_file *file, char *error);

/* The same into the backup, from the pipe `fd`, which is closed.  `from` names it in errors. */
MUST_USE enum status backup_copy_pipe(int fd, const char *from, const char *to,
                                      const uint8_t *master, struct backup_file *file,
                                      char *error);

/* Copy the file `f`, which lies at `path`, out of the backup.  STATUS_CORRUPT: its hash
 * differs. */
MUST_USE enum status backup_fetch_file(const char *path, const char *to, const uint8_t *master,
                                       const struct backup_file *f, char *error);

/* Is a file of the backup in `from` what the list says?  STATUS_CORRUPT: it is not. */
MUST_USE enum status backup_compare_file(const char *from, const struct backup_file *f,
                                         char *error);

/* Open the store of `home` for reading; its daemon may run. */
struct store;
MUST_USE enum status backup_open_store(const char *home, struct store **store, char *error);

/* Open the new file FOLDER/name for writing.  NULL: `error` says why. */
FILE *backup_make_file(const char *folder, const char *name, char *error);

MUST_USE enum status backup_sync_folder(const char *path, char *error);

/* Remove the file FOLDER/name, if that is possible. */
void backup_unlink(const char *folder, const char *name);

/* Remove a folder with its regular files, its `store` and its `archive`.  Call it
 * only for what this process made, or an earlier one that was broken off. */
void backup_remove(const char *path);

/* Remove the marks of `old` and the files that it lists, unless `except` (or NULL) does too. */
void backup_remove_listed(const char *folder, const struct backup *old,
                          const struct backup *except);

#endif
