#include "node/oversight/audit/logfile.h"

#include <stdlib.h>
#include <string.h>

#include "crypto/base64.h"
#include "crypto/tlog/origin.h"
#include "crypto/tlog/tlogproof.h"
#include "node/core/decision/json.h"
#include "node/core/upgrade/entry.h"
#include "node/results/rules/facts.h"
#include "proto/json/json_read.h"
#include "proto/log.pb-c.h"
#include "proto/memory.h"
#include "proto/pbcheck.h"
#include "proto/text.h"

bool
logfile_read(struct view file, struct logfile *out)
{
    struct tlogproof proof;
    struct checkpoint head;
    *out = (struct logfile){.file = file};
    out->proof = tlogproof_parse(file, &proof) == STATUS_OK;
    struct view checkpoint = out->proof ? proof.checkpoint : file;
    if (checkpoint_peek(checkpoint, &head) != STATUS_OK ||
        head.origin.count >= sizeof out->origin) {
        return false;
    }
    memcpy(out->origin, head.origin.bytes, head.origin.count);
    out->size = head.size;
    out->index = out->proof ? proof.index : 0;
    return true;
}

/* ---- what an entry says -------------------------------------------------------------------
 */

static void
set_time(json_t *entry, uint64_t at_ms)
{
    char at[26];
    charter_time_text((int64_t)(at_ms / 1000 % (UINT64_C(1) << 37)), at);
    json_set_text(entry, "at", at);
}

/* The kind of an entry, when it was written, and of a decision all of it. */
static json_t *
describe(const char *log, struct view entry)
{
    struct origin o;
    struct pb_box box;
    json_t *out = json_object();
    bool exch = origin_parse(text_view(log), &o) == STATUS_OK && o.log == ORIGIN_EXCH;
    enum status st = exch ? exch_open(&box, entry) : pub_open(&box, entry);
    if (st == STATUS_OK) {
        const Hr__ExchEntry *e = box.message;
        /* In both kinds the number of the case is that of the field. */
        int kind =
            exch ? (int)e->what_case : (int)((const Hr__PubEntry *)box.message)->what_case;
        const ProtobufCFieldDescriptor *f = protobuf_c_message_descriptor_get_field(
            ((const ProtobufCMessage *)box.message)->descriptor, (unsigned)kind);
        json_object_set_new(out, "kind", json_string(f == NULL ? "" : f->name));
        if (exch && kind == HR__EXCH_ENTRY__WHAT_DECIDED) {
            const Hr__Decided *x = e->decided;
            set_time(out, x->at_ms);
            json_object_set_new(out, "item", json_string(x->item));
            json_object_set_new(
                out, "verdict",
                json_string(
                    x->verdict > HR_MUST ? "?" : hr_verdict_name((enum hr_verdict)x->verdict)));
            json_object_set_new(out, "input",
                                x->input == NULL ? json_null()
                                                 : policy_message_to_json(&x->input->base));
        } else if (exch && kind == HR__EXCH_ENTRY__WHAT_OUTCOME) {
            json_set_flag(out, "repeated", e->outcome->what == 2);
            json_set_number(out, "reasons", (json_int_t)e->outcome->n_codes);
            set_time(out, e->outcome->at_ms);
        }
    }
    pb_close(&box);
    return out;
}

/* ---- checking ------------------------------------------------------------------------------
 */

static enum status
check_with(const struct logfile *l, const struct tlogproof *proof, const struct hash *leaf,
           const struct note_key *keys, size_t count, int64_t now_s, size_t *cosigned)
{
    struct checkpoint_opened opened;
    struct tlogproof_policy policy = {
        .origin = text_view(l->origin), .keys = keys, .key_count = count, .now_s = now_s};
    enum status st = l->proof
                         ? tlogproof_check(proof, leaf, &policy, &opened)
                         : checkpoint_open(l->file, policy.origin, keys, count, now_s, &opened);
    *cosigned = st == STATUS_OK ? opened.cosigned : 0;
    return st;
}

enum status
logfile_check(const struct logfile *l, const struct audit_keys *keys, struct view entry,
              int64_t now_s, size_t *cosigned, json_t **what)
{
    struct tlogproof proof = {.index = 0};
    struct note_key with[AUDIT_KEYS_MAX];
    struct hash leaf = {{0}};
    uint8_t *held = NULL;
    enum status st = l->proof ? tlogproof_parse(l->file, &proof) : STATUS_OK;
    if (st == STATUS_OK && l->proof && entry.bytes == NULL) {
        held = proof.has_extra ? xmalloc(ENTRY_BYTES_MAX) : NULL;
        size_t count = 0;
        st = !proof.has_extra ? STATUS_NOT_FOUND
                              : base64_decode(proof.extra, held, ENTRY_BYTES_MAX, &count);
        entry = (struct view){held, count};
    }
    if (st == STATUS_OK && l->proof) {
        tree_leaf_hash(entry.bytes, entry.count, &leaf);
    }
    /* A log may have had several keys; one of them signed this head. */
    size_t witnesses = keys->log_count == 0 ? 0 : keys->count - keys->log_count;
    memcpy(&with[1], &keys->keys[keys->log_count], witnesses * sizeof *with);
    enum status best = STATUS_UNAVAILABLE;
    for (size_t i = 0; st == STATUS_OK && i < keys->log_count && best != STATUS_OK; i++) {
        with[0] = keys->keys[i];
        enum status one = check_with(l, &proof, &leaf, with, witnesses + 1, now_s, cosigned);
        best = best == STATUS_UNAVAILABLE || one != STATUS_UNKNOWN_KEY ? one : best;
    }
    st = st == STATUS_OK ? best : st;
    struct note head;
    THEN(st, note_parse(l->proof ? proof.checkpoint : l->file, &head));
    THEN(st, audit_by_author(keys, &head) ? STATUS_OK : STATUS_REFUSED);
    if (st == STATUS_OK) {
        *what = l->proof ? describe(l->origin, entry) : json_object();
    }
    free(held);
    return st;
}
