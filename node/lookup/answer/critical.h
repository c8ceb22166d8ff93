/* lookup/answer/critical.h: the patient's recent critical values that no row of an order's
 * answer shows.  Pure but for memory. */
#ifndef NODE_LOOKUP_CRITICAL_H
#define NODE_LOOKUP_CRITICAL_H

#include "node/lookup/lookup.h"
#include "proto/answer.pb-c.h"

/* Set `critical_values`, the newest first, and `more_critical`, after lookup_decide.  They live
 * in the memory of the look-up; l->memory.trouble tells of a failure. */
void critical_list(struct lookup *l, Hr__Answer__Lookup *a);

#endif
