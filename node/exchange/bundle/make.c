#include "node/exchange/bundle/make.h"

#include <stdlib.h>
#include <string.h>

#include "crypto/tlog/checkpoint.h"
#include "crypto/tlog/origin.h"
#include "node/core/charter/later.h"
#include "node/core/gossip/sync.h"
#include "node/core/logs/linked.h"
#include "node/exchange/bundle/digests.h"
#include "node/exchange/bundle/lines.h"
#include "node/results/rules/pack/file.h"
#include "proto/bigend.h"
#include "proto/memory.h"
#include "proto/text.h"
#include "proto/wire.pb-c.h"
#include "store/log.h"

enum {
    ASK_BYTES = 512,
    RANGE_RECORDS = 3,
    /* The heads of chunks, and frames that are packed in vain. */
    ROOM_BYTES = 16 * 1024
};

/* One part while it is written. */
struct part {
    struct bundle_making *m;
    struct bundle_writer *w;
    struct store_txn *txn; /* the latest snapshot */
    struct gossip_update answers;
    struct pb_box told; /* the message of the last answer */
    uint32_t id;
    uint8_t ask[ASK_BYTES];
    size_t ask_count;
    bool any;  /* it holds something that no part before it has */
    bool full; /* the next answer goes into another part */
};

/* ---- asks with their answers ---- */

/* Take a new snapshot, because a long one would make the daemon's store grow. */
static enum status
renew(struct part *p)
{
    store_abort(p->txn);
    p->txn = NULL;
    return store_begin_read(p->m->store, &p->txn);
}

/* Ask our own store as a recipient would.  The answer is valid until the next ask. */
static enum status
ask(struct part *p, uint8_t kind, const ProtobufCMessage *m,
    const ProtobufCMessageDescriptor *told, const struct gossip_action **answer)
{
    size_t bytes;
    pb_close(&p->told);
    gossip_update_reset(&p->answers);
    TRY(renew(p));
    TRY(pb_pack(m, p->ask, sizeof p->ask, &p->ask_count));
    TRY(range_answer(p->txn, &p->m->asker, 0, ++p->id, kind,
                     (struct view){p->ask, p->ask_count}, &p->answers, &bytes));
    *answer = &p->answers.actions[0];
    return pb_open(&p->told, told, (*answer)->message, MESSAGE_BYTES_MAX);
}

/* Whether so many bytes still belong into this part.  Else it is full.  A part that holds
 * nothing yet takes anything: the next one would have no more room. */
static bool
has_room(struct part *p, size_t bytes)
{
    p->full = p->full ||
              (p->any && bundle_writer_bytes(p->w) + bytes + ROOM_BYTES > p->m->part_bytes);
    return !p->full;
}

/* Write the last ask with its answer. */
static enum status
keep(struct part *p, const struct gossip_action *answer, bool pack)
{
    const struct frame question = {.request = p->id,
                                   .kind = (uint8_t)(answer->kind & ~FRAME_ANSWER),
                                   .last = true,
                                   .message = {p->ask, p->ask_count}};
    const struct frame told = {.request = p->id,
                               .kind = answer->kind,
                               .last = true,
                               .message = answer->message,
                               .raw = answer->raw};
    enum status st = bundle_write_frame(p->w, &question, pack);
    return st == STATUS_OK ? bundle_write_frame(p->w, &told, pack) : st;
}

/* ---- states ---- */

static enum status
write_state(struct part *p, const struct bundle_state *s)
{
    const struct frame f = {
        .kind = BUNDLE_STATE, .last = true, .message = s->message, .raw = s->lines};
    return bundle_write_frame(p->w, &f, true);
}

/* Whether this state gives the size of a log that the recipients may not read, as one that was
 * made for another auditor does.  That size tells how much a hospital looks up. */
