/* inventory.h: lists the patient's reports at other hospitals for a page.
 *
 * The list does not depend on what was ordered, so a misread name cannot hide a report.  No
 * report is opened for it.  It omits what is restricted or sensitive, and therefore also a
 * report whose private summary is closed.  Pure but for memory. */
#ifndef NODE_LOOKUP_INVENTORY_H
#define NODE_LOOKUP_INVENTORY_H

#include "node/exchange/lookup/lookup.h"
#include "proto/answer.pb-c.h"

/* Return the list of the patient's reports, or NULL if the look-up's arena is exhausted.  Call
 * this and the functions below only after lookup_decide. */
Hr__Answer__Inventory *inventory_of(struct lookup *lookup);
/* Return whether an item, which may be NULL, is a genetic test of a tumour.  Like pathology, it
 * states a diagnosis, and so stays in the list for the whole look-back. */
bool item_is_tumour_genetics(const struct hr_item *item);
/* Return whether an item, which may be NULL, is of either kind, or reads bone marrow. */
bool item_is_diagnosis(const struct hr_item *item);
/* An entry without any test stands for a diagnosis that its issuer has withdrawn. */
static inline bool
listed_is_withdrawn(const Hr__Answer__Listed *listed)
{
    return listed->diagnosis && listed->tests == 0 && !listed->more;
}

/* Return how many current reports an inventory, which may be NULL, lists. */
size_t inventory_count(const Hr__Answer__Inventory *all);
/* Return whether this report qualifies for the inventory, whatever its age. */
bool inventory_has(struct lookup *lookup, struct candidate *candidate);
/* Return whether a recent report may have tests that are not among the answer's results. */
bool inventory_exceeds_results(struct lookup *lookup);

#endif
