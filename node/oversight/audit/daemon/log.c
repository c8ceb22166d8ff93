/* audit/daemon/log.c: the call `log`: sends the heads, proofs and keys of logs in published
 * formats.  For an export it sends all files but the tiles (cli/log_export.h).
 * If witnesses have cosigned only an earlier checkpoint, an export has that one too, as
 * checkpoint.cosigned.  Its verifier uses the same tiles, and ignores the later entries. */
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "crypto/base64.h"
#include "crypto/tlog/origin.h"
#include "crypto/tlog/tlogproof.h"
#include "node/core/charter/build.h"
#include "node/core/engine/engine.h"
#include "node/core/engine/parts.h"
#include "node/core/logs/receipted.h"
#include "node/oversight/audit/logfile.h"
#include "proto/memory.h"
#include "proto/text.h"
#include "proto/words.h"

/* A signed head of a log. */
struct head {
    struct view note;
    uint64_t size;
    size_t signature_count; /* 0: there is none */
};

/* What is asked for: one log, and its newest heads. */
struct asked_log {
    struct store_log row;
    const struct own_log *own; /* NULL: it is another member's, or was given up */
    struct head newest;
    struct head cosigned;           /* the newest that witnesses signed; may be the same */
    uint8_t joined[NOTE_BYTES_MAX]; /* memory of `newest` */
};

/* Find the log that is named `pub`, `exch`, or by its origin. */
static enum status
find_log(const struct network *n, struct store_txn *txn, const char *name,
         struct asked_log *out)
{
    const char *origin = strcmp(name, "pub") == 0    ? n->pub.origin
                         : strcmp(name, "exch") == 0 ? n->exch.origin
                                                     : name;
    if (strcmp(origin, n->exch.origin) == 0) {
        out->own = &n->exch;
    } else if (strcmp(origin, n->pub.origin) == 0) {
        out->own = &n->pub;
    }
    return store_log_find(txn, text_view(origin), &out->row);
}

/* A head that covers more than is held here yet does not count. */
static struct head
read_head(struct store_txn *txn, const struct store_log *log, enum store_note kind)
{
    struct head h = {.signature_count = 0};
    struct note note;
    struct checkpoint c;
    if (store_note_get(txn, log->id, kind, &h.note) == STATUS_OK &&
        note_parse(h.note, &note) == STATUS_OK &&
        checkpoint_parse(note.text, &c) == STATUS_OK && c.size <= log->size) {
        h.size = c.size;
        h.signature_count = note.signature_count;
    }
    return h;
}

/* Join the signatures of two notes of one head.  After a change of keys one has the new key's,
 * and the other those of the witnesses. */
static enum status
join_heads(struct asked_log *log, const struct head *more)
{
    struct note note;
    size_t count = log->newest.note.count;
    uint8_t *next = xmalloc(NOTE_BYTES_MAX);
    enum status st = note_parse(more->note, &note);
    if (st == STATUS_OK) {
        memcpy(log->joined, log->newest.note.bytes, count);
    }
    for (size_t i = 0; st == STATUS_OK && i < note.signature_count; i++) {
        st = note_add_line((struct view){log->joined, count}, note.signatures[i].line, next,
                           NOTE_BYTES_MAX, &count);
        if (st == STATUS_OK) {
            memcpy(log->joined, next, count);
        }
    }
    free(next);
    if (st == STATUS_OK || st == STATUS_TOO_BIG) { /* what fitted is a whole note */
        st = STATUS_OK;
        log->newest.note = (struct view){log->joined, count};
    }
    return st;
}

/* Sign the head of a log of ours without entries.  No other head can contradict it. */
static enum status
sign_empty(const struct network *n, struct asked_log *log)
{
    const struct checkpoint c = {.origin = log->row.origin, .root = log->row.root};
    size_t count;
    if (log->own == NULL || log->row.size > 0 || n->gossip == NULL ||
        signgate_state(gossip_gate(n->gossip), log->own->origin) != SIGNGATE_OPEN) {
        return STATUS_NOT_FOUND;
    }
    enum status st =
        checkpoint_sign(&log->own->signer, &c, log->joined, sizeof log->joined, &count);
    log->newest = (struct head){{log->joined, count}, 0, st == STATUS_OK ? 1 : 0};
    return st;
}

static enum status
read_heads(const struct network *n, struct store_txn *txn, struct asked_log *log)
{
    log->newest = read_head(txn, &log->row, STORE_NOTE_HEAD);
    log->cosigned = read_head(txn, &log->row, STORE_NOTE_COSIGNED);
    if (log->newest.signature_count == 0 && log->cosigned.signature_count == 0) {
        return sign_empty(n, log);
    }
    if (log->newest.signature_count == 0 || log->cosigned.size > log->newest.size) {
        log->newest = log->cosigned;
    } else if (log->cosigned.signature_count > 0 && log->cosigned.size == log->newest.size) {
        enum status st = join_heads(log, &log->cosigned);
        log->cosigned = log->newest;
        return st;
    }
    return STATUS_OK;
}