static bool
reveals_exchange(const struct range_asker *asker, const struct bundle_state *s)
{
    struct view rest = s->lines, text;
    while (line_take(&rest, &text) == STATUS_OK) {
        struct frontier_line line;
        struct origin o;
        if (frontier_read(text, &line) == STATUS_OK &&
            (line.what == FRONTIER_LOG || line.what == FRONTIER_COSIGNED) &&
            origin_parse(line.name, &o) == STATUS_OK && !range_may_read(asker, &o)) {
            return true;
        }
    }
    return false;
}

/* Our state, then the newest ones of the others. */
static enum status
write_states(struct part *p)
{
    const struct charter *c = p->m->charter;
    enum status st = write_state(p, p->m->own);
    for (size_t i = 0; st == STATUS_OK && i < charter_member_count(c); i++) {
        const char *institution = charter_member_at(c, i)->institution;
        struct bundle_state s;
        if (strcmp(institution, p->m->own->m->institution) == 0) {
            continue;
        }
        TRY(renew(p));
        st = bundle_state_newest(p->txn, p->m->asker.network, institution, &s);
        if (st == STATUS_OK && !reveals_exchange(&p->m->asker, &s)) {
            st = write_state(p, &s);
        }
        bundle_state_close(&s);
        st = st == STATUS_NOT_FOUND ? STATUS_OK : st;
    }
    return st;
}

/* ---- charter documents and packs ---- */

/* A node that is restored from before its key rotation signs with a key that has ended, so it
 * cannot tell us that it lacks the member list with its new key. */
static bool
has_rotated_keys(const struct charter *c)
{
    for (size_t i = 0; i < charter_member_count(c); i++) {
        if (charter_member_at(c, i)->n_keys > 1) {
            return true;
        }
    }
    return false;
}

static enum status
write_document(struct part *p, enum charter_kind kind, uint64_t version)
{
    uint32_t row = 0, total = 1;
    enum status st = STATUS_OK;
    while (st == STATUS_OK && row < total) {
        const struct gossip_action *answer;
        Hr__CharterAsk m = HR__CHARTER_ASK__INIT;
        m.kind = (char *)(uintptr_t)charter_kind_text(kind);
        m.version = version;
        m.from_row = row;
        m.rows_only = row > 0;
        TRY(ask(p, FRAME_CHARTER, &m.base, &hr__charter_tell__descriptor, &answer));
        const Hr__CharterTell *tell = p->told.message;
        total = tell->rows_total;
        row += (uint32_t)tell->n_rows;
        st = tell->status != STATUS_OK || (tell->n_rows == 0 && row < total)
                 ? STATUS_CORRUPT
                 : keep(p, answer, true);
    }
    return st;
}

/* Auditors judge old decisions by the documents of their time.  Some may not be here either. */
static enum status
write_earlier(struct part *p, enum charter_kind kind, uint64_t version)
{
    uint64_t known =
        bundle_base_number(p->m->base, FRONTIER_CHARTER, text_view(charter_kind_text(kind)));
    enum status st = STATUS_OK;
    while (st == STATUS_OK && --version > known) {
        st = write_document(p, kind, version);
        st = st == STATUS_CORRUPT ? STATUS_OK : st;
    }
    return st;
}

/* Whether all recipients have this document, with all the signatures that we have. */
static bool
document_is_known(const struct part *p, enum charter_kind kind)
{
    char name[32] = "";
    const char *text = charter_kind_text(kind);
    strcat(strcat(name, text), FRONTIER_SIGNED);
    return bundle_base_same(p->m->base, p->m->own, FRONTIER_CHARTER, text_view(text)) &&
           bundle_base_same(p->m->base, p->m->own, FRONTIER_CHARTER, text_view(name));
}

/* Roots one after the other, since each is checked by the one before; of the others the one in
 * force. */
