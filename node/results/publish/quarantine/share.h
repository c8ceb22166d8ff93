/* quarantine/share.h: how much of the quarantine each MLLP sender uses, and which of its
 * records are expendable.
 *
 * Who sends what nobody can read must not fill the store: beyond its share it keeps its
 * messages itself.  A record is expendable if it only lacks its patient's identity, and all its
 * reports were examined in a quarter that no look-up searches any more.  A `sender` is the
 * "file" of its records, such as "mllp:ADDRESS".  Records that came otherwise have no "room",
 * and no share. */
#ifndef NODE_PUBLISH_QUARANTINE_SHARE_H
#define NODE_PUBLISH_QUARANTINE_SHARE_H

#include "proto/base.h"
#include "store/cursor.h"

MUST_USE enum status quarantine_share_add(struct store_txn *txn, const json_t *description);
MUST_USE enum status quarantine_share_remove(struct store_txn *txn, const struct hash *record,
                                             const json_t *description);
/* Note the record's quarantine_last_day, after its message has come to await keys. */
MUST_USE enum status quarantine_note_age(struct store_txn *txn, const struct hash *record,
                                         const json_t *description);
MUST_USE enum status quarantine_clear_ages(struct store_txn *txn);

/* Find the sender's oldest expendable record, if look-ups search from `first_quarter` on.
 * STATUS_NOT_FOUND: it has none. */
MUST_USE enum status quarantine_find_expendable(struct store_txn *txn, struct view sender,
                                                uint32_t first_quarter, struct hash *out);
/* Count one more record that has been dropped to make room. */
MUST_USE enum status quarantine_count_expended(struct store_txn *txn, struct view sender);

struct quarantine_share {
    uint64_t used_bytes;
    uint64_t expended; /* records */
};

MUST_USE enum status quarantine_share_of(struct store_txn *txn, struct view sender,
                                         struct quarantine_share *out);
/* The cursor's names are the senders. */
struct cursor quarantine_senders(struct store_txn *txn);

#endif
