/* recall/proof.h: proves from its log that a result was corrected or withdrawn.
 *
 * Source: DESIGN 6 (Correct, Withdraw: the first replacement of a leaf counts) and
 * 9.  Pure: reads a snapshot of the store. */
#ifndef NODE_RECALL_PROOF_H
#define NODE_RECALL_PROOF_H

#include "crypto/tlog/note.h"
#include "node/exchange/recall/rows.h"
#include "proto/limits.h"
#include "proto/status.h"
#include "proto/wire.pb-c.h"
#include "store/store.h"

enum { RECALL_MESSAGE_BYTES_MAX = 24 * 1024, RECALL_REPLACED_MAX = 16 };

/* What a pub entry replaces. A Correct that only confirms a result replaces nothing. The next
 * Correct that changes a value replaces the result together with all entries that confirmed
 * it. */
struct recall_entry {
    uint8_t token[TOKEN_BYTES];
    bool withdraw;
    bool corrected; /* a Withdraw, because the corrected result stands under another token */
    bool confirms;  /* such a Withdraw, and no value differs */
    bool misfiled;  /* a Withdraw, because the report belongs in another patient record */
    bool restates;  /* a Correct that only confirms */
    bool reissues;  /* a Correct by which the withdrawn results of replaced[1] return */
    uint64_t replaced[RECALL_REPLACED_MAX];
    size_t replaced_count;
    /* The leaf in which its results stood before: as they are, or as an older version.
     * UINT64_MAX: there is none. */
    uint64_t follows;
};
/* STATUS_OK; STATUS_MALFORMED: it is no pub entry; STATUS_NEWER: a later release wrote it. */
MUST_USE enum status recall_entry_read(struct view bytes, struct recall_entry *out);

/* What became of the results that this entry replaces, as people see it: 1 corrected, 2
 * withdrawn. */
uint8_t recall_entry_what(const struct recall_entry *e);

/* Begin a message that says that the leaf `by` replaced the leaf `old`.  It points to `origin`
 * and `leaves`. */
Hr__Recall recall_message(const char *origin, uint64_t old, uint64_t by,
                          Hr__WireLeaf leaves[2]);

enum {
    RECALL_SEARCHED_MAX = 4096,
    RECALL_VERSIONS_MAX = 64, /* so many earlier leaves of a result are looked at */
    /* Recalls of what followed one used leaf that count as used, too.  Of what follows what,
     * this home knows only what the issuer says. */
    RECALL_FOLLOWED_MAX = 64
};

/* Find the entry that replaced `leaf`: the first entry of the same log that names the leaf,
 * under the same token. Only the newest RECALL_SEARCHED_MAX entries of the token are searched.
 * `withdraw` may be NULL.
 * STATUS_NOT_FOUND  this copy of the log has no replacement, or does not have the leaf. */
MUST_USE enum status recall_replaced(struct store_txn *txn, uint32_t log, uint64_t leaf,
                                     uint64_t *by, bool *withdraw);

/* When only a part of the results of `leaf` was replaced, the others were published again
 * behind that, in an entry of their own: find it.  `by`: the entry that replaced the leaf.  So
 * it is with a newer version that could not stand under the same token.
 * STATUS_NOT_FOUND  there is none. */
MUST_USE enum status recall_rest(struct store_txn *txn, uint32_t log, uint64_t leaf,
                                 uint64_t by, uint64_t *rest);

/* Find all entries that keep results of `leaf` when `by` replaces it: those published again
 * behind `by`, those into which earlier confirmations had split it, and its reissues. */
MUST_USE enum status recall_parts(struct store_txn *txn, uint32_t log, uint64_t leaf,
                                  uint64_t by, uint64_t parts[RECALL_VERSIONS_MAX],
                                  size_t *count);

/* Go back to the leaf in which these results stood before.  Unless `changed` is NULL, it tells
 * whether they had another value there.
 * STATUS_NOT_FOUND  there is none, or this home has neither the entry nor a link (lineage.h).
 */
MUST_USE enum status recall_earlier(struct store_txn *txn, const char *origin, uint64_t *leaf,
                                    bool *changed);

/* Did a decision made here use this leaf, or its results where they stood before?  Who was told
 * then that another result of the report changed has to know of a change of this one, too. */
MUST_USE enum status recall_is_used(struct store_txn *txn, const char *network,
                                    const char *origin, uint64_t leaf, bool *used);
/* The same of a leaf of another member, which can say of anything that it followed what was
 * used: no more than RECALL_FOLLOWED_MAX are believed for one used leaf.  *followed is its row
 * of that kind, in which a recall that is believed has to be counted; its leaf is `leaf` if
 * that itself was used. */
MUST_USE enum status recall_concerns_us(struct store_txn *txn, const char *network,
                                        const char *origin, uint64_t leaf,
                                        struct recall_row *followed, bool *used);

/* Write the RECALL message which proves that `by` replaced `old` in our log `origin`.
 * STATUS_NOT_FOUND  no signed head covers `by` yet.
 * STATUS_REFUSED    `by` does not replace `old`.
 * STATUS_TOO_BIG, or a status of the store. */
MUST_USE enum status recall_proof_make(struct store_txn *txn, const char *origin, uint64_t old,
                                       uint64_t by, uint8_t *out, size_t max, size_t *count);

/* Check a notice from outside against the keys of the log's author.
 * STATUS_OK             the notice is proven; *what is the replacing entry.
 * STATUS_MALFORMED      two different logs, `old` not before `by`, or fields of a wrong
 *                       length.
 * STATUS_REFUSED        the entry does not replace `old`, or the head is of another log.
 * STATUS_BAD_PROOF, STATUS_BAD_SIGNATURE, STATUS_UNKNOWN_KEY and others: see
 * checkpoint_open and tree_check_inclusion. */
MUST_USE enum status recall_proof_check(const Hr__Recall *m, const struct note_key *keys,
                                        size_t key_count, int64_t now_s,
                                        struct recall_entry *what);

#endif
