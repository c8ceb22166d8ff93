/* entries.h: what the index says about a patient's entries.  No report is opened for that. */
#ifndef NODE_LOOKUP_ENTRIES_H
#define NODE_LOOKUP_ENTRIES_H

#include "node/exchange/lookup/lookup.h"
#include "proto/answer.pb-c.h"

/* After lookup_find, compute a number from 1 to 2^62 that changes when an entry of the patient
 * or its record arrives, or is corrected, withdrawn, erased, recalled or released to this
 * hospital.  Return the store's status. */
MUST_USE enum status entries_version(const struct lookup *lookup, struct store_txn *txn,
                                     uint64_t *out);

/* Return the look-up's lookup_leaf for a candidate, or NULL if the report was not selected. */
struct lookup_leaf *entries_leaf(const struct lookup *lookup,
                                 const struct candidate *candidate);
/* Return whether neither the index nor the issuer calls a report recalled or restricted. */
bool entries_is_shared(const struct candidate *candidate, const struct lookup_leaf *leaf);
/* Return an item's code, or NULL if the item is sensitive or the look-up's arena is
 * exhausted. */
char *entries_listed_code(struct lookup *lookup, const struct hr_item *item);

/* Describe another hospital's newest report with an alternative assay for an ordered item.
 * Return NULL if there is none, or if the look-up is for a page or card, which shows such
 * values directly. */
Hr__Answer__Critical *entries_other_assay(struct lookup *lookup, const char *ordered);

/* These fill Lookup.examinations and Lookup.recent_reports.  A failed allocation sets
 * lookup->memory.trouble. */
void entries_list_examinations(struct lookup *lookup, Hr__Answer__Lookup *answer);
void entries_list_recent(struct lookup *lookup, Hr__Answer__Lookup *answer);

#endif
