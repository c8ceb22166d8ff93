/* lookup/daemon/answer.c: answers look-ups of other members.  Each answer is logged before it
 * is sent. */
#include <sodium.h>
#include <stdlib.h>
#include <string.h>

#include "crypto/tlog/origin.h"
#include "node/core/charter/hosts.h"
#include "node/core/engine/parts.h"
#include "node/core/logs/candidates.h"
#include "node/core/logs/parties.h"
#include "node/core/upgrade/entry.h"
#include "node/exchange/lookup/addressed.h"
#include "node/exchange/lookup/daemon/letters.h"
#include "node/exchange/lookup/daemon/lookup.h"
#include "node/exchange/lookup/daemon/state.h"
#include "node/exchange/lookup/listing.h"
#include "node/exchange/lookup/receipts.h"
#include "node/exchange/lookup/same_patient.h"
#include "node/exchange/recall/daemon/recall.h"
#include "node/exchange/recall/doubt.h"
#include "node/results/publish/daemon/publishing.h"
#include "node/results/publish/publisher.h"
#include "node/results/publish/restricted_keys.h"
#include "proto/bigend.h"
#include "proto/list.h"
#include "proto/log.pb-c.h"
#include "proto/memory.h"
#include "proto/pbcheck.h"
#include "proto/text.h"
#include "proto/wire.pb-c.h"
#include "proto/words.h"
#include "store/archive.h"
#include "store/log.h"

/* The answer to one Asked entry. */
struct reply {
    struct hash asked;
    uint64_t asked_index;
    struct basis_logged basis; /* as the question states it */
    bool only_corrections;     /* see basis_only_corrections */
    uint8_t *entry;            /* malloced */
    size_t entry_count;
    uint64_t index;
    uint8_t *raw; /* the records that are sent, each after its length (u32) */
    size_t raw_count;
    size_t key_count; /* number of keys of released held reports */
    uint64_t key_leaves[LOOKUP_LEAVES_ASKED_MAX];
    uint8_t keys[LOOKUP_LEAVES_ASKED_MAX][KEY_BYTES];
    /* Leaves of our pub log whose records are sent: the asker relies on them from now on. */
    char asker[INSTITUTION_CHARS_MAX + 1]; /* a hosted member, or "" */
    bool same_patient;                     /* as in LookupTell */
    size_t given_count;
    uint64_t given[LOOKUP_LEAVES_ASKED_MAX];
};

/* A request from its arrival until its answers are committed. */
struct answer {
    struct job job;
    struct network *network;
    /* The question came by letter: it is answered in this transaction, and by letter. */
    struct store_txn *txn;
    enum status posted;
    uint32_t session, request;
    char institution[INSTITUTION_CHARS_MAX + 1];
    struct parties parties; /* of the question that is being read, as our entry names them */
    char exch_origin[ORIGIN_CHARS_MAX + 1];
    bool overdue; /* true: the asker owes us receipts */
    bool full;    /* true: too much waits for it by letter already */
    /* REASON_ code for questions without an answer and an entry; 0: there are none. */
    uint32_t refused;
    size_t raw_count; /* bytes of the records for all questions */
    size_t count;
    struct reply *replies; /* one for each question */
    uint64_t pub_size;     /* size of our pub log when the records were read */
};

static void
answer_free(struct answer *a)
{
    for (size_t i = 0; i < a->count; i++) {
        free(a->replies[i].raw);
        free(a->replies[i].entry);
        sodium_memzero(a->replies[i].keys, a->replies[i].key_count * KEY_BYTES);
    }
    free(a->replies);
    free(a);
}

static const char *
asker_of(const struct answer *a)
{
    return party_code(a->institution, a->parties.peer_member);
}

/* Members of this node need no budgets, receipts or recall messages. */
static bool
is_internal(const struct answer *a)
{
    return strcmp(a->institution, a->network->engine->institution) == 0;
}

/* The most bytes of records in one frame, which must fit into a letter, too. */
enum { RAW_BYTES_MAX = FRAME_BYTES_MAX - MESSAGE_BYTES_MAX - 4096 };

/* The most bytes of records for one request: half of a session's send queue. */
enum { ANSWER_BYTES_MAX = SESSION_QUEUE_BYTES_MAX / 2 };

/* The most bytes that one released key takes in a message. */
enum { RELEASED_BYTES = ORIGIN_CHARS_MAX + KEY_BYTES + 32 };

