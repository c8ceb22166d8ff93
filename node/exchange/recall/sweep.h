/* recall/sweep.h: finds the recalls for which no notice arrived, and reminds issuers that this
 * node relies on their results.
 *
 * A recall arises when a result is both used and replaced, in either order.  So a pass reads
 * the new entries of all publication logs, and the new uses in this node's exchange logs, each
 * from the position in a SWEPT row.  A position advances only after its findings are committed.
 * The pass then checks the WATCHED results, whose issuers may need a reminder.  Between passes,
 * a review may walk over all uses, as requested by the REVIEW row: once in each data directory,
 * after a pass had to skip entries, and after an issuer was restored.
 */
#ifndef NODE_RECALL_SWEEP_H
#define NODE_RECALL_SWEEP_H

#include "node/exchange/recall/recall.h"

/* The state of the sweep in memory.  It begins as zeros, and losing it loses no work. */
struct sweep {
    enum { SWEEP_IDLE, SWEEP_COPIES, SWEEP_USES, SWEEP_WATCHED } phase;
    char log[ORIGIN_CHARS_MAX + 1]; /* The last log that this phase has finished. */
    struct recall_row watched, reviewed;
    bool watched_begun, reviewed_begun;
    bool may_review;           /* whether a review of all uses may be due or under way */
    bool incomplete;           /* The review could not read everything. */
    struct recall_row request; /* The REVIEW row when the review began. */
    int64_t pass_ms, step_ms;  /* When the next pass and the next step may begin. */
    unsigned writes;           /* How many writes are under way. */
};

struct recall_context;
/* Run the sweep's next step if it is due. */
void sweep_step(struct recall_context *machine);
int64_t sweep_deadline_ms(const struct sweep *sweep);
/* Tell the sweep that one of its writes has ended.  If it was not committed, the pass is
 * abandoned. */
void sweep_stored(struct sweep *sweep, bool committed);

#endif
