/* withdrawals.h: the withdrawals that this node has received.
 *
 * They are kept because the withdrawn result may arrive later, or again.  A withdrawal is
 * listed under its report number with each of the patient's identifiers and local numbers, so
 * that it follows a result that waits for its identity or is moved to another patient. */
#ifndef NODE_PUBLISH_JOURNAL_WITHDRAWALS_H
#define NODE_PUBLISH_JOURNAL_WITHDRAWALS_H

#include "node/results/publish/journal/journal.h"

enum { TAKEN_BACK_MAX = 64 /* the most withdrawals in one list; the oldest are dropped */ };

/* Store and journal a withdrawal of results of `person` (identity_person; NULL: the message has
 * no valid identifier) and of the publisher's current numbers.  `stood` is a report that it
 * withdraws, or NULL; it supplies the service and collection time if the message omits them.
 * Without a collection time nothing is stored, because the sender may reuse the number. */
MUST_USE enum status taken_back_note(struct publisher *publisher,
                                     const struct publish_message *message,
                                     const uint8_t *person, const Hr__Report *stood);

/* The same for a person whose current entries are `found`.  The cancellation of a test that had
 * no result is stored apart, because it says nothing against a later value. */
struct found;
MUST_USE enum status taken_back_note_found(struct publisher *publisher,
                                           const struct publish_message *message,
                                           const uint8_t *person, const struct found *found);

/* Store a withdrawal that was deduced from a Withdraw entry, which is in the log already. */
MUST_USE enum status taken_back_deduce(struct publisher *publisher,
                                       const struct publish_message *message,
                                       const uint8_t person[HANDLE_BYTES]);

/* Void the "wrong patient" withdrawals of this report number and person. */
MUST_USE enum status taken_back_void(struct publisher *publisher, const Hr__Report *report,
                                     const uint8_t person[HANDLE_BYTES]);

/* List the stored withdrawals that may apply to this report under `id`.  `by_number` says that
 * local numbers identified the patient, so withdrawals that named another identifier apply too.
 * *out is valid until the publisher's next message. */
MUST_USE enum status taken_back_find(struct publisher *publisher, const Hr__Report *report,
                                     const Hr__Identifier *id, bool by_number,
                                     struct withdrawal **out, size_t *count);

/* Apply a journal item that stores or voids withdrawals. *changed tells whether the table
 * changed. */
MUST_USE enum status taken_back_apply(struct publisher *publisher,
                                      const Hr__WithdrawalKept *item, bool *changed);
MUST_USE enum status taken_back_apply_void(struct publisher *publisher,
                                           const Hr__WithdrawalsVoided *item, bool *changed);

#endif
