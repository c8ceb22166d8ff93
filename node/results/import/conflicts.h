/* conflicts.h: keeps the alarm of a result whose code and name mean different tests.
 *
 * Such a result is published unmapped, so no reader knows its critical limits.  The issuer
 * therefore sets the critical flag, which every release obeys, and says so in a note.  Pure. */
#ifndef NODE_IMPORT_CONFLICTS_H
#define NODE_IMPORT_CONFLICTS_H

#include "node/results/import/run.h"

/* Remember the conflict that import_find_result has found for `result`, if any. */
void conflicts_add(struct import_run *run, struct draft *draft, Hr__Item *result,
                   struct code_conflict conflict);

/* Flag each remembered result that is still unmapped, and is critical as either test. */
void conflicts_flag(struct import_run *run, const struct draft *draft);

/* Remove that flag and its note from a published result that has got an item. */
void conflicts_unflag(struct import_run *run, Hr__Item *result);

#endif
