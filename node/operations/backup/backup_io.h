/* backup/backup_io.h: backing up a home and restoring it (backup.h describes the list of
 * files).
 *
 * Source: DESIGN 10; RELIABILITY L1, L4, L11, F30.  A copied or restored store is first
 * opened in a child process, because a damaged file can crash the process that opens it.
 * HOME/last-signed is never in a backup, so that a restored home signs nothing before its
 * witnesses have answered. */
#ifndef NODE_BACKUP_BACKUP_IO_H
#define NODE_BACKUP_BACKUP_IO_H

#include "node/operations/backup/backup.h"

/* Back up HOME to the folder `to`; a daemon may run.  If that holds a backup of this hospital,
 * only what came since is added, and until that is whole and checked the one before holds. With
 * a `passphrase` of 0 bytes the files are not encrypted.  *b gets the list of the files.
 * STATUS_EXISTS: `to` is not empty, and holds no backup of this hospital.  STATUS_CORRUPT: the
 * copy did not pass the check.  STATUS_BAD_KEY: as below.  STATUS_BUSY: another backup of this
 * home, or into this folder, is being made.  On failure, what was written is removed. */
MUST_USE enum status backup_make(const char *home, const char *to, struct view passphrase,
                                 struct backup *b, char error[BACKUP_ERROR_CHARS]);

/* Make HOME from the folder `from`.  All files are compared with the list before anything
 * is written to HOME, and again after they are written.  With `partly` the store may be that of
 * an earlier backup into this folder, if what came later is damaged (b->left_out), and blocks
 * and other files may be lost.  Each loss is named on stderr, and counted in b->lost_files.
 * STATUS_EXISTS: HOME exists and is not an empty folder.  STATUS_CORRUPT: a file is not
 * what the list says, or the store does not pass the check.  STATUS_BAD_KEY: the passphrase
 * is wrong or missing, or it is given and the backup is not under one.  On failure, the files
 * written to HOME are removed. */
MUST_USE enum status backup_restore(const char *from, const char *home, struct view passphrase,
                                    bool partly, struct backup *b,
                                    char error[BACKUP_ERROR_CHARS]);

/* Compare all files with the list, and the list with the passphrase if there is one.  `say` is
 * told of each file that is missing or damaged; then STATUS_CORRUPT.  So it is if the backup
 * could not read a file, which `error` then names. */
typedef void (*backup_say_fn)(void *context, const char *what);
MUST_USE enum status backup_verify(const char *from, struct view passphrase, backup_say_fn say,
                                   void *context, struct backup *b,
                                   char error[BACKUP_ERROR_CHARS]);

/* ---- backup/check_io.c ----------------------------------------------------- */

/* Open the store in the folder `path` in a child process and recompute all hashes
 * (store/check.h).  Before that the changes of the list `added` are added, which lie there as
 * changes.2 and so on; without a list, the marks of the store are written there.  *b
 * gets the home's own logs.  STATUS_CORRUPT: the check found damage.  STATUS_IO: the child
 * crashed or could not run.  With `original`, the path of a store, archived entries are not
 * checked, and are read from that store's archive where a record needs them. */
MUST_USE enum status backup_check(const char *path, const char *original,
                                  const struct backup *added, struct backup *b,
                                  char error[BACKUP_ERROR_CHARS]);

#endif
