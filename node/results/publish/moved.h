/* moved.h: follows a report that was moved to another patient.
 *
 * The laboratory's system does not learn of a move, so its later corrections and withdrawals
 * still name the former patient.  They must be applied to the report under its current patient.
 */
#ifndef NODE_PUBLISH_MOVED_H
#define NODE_PUBLISH_MOVED_H

#include "node/results/publish/whose.h"

/* If a move or merge took the message's report from the patient in `named`, replace `named` by
 * the report's current owner, and give the publisher that owner's local numbers. */
MUST_USE enum status moved_follow(struct publisher *publisher,
                                  const struct publish_message *message, struct named *named);

/* Set *is if the message corrects values for a patient from whom the report was moved, and
 * moved_follow cannot identify its current owner.  A person must then decide. */
MUST_USE enum status moved_is_disputed(struct publisher *publisher,
                                       const struct publish_message *message,
                                       const struct named *named, bool *is);

/* Were the results of the row `to` moved there from the row `from`, which has the same handle?
 */
MUST_USE enum status moved_between(struct store_txn *txn, uint32_t log,
                                   const struct ledger_row *from, const struct ledger_row *to,
                                   bool *was);

/* Whether `row` is the moved row `from` itself, or an earlier version under the same patient.
 * Both rows must have the same handle. */
bool moved_left_behind(const struct ledger_row *from, const struct ledger_row *row);

#endif
