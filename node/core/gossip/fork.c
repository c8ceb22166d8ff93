/* gossip/fork.c: when a log shows two histories, keeps both checkpoints and a proof that they
 * contradict each other. */
#include "proto/base.h"

#include "node/core/gossip/state.h"
#include "store/kv.h"

/* Collect Merkle nodes from the local copy of a log which prove that two checkpoints conflict.
 * `own` matches the copy, and `other` does not.  Returns false if the copy cannot prove it. */
static bool
fork_nodes(struct step *step, const struct glog *log, const struct checkpoint *own,
           const struct checkpoint *other, const struct sync_fork *at,
           struct forkproof_nodes *out)
{
    struct hash root;
    memset(out, 0, sizeof *out);
    if (!log->in_store || own->size > log->size || own->size == 0 || other->size == 0) {
        return false;
    }
    if (other->size < own->size) {
        bool seed = (other->size & (other->size - 1)) == 0;
        if (store_root_at(step->e->txn, log->id, other->size, &root) != STATUS_OK ||
            store_prove_consistency(step->e->txn, log->id, other->size, &root, own->size,
                                    &own->root, out->old + (seed ? 1 : 0),
                                    &out->old_count) != STATUS_OK) {
            return false;
        }

        /* A consistency proof omits the old root if the old size is a power of two, so add
         * it. */
        if (seed) {
            out->old[0] = root;
            out->old_count++;
        }
        return true;
    }

    uint64_t nodes = at == NULL ? 0 : own->size >> at->level;
    struct hash path[TREE_PROOF_HASHES_MAX];
    struct view tile;
    size_t count;
    if (at == NULL || at->index >= nodes || at->level % 8 != 0 ||
        store_tile_get(step->e->txn, log->id, at->level / 8, at->index / TILE_HASHES,
                       (unsigned)(at->index % TILE_HASHES) + 1, &tile) != STATUS_OK ||
        store_prove_inclusion(step->e->txn, log->id, at->index << at->level, own->size,
                              &own->root, path, &count) != STATUS_OK ||
        count < at->level) {
        return false;
    }

    out->by_node = true;
    out->level = at->level;
    out->index = at->index;
    memcpy(out->small.bytes, tile.bytes + tile.count - HASH_BYTES, HASH_BYTES);
    out->large = at->node;
    out->small_count = count - at->level; /* Skip the path's hashes below the node's level. */
    memcpy(out->small_path, path + at->level, out->small_count * sizeof path[0]);
    out->large_count = at->count;
    memcpy(out->large_path, at->path, at->count * sizeof path[0]);
    return true;
}

/* Keep two conflicting signed checkpoints and their fork proof in `log`.  Without `sure`, keep
 * them only if the proof is conclusive; `sure` means that the local copy shows the conflict. */
static void
fork_keep(struct step *step, struct glog *log, struct view ours, struct view theirs,
          const struct sync_fork *at, bool sure)
{
    uint8_t *bytes = gossip_update_take(step->u, FORKPROOF_BYTES_MAX);
    struct checkpoint one, other;
    size_t count = 0;
    bool proven = false;
    if (checkpoint_peek(ours, &one) != STATUS_OK ||
        checkpoint_peek(theirs, &other) != STATUS_OK) {
        return;
    }

    struct forkproof_nodes *nodes = xcalloc(1, sizeof *nodes);
    struct forkproof *proof = xcalloc(1, sizeof *proof);
    bool have = one.size != other.size && fork_nodes(step, log, &one, &other, at, nodes);
    enum status st = forkproof_encode(ours, theirs, have ? nodes : NULL, bytes, &count);
    if (st == STATUS_OK &&
        (st = forkproof_read((struct view){bytes, count}, proof)) == STATUS_OK) {
        proven = proof->proven;
        forkproof_free(proof);
    }
    if (st == STATUS_OK && (proven || sure)) {
        bytes_set(&log->fork_ours, ours);
        bytes_set(&log->fork_theirs, theirs);
        bytes_set(&log->fork_proof, (struct view){bytes, count});
    }

    free(nodes);
    free(proof);
}

/* Handle a verified checkpoint, `theirs`, that contradicts the local copy of a log.  Find the
 * signed checkpoint for which the copy was fetched, and pass both to fork_keep. */
void
head_fork(struct step *step, struct glog *log, struct view theirs, const struct sync_fork *at)
{
    struct view ours = {0};
    struct hash root;
    if (log->own) {
        signgate_shown(&step->g->gate, log->origin, 0, true);
        gate_tell(step, theirs);
    }
    if (log->fork_theirs.count > 0 || log->frozen) {
        return;
    }
    if (log->has_head && (log_root_at(step, log, log->head_size, &root) != STATUS_OK ||
                          !hash_equal(&root, &log->head_root))) {
        /* Our own copy is damaged: accuse nobody (RELIABILITY F6, F12). */
        log->pause_until_ms = step->e->now_ms + 3600 * 1000;
        gossip_update_say(
            step->u, 0,
            _("%s: our own copy does not match its signed head; run huren audit verify"),
            log->origin);
        return;
    }

    struct view name = text_view(log->origin);
    enum status st = STATUS_NOT_FOUND;
    if (!log->own && (!log->has_head || log->size > log->head_size)) {
        st = store_kv_get(step->e->txn, SPACE_TARGET, text_view(step->g->network), name, &ours);
    }
    if (st != STATUS_OK && log->in_store) {
        st = store_note_get(step->e->txn, log->id, STORE_NOTE_HEAD, &ours);
    }
    if (st != STATUS_OK && !log->own && log->wanted.note.count > 0) {
        ours = bytes_view(&log->wanted.note);
        st = STATUS_OK;
    }
    if (st != STATUS_OK) {
        return; /* Without a second signed checkpoint, there is nothing to prove. */
    }

    /* A fork of this node's own log needs a conclusive proof, because the local entries may
     * never have been signed. */
    fork_keep(step, log, ours, theirs, at, !log->own);
}

void
fork_between(struct step *step, struct glog *log, struct view a, struct view b)
{
    if (!log->frozen && log->fork_theirs.count == 0) {
        fork_keep(step, log, a, b, NULL, !log->own);
    }
}
