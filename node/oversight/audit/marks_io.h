/* audit/marks_io.h: what an audit leaves on the disk until it ends, so that the same command
 * goes on after an interruption.
 *
 * It is a folder in temporary_folder(), which only this user may enter:
 *
 *   marks     a line for each log that was read whole (audit/kept_io.h)
 *   facts-N   what the entries say (audit/sorter_io.h)
 *   lock      held by the one process that uses the folder
 *
 * Nothing waits for the disk.  After a power failure a line that is damaged ends the marks, and
 * the sums of the facts tell which of them are whole; the rest is read again. */
#ifndef NODE_AUDIT_MARKS_IO_H
#define NODE_AUDIT_MARKS_IO_H

#include <jansson.h>

#include "crypto/sha256.h"
#include "node/core/home/file_io.h"

struct marks; /* opaque */

/* Open the folder of a command, which `command` identifies with all that its findings depend
 * on. What was left a day ago counts no more, and is removed.  NULL: there can be no such
 * folder, or the same command is running; then an interrupted audit begins anew. */
struct marks *marks_open(const struct hash *command);
/* Close it; `done`: nothing is left to be gone on with.  NULL is allowed. */
void marks_close(struct marks *m, bool done);

/* The path of a file in the folder. */
void marks_path(const struct marks *m, const char *name, char out[FILE_PATH_CHARS_MAX]);

/* Give the marks that were left, in order.  Call it once, before marks_add. */
void marks_each(struct marks *m, void (*take)(void *ctx, const json_t *mark), void *ctx);
/* Add a mark.  If it cannot be written there are no further ones. */
void marks_add(struct marks *m, const json_t *mark);

#endif
