/* lookup/daemon/waiting.c: a question whose holder is reached by sticks alone travels by
 * letter.  Its answer is kept (lookup/waiting.h), and the look-up, made again, decides on it.
 */
#include <sodium.h>
#include <string.h>

#include "node/core/engine/parts.h"
#include "node/core/engine/rpc.h"
#include "node/core/logs/candidates.h"
#include "node/core/logs/kept.h"
#include "node/core/logs/kept_batch.h"
#include "node/core/logs/parties.h"
#include "node/core/upgrade/entry.h"
#include "node/exchange/bundle/state.h"
#include "node/exchange/lookup/brought.h"
#include "node/exchange/lookup/daemon/letters.h"
#include "node/exchange/lookup/daemon/lookup.h"
#include "node/exchange/lookup/waiting.h"
#include "node/exchange/recall/daemon/recall.h"
#include "node/exchange/recall/doubt_reason.h"
#include "proto/bigend.h"
#include "proto/log.pb-c.h"
#include "proto/text.h"
#include "proto/words.h"
#include "store/log.h"

#define DAY_MS UINT64_C(86400000)
/* After so long a question may be asked again: a home that was restored has forgotten it. */
#define AGAIN_MS (14 * DAY_MS)

/* ---- the look-up begins ---- */

/* Find the key of a held report that a letter brought. */
static bool
find_key(const struct network *n, struct store_txn *txn, struct lookup_leaf *leaf)
{
    struct pb_box box;
    Hr__Kept *kept = NULL;
    size_t count = 0;
    pb_box_init(&box);
    bool found = kept_get(txn, n->ledger_key, leaf->c.log, leaf->c.leaf, &box.arena, NULL,
                          &kept) == STATUS_OK &&
                 sodium_hex2bin(leaf->k, sizeof leaf->k, kept->note, strlen(kept->note), NULL,
                                &count, NULL) == 0 &&
                 count == sizeof leaf->k;
    pb_close(&box);
    return found;
}

/* How long ago it was asked.  A question from the future was asked while our clock was wrong.
 */
static uint64_t
age_of(const struct waiting_leaf *row, uint64_t now_ms)
{
    return row->at_ms <= now_ms                                         ? now_ms - row->at_ms
           : row->at_ms - now_ms <= CHARTER_SKEW_S_MAX * UINT64_C(1000) ? 0
                                                                        : UINT64_MAX;
}

/* What our letters brought, or did not bring, for a leaf. */
static void
take_row(struct lookup_run *run, struct store_txn *txn, struct lookup_leaf *leaf,
         const struct waiting_leaf *row)
{
    struct lookup *l = run->lookup;
    const struct candidate *c = &leaf->c;
    bool reached = engine_session(run->network, c->node) != 0;
    bool was_given = waiting_was_given(row);
    uint64_t age_ms = age_of(row, run->at_ms);
    leaf->by_letter = true;
    leaf->asked = row->asked;
    leaf->released =
        leaf->released || (was_given && c->held && find_key(run->network, txn, leaf));
    if (was_given && leaf->record != NULL && (leaf->released || !c->held)) {
        uint64_t again_ms = row->state == WAITING_GIVEN ? DAY_MS : AGAIN_MS;
        leaf->given = true;
        if (reached || age_ms >= again_ms) {
            leaf->doubted_then = row->doubted;
        } else {
            leaf->doubted = leaf->doubted == 0 ? row->doubted : leaf->doubted;
        }
    } else if (reached || row->state == WAITING_GIVEN) {
        leaf->by_letter = false; /* it can be asked now, or what was given is lost */
    } else if (row->state == WAITING_ASKED) {
        leaf->travels = age_ms < AGAIN_MS;
    } else if (row->state == WAITING_CORRECTED || row->state == WAITING_WITHDRAWN) {
        lookup_replaced(l, c->holder, c->origin, c->leaf, row->state == WAITING_CORRECTED);
    } else {
        leaf->refused = row->state == WAITING_NO_BASIS      ? REASON_DENIED + BASIS_MISSING
                        : row->state == WAITING_OTHER_BASIS ? REASON_DENIED + BASIS_NOT_ACCEPTED
                        : row->state == WAITING_NO_USER     ? REASON_DENIED + BASIS_NO_USER
                                                            : 0;
        lookup_without(l, c->holder, c->origin, c->leaf,
                       row->state == WAITING_HELD ? LOOKUP_HELD : LOOKUP_MISSING);
    }
}