/* The most bytes that the name of a missing receipt takes in a message. */
enum { OWED_BYTES = 10 + 8 };

/* ---- records and keys to send ---- */

enum given { GIVEN, GIVEN_NOT, GIVEN_HELD, GIVEN_CORRECTED, GIVEN_WITHDRAWN };

/* What became of a result that is not live any more.  The asker's copy of our log does not show
 * it yet. */
static enum status
what_became(const struct network *n, struct store_txn *txn, uint64_t leaf, enum given *given)
{
    struct ledger_row row;
    struct view entry;
    enum status st = ledger_get(txn, n->pub.id, leaf, &row);
    if (st == STATUS_OK && row.replaced_by != NO_LEAF) {
        st = store_entry_get(txn, n->pub.id, row.replaced_by, &entry);
        *given = st != STATUS_OK || candidates_erases(entry) ? GIVEN_NOT
                 : candidates_corrects(entry)                ? GIVEN_CORRECTED
                                                             : GIVEN_WITHDRAWN;
    }
    return st == STATUS_NOT_FOUND ? STATUS_OK : st;
}

/* Add the key of a held report if it is released to the asker. */
static enum status
take_key(struct answer *a, struct store_txn *txn, uint64_t leaf, struct reply *r, bool *held)
{
    struct network *n = a->network;
    bool released;
    *held = true;
    enum status st =
        engine_released(n, txn, leaf, asker_of(a), engine_now_ms() / 1000, &released);
    if (st != STATUS_OK || !released || r->key_count == LOOKUP_LEAVES_ASKED_MAX) {
        return st;
    }
    st = held_k(txn, n->ledger_key, n->pub.id, leaf, r->keys[r->key_count]);
    if (st == STATUS_OK) {
        r->key_leaves[r->key_count++] = leaf;
        *held = false;
    }
    return st == STATUS_NOT_FOUND ? STATUS_OK : st;
}

static enum status
is_opted_out(void *ctx, struct store_txn *txn, uint64_t leaf, bool *withheld)
{
    struct answer *a = ctx;
    return engine_opted_out(a->network, txn, leaf, asker_of(a), withheld);
}

static struct disclosure_request
request_of(struct answer *a, struct store_txn *txn, const struct reply *r)
{
    struct disclosure_request request = {.txn = txn,
                                         .log = a->network->pub.id,
                                         .only_corrections = r->only_corrections,
                                         .opted_out = is_opted_out,
                                         .ctx = a};
    strcpy(request.member, a->parties.member);
    return request;
}

static bool
has_room(const struct answer *a, const struct reply *r, size_t bytes)
{
    return r->raw_count + 4 + bytes <= RAW_BYTES_MAX &&
           a->raw_count + 4 + bytes <= ANSWER_BYTES_MAX;
}

/* Append a record or a listing to a reply, behind its length. */
static void
append_raw(struct answer *a, struct reply *r, struct view bytes)
{
    r->raw = xrealloc(r->raw, r->raw_count + 4 + bytes.count);
    put_be32(r->raw + r->raw_count, (uint32_t)bytes.count);
    if (bytes.count > 0) {
        memcpy(r->raw + r->raw_count + 4, bytes.bytes, bytes.count);
    }
    r->raw_count += 4 + bytes.count;
    a->raw_count += 4 + bytes.count;
}

/* Append the record of a leaf, and its key if the report is held.  *given tells whether it
 * was appended. */
static enum status
give(struct answer *a, struct store_txn *txn, const Hr__Leaf *leaf, struct reply *r,
     enum given *given)
{
    struct network *n = a->network;
    const struct disclosure_request request = request_of(a, txn, r);
    struct disclosure d;
    struct view record;
    size_t keys = r->key_count;
    *given = GIVEN_NOT;
    if (strcmp(leaf->origin, n->pub.origin) != 0) {
        return STATUS_OK; /* only the issuer of a record sends it */
    }
    TRY(disclosure_judge(&request, leaf->index, &d));
    if (!d.live) {
        return what_became(n, txn, leaf->index, given);
    }
    if (d.verdict == DISCLOSE_NOTHING) {
        return STATUS_OK;
    }
    bool held = d.verdict != DISCLOSE_OPEN;
    if (d.verdict == DISCLOSE_RESTRICTED) {
        TRY(take_key(a, txn, leaf->index, r, &held));
    }
    if (held) {
        *given = GIVEN_HELD;
        return STATUS_OK;
    }
    enum status st = store_record_get(txn, n->pub.id, leaf->index, &d.entry.sealed, &record);
    if (st != STATUS_OK || !has_room(a, r, record.count)) {
        r->key_count = keys; /* without its record the key is not sent either */
        return st == STATUS_NOT_FOUND ? STATUS_OK : st;
    }
    *given = GIVEN;
    append_raw(a, r, record);
    return STATUS_OK;
}

