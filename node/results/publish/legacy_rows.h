/* legacy_rows.h: completes the ledger rows that an earlier release wrote.
 *
 * The ledger identifies a result's patient, number and version by keyed hashes.  A release that
 * computes these differently must rebuild the rows from the records, but a record can be
 * decrypted only with its patient's identifier.  So an upgrade (migration/daemon) writes
 * incomplete rows (ledger_is_complete) with only what the log says, which is enough to give
 * results out.  This file fills in the rest when a message names the patient, before the ledger
 * is searched.
 */
#ifndef NODE_PUBLISH_LEGACY_ROWS_H
#define NODE_PUBLISH_LEGACY_ROWS_H

#include "node/results/publish/publisher.h"

/* Complete the rows of this patient's results that the message may concern. */
MUST_USE enum status older_complete(struct publisher *publisher,
                                    const struct publish_message *message,
                                    const Hr__Identifier *id);

/* Complete one ledger row, in the store and in *row.  Does nothing if it is complete or its
 * record is gone.  If `id` is NULL, the record must be restricted, and supplies the identifier
 * itself. */
MUST_USE enum status older_complete_row(struct publisher *publisher, const Hr__Identifier *id,
                                        struct ledger_row *row);

struct rows;

/* Append the incomplete ledger rows that have the message's report number and are dated less
 * than 31 days from its report.  They may belong to any patient. */
MUST_USE enum status older_of_number(struct publisher *publisher,
                                     const struct publish_message *message, struct rows *rows);

#endif
