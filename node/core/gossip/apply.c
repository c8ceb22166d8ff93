/* gossip_apply: performs the store actions of gossip in a write transaction. */

#include "node/core/gossip/state.h"
#include "node/core/ledger/returns.h"
#include "node/core/logs/arrivals.h"
#include "node/core/logs/cosigned.h"
#include "node/core/logs/replaced.h"
#include "proto/base.h"
#include "proto/bigend.h"
#include "store/kv.h"

/* Find the log of an action, or create it. A created log is never one of our own. */
static enum status
log_of(struct store_txn *t, const struct gossip_action *a, int64_t now_s, struct store_log *log)
{
    enum status st = store_log_find(t, a->origin, log);
    if (st == STATUS_NOT_FOUND) {
        uint32_t id = 0;
        st = store_log_create(t, a->origin, 0, now_s, &id);
        if (st == STATUS_OK) {
            st = store_log_get(t, id, log);
        }
    }
    return st;
}

static enum status
apply_entries(struct store_txn *t, const struct gossip_action *a, const char *network,
              int64_t now_s)
{
    struct store_log log;
    struct hash root;
    enum status st = log_of(t, a, now_s, &log);
    if (st != STATUS_OK) {
        return st;
    }
    if (log.size != a->first || (log.flags & STORE_LOG_FROZEN) != 0) {
        return STATUS_GAP;
    }
    if (a->count > 0 && (log.flags & STORE_LOG_OWN) != 0 && origin_is_pub(a->origin)) {
        st = returned_note(t, network, a->origin, a->first);
    }
    if (st == STATUS_OK && a->count > 0) {
        st = store_log_append(t, log.id, a->entries, a->count, a->leaves, NULL);
    }
    if (st == STATUS_OK && (log.flags & STORE_LOG_OWN) == 0 && origin_is_pub(a->origin)) {
        st = replaced_take(t, log.id, a->first, a->entries, a->count);
        if (a->count > 0) {
            THEN(st, arrivals_note(t, network, log.id, a->first, a->first + a->count, now_s));
        }
    }
    if (st == STATUS_OK) {
        st = budget_apply(t, a, network, now_s);
    }
    if (st == STATUS_OK && !a->complete) {
        return store_kv_put(t, SPACE_TARGET, text_view(network), a->origin, a->note);
    }
    /* The head is stored as ours only if our copy of the tree has its root. */
    if (st == STATUS_OK) {
        st = store_root_at(t, log.id, a->size, &root);
    }
    if (st == STATUS_OK && !hash_equal(&root, &a->root)) {
        st = STATUS_BAD_PROOF;
    }
    if (st == STATUS_OK) {
        st = store_note_put(t, log.id, STORE_NOTE_HEAD, a->note);
    }
    if (st == STATUS_OK) {
        st = store_kv_put_u64(t, SPACE_CHANGED, text_view(network), a->origin, (uint64_t)now_s);
    }
    /* If our copy is larger than this head, only the target's head covers the rest of it: it
     * would be needed to prove a fork. */
    if (st == STATUS_OK && log.size + a->count <= a->size) {
        enum status dropped = store_kv_drop(t, SPACE_TARGET, text_view(network), a->origin);
        st = dropped == STATUS_NOT_FOUND ? STATUS_OK : dropped;
    }
    return st;
}

static enum status
apply_records(struct store_txn *t, const struct gossip_action *a, const char *network,
              int64_t now_s)
{
    struct store_log log;
    enum status st = store_log_find(t, a->origin, &log);
    if (st == STATUS_OK && a->count > 0 && a->indexes[a->count - 1] >= log.size) {
        return STATUS_GAP; /* the copy that they belong to was deleted */
    }
    for (size_t i = 0; st == STATUS_OK && i < a->count; i++) {
        st = store_record_put(t, log.id, a->indexes[i], &a->leaves[i], a->entries[i]);
    }
    return st == STATUS_OK ? budget_apply(t, a, network, now_s) : st;
}

/* Store an offered head. Evidence is made from STORE_NOTE_COSIGNED, an older head if the
 * offered one has fewer cosignatures. It is replaced as soon as the offered head has as many
 * cosignatures, or has `quorum` of them when a still newer head is offered. So evidence never
 * loses its majority, and does not stay at an old head when a witness is gone. */
