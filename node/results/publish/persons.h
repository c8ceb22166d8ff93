/* persons.h: stores one encrypted identifier per patient, with which the issuer decrypts its
 * own records.
 *
 * The key in SPACE_PERSONS is `ledger_row.person`.  The value is the day and leaf of the
 * patient's latest examination, and the identifier (numbers_seal).  That leaf is the last to be
 * erased or to expire, and the row is deleted with it.  The row itself is not journaled.
 */
#ifndef NODE_PUBLISH_PERSONS_H
#define NODE_PUBLISH_PERSONS_H

#include "node/results/publish/publisher.h"

enum { PERSONS_SEALED_BYTES_MAX = 512 };

/* Keep the identifier of a row's patient. */
MUST_USE enum status persons_note(struct publisher *publisher, const struct ledger_row *row,
                                  const Hr__Identifier *id);
MUST_USE enum status persons_put(struct store_txn *txn, const char *network,
                                 const struct ledger_row *row, struct view sealed);

/* Get a person's encrypted identifier, or STATUS_NOT_FOUND. *sealed is valid until the next
 * write to the store. */
MUST_USE enum status persons_get(struct store_txn *txn, const char *network,
                                 const uint8_t person[HANDLE_BYTES], struct view *sealed);

/* Delete the patient's stored identifier if it was stored with the leaf of `row`.  Call this
 * before erasing a ledger row. */
MUST_USE enum status persons_forget(struct publisher *publisher, const struct ledger_row *row);

/* A decrypted entry of this node.  The pointers are valid until the publisher's next
 * message. */
struct reopened {
    struct ledger_row row;
    const Hr__Identifier *id;
    const Hr__Report *report;
};

/* Decrypt the record of `row`, which must belong to the member that the publisher acts for.
 * Returns STATUS_UNAVAILABLE if an earlier release did not store the identifier, or the record
 * is gone. */
MUST_USE enum status persons_open(struct publisher *publisher, const struct ledger_row *row,
                                  struct reopened *out);

/* Like persons_open, for a stored leaf of any member; the publisher acts for that member
 * afterwards.  Returns STATUS_NOT_FOUND if the leaf is not a current report. */
MUST_USE enum status persons_reopen(struct publisher *publisher, uint64_t leaf,
                                    struct reopened *out);

#endif
