/* worklist/stored_io.h: the rows of SPACE_WORKLIST.
 *
 * A row is named MEMBER/ID, and holds a nonce and the encrypted JSON of an entry (review.h).
 * Its first member is its head (head.h), which can be parsed alone. */
#ifndef NODE_WORKLIST_STORED_IO_H
#define NODE_WORKLIST_STORED_IO_H

#include "proto/base.h"
#include "store/store.h"

struct stored_place {
    struct store_txn *txn;
    const char *network;
    const uint8_t *ledger_key;
};

/* Decrypt a row.  Unless `whole` is set, a published entry comes as its head, with `is_head`. A
 * row of an earlier release comes whole, with `lacks_head`. *entry is NULL if the key does not
 * fit, as after the node's seed was lost.  STATUS_CORRUPT: the row is damaged. */
enum status stored_open(const struct stored_place *place, struct view row, bool whole,
                        json_t **entry);

/* Store a whole entry of `member`. */
enum status stored_put(const struct stored_place *place, const char *member,
                       const json_t *entry);
enum status stored_drop(const struct stored_place *place, const char *member, const char *id);
/* Read the whole entry with this id.  STATUS_NOT_FOUND: there is none. */
enum status stored_get(const struct stored_place *place, const char *member, const char *id,
                       json_t **entry);

#endif