static enum status
put_offered(struct store_txn *t, uint32_t id, struct view note, size_t quorum)
{
    struct view old, best;
    uint64_t size, old_size = 0, best_size = 0;
    size_t n = cosigned_lines(note, &size), n_old = 0, n_best = 0;
    enum status st = store_note_get(t, id, STORE_NOTE_OFFERED, &old);
    uint8_t *kept = NULL;
    if (st == STATUS_OK) {
        n_old = cosigned_lines(old, &old_size);
        if (old_size > size) { /* store_returned has found it better. */
            return store_note_put(t, id, STORE_NOTE_COSIGNED, note);
        }
        if (old_size < size && n_old > 0 && n_old >= quorum) {
            kept = xmemdup(old.bytes, old.count); /* the next write makes views invalid */
        }
    } else if (st != STATUS_NOT_FOUND) {
        return st;
    }
    st = store_note_get(t, id, STORE_NOTE_COSIGNED, &best);
    if (st == STATUS_OK) {
        n_best = cosigned_lines(best, &best_size);
    } else if (st == STATUS_NOT_FOUND) {
        st = STATUS_OK;
    }
    if (st == STATUS_OK && n > 0 && n >= n_best) {
        st = store_note_put(t, id, STORE_NOTE_COSIGNED, note);
    } else if (st == STATUS_OK && kept != NULL && best_size < old_size) {
        st = store_note_put(t, id, STORE_NOTE_COSIGNED, (struct view){kept, old.count});
    }
    if (st == STATUS_OK) {
        st = store_note_put(t, id, STORE_NOTE_OFFERED, note);
    }
    free(kept);
    return st;
}

static enum status
apply_cosigned(struct store_txn *t, const struct gossip_action *a)
{
    struct store_log log;
    struct checkpoint c;
    struct hash root;
    enum status st = store_log_find(t, a->origin, &log);
    if (st == STATUS_OK) {
        st = checkpoint_peek(a->note, &c);
    }
    if (st == STATUS_OK && c.size > log.size) {
        return STATUS_GAP;
    }
    if (st == STATUS_OK) {
        st = store_root_at(t, log.id, c.size, &root);
    }
    if (st == STATUS_OK && !hash_equal(&root, &c.root)) {
        st = STATUS_BAD_PROOF;
    }
    return st == STATUS_OK ? put_offered(t, log.id, a->note, a->quorum) : st;
}

/* Read what this witness signed last: size and root of the head, and the time of its line. */
static enum status
last_cosigned(struct store_txn *t, uint32_t id, const struct note_signer *witness,
              uint64_t *size, struct hash *root, int64_t *time_s)
{
    struct view bytes;
    struct note note;
    struct checkpoint c;
    *size = 0;
    *time_s = 0;
    enum status st = store_note_get(t, id, STORE_NOTE_WITNESSED, &bytes);
    if (st != STATUS_OK) {
        return st == STATUS_NOT_FOUND ? STATUS_OK : st;
    }
    if (note_parse(bytes, &note) != STATUS_OK || checkpoint_parse(note.text, &c) != STATUS_OK) {
        return STATUS_CORRUPT;
    }
    for (size_t i = 0; i < note.signature_count; i++) {
        const struct note_signature *line = &note.signatures[i];
        if (line->payload_count == COSIGNATURE_PAYLOAD_BYTES &&
            text_is(line->name, witness->key.name)) {
            /* The line may be by an earlier key of ours. It was verified before it
             * was stored. */
            const int64_t at_s = (int64_t)(get_be64(line->payload) & INT64_MAX);
            *time_s = at_s > *time_s ? at_s : *time_s;
        }
    }
    *size = c.size;
    *root = c.root;
    return STATUS_OK;
}

/* The head that is offered now, read for cosigning. */
struct offered_head {
    struct store_log log;
    struct view bytes;
    struct note note;
    struct checkpoint checkpoint;
};

/* STATUS_GAP: another head is offered by now. STATUS_REFUSED: the head must not
 * be cosigned. */
