/* backup/target_io.h: the directory that holds the scheduled backups.
 *
 * The first backup of a day is a full one in a new directory (schedule.h); later ones of that
 * day are normally added to it.  So each directory restores on its own, and erased data leaves
 * the target with the last directory that was begun before the erasure. */
#ifndef NODE_BACKUP_TARGET_IO_H
#define NODE_BACKUP_TARGET_IO_H

#include "node/core/home/home_io.h"
#include "node/operations/backup/backup_io.h"
#include "node/operations/backup/schedule.h"

/* Make a scheduled backup as config->backup configures it, read it back, and note any outcome
 * but STATUS_BUSY in the backup history.  `folder` gets the backup's path.  The institution's
 * oldest backups are removed only after a success.  A failure of backup_make is returned
 * unchanged.  With `keeps_error`, a success leaves the last failure in the history. */
MUST_USE enum status backup_to_target(const char *home, const struct config *config,
                                      bool keeps_error, char folder[HOME_IO_PATH_CHARS],
                                      struct backup *backup, char error[BACKUP_ERROR_CHARS]);

/* Refuse a target that holds an unencrypted backup of this institution, because its keys would
 * stay readable beside the encrypted backups. */
MUST_USE enum status backup_check_all_encrypted(const struct config *config, char *error);

/* Read the passphrase file `name` of config.yaml.  If `name` is "", change nothing. */
MUST_USE enum status backup_read_passphrase(const char *home, const char *name, uint8_t **out,
                                            size_t *count, char error[BACKUP_ERROR_CHARS]);

/* Resolve `from` to the path of one backup.  If `from` or its BACKUP_SUBFOLDER is a backup
 * target, choose the newest finished backup there.  Return STATUS_REFUSED if the target has
 * backups of several institutions. */
MUST_USE enum status backup_in_target(const char *from, char out[HOME_IO_PATH_CHARS],
                                      char error[BACKUP_ERROR_CHARS]);

#endif
