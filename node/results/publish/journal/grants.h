/* grants.h: the table of who may get restricted reports, and until when (SPACE_RELEASE). */
#ifndef NODE_PUBLISH_GRANTS_H
#define NODE_PUBLISH_GRANTS_H

#include "node/results/publish/journal/journal.h"

/* Grant an institution access to the restricted results of this row's order until Unix time
 * `until_s`; 0 revokes the grant.  Returns STATUS_NOT_FOUND if there was none to revoke. */
MUST_USE enum status grants_change(struct publisher *publisher, const struct ledger_row *row,
                                   const char *institution, int64_t until_s);

/* Revoke the grant that was made while this leaf was current.  This needs no row, so it also
 * works for an entry that came back after a restore.  STATUS_NOT_FOUND: there was none. */
MUST_USE enum status grants_revoke_at(struct publisher *publisher, uint64_t leaf,
                                      const char *institution);

/* Apply a GrantChanged journal item.  Returns STATUS_NOT_FOUND if it revokes a grant that does
 * not exist. */
MUST_USE enum status grants_apply(struct publisher *publisher, const Hr__GrantChanged *item);

/* Revoke every grant of this leaf or its order, to whomever, and add their number to *count. */
MUST_USE enum status grants_revoke_all(struct publisher *publisher, uint64_t leaf,
                                       size_t *count);

/* Set *until_s to when an institution's grant for the order of this leaf expires, or to 0 if it
 * has none. */
MUST_USE enum status grants_until(struct store_txn *txn, const char *network, uint32_t log,
                                  uint64_t leaf, const char *institution, int64_t *until_s);

enum {
    /* A grant's key is the order's handle followed by the institution's code. */
    GRANT_NAME_BYTES_MAX = HANDLE_BYTES + INSTITUTION_CHARS_MAX,
    /* A grant's value is its expiry in Unix seconds and the leaf that was current when it was
     * made, both big-endian. */
    GRANT_VALUE_BYTES = 16
};

#endif
