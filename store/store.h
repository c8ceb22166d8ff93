/* store.h: a home's durable state, in one LMDB environment: opening,
 * transactions, room.  What it holds is in log.h (logs, tiles, records),
 * index.h (handles), charter.h and kv.h (named values, blobs, salts).
 * Source: DESIGN 3, 6, 10; RELIABILITY L1 to L13.
 *
 * Ownership, in four rules:
 *   1. store_open gives the caller a store; store_close takes it back.
 *   2. A transaction belongs to the thread that began it, and ends exactly
 *      once: store_commit or store_abort.  Both free it, whatever they return.
 *   3. A `struct view` points into the memory map.  It is valid until its
 *      transaction ends or, in a write transaction, until the next write.
 *   4. Threads may share a store.  Reads are snapshots and wait only while the
 *      map grows; keep them under a second and never across network I/O (L2).
 *
 * LMDB has no checksums, so a row is served only after its hash was checked:
 * STATUS_CORRUPT means that the disk is damaged.  A damaged *page* can make
 * LMDB itself abort the process: open a file that was restored or received in
 * a child process first and run store_check there (check.h).  After fork a
 * child must not use a store of its parent: that is asserted (L5). */
#ifndef STORE_STORE_H
#define STORE_STORE_H

#include <stddef.h>
#include <stdint.h>

#include "proto/limits.h"
#include "proto/status.h"
#include "proto/view.h"

struct store;     /* opaque */
struct store_txn; /* opaque */

/* Says which handle (token) an entry of the log `origin` has: fills `handle`
 * and returns true, or returns false when the entry has none.  Called with
 * bytes as stored; must be pure and quick, from any thread. */
typedef bool (*store_handle_fn)(struct view origin, struct view entry,
                                uint8_t handle[TOKEN_BYTES]);

struct store_options {
    /* Both sizes are rounded down to whole pages, and up to 1 MiB. */
    uint64_t map_bytes;     /* size of a new map; 0: 64 MiB.  It doubles by itself ... */
    uint64_t map_bytes_max; /* ... up to this; 0: 64 TiB, which is also the most */
    /* Once the file is larger than this, the kernel reads only the pages that are touched,
     * because their neighbours would displace the index.  0: it always reads ahead, as scans
     * need. */
    uint64_t readahead_bytes_max;
    bool read_only;            /* look beside the owner; no write transactions */
    bool spares_cache;         /* a scan, whose pages should leave the kernel's cache first */
    bool must_exist;           /* the owner does not create a missing store */
    store_handle_fn handle_of; /* NULL: entries have no handles */
    /* Whether store_log_changes counts changes of this log; NULL: nothing is counted. */
    bool (*counts)(struct view origin);
    /* All pages are checked before the store opens, which can take hours.  `checking` is told
     * how far that is; NULL: nobody is.  With `beside` they are checked while the store is in
     * use (store_checked), and beforehand only as far as the last owner's mark demands: after a
     * power cut, for `check_first_ms`. */
    void (*checking)(void *context, unsigned percent);
    void *checking_context;
    bool beside;
    int64_t check_first_ms;
};

/* Open the store in the directory `path`, which must exist.  The owner (not
 * read_only) creates the files unless they `must_exist`, clears readers that died,
 * and holds PATH/owner locked until store_close.  A home has one owner; in one
 * process a store is opened once, read-only included (L4).
 *
 * STATUS_BUSY         another process owns it, or this process has it open.
 * STATUS_NOT_FOUND    there is no such directory.
 * STATUS_LOST         read_only or must_exist, and the data file is missing or empty.
 * STATUS_NEWER        a later release wrote it.
 * STATUS_UNSUPPORTED  it is no store of this program, or lies on a remote file
 *                     system on which LMDB is not safe (NFS, CIFS, FUSE ...).
 * STATUS_CORRUPT      the files are not a store, are cut short or damaged.
 * STATUS_NO_SPACE     the map or the disk is too small even for an empty store.
 * STATUS_NO_MEMORY, STATUS_IO (errno is set). */
MUST_USE enum status store_open(const char *path, const struct store_options *options,
                                struct store **out);

/* Does this status of store_open say that the data file is gone, with or without its folder? */
static inline bool
store_is_lost(enum status st)
{
    return st == STATUS_LOST || st == STATUS_NOT_FOUND;
}

/* STATUS_UNSUPPORTED: the directory lies on a file system on which store_open refuses. */
MUST_USE enum status store_check_place(const char *path);

/* The form in which the store is written. */
struct store_form {
    uint32_t number; /* FORMAT_HOME of proto/formats.h at most; 1 stands for 1 and 2 */
    bool converting; /* it is being converted from that form to today's */
};
/* A new store has today's form.  Who finds a lower number may read, and converts the store
 * before anything else is written (migration/daemon). */
struct store_form store_form(const struct store *s);
/* Note that the conversion has begun, which shuts out earlier releases, or that it is done. */
MUST_USE enum status store_form_put(struct store_txn *t, bool converting);

/* How the check beside the work goes.  STATUS_OK: the pages are whole, or were checked before;
 * STATUS_NOT_YET: it runs, and *percent is done; STATUS_CORRUPT: damaged, close the store. */
