/* source/proposal.h: proposes a profile from a sample.  The operator may confirm a proposal
 * without reading it, so a doubtful column is left unassigned.  Pure. */
#ifndef NODE_SOURCE_PROPOSAL_H
#define NODE_SOURCE_PROPOSAL_H

#include "node/results/import/codes/suggest.h"
#include "node/results/import/profile.h"
#include "node/results/source/rows.h"

/* Add the sample's columns to `profile`, with proposed fields.  Columns that are already
 * assigned keep their fields.  Except in a document's profile, a column that the sample lacks
 * is dropped unless it is FIELD_TEST, unread or open.  May fail with STATUS_MALFORMED or
 * STATUS_TOO_BIG. */
MUST_USE enum status proposal_make(struct profile *profile, const struct suggest *names,
                                   const struct rows *sample);

/* Write what the profile lacks before it can be used, as translated sentences, and return their
 * number. */
enum { PROPOSAL_GAPS_MAX = 4 };
size_t proposal_gaps(const struct profile *profile, const char *gaps[PROPOSAL_GAPS_MAX]);

#endif