static enum status
send_proof(const struct store_log *log, struct store_txn *txn, struct view note_bytes,
           uint64_t index, struct call_sink *sink)
{
    struct checkpoint head;
    struct tlogproof proof = {.index = index, .checkpoint = note_bytes};
    uint8_t *out = xmalloc(TLOGPROOF_BYTES_MAX + BASE64_CHARS(ENTRY_BYTES_MAX));
    size_t count;
    struct view entry;
    enum status st = checkpoint_peek(note_bytes, &head);
    st = st == STATUS_OK ? store_entry_get(txn, log->id, index, &entry) : st;
    if (st == STATUS_OK) { /* the entry itself goes along, so that one file is enough */
        uint8_t *extra = out + TLOGPROOF_BYTES_MAX;
        proof.has_extra = true;
        proof.extra = (struct view){extra, base64_encode(entry, extra)};
    }
    st = st == STATUS_OK ? store_prove_inclusion(txn, log->id, index, head.size, &head.root,
                                                 proof.hashes, &proof.hash_count)
                         : st;
    st = st == STATUS_OK ? tlogproof_encode(&proof, out, TLOGPROOF_BYTES_MAX, &count) : st;
    if (st == STATUS_OK) {
        sink->blob(sink->ctx, "proof", (struct view){out, count});
    }
    free(out);
    return st;
}

/* ---- what an export has besides its tiles ---- */

/* Send the heads of their exchange logs that other members gave this home as receipts: an
 * auditor who gets only folders learns from them what the others' logs must hold. */
static void
send_receipts(const struct network *n, struct store_txn *txn, struct call_sink *sink)
{
    size_t count = n->charter == NULL ? 0 : charter_member_count(n->charter);
    for (size_t i = 0; i < count; i++) {
        const char *who = charter_member_at(n->charter, i)->institution;
        struct view origin = text_view(""), note;
        struct origin o;
        while (receipted_next(txn, n->name, who, origin, &origin, &note) == STATUS_OK) {
            char name[INSTITUTION_CHARS_MAX + 40];
            if (origin_parse(origin, &o) == STATUS_OK) {
                snprintf(name, sizeof name, "receipts/%s-%08x.checkpoint", o.institution,
                         (unsigned)o.number);
                sink->blob(sink->ctx, name, note);
            }
        }
    }
}

static void
send_document(const struct charter_document *d, const char *name, struct call_sink *sink)
{
    size_t count;
    uint8_t *file = charter_file_make(d->note, d->rows, d->row_count, &count);
    sink->blob(sink->ctx, name, (struct view){file, count});
    free(file);
}

/* Send what leads from a trusted root to the log's key. */
static void
send_charter(const struct charter *c, struct call_sink *sink)
{
    const struct charter_document *d;
    char name[sizeof LOGFILE_ROOT + 20];
    if (c == NULL || charter_document(c, CHARTER_MEMBERS) == NULL) {
        return;
    }
    for (uint64_t v = charter_first_root(c); (d = charter_root_version(c, v)) != NULL; v++) {
        snprintf(name, sizeof name, LOGFILE_ROOT, v);
        send_document(d, name, sink);
    }
    send_document(charter_document(c, CHARTER_MEMBERS), LOGFILE_MEMBERS, sink);
}

/* ---- keys ---- */

static bool
has_signed(const struct note *note, const struct note_key *key)
{
    for (size_t i = 0; i < note->signature_count; i++) {
        const struct note_signature *s = &note->signatures[i];
        if (note_line_is_of(s, key)) {
            return true;
        }
    }
    return false;
}

/* Send the log's newest key that has signed its newest head, so that the one opens the other.
 */
static enum status
send_vkey(const struct network *n, const struct asked_log *log, struct call_sink *sink)
{
    struct note_key keys[GOSSIP_MEMBER_KEYS_MAX + 1];
    struct note note = {.signature_count = 0};
    char vkey[NOTE_VKEY_BYTES_MAX];
    size_t count = 0, best = 0;
    if (log->own != NULL) {
        keys[count++] = log->own->signer.key;
    }
    if (n->charter != NULL) {
        count +=
            charter_log_keys(n->charter, log->row.origin, keys + count, GOSSIP_MEMBER_KEYS_MAX);
    }
    if (count == 0) {
        return STATUS_UNKNOWN_KEY;
    }
    if (log->newest.signature_count > 0 && note_parse(log->newest.note, &note) == STATUS_OK) {
        while (best < count && !has_signed(&note, &keys[best])) {
            best++;
        }
    }
    note_key_encode(&keys[best < count ? best : 0], vkey);
    sink->blob(sink->ctx, "vkey", text_view(vkey));
    return STATUS_OK;
}