static enum status
write_charter(struct part *p)
{
    const struct charter *c = p->m->charter;
    enum status st = STATUS_OK;
    uint64_t root = bundle_base_number(p->m->base, FRONTIER_CHARTER, text_view("root"));
    uint64_t newest = charter_document(c, CHARTER_ROOT)->header.version;
    root = root < charter_first_root(c) ? charter_first_root(c) : root + 1;
    root = root > newest && !document_is_known(p, CHARTER_ROOT) ? newest : root;
    for (; st == STATUS_OK && root <= newest; root++) {
        st = write_document(p, CHARTER_ROOT, root);
    }
    for (unsigned k = CHARTER_ROOT + 1; st == STATUS_OK && k < CHARTER_KIND_COUNT; k++) {
        const struct charter_document *d = charter_document(c, (enum charter_kind)k);
        const bool repeated =
            k == CHARTER_MEMBERS && has_rotated_keys(c) &&
            bundle_base_number(p->m->base, FRONTIER_CHARTER, text_view("members")) > 0;
        if (d != NULL && (repeated || !document_is_known(p, (enum charter_kind)k))) {
            st = write_document(p, (enum charter_kind)k, d->header.version);
            st = st == STATUS_OK && p->m->asker.oversees != NULL
                     ? write_earlier(p, (enum charter_kind)k, d->header.version)
                     : st;
        }
    }
    return st;
}

/* A blob in all its pieces.  *whole: the blob, if it is one piece; valid until the next ask. */
static enum status
write_blob(struct part *p, const uint8_t *hash, struct view *whole)
{
    uint64_t from = 0, size = 1;
    enum status st = STATUS_OK;
    *whole = (struct view){NULL, 0};
    while (st == STATUS_OK && from < size) {
        const struct gossip_action *answer;
        Hr__BlobAsk m = HR__BLOB_ASK__INIT;
        m.hash = (ProtobufCBinaryData){HASH_BYTES, (uint8_t *)(uintptr_t)hash};
        m.from = from;
        TRY(ask(p, FRAME_BLOB, &m.base, &hr__blob_tell__descriptor, &answer));
        const Hr__BlobTell *tell = p->told.message;
        if (tell->status != STATUS_OK) {
            return STATUS_OK; /* it is not here either */
        }
        size = tell->size;
        from += answer->raw.count;
        *whole = answer->raw.count == size ? answer->raw : *whole;
        st = answer->raw.count == 0 ? STATUS_CORRUPT : keep(p, answer, true);
    }
    return st;
}

/* The lines of a pack or annex, then what they name. */
static enum status
write_pack(struct part *p, const ProtobufCBinaryData *hash)
{
    struct view lines, unused;
    struct pack_header header;
    if (hash->len != HASH_BYTES) {
        return STATUS_OK;
    }
    enum status st = write_blob(p, hash->data, &lines);
    if (st != STATUS_OK || lines.count == 0 ||
        pack_header_decode(lines, &header) != STATUS_OK) {
        return st;
    }
    st = write_blob(p, header.rules.bytes, &unused);
    return st == STATUS_OK && header.vectors_bytes > 0
               ? write_blob(p, header.vectors.bytes, &unused)
               : st;
}

static enum status
write_packs(struct part *p)
{
    const struct charter *c = p->m->charter;
    enum status st = STATUS_OK;
    for (size_t i = 0; st == STATUS_OK && i < charter_pack_count(c); i++) {
        const Hr__PolicyRow *row = charter_pack_at(c, i);
        st = write_pack(p, &row->hash);
        for (size_t k = 0; st == STATUS_OK && k < row->n_annexes; k++) {
            st = write_pack(p, &row->annexes[k]->hash);
        }
    }
    return st;
}

/* A list for a later day travels ahead, because no drive may come on that day. */
static enum status
write_later_policies(struct part *p)
{
    struct later_policies later;
    struct view unused;
    TRY(renew(p));
    TRY(charter_later_policies(p->txn, p->m->asker.network, &later));
    for (size_t i = 0; i < later.file_count; i++) {
        TRY(write_blob(p, later.files[i].bytes, &unused));
    }
    for (size_t i = 0; i < later.pack_count; i++) {
        TRY(write_pack(p, &(ProtobufCBinaryData){HASH_BYTES, later.packs[i].bytes}));
    }
    return STATUS_OK;
}

