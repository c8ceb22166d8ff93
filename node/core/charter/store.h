/* charter/store.h: charters in the store of a home. */
#ifndef NODE_CHARTER_STORE_H
#define NODE_CHARTER_STORE_H

#include "node/core/charter/charter.h"
#include "store/charter.h"

/* The store's value for this kind. */
enum store_charter charter_store_kind(enum charter_kind kind);

/* Make the charter of a network from the documents in the store: all roots, and of each
 * other kind the newest version that no root declared void.  The lowest root is the trusted
 * one.
 *
 * STATUS_OK
 * STATUS_NOT_FOUND  no root was adopted for this network.
 * STATUS_CORRUPT    the stored documents do not form a charter; see `reason`.
 * Or a status of the store. */
MUST_USE enum status charter_store_load(struct store_txn *txn, const char *network,
                                        struct charter **out,
                                        char reason[CHARTER_REASON_CHARS]);

/* The same with roots and policy alone: members and quality of a province take seconds. */
MUST_USE enum status charter_store_load_rules(struct store_txn *txn, const char *network,
                                              struct charter **out,
                                              char reason[CHARTER_REASON_CHARS]);

/* The same as of a moment: of each kind the newest document that was issued by then, up to the
 * usual difference of clocks.  Roots are those of today. */
MUST_USE enum status charter_store_load_at(struct store_txn *txn, const char *network,
                                           int64_t at_s, struct charter **out,
                                           char reason[CHARTER_REASON_CHARS]);

/* Make a charter of all roots and one document of `kind` besides: the newest whose version is
 * at most *version, which becomes its version.  So a decision of the past can be checked.  A
 * version that a root declared void later is not in it.  Statuses as charter_store_load;
 * STATUS_NOT_FOUND also if there is no such document. */
MUST_USE enum status charter_store_load_one(struct store_txn *txn, const char *network,
                                            enum charter_kind kind, uint64_t *version,
                                            struct charter **out,
                                            char reason[CHARTER_REASON_CHARS]);

/* How to spare the work of a large quality document.  Each member may be NULL. */
struct charter_loading {
    const struct charter *before;           /* what is unchanged is taken from it */
    const struct charter_document *adopted; /* likewise */
    const char *excerpt_for; /* load only the excerpt for this institution (excerpt.h) */
};

/* As charter_store_load. */
MUST_USE enum status charter_store_reload(struct store_txn *txn, const char *network,
                                          struct charter_loading how, struct charter **out,
                                          char reason[CHARTER_REASON_CHARS]);

/* Read one stored version, in force or not, as a file (charter_file_encode).  *file is
 * allocated; the caller frees it.  STATUS_NOT_FOUND, or a status of the store. */
MUST_USE enum status charter_store_file(struct store_txn *txn, const char *network,
                                        enum charter_kind kind, uint64_t version,
                                        uint8_t **file, size_t *file_count);

/* Check that the store has no other text of this version, for example one that was declared
 * void.  If it has, this document cannot be stored, and the authority must issue a higher
 * version.
 * STATUS_OK: there is none; STATUS_FORK: there is one; or a status of the store. */
MUST_USE enum status charter_store_vet(struct store_txn *txn,
                                       const struct charter_header *head);

/* charter_check_notice with the policy documents of the store, for a document that a person
 * signs or adopts.  STATUS_OK for other kinds, for versions that would not come into force,
 * and while `c` (may be NULL) has no policy.  Else a status of charter_check_notice or of the
 * store. */
MUST_USE enum status charter_store_notice(struct store_txn *txn, const struct charter *c,
                                          const struct charter_document *next, int64_t now_s,
                                          char reason[CHARTER_REASON_CHARS]);

/* Store an adopted document, or one whose note has new merged signatures.  Returns a status
 * of the store. */
MUST_USE enum status charter_store_put(struct store_txn *txn, const struct charter_document *d);

#endif
