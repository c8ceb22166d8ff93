/* lookup/daemon/acceptance.h: ends an acceptance whose visit has the test after all.
 *
 * An acceptance counts in the figures until one of these things happens:
 *
 *   - She repeats the test, which is an outcome of its own.
 *   - Her order in that visit keeps the test without a new choice (ordered.c).
 *   - Its value is in question, and a link that she has not opened keeps the test (ordered.c),
 * or the hospital's own result follows within three days (repeated.c).
 *
 * Each acceptance is found by its row in repeated.h, so no page has to remember it.  Monitoring
 * removes that row, and so ends nothing.  The log gets an entry Undone.  Its kept texts say
 * that she had relied on the value, so she is still told of a correction. */
#ifndef NODE_LOOKUP_DAEMON_ACCEPTANCE_H
#define NODE_LOOKUP_DAEMON_ACCEPTANCE_H

#include "node/exchange/lookup/daemon/repeated.h"
#include "node/exchange/recall/rows.h"
#include "proto/kept.pb-c.h"
#include "proto/log.pb-c.h"
#include "proto/pbcheck.h"

struct acceptance {
    struct network *network;
    struct store_txn *txn;
    struct recall_row outcome;
    const Hr__Decided *decided;
    const Hr__Kept *kept; /* the texts of the decision */
    const char *member;
    struct pb_box box;
};

/* Read the acceptance of a decision.  Close `out` whatever the status.
 *
 * STATUS_NOT_FOUND  Its last outcome is no acceptance, its texts were erased, or it is in a log
 *                   that a restore has ended. */
MUST_USE enum status acceptance_open(struct network *network, struct store_txn *txn,
                                     uint32_t log, uint64_t entry, struct acceptance *out);
void acceptance_close(struct acceptance *acceptance);

/* Return whether the value was recalled, or was disputed after she had accepted it.  A paper
 * report is in question once it is removed. */
bool acceptance_is_in_question(const struct acceptance *acceptance);

/* Log the end.  The caller removes the acceptance's row of repeated.h. */
MUST_USE enum status acceptance_end(struct acceptance *acceptance);

#endif