/* The keys of all witnesses, for programs that check their signatures. */
static void
send_witnesses(const struct network *n, struct call_sink *sink)
{
    struct charter_witness all[WITNESSES_MAX];
    char vkey[NOTE_VKEY_BYTES_MAX];
    int64_t now_s = engine_now_ms() / 1000;
    size_t count = n->charter == NULL ? 0 : charter_witnesses(n->charter, NULL, now_s, all);
    for (size_t i = 0; i < count; i++) {
        note_key_encode(&all[i].key, vkey);
        sink->blob(sink->ctx, "vkey", text_view(vkey));
    }
    sink->done(sink->ctx, count > 0 ? 0 : 1);
}

/* ---- the call ---- */

static enum status
answer(const struct network *n, struct store_txn *txn, const char *what, uint64_t index,
       struct asked_log *log, struct call_sink *sink)
{
    enum status st = read_heads(n, txn, log);
    struct origin o;
    if (strcmp(what, "vkey") == 0) {
        return send_vkey(n, log, sink);
    }
    if (st != STATUS_OK) {
        return st;
    }
    bool apart = log->cosigned.signature_count > 1 && log->cosigned.size < log->newest.size;
    if (strcmp(what, "prove") == 0) { /* the head with witnesses is preferred */
        return send_proof(&log->row, txn,
                          apart && log->cosigned.size > index ? log->cosigned.note
                                                              : log->newest.note,
                          index, sink);
    }
    if (strcmp(what, "tiles") != 0) {
        sink->blob(sink->ctx, "checkpoint", log->newest.note);
        return STATUS_OK;
    }
    const bool is_exch = origin_parse(log->row.origin, &o) == STATUS_OK && o.log == ORIGIN_EXCH;
    if (is_exch) {
        send_receipts(n, txn, sink);
        send_charter(n->charter, sink);
    }
    if (log->row.size > log->newest.size) {
        engine_answer(sink, json_pack("{s:I}", "unsigned",
                                      (json_int_t)(log->row.size - log->newest.size)));
    }
    if (apart) {
        sink->blob(sink->ctx, "checkpoint.cosigned", log->cosigned.note);
    }
    sink->blob(sink->ctx, "checkpoint", log->newest.note);
    return STATUS_OK;
}

/* Tell why nothing was sent of `log`. */
static void
refuse(const struct network *n, const struct asked_log *log, const char *name, enum status st,
       uint64_t index, struct call_sink *sink)
{
    if (st != STATUS_NOT_FOUND) {
        engine_fail(sink, CALL_LOG, "{s:s,s:i}", "log", name, "why", (int)st);
    } else if (log->newest.signature_count > 0) {
        engine_refuse(sink, CALL_NOT_COVERED, "{s:s,s:I}", "log", name, "index",
                      (json_int_t)index);
    } else {
        engine_refuse(sink, CALL_NO_HEAD, "{s:s,s:s}", "log", name, "why",
                      n->gossip == NULL  ? _("there is no charter yet")
                      : log->own == NULL ? _("none that covers what is held here")
                                         : signgate_text(signgate_state(gossip_gate(n->gossip),
                                                                        log->own->origin)));
    }
}

static void
engine_log_call(struct network *n, const struct call *call, struct call_sink *sink)
{
    const char *what = json_string_value(json_object_get(call->args, "what"));
    const char *name = json_string_value(json_object_get(call->args, "log"));
    uint64_t index = (uint64_t)json_number(call->args, "index");
    struct store_txn *txn;
    if (what == NULL || name == NULL) {
        engine_fail(sink, CALL_NO_LOG, "{}");
        return;
    }
    if (strcmp(what, "vkey") == 0 && strcmp(name, "witnesses") == 0) {
        send_witnesses(n, sink);
        return;
    }
    struct asked_log *log = xcalloc(1, sizeof *log);
    enum status st = store_begin_read(n->engine->store, &txn);
    if (st != STATUS_OK) {
        engine_fail(sink, CALL_LOG, "{s:s,s:i}", "log", name, "why", (int)st);
        free(log);
        return;
    }
    if (find_log(n, txn, name, log) != STATUS_OK) {
        engine_fail(sink, CALL_NO_LOG, "{}");
    } else if ((st = answer(n, txn, what, index, log, sink)) == STATUS_OK) {
        sink->done(sink->ctx, 0);
    } else {
        refuse(n, log, log->own == NULL ? name : log->own->origin, st, index, sink);
    }
    store_abort(txn);
    free(log);
}

static const struct part_call calls[] = {
    {"log", .network = engine_log_call, .appends_no_entry = true}, {0}};

const struct part engine_log_part = {.calls = calls};