/* ---- letters ---- */

/* Write the letters after m->letter: in the first lap those to the recipients, in the second
 * one those that they may carry on. */
static enum status
write_lap(struct part *p)
{
    struct bundle_making *m = p->m;
    enum status st = STATUS_OK;
    while (st == STATUS_OK && !p->full) {
        struct mail_name before = m->letter;
        struct frame f;
        uint8_t *bytes = NULL;
        TRY(renew(p));
        st = mail_next(p->txn, m->asker.network, &m->letter);
        bool to_reader = text_lists(text_view(m->readers), text_view(m->letter.to));
        if (st == STATUS_OK && to_reader == (m->letter_laps == 0)) {
            st = mail_get(p->txn, m->asker.network, &m->letter, &bytes, &f);
            if (st == STATUS_OK && !has_room(p, frame_bytes(&f))) {
                m->letter = before;
            } else if (st == STATUS_OK) {
                st = bundle_write_frame(p->w, &f, false);
                m->letters += st == STATUS_OK;
                p->any = true;
            }
            free(bytes);
        }
    }
    return st;
}

static enum status
write_letters(struct part *p)
{
    /* A former member carries no letters for others. */
    const unsigned laps = p->m->asker.left ? 1 : 2;
    enum status st = STATUS_OK;
    while (st == STATUS_OK && p->m->letter_laps < laps && !p->full) {
        st = write_lap(p);
        if (st == STATUS_NOT_FOUND) {
            p->m->letter_laps++;
            p->m->letter = (struct mail_name){.number = 0};
            st = STATUS_OK;
        }
    }
    return st;
}

/* ---- logs ---- */

/* Ask for a range.  *count: how much the answer holds; 0: nothing. */
static enum status
ask_range(struct part *p, const Hr__RangeAsk *m, const struct gossip_action **answer,
          uint32_t *count)
{
    TRY(ask(p, FRAME_RANGE, &m->base, &hr__range_tell__descriptor, answer));
    const Hr__RangeTell *tell = p->told.message;
    *count = tell->status == STATUS_OK ? tell->count : 0;
    return STATUS_OK;
}

/* Write the next ask of the sync, and count the entries that are whole with it. */
static enum status
sync_once(struct part *p, struct sync *s, Hr__RangeAsk *m, uint32_t log)
{
    const struct gossip_action *answer;
    struct sync_ask wanted;
    struct sync_batch batch;
    uint32_t count, blame;
    if (!sync_next(s, &wanted)) {
        return STATUS_CORRUPT;
    }
    m->what = wanted.what;
    m->level = wanted.level;
    m->from = wanted.from;
    m->count = wanted.count;
    enum status st = ask_range(p, m, &answer, &count);
    if (st != STATUS_OK || count == 0) {
        return st == STATUS_OK ? STATUS_CORRUPT : st;
    }
    if (!has_room(p, answer->raw.count + ASK_BYTES)) {
        return STATUS_OK;
    }
    bool packs = text_has(text_view(m->origin), "/exch/") && wanted.what == SYNC_ENTRIES;
    struct store_tile_source own = {p->txn, log};
    st = sync_answer(s, &wanted, answer->raw, count, 1, store_tile_read, &own, &blame);
    st = st == STATUS_OK ? keep(p, answer, packs) : st;
    while (st == STATUS_OK && (st = sync_take(s, true, &batch)) == STATUS_OK) {
        p->m->entries += batch.count;
        p->m->from = batch.first + batch.count;
        p->any = true;
        free(batch.entries);
        free(batch.leaves);
        sync_stored(s, true);
    }
    return st == STATUS_NOT_FOUND ? STATUS_OK
           : st == STATUS_BAD_PROOF || st == STATUS_MALFORMED || st == STATUS_FORK
               ? STATUS_CORRUPT
               : st;
}

