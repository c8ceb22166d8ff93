/* range.h: answers requests of other members from our store: heads, ranges of tiles, entries
 * and records, charter documents, blobs.
 *
 * Source: DESIGN 6, 9, 11.  Each answer is one frame, and says how much of the requested data
 * it holds. Everything is read in one snapshot; nothing in the request is trusted. Only
 * auditors and the author may read an exchange log. Records are served only in `full`
 * networks, and only of live results; a frozen log is served only up to its serve_to. */
#ifndef NODE_GOSSIP_RANGE_H
#define NODE_GOSSIP_RANGE_H

#include "crypto/tlog/origin.h"
#include "node/core/gossip/update.h"
#include "proto/wire.pb-c.h"
#include "store/log.h"
#include "store/store.h"

enum {
    /* The most rows of a charter document that one answer covers, unchanged rows included. */
    RANGE_CHARTER_ROWS_MAX = 2048,
    /* Each answer holds so many bytes of a blob; only the last one is shorter. */
    RANGE_BLOB_BYTES = 512 * 1024,
    /* The most raw bytes in one answer: this leaves room for the message and the
     * frame's head.  Entries are given as many as fit. */
    RANGE_RAW_BYTES_MAX = FRAME_BYTES_MAX - 4096,
};

struct range_asker {
    const char *network;
    const char *institution; /* the institution that asks */
    /* Whether it is an auditor of this node.  NULL: it is no auditor at all. */
    bool (*oversees)(const struct range_asker *asker, const char *node);
    const void *ctx;  /* of `oversees` */
    bool full;        /* the network replicates records, and to this member, too */
    bool left;        /* it has left: it gets entries and records of its own logs only */
    bool brief;       /* leave out a checkpoint that the cosigned one contains */
    bool newest_only; /* All witnesses have lines, so the asker needs no older checkpoint. */
};

/* Whether the asker may learn the size and the entries of this log. */
bool range_may_read(const struct range_asker *asker, const struct origin *origin);

/* Add the head from which we make evidence, if `tell` offers a newer one.  A busy log offers a
 * new head at each stop of a drive, so its first stops would never see a majority. */
struct Hr__HeadTell;
void range_add_witnessed(struct store_txn *t, uint32_t log, struct Hr__HeadTell *tell);

/* Answer one request of kind HEAD, RANGE, CHARTER, BLOB or DIGEST (proto/frame.h): one
 * frame is appended to `u`.  *bytes is its size, to be taken from the peer's budget.
 *
 * STATUS_OK         answered, perhaps with a refusal in it.
 * STATUS_MALFORMED, STATUS_TOO_BIG  the message is malformed: an empty refusal was appended;
 *                                   count this against the peer.
 * STATUS_NO_MEMORY */
MUST_USE enum status range_answer(struct store_txn *t, const struct range_asker *asker,
                                  uint32_t session, uint32_t request, uint8_t kind,
                                  struct view message, struct gossip_update *u, size_t *bytes);

/* Append a refusal of such a request, with the reason `why` (STATUS_BUSY: the peer's budget is
 * used up). */
MUST_USE enum status range_refuse(uint32_t session, uint32_t request, uint8_t kind,
                                  enum status why, struct gossip_update *u);

/* digest.c: fill the answer with digests of a log, the oldest first, as many as fit.  `tell`
 * and `raw` live in the update. */
MUST_USE enum status digest_answer(struct store_txn *t, const char *network,
                                   const Hr__DigestAsk *ask, struct gossip_update *u,
                                   Hr__DigestTell *tell, struct view *raw);

/* Read the SHA-256 of the record that a `pub` entry names. False if the entry has no record,
 * or is a held report (no brief: DESIGN 5), which is never replicated. */
bool range_entry_sealed(struct view entry, struct hash *sealed);

/* Whether others may have the record of this leaf: it has one, and was neither replaced nor
 * withdrawn.  *sealed is the SHA-256 of the record then.  Statuses of the store. */
MUST_USE enum status range_owes_record(struct store_txn *t, const struct store_log *log,
                                       uint64_t leaf, struct hash *sealed, bool *owes);

#endif
