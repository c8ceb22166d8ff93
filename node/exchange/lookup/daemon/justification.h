/* lookup/daemon/justification.h: whether the outcome that stands for a decision of this node is
 * a justified repeat of an eligible item. */
#ifndef NODE_LOOKUP_DAEMON_JUSTIFICATION_H
#define NODE_LOOKUP_DAEMON_JUSTIFICATION_H

#include "node/core/engine/core.h"
#include "node/exchange/recall/rows.h"

/* `outcome` is a row of the kind RECALL_OUTCOME.  A repeat whose entries or rules cannot be
 * read is not justified. */
bool justification_holds(const struct network *network, struct store_txn *txn,
                         const struct recall_row *outcome);

#endif
