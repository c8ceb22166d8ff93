#include "node/core/upgrade/entry.h"

#include "proto/base.h"

#include "crypto/tlog/origin.h"
#include "node/core/upgrade/glance.h"
#include "node/core/upgrade/input.h"
#include "policy/policy.h"
#include "proto/formats.h"
#include "proto/log_old.pb-c.h"

bool
exch_is_old(const Hr__Decided *decided)
{
    return decided->contract == 0 && decided->later_contract == 0;
}

/* ---- format 1 ------------------------------------------------------------------------------
 */

/* Truncate a salted hash of format 1, which kept all 32 bytes, to today's 16. */
static void
shorten(ProtobufCBinaryData *hash)
{
    hash->len = hash->len == HASH_BYTES ? SHORT_HASH_BYTES : hash->len;
}

static enum status
read_verdict(const char *name, uint32_t *out)
{
    for (uint32_t v = HR_NO_RULE; v <= HR_MUST; v++) {
        if (strcmp(name, hr_verdict_name((enum hr_verdict)v)) == 0) {
            *out = v;
            return STATUS_OK;
        }
    }
    return STATUS_MALFORMED;
}

/* Convert a decision of format 1 to today's message, in the same arena. */
static enum status
convert(const Hr__Old__Decided *old, struct pb_arena *memory, Hr__Decided *decided)
{
    decided->at_ms = old->at_ms;
    decided->asked = old->asked;
    decided->pack_hash = old->pack_hash;
    decided->as_of = old->as_of;
    decided->logs = old->logs;
    decided->cosigned_by = old->cosigned_by;
    decided->cosigned_of = old->cosigned_of;
    decided->question = old->question;
    decided->item = old->item;
    decided->n_silent = old->n_silent;
    decided->silent = old->silent;
    decided->silent_more = old->silent_more;
    decided->cosigned_wanted = old->cosigned_wanted;
    if (old->leaf != NULL) {
        decided->leaf = pb_new(memory, &hr__leaf__descriptor);
        if (decided->leaf == NULL) {
            return memory->trouble;
        }
        decided->leaf->origin = old->leaf->origin;
        decided->leaf->index = old->leaf->index;
    }
    if (old->input.len == 0) { /* Without an input, there is no verdict to convert. */
        return STATUS_OK;
    }

    TRY(read_verdict(old->verdict, &decided->verdict));
    TRY(read_verdict(old->at_best, &decided->at_best));
    return input_open((struct view){old->input.data, old->input.len}, memory, &decided->input);
}

/* Decode an entry that today's schema rejects as one of format 1.  Only decisions changed
 * incompatibly, so any other kind is malformed. */
static enum status
open_old(struct pb_box *box, struct view entry)
{
    enum status st = pb_open(box, &hr__old__exch_entry__descriptor, entry, ENTRY_BYTES_MAX);
    const Hr__Old__ExchEntry *old = box->message;
    box->message = NULL;
    if (st != STATUS_OK || old->what_case != HR__OLD__EXCH_ENTRY__WHAT_DECIDED) {
        return st == STATUS_OK ? STATUS_MALFORMED : st;
    }

    Hr__ExchEntry *exchange = pb_new(&box->arena, &hr__exch_entry__descriptor);
    Hr__Decided *decided = pb_new(&box->arena, &hr__decided__descriptor);
    if (exchange == NULL || decided == NULL) {
        return box->arena.trouble;
    }

    exchange->what_case = HR__EXCH_ENTRY__WHAT_DECIDED;
    exchange->decided = decided;
    st = convert(old->decided, &box->arena, decided);
    box->message = st == STATUS_OK ? exchange : NULL;
    return st;
}

/* ---- all formats ---- */

static bool
is_member_code(const char *member)
{
    return member[0] == '\0' || origin_vet_institution(member) == STATUS_OK;
}

enum status
exch_open(struct pb_box *box, struct view entry)
{
    struct glance glance;
    enum status st = pb_open(box, &hr__exch_entry__descriptor, entry, ENTRY_BYTES_MAX);
    Hr__ExchEntry *exchange = box->message;
    if (st == STATUS_MALFORMED && glance_read(entry, &glance) == STATUS_OK) {
        pb_close(box);
        pb_box_init(box);
        st = glance.newer ? STATUS_NEWER : open_old(box, entry);
        exchange = box->message;
    } else if (st == STATUS_OK && (exchange->needs > FORMAT_ENTRY ||
                                   exchange->what_case == HR__EXCH_ENTRY__WHAT__NOT_SET)) {
        box->message = NULL;
        st = STATUS_NEWER;
    } else if (st == STATUS_OK &&
               !(is_member_code(exchange->member) && is_member_code(exchange->peer_member))) {
        box->message = NULL;
        st = STATUS_MALFORMED;
    }

    if (st == STATUS_OK && exchange->what_case == HR__EXCH_ENTRY__WHAT_DECIDED) {
        shorten(&exchange->decided->question);
        shorten(&exchange->decided->as_of);
    } else if (st == STATUS_OK && exchange->what_case == HR__EXCH_ENTRY__WHAT_ASKED) {
        shorten(&exchange->asked->question);
    } else if (st == STATUS_OK && exchange->what_case == HR__EXCH_ENTRY__WHAT_OUTCOME) {
        shorten(&exchange->outcome->note);
    }
    return st;
}

enum status
pub_open(struct pb_box *box, struct view entry)
{
    enum { NEEDS = 4 }; /* the field number of PubEntry.needs */
    enum status st = pb_open(box, &hr__pub_entry__descriptor, entry, ENTRY_BYTES_MAX);
    const Hr__PubEntry *published = box->message;
    bool newer = st == STATUS_OK ? published->needs > FORMAT_ENTRY ||
                                       (published->base.n_unknown_fields > 0 &&
                                        published->what_case == HR__PUB_ENTRY__WHAT__NOT_SET)
                                 : st == STATUS_MALFORMED && glance_needs_newer(entry, NEEDS);
    if (st == STATUS_OK && !newer && !is_member_code(published->member)) {
        box->message = NULL;
        return STATUS_MALFORMED;
    }
    box->message = newer ? NULL : box->message;
    return newer ? STATUS_NEWER : st;
}

bool
pub_erases(const Hr__PubEntry *entry)
{
    enum { FOR_PATIENT = 5, TOO_OLD = 6 }; /* Withdraw.reason of log.proto */
    return entry->what_case == HR__PUB_ENTRY__WHAT_WITHDRAW &&
           (entry->withdraw->reason == FOR_PATIENT || entry->withdraw->reason == TOO_OLD);
}

bool
pub_is_newer(struct view entry)
{
    struct pb_box box;
    bool is = pub_open(&box, entry) == STATUS_NEWER;
    pb_close(&box);
    return is;
}
