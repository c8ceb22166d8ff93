#include "node/oversight/audit/tail.h"

#include "proto/base.h"

#include "crypto/tlog/checkpoint.h"
#include "crypto/tlog/origin.h"
#include "crypto/tlog/treebuild.h"
#include "node/core/upgrade/glance.h"
#include "node/oversight/audit/audit.h"
#include "store/raw.h"

/* the most tile levels of a Merkle tree, at 8 tree levels each */
enum { LEVELS = 64 / 8 };
/* The store's pages are released each time this many entries have been read. */
enum { FORGET_ENTRIES = 16384 };

enum status
tail_signed_root(const struct held *held, const struct charter *charter, const char *origin,
                 struct hash *root)
{
    struct audit_keys keys;
    struct note note;
    struct checkpoint head;
    audit_keys_of(charter, text_view(origin), NULL, &keys);
    if (note_parse((struct view){held->note, held->note_count}, &note) != STATUS_OK ||
        checkpoint_parse(note.text, &head) != STATUS_OK || !text_is(head.origin, origin) ||
        !audit_by_author(&keys, &note)) {
        return STATUS_BAD_SIGNATURE;
    }
    *root = head.root;
    return STATUS_OK;
}

/* Extend the Merkle tree's right edge by the subtrees of one partial tile. */
static enum status
add_tile(struct tree_edge *edge, unsigned level, struct view hashes)
{
    struct tree_edge part = {0};
    for (size_t at = 0; at < hashes.count; at += HASH_BYTES) {
        struct hash node;
        memcpy(node.bytes, hashes.bytes + at, HASH_BYTES);
        TRY(tree_edge_append(&part, &node, NULL, NULL));
    }
    memcpy(edge->nodes + __builtin_popcountll(edge->size), part.nodes,
           (size_t)__builtin_popcountll(part.size) * sizeof *part.nodes);
    edge->size += part.size << 8 * level;
    return STATUS_OK;
}

static enum status
edge_at(const struct held *held, uint64_t size, struct tree_edge *edge)
{
    struct store_txn *txn;
    enum status st = STATUS_OK;
    edge->size = 0;
    TRY(store_begin_read(held->store, &txn));
    for (unsigned level = LEVELS; st == STATUS_OK && level-- > 0;) {
        const uint64_t nodes = size >> 8 * level;
        const unsigned width = (unsigned)(nodes % TILE_HASHES);
        struct view hashes;
        if (width > 0) {
            st = store_tile_get(txn, held->log, level, nodes / TILE_HASHES, width, &hashes);
            THEN(st, add_tile(edge, level, hashes));
        }
    }

    store_abort(txn);
    return st;
}

static bool
has_root(const struct tree_edge *edge, const struct hash *root)
{
    struct hash ours;
    tree_edge_root(edge, &ours);
    return hash_equal(&ours, root);
}

bool
tail_continues(const struct held *held, uint64_t size, const struct hash *root)
{
    struct tree_edge edge;
    return size == 0 || (size <= held->size && edge_at(held, size, &edge) == STATUS_OK &&
                         has_root(&edge, root));
}

int64_t
tail_date(const struct held *held, uint64_t index)
{
    struct store_txn *txn;
    struct view entry;
    struct glance glance;
    if (index >= held->size || store_begin_read(held->store, &txn) != STATUS_OK) {
        return INT64_MAX;
    }
    const bool is_dated = store_entry_get(txn, held->log, index, &entry) == STATUS_OK &&
                          glance_read(entry, &glance) == STATUS_OK && !glance.newer &&
                          glance.at_ms < INT64_MAX;
    store_abort(txn);
    return is_dated ? (int64_t)glance.at_ms : INT64_MAX;
}

/* A binary search could stop at a run of entries that a wrong clock dated in the future.  This
 * search ends only when none of the entries 1, 2, 4, ... places ahead is dated before
 * `until_ms`. */