enum status
engine_waiting_look(struct lookup_run *run, struct store_txn *txn, size_t first_leaf)
{
    struct network *n = run->network;
    enum status st = STATUS_OK;
    for (size_t i = first_leaf; st == STATUS_OK && i < run->lookup->leaf_count; i++) {
        struct lookup_leaf *leaf = &run->lookup->leaves[i];
        struct waiting_leaf row;
        leaf->by_drive = engine_coverage(n, txn, leaf->c.node).by_drive;
        leaf->needs_confirming =
            leaf->record != NULL && !leaf->c.held && engine_session(n, leaf->c.node) != 0 &&
            blind_spots_miss_results(n, charter_member_place(n->charter, leaf->c.node));
        st = strcmp(leaf->c.node, n->engine->institution) == 0
                 ? STATUS_NOT_FOUND
                 : waiting_leaf_get(txn, n->name, run->stated.member, leaf->c.origin,
                                    leaf->c.leaf, &row);
        if (st == STATUS_OK) {
            take_row(run, txn, leaf, &row);
        }
        if (leaf->by_drive) { /* Its issuer could not answer during this visit. */
            brought_use(leaf);
        }
        st = st == STATUS_NOT_FOUND ? STATUS_OK : st;
    }
    return st;
}

/* ---- the look-up ends ---- */

/* Let the question, which stands in our log, travel with the next letter. */
static enum status
post(struct lookup_run *run, struct store_txn *txn, struct lookup_holder *h)
{
    struct network *n = run->network;
    const struct mail_place mail = engine_mail_place(n);
    struct waiting_question q = {
        .asked = h->asked, .log = n->exch.id, .index = h->exch_index, .asked_ms = run->at_ms};
    struct waiting_leaf row = {.asked = h->asked, .state = WAITING_ASKED, .at_ms = run->at_ms};
    ProtobufCBinaryData entry = {h->entry_count, h->entry};
    uint8_t message[ENTRY_BYTES_MAX + 512];
    struct frame f = {.kind = FRAME_LOOKUP, .last = true};
    struct pb_box box;
    Hr__LookupAsk ask = HR__LOOKUP_ASK__INIT;
    ask.exch_origin = n->exch.origin;
    ask.exch_index = &h->exch_index;
    ask.asked = &entry;
    ask.n_exch_index = ask.n_asked = 1;
    memcpy(q.institution, h->node, sizeof q.institution);
    enum status st = pb_pack(&ask.base, message, sizeof message, &f.message.count);
    f.message.bytes = message;
    st = st == STATUS_OK ? mail_post(txn, &mail, h->node, &f) : st;
    st = st == STATUS_OK ? waiting_question_put(txn, n->name, &q) : st;
    if (st != STATUS_OK) {
        return st;
    }
    st = exch_open(&box, (struct view){h->entry, h->entry_count});
    const Hr__ExchEntry *e = box.message;
    for (size_t i = 0; st == STATUS_OK && i < e->asked->n_leaves; i++) {
        const Hr__Leaf *leaf = e->asked->leaves[i];
        struct waiting_leaf before = {.doubted = 0};
        st = waiting_leaf_get(txn, n->name, run->stated.member, leaf->origin, leaf->index,
                              &before);
        row.doubted = st == STATUS_OK ? before.doubted : 0; /* until the answer comes */
        st = st == STATUS_OK || st == STATUS_NOT_FOUND
                 ? waiting_leaf_put(txn, n->name, run->stated.member, leaf->origin, leaf->index,
                                    &row)
                 : st;
    }
    pb_close(&box);
    return st;
}

/* Forget one question, and that its leaves were asked for. */
static enum status
forget(const struct network *n, struct store_txn *txn, struct view entry)
{
    struct pb_box box;
    struct hash asked;
    tree_leaf_hash(entry.bytes, entry.count, &asked);
    enum status st = exch_open(&box, entry);
    const Hr__ExchEntry *e = box.message;
    size_t count =
        st == STATUS_OK && e->what_case == HR__EXCH_ENTRY__WHAT_ASKED ? e->asked->n_leaves : 0;
    st = st == STATUS_OK ? waiting_question_drop(txn, n->name, &asked) : st;
    for (size_t i = 0; st == STATUS_OK && i < count; i++) {
        st = waiting_leaf_drop(txn, n->name, e->member, e->asked->leaves[i]->origin,
                               e->asked->leaves[i]->index);
    }
    pb_close(&box);
    return st;
}

