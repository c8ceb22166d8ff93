/* erased.h: erases results of this hospital, and all index keys that lead to them.
 *
 * Source: 个人信息保护法 (2021), article 47.  A current result is first withdrawn with a
 * neutral reason: other hospitals delete their copies, but nobody is told to doubt the value.
 * Then its record is deleted, with its key if it is restricted, and the identifying hashes in
 * its ledger row.  The log entry and its hash stay, because proofs need them.
 */
#ifndef NODE_PUBLISH_ERASED_H
#define NODE_PUBLISH_ERASED_H

#include "node/results/publish/erasure/erased_persons.h"
#include "store/kv.h"

enum { ERASED_AT_ONCE = 64, ERASED_NUMBERS_MAX = 64 };

/* Erase up to ERASED_AT_ONCE leaves of this node's log, along with the same results under the
 * patient's other identifier or under a patient from whom they were moved.  Leaves that are not
 * indexed yet are skipped.  `now_s` is the Unix time.  Abort the transaction on failure, which
 * is STATUS_NO_MEMORY or a status of the store. */
MUST_USE enum status erased_results(struct publisher *publisher, const uint64_t *leaves,
                                    size_t count, enum withdraw_reason reason, int64_t now_s);
/* Set *is if a leaf of this node's log has nothing to erase, because it is erased already or is
 * a withdrawal. *stands tells whether it is a current result. */
MUST_USE enum status erased_is(struct store_txn *txn, uint32_t log, uint64_t leaf, bool *is,
                               bool *stands);
/* Delete the record, key and identifying hashes of a leaf that is indexed and no longer
 * current.  `by` is the entry that replaced it, or NO_LEAF if its ledger row has that
 * already. */
MUST_USE enum status erased_forget(struct publisher *publisher, uint64_t leaf, uint64_t by);

/* ---- the tables of patient numbers and withdrawals ---- */

/* The progress of erased_rows_some through the tables.  Zero-initialize it before use. */
struct erased_rows {
    size_t table;
    uint8_t after[HANDLE_BYTES]; /* the key of the last row that was read */
    size_t after_count;
    uint64_t count; /* the number of rows that the erasure affects */
    /* The hashes of the patients' local numbers (numbers.h). */
    uint64_t numbers[ERASED_NUMBERS_MAX];
    /* For each of `numbers`, the hash of the patient's name; 0 if unknown, and 1 if the number
     * has a new holder. */
    uint64_t names[ERASED_NUMBERS_MAX];
    size_t number_count;
};
/* What to erase: the persons in `who`, or everything that was last mentioned before
 * `older_s`. */
struct erased_wanted {
    const struct erased_persons *who;
    int64_t older_s, now_s; /* `older_s` is 0 when erasing persons rather than by age */
    int64_t at_s;           /* when the erasure of the persons was requested */
    uint64_t size;          /* the size of the publication log at `at_s` */
    /* whether the persons have later results, so their numbers stay linked */
    bool later;
};
/* Read the next batch of rows, and erase from them what `wanted` selects; if `publisher` is
 * NULL, only count. *over becomes true after the last row. */
MUST_USE enum status erased_rows_some(struct store_txn *txn, const char *network,
                                      const struct erased_wanted *wanted,
                                      struct publisher *publisher, struct erased_rows *at,
                                      bool *over);

#endif