/* Write the entries from m->from on, as the sync of a copy that ends there asks for them. */
static enum status
write_entries(struct part *p, const struct checkpoint *head, uint32_t log)
{
    struct bundle_making *m = p->m;
    Hr__RangeAsk range = HR__RANGE_ASK__INIT;
    enum status st = STATUS_OK;
    range.origin = m->log;
    range.size = head->size;
    m->from -= m->from % TILE_HASHES;
    struct sync *s = sync_open(m->from, head->size, &head->root);
    while (st == STATUS_OK && m->from < head->size && !p->full) {
        st = sync_once(p, s, &range, log);
    }
    sync_close(s);
    return st;
}

/* The number of records in an answer; entries that have none take four bytes. */
static uint64_t
count_records(struct view raw)
{
    uint64_t n = 0;
    while (raw.count >= 4) {
        size_t size = get_be32(raw.bytes);
        n += size > 0;
        raw = (struct view){raw.bytes + 4 + size, raw.count - 4 - size};
    }
    return n;
}

static enum status
write_records(struct part *p, uint64_t size)
{
    struct bundle_making *m = p->m;
    enum status st = STATUS_OK;
    while (st == STATUS_OK && m->from < size && !p->full) {
        const struct gossip_action *answer;
        uint32_t count;
        Hr__RangeAsk range = HR__RANGE_ASK__INIT;
        range.origin = m->log;
        range.what = RANGE_RECORDS;
        range.from = m->from;
        range.count = size - m->from < TILE_HASHES ? (uint32_t)(size - m->from) : TILE_HASHES;
        range.size = size;
        st = ask_range(p, &range, &answer, &count);
        if (st == STATUS_OK && count == 0) {
            return STATUS_CORRUPT;
        }
        if (st == STATUS_OK && has_room(p, answer->raw.count + ASK_BYTES)) {
            m->records += count_records(answer->raw);
            m->from += count;
            p->any = true;
            st = keep(p, answer, false);
        }
    }
    return st;
}

/* Read the head up to which the log is given.  False: there is none. */
static bool
read_head(const Hr__HeadTell *tell, struct checkpoint *out)
{
    const ProtobufCBinaryData *bytes = tell->note.len > 0 ? &tell->note : &tell->cosigned;
    return checkpoint_peek((struct view){bytes->data, bytes->len}, out) == STATUS_OK;
}

/* Whether members take the entries of this log.  Of a pub log that the row of its member does
 * not name they keep the head alone. */
static bool
is_followed(const struct charter *c, const char *origin, const struct origin *parts)
{
    return charter_member(c, parts->institution) != NULL &&
           (parts->log != ORIGIN_PUB || linked_pub(c, text_view(origin)));
}

/* Whether some recipient lacks something of this log. */
static bool
is_news(const struct part *p, const struct checkpoint *head, bool has_records)
{
    const struct bundle_making *m = p->m;
    struct view name = text_view(m->log);
    uint64_t low = bundle_base_number(m->base, FRONTIER_LOG, name);
    return low < head->size || !bundle_base_same(m->base, m->own, FRONTIER_LOG, name) ||
           !bundle_base_same(m->base, m->own, FRONTIER_COSIGNED, name) ||
           !bundle_base_same(m->base, m->own, FRONTIER_FORK, name) ||
           (has_records && bundle_base_records(m->base, m->log, head->size) < head->size);
}

/* Whether we have the first record from this leaf on that a recipient can lack.  Withdrawals,
 * and results that were replaced or are held, owe nobody a record. */
static bool
fills_gap(struct part *p, const struct store_log *log, uint64_t leaf, uint64_t end)
{
    struct hash sealed;
    bool owes = false;
    enum status st = renew(p);
    for (; st == STATUS_OK && !owes && leaf < end; leaf++) {
        st = range_owes_record(p->txn, log, leaf, &sealed, &owes);
    }
    return st == STATUS_OK &&
           (!owes || store_record_has(p->txn, log->id, leaf - 1) == STATUS_OK);
}

