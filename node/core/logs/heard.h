/* heard.h: the stored signs of life of each member's node, from which coverage.h judges.
 *
 * A time that the clock has not reached was noted while the clock was wrong, and is ignored.
 * The functions return STATUS_OK or a status of the store. */
#ifndef NODE_LOGS_HEARD_H
#define NODE_LOGS_HEARD_H

#include "node/core/charter/charter.h"
#include "node/core/logs/coverage.h"
#include "store/store.h"

enum heard_sign {
    HEARD_COMPLETE,  /* All that the member had published by then is here. */
    HEARD_PASSED_ON, /* A state of this date came by line, from a peer that reads drives. */
    HEARD_STATE,     /* A signed state has this date. */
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

/* Read what the store knows of the node `self`, and of each member by its place in the charter.
 */
MUST_USE enum status heard_read(struct store_txn *txn, const struct charter *c,
                                const char *self, int64_t now_s, struct coverage_node *us,
                                struct coverage_member *members);

#endif
