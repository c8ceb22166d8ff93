/* lookup/daemon/letters_proof.c: what a letter asks or answers stands in the exchange log of
 * who wrote it, and the letter proves that: behind each LOOKUP follows its RECEIPT.  So a side
 * that never comes back owes nothing. */
#include <string.h>

#include "node/core/logs/receipted.h"
#include "node/exchange/lookup/daemon/letters.h"
#include "node/exchange/lookup/receipt_message.h"
#include "node/exchange/lookup/receipts.h"
#include "proto/text.h"

static_assert((int)LETTER_LOOKUPS_MAX == (int)RECEIPT_LEAVES_AT_ONCE, "one receipt for each");

/* The entries that a question or an answer shows. */
struct shown {
    const char *origin;
    const uint64_t *indexes;
    size_t count;
};

static struct shown
shown_by(const struct frame *f, const void *message)
{
    const Hr__LookupAsk *ask = message;
    const Hr__LookupTell *tell = message;
    return (f->kind & FRAME_ANSWER) == 0
               ? (struct shown){ask->exch_origin, ask->exch_index, ask->n_exch_index}
               : (struct shown){tell->exch_origin, tell->exch_index, tell->n_exch_index};
}

/* A signed head of one of our exchange logs. */
struct signed_head {
    uint32_t log;
    uint64_t size;
    struct view note;
};

/* Find the newest head of a log.  After a power failure an exchange log goes on as another one,
 * but what the first one says is still proven by its last head, which is in the store. */
static enum status
find_head(const struct network *n, struct store_txn *txn, const char *origin,
          struct signed_head *out)
{
    const struct own_log *log = &n->exch;
    struct store_log row;
    struct checkpoint head;
    if (strcmp(origin, log->origin) == 0) {
        *out = (struct signed_head){
            log->id, log->has_head ? log->signed_size : 0, {log->head, log->head_count}};
        return STATUS_OK;
    }
    enum status st = store_log_find(txn, text_view(origin), &row);
    st = st == STATUS_OK ? store_note_get(txn, row.id, STORE_NOTE_HEAD, &out->note) : st;
    st = st == STATUS_OK ? checkpoint_peek(out->note, &head) : st;
    out->log = row.id;
    out->size = st == STATUS_OK ? head.size : 0;
    return st;
}

enum status
engine_letter_prove(const struct network *n, struct store_txn *txn, const struct frame *f,
                    uint8_t out[MESSAGE_BYTES_MAX], size_t *count)
{
    struct signed_head head = {.size = 0};
    struct pb_box box;
    enum status st = pb_open(&box,
                             (f->kind & FRAME_ANSWER) == 0 ? &hr__lookup_ask__descriptor
                                                           : &hr__lookup_tell__descriptor,
                             f->message, MESSAGE_BYTES_MAX);
    if (st == STATUS_OK) {
        const struct shown shown = shown_by(f, box.message);
        bool covered = shown.count <= RECEIPT_LEAVES_AT_ONCE;
        st = find_head(n, txn, shown.origin, &head);
        for (size_t i = 0; i < shown.count; i++) {
            covered = covered && shown.indexes[i] < head.size;
        }
        const struct receipts_payment p = {
            .institution = "", .indexes = shown.indexes, .count = shown.count};
        if (st == STATUS_OK && covered) {
            st = receipts_pack(txn, head.log, head.note, &p, out, MESSAGE_BYTES_MAX, count);
        } else if (st == STATUS_OK) {
            st = strcmp(shown.origin, n->exch.origin) == 0 ? STATUS_NOT_YET : STATUS_NOT_FOUND;
        }
    }
    pb_close(&box);
    return st;
}

enum status
engine_letter_proven(struct letter_part *part, const char *origin, const uint64_t *indexes,
                     const ProtobufCBinaryData *entries, size_t count, bool *proven)
{
    const struct frame *next = part->next;
    struct checkpoint head;
    uint32_t log;
    bool key_unknown = false;
    struct pb_box box;
    *proven = false;
    if (next == NULL || next->kind != FRAME_RECEIPT || count > LETTER_LOOKUPS_MAX) {
        return STATUS_OK;
    }
    enum status st = pb_open(&box, &hr__receipt__descriptor, next->message, MESSAGE_BYTES_MAX);
    const Hr__Receipt *r = box.message;
    if (st == STATUS_OK) {
        const struct view note = {r->note.data, r->note.len};
        bool good = r->n_leaves == count &&
                    receipt_head(part->network->charter, part->sender, note, part->at_s, &head,
                                 &log, &key_unknown) &&
                    text_is(head.origin, origin);
        for (size_t i = 0; good && i < count; i++) {
            struct hash leaf;
            tree_leaf_hash(entries[i].data, entries[i].len, &leaf);
            good =
                r->leaves[i]->index == indexes[i] && receipt_proves(r->leaves[i], &leaf, &head);
        }
        *proven = good;
        st = good ? receipted_keep(part->txn, note) : STATUS_OK;
    }
    pb_close(&box);
    return *proven ? st : STATUS_OK;
}