static enum status
pack_entry(const struct answer *a, Hr__ExchEntry *e, struct reply *r)
{
    uint8_t bytes[ENTRY_BYTES_MAX];
    parties_mark(e, a->parties.member, a->parties.peer_member);
    strcpy(r->asker, a->parties.peer_member);
    enum status st = pb_pack(&e->base, bytes, sizeof bytes, &r->entry_count);
    if (st == STATUS_OK) {
        r->entry = xmemdup(bytes, r->entry_count);
    }
    return st;
}

/* Only a hash of the usual size is copied into our log. */
static ProtobufCBinaryData
question_of(const Hr__Asked *asked)
{
    return asked->question.len == SHORT_HASH_BYTES ? asked->question
                                                   : (ProtobufCBinaryData){0, NULL};
}

static enum status
pack_refused(struct answer *a, const Hr__Asked *asked, struct reply *r, uint32_t reason)
{
    Hr__Refused m = HR__REFUSED__INIT;
    Hr__ExchEntry e = HR__EXCH_ENTRY__INIT;
    m.at_ms = (uint64_t)engine_now_ms();
    m.asked = (ProtobufCBinaryData){HASH_BYTES, r->asked.bytes};
    m.institution = a->institution;
    m.reason = reason < REASON_DENIED ? reason : REASON_FORBIDDEN;
    m.denied = reason < REASON_DENIED ? 0 : reason - REASON_DENIED;
    m.basis = basis_field(&r->basis);
    m.question = question_of(asked);
    Hr__Leaf *ours[LOOKUP_LEAVES_ASKED_MAX];
    m.leaves = ours;
    for (size_t i = 0; i < asked->n_leaves + asked->n_listing && i < LOOKUP_LEAVES_ASKED_MAX;
         i++) {
        Hr__Leaf *leaf =
            i < asked->n_leaves ? asked->leaves[i] : asked->listing[i - asked->n_leaves];
        if (strcmp(leaf->origin, a->network->pub.origin) == 0) {
            ours[m.n_leaves++] = leaf;
        }
    }
    e.what_case = HR__EXCH_ENTRY__WHAT_REFUSED;
    e.refused = &m;
    e.needs = asked->n_listing > 0 ? CHARTER_FORMAT_5 : 0;
    return pack_entry(a, &e, r);
}

/* Append the keys of the summaries that the asker may have.  STATUS_BUSY: the answer is full.
 */
static enum status
give_listing(struct answer *a, struct store_txn *txn, const Hr__Asked *asked, struct reply *r,
             Hr__Answered *m)
{
    const struct disclosure_request request = request_of(a, txn, r);
    struct listing listing;
    enum status st = listing_answer(&request, a->network->pub.origin, a->network->ledger_key,
                                    asked, &listing);
    const struct view items = {(const uint8_t *)listing.at, listing.count * sizeof *listing.at};
    THEN(st, has_room(a, r, items.count) ? STATUS_OK : STATUS_BUSY);
    if (st == STATUS_OK) {
        append_raw(a, r, items);
    }
    m->listed = asked->listing;
    m->n_listed = asked->n_listing;
    m->summaries = listing.keys;
    m->unlisted = listing.withheld;
    free(listing.at);
    return st;
}

