/* sync.h: brings our copy of a log up to a signed head.
 *
 * Source: DESIGN 9, 10; FORMATS 5.  It asks peers for, in this order:
 *   1. the tiles on the right edge of the new tree: they hash up to the root;
 *   2. the tiles above the end of our copy: they must begin with our own nodes, which
 *      proves that old and new head are consistent (RFC 9162 2.1.4);
 *   3. entries, a tile's worth (256) at a time, each checked against its node
 *      one level up (or the tile of the edge) before the caller may store it.
 * A peer that sends wrong data is identified, and at most one tile must be fetched again. Pure
 * but for memory: the caller decides which peer to ask and when to give up. */
#ifndef NODE_GOSSIP_SYNC_H
#define NODE_GOSSIP_SYNC_H

#include <stddef.h>
#include <stdint.h>

#include "crypto/tlog/tile.h"
#include "crypto/tlog/treebuild.h"
#include "proto/limits.h"
#include "proto/status.h"
#include "proto/view.h"

enum {
    /* how many tiles may be fetched ahead of the stored entries */
    SYNC_CHUNKS = 256,
    SYNC_BATCH_CHUNKS = 64,             /* largest batch, in tiles */
    SYNC_BATCH_BYTES = 8 * 1024 * 1024, /* largest batch, in bytes */
    /* received but not stored; above this, only the first chunk is asked for */
    SYNC_BYTES_MAX = 32 * 1024 * 1024,
};

enum { SYNC_TILE = 1, SYNC_ENTRIES = 2 }; /* RangeAsk.what */

/* One request for a range (RangeAsk). */
struct sync_ask {
    uint32_t what;
    uint32_t level;  /* level of the tile */
    uint64_t from;   /* index of the tile, or number of the first entry */
    uint32_t count;  /* number of hashes, or of entries */
    uint32_t prefer; /* source that sent the first part of this tile; 0: any source */
};

struct sync; /* opaque */

/* Reads `width` hashes of our own tile (level, index) from the store. */
typedef enum status (*sync_own_tile)(void *ctx, unsigned level, uint64_t index, unsigned width,
                                     struct view *out);

/* Begin to fetch what is missing between the `stored` entries that we hold and the tree of
 * `size` entries with this root. The caller has verified the signature of its head.  stored <
 * size (asserted). */
struct sync *sync_open(uint64_t stored, uint64_t size, const struct hash *root);
void sync_close(struct sync *s); /* NULL is allowed. */

/* If all new entries lie in the copy's last tile, ask for them alone, and compute the hash
 * tiles here: these would take up to 8 kB for each level.  If the root differs, the tiles are
 * fetched after all, since only they tell a fork from a lie.  Call this before sync_next. */
void sync_try_tail(struct sync *s);

/* Get the next request. It counts as sent. False: there is nothing to ask for now. */
bool sync_next(struct sync *s, struct sync_ask *out);

/* The request was refused or not answered: sync_next will return it again. */
void sync_abandon(struct sync *s, const struct sync_ask *ask);

/* Take an answer from `source` (not 0): the raw part of the frame, and the number of hashes or
 * entries that it claims to hold. *blame is the source that sent wrong data, or 0 if it is not
 * known which one did.
 *
 * STATUS_OK
 * STATUS_MALFORMED, STATUS_BAD_PROOF  wrong data; it will be asked for again.
 * STATUS_FORK       the new tree contradicts our copy. The sync is over.
 * else              a status of `own`. */
MUST_USE enum status sync_answer(struct sync *s, const struct sync_ask *ask, struct view raw,
                                 uint32_t count, uint32_t source, sync_own_tile own, void *ctx,
                                 uint32_t *blame);

/* After STATUS_FORK: a node that is final in our copy and has another value in the new tree,
 * with its path to the new root. sync_fork returns false if no such node is known. */
struct sync_fork {
    unsigned level;
    uint64_t index;
    struct hash node;
    struct hash path[TREE_PROOF_HASHES_MAX];
    size_t count;
};
bool sync_fork(struct sync *s, struct sync_fork *out);

/* Verified entries that can be appended now. */
struct sync_batch {
    uint64_t first;
    size_t count;
    /* the caller frees these two; the bytes of the entries belong to the sync until
     * sync_stored */
    struct view *entries;
    struct hash *leaves;
    bool complete; /* with this batch the copy reaches the head */
};

/* Take the next batch, only one at a time. `all`: also a small one.  STATUS_NOT_FOUND: none. */
MUST_USE enum status sync_take(struct sync *s, bool all, struct sync_batch *out);

/* The batch was stored; or, with `ok` false, it was not and will be given out again. */
void sync_stored(struct sync *s, bool ok);

/* The number of requests that wait for an answer. */
size_t sync_asked(const struct sync *s);

/* Do verified entries wait to be stored? */
bool sync_holds_entries(const struct sync *s);

#endif