enum status store_checked(struct store *s, unsigned *percent);
/* Has no check finished since a power cut, an I/O error or a move of the file? */
bool store_is_unproven(const struct store *s);

/* Make what was deleted unreadable: LMDB leaves it in free pages, and in unused parts of
 * others. Zeros are written there beside the work, in the order of the disk's idle time; a
 * large store takes minutes.  Call it after the commit that deletes, by its owner.  It waits
 * for the check, and leaves a damaged store alone. */
void store_wipe(struct store *s);
/* Is that done? */
bool store_wiped(struct store *s);

/* Close the store.  No transaction may be open.  NULL is allowed. */
void store_close(struct store *s);

/* Close and open again in place, keeping the owner lock: the way out after an I/O error in a
 * commit.  No transaction may be open.  What the failed commit held is afterwards either
 * wholly there or wholly absent: read it to find out.  After a failure the store stays
 * unusable; call again or close it. */
MUST_USE enum status store_reopen(struct store *s);

/* Whether an I/O error in a commit made the store refuse everything until it
 * is closed or reopened (L9). */
bool store_poisoned(const struct store *s);

/* Begin a snapshot.  Many at a time, on any threads.
 * STATUS_IO: the store is poisoned, or errno.  STATUS_BUSY: too many readers. */
MUST_USE enum status store_begin_read(struct store *s, struct store_txn **out);

/* How many commits of this process had changed logs that are counted when this snapshot began,
 * plus 1; 0: nothing is counted.  A head changes a log only if that is empty.  So what was
 * computed from such logs holds as long as the number stays the same.  Exact for the thread
 * that writes. */
uint64_t store_log_changes(const struct store_txn *t);

/* What a write transaction is for: publishing stops while there is still
 * room, so that exchange entries and answering can go on (DESIGN 10). */
enum store_purpose {
    STORE_PUBLISH,  /* publications, replicated logs, records, bundles, packs */
    STORE_EXCHANGE, /* exch entries and heads: may use the reserve up */
};

/* Begin the one write transaction; waits for the one that is open (a thread
 * that begins a second one is a bug, asserted).  `bytes` is an estimate of the values that it
 * will write, without keys; if the map is too small for them it is grown first, which waits up
 * to a second for open reads to end.
 *
 * STATUS_NO_SPACE  would leave less than the reserve (a fifth of all room, at
 *                  most 1 GiB), or for STORE_EXCHANGE less than LMDB may need
 *                  for copies of inner pages (256 KiB).
 * STATUS_IO        the store is poisoned, or errno.
 * STATUS_REFUSED   the store is open read-only. */
MUST_USE enum status store_begin_write(struct store *s, enum store_purpose purpose,
                                       uint64_t bytes, struct store_txn **out);

/* Commit and sync; when it returns STATUS_OK the data is on the disk.  Of a
 * read transaction it is the same as store_abort.  A write transaction in
 * which any write failed (STATUS_NO_SPACE, STATUS_CORRUPT ...) is aborted, and
 * that status returned: everything is as before.
 *
 * STATUS_NO_SPACE  map full (as before; store_grow says whether a
 *                  retry is worth it), or disk full while writing: then
 *                  store_poisoned, call store_reopen.
 * STATUS_IO        unknown whether it happened; the store is poisoned. */
MUST_USE enum status store_commit(struct store_txn *t);
void store_abort(struct store_txn *t); /* NULL is allowed. */
/* Commit if `work` is STATUS_OK.  Otherwise abort, and return `work`. */
MUST_USE enum status store_finish(struct store_txn *t, enum status work);

struct store_room {
    uint64_t used_bytes;     /* in pages that are in use */
    uint64_t free_bytes;     /* room still to be had: in the file, up to the cap, on the disk */
    uint64_t reserve_bytes;  /* of free_bytes, what publishing may not use */
    uint64_t overhead_bytes; /* of free_bytes, what no commit may use up */
    uint64_t map_bytes;      /* now */
    uint64_t map_bytes_max;  /* cap */
    uint64_t disk_free_bytes;
    unsigned used_percent; /* of what publishing may fill; warn at 80 */
    bool disk_bound;       /* the disk limits the room, not the cap */
    bool publishing_stops; /* not even a small publication is taken */
    bool answering_stops;  /* the reserve is used up: nothing is taken */
};
MUST_USE enum status store_room(struct store *s, struct store_room *out);

/* Free the slots of readers whose process died: at start (done by store_open)
 * and each minute (L2).  *dead is how many there were. */
MUST_USE enum status store_reader_check(struct store *s, int *dead);

/* Write a compacted copy to the directory `path`, which must exist and be
 * empty, and sync it.  One long read: do it at a quiet time, and run
 * store_check on the copy in a child before it is trusted (L11). */
MUST_USE enum status store_copy(struct store *s, const char *path);
/* Write the bytes of such a copy to a pipe. */
MUST_USE enum status store_copy_stream(struct store *s, int fd);

/* If the last write transaction filled the map, double the map; the next begin does so too.
 * False: it did not, or the limit or the disk leaves no more room for this purpose. */
bool store_grow(struct store *s, enum store_purpose purpose);

#endif
