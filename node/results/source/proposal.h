/* source/proposal.h: proposes a profile from a sample.  A wrong proposal may be confirmed
 * unread, so a column in doubt stays open.  Pure. */
#ifndef NODE_SOURCE_PROPOSAL_H
#define NODE_SOURCE_PROPOSAL_H

#include "node/results/import/codes/suggest.h"
#include "node/results/import/profile.h"
#include "node/results/source/rows.h"

/* Add the sample's columns to `p`.  Columns that it has keep their fields; those that a table
 * or query no longer has are dropped.  STATUS_MALFORMED, STATUS_TOO_BIG. */
MUST_USE enum status proposal_make(struct profile *p, const struct suggest *names,
                                   const struct rows *sample);

/* Write what the profile lacks before it can be used, as translated sentences, and return their
 * number. */
enum { PROPOSAL_GAPS_MAX = 4 };
size_t proposal_gaps(const struct profile *p, const char *gaps[PROPOSAL_GAPS_MAX]);

#endif
