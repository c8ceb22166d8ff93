/* lookup/answer/equal_findings.h: lets four bottles that grew one organism raise one alarm.
 * Pure. */
#ifndef NODE_LOOKUP_EQUAL_FINDINGS_H
#define NODE_LOOKUP_EQUAL_FINDINGS_H

#include "node/exchange/lookup/answer/value.h"

/* Return whether the banner of `one` makes that of `other` needless.  Both must be alarms in
 * words of one test.  They need equal words and notes, and one kind of specimen.  No two values
 * stand for each other. */
bool finding_stands_for(const struct lookup *lookup, const struct value *one,
                        const struct value *other);

#endif
