/* lookup/answer/sharing.h: deduplicates what the results of an answer have in common, while the
 * answer travels from the daemon to a client.  Pure but for memory. */
#ifndef NODE_LOOKUP_SHARING_H
#define NODE_LOOKUP_SHARING_H

#include "proto/answer.pb-c.h"
#include "proto/base.h"
#include "proto/pbcheck.h"

/* Remove the report-level fields from each result that can share them with the result before
 * it.  In a compact answer, also remove the decision inputs that an earlier result carries.
 * Afterwards the answer is fit only for serializing. */
void sharing_fold(Hr__Answer__Lookup *answer);

/* Restore the report-level fields that sharing_fold removed.  Return STATUS_OK,
 * STATUS_MALFORMED, or memory->trouble. */
MUST_USE enum status sharing_unfold(Hr__Answer__Lookup *answer, struct pb_arena *memory);

#endif
