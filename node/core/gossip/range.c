#include "node/core/gossip/range.h"

#include <string.h>

#include "crypto/tlog/origin.h"
#include "crypto/tlog/tile.h"
#include "node/core/charter/store.h"
#include "node/core/gossip/witness.h"
#include "node/core/ledger/returns.h"
#include "node/core/ledger/withheld.h"
#include "node/core/logs/replaced.h"
#include "node/core/upgrade/entry.h"
#include "proto/frame.h"
#include "proto/log.pb-c.h"
#include "proto/pbcheck.h"
#include "proto/wire.pb-c.h"
#include "store/charter.h"
#include "store/kv.h"
#include "store/log.h"

enum { RANGE_RECORDS_MAX = 256 };

static enum status
send(struct gossip_update *u, uint32_t session, uint32_t request, uint8_t kind,
     const ProtobufCMessage *m, struct view raw)
{
    return gossip_update_send(u, session, request, (uint8_t)(kind | FRAME_ANSWER), true, m,
                              raw);
}

enum status
range_refuse(uint32_t session, uint32_t request, uint8_t kind, enum status why,
             struct gossip_update *u)
{
    const struct view none = {0};
    Hr__HeadTell head = HR__HEAD_TELL__INIT;
    Hr__RangeTell range = HR__RANGE_TELL__INIT;
    Hr__CharterTell charter = HR__CHARTER_TELL__INIT;
    Hr__BlobTell blob = HR__BLOB_TELL__INIT;
    Hr__DigestTell digest = HR__DIGEST_TELL__INIT;
    Hr__Frontier frontier = HR__FRONTIER__INIT;
    head.status = range.status = charter.status = blob.status = digest.status = (uint32_t)why;
    switch (kind) {
    case FRAME_HEAD:
        return send(u, session, request, kind, &head.base, none);
    case FRAME_RANGE:
        return send(u, session, request, kind, &range.base, none);
    case FRAME_CHARTER:
        return send(u, session, request, kind, &charter.base, none);
    case FRAME_BLOB:
        return send(u, session, request, kind, &blob.base, none);
    case FRAME_DIGEST:
        return send(u, session, request, kind, &digest.base, none);
    default:
        return send(u, session, request, kind, &frontier.base, none);
    }
}

bool
range_entry_sealed(struct view entry, struct hash *sealed)
{
    struct pb_box box;
    bool found = false;
    if (pub_open(&box, entry) == STATUS_OK) {
        const Hr__PubEntry *e = box.message;
        const ProtobufCBinaryData *hash = NULL;
        if (e->what_case == HR__PUB_ENTRY__WHAT_PUBLISH && e->publish->brief.len > 0) {
            hash = &e->publish->sealed;
        } else if (e->what_case == HR__PUB_ENTRY__WHAT_CORRECT && e->correct->brief.len > 0) {
            hash = &e->correct->sealed;
        }
        if (hash != NULL && hash->len == HASH_BYTES) {
            memcpy(sealed->bytes, hash->data, HASH_BYTES);
            found = true;
        }
    }
    pb_close(&box);
    return found;
}

/* Find the log, if it belongs to the asker's network. */
static enum status
find_log(struct store_txn *t, const struct range_asker *asker, const char *name,
         struct store_log *log, struct origin *origin)
{
    struct view text = text_view(name);
    enum status st = origin_parse(text, origin);
    if (st != STATUS_OK || strcmp(origin->network, asker->network) != 0) {
        return STATUS_NOT_FOUND;
    }
    return store_log_find(t, text, log);
}

bool
range_may_read(const struct range_asker *asker, const struct origin *origin)
{
    return origin->log == ORIGIN_PUB ||
           (asker->oversees != NULL && asker->oversees(asker, origin->institution)) ||
           strcmp(origin->institution, asker->institution) == 0;
}

/* Who has left still has old network keys, which open new entries as well: it gets no entries
 * and no records of others, only the hashes of tiles. */
static bool
may_read_range(const struct range_asker *asker, const struct origin *origin, uint32_t what)
{
    return range_may_read(asker, origin) &&
           (!asker->left || what == 1 || strcmp(origin->institution, asker->institution) == 0);
}

void
range_add_witnessed(struct store_txn *t, uint32_t log, Hr__HeadTell *tell)
{
    const struct view offered = {tell->cosigned.data, tell->cosigned.len};
    struct view note;
    if (offered.count > 0 && store_note_get(t, log, STORE_NOTE_COSIGNED, &note) == STATUS_OK &&
        !witness_same_text(note, offered) &&
        hr__head_tell__get_packed_size(tell) + note.count + 1024 < MESSAGE_BYTES_MAX) {
        tell->witnessed = pb_bytes(note);
    }
}