enum status
engine_waiting_lost(const struct network *n, struct store_txn *txn, const struct frame *f)
{
    struct pb_box box;
    enum status st = pb_open(&box, &hr__lookup_ask__descriptor, f->message, MESSAGE_BYTES_MAX);
    const Hr__LookupAsk *ask = box.message;
    for (size_t i = 0; st == STATUS_OK && i < ask->n_asked; i++) {
        st = forget(n, txn, (struct view){ask->asked[i].data, ask->asked[i].len});
    }
    pb_close(&box);
    return st;
}

/* Whether the look-up asked for all items of an earlier question. */
static bool
covers(const struct lookup_run *run, struct store_txn *txn, const struct waiting_question *q)
{
    struct pb_box box;
    Hr__Kept *kept = NULL;
    bool all = true;
    pb_box_init(&box);
    if (kept_get(txn, run->network->ledger_key, q->log, q->index, &box.arena, NULL, &kept) ==
        STATUS_OK) {
        for (size_t i = 0; i < kept->n_items; i++) {
            all = all && lookup_item_place(run->lookup, kept->items[i]) != SIZE_MAX;
        }
    }
    pb_close(&box);
    return all;
}

/* The answer that came for this leaf was used: forget the question.  What was given stays; what
 * was not may be asked for again. */
static enum status
use_answer(struct lookup_run *run, struct store_txn *txn, const struct lookup_leaf *leaf)
{
    const char *network = run->network->name;
    struct waiting_question q = {.asked = leaf->asked};
    enum status st = waiting_question_get(txn, network, &q);
    if (st == STATUS_OK && q.answered_ms != 0 && covers(run, txn, &q)) {
        st = waiting_question_drop(txn, network, &q.asked);
    }
    st = st == STATUS_NOT_FOUND ? STATUS_OK : st;
    return st == STATUS_OK && !leaf->given ? waiting_leaf_drop(txn, network, run->stated.member,
                                                               leaf->c.origin, leaf->c.leaf)
                                           : st;
}

enum status
engine_waiting_post(struct lookup_run *run, struct store_txn *txn)
{
    enum status st = STATUS_OK;
    for (size_t i = 0; st == STATUS_OK && i < run->holder_count; i++) {
        struct lookup_holder *h = &run->holders[i];
        h->posted = h->state == ASK_READY && run->exch == run->network->exch.id &&
                    bundle_has_courier(txn, run->network->name, h->node, engine_now_ms());
        if (h->posted) { /* The answer may come after weeks, and is listed with its items. */
            const uint8_t *key = run->network->ledger_key;
            TRY(kept_drop(txn, key, run->exch, h->exch_index));
            TRY(kept_put(txn, key, run->exch, h->exch_index, run->salt, &run->kept));
            st = post(run, txn, h);
        }
    }
    return st;
}

enum status
engine_waiting_write(struct lookup_run *run, struct store_txn *txn)
{
    enum status st = STATUS_OK;
    for (size_t i = 0; st == STATUS_OK && i < run->lookup->leaf_count; i++) {
        const struct lookup_leaf *leaf = &run->lookup->leaves[i];
        st = leaf->by_letter && !leaf->travels ? use_answer(run, txn, leaf) : STATUS_OK;
    }
    THEN(st, engine_waiting_post(run, txn));
    return st;
}

/* ---- the answer comes ---- */

bool
engine_told_record(struct view *raw, struct view *record)
{
    uint32_t bytes = raw->count < 4 ? 0 : get_be32(raw->bytes);
    if (raw->count < 4 || bytes > RECORD_BYTES_MAX || bytes > raw->count - 4) {
        return false;
    }
    *record = (struct view){raw->bytes + 4, bytes};
    *raw = (struct view){raw->bytes + 4 + bytes, raw->count - 4 - bytes};
    return true;
}

const uint8_t *
engine_told_key(const Hr__LookupTell *tell, const Hr__Leaf *leaf)
{
    for (size_t i = 0; i < tell->n_released; i++) {
        const Hr__ReleasedKey *r = tell->released[i];
        if (r->leaf != NULL && r->key.len == KEY_BYTES && r->leaf->index == leaf->index &&
            strcmp(r->leaf->origin, leaf->origin) == 0) {
            return r->key.data;
        }
    }
    return NULL;
}

