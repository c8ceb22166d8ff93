/* charter/excerpt.h: the rows of a stored quality document that `huren status` needs. */
#ifndef NODE_CHARTER_EXCERPT_H
#define NODE_CHARTER_EXCERPT_H

#include "node/core/charter/document.h"
#include "store/charter.h"

/* Read a document in part: all rows of `institution`, and the first row of every other one,
 * which tells charter_lacks_quality that it has rows.  The cost grows with the number of
 * institutions, not of rows.  Never decide with such a document.
 * STATUS_OK, STATUS_CORRUPT, or a status of the store. */
MUST_USE enum status charter_excerpt_read(struct store_txn *txn,
                                          const struct store_charter_key *key, struct view note,
                                          uint32_t row_count, const char *institution,
                                          struct charter_document *out);

#endif