static void
answer_head(struct store_txn *t, const struct range_asker *asker, const Hr__HeadAsk *ask,
            Hr__HeadTell *tell)
{
    struct store_log log;
    struct origin origin;
    tell->origin = ask->origin;
    if (find_log(t, asker, ask->origin, &log, &origin) != STATUS_OK) {
        return; /* an answer without notes: we do not know this log */
    }
    struct view note;
    if ((log.flags & STORE_LOG_FROZEN) != 0 &&
        gossip_fork_proof(t, asker->network, log.origin, &note)) {
        tell->fork = pb_bytes(note);
        if (store_note_get(t, log.id, STORE_NOTE_OFFERED, &note) == STATUS_OK &&
            note.count + tell->fork.len + 1024 <
                MESSAGE_BYTES_MAX) { /* the undisputed head, up to which the log is served */
            tell->cosigned = pb_bytes(note);
        }
        return;
    }
    if (!range_may_read(asker, &origin)) {
        /* the size would reveal how much a hospital looks up, hour by hour */
        return;
    }
    if (store_note_get(t, log.id, STORE_NOTE_HEAD, &note) == STATUS_OK) {
        tell->note = pb_bytes(note);
    }
    if (store_note_get(t, log.id, STORE_NOTE_OFFERED, &note) == STATUS_OK &&
        note.count + tell->note.len + 1024 < MESSAGE_BYTES_MAX) {
        tell->cosigned = pb_bytes(note);
        if (asker->brief &&
            witness_covers(note, (struct view){tell->note.data, tell->note.len})) {
            tell->note = (ProtobufCBinaryData){0};
        }
    }
    if (!asker->newest_only) {
        range_add_witnessed(t, log.id, tell);
    }
}

/* Answer with as many entries as fit. */
static enum status
answer_entries(struct store_txn *t, const struct store_log *log, const Hr__RangeAsk *ask,
               uint64_t size, struct gossip_update *u, struct view *raw, uint32_t *count)
{
    struct view entries[GOSSIP_ENTRIES_PER_RANGE_MAX];
    size_t got = 0, bytes = 0, used = 0;
    if (ask->count == 0 || ask->count > GOSSIP_ENTRIES_PER_RANGE_MAX) {
        return STATUS_TOO_BIG;
    }
    if (ask->from >= size) {
        return STATUS_NOT_FOUND;
    }
    size_t want = size - ask->from < ask->count ? (size_t)(size - ask->from) : ask->count;
    enum status st = store_entries_get(t, log->id, ask->from, want, entries, &got);
    if (st != STATUS_OK) {
        return st;
    }
    size_t fit = 0;
    while (fit < got && bytes + 2 + entries[fit].count <= RANGE_RAW_BYTES_MAX) {
        bytes += 2 + entries[fit].count;
        fit++;
    }
    uint8_t *out = gossip_update_take(u, bytes);
    for (size_t i = 0; i < fit; i++) {
        st = tile_bundle_add(entries[i], out, bytes, &used);
        if (st != STATUS_OK) {
            return st;
        }
    }
    *raw = (struct view){out, used};
    *count = (uint32_t)fit;
    return STATUS_OK;
}

enum status
range_owes_record(struct store_txn *t, const struct store_log *log, uint64_t leaf,
                  struct hash *sealed, bool *owes)
{
    struct view entry;
    *owes = false;
    enum status st = store_entry_get(t, log->id, leaf, &entry);
    if (st != STATUS_OK || !range_entry_sealed(entry, sealed)) {
        return st;
    }
    if ((log->flags & STORE_LOG_OWN) != 0) {
        return publisher_is_live(t, log->id, leaf, owes);
    }
    bool replaced = false;
    st = replaced_is(t, log->id, leaf, &replaced);
    *owes = !replaced;
    return st;
}

/* Read the record of a leaf.  It is empty if there is none here, or none that may be given: of
 * a result that was replaced or withdrawn, of a held one, and of a patient who opted out or is
 * erased. */
static enum status
live_record(struct store_txn *t, const char *network, const struct store_log *log,
            uint64_t leaf, struct view *record)
{
    struct hash sealed;
    bool owes = false;
    *record = (struct view){NULL, 0};
    enum status st = range_owes_record(t, log, leaf, &sealed, &owes);
    bool opted_out = false;
    int64_t erased_s = 0;
    if (st == STATUS_OK && owes && (log->flags & STORE_LOG_OWN) != 0) {
        st = opt_out_covers(t, network, log->id, leaf, &opted_out);
        THEN(st, erased_pending_since(t, network, log->id, leaf, &erased_s));
    }
    if (st == STATUS_OK && owes && !opted_out && erased_s == 0) {
        st = store_record_get(t, log->id, leaf, &sealed, record);
    }
    return st == STATUS_NOT_FOUND ? STATUS_OK : st;
}

