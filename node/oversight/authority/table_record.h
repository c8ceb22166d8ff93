/* authority/table_record.h: what the official who uploaded a table saw and answered, kept so
 * that every signer of the draft sees it too.  A record is a JSON object that is the same in
 * every language (proto/FORMATS.md).  Pure. */
#ifndef NODE_AUTHORITY_TABLE_RECORD_H
#define NODE_AUTHORITY_TABLE_RECORD_H

#include "proto/base.h"

#include "node/oversight/authority/changes.h"

struct item_preview;

/* Add the answer that `text` means `means`: "yes", "no", "-", RECORD_NO_RESULT,
 * RECORD_NOT_OURS, or any other text, which is shown as it is.  A later answer replaces an
 * earlier one. */
void record_answer(json_t *record, const char *text, const char *means);
#define RECORD_NO_RESULT "(no result)"
#define RECORD_NOT_OURS "(not ours)"

/* Add the answer about a round's title, heading, remark or note.  `failed` is the passes that
 * it overturns (round_text.passes), or NULL. */
void record_ruling(json_t *record, const char *sheet, const char *text, json_t *failed);
/* Return what such an answer does, in the words of both its choice and the draft. */
NEW_MEMORY char *record_effect(json_t *failed);

/* Add a list's answers, and its items under their sheets and sections.  The caller adds "pack".
 */
void record_list(json_t *record, const struct item_preview *preview);
/* Add the name of a member for which a round has no row. */
void record_absent(json_t *record, const char *member);

/* Add the sentences that describe the record of a table for a draft of this kind. */
void record_describe(const json_t *record, enum charter_kind kind,
                     const struct policy_set *policy, struct changes *out);

#endif
