/* recheck_kind.h: decides which kind of later result can end a value's danger.  Pure. */
#ifndef NODE_LOOKUP_RECHECK_KIND_H
#define NODE_LOOKUP_RECHECK_KIND_H

#include "node/exchange/lookup/lookup.h"

/* Return whether a value is reliable enough to count as a recheck of an earlier one.  It need
 * not be a row of the answer.  The caller must ensure that no later report of the same
 * measurement supersedes it. */
bool recheck_counts(const struct lookup *lookup, const struct lookup_leaf *leaf,
                    const Hr__Item *item, const struct assessment *assessed,
                    int64_t examined_ms);

/* Return whether a value is a number, such as "<0.01" or "7.5(已复查)", but not "3+". */
bool recheck_is_number(const Hr__Item *item);

/* Return whether a result is of a culture or a smear.  No later result ends its alarm, because
 * a second specimen does not undo what was found in the first. */
bool recheck_is_impossible(struct result earlier);

/* Return whether `later` is of a kind that can recheck the abnormal laboratory value `earlier`.
 * A number needs a number, and an alarm in words needs a number or a plain negative.  The
 * caller ensures that `later` is of the same test, and reliable (recheck_counts). */
bool recheck_kind_fits(const Hr__Item *later, struct result earlier, bool is_critical);

#endif
