/* lookup/answer/other_assays.h: lists what may speak against a result of another assay, such as
 * a blood gas hemoglobin of 78 after a blood count with 130.  The client compares the list with
 * each result (caveat_assay.c), also with those of another network.  Pure but for memory. */
#ifndef NODE_LOOKUP_OTHER_ASSAYS_H
#define NODE_LOOKUP_OTHER_ASSAYS_H

#include "node/exchange/lookup/answer/value.h"
#include "proto/answer.pb-c.h"

/* Fill answer->assays.  A normal value is listed only behind a critical one, and as if it were
 * unrated.  A value that may not be shown is described only by its report. */
void other_assays_list(const struct values *all, Hr__Answer__Lookup *answer);

/* Afterwards, for a comparison of networks, append an entry without `value`.  It says that an
 * unread report may be newer than any result of `asked` that is older than `examined_ms`.  The
 * list has room for one entry for each ordered item, and one for "", which means every test. */
void other_assays_add_unread(struct lookup *lookup, const char *asked, int64_t examined_ms,
                             Hr__Answer__Lookup *answer);

#endif
