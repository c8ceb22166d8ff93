/* backup/external_files_io.h: certificates and keys that config.yaml names outside the data
 * directory.
 *
 * A backup holds each under the name saved.SETTING.  A restore never writes outside the data
 * directory: where the original is missing, it points config.yaml to the copy. */
#ifndef NODE_BACKUP_EXTERNAL_FILES_IO_H
#define NODE_BACKUP_EXTERNAL_FILES_IO_H

#include "node/core/home/config.h"
#include "node/core/home/file_io.h"
#include "node/operations/backup/backup_io.h"

enum { BACKUP_OUTSIDE_FILES = 9 };

struct backup_outside {
    const char *name;    /* the name of the file's copy in the backup */
    const char *setting; /* the file's path as written in config.yaml */
    char path[FILE_PATH_CHARS_MAX];
};

/* Describe external file number `index`, which is below BACKUP_OUTSIDE_FILES.  Return false if
 * the file is not configured, or is backed up with the data directory anyway.  The backup
 * passphrase file counts only if the backup is encrypted (`sealed`). */
bool backup_outside_at(const char *home, const struct config *config, bool sealed, size_t index,
                       struct backup_outside *out);

/* After a restore, point config.yaml to the restored copy of each external file that this
 * machine lacks.  `say` gets a line for each missing file, even one without a copy. */
MUST_USE enum status backup_outside_adopt(const char *home, backup_say_fn say, void *context,
                                          char error[BACKUP_ERROR_CHARS]);

#endif
