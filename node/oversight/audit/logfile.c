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

json_t *
logfile_describe(const char *log, struct view entry)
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

enum status
logfile_claim(const struct logfile *l, struct view entry, struct logfile_claim *out)
{
    struct claim *c = &out->claim;
    *c = (struct claim){.origin = l->origin, .checkpoint = l->file, .is_accusation = true};
    if (!l->proof) {
        return STATUS_OK;
    }

    TRY(tlogproof_parse(l->file, &out->proof));
    if (entry.bytes == NULL) {
        TRY(out->proof.has_extra ? STATUS_OK : STATUS_NOT_FOUND);
        TRY(base64_decode(out->proof.extra, out->entry, sizeof out->entry, &entry.count));
        entry.bytes = out->entry;
    }

    c->checkpoint = out->proof.checkpoint;
    c->has_entry = true;
    c->index = l->index;
    c->entry = entry;
    c->path = out->proof.hashes;
    c->path_count = out->proof.hash_count;
    return STATUS_OK;
}
