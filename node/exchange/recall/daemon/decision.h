/* recall/daemon/decision.h: resolves a decision ID, LOG/NUMBER, to a Decided entry of our own
 * log.
 *
 * NUMBER is usually the index of that entry.  But an older value of an item may have no entry
 * until a physician picks it.  It is only listed in Kept.older, beside the entry of a newer
 * value from the same hospital.  NUMBER then encodes that entry's index and the position in the
 * list. */
#ifndef NODE_ENGINE_DECISION_H
#define NODE_ENGINE_DECISION_H

#include "node/core/engine/core.h"
#include "node/core/logs/kept.h"
#include "proto/log.pb-c.h"

/* The most decisions that are listed beside one entry. */
enum { DECISION_OLDER_MAX = 200 };

/* Return the number in the ID of the `position`-th older decision listed beside `entry`.  Each
 * older value takes one position per rule pack, in the order of the newer value's entries.  The
 * number is below 2^53, and above any index that a log can reach. */
uint64_t engine_decision_number(uint64_t entry, size_t position);

struct decision {
    uint32_t log;
    uint64_t entry; /* the entry's index if `logged`; otherwise the number in the decision ID */
    bool logged;
    /* The hosted members that made the decision and issued the result; "" for one that is not
     * hosted. */
    const char *member, *peer_member;
    struct hash leaf; /* the entry's leaf hash; valid only if `logged` */
    /* the logged decision or, if not `logged`, what would be logged */
    Hr__Decided *decided;
    /* the texts kept beside the entry; NULL if there are none */
    Hr__Kept *kept;
    struct pb_box entry_memory, memory;
};

/* Open the decision `id`; call engine_decision_close whatever the status.  Returns
 * STATUS_NOT_FOUND if `member` made no such decision, and also for an unlogged older value
 * whose patient was erased or whose rules were replaced. */
MUST_USE enum status engine_decision_open(const struct network *network, struct store_txn *txn,
                                          const char *member, const char *id,
                                          struct decision *decision);
void engine_decision_close(struct decision *decision);

/* Like engine_decision_open, but if `id` names an older value that has no log entry yet, append
 * that entry first. */
MUST_USE enum status engine_decision_log(struct network *network, struct store_txn *txn,
                                         const char *member, const char *id,
                                         struct decision *decision);

/* Read an entry of an own exchange log, including one that this transaction appended. */
MUST_USE enum status engine_own_entry(const struct network *network, struct store_txn *txn,
                                      uint32_t log, uint64_t index, struct view *out);

#endif
