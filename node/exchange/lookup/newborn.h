/* newborn.h: opens further reports before a look-up concludes that its patient is a newborn.
 *
 * One report with a shortened name makes the full name look like a baby's (identity.h).  Any
 * report with the full name refutes that, whichever tests it has.  Pure. */
#ifndef NODE_LOOKUP_NEWBORN_H
#define NODE_LOOKUP_NEWBORN_H

#include "node/exchange/lookup/lookup.h"

enum { NEWBORN_REPORTS_MAX = 32 }; /* reports of one hospital whose names are compared */

/* Want each hospital's newest unrestricted reports.  A second call finds nothing to add.
 *
 * STATUS_OK       all of them were opened or asked for already.
 * STATUS_NOT_YET  further records are wanted, and `leaves` may have moved.
 * Otherwise it returns what the store said. */
MUST_USE enum status newborn_want_newest(struct lookup *lookup, struct store_txn *txn);

#endif
