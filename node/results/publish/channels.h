/* channels.h: finds versions of a report that came from another sending program, or in another
 * document.
 *
 * A report belongs to its institution, whichever channel delivered it.  The handle of a ledger
 * row includes the sending program, so SPACE_CHANNELS lists the programs that have published.
 * It also maps the keyed hash of each document's id to its handles.
 */
#ifndef NODE_PUBLISH_CHANNELS_H
#define NODE_PUBLISH_CHANNELS_H

#include "node/results/publish/erasure/erased_persons.h"
#include "node/results/publish/journal/journal.h"
#include "node/results/publish/standing.h"

/* Record the program and the document of a message, and which document it replaces. */
MUST_USE enum status channels_note(struct publisher *publisher,
                                   const struct publish_message *message,
                                   const Hr__Identifier *id);

/* Copy the names of the programs that have published to SPACE_SENDERS, each prefixed with "=".
 * The upgrade to format 7 does this, so that their messages are interpreted as before
 * (import/unexplained.h). */
MUST_USE enum status channels_keep_senders(struct store_txn *txn, const char *network);

/* Apply a DocumentReplaced journal item. *changed tells whether the table lacked it. */
MUST_USE enum status channels_apply(struct publisher *publisher,
                                    const Hr__DocumentReplaced *item, bool *changed);

/* Add the rows that other programs published under the number and day of this report. */
MUST_USE enum status channels_rows(struct publisher *publisher, const Hr__Report *report,
                                   struct rows *rows);

/* Add the rows that the report's program has published under its number for other days, up to
 * CORRECTION_DAYS away.  There are none if the number is so short that it may recur daily. */
MUST_USE enum status channels_rows_of_other_days(struct publisher *publisher,
                                                 const Hr__Report *report, struct rows *rows);

/* Add to `found` the same report of this patient, as other programs published it. */
MUST_USE enum status channels_join(struct publisher *publisher,
                                   const struct publish_message *message,
                                   const Hr__Identifier *id, struct found *found);

/* Add the rows of the document that this report replaces; none if its sender has used that id
 * for several patients. */
MUST_USE enum status channels_parent_rows(struct publisher *publisher, const Hr__Report *report,
                                          struct rows *rows);

/* Set *replaced if a document that replaces this report's document has already arrived.  That
 * does not count if the id was used for several patients, or if the report is undated or dated
 * after the replacement. */
MUST_USE enum status channels_is_replaced(struct publisher *publisher, const Hr__Report *report,
                                          bool *replaced);

/* Erase the document row `name` if none of its results is left.  With `persons`, only documents
 * of those persons are erased, and the time of a replacement is kept, as withdrawals are.  With
 * NULL, any document is erased that was not replaced since `older_s`. */
MUST_USE enum status channels_erase(struct publisher *publisher, struct view name,
                                    const struct erased_persons *persons, int64_t older_s);

#endif
