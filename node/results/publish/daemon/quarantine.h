/* publish/daemon/quarantine.h: what the files daemon/quarantine*.c share with each other and
 * with publishing. */
#ifndef NODE_PUBLISH_DAEMON_QUARANTINE_H
#define NODE_PUBLISH_DAEMON_QUARANTINE_H

#include "node/core/engine/core.h"
#include "node/results/publish/publisher.h"

/* ---- quarantine_waiting.c ---- */

/* The `message` of quarantine/due.h for the bytes whose stand_in_owner is `owner`. */
uint64_t quarantine_message_of(const struct engine *engine, const char *owner);

/* Call this when the publisher has added a message.  If its patient is unknown, it comes to
 * await its keys; if it was published, it wakes those that speak against it; and if it
 * takes back a report that waits, that is stored.  Of the report's `meta`,
 * "waits_as" is the stand_in_owner of the bytes that the caller will quarantine, and "kept_as"
 * the id of the record that is being retried. */
MUST_USE enum status quarantine_note_outcome(const struct engine *engine,
                                             struct publisher *publisher,
                                             const struct publish_message *message,
                                             const json_t *meta, enum publish_outcome outcome);

/* Read a record's id, which is its hash in hexadecimal.  `id` may be NULL. */
bool quarantine_parse_id(const char *id, struct hash *out);

/* ---- quarantine_limits.c ---- */

/* The bytes that one MLLP sender may have in the quarantine. */
uint64_t quarantine_share_bytes(const struct engine *engine);
/* The first quarter that a look-up searches in any network.  It is 0 if that is uncertain. */
uint32_t quarantine_first_quarter(const struct engine *engine);
/* Raise the tasks about shares that are nearly or wholly used.  `counts` is the status of the
 * quarantine, and gets "full" and "dropped". */
MUST_USE enum status quarantine_warn_of_shares(const struct engine *engine,
                                               struct store_txn *txn, json_t *status,
                                               json_t *counts);

#endif
