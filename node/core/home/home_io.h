/* home/home_io.h: the home directory of a node.  Source: DESIGN 3 and 10.
 *
 *   HOME/store/       the store, with its own owner lock (store/store.h)
 *   HOME/lock         held by the one process that owns the home; holds its pid
 *   HOME/control   ipc socket, made by the daemon
 *   HOME/last-signed the heads signed last, and the machine; never backed up
 *   HOME/...     seed, configuration: made by the code that reads them
 *
 * Every failure writes one line to `error` (what was being done, to what, what is wrong,
 * what to do), without the "huren: COMMAND: " in front. */
#ifndef NODE_HOME_HOME_IO_H
#define NODE_HOME_HOME_IO_H

#include <stddef.h>
#include <stdint.h>
#include <sys/types.h>

#include "crypto/tlog/tree.h"
#include "node/core/home/file_io.h"
#include "proto/status.h"
#include "proto/view.h"

enum {
    HOME_IO_ERROR_CHARS = FILE_ERROR_CHARS,
    HOME_IO_PATH_CHARS = FILE_PATH_CHARS_MAX,
    HOME_IO_MACHINE_CHARS = 64,
    HOME_IO_HEADS_MAX = 256 /* own logs in HOME/last-signed */
};

/* Make an empty home: `path` (its parent must exist) and its store directory,
 * both 0700.  An existing empty directory is used.
 * STATUS_EXISTS: the path is a home already, a directory that is not empty, or a file.
 * STATUS_NO_SPACE, STATUS_IO. */
MUST_USE enum status home_io_create(const char *path, char error[HOME_IO_ERROR_CHARS]);

/* The same for `huren init`, whose last step renames the file HOME_IO_FIRST_CONFIG to
 * config.yaml.  Until then nobody knows the seed, so a repeated call discards it. */
#define HOME_IO_FIRST_CONFIG "config.yaml.init"
MUST_USE enum status home_io_begin(const char *path, char error[HOME_IO_ERROR_CHARS]);

/* Whether the folder has a file or folder of this name. */
bool home_io_has(const char *home, const char *name);

/* Whether `path` is a home: it has a store directory, and its `init` has finished. */
bool home_io_is_home(const char *path);

struct home; /* opaque: an owned home */

/* Own the home until home_io_close.  The lock ends with the process, also when it crashes;
 * a stale pid in the file means nothing.
 *
 * STATUS_BUSY       another process has owned it for 3 s: *holder is its pid (0: unknown);
 *                   send it the command over HOME/control.
 * STATUS_NOT_FOUND  no home there. */
MUST_USE enum status home_io_own(const char *path, struct home **out, pid_t *holder,
                                 char error[HOME_IO_ERROR_CHARS]);
/* Say in HOME/lock whether the owner is converting the store.  Who is refused the home
 * meanwhile reads it there. */
void home_io_converts(const struct home *home, bool converts);
void home_io_checks(const struct home *home, bool checks); /* the same for a check that lasts */
void home_io_close(struct home *home);                     /* NULL is allowed */

/* Write HOME/name into `out`; `name` "" is the home itself.
 * STATUS_TOO_BIG: longer than HOME_IO_PATH_CHARS - 1. */
MUST_USE enum status home_io_path(const char *home, const char *name,
                                  char out[HOME_IO_PATH_CHARS]);

/* Write the machine's id: /etc/machine-id in lower case hex.  Where that file is missing,
 * as in containers, it is the id of this boot, so that a start after a reboot is not clean.
 * STATUS_NOT_FOUND: there is neither, and no start can be clean.  STATUS_IO. */
MUST_USE enum status home_io_machine(char out[HOME_IO_MACHINE_CHARS + 1]);

/* The head of an own log. */
struct home_head {
    char origin[ORIGIN_CHARS_MAX + 1];
    uint64_t size;
    struct hash root;
};

/* Write HOME/last-signed: these heads, the machine's id, the device and inode of
 * HOME/store/data.mdb, and the time.  Call it after each signing and before others can see
 * the signed head.  STATUS_TOO_BIG: more than HOME_IO_HEADS_MAX heads.  STATUS_IO. */
MUST_USE enum status home_io_signed(const char *home, const struct home_head *heads,
                                    size_t count, char error[HOME_IO_ERROR_CHARS]);

/* Find out whether this start is clean (DESIGN 10).  It is when HOME/last-signed is intact
 * and is the file that was written, not a copy of it; when it names this machine and this
 * data file; and when every log in it is among `heads` (the logs of the store now) and is
 * not shorter in the store than it was when signed.
 * A log may have grown since it was signed, because commits go on when signing stops.  Then
 * `root_at` (store_root_at) must give the signed root at the signed size.  A log that was
 * never signed is no obstacle.  If the start is not clean, `why` says what differs.
 *
 * STATUS_IO, STATUS_NO_MEMORY: it cannot be determined now.  Do not treat this as an
 * unclean start: after one, the exchange log is given up for good. */
typedef enum status (*home_root_fn)(void *context, const char *origin, uint64_t size,
                                    struct hash *root);
MUST_USE enum status home_io_is_clean(const char *home, const struct home_head *heads,
                                      size_t count, home_root_fn root_at, void *context,
                                      bool *clean, char why[HOME_IO_ERROR_CHARS]);

#endif
