/* check.h: the fsck of a store: every entry, tile, root and index row is
 * recomputed.  Source: DESIGN 6 (`huren audit verify`), RELIABILITY L1, L11.
 *
 * Read-only.  On a damaged file LMDB may abort or fault the process: for a
 * file that was restored, received or is suspected, run this in a child
 * process (fork, then store_open and store_check) and count a crash of the child as a finding.
 * Open the store with its handle_of, or every index row of a token is one too many. */
#ifndef STORE_CHECK_H
#define STORE_CHECK_H

#include "store/log.h"
#include "store/store.h"

struct store_finding {
    const char *part;   /* "log", "entry", "tile", "record", "own", "index", "charter", ... */
    struct view origin; /* of the log concerned; empty if none */
    uint64_t index;     /* leaf, tile or row number; 0 if none */
    unsigned level;     /* of a tile */
    const char *what;   /* one line, static */
};
typedef void (*store_finding_fn)(void *context, const struct store_finding *finding);

struct store_check_totals {
    uint64_t logs, entries, tiles, records, own, index_rows, charter_rows, values, blobs, salts;
    uint64_t findings;
};

/* Gives the SHA-256 that the record of this entry must have, or returns false if the entry
 * has no record.  If the function is NULL, records are only counted. */
typedef bool (*store_sealed_fn)(struct view origin, struct view entry,
                                uint8_t sealed[HASH_BYTES]);

/* Reports progress: step `number` (one step for each log, then one for each table) has
 * checked `done` leaves or rows; `part` and `origin` are as in a finding.  Called at the
 * beginning of each step and now and then during it.  Return false to skip the rest of the
 * step. */
typedef bool (*store_step_fn)(void *context, unsigned number, const char *part,
                              struct view origin, uint64_t done);

/* Called for each entry that matches its leaf hash.  `log` is the state of the log when its
 * check began. */
typedef void (*store_entry_fn)(void *context, struct store_txn *t, const struct store_log *log,
                               uint64_t index, struct view entry);

struct store_check_options {
    bool skip_archive; /* archived entries are not checked */
    /* Nobody writes, so the index is compared by a sum of hashes and read in order.  A finding
     * then names no row. */
    bool is_unwritten;
    store_sealed_fn sealed_of;
    store_finding_fn finding; /* may be NULL */
    void *finding_context;
    store_step_fn step;   /* may be NULL */
    store_entry_fn entry; /* may be NULL */
    void *context;        /* of step and entry */
    /* Number of threads that share the work; 0 and 1: only the caller's.  With more, callbacks
     * come from any thread and in any order, but `finding` and `step` are never called two at a
     * time. */
    unsigned threads;
};
enum { STORE_CHECK_THREADS_MAX = 16 };

/* Check the whole store.  STATUS_OK: no findings.  STATUS_CORRUPT: there were findings.  Any
 * other status: the check could not be done.  The check reads in short transactions, so that
 * a daemon may work at the same time. */
MUST_USE enum status store_check(struct store *s, const struct store_check_options *options,
                                 struct store_check_totals *totals);

#endif
