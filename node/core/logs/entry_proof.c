#include "node/core/logs/entry_proof.h"

#include "proto/base.h"

#include "node/core/logs/cosigned.h"
#include "node/core/logs/forkproof.h"
#include "proto/bigend.h"
#include "proto/pbcheck.h"
#include "proto/wire.pb-c.h"

static enum status
find_head(struct store_txn *txn, uint32_t log, uint64_t leaf, bool plain, struct view *note,
          struct checkpoint *head)
{
    for (size_t i = plain; i < 2; i++) {
        enum status st = i == 0 ? cosigned_note(txn, log, leaf, note)
                                : store_note_get(txn, log, STORE_NOTE_HEAD, note);
        TRY(none_is_fine(st));
        if (st == STATUS_OK && checkpoint_peek(*note, head) == STATUS_OK && head->size > leaf) {
            return STATUS_OK;
        }
    }
    return STATUS_NOT_FOUND;
}

enum status
proven_head(struct store_txn *txn, uint32_t log, uint64_t leaf, struct view *note,
            struct checkpoint *head)
{
    return find_head(txn, log, leaf, false, note, head);
}

enum status
proven_write(struct store_txn *txn, uint32_t log, uint64_t leaf, bool plain, struct view before,
             uint8_t *out, size_t max, size_t *count, struct view *note)
{
    struct checkpoint head;
    struct view entry;
    struct hash path[TREE_PROOF_HASHES_MAX];
    ProtobufCBinaryData hashes[TREE_PROOF_HASHES_MAX];
    size_t path_count = 0;
    TRY(find_head(txn, log, leaf, plain, note, &head));
    TRY(store_entry_get(txn, log, leaf, &entry));
    TRY(store_prove_inclusion(txn, log, leaf, head.size, &head.root, path, &path_count));
    for (size_t i = 0; i < path_count; i++) {
        hashes[i] = (ProtobufCBinaryData){HASH_BYTES, path[i].bytes};
    }

    Hr__Proven proven = HR__PROVEN__INIT;
    proven.leaf = leaf;
    proven.entry = pb_bytes(entry);
    proven.note = view_equal(*note, before) ? proven.note : pb_bytes(*note);
    proven.path = hashes;
    proven.n_path = path_count;
    return pb_pack(&proven.base, out, max, count);
}

enum status
proven_read(struct view bytes, struct view before, struct pb_arena *memory, struct proven *out)
{
    ProtobufCMessage *unpacked = NULL;
    struct hash leaf;
    memset(out, 0, sizeof *out);
    TRY(pb_unpack(&hr__proven__descriptor, bytes, PROVEN_BYTES_MAX, memory, &unpacked));
    const Hr__Proven *proven = (const Hr__Proven *)unpacked;
    if (proven->entry.len == 0 || proven->entry.len > ENTRY_BYTES_MAX ||
        !forkproof_hashes(proven->path, proven->n_path, out->path, TREE_PROOF_HASHES_MAX)) {
        return STATUS_MALFORMED;
    }
    out->path_count = proven->n_path;

    out->leaf = proven->leaf;
    out->entry = pb_view(proven->entry);
    out->note = proven->note.len == 0 ? before : pb_view(proven->note);
    if (checkpoint_peek(out->note, &out->head) != STATUS_OK) {
        return STATUS_MALFORMED;
    }

    tree_leaf_hash(out->entry.bytes, out->entry.count, &leaf);
    return tree_check_inclusion(&out->head.root, out->head.size, &leaf, out->leaf, out->path,
                                out->path_count);
}

bool
proven_next(struct view *rest, struct view *one)
{
    uint32_t count = rest->count < 4 ? 0 : get_be32(rest->bytes);
    if (rest->count < 4 || count > rest->count - 4) {
        return false;
    }
    *one = (struct view){rest->bytes + 4, count};
    *rest = view_from(*rest, 4 + count);
    return true;
}
