/* audit/lists/lists_io.h: the two lists that need whole exchange logs: correction notices that
 * were not delivered, and decisions on quality results that no longer hold.
 *
 * They are kept in one SQLite file for each network, which can be rebuilt from the store.  An
 * update reads the store beside the daemon, from where the last one ended.  It commits in short
 * steps, so that it survives an interruption, and several processes can share the work. */
#ifndef NODE_AUDIT_LISTS_IO_H
#define NODE_AUDIT_LISTS_IO_H

#include <jansson.h>

#include "node/core/home/file_io.h"

struct lists; /* opaque */

void lists_path(const char *home, const char *network, char out[FILE_PATH_CHARS_MAX]);

/* Open the lists of a network, which are empty at first.  `institution` is this node's; the
 * texts are borrowed.  The first failure is kept for lists_error, and later calls do nothing.
 * The process must not open the store in another way until lists_close. */
MUST_USE struct lists *lists_open(const char *home, const char *network,
                                  const char *institution);
void lists_close(struct lists *lists);
/* Say what went wrong, or return NULL. */
const char *lists_error(struct lists *lists);

enum lists_scope {
    LISTS_OWN, /* the exchange logs of this node, also those from before a recovery */
    LISTS_ALL  /* all logs that it holds */
};

/* Bring the lists up to date, but stop after about `entries_max` entries.  Returns whether they
 * now cover all that the store held at the call. */
bool lists_update(struct lists *lists, enum lists_scope scope, uint64_t entries_max);
/* The number of entries that were read since lists_open. */
uint64_t lists_entries_read(const struct lists *lists);

/* Each list is read in a snapshot of its own, newest row first.  It has the rows from number
 * `first` on, and at most `count` of them.  Its totals cover all rows, and their "as_of" says
 * how old it is.  A list that is still being made has no rows, and NULL as its totals. */
struct lists_reader {
    uint64_t first, count;
    void (*totals)(void *ctx, const json_t *totals); /* It is called first, unless NULL. */
    void (*row)(void *ctx, json_t *row);
    void *ctx;
};

/* Read the rows of `huren charter impact`, and return their totals.  The list counts as being
 * made until it follows the stored quality document. */
MUST_USE json_t *lists_read_decisions(struct lists *lists, enum lists_scope scope,
                                      const struct lists_reader *reader);

/* Count our decisions that the list has shown as recognized since it was last made anew.  The
 * count grows with each new one, even if others leave the list at the same time. */
uint64_t lists_count_ever_recognized(struct lists *lists);

/* Read the rows of `huren recall overdue` as they are at `now_ms`, and return their totals. */
MUST_USE json_t *lists_read_notices(struct lists *lists, uint64_t now_ms, uint64_t hours,
                                    const struct lists_reader *reader);

#endif
