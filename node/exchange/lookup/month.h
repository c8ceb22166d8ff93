/* month.h: the earlier draws of the last 30 days, from which an order's page shows each test's
 * course and its worst value.
 *
 * A page's look-up reads them beyond LOOKUP_HISTORY_MAX.  They are only displayed, so the page
 * advises the same as a look-up without them: they get no decision, cast no doubt on other
 * reports, and are left out unless they are reliable.  lookup.cut says which items lack a draw
 * of the month.  Pure. */
#ifndef NODE_LOOKUP_MONTH_H
#define NODE_LOOKUP_MONTH_H

#include "node/exchange/lookup/lookup.h"

enum { MONTH_REPORTS_MAX = 64 }; /* that a look-up reads for no other reason */

struct selection;

/* Return whether the look-up is a page's, and the day is among its last 30. */
bool month_has_day(const struct lookup *lookup, int64_t day);

/* Add the month's draws of the ordered items, the newest first.  Call this after all other
 * passes. */
void month_select(struct selection *selection);

/* Give up the draws of a hospital that is asked for nothing else.  Its silence would end a
 * preselection, and an answer by USB drive takes days. */
void month_spare_holders(struct lookup *lookup);

#endif
