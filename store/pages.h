/* pages.h: the pages of a store's file, read without LMDB.
 *
 * LMDB trusts its file: a damaged page makes it abort, fault or lose rows in
 * silence (RELIABILITY L1).  So every page that a look-up can reach is read
 * here first, with plain reads: numbers, kinds, bounds, order of keys, counts,
 * no page used twice or used and free, and the checks of the rows of the
 * small tables.  Only values can be damaged after that, and they are checked by their hashes
 * when they are read.  Source of the format: lmdb 0.9, data version 1. */
#ifndef STORE_PAGES_H
#define STORE_PAGES_H

#include "store/store.h"

enum { STORE_PLACE_CHARS = 200, STORE_PAGES_FINDINGS_MAX = 100 };

struct store_page_finding {
    uint64_t page;
    const char *table;             /* "entries", "index" ...; "file": above all tables */
    char place[STORE_PLACE_CHARS]; /* the row that is nearest, in words; empty: unknown */
    const char *what;              /* one line, static */
};
typedef void (*store_page_fn)(void *context, const struct store_page_finding *finding);

struct store_pages_totals {
    uint64_t pages; /* in use, free ones left out */
    uint64_t findings;
};

/* Check the file of the store in the directory `path`.  Nobody may write
 * meanwhile: call it as the owner before the store is open, or while a read
 * transaction of it is open.  `fn` may be NULL; it is told of at most
 * STORE_PAGES_FINDINGS_MAX findings.
 *
 * STATUS_OK           whole (also when there is no row yet).
 * STATUS_CORRUPT      there were findings.
 * STATUS_LOST         there is no file.  An empty one is a finding.
 * STATUS_NOT_FOUND    it is a pipe or a device.
 * STATUS_UNSUPPORTED  a file of LMDB, but not of a kind that this program writes.
 * STATUS_NO_MEMORY, STATUS_IO (errno is set). */
MUST_USE enum status store_pages_check(const char *path, store_page_fn fn, void *context,
                                       struct store_pages_totals *totals);

/* The same for a check that takes long. */
struct store_pages_run {
    void (*heads_read)(void *context); /* from now on others may write; NULL: nobody wants to */
    /* `done` of `all` pages are checked; false: end it.  NULL: nobody is told, and the check
     * goes on after a finding. */
    bool (*go_on)(void *context, uint64_t done, uint64_t all);
    void *context;
    /* Write zeros where a page in use holds no row: LMDB leaves there what stood on it before,
     * or in the memory that it was made in.  Only while a read transaction is open. */
    bool wipe;
};
/* STATUS_BUSY: ended by `go_on`; else as above. */
MUST_USE enum status store_pages_run(const char *path, const struct store_pages_run *run,
                                     struct store_pages_totals *totals);

#endif
