/* watch.h: notices promptly that an issuer has forgotten to send a recall, as it does after a
 * restore. */
#ifndef NODE_RECALL_WATCH_H
#define NODE_RECALL_WATCH_H

#include "node/recall/recall.h"

enum { RECALL_WATCH_MS = 1500 }; /* between two calls: the time that a notice has to arrive */

/* Check the entries that our log copies had at the last call.  If one replaces a result that
 * was used here and no notice has come, the sweep starts.  True: more entries wait. */
bool recall_watch_copies(struct recall *r, struct store_txn *txn, int64_t now_ms);

#endif
