/* heard.h: stores the signs of life of each member's node, which coverage.h evaluates.  A
 * stored time in the future was recorded while the clock was wrong, and is ignored.  The
 * functions return STATUS_OK or a status of the store. */
#ifndef NODE_LOGS_HEARD_H
#define NODE_LOGS_HEARD_H

#include "node/core/charter/charter.h"
#include "node/core/logs/coverage.h"
#include "store/store.h"

enum heard_sign {
    /* the time of the newest session, or of the newest state whose results have all arrived */
    HEARD_COMPLETE,
    HEARD_PASSED_ON, /* the time of a signed state that a peer with USB drives relayed online */
    HEARD_STATE,     /* the time of the member's newest signed state */
    HEARD_ARRIVED    /* A newer state than any before arrived at this time. */
};

int64_t heard_believed(int64_t at_s, int64_t now_s);

MUST_USE enum status heard_get(struct store_txn *txn, const char *network,
                               const char *institution, enum heard_sign sign, int64_t now_s,
                               int64_t *at_s);
/* Keep the later of `at_s` and the stored time. */
MUST_USE enum status heard_note(struct store_txn *txn, const char *network,
                                const char *institution, enum heard_sign sign, int64_t now_s,
                                int64_t at_s);

/* Fill *us for the node `self`, and members[i] for the charter's i-th member, from the stored
 * signs of life. */
MUST_USE enum status heard_read(struct store_txn *txn, const struct charter *charter,
                                const char *self, int64_t now_s, struct coverage_node *us,
                                struct coverage_member *members);

#endif
