/* publishing.h: the daemon's state for publishing, and what other features may call. */
#ifndef NODE_ENGINE_PUBLISHING_H
#define NODE_ENGINE_PUBLISHING_H

#include "node/core/engine/acting.h"
#include "node/core/engine/engine.h"
#include "node/core/engine/parts.h"
#include "node/results/publish/feeds/feeds.h"
#include "node/results/publish/publisher.h"

/* A cached answer to whether peers returned entries of this node that use a newer network key
 * than its charter has.  It is valid until the next commit. */
struct behind {
    uint64_t committed; /* 1 + the engine's commit count at the check; 0 if never checked */
    uint32_t epoch;     /* the network key's epoch at the check */
    bool is;
};

/* The sender whose results were noted last, and in which quarter of an hour (feeds.h). */
struct fed {
    uint64_t step;
    char name[FEED_NAME_BYTES + 1];
};

struct publishing {
    struct publish_context context;
    struct publisher publisher; /* the open transaction's publisher; valid if `begun` */
    bool begun;
    struct behind behind;
    struct fed fed;
    bool outbox_is_empty; /* true if the outbox was found empty and nothing was added since */
    /* STATUS_OK, or why the entries returned after a restore are not replayed yet
     * (rebuild.c). */
    enum status rebuilt;
    /* whether the rebuild after a restore replayed an erasure */
    bool erased_again;
};

struct publishing *publishing_in(const struct network *network);

/* Return the context to pass to publisher_begin, with the keys that are in force now. */
const struct publish_context *engine_publish_context(const struct network *network);

/* The publisher of this transaction; the engine flushes it before the commit. */
MUST_USE enum status engine_publisher(struct network *network, struct store_txn *txn,
                                      struct publisher **out);

/* Like engine_publisher, but the publisher acts for the hosted clinic `member` (for the host if
 * "") until the next call of either function. */
MUST_USE enum status engine_publisher_for(struct network *network, const char *member,
                                          struct store_txn *txn, struct publisher **out);

/* Whether this hospital may publish in the network now.  If not, the RPC is ended with an error
 * through `sink`. */
MUST_USE bool engine_may_publish(struct network *network, struct call_sink *sink);

/* Whether this hospital may publish in the network now, for background work without a caller to
 * tell. */
bool engine_can_publish(struct network *network);
/* Whether the node may write to its journal now.  Unlike publishing, authorities and auditors
 * do that too. */
bool engine_can_journal(struct network *network);

/* Whether the publisher's tables reflect every decision in this node's log.  That is false
 * after a restore until the log has come back from peers, and the node then errs on the
 * restrictive side. */
bool engine_is_rebuilt(struct network *network, struct store_txn *txn);

/* What the operator must do while rebuild_is_incomplete holds, in the caller's language. */
const char *engine_journal_lost_text(void);

/* Return the packed report in blob `index` of the RPC "publish".  That excludes the blob's last
 * `attached` bytes, which hold the attachments and then the original `message`. */
struct view publish_packed_report(const struct call *call, size_t index);

/* Called for each step of a report of the RPC "publish", in its transaction. node/app/parts.c
 * sets it. */
extern enum status (*const publish_watcher)(struct network *network, struct store_txn *txn,
                                            const struct publish_step *step, uint64_t leaf);

/* Store the records of an RPC "quarantine".  Returns STATUS_REFUSED if their sender's quota is
 * full. */
MUST_USE enum status engine_quarantine_put(struct engine *engine, struct store_txn *txn,
                                           const struct call *call);

/* Note in the transaction that a result came from this sender. */
MUST_USE enum status engine_feed_note(struct network *network, struct store_txn *txn,
                                      const char *sender);

/* What to erase from the quarantine. */
struct quarantine_erasure {
    const char *member; /* the member whose messages are erased; NULL for all members */
    int64_t before_s;   /* only messages that came before this Unix time */
    /* Cuts the patient out of a message in place, and returns the new length.  `origin` has
     * its "sender", "file" and time "at".  If NULL, whole messages are erased. */
    size_t (*spare)(void *ctx, const json_t *origin, uint8_t *message, size_t bytes);
    void *ctx;
    bool look; /* true: count the messages, but erase nothing */
};

/* Apply an erasure to the next batch of quarantined messages (publish/daemon/quarantine.c).
 * `after` is the key of the last message examined, and *after_bytes its length, which is 0 at
 * the start. */
MUST_USE enum status engine_quarantine_erase(struct engine *engine, struct store_txn *txn,
                                             const struct quarantine_erasure *erasure,
                                             uint8_t after[HASH_BYTES], size_t *after_bytes,
                                             uint64_t *count, bool *over);

/* Whether there are set-aside entries (uncoded.h) that have not been checked against the
 * current catalog. */
bool engine_aside_is_unchecked(const struct network *network, struct store_txn *txn);
/* Call this before publishing, so that the first entries to be set aside (uncoded.h) count as
 * checked against the current catalog. */
MUST_USE enum status engine_aside_begin(const struct network *network, struct store_txn *txn);

#endif
