/* worklist/cli/drafts.h: what follows when a table, a form or an edit changes an entry. */
#ifndef NODE_WORKLIST_CLI_DRAFTS_H
#define NODE_WORKLIST_CLI_DRAFTS_H

#include "node/results/worklist/cli/docket.h"

/* Make `entry` a draft.  `before` is its reviewed state before the change, which is kept if it
 * is the published version. */
void drafts_reopen(json_t *entry, const json_t *before);

/* Have a changed draft stored, unless its patient was erased.  While a correction waits, other
 * hospitals are told not to rely on the old value. */
enum status drafts_keep(struct docket *docket, json_t *entry);

/* Delete a draft that was never published.  Its view stays among the withdrawn entries, so that
 * a table which has it again raises a question.  It loses its rows, so no release can send it.
 */
void drafts_delete(struct docket *docket, json_t *entry);

/* End that question, because she has saved the entry. */
void drafts_undelete(struct docket *docket, json_t *entry);

/* Set the obstacle of a reviewed entry by the clinic's other entries (conflicts.h). */
enum status drafts_mark(struct docket *docket, json_t *entry);

#endif
