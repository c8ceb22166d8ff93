/* receipts.h: proofs that both sides of a look-up have logged it.
 *
 * Source: DESIGN 9.  Single look-ups are not signed.  Instead, each side sends the other within
 * RECEIPT_MS a signed checkpoint of its exch log, with inclusion proofs of the entries about
 * the look-up.  A member that does not gets no answers until it does.  Pure: time comes with
 * the calls, the engine sends and stores.
 *
 * What a member owes us outlives its sessions and our restarts.  Only the time counts during
 * which it had a session with us.  A member whose process has just started may have to wait
 * SIGNGATE_WAIT_MS before it can sign, and RECEIPT_MS begin after that.
 *
 * An honest member must always be able to pay.  So the last receipts sent over a session that
 * ended are sent again over the next one, and a refusal names the receipts that are missing.
 * Some can never come, and RECEIPT_LOST_DAY of them are written off in a day:
 * - A member that lost its exch log (a power failure, a restore) begins a new one and cannot
 *   prove entries of the old one.
 * - A question travels while the asker commits it.  If the asker is killed in this moment, its
 *   log goes on without the question.  It says so once a refusal names the entry.
 *
 * Hostile peers: whoever begins ever new exch logs, processes or sessions, or says that it lost
 * its questions, still owes all other receipts.  All lists are bounded. */
#ifndef NODE_LOOKUP_RECEIPTS_H
#define NODE_LOOKUP_RECEIPTS_H

#include <stddef.h>
#include <stdint.h>

#include "crypto/tlog/tree.h"
#include "node/core/charter/charter.h"
#include "node/core/gossip/signgate.h"
#include "proto/limits.h"
#include "proto/status.h"
#include "proto/view.h"
#include "proto/wire.pb-c.h"
#include "store/store.h"

enum {
    RECEIPT_MS = 10000,
    RECEIPT_LEAVES_AT_ONCE = 48, /* of proofs in one message */
    RECEIPT_OWED_MAX = 4096,     /* to one member, */
    RECEIPT_DUE_MAX = 4096,      /* of one member */
    RECEIPT_PAID_MAX = 512,      /* sent last, and sent again over the next session */
    RECEIPT_NAMED_MAX = 1024,    /* missing receipts that one refusal names */
    RECEIPT_LOST_DAY = 256,      /* written off in a day because the entries were lost */
    RECEIPT_REMEMBERED = 1024,   /* own entries looked through after a start */
    RECEIPT_SAVE_MS = 1000,      /* a receipt that is missing for so long is stored as due */
    RECEIPT_HEAD_BYTES_MAX = 1024,
};

struct receipts; /* opaque: of one network */

struct receipts *receipts_new(void);
void receipts_free(struct receipts *r);

/* We owe `institution` a proof of this entry of our exch log. */
void receipts_owe(struct receipts *r, const char *institution, uint64_t index);
/* `institution` owes us a proof of the entry with this hash at this index of its log.  False:
 * `origin` is not an exch log of it. */
bool receipts_expect(struct receipts *r, const char *institution, const char *origin,
                     uint64_t index, const struct hash *leaf, int64_t now_ms);
/* Our exch log was replaced by a new one: forget what we owe, because entries of the old one
 * cannot be proved any more. */
void receipts_forget(struct receipts *r);

/* Note the exch log that a member uses now.  Returns how many receipts of earlier ones were
 * written off, because they will not come. */
size_t receipts_log(struct receipts *r, const char *institution, const char *origin,
                    int64_t now_s);

/* Must this member be refused, because it owes us receipts for too long? */
bool receipts_overdue(const struct receipts *r, const char *institution, int64_t now_ms);
size_t receipts_due(const struct receipts *r, const char *institution);
/* How many receipts of this member were written off so far. */
uint64_t receipts_lost(const struct receipts *r, const char *institution);
/* The entries of the member's present exch log whose receipts are missing, for a refusal to
 * name them: their places, and the first 8 bytes of their leaf hashes. */
struct receipts_missing {
    size_t count;
    uint64_t owed[RECEIPT_NAMED_MAX], leaf[RECEIPT_NAMED_MAX];
};
void receipts_missing(const struct receipts *r, const char *institution,
                      struct receipts_missing *out);

/* A session with a member began (`instance`: the number that its process drew at its start) or
 * ended (NULL). */
void receipts_peer(struct receipts *r, uint32_t session, const char *institution,
                   const uint8_t *instance, int64_t now_ms);
/* The session to send on, which came up last; 0: none is up. */
uint32_t receipts_session(const struct receipts *r, const char *institution);

/* After a start: owe the receipts for the last entries of our exch log `log` again. */
MUST_USE enum status receipts_open(struct receipts *r, struct store_txn *txn, uint32_t log);
/* `institution` refuses us because it misses the receipts that `tell` names: owe them again. It
 * will be told which of these entries are not in our exch log `log`. */
MUST_USE enum status receipts_named(struct receipts *r, struct store_txn *txn, uint32_t log,
                                    const char *institution, const Hr__LookupTell *tell);

/* ---- what is due, in the store ------------------------------------------------------ */

/* Read what the members of `network` owe us: once, before anything else is called. */
MUST_USE enum status receipts_load(struct receipts *r, struct store_txn *txn,
                                   const char *network);
/* Whether receipts_save has anything to write.  With `all`, receipts that may still be on their
 * way count, too. */
bool receipts_unsaved(const struct receipts *r, bool all, int64_t now_ms);
/* Write what changed.  Call receipts_saved once it is committed. */
MUST_USE enum status receipts_save(const struct receipts *r, struct store_txn *txn,
                                   const char *network, int64_t now_ms);
void receipts_saved(struct receipts *r, int64_t now_ms);

/* ---- paying ----------------------------------------------------------------------- */

/* What one message says; borrowed until the next call of anything here. */
struct receipts_payment {
    const char *institution;
    uint32_t session;
    const uint64_t *indexes; /* it proves these entries; */
    const uint64_t *lost;    /* or, if not NULL, our log lacks these (receipts_missing.leaf) */
    size_t count;
};
/* The next message to send, to a member after `after` in the list (NULL: from the first on).
 * It proves only entries below `signed_size`, which a signed head covers.  False: there is
 * none. */
bool receipts_next(struct receipts *r, const char *after, uint64_t signed_size,
                   struct receipts_payment *out);
/* Pack it: entries of log `log` under the signed head `note`.  What the store said. */
MUST_USE enum status receipts_pack(struct store_txn *txn, uint32_t log, struct view note,
                                   const struct receipts_payment *p, uint8_t *out, size_t max,
                                   size_t *count);
/* Note that this message was sent. */
void receipts_paid(struct receipts *r, const struct receipts_payment *p);
/* Is anything owed over a session that is up? */
bool receipts_open_any(const struct receipts *r);

/* ---- being paid --------------------------------------------------------------------- */

/* The signed head in a receipt, for the engine to store; `count` 0: none. */
struct receipts_head {
    /* It is not signed with a key that the charter has in force.  After an exchange of keys one
     * side may know of them before the other; the member sends its receipts again. */
    bool key_unknown;
    size_t lost; /* receipts that were written off: the member says that they will not come */
    size_t count;
    uint8_t note[RECEIPT_HEAD_BYTES_MAX];
};
/* Take a frame of kind RECEIPT.  False: it is not valid. */
bool receipts_take(struct receipts *r, const struct charter *c, const char *institution,
                   struct view message, int64_t now_s, struct receipts_head *head);

#endif
