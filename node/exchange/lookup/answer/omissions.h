/* lookup/answer/omissions.h: lists the critical and abnormal values that have no row in an
 * answer.  Pure but for memory. */
#ifndef NODE_LOOKUP_OMISSIONS_H
#define NODE_LOOKUP_OMISSIONS_H

#include "node/exchange/lookup/answer/value.h"
#include "proto/answer.pb-c.h"

/* Set the answer's `critical_values`, `more_critical` and `other_abnormal`. */
void omissions_list_unordered(const struct values *all, Hr__Answer__Lookup *answer);

/* List in answer->unresolved the relevant critical values that may be shown, have no row and
 * were not measured again.  If a relevant report is marked critical but could not be opened,
 * list the report itself. */
void omissions_list_unresolved(const struct values *all, Hr__Answer__Lookup *answer);

/* Return the most urgent report that may have a recent critical value which the answer does not
 * show, or NULL.  Call this after lookup_decide.  It opens no report. */
Hr__Answer__Critical *omissions_most_urgent(struct lookup *lookup);

#endif