static enum status
open_offered(struct store_txn *t, const struct gossip_action *a, struct offered_head *o)
{
    struct hash root;
    enum status st = store_log_find(t, a->origin, &o->log);
    if (st == STATUS_OK) {
        st = store_note_get(t, o->log.id, STORE_NOTE_OFFERED, &o->bytes);
    }
    if (st != STATUS_OK) {
        return st == STATUS_NOT_FOUND ? STATUS_GAP : st;
    }
    if ((o->log.flags & (STORE_LOG_OWN | STORE_LOG_FROZEN)) != 0) {
        return STATUS_REFUSED;
    }
    if (note_parse(o->bytes, &o->note) != STATUS_OK ||
        checkpoint_parse(o->note.text, &o->checkpoint) != STATUS_OK) {
        return STATUS_CORRUPT;
    }
    if (o->checkpoint.size != a->size || o->checkpoint.size > o->log.size) {
        return STATUS_GAP;
    }
    st = store_root_at(t, o->log.id, o->checkpoint.size, &root);
    return st == STATUS_OK && !hash_equal(&root, &o->checkpoint.root) ? STATUS_REFUSED : st;
}

/* Check that the head continues the last one that this witness cosigned. *last_s is the time
 * of that cosignature. */
static enum status
check_continues(struct store_txn *t, const struct offered_head *o,
                const struct note_signer *witness, int64_t *last_s)
{
    struct hash last_root = {{0}}, last_now = {{0}};
    uint64_t last_size = 0;
    enum status st = last_cosigned(t, o->log.id, witness, &last_size, &last_root, last_s);
    if (st == STATUS_OK && last_size > 0) {
        st = last_size > o->log.size ? STATUS_REFUSED
                                     : store_root_at(t, o->log.id, last_size, &last_now);
    }
    if (st != STATUS_OK) {
        return st;
    }
    st = witness_may_cosign(last_size, &last_root, &last_now, o->checkpoint.size,
                            &o->checkpoint.root);
    return st == STATUS_OK || st == STATUS_EXISTS ? STATUS_OK : STATUS_REFUSED;
}

static enum status
apply_cosign(struct store_txn *t, const struct gossip_action *a,
             const struct note_signer *witness, int64_t now_s)
{
    struct offered_head o;
    int64_t last_s = 0;
    uint8_t line[NOTE_LINE_BYTES_MAX];
    size_t line_count = 0, count = 0;
    if (witness == NULL) {
        return STATUS_REFUSED;
    }
    enum status st = open_offered(t, a, &o);
    if (st == STATUS_OK) {
        st = check_continues(t, &o, witness, &last_s);
    }
    if (st != STATUS_OK) {
        return st;
    }
    /* The times that one witness signs never go back, even if its clock does (F8). */
    TRY(cosignature_line(witness, o.note.text, now_s > last_s ? now_s : last_s, line,
                         sizeof line, &line_count));
    uint8_t *out = xmalloc(NOTE_BYTES_MAX);
    st = note_add_line(o.bytes, (struct view){line, line_count}, out, NOTE_BYTES_MAX, &count);
    if (st == STATUS_OK) {
        st = store_note_put(t, o.log.id, STORE_NOTE_WITNESSED, (struct view){out, count});
    }
    if (st == STATUS_OK) {
        st = put_offered(t, o.log.id, (struct view){out, count}, a->quorum);
    }
    free(out);
    return st;
}

/* A frozen log is served only up to its undisputed head. Store that head in place of all
 * others, so that everything that is sent or proven from now on refers to it. The two disputed
 * heads are kept in the proof of the fork. */
