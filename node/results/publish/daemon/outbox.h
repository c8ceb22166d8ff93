/* publish/daemon/outbox.h: keeps the reports for a network that cannot publish while another
 * can, or that awaits its policy, and publishes them in their order as soon as it can.
 *
 * A report is a call "publish" of its own: the JSON of the arguments, a zero byte, and the blob
 * with its files.  It is encrypted, and cut into rows of SPACE_OUTBOX, which are named by its
 * serial number (8 bytes) and their offset (8 bytes).  The arguments {ends} and {opt_out} have
 * no blob.  A report that turns out to need a person moves to the quarantine. */
#ifndef NODE_PUBLISH_DAEMON_OUTBOX_H
#define NODE_PUBLISH_DAEMON_OUTBOX_H

#include "node/results/publish/daemon/publish.h"

/* Append report `index` of the run's RPC to the outbox of the run's network. */
MUST_USE enum status outbox_put(const struct publish_run *run, size_t index);

/* Append to the outbox a request to withdraw the stand-ins of `owner` (stand_in_owner). */
MUST_USE enum status outbox_put_end(const struct network *network, struct store_txn *txn,
                                    const char *owner);

/* Queue an opt-out, or an opt-in if `request` has the flag `in`, behind other such requests but
 * ahead of all reports. outbox_opt_out_handler, which node/app/parts.c sets, later carries it
 * out. */
MUST_USE enum status outbox_put_opt_out(const struct network *network, struct store_txn *txn,
                                        json_t *request);
extern enum status (*const outbox_opt_out_handler)(struct network *network,
                                                   struct store_txn *txn,
                                                   const json_t *request);

/* Whether the outbox holds anything, an opt-out or opt-in request, or an opt-out, respectively.
 * All return true if the store cannot be read.  While an opt-out waits, the network must
 * neither publish a report nor give one out. */
bool outbox_has_reports(const struct network *network, struct store_txn *txn);
bool outbox_has_request(const struct network *network, struct store_txn *txn);
bool outbox_has_opt_out(const struct network *network, struct store_txn *txn);

/* Whether a new report must go to the outbox, because the network cannot publish or earlier
 * reports still wait there.  Unless the report goes to other networks too, only a missing
 * policy counts, because the sender keeps what is refused. */
bool outbox_is_needed(struct network *network, struct store_txn *txn, bool has_others);

enum { OUTBOX_SERIAL_BYTES = 8 };
struct queued_report {
    uint8_t serial[OUTBOX_SERIAL_BYTES];
    uint8_t *bytes;
    struct view blob;
    struct call call; /* call.args is NULL if the report was encrypted under a lost seed */
};

/* Replace `report`, which begins as zeros, by the next report.  STATUS_NOT_FOUND: there is
 * none. */
MUST_USE enum status outbox_next(const struct network *network, struct store_txn *txn,
                                 struct queued_report *report);
MUST_USE enum status outbox_drop(const struct network *network, struct store_txn *txn,
                                 const struct queued_report *report);
void outbox_close(struct queued_report *report);

/* outbox_erase deletes from all outboxes the reports that `erasure` and the filter `concerns`
 * select; a NULL filter selects all that were queued before erasure->before_s.  With a filter,
 * a merge, a withdrawal or a change to a published report stays unless its network is deleted,
 * because those who used the report must still be told. */
typedef bool outbox_filter(void *ctx, const Hr__Patient *patient, const json_t *numbers);
MUST_USE enum status outbox_erase(struct engine *engine, struct store_txn *txn,
                                  const struct quarantine_erasure *erasure,
                                  outbox_filter *concerns, uint64_t *count);

#endif
