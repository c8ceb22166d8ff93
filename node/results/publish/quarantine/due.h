/* quarantine/due.h: which records of the quarantine the worker `import --due` reads again.
 *
 * A message whose patient is unknown awaits some keys, such as the hash of its patient number
 * (local_patients.h).  When more is known of a key, its messages are woken: they await nothing
 * any longer, and their records are due.  A record stays due until it is dropped, or until its
 * retry has found that it still waits.  So a crash loses nothing.  A record is also woken when
 * a report is published against which it may speak.
 *
 * The keys are noted in the transaction that finds the patient unknown, which is before the
 * record is stored.  They therefore belong to a `message`, a keyed hash of the record's bytes.
 * A record whose message has been woken by the time that it is stored is due at once. */
#ifndef NODE_PUBLISH_QUARANTINE_DUE_H
#define NODE_PUBLISH_QUARANTINE_DUE_H

#include "proto/base.h"
#include "store/cursor.h"

/* The `day` of a message that must be kept however old it is. */
enum : uint16_t { QUARANTINE_FOR_EVER = UINT16_MAX };

/* Note that a report of `message`, which was examined on `day`, awaits `key`. */
MUST_USE enum status quarantine_await(struct store_txn *txn, uint64_t message, uint64_t key,
                                      uint16_t day);
MUST_USE enum status quarantine_wake(struct store_txn *txn, uint64_t key);

/* Note that `message` has a report with this `key`, which was examined at this Unix time, or 0.
 * Unlike an awaited key, this holds until the record is dropped. */
MUST_USE enum status quarantine_note_report(struct store_txn *txn, uint64_t message,
                                            uint64_t key, int64_t examined_s);
/* The cursor's values are the times that were noted for a key, as 8 bytes. */
struct cursor quarantine_reports(struct store_txn *txn, uint64_t key);
/* Make the records due that have a report with this key. */
MUST_USE enum status quarantine_wake_reports(struct store_txn *txn, uint64_t key);

/* Schedule a new record by what it "waits" for.  `message` is 0 if its hash is not at hand. */
MUST_USE enum status quarantine_due_add(struct store_txn *txn, const struct hash *record,
                                        const json_t *description, uint64_t message);
/* Note that the record was retried, and still waits.  `awaits_keys` says that its patient is
 * unknown, and that nothing else is wrong. */
MUST_USE enum status quarantine_due_settle(struct store_txn *txn, const struct hash *record,
                                           const json_t *description, uint64_t message,
                                           bool awaits_keys, int64_t now_s);
MUST_USE enum status quarantine_due_remove(struct store_txn *txn, const struct hash *record);
MUST_USE enum status quarantine_due_clear(struct store_txn *txn);

/* Get the last `day` of the record's reports.  It is QUARANTINE_FOR_EVER unless the record
 * awaits keys. */
MUST_USE enum status quarantine_last_day(struct store_txn *txn, const struct hash *record,
                                         uint16_t *out);

/* The cursor's names are the records that are due now or later, in the order of their hashes.
 */
struct cursor quarantine_scheduled(struct store_txn *txn);
bool quarantine_is_due(const struct cursor *scheduled, int64_t now_s);

/* Get the Unix time at which the worker has to run, or 0. */
MUST_USE enum status quarantine_next_run(struct store_txn *txn, uint64_t *out);
/* Note that the worker begins.  What is due now and stays so causes another run in an hour. */
MUST_USE enum status quarantine_begin_run(struct store_txn *txn, int64_t now_s);

#endif