static enum status
undisputed_head(struct store_txn *t, uint32_t id, uint64_t serve_to)
{
    static const enum store_note from[] = {STORE_NOTE_OFFERED, STORE_NOTE_COSIGNED};
    static const enum store_note to[] = {STORE_NOTE_HEAD, STORE_NOTE_OFFERED,
                                         STORE_NOTE_COSIGNED};
    struct view bytes;
    uint64_t size;
    for (size_t i = 0; serve_to > 0 && i < sizeof from / sizeof from[0]; i++) {
        enum status st = store_note_get(t, id, from[i], &bytes);
        if (st == STATUS_NOT_FOUND ||
            (st == STATUS_OK && (cosigned_lines(bytes, &size) == 0 || size != serve_to))) {
            continue;
        }
        TRY(st);
        uint8_t *copy = xmemdup(bytes.bytes, bytes.count);
        struct view kept = {copy, bytes.count}; /* the next write makes views invalid */
        for (size_t k = 0; st == STATUS_OK && k < sizeof to / sizeof to[0]; k++) {
            st = store_note_put(t, id, to[k], kept);
        }
        free(copy);
        return st;
    }
    return STATUS_OK;
}

static enum status
apply_fork(struct store_txn *t, const struct gossip_action *a, const char *network,
           int64_t now_s)
{
    struct store_log log;
    TRY(log_of(t, a, now_s, &log));
    if ((log.flags & STORE_LOG_FROZEN) != 0) {
        return STATUS_OK; /* the log is frozen: the first proof of a fork is kept */
    }
    uint64_t serve_to = a->first < log.size ? a->first : log.size;
    enum status st = store_kv_put(t, SPACE_FORKED, text_view(network), a->origin, a->raw);
    if (st == STATUS_OK) {
        st = store_log_set(t, log.id, log.flags | STORE_LOG_FROZEN, serve_to);
    }
    return st == STATUS_OK ? undisputed_head(t, log.id, serve_to) : st;
}

enum status
gossip_apply(struct store_txn *txn, const struct gossip_action *action,
             const struct note_signer *witness, const char *network, int64_t now_s)
{
    struct hash hash;
    enum status st;
    switch (action->type) {
    case GOSSIP_STORE_ENTRIES:
        TRY(apply_entries(txn, action, network, now_s));
        /* `other` repeats a head that is also offered to the witnesses. */
        return action->other.count > 0 ? apply_cosigned(txn, action) : STATUS_OK;
    case GOSSIP_STORE_RECORDS:
        return apply_records(txn, action, network, now_s);
    case GOSSIP_STORE_COSIGNED:
        return apply_cosigned(txn, action);
    case GOSSIP_STORE_DIGESTS:
        return digest_apply(txn, action, network, now_s);
    case GOSSIP_COSIGN:
        return apply_cosign(txn, action, witness, now_s);
    case GOSSIP_STORE_BLOB:
        st = store_blob_put(txn, action->note, &hash);
        return st == STATUS_OK && !hash_equal(&hash, &action->hash) ? STATUS_BAD_PROOF : st;
    case GOSSIP_STORE_RECORDS_TO:
        return store_kv_put_u64(txn, SPACE_RECORDS, text_view(network), action->origin,
                                action->first);
    case GOSSIP_STORE_FLOOR:
        return store_kv_put_u64(txn, SPACE_FLOOR, text_view(network), action->origin,
                                action->size);
    case GOSSIP_STORE_FORK:
        return apply_fork(txn, action, network, now_s);
    case GOSSIP_SEND:
    case GOSSIP_DIAL:
    case GOSSIP_CLOSE:
    case GOSSIP_SAY:
    case GOSSIP_ADOPT:
    case GOSSIP_FORK:
    case GOSSIP_GATE:
    case GOSSIP_RECOVERED:
        break;
    }
    return STATUS_UNSUPPORTED;
}

enum status
gossip_drop_copy(struct store_txn *txn, const char *network, struct view origin,
                 uint64_t *entries)
{
    static const uint8_t spaces[] = {SPACE_TARGET, SPACE_RECORDS, SPACE_CHANGED};
    struct store_log log;
    enum status st = store_log_find(txn, origin, &log);
    if (st != STATUS_OK || log.size == 0) {
        return st == STATUS_OK ? STATUS_NOT_FOUND : st;
    }
    st = store_log_clear(txn, log.id);
    st = st == STATUS_OK ? replaced_forget(txn, log.id) : st;
    for (size_t i = 0; i < sizeof spaces && st == STATUS_OK; i++) {
        st = store_kv_drop(txn, spaces[i], text_view(network), origin);
        st = st == STATUS_NOT_FOUND ? STATUS_OK : st;
    }
    *entries = log.size;
    return st;
}
