/* home/owner_io.h: the ownership of a data directory.  Its files are private to their owner, so
 * a file that another user (such as root) creates there would keep the node from starting
 * again. */
#ifndef NODE_HOME_OWNER_H
#define NODE_HOME_OWNER_H

#include <sys/stat.h>

#include "node/core/home/file_io.h"

/* Check that this user may access the data directory's files.  STATUS_IO: the user may not, and
 * `error` says why.  STATUS_NOT_FOUND: the directory or its store is missing.  Other missing
 * files are ignored. */
MUST_USE enum status owner_io_may_run(const char *home, char error[FILE_ERROR_CHARS]);

enum { OWNER_UNIT_CHARS = 128 };

/* Get the systemd unit for this data directory: huren for /var/lib/huren, and huren@NAME for
 * /var/lib/huren-NAME.  Return false for any other path. */
bool owner_io_unit(const char *home, char out[OWNER_UNIT_CHARS]);

/* Give root's new, empty data directory to the user huren, if it is that of a packaged service.
 * Returns false with errno set on failure. */
MUST_USE bool owner_io_give_home(const char *home);

/* Does root run this in another user's data directory?  If so, *out describes the directory. */
bool owner_io_is_foreign(const char *home, struct stat *out);

/* From now on, a file that root writes below `home` with file_write or a file_draft belongs to
 * the directory's owner before it gets its name, because a running daemon may read it at once.
 * Call this before any thread starts. */
void owner_io_watch(const char *home);

/* Hand root's private files in another user's data directory over to that user.  A file that
 * everybody may read, or that root shares with another group, stays root's.  Does nothing
 * unless the process is root.  Returns false with errno set on failure; ELOOP means that the
 * directory holds a link that root must not follow. */
bool owner_io_keep(const char *home);

/* Make a folder outside `home` for the user of `home`, unless it exists.  Returns false with
 * errno set on failure; ELOOP means that it is a link that root must not follow. */
MUST_USE bool owner_io_make_folder(const char *home, const char *path);

#endif
