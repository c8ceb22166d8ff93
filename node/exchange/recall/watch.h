/* watch.h: detects promptly that an issuer has failed to send a recall, as happens after its
 * restore, or that this node cannot read its own log to find the recalls that it owes. */
#ifndef NODE_RECALL_WATCH_H
#define NODE_RECALL_WATCH_H

#include "node/exchange/recall/recall.h"

/* The interval between calls of recall_watch_copies, which gives a notice time to arrive. */
enum { RECALL_WATCH_MS = 1500 };

/* Check the entries of the replicated logs that were new at the previous call, except for a
 * long backlog.  If one replaces a result that was used here and no notice has come, start the
 * sweep.  Returns true if newer entries wait for the next call. */
bool recall_watch_copies(struct recall *recall, struct store_txn *txn, int64_t now_ms);

/* Fail if the scan of our own log cannot read its next entries.  Recalls may then be due that
 * no row shows yet. */
MUST_USE enum status recall_scan_check(struct recall *recall, struct store_txn *txn);

#endif
