/* narrative_result.h: gives a result to a laboratory's report that has no value.  Pure. */
#ifndef NODE_IMPORT_NARRATIVE_RESULT_H
#define NODE_IMPORT_NARRATIVE_RESULT_H

#include "node/results/import/run.h"

/* Make the report's conclusion, findings or file the value of its tests, or else of its title.
 * A text that only announces a result leaves the value empty. */
void narrative_take(struct import_run *run, struct draft *draft);

/* Classify a result that narrative_take made.  SAID_ELSEWHERE means that it is shown, but
 * cannot satisfy an order. */
enum said_value narrative_says(const struct import_run *run, const Hr__Report *report,
                               const Hr__Item *item);

#endif