/* The key of a held report lies beside its record, sealed as the texts of our log are. */
static enum status
keep_key(const struct network *n, struct store_txn *txn, uint32_t log, uint64_t leaf,
         const uint8_t key[KEY_BYTES])
{
    static const uint8_t no_salt[STORE_SALT_BYTES];
    char hex[2 * KEY_BYTES + 1];
    Hr__Kept kept = HR__KEPT__INIT;
    kept.note = sodium_bin2hex(hex, sizeof hex, key, KEY_BYTES);
    enum status st = kept_put(txn, n->ledger_key, log, leaf, no_salt, &kept);
    sodium_memzero(hex, sizeof hex);
    return st;
}

/* An answer to one of our questions. */
struct answering {
    const Hr__LookupTell *tell;
    struct letter_part *part;
    struct waiting_question q;
    const char *member;     /* who asked */
    const Hr__Asked *asked; /* as it stands in our log */
    uint8_t doubted;        /* why some hospital doubts the result that is being taken */
};

/* Say what is wrong with a part. */
static enum status
refuse(struct letter_part *part, const char *why)
{
    snprintf(part->why, sizeof part->why, "%s", why);
    return STATUS_REFUSED;
}

/* Was this leaf asked for? */
static bool
is_wanted(const struct answering *a, const Hr__Leaf *leaf)
{
    bool wanted = false;
    for (size_t i = 0; i < a->asked->n_leaves && !wanted; i++) {
        wanted = a->asked->leaves[i]->index == leaf->index &&
                 strcmp(a->asked->leaves[i]->origin, leaf->origin) == 0;
    }
    return wanted;
}

/* Note what became of a leaf that we had asked for.  If it was asked only for what became of a
 * doubt, and that is not told, record and doubt stay. */
static enum status
set_state(struct answering *a, const Hr__Leaf *leaf, enum waiting_state state)
{
    struct waiting_leaf row = {.doubted = 0};
    enum status st = waiting_leaf_get(a->part->txn, a->part->network->name, a->member,
                                      leaf->origin, leaf->index, &row);
    bool stays = st == STATUS_OK && row.doubted != 0 &&
                 (state == WAITING_NOT_GIVEN || state >= WAITING_NO_BASIS);
    state = stays ? WAITING_GIVEN : state;
    row = (struct waiting_leaf){a->q.asked, state, a->q.asked_ms,
                                stays                    ? row.doubted
                                : state == WAITING_GIVEN ? a->doubted
                                                         : 0};
    return is_wanted(a, leaf)
               ? waiting_leaf_put(a->part->txn, a->part->network->name, a->member, leaf->origin,
                                  leaf->index, &row)
               : refuse(a->part, _("it answers for results that it was not asked for"));
}

static enum status
set_states(struct answering *a, Hr__Leaf *const *leaves, size_t count, enum waiting_state state)
{
    enum status st = STATUS_OK;
    for (size_t i = 0; st == STATUS_OK && i < count; i++) {
        st = set_state(a, leaves[i], state);
    }
    return st;
}

/* Keep the record that was given, if it is the one that was published. */
static enum status
keep_record(struct answering *a, const Hr__Leaf *leaf, struct view record)
{
    struct store_txn *txn = a->part->txn;
    struct store_log log;
    struct view entry;
    struct hash sealed;
    bool held = false;
    enum status st = is_wanted(a, leaf) ? store_log_find(txn, text_view(leaf->origin), &log)
                                        : STATUS_REFUSED;
    st = st == STATUS_OK ? store_entry_get(txn, log.id, leaf->index, &entry) : st;
    if (st == STATUS_OK) {
        st = candidates_sealed(entry, &sealed, &held)
                 ? store_record_put(txn, log.id, leaf->index, &sealed, record)
                 : STATUS_BAD_PROOF;
    }
    const uint8_t *key = st == STATUS_OK && held ? engine_told_key(a->tell, leaf) : NULL;
    st = key != NULL ? keep_key(a->part->network, txn, log.id, leaf->index, key) : st;
    if (st == STATUS_BAD_PROOF || st == STATUS_TOO_BIG) {
        (void)refuse(a->part, _("it gave another record than it published"));
    }
    bool none = st == STATUS_BAD_PROOF || st == STATUS_TOO_BIG || st == STATUS_NOT_FOUND;
    return st == STATUS_OK || st == STATUS_REFUSED || none
               ? set_state(a, leaf,
                           none                  ? WAITING_NOT_GIVEN
                           : held && key == NULL ? WAITING_HELD
                                                 : WAITING_GIVEN)
               : st;
}

