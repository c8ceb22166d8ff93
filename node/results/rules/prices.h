/* rules/prices.h: what examinations cost: a dated list, which the policy document names by its
 * hash.
 *
 * It is a table with the columns item, yuan and from; others are ignored.  An item may have
 * several rows: the last one that begins by the day counts.  Pure. */
#ifndef NODE_RULES_PRICES_H
#define NODE_RULES_PRICES_H

#include "policy/policy.h"
#include "proto/status.h"
#include "proto/view.h"

enum { PRICE_LIST_BYTES_MAX = 4 * 1024 * 1024 };

struct price_list; /* opaque */

/* Read "25", "25.5" or "25.50" as fen.  Returns false if the text is no such amount. */
MUST_USE bool price_read_fen(struct view cell, int64_t *fen);

/* Read a list.  STATUS_OK; STATUS_MALFORMED: `error` is one line that says where and why;
 * STATUS_NO_MEMORY. */
MUST_USE enum status price_list_read(struct view table, const struct hr_catalog *catalog,
                                     struct price_list **out, char *error, size_t error_bytes);
void price_list_free(struct price_list *p); /* NULL is allowed. */

/* The price of an item on a civil day (days since 1970), in fen; -1: it has none. */
int64_t price_of(const struct price_list *p, uint64_t item, int32_t day);
/* An item's code as a number: the first bytes of its SHA-256. */
uint64_t price_item(const char *code);

#endif
