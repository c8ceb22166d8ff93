/* source/undated.h: the rows of a database whose change column is empty.  Pure.
 *
 * That column is often the time of the review, so such a row may be unreviewed.  It is read
 * only if its own status says otherwise. */
#ifndef NODE_SOURCE_UNDATED_H
#define NODE_SOURCE_UNDATED_H

#include "node/results/import/profile.h"
#include "node/results/source/rows.h"

struct undated {
    size_t skipped;
    size_t unclear; /* how many skipped rows are not marked as unreviewed or preliminary */
};

/* Remove the rows whose change column (index `changed`) is empty, unless their own status is
 * final, corrected or withdrawn.  Add the removed rows to `counts`.  May fail with
 * STATUS_NO_MEMORY. */
MUST_USE enum status undated_filter(const struct profile *profile, size_t changed,
                                    struct rows *rows, struct undated *counts);

#endif
