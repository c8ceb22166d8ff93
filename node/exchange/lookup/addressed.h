/* addressed.h: is a question of another member addressed to us?
 *
 * Source: DESIGN 9, 10.  The answer to a question names what was asked for, and stands in our
 * signed exch log.  So a question that names anything but results of ours is refused without an
 * entry: otherwise any text of the asker would get into the log.  Pure: reads a snapshot of the
 * store. */
#ifndef NODE_LOOKUP_ADDRESSED_H
#define NODE_LOOKUP_ADDRESSED_H

#include "proto/log.pb-c.h"
#include "proto/status.h"
#include "store/store.h"

/* *ours: the entry is an Asked for `institution`, which is us, and each of its leaves is in one
 * of our pub logs in `network`.  Statuses of the store. */
MUST_USE enum status addressed_to_us(struct store_txn *txn, const char *network,
                                     const char *institution, const Hr__ExchEntry *entry,
                                     bool *ours);

#endif
