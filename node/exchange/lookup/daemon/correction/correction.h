/* correction.h: what became of each value that a decision here used, after its issuer corrected
 * or withdrew the report.
 *
 * A recall names a report, not a value.  Any look-up that opens the newer version compares it
 * with the values that were used (successor.c), and the node makes such a look-up by itself
 * (fetch.c).  The finding is stored in the decision's Kept, so erasing the patient erases it.
 * Look-ups (answer.c), `recall`, `status` and `outcome` all read it through state.c. */
#ifndef NODE_ENGINE_CORRECTION_H
#define NODE_ENGINE_CORRECTION_H

#include "node/exchange/lookup/daemon/lookup.h"
#include "node/exchange/recall/daemon/correction/state.h"
#include "node/results/publish/fingerprint.h"

/* ---- successor.c ---- */

/* An iterator over the recorded uses (RECALL_USE rows) of the patient's replaced or withdrawn
 * reports.  Zero it before the first call. */
struct correction_walk {
    size_t at; /* the current index in lookup.candidates */
    bool begun;
    struct recall_row use;
};
bool correction_walk_next(const struct lookup_run *run, struct store_txn *txn,
                          struct correction_walk *walk);

/* Limit an automatic look-up to the recalled reports that its member used, and to their later
 * versions.  No physician has asked for the patient's other reports. */
void correction_narrow(struct lookup_run *run, struct store_txn *txn);
/* Compare what this look-up opened with the values that were used, and store the findings. */
MUST_USE enum status correction_follow(struct lookup_run *run, struct store_txn *txn);

/* ---- answer.c ---- */

/* Set `change`, `recalled` and `decided_before` of a result.  If its value is unchanged, also
 * clear `correction`, and preselect it if only the correction prevented that. */
void correction_answer_result(const struct lookup_run *run, const struct lookup_result *result,
                              Hr__Answer__Result *other);
/* List the corrections that matter to a logged decision on this patient, and that the user who
 * looks up has not acknowledged. */
void correction_answer_list(const struct lookup_run *run, Hr__Answer__Lookup *answer);

#endif
