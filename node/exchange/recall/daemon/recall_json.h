/* recall/daemon/recall_json.h: describes one recall as a row of `recall list`.  The row names
 * the affected decisions and their visits, so that the hospital can find whom to tell.  Its
 * field "patient" has only both ends of the patient's number. */
#ifndef NODE_RECALL_JSON_H
#define NODE_RECALL_JSON_H

#include "node/exchange/recall/daemon/readers.h"
#include "node/exchange/recall/daemon/recall.h"
#include "node/exchange/recall/rows.h"

/* Whether a member has had `hours` in which it could have answered this node's recall.  The
 * caller must check that the recall is still unacknowledged. */
bool recall_is_overdue(struct network *network, struct store_txn *txn,
                       const struct recall_row *row, uint64_t hours);
bool recall_has_left(const struct network *network, const char *who);

/* Describe a recall of our own result. */
json_t *recall_told_json(struct network *network, struct store_txn *txn,
                         const struct recall_row *row, uint64_t hours);
/* Describe another member's recall.  The caller releases *out after a failure too. */
MUST_USE enum status recall_heard_json(const struct recall_reader *reader,
                                       struct store_txn *txn, const struct recall_row *row,
                                       json_t **out);

#endif
