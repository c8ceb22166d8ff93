/* quarantine/order.h: the records of the quarantine, newest first, and their number.
 *
 * A record is named by the hash of its sealed bytes, and has a description in JSON
 * (daemon/quarantine.c).  The indexes of this folder are derived from the descriptions. */
#ifndef NODE_PUBLISH_QUARANTINE_ORDER_H
#define NODE_PUBLISH_QUARANTINE_ORDER_H

#include "proto/base.h"
#include "store/cursor.h"

/* Read a record's description, which the caller owns.  STATUS_NOT_FOUND: there is no such
 * record. */
MUST_USE enum status quarantine_description(struct store_txn *txn, const struct hash *record,
                                            json_t **out);
/* When the record arrived, in Unix seconds.  It is 0 if an early release did not note that. */
uint32_t quarantine_arrival_s(const json_t *description);

MUST_USE enum status quarantine_order_add(struct store_txn *txn, const struct hash *record,
                                          const json_t *description);
MUST_USE enum status quarantine_order_remove(struct store_txn *txn, const struct hash *record,
                                             const json_t *description);
MUST_USE enum status quarantine_order_clear(struct store_txn *txn);

struct quarantine_range {
    const char *remarked_by; /* A source's kept rows, or with "" the waiting records. */
    bool without_unnamed;    /* Leave out those that wait for their patient's identity. */
    /* NULL, or the record that was read last, which may be gone, and the time "at" of its
     * description. */
    const struct hash *after;
    const char *after_at;
};

/* The cursor's names end with a record's hash, and its values are the member. */
struct cursor quarantine_newest_first(struct store_txn *txn,
                                      const struct quarantine_range *range);

struct quarantine_counts {
    json_int_t all, early, unnamed; /* `early` ones are dated in the future. */
};

/* Count the waiting records of a clinic, or with "" of all members.  Unless `unnamed` is NULL,
 * it gets that count for each member who has any. */
MUST_USE enum status quarantine_count(struct store_txn *txn, const char *clinic,
                                      struct quarantine_counts *out, json_t *unnamed);
/* When the oldest waiting record arrived, or 0. */
MUST_USE enum status quarantine_oldest_s(struct store_txn *txn, int64_t *out);

#endif
