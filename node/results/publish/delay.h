/* delay.h: remembers when the versions that had to wait arrived (SPACE_DELAYS).
 *
 * If a sender states no times, only the order of arrival tells which version is the newer one.
 * The quarantine releases records in any order, and a folder may bring a copy of one at any
 * time.  A row is therefore named by a keyed hash of the report's number and values, and
 * outlasts the record.  It names no patient. */
#ifndef NODE_PUBLISH_DELAY_H
#define NODE_PUBLISH_DELAY_H

#include "node/results/publish/publisher.h"

/* Complete message->delay, before the message is published.  For a record that leaves the
 * quarantine, the caller has set `arrived_s` and `delay.waited_from`. */
MUST_USE enum status delay_recall(struct publisher *publisher, struct publish_message *message);

/* Note the arrival of a message that `waits`, or that is a copy of one that waited.  Call this
 * after publisher_add. */
MUST_USE enum status delay_note(struct publisher *publisher,
                                const struct publish_message *message, bool waits);

/* Set the `delay` of a published entry whose report has waited. */
MUST_USE enum status delay_of_entry(struct publisher *publisher, struct standing *entry);

#endif
