/* claims.h: a claim records that a polled database also holds some results of a report that
 * another channel published.
 *
 * When the report vanishes from the database, only the claimed results are withdrawn.  The key
 * in SPACE_CLAIMS is the database's handle, the other channel's handle and the person.  The
 * value is two zero bytes, where 0.6.0 expects the length of a sealed identifier, followed by a
 * hash of each result.
 */
#ifndef NODE_PUBLISH_CLAIMS_H
#define NODE_PUBLISH_CLAIMS_H

#include "node/results/publish/standing.h"

enum { CLAIM_HEAD_BYTES = 2 };

/* Claim the results that a message from a polled database shares with other channels' reports
 * in `found`. */
MUST_USE enum status claims_note(struct publisher *publisher,
                                 const struct publish_message *message,
                                 const struct found *found);

/* Find the handle under which a database's report is published: the other channel's handle in
 * its first claim, or else `handle` itself. */
MUST_USE enum status claims_handle(struct store_txn *txn, const char *network,
                                   const uint8_t handle[HANDLE_BYTES],
                                   uint8_t out[HANDLE_BYTES]);

/* Append the current ledger rows that `handle` has a claim on, and delete the claims that have
 * no such row. */
MUST_USE enum status claims_rows(struct publisher *publisher,
                                 const uint8_t handle[HANDLE_BYTES], struct rows *rows);

/* Add the steps that withdraw the results of `row` that `handle` has claimed, and that
 * republish its other results.  Afterwards the publisher acts for the row's member. */
MUST_USE enum status claims_withdraw(struct publisher *publisher,
                                     const uint8_t handle[HANDLE_BYTES],
                                     const struct ledger_row *row, uint32_t reason);

#endif
