/* frequency.h: finds the ordered tests that are done often, such as the blood count of a
 * patient in chemotherapy.  Such a test is ordered because its value moves.  Pure. */
#ifndef NODE_LOOKUP_FREQUENCY_H
#define NODE_LOOKUP_FREQUENCY_H

#include "node/exchange/lookup/lookup.h"

/* Return the ordered items that were done on three days of the last thirty, at any hospital.
 * The summaries tell that, so a report counts even if the look-up has not opened it. */
struct item_set frequency_find(struct lookup *lookup);

#endif
