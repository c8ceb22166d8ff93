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

/* Begin a pass of the sweep now, or as soon as the present one ends. */
void recall_sweep_soon(struct recall *recall, int64_t now_ms);
/* Whether a pass is due or running, or its findings are not committed yet.  Of the review that
 * follows a pass only the first step counts, because a review of all uses can take minutes. */
bool recall_is_sweeping(const struct recall *recall, int64_t now_ms);

/* Fail if the scan of our own log cannot read its next entries.  Recalls may then be due that
 * no row shows yet. */
MUST_USE enum status recall_scan_check(struct recall *recall, struct store_txn *txn);

#endif