static enum status
pack_answered(struct answer *a, struct store_txn *txn, const Hr__Asked *asked, struct reply *r)
{
    Hr__Leaf *given[LOOKUP_LEAVES_ASKED_MAX];
    Hr__Leaf *missing[LOOKUP_LEAVES_ASKED_MAX];
    Hr__Leaf *held[LOOKUP_LEAVES_ASKED_MAX];
    Hr__Leaf *corrected[LOOKUP_LEAVES_ASKED_MAX];
    Hr__Leaf *withdrawn[LOOKUP_LEAVES_ASKED_MAX];
    uint32_t doubts[LOOKUP_LEAVES_ASKED_MAX];
    bool doubted = false;
    Hr__Answered m = HR__ANSWERED__INIT;
    Hr__ExchEntry e = HR__EXCH_ENTRY__INIT;
    m.at_ms = (uint64_t)engine_now_ms();
    m.asked = (ProtobufCBinaryData){HASH_BYTES, r->asked.bytes};
    m.institution = a->institution;
    m.leaves = given;
    m.missing = missing;
    m.held = held;
    m.corrected = corrected;
    m.withdrawn = withdrawn;
    m.purpose = asked->purpose;
    m.question = question_of(asked);
    m.basis = basis_field(&r->basis);
    enum status st = STATUS_OK;
    for (size_t i = 0; st == STATUS_OK && i < asked->n_leaves && i < LOOKUP_LEAVES_ASKED_MAX;
         i++) {
        enum given is = GIVEN_NOT;
        st = give(a, txn, asked->leaves[i], r, &is);
        if (st == STATUS_OK && is == GIVEN) {
            st = doubt_of(txn, a->network->name, asked->leaves[i]->origin,
                          asked->leaves[i]->index, &doubts[m.n_leaves]);
            doubted = doubted || doubts[m.n_leaves] != 0;
            given[m.n_leaves++] = asked->leaves[i];
            r->given[r->given_count++] = asked->leaves[i]->index;
        } else {
            missing[m.n_missing++] = asked->leaves[i];
        }
        if (is == GIVEN_HELD) {
            held[m.n_held++] = asked->leaves[i];
        } else if (is == GIVEN_CORRECTED) {
            corrected[m.n_corrected++] = asked->leaves[i];
        } else if (is == GIVEN_WITHDRAWN) {
            withdrawn[m.n_withdrawn++] = asked->leaves[i];
        }
    }
    if (asked->n_listing > 0) {
        e.needs = CHARTER_FORMAT_5;
        THEN(st, give_listing(a, txn, asked, r, &m));
    }
    if (st == STATUS_BUSY) {
        return pack_refused(a, asked, r, REASON_BUSY);
    }
    m.doubts = doubts;
    m.n_doubts = doubted ? m.n_leaves : 0;
    if (st == STATUS_OK && m.n_held > 0 && m.n_held == asked->n_leaves) {
        return pack_refused(a, asked, r, REASON_HELD);
    }
    e.what_case = HR__EXCH_ENTRY__WHAT_ANSWERED;
    e.answered = &m;
    return st == STATUS_OK ? pack_entry(a, &e, r) : st;
}

/* Answer a member's question if the network's policy allows it. */
static enum status
pack_judged(struct answer *a, struct store_txn *txn, const Hr__Asked *asked, struct reply *r)
{
    struct charter_settings policy;
    charter_settings(a->network->charter, &policy);
    enum basis_denial denial = basis_judge(&policy, asked->basis);
    r->basis = basis_copy(asked->basis);
    r->only_corrections = basis_only_corrections(&policy, asked->basis);
    return denial == BASIS_ALLOWED ? pack_answered(a, txn, asked, r)
                                   : pack_refused(a, asked, r, REASON_DENIED + denial);
}

/* A restored node does not know its newest entries until it has its log back.  A letter needs a
 * logged refusal then, or its sender would wait two weeks before it asks again. */
static bool
is_early_letter(const struct answer *a, const Hr__ExchEntry *e)
{
    return a->txn != NULL && e->what_case == HR__EXCH_ENTRY__WHAT_ASKED &&
           engine_may_lack_entries(a->network);
}

