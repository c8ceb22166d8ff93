/* backup/making_io.h: the state of a backup in progress, shared by make_io.c and
 * increment_io.c. */
#ifndef NODE_BACKUP_MAKING_IO_H
#define NODE_BACKUP_MAKING_IO_H

#include "node/core/home/config.h"
#include "node/operations/backup/copy_io.h"

struct making {
    const char *home, *to;           /* the data directory, and the destination folder */
    char folder[HOME_IO_PATH_CHARS]; /* where this backup's new files are written */
    unsigned number;                 /* this backup's sequence number within `to`, from 1 */
    const struct config *config;
    bool is_scheduled; /* `to` is a scheduled backup's folder in the configured target. */
    struct view passphrase;
    uint8_t master[KEY_BYTES];
    const struct backup *old; /* the manifest already in `to`; NULL for a first backup */
    struct backup *backup;
    char *error;
};

/* Return whether an increment may be added to the existing backup making->old.  If not, the
 * store must be copied in full. */
bool increment_is_possible(const struct making *making);

/* Write the store's changes to the file "changes" in `staging`, and add the old backup's store
 * and increments to the new manifest.  STATUS_UNSUPPORTED means that the store must be copied
 * in full instead. */
MUST_USE enum status increment_write(const struct making *making, const char *staging);

#endif
