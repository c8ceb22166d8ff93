/* lookup/answer/abnormal.h: adds to an answer what follows from the abnormal and critical
 * values of all opened reports, whether or not they were ordered.  Pure but for memory. */
#ifndef NODE_LOOKUP_ABNORMAL_H
#define NODE_LOOKUP_ABNORMAL_H

#include "node/exchange/lookup/lookup.h"
#include "proto/answer.pb-c.h"

/* Set `counts_as_recheck`, `rechecked`, `alarm`, `changed_from` and `related_abnormal` of each
 * row, and the answer's `critical_values`, `more_critical`, `other_abnormal`, `unresolved`,
 * `omitted` and `clinical_table`.  The answer must already hold one result for each of
 * lookup->results.  lookup->memory.trouble tells of a failure. */
void abnormal_add(struct lookup *lookup, Hr__Answer__Lookup *answer);

#endif
