/* home/seeds_io.h: the secret seeds of a home, oldest first.
 *
 * Source: DESIGN 5 (keys).  HOME/seed is the first one; each rotation of keys
 * adds another, HOME/seed-2, HOME/seed-3 and so on, each 0600 and under the same
 * passphrase.  All keys of a *generation* come from its seed as DESIGN 5 derives
 * them.  Older seeds are kept to open what was sealed to their keys.  Data of the home
 * itself (ledger, quarantine) always uses the first seed. */
#ifndef NODE_HOME_SEEDS_IO_H
#define NODE_HOME_SEEDS_IO_H

#include <stddef.h>
#include <stdint.h>

#include "node/core/home/keyfile_io.h"
#include "proto/limits.h"
#include "proto/status.h"
#include "proto/view.h"

enum { SEEDS_MAX = 32 }; /* the most sets of keys a member may have */

struct seeds {
    size_t count; /* 1 or more after seeds_io_read */
    uint8_t at[SEEDS_MAX][KEY_BYTES];
};

/* Read all seeds of `home`; wipe with seeds_io_wipe.  Reading stops at the first missing
 * number.  STATUS_OK, or the status of keyfile_io_read, with one line in `error`. */
MUST_USE enum status seeds_io_read(const char *home, struct view passphrase, struct seeds *out,
                                   char error[FILE_ERROR_CHARS]);

/* Draw the next seed, write it, and append it to `seeds`.
 * STATUS_TOO_BIG: there are SEEDS_MAX already; or the status of keyfile_io_write. */
MUST_USE enum status seeds_io_add(const char *home, const char *institution,
                                  struct view passphrase, struct seeds *seeds,
                                  char error[FILE_ERROR_CHARS]);

/* Whether the home has more than `count` seeds. */
bool seeds_io_is_more(const char *home, size_t count);

void seeds_io_wipe(struct seeds *seeds);

#endif