static enum status
answer_records(struct store_txn *t, const struct range_asker *asker,
               const struct store_log *log, const struct origin *origin,
               const Hr__RangeAsk *ask, uint64_t size, struct gossip_update *u,
               struct view *raw, uint32_t *count)
{
    if (ask->count == 0 || ask->count > RANGE_RECORDS_MAX) {
        return STATUS_TOO_BIG;
    }
    if (!asker->full || origin->log != ORIGIN_PUB) {
        /* here, records leave the issuer only in logged answers (DESIGN 5) */
        return STATUS_REFUSED;
    }
    if (ask->from >= size) {
        return STATUS_NOT_FOUND;
    }
    size_t want = size - ask->from < ask->count ? (size_t)(size - ask->from) : ask->count;
    struct view records[RANGE_RECORDS_MAX];
    size_t fit = 0, bytes = 0;
    for (; fit < want; fit++) {
        enum status st = live_record(t, asker->network, log, ask->from + fit, &records[fit]);
        if (st != STATUS_OK) {
            return st;
        }
        if (bytes + 4 + records[fit].count > RANGE_RAW_BYTES_MAX) {
            break;
        }
        bytes += 4 + records[fit].count;
    }
    *raw = gossip_update_join(u, records, fit);
    *count = (uint32_t)fit;
    return STATUS_OK;
}

static enum status
answer_tile(struct store_txn *t, const struct store_log *log, const Hr__RangeAsk *ask,
            uint64_t size, struct gossip_update *u, struct view *raw, uint32_t *count)
{
    if (ask->level >= TILE_LEVELS || ask->count == 0 || ask->count > TILE_HASHES ||
        ask->from > TREE_SIZE_MAX) {
        return STATUS_TOO_BIG;
    }
    if (ask->count > tile_width(ask->level, ask->from, size)) {
        return STATUS_NOT_FOUND;
    }
    struct view hashes;
    enum status st =
        store_tile_get(t, log->id, ask->level, ask->from, (unsigned)ask->count, &hashes);
    if (st == STATUS_OK) {
        *raw = gossip_update_copy(u, hashes);
        *count = ask->count;
    }
    return st;
}

static enum status
answer_range(struct store_txn *t, const struct range_asker *asker, const Hr__RangeAsk *ask,
             struct gossip_update *u, struct view *raw, uint32_t *count)
{
    struct store_log log;
    struct origin origin;
    TRY(find_log(t, asker, ask->origin, &log, &origin));
    if (!may_read_range(asker, &origin, ask->what)) {
        return STATUS_REFUSED;
    }
    uint64_t size = log.size;
    if ((log.flags & STORE_LOG_FROZEN) != 0 && log.serve_to < size) {
        size = log.serve_to;
    }
    switch (ask->what) {
    case 1:
        return answer_tile(t, &log, ask, size, u, raw, count);
    case 2:
        return answer_entries(t, &log, ask, size, u, raw, count);
    case 3:
        return answer_records(t, asker, &log, &origin, ask, size, u, raw, count);
    default:
        return STATUS_UNSUPPORTED;
    }
}

/* ---- rows that changed against a base ---- */

enum {
    CHARTER_STEP_ROWS = RANGE_CHARTER_ROWS_MAX, /* rows compared for one answer */
    /* how many consecutive rows may have been removed */
    CHARTER_AHEAD_ROWS = 1024
};

struct charter_pages {
    struct store_charter_key key, base;
    uint32_t rows;
    size_t bytes; /* size of the answer so far */
};

/* Whether we have the version that the asker has, with the same text. */
static bool
knows_base(struct store_txn *t, const Hr__CharterAsk *ask, struct charter_pages *p)
{
    struct view bytes;
    struct note note;
    struct hash hash;
    uint32_t rows;
    p->base = p->key;
    p->base.version = ask->base_version;
    if (ask->base_version == 0 || ask->base_hash.len != HASH_BYTES ||
        store_charter_get(t, &p->base, &bytes, &rows) != STATUS_OK ||
        note_parse(bytes, &note) != STATUS_OK) {
        return false;
    }
    sha256(note.text.bytes, note.text.count, &hash);
    return memcmp(hash.bytes, ask->base_hash.data, HASH_BYTES) == 0;
}

