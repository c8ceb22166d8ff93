/* changes.h: the difference between a store and an earlier copy, for incremental backups.
 *
 * The "marks" of a copy summarize its content: each log's size and root, and one hash for each
 * stretch (about a hundred rows) of the other tables.  A log's entries and tiles never change,
 * so the "changes" are those beyond the old sizes, plus the stretches whose hash differs.
 * Index rows are left out, because they can be rebuilt.
 *
 * Both files are read and written sequentially.  They contain the store's keys, so they are
 * valid for only one format of the store (store_form). */
#ifndef STORE_CHANGES_H
#define STORE_CHANGES_H

#include <stdio.h>

#include "store/check.h"
#include "store/store.h"

struct store_changes {
    /* input: the marks of the earlier copy, or NULL to write only `marks` */
    FILE *before;
    /* output: the changes since `before`; NULL if `before` is NULL */
    FILE *changes;
    FILE *marks;               /* output: the marks of the current snapshot */
    store_sealed_fn sealed_of; /* gets a record's hash from its log entry, as in check.h */
    /* If not NULL, the pass that computes the marks also checks the store with these options,
     * whose `threads` must be at most 1.  Nobody may write meanwhile. */
    const struct store_check_options *check;
};

/* Called for each log of the snapshot. */
typedef void (*store_log_fn)(void *context, const struct store_log *log);

/* Write what one snapshot of the store holds beyond `before`, and its marks.  Rows are checked
 * before they are written; a record needs `sealed_of` and its entry for that.  Without `check`,
 * the content of most old entries, tiles and records is not read.
 *
 * STATUS_UNSUPPORTED  `before` holds no marks of this form of store: make a whole copy.
 * STATUS_CORRUPT      the store is damaged.
 * STATUS_IO, STATUS_NO_SPACE  of a file or the store (errno is set). */
MUST_USE enum status store_changes_write(struct store *store,
                                         const struct store_changes *changes, store_log_fn fn,
                                         void *context);

/* Apply a file of changes to the store, which must hold exactly what `before` described.  The
 * store must be open as its owner, with its handle_of, and have no other writer or open
 * snapshot.  After a failure the store is unusable.
 *
 * STATUS_CORRUPT  the file is malformed or truncated, or the store is damaged.
 * STATUS_IO       an I/O error in the file, the store or its archive. */
MUST_USE enum status store_changes_add(struct store *store, FILE *changes);

#endif
