/* erased_persons.h: whose results were erased here.
 *
 * Laboratories send old results again, and a backup brings them back.  So the home remembers
 * whom it erased, as a keyed hash, and publishes nothing again that was examined before. */
#ifndef NODE_PUBLISH_ERASED_PERSONS_H
#define NODE_PUBLISH_ERASED_PERSONS_H

#include "node/publish/publisher.h"
#include "proto/ledger.pb-c.h"

enum {
    ERASED_PERSONS_MAX = 8, /* identifiers of one patient */
    ERASED_WHY_OTHER = 5    /* Erased.why of log.proto */
};

struct erased_persons {
    size_t count;
    uint8_t at[ERASED_PERSONS_MAX][HANDLE_BYTES]; /* identity_person */
};
bool erased_has(const struct erased_persons *who, const uint8_t *person, size_t bytes);

MUST_USE enum status erased_put(struct store_txn *txn, const char *network,
                                const uint8_t person[HANDLE_BYTES],
                                const Hr__ErasedPerson *said);
/* STATUS_NOT_FOUND: nothing of this person was erased.  *out lives in the arena. */
MUST_USE enum status erased_get(struct store_txn *txn, const char *network,
                                const uint8_t person[HANDLE_BYTES], struct pb_arena *arena,
                                Hr__ErasedPerson **out);
/* Go to the next one; begin with zeros.  STATUS_NOT_FOUND: there are no more. */
MUST_USE enum status erased_next(struct store_txn *txn, const char *network,
                                 uint8_t person[HANDLE_BYTES], struct pb_arena *arena,
                                 Hr__ErasedPerson **out);
/* The laboratory may publish old results of this person again.  STATUS_NOT_FOUND as above. */
MUST_USE enum status erased_lift(struct store_txn *txn, const char *network,
                                 const uint8_t person[HANDLE_BYTES]);

/* Was the patient of these identifiers erased after this report was made? */
MUST_USE enum status erased_before(struct publisher *p, const Hr__Report *report,
                                   int64_t sent_s, const Hr__Identifier *const *ids,
                                   size_t count, bool *erased);

#endif