/* Read one question and prepare its entry.  There is no entry if a->refused is set. */
static enum status
read_asked(struct answer *a, struct store_txn *txn, ProtobufCBinaryData bytes, struct reply *r)
{
    struct pb_box box;
    tree_leaf_hash(bytes.data, bytes.len, &r->asked);
    enum status st = exch_open(&box, (struct view){bytes.data, bytes.len});
    if (st == STATUS_OK) {
        const Hr__ExchEntry *e = box.message;
        const struct charter *c = a->network->charter;
        const char *here = a->network->engine->institution;
        const int64_t now_s = engine_now_ms() / 1000;
        strcpy(a->parties.member, party_member(here, e->peer_member));
        strcpy(a->parties.peer_member, party_member(a->institution, e->member));
        /* Our log never names a member at a node that the charter does not give it. */
        const bool are_hosted = charter_ever_hosts(c, here, party_code(here, e->peer_member)) &&
                                charter_ever_hosts(c, a->institution, asker_of(a));
        bool ours;
        const Hr__MemberRow *who = charter_member(c, a->institution);
        if (e->what_case == HR__EXCH_ENTRY__WHAT_ASKED &&
            e->asked->n_leaves + e->asked->n_listing > LOOKUP_LEAVES_ASKED_MAX) {
            st = STATUS_TOO_BIG;
        } else if ((st = addressed_to_us(txn, a->network->name, here, e, &ours)) != STATUS_OK ||
                   !are_hosted || (!ours && !is_early_letter(a, e))) {
            a->refused = REASON_NOT_HERE;
        } else if (who == NULL || !charter_is_member(who, now_s) ||
                   !charter_hosts_at(c, a->institution, asker_of(a), now_s)) {
            /* The member left or moved while this session was up. */
            st = pack_refused(a, e->asked, r, REASON_NOT_MEMBER);
        } else if (a->overdue) {
            st = pack_refused(a, e->asked, r, REASON_RECEIPT);
        } else if (a->full || !ours) {
            st = pack_refused(a, e->asked, r, REASON_BUSY);
        } else {
            st = pack_judged(a, txn, e->asked, r);
        }
    }
    pb_close(&box);
    return st;
}

/* ---- commit, then send ---- */

static enum status
write_answer(struct store_txn *txn, void *ctx)
{
    struct answer *a = ctx;
    struct recall_place place = engine_recall_place(a->network);
    enum status st = STATUS_OK;
    for (size_t i = 0; st == STATUS_OK && i < a->count; i++) {
        struct reply *r = &a->replies[i];
        place.peer_member = r->asker;
        st = engine_exch_append(a->network, txn, (struct view){r->entry, r->entry_count},
                                &r->index, NULL);
        for (size_t k = 0; st == STATUS_OK && !is_internal(a) && k < r->given_count; k++) {
            st = recall_note_given(txn, &place, a->network->pub.origin, r->given[k],
                                   a->institution, a->pub_size);
        }
    }
    return st;
}

/* A released key in a message; its pointers point into the answer. */
struct released {
    Hr__ReleasedKey key;
    Hr__WireLeaf leaf;
};

static void
fill_released(struct answer *a, struct reply *r, size_t k, struct released *out)
{
    hr__released_key__init(&out->key);
    hr__wire_leaf__init(&out->leaf);
    out->leaf.origin = a->network->pub.origin;
    out->leaf.index = r->key_leaves[k];
    out->key.leaf = &out->leaf;
    out->key.key = (ProtobufCBinaryData){KEY_BYTES, r->keys[k]};
}

/* Send one frame of the answer, or let it travel with our next letter. */
static void
deliver(struct answer *a, bool last, struct view message, struct view raw)
{
    const struct frame f = {a->request, FRAME_LOOKUP | FRAME_ANSWER, last, message, raw};
    if (a->txn != NULL) {
        const struct mail_place mail = engine_mail_place(a->network);
        enum status st = mail_post(a->txn, &mail, a->institution, &f);
        a->posted = a->posted == STATUS_OK ? st : a->posted;
        return;
    }
    enum status st =
        net_send(a->network->engine->net, a->session, f.request, f.kind, last, message, raw);
    if (st != STATUS_OK && st != STATUS_NOT_FOUND) {
        net_close_session(a->network->engine->net, a->session);
    }
}