uint64_t
tail_cut(const struct held *held, uint64_t from, int64_t until_ms, struct hash *root)
{
    const uint64_t longest = UINT64_C(1) << 40;
    struct store_txn *txn;
    struct hash cut;
    uint64_t end = from;
    for (uint64_t step = longest; step > 0;) {
        const bool is_earlier = tail_date(held, end + step - 1) < until_ms;
        end += is_earlier ? step : 0;
        step = is_earlier ? longest : step / 2;
    }
    if (++end >= held->size || store_begin_read(held->store, &txn) != STATUS_OK) {
        return held->size;
    }

    const enum status st = store_root_at(txn, held->log, end, &cut);
    store_abort(txn);
    if (st != STATUS_OK) {
        return held->size;
    }

    *root = cut;
    return end;
}

/* Append a full tile by its root.  The roots of the tiles form a tree with the same edge. */
static enum status
append_tile_root(struct tree_edge *edge, const struct hash *root)
{
    assert(edge->size % TILE_HASHES == 0);
    edge->size /= TILE_HASHES;
    const enum status st = tree_edge_append(edge, root, NULL, NULL);
    edge->size *= TILE_HASHES;
    return st;
}

/* Read the entries from edge->size to the end of their tile, pass them to `take`, and append
 * their hashes to `edge`. */
static enum status
read_tile(const struct held *held, struct tree_edge *edge, tail_entry_fn take, void *ctx)
{
    struct view entries[TILE_HASHES];
    struct store_txn *txn;
    const uint64_t left = held->size - edge->size,
                   room = TILE_HASHES - edge->size % TILE_HASHES;
    const size_t wanted = (size_t)(left < room ? left : room);
    size_t got = 0;
    TRY(store_begin_read(held->store, &txn));
    enum status st = store_raw_entries(txn, held->log, edge->size, wanted, entries, &got);
    THEN(st, got == wanted ? STATUS_OK : STATUS_CORRUPT);

    /* The store has just hashed an archived tile in order to verify it. */
    struct hash root;
    const struct hash *leaves = NULL;
    if (st == STATUS_OK && got == TILE_HASHES) {
        leaves = store_raw_hashes(txn, held->log, edge->size / TILE_HASHES, entries[0], &root);
    }

    if (leaves != NULL) {
        for (size_t i = 0; take != NULL && i < got; i++) {
            THEN(st, take(ctx, edge->size + i, entries[i], &leaves[i]));
        }
        THEN(st, append_tile_root(edge, &root));
    } else {
        for (size_t i = 0; st == STATUS_OK && i < got; i++) {
            struct hash leaf;
            tree_leaf_hash(entries[i].bytes, entries[i].count, &leaf);
            st = take == NULL ? STATUS_OK : take(ctx, edge->size, entries[i], &leaf);
            THEN(st, tree_edge_append(edge, &leaf, NULL, NULL));
        }
    }

    store_abort(txn);
    if (edge->size % FORGET_ENTRIES == 0 || edge->size == held->size) {
        store_raw_forget(held->store);
    }
    return st;
}

enum status
tail_read(const struct held *held, uint64_t from, const struct hash *root, tail_entry_fn take,
          void *ctx)
{
    struct tree_edge edge;
    TRY(edge_at(held, from, &edge));
    while (edge.size < held->size) {
        TRY(read_tile(held, &edge, take, ctx));
    }
    return has_root(&edge, root) ? STATUS_OK : STATUS_BAD_PROOF;
}

enum status
tail_read_range(const struct held *held, uint64_t from, uint64_t to, const struct hash *root,
                tail_entry_fn take, void *ctx)
{
    const struct held prefix = {.store = held->store, .log = held->log, .size = to};
    struct hash prefix_root, proof[TREE_PROOF_HASHES_MAX];
    struct store_txn *txn;
    size_t count;
    if (from >= to) {
        return STATUS_OK;
    }
    TRY(store_begin_read(held->store, &txn));
    enum status st = store_root_at(txn, held->log, to, &prefix_root);
    THEN(st, store_prove_consistency(txn, held->log, to, &prefix_root, held->size, root, proof,
                                     &count));
    store_abort(txn);
    TRY(st);
    return tail_read(&prefix, from, &prefix_root, take, ctx);
}
