/* backup/list_io.h: reads, writes and authenticates a backup's manifest, the file BACKUP. */
#ifndef NODE_BACKUP_LIST_IO_H
#define NODE_BACKUP_LIST_IO_H

#include "node/operations/backup/backup_io.h"

/* Write the manifest to the folder `to`, atomically replacing any earlier one. */
MUST_USE enum status backup_write_list(const struct backup *backup, const char *to,
                                       char *error);

MUST_USE enum status backup_read_list(const char *from, struct backup *backup, char *error);

/* Derive the master key of an encrypted backup, and check the manifest's MAC, unless the
 * manifest predates MACs (backup->open_list).  If a passphrase is given, an unencrypted backup
 * is refused, because anybody who can write to the folder could have put it there. */
MUST_USE enum status backup_open_list(const char *from, struct view passphrase,
                                      const struct backup *backup, uint8_t master[KEY_BYTES],
                                      char *error);

#endif