static enum status
take_answered(struct answering *a, const Hr__Answered *m, struct view *raw)
{
    enum status st = STATUS_OK;
    for (size_t i = 0; st == STATUS_OK && i < m->n_leaves; i++) {
        struct view record;
        uint32_t doubted = m->n_doubts == m->n_leaves ? m->doubts[i] : 0;
        a->doubted = (uint8_t)(doubted < DOUBT_OTHER ? doubted : DOUBT_OTHER);
        st = engine_told_record(raw, &record) ? keep_record(a, m->leaves[i], record)
                                              : refuse(a->part, _("its answer cannot be read"));
    }
    a->doubted = 0;
    st = st == STATUS_OK ? set_states(a, m->missing, m->n_missing, WAITING_NOT_GIVEN) : st;
    st = st == STATUS_OK ? set_states(a, m->held, m->n_held, WAITING_HELD) : st;
    st = st == STATUS_OK ? set_states(a, m->corrected, m->n_corrected, WAITING_CORRECTED) : st;
    return st == STATUS_OK ? set_states(a, m->withdrawn, m->n_withdrawn, WAITING_WITHDRAWN)
                           : st;
}

static enum waiting_state
refused_state(const Hr__Refused *m)
{
    return m->reason == REASON_HELD          ? WAITING_HELD
           : m->denied == BASIS_MISSING      ? WAITING_NO_BASIS
           : m->denied == BASIS_NOT_ACCEPTED ? WAITING_OTHER_BASIS
           : m->denied == BASIS_NO_USER      ? WAITING_NO_USER
                                             : WAITING_NOT_GIVEN;
}

/* Take the answer `e` to a question that waits for it. */
static enum status
take_answer(struct answering *a, const Hr__ExchEntry *e, struct view *raw)
{
    struct letter_part *part = a->part;
    struct pb_box box;
    struct view entry;
    enum status st = store_entry_get(part->txn, a->q.log, a->q.index, &entry);
    if (st != STATUS_OK) {
        return st;
    }
    st = exch_open(&box, entry);
    const Hr__ExchEntry *ours = box.message;
    if (st == STATUS_OK && ours->what_case != HR__EXCH_ENTRY__WHAT_ASKED) {
        st = STATUS_CORRUPT;
    }
    if (st == STATUS_OK) {
        a->asked = ours->asked;
        a->member = ours->member;
        st = e->what_case == HR__EXCH_ENTRY__WHAT_ANSWERED
                 ? take_answered(a, e->answered, raw)
                 : set_states(a, a->asked->leaves, a->asked->n_leaves,
                              refused_state(e->refused));
    }
    if (st == STATUS_OK) {
        a->q.answered_ms = (uint64_t)engine_now_ms();
        st = waiting_question_put(part->txn, part->network->name, &a->q);
    }
    pb_close(&box);
    return st;
}

/* Was the patient erased here since the question was asked? */
static bool
is_erased(const struct letter_part *part, const struct waiting_question *q)
{
    struct pb_box box;
    Hr__Kept *kept = NULL;
    pb_box_init(&box);
    const bool erased = kept_get(part->txn, part->network->ledger_key, q->log, q->index,
                                 &box.arena, NULL, &kept) == STATUS_OK &&
                        kept->erased != 0;
    pb_close(&box);
    return erased;
}