/* Add one row to the answer. STATUS_BUSY: the answer is full. */
static enum status
tell_row(struct store_txn *t, struct charter_pages *p, uint32_t number, Hr__CharterTell *tell)
{
    struct view row;
    enum status st = store_charter_row(t, &p->key, number, &row);
    if (st == STATUS_OK && p->bytes + row.count + 8 > MESSAGE_BYTES_MAX) {
        return STATUS_BUSY;
    }
    if (st == STATUS_OK) {
        p->bytes += row.count + 8;
        tell->rows[tell->n_rows++] = pb_bytes(row);
    }
    return st;
}

/* Begin a new run. NULL: the answer is full. */
static Hr__CharterRun *
next_run(struct charter_pages *p, Hr__CharterTell *tell, Hr__CharterRun *runs, uint32_t from)
{
    if (p->bytes + 24 > MESSAGE_BYTES_MAX) {
        return NULL;
    }
    p->bytes += 24;
    Hr__CharterRun *run = &runs[tell->n_runs];
    hr__charter_run__init(run);
    run->from = from;
    tell->runs[tell->n_runs++] = run;
    return run;
}

/* Describe the rows from ask->from_row on as runs: rows that are unchanged since the asker's
 * version, then new rows. Both versions are sorted by key, so unchanged rows have the same
 * order in both. */
static enum status
tell_changed(struct store_txn *t, const Hr__CharterAsk *ask, struct charter_pages *p,
             struct gossip_update *u, Hr__CharterTell *tell)
{
    size_t fresh_count = CHARTER_STEP_ROWS, base_count = CHARTER_STEP_ROWS + CHARTER_AHEAD_ROWS;
    struct hash *now = gossip_update_take(u, fresh_count * sizeof *now);
    struct hash *base = gossip_update_take(u, base_count * sizeof *base);
    Hr__CharterRun *runs = gossip_update_take(u, (fresh_count + 1) * sizeof *runs), *run = NULL;
    tell->runs = gossip_update_take(u, (fresh_count + 1) * sizeof(Hr__CharterRun *));
    enum status st = store_charter_leaves(t, &p->key, ask->from_row, now, &fresh_count);
    st = st == STATUS_OK ? store_charter_leaves(t, &p->base, ask->base_from, base, &base_count)
                         : st;
    size_t b = 0; /* rows of the asker's version below this one are done */
    for (size_t i = 0; st == STATUS_OK && i < fresh_count; i++) {
        size_t k = b,
               end = b + CHARTER_AHEAD_ROWS < base_count ? b + CHARTER_AHEAD_ROWS : base_count;
        while (k < end && !hash_equal(&base[k], &now[i])) {
            k++;
        }
        uint32_t at = ask->base_from + (uint32_t)(k < end ? k : b);
        bool goes_on =
            run != NULL && (k == end || (run->fresh == 0 && run->from + run->kept == at));
        if (!goes_on && (run = next_run(p, tell, runs, at)) == NULL) {
            break;
        }
        if (k < end) {
            run->kept++;
            b = k + 1;
        } else {
            st = tell_row(t, p, ask->from_row + (uint32_t)i, tell);
            run->fresh += st == STATUS_OK;
        }
    }
    if (tell->n_runs > 0 && run != NULL && run->kept + run->fresh == 0) {
        tell->n_runs--; /* this run was begun for a row that did not fit */
    }
    return st == STATUS_BUSY ? STATUS_OK : st;
}

static enum status
answer_charter(struct store_txn *t, const struct range_asker *asker, const Hr__CharterAsk *ask,
               struct gossip_update *u, Hr__CharterTell *tell)
{
    struct charter_pages p = {
        .key = {.network = text_view(asker->network), .version = ask->version},
        .bytes = 256}; /* room for the other fields */
    struct view note;
    enum charter_kind kind;
    if (!charter_kind_parse(text_view(ask->kind), &kind)) {
        return STATUS_UNSUPPORTED;
    }
    p.key.kind = charter_store_kind(kind);
    enum status st = store_charter_get(t, &p.key, &note, &p.rows);
    if (st != STATUS_OK) {
        return st;
    }
    if (!ask->rows_only) {
        tell->note = pb_bytes(note);
        p.bytes += note.count + 8;
    }
    tell->rows_total = p.rows;
    tell->from_row = ask->from_row;
    size_t most = ask->from_row < p.rows ? p.rows - ask->from_row : 0;
    if (most > MESSAGE_FIELDS_MAX / 2) {
        most = MESSAGE_FIELDS_MAX / 2;
    }
    tell->rows = gossip_update_take(u, (most + 1) * sizeof tell->rows[0]);
    if (knows_base(t, ask, &p)) {
        return tell_changed(t, ask, &p, u, tell);
    }
    while (st == STATUS_OK && tell->n_rows < most) {
        st = tell_row(t, &p, ask->from_row + (uint32_t)tell->n_rows, tell);
    }
    return st == STATUS_BUSY ? STATUS_OK : st;
}

