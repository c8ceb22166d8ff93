/* lookup_totals.h: the exchange log's entry with the totals of a member's look-up rate
 * (LookupTotals of proto/log.proto).  Pure. */
#ifndef NODE_LOGS_LOOKUP_TOTALS_H
#define NODE_LOGS_LOOKUP_TOTALS_H

#include "proto/log.pb-c.h"

/* Build the entry for `member`, which is "" for the node's own institution.  The entry points
 * to `carrier`, `totals` and `member`. */
Hr__ExchEntry lookup_totals_entry(Hr__CharterAdopted *carrier, Hr__LookupTotals *totals,
                                  const char *member, int64_t at_ms);

/* Return the totals that an entry states, or NULL if it is of another kind. */
const Hr__LookupTotals *lookup_totals_of(const Hr__ExchEntry *entry);

#endif
