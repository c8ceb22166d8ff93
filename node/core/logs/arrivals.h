/* arrivals.h: when this node received or published the entries of the result logs.
 *
 * Entries carry no time, so each node notes when its copy of a log reached which size.  A
 * specimen was collected before its entry arrived, so the arrival bounds the age of a report
 * that cannot be read.  A noted time may be too late, but never too early: it is exact to the
 * second for eight days, and to the day afterwards.  Pure: it uses a transaction of the store.
 */
#ifndef NODE_LOGS_ARRIVALS_H
#define NODE_LOGS_ARRIVALS_H

#include "store/store.h"

/* Note that the copy of a log grew from `old_size` to `size` entries. */
MUST_USE enum status arrivals_note(struct store_txn *txn, const char *network, uint32_t log,
                                   uint64_t old_size, uint64_t size, int64_t now_s);

/* Find when an entry arrived. *at_s is 0 if it arrived under a release that recorded no arrival
 * times. */
MUST_USE enum status arrivals_find(struct store_txn *txn, const char *network, uint32_t log,
                                   uint64_t leaf, int64_t *at_s);

#endif
