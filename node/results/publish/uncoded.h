/* uncoded.h: published results that have no item.
 *
 * Look-ups do not find them.  When the code map gets a row for them, they are published
 * again with their item.
 *
 * An entry is set aside if the code map says that the catalog has no item for these results.
 * It needs nobody's attention until the catalog grows. */
#ifndef NODE_PUBLISH_UNCODED_H
#define NODE_PUBLISH_UNCODED_H

#include "node/results/publish/publisher.h"

/* Note an entry: as unexplained if p->uncoded, or else as set aside if a result has no item. */
MUST_USE enum status uncoded_note(struct publisher *p, const struct ledger_row *row,
                                  const Hr__Report *report);
/* Is the leaf noted as unexplained?  True also if the store cannot tell. */
bool uncoded_has(struct publisher *p, uint64_t leaf);
bool uncoded_is_aside(struct publisher *p, uint64_t leaf);
/* This does nothing if the leaf was not noted.  *was_noted: it was unexplained. */
MUST_USE enum status uncoded_drop(struct publisher *p, uint64_t leaf, bool *was_noted);

/* How many items the catalog had when the entries that are set aside were last compared with
 * it.  0: they never were. */
MUST_USE enum status uncoded_checked(struct store_txn *txn, const char *network,
                                     uint64_t *items);
MUST_USE enum status uncoded_set_checked(struct store_txn *txn, const char *network,
                                         uint64_t items);

#endif