/* Take one entry of an answer.  STATUS_REFUSED: part->why says what is wrong. */
static enum status
take_entry(struct letter_part *part, const Hr__LookupTell *tell,
           const ProtobufCBinaryData *bytes, struct view *raw)
{
    struct answering a = {.part = part, .tell = tell};
    struct pb_box box;
    enum status st = exch_open(&box, (struct view){bytes->data, bytes->len});
    const Hr__ExchEntry *e = box.message;
    const ProtobufCBinaryData *asked =
        st != STATUS_OK                                 ? NULL
        : e->what_case == HR__EXCH_ENTRY__WHAT_ANSWERED ? &e->answered->asked
        : e->what_case == HR__EXCH_ENTRY__WHAT_REFUSED  ? &e->refused->asked
                                                        : NULL;
    if (asked == NULL || asked->len != HASH_BYTES) {
        st = refuse(part, _("its answer cannot be read"));
    } else {
        memcpy(a.q.asked.bytes, asked->data, HASH_BYTES);
        st = waiting_question_get(part->txn, part->network->name, &a.q);
        if (st == STATUS_NOT_FOUND ||
            (st == STATUS_OK && strcmp(a.q.institution, part->sender) != 0)) {
            st = refuse(part, _("it answers a question that this hospital did not ask"));
        }
    }
    const bool awaited = st == STATUS_OK && a.q.answered_ms == 0;
    const bool erased = awaited && is_erased(part, &a.q);
    if (erased) { /* If the patient comes again, her look-up must ask anew. */
        struct view asked_entry;
        st = store_entry_get(part->txn, a.q.log, a.q.index, &asked_entry);
        THEN(st, forget(part->network, part->txn, asked_entry));
    }
    if (awaited && !erased) {
        st = take_answer(&a, e, raw);
    } else if (st == STATUS_OK && e->what_case == HR__EXCH_ENTRY__WHAT_ANSWERED) {
        /* Nobody waits for it, or a home that was restored answers twice: pass over it. */
        struct view record;
        for (size_t i = 0; i < e->answered->n_leaves && engine_told_record(raw, &record); i++) {
        }
    }
    pb_close(&box);
    return st;
}

enum status
engine_waiting_letter(struct letter_part *part)
{
    struct pb_box box;
    struct view raw = part->frame->raw;
    bool proven = false;
    enum status st =
        pb_open(&box, &hr__lookup_tell__descriptor, part->frame->message, MESSAGE_BYTES_MAX);
    const Hr__LookupTell *tell = box.message;
    if (st == STATUS_OK && tell->n_answered == tell->n_exch_index) {
        st = engine_letter_proven(part, tell->exch_origin, tell->exch_index, tell->answered,
                                  tell->n_answered, &proven);
    }
    if (!proven) {
        st = refuse(part,
                    _("it answers without showing that its exchange log holds the answer"));
    }
    for (size_t i = 0; st == STATUS_OK && i < tell->n_answered; i++) {
        st = take_entry(part, tell, &tell->answered[i], &raw);
    }
    pb_close(&box);
    return st == STATUS_REFUSED ? STATUS_OK : st;
}

/* ---- for whom did answers come? ---- */

static void
tell_question(struct network *n, struct store_txn *txn, const struct waiting_question *q,
              const char *issuer, struct call_sink *sink)
{
    struct pb_box box;
    Hr__Kept *kept = NULL;
    pb_box_init(&box);
    if (kept_get(txn, n->ledger_key, q->log, q->index, &box.arena, NULL, &kept) == STATUS_OK) {
        json_t *items = json_array();
        for (size_t i = 0; i < kept->n_items; i++) {
            json_array_append_new(items, json_string(kept->items[i]));
        }
        engine_answer(sink, json_pack("{s:s,s:s,s:o,s:s,s:o,s:o}", "type", kept->type, "value",
                                      kept->value, "items", items, "institution", issuer,
                                      "asked_at", engine_recall_time(q->asked_ms),
                                      "answered_at", engine_recall_time(q->answered_ms)));
    }
    pb_close(&box);
}

static enum status
list_questions(struct rpc *r, struct store_txn *txn)
{
    struct waiting_question q = {.institution = ""};
    bool any = false;
    enum status st;
    while ((st = waiting_question_next(txn, r->network->name, &q)) == STATUS_OK) {
        struct parties by;
        if (parties_read(txn, q.log, q.index, &by) && strcmp(by.member, r->member) == 0) {
            any = any || q.answered_ms != 0;
            tell_question(r->network, txn, &q, party_code(q.institution, by.peer_member),
                          r->sink);
        }
    }
    r->exit_code = any ? 0 : 1;
    return none_is_fine(st);
}

static const struct part_call calls[] = {
    {"waiting", .read = list_questions, .appends_no_entry = true, .for_clinics = true}, {0}};

const struct part engine_waiting_part = {.calls = calls};
