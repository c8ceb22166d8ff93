/* authority/cli/conclusion.h: shows, signs and publishes a draft at the end of a command.  The
 * functions return exit codes. */
#ifndef NODE_AUTHORITY_CLI_CONCLUSION_H
#define NODE_AUTHORITY_CLI_CONCLUSION_H

#include "node/oversight/authority/cli/draft.h"

void draft_print_changes(struct cli *cli, const struct document_state *state);
int draft_publish_and_print(struct drafts *drafts, const struct document_state *state);
/* Show the draft.  If `signs`, sign it with any keys in drafts->keys.  If `publishes`, publish
 * it unless it is outdated or lacks signatures. */
int draft_conclude(struct drafts *drafts, enum charter_kind kind, bool signs, bool publishes);

#endif
