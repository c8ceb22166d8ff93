/* erased.h: results of this hospital are erased, and all names that lead to them.
 *
 * Source: 个人信息保护法 (2021), article 47.  A result that counts is withdrawn, for a reason
 * that says nothing against it: other hospitals delete their copies, and nobody is told to
 * doubt the value.  Then its record goes, the key of a held one, and each name in its row.  The
 * entry and its hash stay, because proofs need them.
 */
#ifndef NODE_PUBLISH_ERASED_H
#define NODE_PUBLISH_ERASED_H

#include "node/publish/erasure/erased_persons.h"
#include "store/kv.h"

enum { ERASED_AT_ONCE = 64, ERASED_NUMBERS_MAX = 64 };

/* Erase these leaves of our log, at most ERASED_AT_ONCE, and the same results under the
 * patient's other identifier.  Those that are not in the index yet are left for another time.
 * `now_s`: Unix time.  `random`: 32 fresh bytes.  Statuses of the store, or STATUS_NO_MEMORY:
 * abort. */
MUST_USE enum status erased_results(struct publisher *p, const uint64_t *leaves, size_t count,
                                    enum withdraw_reason reason, int64_t now_s,
                                    const uint8_t random[KEY_BYTES]);
/* Was this leaf of our log erased?  Its row says so.  *stands: it counts. */
MUST_USE enum status erased_is(struct store_txn *txn, uint32_t log, uint64_t leaf, bool *is,
                               bool *stands);
/* An entry of ours that came back after a restore erases an earlier leaf, whose text the home
 * still has: erase that again.  *person gets whose it was, as far as that is known: else it is
 * all zero. */
MUST_USE enum status erased_again(struct store_txn *txn, const char *network, uint32_t log,
                                  uint64_t leaf, uint64_t by, uint8_t person[HANDLE_BYTES]);

/* ---- what the home knows of patient numbers, and of withdrawals ---- */

/* Drop the values of a space whose names begin with this hash. */
MUST_USE enum status erased_under(struct store_txn *txn, const char *network, uint8_t space,
                                  const uint8_t hash[HANDLE_BYTES]);

/* How far the rows were read; begin with a zeroed one. */
struct erased_rows {
    size_t table;
    uint8_t after[HANDLE_BYTES]; /* the last name */
    size_t after_count;
    uint64_t count;                       /* rows that name them */
    uint64_t numbers[ERASED_NUMBERS_MAX]; /* the hospital's own numbers of them (numbers.h) */
    size_t number_count;
};
/* What goes: these persons, or all that was last named before a time. */
struct erased_wanted {
    const struct erased_persons *who;
    int64_t older_s, now_s; /* older_s 0: of any time */
};
/* Read some rows, and take that out of them; `look`: only count.  *over: all was read. */
MUST_USE enum status erased_rows_some(struct store_txn *txn, const char *network,
                                      const struct erased_wanted *wanted, bool look,
                                      struct erased_rows *at, bool *over);

#endif