/* Send replies [from, to) in one frame. */
static void
send_part(struct answer *a, size_t from, size_t to)
{
    ProtobufCBinaryData entries[LOOKUPS_PER_REQUEST_MAX];
    uint64_t indexes[LOOKUPS_PER_REQUEST_MAX];
    uint32_t same_patient[LOOKUPS_PER_REQUEST_MAX];
    uint8_t *raw = NULL;
    size_t raw_count = 0, raw_room = 0, keys = 0;
    Hr__LookupTell tell = HR__LOOKUP_TELL__INIT;
    for (size_t i = from; i < to; i++) {
        keys += a->replies[i].key_count;
    }
    struct released *released = xcalloc(keys + 1, sizeof *released);
    Hr__ReleasedKey **list = xcalloc(keys + 1, sizeof *list);
    tell.exch_origin = a->network->exch.origin;
    tell.answered = entries;
    tell.exch_index = indexes;
    tell.same_patient = same_patient;
    for (size_t i = from; i < to; i++) {
        entries[tell.n_answered++] =
            (ProtobufCBinaryData){a->replies[i].entry_count, a->replies[i].entry};
        indexes[tell.n_exch_index++] = a->replies[i].index;
        same_patient[tell.n_same_patient++] = a->replies[i].same_patient;
        list_add_bytes(&raw, &raw_count, &raw_room, a->replies[i].raw, a->replies[i].raw_count);
        for (size_t k = 0; k < a->replies[i].key_count; k++) {
            list[tell.n_released] = &released[tell.n_released].key;
            fill_released(a, &a->replies[i], k, &released[tell.n_released]);
            tell.n_released++;
        }
    }
    tell.released = list;
    tell.refused = to == a->count ? a->refused : 0;
    struct receipts_missing missing;
    if (a->overdue && from == 0) {
        receipts_missing(lookups_in(a->network)->receipts, a->institution, &missing);
        tell.owed = missing.owed;
        tell.owed_leaf = missing.leaf;
        tell.n_owed = tell.n_owed_leaf = missing.count;
    }
    uint8_t *message = xmalloc(MESSAGE_BYTES_MAX);
    size_t count;
    if (pb_pack(&tell.base, message, MESSAGE_BYTES_MAX, &count) == STATUS_OK) {
        deliver(a, to == a->count, (struct view){message, count},
                (struct view){raw, raw_count});
        sodium_memzero(message, count);
    } else {
        a->posted = STATUS_NO_MEMORY;
    }
    free(released);
    free(list);
    free(raw);
    free(message);
}

/* Refuse a request that is malformed, too large, or cannot be logged.  There is no log
 * entry because nothing was given. */
static void
refuse(struct network *n, uint32_t session, uint32_t request, uint32_t reason)
{
    Hr__LookupTell tell = HR__LOOKUP_TELL__INIT;
    uint8_t message[64];
    size_t count;
    tell.refused = reason;
    if (pb_pack(&tell.base, message, sizeof message, &count) != STATUS_OK ||
        net_send(n->engine->net, session, request, FRAME_LOOKUP | FRAME_ANSWER, true,
                 (struct view){message, count}, (struct view){NULL, 0}) != STATUS_OK) {
        net_close_session(n->engine->net, session);
    }
}

/* Send all replies, in as many frames as it takes. */
static void
send_all(struct answer *a)
{
    size_t from = 0;
    while (from < a->count) {
        size_t to = from;
        size_t entries = 512 + (a->overdue ? RECEIPT_NAMED_MAX * OWED_BYTES : 0);
        size_t raw = 0;
        while (to < a->count &&
               (to == from || (entries + a->replies[to].entry_count + 24 +
                                       a->replies[to].key_count * RELEASED_BYTES <
                                   MESSAGE_BYTES_MAX &&
                               raw + a->replies[to].raw_count < RAW_BYTES_MAX))) {
            entries +=
                a->replies[to].entry_count + 24 + a->replies[to].key_count * RELEASED_BYTES;
            raw += a->replies[to].raw_count;
            to++;
        }
        send_part(a, from, to);
        from = to;
    }
}

static void
answer_done(void *ctx, enum status st)
{
    struct answer *a = ctx;
    if (st == STATUS_OK) { /* Without a log entry nothing may be sent. */
        a->network->exch.dirty = true;
        send_all(a);
        for (size_t i = 0; i < a->count; i++) {
            engine_receipt_owe(a->network, a->institution, a->replies[i].index);
        }
    } else if (st == STATUS_NO_SPACE) { /* engine/room.c reports a full store once for all */
        refuse(a->network, a->session, a->request, REASON_FULL);
    } else {
        if (engine_may_say(a->network, a->institution)) {
            engine_warn(a->network->engine, "%s: a look-up of %s is not answered: %s",
                        a->network->name, a->institution, status_text(st));
        }
        net_close_session(a->network->engine->net, a->session);
    }
    answer_free(a);
}

/* Check the daily budget of a member: each of its questions adds an entry to our log, so
 * their number must be limited.  A question longer than ENTRY_COUNTS_BYTES counts several
 * times.  The refusal is reported once, and again only after the member stayed within its
 * budget long enough to refill it. */
enum { ENTRY_COUNTS_BYTES = 256 };

