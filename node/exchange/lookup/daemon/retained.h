/* lookup/daemon/retained.h: the results that an erasure must keep for a while, and who gets
 * them. */
#ifndef NODE_LOOKUP_DAEMON_RETAINED_H
#define NODE_LOOKUP_DAEMON_RETAINED_H

#include "node/core/engine/engine.h"

/* How long an erasure waits for a member that needs the result.  A member that responds later
 * finds the result missing. */
enum { RETAINED_S = 30 * 86400 };

/* Set *needed if `member` has a recent open dispute of this node's result at `leaf`, or has yet
 * to receive it as a correction.  The report's newest version is judged, and only if it still
 * stands.  A NULL `member` means any member. */
MUST_USE enum status retained_is_needed(const struct network *network, struct store_txn *txn,
                                        uint64_t leaf, const char *member, bool *needed);

/* Set *is if the current result at `leaf` is a correction that has yet to reach `member`. */
MUST_USE enum status retained_is_on_its_way(const struct network *network,
                                            struct store_txn *txn, uint64_t leaf,
                                            const char *member, bool *is);

/* Set *withheld if the result at `leaf` awaits erasure and `member` does not need it. */
MUST_USE enum status retained_is_withheld(const struct network *network, struct store_txn *txn,
                                          uint64_t leaf, const char *member, bool *withheld);

#endif