/* Write entries, then records, of the log that was begun. */
static enum status
write_ranges(struct part *p, const struct checkpoint *head, const struct store_log *log,
             bool has_records)
{
    struct bundle_making *m = p->m;
    uint64_t low = bundle_base_number(m->base, FRONTIER_LOG, text_view(m->log));
    enum status st = STATUS_OK;
    if (!m->in_log) {
        m->in_log = true;
        m->in_records = false;
        m->from = low;
    }
    if (!m->in_records && m->from < head->size) {
        st = write_entries(p, head, log->id);
        if (st != STATUS_OK || m->from < head->size) {
            return st;
        }
    }
    if (!m->in_records) {
        m->in_records = true;
        m->from = bundle_base_records(m->base, m->log, low);
        /* Records from a gap on are written again only by who can fill it. */
        m->from = m->from < low && !fills_gap(p, log, m->from, low) ? low : m->from;
    }
    return has_records ? write_records(p, head->size) : st;
}

/* Write what the recipients lack of the log m->log. */
static enum status
write_log(struct part *p, const struct store_log *log, const struct origin *o)
{
    struct bundle_making *m = p->m;
    const struct gossip_action *answer;
    struct checkpoint head = {.size = 0};
    Hr__HeadAsk question = HR__HEAD_ASK__INIT;
    question.origin = m->log;
    TRY(ask(p, FRAME_HEAD, &question.base, &hr__head_tell__descriptor, &answer));
    const Hr__HeadTell *tell = p->told.message;
    enum status st = STATUS_OK;
    bool known = read_head(tell, &head) || tell->fork.len > 0;
    bool has_records = m->asker.full && o->log == ORIGIN_PUB;
    if (known && (m->in_log || is_news(p, &head, has_records))) {
        m->logs += !m->in_log;
        st = keep(p, answer, true);
        bool served = (log->flags & STORE_LOG_FROZEN) == 0 || head.size <= log->serve_to;
        if (st == STATUS_OK && head.size > 0 && served && is_followed(m->charter, m->log, o)) {
            st = write_ranges(p, &head, log, has_records);
        }
        if (st == STATUS_CORRUPT) { /* the other logs still travel */
            m->damaged++;
            m->in_log = false;
            st = STATUS_OK;
        }
    }
    return st;
}

/* The log to go on with: m->log if it was begun, or the next one.  STATUS_NOT_FOUND: none. */
static enum status
next_log(struct part *p, struct store_log *log, struct origin *o)
{
    struct bundle_making *m = p->m;
    TRY(renew(p));
    enum status st = m->in_log ? store_log_find(p->txn, text_view(m->log), log)
                               : store_log_next(p->txn, text_view(m->log), log);
    if (st == STATUS_OK) {
        memmove(m->log, log->origin.bytes, log->origin.count);
        m->log[log->origin.count] = '\0';
        st = origin_parse(log->origin, o);
    }
    return st;
}

/* ---- digests ---- */

/* Is all that the digests of this log say in our copy, too?  Then its entries travel. */
static enum status
is_held(struct part *p, const char *origin, bool *held)
{
    struct store_log log;
    struct frontier_line line;
    TRY(renew(p));
    enum status st = store_log_find(p->txn, text_view(origin), &log);
    *held = st == STATUS_OK &&
            (!bundle_state_find(p->m->own, FRONTIER_DIGEST, text_view(origin), &line) ||
             line.number <= log.size);
    return st == STATUS_NOT_FOUND ? STATUS_OK : st;
}