static bool
may_log(struct network *n, const char *institution, const Hr__LookupAsk *ask)
{
    size_t count = 0;
    for (size_t i = 0; i < ask->n_asked; i++) {
        count += 1 + ask->asked[i].len / ENTRY_COUNTS_BYTES;
    }
    if (n->gossip == NULL || gossip_spend(n->gossip, institution, GOSSIP_BUDGET_ENTRIES,
                                          (int64_t)count, net_time_ms())) {
        return true;
    }
    if (gossip_entries_refused(n->gossip, institution) == count) {
        engine_warn(n->engine,
                    "%s: %s asks more than our exchange log takes of one member in a day "
                    "(member_entries_day): refused, and not logged; huren status counts it",
                    n->name, institution);
    }
    return false;
}

/* Whether this member may send the request: the number of questions is allowed, and each is
 * an entry of the member's own exchange log. */
static bool
is_request(const struct answer *a, const Hr__LookupAsk *ask)
{
    struct origin origin;
    return ask->n_asked > 0 && ask->n_asked <= LOOKUPS_PER_REQUEST_MAX &&
           ask->n_asked == ask->n_exch_index &&
           origin_parse(text_view(ask->exch_origin), &origin) == STATUS_OK &&
           origin.log == ORIGIN_EXCH && strcmp(origin.institution, a->institution) == 0 &&
           strcmp(origin.network, a->network->name) == 0;
}

static bool
spend(const struct answer *a, enum gossip_budget what, size_t amount)
{
    struct gossip *gossip = a->network->gossip;
    return gossip == NULL ||
           gossip_spend(gossip, a->institution, what, (int64_t)amount, net_time_ms());
}

/* Whether the member's budgets allow the answers; all its sessions share them.  Each question
 * counts as a request.  Refusals are log entries too, so a member that owes receipts gets only
 * a limited number of them. */
static bool
is_within_budget(const struct answer *a, const Hr__LookupAsk *ask)
{
    return spend(a, GOSSIP_BUDGET_REQUESTS, ask->n_asked) && spend(a, GOSSIP_BUDGET_BYTES, 0) &&
           (!a->overdue || spend(a, GOSSIP_BUDGET_REFUSALS, 1)) &&
           may_log(a->network, a->institution, ask);
}

/* Read each question and the records that answer it. */
static enum status
read_questions(struct answer *a, struct store_txn *txn, const Hr__LookupAsk *ask)
{
    struct store_log pub;
    enum status st = STATUS_OK;
    if (store_log_get(txn, a->network->pub.id, &pub) == STATUS_OK) {
        a->pub_size = pub.size;
    }
    for (size_t i = 0; st == STATUS_OK && i < ask->n_asked; i++) {
        struct reply *r = &a->replies[a->count];
        r->asked_index = ask->exch_index[i];
        st = read_asked(a, txn, ask->asked[i], r);
        if (st == STATUS_OK && r->given_count > 0 && i < ask->n_skipped) {
            const struct disclosure_request request = request_of(a, txn, r);
            r->same_patient =
                same_patient_confirm(&request, engine_publish_context(a->network), r->given[0],
                                     (struct view){ask->skipped[i].data, ask->skipped[i].len});
        }
        a->count += st != STATUS_OK || r->entry != NULL;
    }
    return st;
}

static enum status
read_request(struct answer *a, struct view message)
{
    struct pb_box box;
    enum status st = pb_open(&box, &hr__lookup_ask__descriptor, message, MESSAGE_BYTES_MAX);
    const Hr__LookupAsk *ask = box.message;
    if (st == STATUS_OK && !is_request(a, ask)) {
        st = STATUS_MALFORMED;
    }
    if (st == STATUS_OK && !is_internal(a)) {
        engine_receipt_log(a->network, a->institution, ask->exch_origin);
        a->overdue =
            receipts_overdue(lookups_in(a->network)->receipts, a->institution, net_time_ms());
        st = is_within_budget(a, ask) ? STATUS_OK : STATUS_BUSY;
    }
    if (st == STATUS_OK) {
        struct store_txn *txn;
        a->replies = xcalloc(ask->n_asked, sizeof *a->replies);
        memcpy(a->exch_origin, ask->exch_origin, strlen(ask->exch_origin) + 1);
        st = store_begin_read(a->network->engine->store, &txn);
        if (st == STATUS_OK) {
            st = read_questions(a, txn, ask);
            THEN(st, store_archive_status(txn));
            store_abort(txn);
        }
        (void)spend(a, GOSSIP_BUDGET_BYTES, a->raw_count);
    }
    pb_close(&box);
    return st;
}

