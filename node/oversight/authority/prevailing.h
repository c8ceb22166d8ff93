/* authority/prevailing.h: asks the rules about what a draft excludes or fails, and names those
 * that recognize it all the same.  Pure. */
#ifndef NODE_AUTHORITY_PREVAILING_H
#define NODE_AUTHORITY_PREVAILING_H

#include "proto/base.h"

#include "node/oversight/authority/comparing.h"
#include "proto/page.h"

/* Warn of the items that a list excludes in vain.  `record` is the list's (table_record.h). */
void prevailing_over_list(const struct comparing *comparing, const json_t *record);

/* If the failed `round` of `row` leaves new results recognized, add a sentence that says under
 * which rules, and why. */
MUST_USE enum status prevailing_over_failure(const struct comparing *comparing,
                                             const Hr__QualityRow *row, const Hr__Round *round,
                                             struct page *out);

#endif
