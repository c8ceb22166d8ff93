/* files.h: stores and reads this node's attachments, and deletes those of erased reports. */
#ifndef NODE_ATTACHMENTS_DAEMON_FILES_H
#define NODE_ATTACHMENTS_DAEMON_FILES_H

#include "node/core/attachments/attachment.h"
#include "node/core/engine/engine.h"

/* Store the attachments of a packed report, skipping any to which no entry refers.  Call this
 * before committing `txn`.  `contents` holds the files back to back.  Sending a report again
 * thus restores a lost file. */
MUST_USE enum status attachments_store(struct network *network, struct store_txn *txn,
                                       struct view report, struct view contents);

/* Read and decrypt an attachment.  The caller frees *content.  See vault_read for the
 * statuses. */
MUST_USE enum status attachments_read(struct network *network, const char *sha256,
                                      uint8_t **content, size_t *count);

/* Schedule a search that deletes the files to which no entry refers.  A daemon also searches
 * daily. */
void attachments_sweep_soon(struct engine *engine);

#endif