static void
engine_answer_frame(struct network *n, const struct net_event *ev)
{
    const struct frame *f = &ev->frame;
    struct answer *a = xcalloc(1, sizeof *a);
    a->network = n;
    a->session = ev->session;
    a->request = f->request;
    memcpy(a->institution, ev->institution, strlen(ev->institution) + 1);
    enum status st = read_request(a, f->message);
    if (st != STATUS_OK) {
        if (st != STATUS_BUSY && engine_may_say(n, ev->institution)) {
            engine_warn(n->engine, "%s: a look-up of %s is not readable: %s", n->name,
                        ev->institution, status_text(st));
        }
        refuse(n, ev->session, f->request, st == STATUS_BUSY ? REASON_BUSY : 0);
        if (st == STATUS_MALFORMED || st == STATUS_TOO_BIG) {
            /* An honest member does not send this. */
            net_close_session(n->engine->net, ev->session);
        }
        answer_free(a);
        return;
    }
    if (a->count == 0) {
        refuse(n, ev->session, f->request, a->refused);
        answer_free(a);
        return;
    }
    /* Expect the receipts before the commit: they may arrive while it is under way.  Who is
     * refused for receipts is given nothing, and owes no more for it. */
    for (size_t i = 0; !a->overdue && i < a->count; i++) {
        (void)engine_receipt_expect(n, ev->institution, a->exch_origin,
                                    a->replies[i].asked_index, &a->replies[i].asked);
    }
    engine_write(n->engine, &a->job, STORE_EXCHANGE, 1024 * a->count, write_answer, answer_done,
                 a);
}

/* ---- by letter ---- */

/* Answer questions that were checked, all in the transaction of their letter.  The answers are
 * far larger than they, and lie here until the asker has them. */
static enum status
answer_here(struct answer *a, const Hr__LookupAsk *ask)
{
    const struct mail_place mail = engine_mail_place(a->network);
    uint64_t waiting = 0;
    enum status st = mail_waiting_bytes(a->txn, &mail, a->institution, &waiting);
    a->full = waiting > MAIL_READER_BYTES_MAX;
    a->replies = xcalloc(ask->n_asked, sizeof *a->replies);
    st = st == STATUS_OK ? read_questions(a, a->txn, ask) : st;
    st = st == STATUS_OK ? write_answer(a->txn, a) : st;
    if (st == STATUS_OK) {
        a->network->exch.dirty = true;
        send_all(a);
    }
    return st == STATUS_OK ? a->posted : st;
}

static enum status
engine_answer_letter(struct letter_part *part)
{
    struct pb_box box;
    bool proven = false;
    struct answer *a = xcalloc(1, sizeof *a);
    a->network = part->network;
    a->txn = part->txn;
    memcpy(a->institution, part->sender, strlen(part->sender) + 1);
    enum status st =
        pb_open(&box, &hr__lookup_ask__descriptor, part->frame->message, MESSAGE_BYTES_MAX);
    const Hr__LookupAsk *ask = box.message;
    st = st == STATUS_OK && !is_request(a, ask) ? STATUS_MALFORMED : st;
    if (st == STATUS_OK) {
        st = engine_letter_proven(part, ask->exch_origin, ask->exch_index, ask->asked,
                                  ask->n_asked, &proven);
    }
    st = st == STATUS_OK && proven ? answer_here(a, ask) : st;
    if (st == STATUS_MALFORMED || st == STATUS_TOO_BIG || st == STATUS_NEWER ||
        (st == STATUS_OK && !proven)) {
        snprintf(part->why, sizeof part->why, "%s",
                 st == STATUS_OK
                     ? _("it asks without showing that its exchange log holds the question")
                     : _("its question cannot be read"));
        st = STATUS_OK;
    } else if (st == STATUS_OK && a->count == 0) {
        snprintf(part->why, sizeof part->why, "%s",
                 _("it asks for results that are not of this hospital"));
    }
    pb_close(&box);
    answer_free(a);
    return st;
}

static const struct part_frame frames[] = {
    {FRAME_LOOKUP, PACE_QUEUED, engine_answer_frame, engine_answer_letter}, {0}};

static void
on_forbidden(struct network *n, const struct net_event *ev)
{
    if (ev->frame.kind != FRAME_IMAGE) { /* all other restricted requests are look-ups */
        refuse(n, ev->session, ev->frame.request, REASON_FORBIDDEN);
    }
}

const struct part engine_answer_part = {.forbidden = on_forbidden, .frames = frames};
