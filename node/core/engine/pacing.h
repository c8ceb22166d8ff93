/* engine/pacing.h: lets work that nobody waits for share a commit.
 *
 * A commit flushes the disk twice on the daemon's only thread, and so does the record of a
 * signature.  The daemon therefore signs several look-ups together, and stores the receipts,
 * cosignatures and few new entries of others with its next commit.  A command without a daemon
 * delays nothing. */
#ifndef NODE_ENGINE_PACING_H
#define NODE_ENGINE_PACING_H

#include "node/core/engine/core.h"

enum {
    PACING_WRITE_MS = 1000, /* the longest that a deferred write waits for another commit */
    /* How long the signing of a look-up is postponed.  It is under a second, after which a peer
     * stores the missing receipt as a debt. */
    PACING_SIGN_MS = 800,
    /* With more unsigned receipts than this, signing is not postponed, because peers limit the
     * receipts that a node may owe. */
    PACING_RECEIPTS_MAX = 64,
    /* how many recent commits the estimate of the disk's speed uses */
    PACING_SAMPLES = 15
};

/* Queue a small job like engine_write, but let it wait for another commit.  A crash loses it,
 * so it must be something that peers send again. */
void pacing_write(struct engine *engine, struct job *job, enum store_purpose purpose,
                  uint64_t bytes, enum status (*write)(struct store_txn *txn, void *ctx),
                  void (*done)(void *ctx, enum status st), void *ctx);
/* Move the deferred jobs to the end of a list, and return its new end. */
struct job **pacing_take(struct engine *engine, struct job **end);

/* Count one more receipt that this node owes for a look-up, and postpone signing the exchange
 * logs unless too many are owed. */
void pacing_postpone(struct engine *engine);
/* The earliest time to sign an exchange log that has had new entries since `grown_ms`. */
int64_t pacing_sign_ms(const struct engine *engine, int64_t grown_ms);
/* Shorten the postponement of signing after a client's RPC, because the client may go on to
 * read the signed logs. */
void pacing_called(struct engine *engine);

/* Record that a look-up took place, here or from another member.  For five minutes, a daemon's
 * pacing_has_lookups and its RPC "pace" then tell writers to keep their batches small. */
void pacing_looked_up(struct engine *engine);
bool pacing_has_lookups(const struct engine *engine);

/* Record the duration of a commit of about `bytes` bytes.  Large commits are ignored. */
void pacing_committed(struct engine *engine, uint64_t bytes, int64_t took_ms);
/* The median duration of the recent small commits. */
int64_t pacing_commit_ms(const struct engine *engine);

#endif
