/* backup/making_io.h: a backup while make_io.c makes it, and its increment. */
#ifndef NODE_BACKUP_MAKING_IO_H
#define NODE_BACKUP_MAKING_IO_H

#include "node/core/home/config.h"
#include "node/operations/backup/copy_io.h"

struct making {
    const char *home, *to;           /* the folder of the backups */
    char folder[HOME_IO_PATH_CHARS]; /* where the files of this one are written */
    unsigned number;                 /* of this one */
    const struct config *config;
    bool is_scheduled; /* `to` is a directory of the backup target. */
    struct view passphrase;
    uint8_t master[KEY_BYTES];
    const struct backup *old; /* what the folder holds; NULL: it is new */
    struct backup *b;
    char *error;
};

/* May the changes of the store be added to m->old?  Otherwise the store is copied whole. */
bool increment_is_possible(const struct making *m);

/* Write what is new in the store to STAGING/changes, and list the store and the earlier
 * increments.  STATUS_UNSUPPORTED: the store has to be copied whole after all. */
MUST_USE enum status increment_write(const struct making *m, const char *staging);

#endif
