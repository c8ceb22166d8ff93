/* replaced.h: which results in our copies of others' logs were replaced or withdrawn.
 *
 * Source: DESIGN 5, 6.  In networks where every member holds the records, a record must not
 * outlive its result.  So as soon as a copy shows that a result was corrected, withdrawn or is
 * held from now on, our copy of its record is deleted, and nobody is given it any more.  The
 * entry itself stays, because proofs need it.  Which replacements are valid is said in
 * candidates.h. */
#ifndef NODE_LOGS_REPLACED_H
#define NODE_LOGS_REPLACED_H

#include "proto/status.h"
#include "store/log.h"

/* Entries were appended to this copy of a pub log in this transaction, the first one at leaf
 * `first`: note what they replace, and delete the records of that.  Statuses of the store. */
MUST_USE enum status replaced_take(struct store_txn *txn, uint32_t log, uint64_t first,
                                   const struct view *entries, size_t count);

/* Whether this result was replaced or withdrawn, as far as our copy shows.  Statuses of the
 * store. */
MUST_USE enum status replaced_is(struct store_txn *txn, uint32_t log, uint64_t leaf,
                                 bool *replaced);

/* Forget what was noted of a log, whose copy is deleted.  Statuses of the store. */
MUST_USE enum status replaced_forget(struct store_txn *txn, uint32_t log);

#endif
