/* import/isolates.h: gives each organism of a culture one result, whichever reader found it.
 * The sender's rows keep their fields, because these identify what is published.  Pure. */
#ifndef NODE_IMPORT_ISOLATES_H
#define NODE_IMPORT_ISOLATES_H

#include "node/results/clinical/culture.h"
#include "node/results/import/run.h"

/* Does the text name an antimicrobial drug? */
bool isolate_names_drug(struct view text);

/* Is this the name of a culture?  That of a circumstance, such as 培养时间 (incubation time),
 * is not. */
bool isolate_names_culture(struct view name);

/* May both rows be of one specimen, bottle and draw? */
bool isolate_same_specimen(const Hr__Report *report, const Hr__Item *a, const Hr__Item *b);

/* Is this the row that reports the growth of one of the report's organisms? */
bool isolate_is_result(const Hr__Report *report, const Hr__Item *item);

/* Does the row only describe a culture that another row reports, as a drug or a colony count
 * does?  No order seeks it, so it needs no item. */
bool isolate_is_detail(const Hr__Report *report, const Hr__Item *item);

/* Clear the codes that drug and colony count rows merely inherited from their culture, and link
 * such a count to its organism. */
void isolates_uncode_drugs(Hr__Report *report);

/* Return the culture item for this row's specimen, or else the item for bacterial
 * identification. */
const struct catalog_item *isolate_item(const struct import_run *run, const Hr__Report *report,
                                        const Hr__Item *item);

/* Give a culture's item to those of its rows that state growth or no growth.  Then add a result
 * for each organism that only other rows name, such as its susceptibilities. */
void isolates_add(struct import_run *run, struct draft *draft);

#endif