static enum status
answer_blob(struct store_txn *t, const Hr__BlobAsk *ask, struct gossip_update *u,
            Hr__BlobTell *tell, struct view *raw)
{
    struct hash hash;
    struct view blob;
    if (ask->hash.len != HASH_BYTES) {
        return STATUS_MALFORMED;
    }
    memcpy(hash.bytes, ask->hash.data, HASH_BYTES);
    TRY(store_blob_get(t, &hash, &blob));
    if (ask->from > blob.count) {
        return STATUS_NOT_FOUND;
    }
    tell->size = blob.count;
    size_t left = blob.count - (size_t)ask->from;
    *raw =
        gossip_update_copy(u, (struct view){blob.bytes + ask->from,
                                            left < RANGE_BLOB_BYTES ? left : RANGE_BLOB_BYTES});
    return STATUS_OK;
}

static enum status
answer(struct store_txn *t, const struct range_asker *asker, uint32_t session, uint32_t request,
       uint8_t kind, const ProtobufCMessage *m, struct gossip_update *u)
{
    struct view raw = {0};
    enum status st = STATUS_OK;
    Hr__HeadTell head = HR__HEAD_TELL__INIT;
    Hr__RangeTell range = HR__RANGE_TELL__INIT;
    Hr__CharterTell charter = HR__CHARTER_TELL__INIT;
    Hr__BlobTell blob = HR__BLOB_TELL__INIT;
    Hr__DigestTell digest = HR__DIGEST_TELL__INIT;
    const ProtobufCMessage *out = NULL;
    switch (kind) {
    case FRAME_HEAD:
        answer_head(t, asker, (const Hr__HeadAsk *)m, &head);
        out = &head.base;
        break;
    case FRAME_RANGE:
        st = answer_range(t, asker, (const Hr__RangeAsk *)m, u, &raw, &range.count);
        out = &range.base;
        break;
    case FRAME_CHARTER:
        st = answer_charter(t, asker, (const Hr__CharterAsk *)m, u, &charter);
        out = &charter.base;
        break;
    case FRAME_DIGEST: /* who has left still has old network keys, which find patients in it */
        st = asker->left
                 ? STATUS_REFUSED
                 : digest_answer(t, asker->network, (const Hr__DigestAsk *)m, u, &digest, &raw);
        out = &digest.base;
        break;
    default:
        st = answer_blob(t, (const Hr__BlobAsk *)m, u, &blob, &raw);
        out = &blob.base;
        break;
    }
    if (st == STATUS_NO_MEMORY) {
        return st;
    }
    if (st == STATUS_OK) {
        return send(u, session, request, kind, out, raw);
    }
    enum status refused = range_refuse(session, request, kind, st, u);
    return refused == STATUS_OK && (st == STATUS_TOO_BIG || st == STATUS_MALFORMED) ? st
                                                                                    : refused;
}

enum status
range_answer(struct store_txn *t, const struct range_asker *asker, uint32_t session,
             uint32_t request, uint8_t kind, struct view message, struct gossip_update *u,
             size_t *bytes)
{
    const ProtobufCMessageDescriptor *d = kind == FRAME_HEAD      ? &hr__head_ask__descriptor
                                          : kind == FRAME_RANGE   ? &hr__range_ask__descriptor
                                          : kind == FRAME_CHARTER ? &hr__charter_ask__descriptor
                                          : kind == FRAME_DIGEST  ? &hr__digest_ask__descriptor
                                                                  : &hr__blob_ask__descriptor;
    struct pb_box box;
    size_t before = u->count;
    enum status st = pb_open(&box, d, message, MESSAGE_BYTES_MAX);
    if (st == STATUS_OK) {
        /* the refusal was sent as an answer */
        st = answer(t, asker, session, request, kind, box.message, u);
    } else {
        enum status refused = range_refuse(session, request, kind, st, u);
        st = refused == STATUS_OK ? st : refused;
    }
    *bytes =
        u->count > before ? u->actions[before].message.count + u->actions[before].raw.count : 0;
    pb_close(&box);
    return st;
}
