/* charter/later.h: documents that were adopted before they are valid.
 *
 * A document for 1 January is signed and adopted in December.  It waits in the store, outside
 * of the charter, until its day; then it is checked once more, like a file that comes on that
 * day. */
#ifndef NODE_CHARTER_LATER_H
#define NODE_CHARTER_LATER_H

#include "node/core/charter/charter.h"
#include "store/store.h"

/* Keep a whole document.  Of each kind and version only the last one is kept.
 * STATUS_OK, STATUS_TOO_BIG, or a status of the store. */
MUST_USE enum status charter_later_put(struct store_txn *txn, const struct charter_document *d);

struct charter_later {
    enum charter_kind kind;
    uint64_t version; /* 0: begin before the first */
    int64_t valid_from_s;
    struct hash file; /* of the blob that holds it */
};
/* Find the document after `at`, which has kind and version of the last one, and put it there.
 * STATUS_OK, STATUS_NOT_FOUND, or a status of the store. */
MUST_USE enum status charter_later_next(struct store_txn *txn, const char *network,
                                        struct charter_later *at);

/* Whether a higher version is in force, or will be by this one's first day. */
bool charter_later_is_overtaken(struct store_txn *txn, const struct charter *c,
                                const struct charter_later *one);

/* Go to the next member list that waits for its day and that publishing `draft` would cancel.
 * Begin with a zeroed `at`.  False: there is none. */
bool charter_later_next_cancelled(struct store_txn *txn, const struct charter *c,
                                  const struct charter_header *draft, struct charter_later *at);

/* Forget a document, if this very file was kept; a bad copy of it drops nothing.  STATUS_OK
 * also when it was not kept, or a status of the store. */
MUST_USE enum status charter_later_drop(struct store_txn *txn,
                                        const struct charter_document *d);

/* Keep a verified document that another member passed on, unless this version waits already
 * with the same or a later time of issue and no other signatures.  Statuses as
 * charter_later_put. */
MUST_USE enum status charter_later_offer(struct store_txn *txn,
                                         const struct charter_document *d);

/* The policy documents that wait, and the packs and annexes that they name, as hashes of blobs.
 * What exceeds the limits reaches the members once it is in force. */
enum { LATER_POLICIES_MAX = 4, LATER_PACKS_MAX = 256 };
struct later_policies {
    struct hash files[LATER_POLICIES_MAX], packs[LATER_PACKS_MAX];
    size_t file_count, pack_count;
};
MUST_USE enum status charter_later_policies(struct store_txn *txn, const char *network,
                                            struct later_policies *out);

#endif
