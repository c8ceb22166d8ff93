/* twins.h: finds the reports that tell of one tube or study twice.
 *
 * Two laboratory reports are twins if their days are at most one apart, they share two or more
 * numeric results, and all their shared results are equal.  Two examinations need different
 * members, and the same day, findings and conclusion.  One member's two reports must be of one
 * day, because its other days are other draws, and of two times, because measurement.h ranks
 * the values of one time.  A restricted report, or one whose patient is in doubt, has no twin.
 * Twins stay twins when one corrects a value, but that value is no longer shared.
 *
 * One twin leads, and the shared values of the other are its copies (relations.h).  A copy has
 * the time of its original, and rechecks nothing.  Pure. */
#ifndef NODE_LOOKUP_TWINS_H
#define NODE_LOOKUP_TWINS_H

#include "node/exchange/lookup/relations.h"

/* Return whether, by their summaries, two current laboratory reports may be twins. */
bool twins_may_be(const struct candidate *one, const struct candidate *other);

/* Return the value with which `other`, another member's report, may repeat the value `item` of
 * `leaf`, or NULL.  One equal value is enough here, because it only decides who is told of a
 * correction. */
const Hr__Item *twins_find_equal(const struct lookup_leaf *leaf, const Hr__Item *item,
                                 const struct lookup_leaf *other);

/* Note the copies among the values of the opened reports.  Call this after
 * changes_elsewhere_find. */
void twins_find(struct lookup *lookup);

#endif
