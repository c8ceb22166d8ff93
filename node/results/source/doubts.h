/* source/doubts.h: judges what a proposal makes of its sample, and turns what looks wrong into
 * questions about columns.  A settled column is asked about again only if it is unread, and
 * either its usual value has changed or it may hold resident IDs, critical flags or deletions.
 * Pure. */
#ifndef NODE_SOURCE_DOUBTS_H
#define NODE_SOURCE_DOUBTS_H

#include "node/results/import/codes/suggest.h"
#include "node/results/import/profile.h"
#include "node/results/source/rows.h"

/* Raise a question about each doubtful column of `profile`, and record the usual value of
 * unread columns that are worth watching.  `tests` is the member "tests" of trial_run's result.
 */
MUST_USE enum status doubts_raise(struct profile *profile, const struct suggest *names,
                                  const struct rows *sample, const json_t *tests);

/* Return the translated reason for asking the operator about a column, or "" for DOUBT_NONE. */
const char *doubts_text(enum column_doubt doubt);

#endif
