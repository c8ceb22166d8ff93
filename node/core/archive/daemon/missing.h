/* missing.h: the daemon's view of the list of missing files (archive/files_io.h). */
#ifndef NODE_ARCHIVE_DAEMON_MISSING_H
#define NODE_ARCHIVE_DAEMON_MISSING_H

#include "node/core/archive/files_io.h"
#include "node/core/engine/core.h"

/* Return the list of missing files.  It is valid until this event-loop iteration ends. */
json_t *missing_list(const struct engine *engine);

/* List a file whose read has failed.  The next check removes it if it is intact after all. */
void missing_suspect(const struct engine *engine, const stored_file *file);

/* Return the Unix time since which a block of `log` has been missing, or 0 if none is.  A `log`
 * of 0 means any log. */
int64_t missing_block_since_s(const struct engine *engine, uint32_t log);

#endif
