/* journal.h: records the publisher's decisions in its replicated log.
 *
 * Withdrawals, moves, grants and erasures decide who may see a result and whether it is
 * current.  The tables that hold them are caches: code that changes one adds an item here in
 * the same transaction, and rebuild.h replays the items after a restore.  The items are
 * encrypted under a key derived from the seed (PubEntry.journal of log.proto). */
#ifndef NODE_PUBLISH_JOURNAL_H
#define NODE_PUBLISH_JOURNAL_H

#include "node/results/publish/publisher.h"
#include "proto/ledger.pb-c.h"

/* Add one item: `what` is the field of JournalItem that `body` belongs in.  It is written by
 * publisher_flush at the latest.  A node without a network key adds nothing. */
void journal_add(struct publisher *publisher, Hr__JournalItem__WhatCase what, const void *body);

/* Like journal_add, for an item that no source can send again (last_decision.h). */
MUST_USE enum status journal_add_decision(struct publisher *publisher,
                                          Hr__JournalItem__WhatCase what, const void *body);

/* Add a setting (settings.h).  Call publisher_flush next, because no item may follow it. */
void journal_add_setting(struct publisher *publisher, const char *name, uint64_t digest);

/* Attach the pending items to a queued Withdraw if they fit, which saves an entry. */
void journal_attach(struct publisher *publisher);

/* Append the pending items in entries of their own.  The queue must be empty. */
MUST_USE enum status journal_write(struct publisher *publisher);

/* Decrypt the items that begin at entry *leaf, and set *leaf to the last entry that they use.
 * Call pb_close on the box whatever the status; its message is a Journal, or NULL if the entry
 * has none.  STATUS_BAD_KEY: the items were written under a seed that is lost. */
MUST_USE enum status journal_read(struct publisher *publisher, uint64_t *leaf,
                                  struct pb_box *box);

#endif
