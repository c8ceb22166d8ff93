/* erased_persons.h: the table of patients whose results this node has erased.
 *
 * Laboratories resend old results, and a backup brings them back.  So the node remembers each
 * erased patient as a keyed hash, and does not republish anything that was examined before the
 * erasure.
 */
#ifndef NODE_PUBLISH_ERASED_PERSONS_H
#define NODE_PUBLISH_ERASED_PERSONS_H

#include "node/core/ledger/withheld.h"
#include "node/results/publish/publisher.h"
#include "proto/ledger.pb-c.h"

enum {
    ERASED_PERSONS_MAX = 8, /* the most identifiers of one patient in an erasure */
    ERASED_WHY_OTHER = 5    /* the value of Erased.why (log.proto) for "other reason" */
};

struct erased_persons {
    size_t count;
    uint8_t at[ERASED_PERSONS_MAX][HANDLE_BYTES]; /* the identity_person hashes */
};
bool erased_has(const struct erased_persons *who, const uint8_t *person, size_t bytes);

MUST_USE enum status erased_put(struct store_txn *txn, const char *network,
                                const uint8_t person[HANDLE_BYTES],
                                const Hr__ErasedPerson *said);
/* Set *keeps if this person's erasure had to postpone erasing `leaf`.  Returns STATUS_NOT_FOUND
 * if the person has no erasure. */
MUST_USE enum status erased_keeps(struct store_txn *txn, const char *network,
                                  const uint8_t person[HANDLE_BYTES], uint64_t leaf,
                                  bool *keeps);
/* Advance `person`, all zeros at first, to the next erased person.  Returns STATUS_NOT_FOUND
 * after the last. */
MUST_USE enum status erased_next(struct store_txn *txn, const char *network,
                                 uint8_t person[HANDLE_BYTES], struct pb_arena *arena,
                                 Hr__ErasedPerson **out);
/* Store and journal that a person is erased at `said->at`; this sets said->size.  Nothing
 * happens if said->bars_only is set and an earlier erasure that deletes data here is still open
 * or in force. */
MUST_USE enum status erased_begin(struct publisher *publisher,
                                  const uint8_t person[HANDLE_BYTES], Hr__ErasedPerson *said);

/* Reopen this person's erasure, if one that deletes data here is in force, because a result of
 * the person came back after a restore. */
MUST_USE enum status erased_reopen(struct publisher *publisher,
                                   const uint8_t person[HANDLE_BYTES]);

/* Store and journal that old results of this person may be published again.
 * STATUS_NOT_FOUND: no erasure of the person is in force. */
MUST_USE enum status erased_lift(struct publisher *publisher,
                                 const uint8_t person[HANDLE_BYTES]);

/* Until when results of this person were erased; 0: no erasure is in force. */
MUST_USE enum status erased_until(struct publisher *publisher, const Hr__Report *report,
                                  const Hr__Identifier *id, int64_t *at_s);

/* Like erased_until, for a patient who held a local number at the time of the erasure. */
MUST_USE enum status erased_holder_until(struct publisher *publisher,
                                         const Hr__ErasedHolder *holder, int64_t *at_s);

#endif