/* Write the next digests of a log; *end is 1 + the leaf of the last one, 0: there are none. */
static enum status
write_some_digests(struct part *p, char *origin, uint64_t after, uint64_t *end)
{
    const struct gossip_action *answer;
    Hr__DigestAsk m = HR__DIGEST_ASK__INIT;
    m.origin = origin;
    m.after = after;
    *end = 0;
    TRY(ask(p, FRAME_DIGEST, &m.base, &hr__digest_tell__descriptor, &answer));
    const Hr__DigestTell *tell = p->told.message;
    if (tell->n_digests > 0 &&
        has_room(p, answer->message.count + answer->raw.count + ASK_BYTES)) {
        *end = bundle_digests_end(tell);
        p->any = true;
        return keep(p, answer, false);
    }
    return STATUS_OK;
}

/* Write the digests that the recipients lack of logs that are not here. */
static enum status
write_digests(struct part *p, bool *done)
{
    struct bundle_making *m = p->m;
    struct charter_settings settings;
    enum status st = STATUS_OK;
    charter_settings(m->charter, &settings);
    size_t count =
        settings.replication == CHARTER_DIGEST ? charter_member_count(m->charter) : 0;
    while (st == STATUS_OK && !p->full && m->digests_of < count) {
        char origin[ORIGIN_CHARS_MAX + 1];
        uint64_t end = 0;
        bool held = false;
        origin_pub(m->asker.network, charter_member_at(m->charter, m->digests_of)->institution,
                   origin);
        if (m->digests_after == 0) {
            m->digests_after = bundle_base_number(m->base, FRONTIER_DIGEST, text_view(origin));
            st = is_held(p, origin, &held);
        }
        st = st == STATUS_OK && !held ? write_some_digests(p, origin, m->digests_after, &end)
                                      : st;
        if (end > 0) {
            m->digests_after = end;
        } else if (!p->full) {
            m->digests_after = 0;
            m->digests_of++;
        }
    }
    *done = m->digests_of >= count;
    return st;
}

/* ---- the whole ---- */

static enum status
write_logs(struct part *p, bool *done)
{
    struct bundle_making *m = p->m;
    enum status st = STATUS_OK;
    while (st == STATUS_OK && !p->full) {
        struct origin o;
        struct store_log log;
        st = next_log(p, &log, &o);
        if (st == STATUS_NOT_FOUND) {
            *done = true;
            return STATUS_OK;
        }
        if (st != STATUS_OK || strcmp(o.network, m->asker.network) != 0) {
            continue;
        }
        if (m->asker.left && strcmp(o.institution, m->asker.institution) != 0) {
            continue;
        }
        st = write_log(p, &log, &o);
        m->in_log = m->in_log && p->full;
    }
    return st;
}

/* A member with revoked keys gets only the charter, from which it learns what happened. */
static enum status
write_revocation(struct part *p, bool *done)
{
    *done = true;
    TRY(write_state(p, p->m->own));
    return write_charter(p);
}

static enum status
write_contents(struct part *p, bool *done)
{
    struct bundle_making *m = p->m;
    TRY(write_states(p));
    if (!m->begun) {
        m->begun = true;
        TRY(write_charter(p));
        /* No state tells who lacks a pack: it may have been on a part that was lost. */
        TRY(write_packs(p));
        TRY(write_later_policies(p));
        p->any = true;
    }
    TRY(write_letters(p));
    if (!m->logs_done) {
        TRY(write_logs(p, &m->logs_done));
    }
    return m->logs_done ? write_digests(p, done) : STATUS_OK;
}

enum status
bundle_make(struct bundle_making *m, struct bundle_writer *w, bool *done)
{
    struct part p = {.m = m, .w = w};
    *done = false;
    gossip_update_init(&p.answers);
    pb_box_init(&p.told);
    enum status st = m->only_charter ? write_revocation(&p, done) : write_contents(&p, done);
    if (st == STATUS_OK) {
        const struct frame end = {.kind = BUNDLE_END, .last = *done};
        st = bundle_write_frame(w, &end, false);
    }
    store_abort(p.txn);
    pb_close(&p.told);
    gossip_update_free(&p.answers);
    return st;
}
