/* lists.h: the rows of shelf.h, for shelf.c and merge.c only.
 *
 *   name in SPACE_DIGEST           value
 *   'L' day BE32, list BE32        entries BE64, made_s BE64, into BE32 (struct shelf_list)
 *   'E' list BE32, last entry BE64 up to LIST_ROW_ENTRIES entries, BE64 each, sorted
 *   'N' number BE32                leaf BE64, origin
 *   'M'                            the last number that was given to a list or set */
#ifndef NODE_DIGEST_LISTS_H
#define NODE_DIGEST_LISTS_H

#include "node/core/digest/shelf.h"
#include "proto/bigend.h"
#include "store/kv.h"

enum {
    NUMBER_BITS = 23,
    /* A row of this many entries and its checksum fill one page of the store, so a search
     * hashes 4 KB. */
    LIST_ROW_ENTRIES = 509,
    LIST_NAME_BYTES = 1 + 4 + 8,
};

struct shelf_list {
    uint32_t day, id;
    uint64_t entries;
    int64_t made_s;
    uint32_t into; /* the id of the list into which this list is being merged, or 0 */
};

/* All lists of a network from a day on, sorted by day. The caller frees *out. */
MUST_USE enum status lists_read(struct store_txn *txn, struct view network, uint32_t from_day,
                                struct shelf_list **out, size_t *count);
/* Write the row of a list, or drop it when no entries are left. */
MUST_USE enum status lists_put(struct store_txn *txn, struct view network,
                               const struct shelf_list *list);

/* The number of the set that an entry belongs to. */
static inline uint32_t
set_number(uint64_t entry)
{
    return (uint32_t)(entry & ((1u << NUMBER_BITS) - 1));
}

/* Allocate an id for a new list. set_number of that id is non-zero and used by no stored
 * set. */
MUST_USE enum status lists_number(struct store_txn *txn, struct view network, uint32_t *out);
/* Map a set's number to its log and leaf.  The origin has at most ORIGIN_CHARS_MAX bytes. */
MUST_USE enum status lists_name_set(struct store_txn *txn, struct view network, uint32_t number,
                                    const struct shelf_place *place);

/* The first row of a list whose last entry is not below `from`. STATUS_NOT_FOUND: none. */
MUST_USE enum status list_row(struct store_txn *txn, struct view network, uint32_t list,
                              uint64_t from, uint64_t *last, struct view *entries);
MUST_USE enum status list_row_put(struct store_txn *txn, struct view network, uint32_t list,
                                  const uint64_t *entries, size_t count);
MUST_USE enum status list_row_drop(struct store_txn *txn, struct view network, uint32_t list,
                                   uint64_t last);

/* Names of rows that are about to be read, for store_kv_warm. */
struct list_names {
    struct view *at;
    uint8_t (*bytes)[LIST_NAME_BYTES];
    size_t count;
};
void list_names_open(struct list_names *names, size_t room);
void list_names_free(struct list_names *names);
void list_names_row(struct list_names *names, uint32_t list, uint64_t from);
void list_names_set(struct list_names *names, uint64_t entry);

/* Get the log and leaf of the set to which a list entry belongs.  STATUS_NOT_FOUND:
 * shelf_forget has removed the set. */
MUST_USE enum status list_place(struct store_txn *txn, struct view network, uint64_t entry,
                                struct shelf_place *out);

#endif
