/* backup/blocks_io.h: the archive's blocks and the attachments in backups.
 *
 * Each file is copied once, into a folder `archive` that all scheduled backups of a target
 * share, or into that of a manual backup.  Copies of blocks are encrypted under
 * HOME/archive-key, which each backup holds like any other file, so its passphrase protects
 * them too.  The backup's file BLOCKS names the copies that it needs. */
#ifndef NODE_BACKUP_BLOCKS_IO_H
#define NODE_BACKUP_BLOCKS_IO_H

#include "node/core/archive/files_io.h"
#include "node/operations/backup/backup_io.h"

#define BACKUP_BLOCKS "BLOCKS"
#define BACKUP_BLOCKS_KEY "archive-key"

/* Copy the archive blocks and attachments that the backup in `to` lacks.  If `shared`, the
 * copies go below the parent folder of `to`.  Existing copies are reread in rotation, all
 * within 28 days, and damaged ones are replaced.  A file that neither the node nor the backup
 * has intact is named on stderr and counted in `backup`.  Call this after copying the store, so
 * that the blocks include all that the copied store needs. */
MUST_USE enum status backup_blocks_copy(struct store *store, const char *home, const char *to,
                                        bool shared, struct backup *backup, char *error);
/* Check the copies of blocks and attachments that the backup `from` lists.  Call `say` for each
 * missing or damaged one, and return STATUS_CORRUPT if there was any. */
MUST_USE enum status backup_blocks_verify(const char *from, backup_say_fn say, void *context,
                                          char *error);
/* Decrypt all intact copies of blocks into the archive of `home`. */
MUST_USE enum status backup_blocks_restore(const char *from, const char *home, char *error);

/* Replace a missing or damaged file by its copy in `from`, which is a backup or a backup
 * target.  An erased attachment stays deleted. *state gets the result of stored_check after the
 * repair. */
MUST_USE enum status backup_repair(struct store *store, const char *home, const char *from,
                                   const stored_file *file, enum status *state, char *error);

/* Delete the copies of attachments in `target` that no backup there lists any more.  `target`
 * holds the scheduled backups if `shared`, and is one manual backup otherwise. */
void backup_attachments_prune(const char *home, const char *target, bool shared);

#endif
