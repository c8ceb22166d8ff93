/* authority/cli/draft_tables.h: the records of the tables that a draft was made of
 * (authority/table_record.h).  The file HOME/drafts/NETWORK.KIND-tables has them under the
 * draft's hash, so they are never shown with another text.  The functions return exit codes. */
#ifndef NODE_AUTHORITY_CLI_DRAFT_TABLES_H
#define NODE_AUTHORITY_CLI_DRAFT_TABLES_H

#include "node/oversight/authority/cli/draft.h"

/* Store the records for `file`, the draft that `next` has made: those of the draft that it
 * amends, and next->record.  An item list replaces the earlier one's record.  Call this before
 * the draft is stored. */
MUST_USE int draft_tables_save(struct drafts *drafts, const struct charter_next *next,
                               struct view file);
/* Set *out to a new reference to the array of the draft's records, or to NULL. */
MUST_USE int draft_tables_read(struct drafts *drafts, const struct charter_document *draft,
                               json_t **out);
void draft_tables_forget(const struct drafts *drafts, enum charter_kind kind);

#endif
