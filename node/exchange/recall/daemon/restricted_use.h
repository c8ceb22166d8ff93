/* recall/daemon/restricted_use.h: whether a notice concerns a restricted report.  Such a notice
 * names its test and values only to the physician and to the hospital's system. */
#ifndef NODE_RECALL_DAEMON_RESTRICTED_USE_H
#define NODE_RECALL_DAEMON_RESTRICTED_USE_H

#include "node/exchange/recall/daemon/correction/state.h"

/* Whether the used version or the present one is restricted, or the test is a sensitive one. */
bool use_is_restricted(const struct network *network, struct store_txn *txn,
                       const struct recall_row *use, const struct correction *correction);

/* Take the test and its values out of a use of `recall list`.  Whom to tell, and how urgently,
 * stays. */
void use_conceal(json_t *use);

#endif
