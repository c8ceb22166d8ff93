/* charter/refused.c: see charter/refused.h. */
#include "node/core/charter/refused.h"

#include <stdlib.h>
#include <string.h>

#include "node/core/charter/impl.h"
#include "proto/bigend.h"
#include "proto/memory.h"
#include "proto/text.h"
#include "store/cursor.h"
#include "store/kv.h"

enum { NUMBER_BYTES = 8, NOISE_LINES = 4 };

/* ---- what of a note is kept ---------------------------------------------------- */

/* Find the signature lines that are valid under a key that any of our roots gives this
 * role.  Returns a set of bits, one for each line. */
static uint64_t
known_lines(const struct charter *c, enum charter_kind kind, const struct note *note)
{
    uint64_t lines = 0;
    struct note_key keys[CHARTER_KEYS_MAX];
    for (size_t r = 0; c != NULL && r < c->root_count; r++) {
        size_t count = 0;
        charter_add_root_keys(&c->roots[r]->doc, kind, keys, &count);
        for (size_t i = 0; i < note->signature_count; i++) {
            const struct note_signature *s = &note->signatures[i];
            for (size_t k = 0; k < count && (lines >> i & 1) == 0; k++) {
                if (note_line_is_of(s, &keys[k]) && s->canonical &&
                    s->payload_count == SIGNATURE_BYTES &&
                    note_ed25519_check(keys[k].public_key, note->text, s->payload) ==
                        STATUS_OK) {
                    lines |= UINT64_C(1) << i;
                }
            }
        }
    }
    return lines;
}

bool
charter_note_is_signed(const struct charter *c, struct view bytes)
{
    struct note note;
    struct charter_header header;
    return charter_note_read(bytes, &note) == STATUS_OK &&
           charter_header_parse(note.text, &header) == STATUS_OK &&
           known_lines(c, header.kind, &note) != 0;
}

static enum charter_refused_rank
rank_of(enum status why, uint64_t lines)
{
    if (lines == 0) {
        return CHARTER_REFUSED_NOISE;
    }
    return why == STATUS_FORK ? CHARTER_REFUSED_AGAINST : CHARTER_REFUSED_SIGNED;
}

/* ---- rows ------------------------------------------------------------------------ */

struct refused_row {
    struct pb_box box;
    const Hr__RefusedDocument *m;
    struct charter_header header;
};

static enum status
open_row(struct view value, struct refused_row *r)
{
    struct note note;
    enum status st =
        pb_open(&r->box, &hr__refused_document__descriptor, value, CHARTER_REFUSED_WRITE_BYTES);
    r->m = r->box.message;
    if (st == STATUS_OK && (r->m->rank >= CHARTER_REFUSED_RANKS ||
                            charter_note_read((struct view){r->m->note.data, r->m->note.len},
                                              &note) != STATUS_OK ||
                            charter_header_parse(note.text, &r->header) != STATUS_OK)) {
        st = STATUS_CORRUPT;
    }
    return st == STATUS_OK ? st : STATUS_CORRUPT;
}

enum status
charter_refused_each(struct store_txn *txn, const char *network, charter_refused_fn fn,
                     void *ctx)
{
    struct cursor c = cursor_under(txn, SPACE_REFUSED, network, text_view(""));
    struct refused_row r;
    enum status st = STATUS_OK;
    while (st == STATUS_OK && cursor_next(&c)) {
        st = open_row(c.value, &r);
        if (st == STATUS_OK) {
            const struct charter_refused e = {
                .number = c.name.count == NUMBER_BYTES ? get_be64(c.name.bytes) : 0,
                .why = (enum status)r.m->status,
                .rank = (enum charter_refused_rank)r.m->rank,
                .at_s = (int64_t)r.m->at,
                .from = r.m->from,
                .reason = r.m->chinese == !words_english()
                              ? r.m->reason
                              : status_text((enum status)r.m->status),
                .closed = r.m->closed,
                .note = {r.m->note.data, r.m->note.len},
                .header = r.header,
            };
            fn(ctx, &e);
        }
        pb_close(&r.box);
    }
    return st == STATUS_OK ? c.status : st;
}

/* What is already kept: a note with the same text, and the number of notes of each rank. */
struct meet {
    const struct hash *hash;
    uint64_t same, last; /* numbers of rows; 0: none */
    unsigned same_rank;
    struct charter_refused_counts counts;
    uint64_t oldest[CHARTER_REFUSED_RANKS];
};

static void
use_meet(void *ctx, const struct charter_refused *e)
{
    struct meet *m = ctx;
    if (m->hash != NULL && hash_equal(m->hash, &e->header.hash)) {
        m->same = e->number;
        m->same_rank = e->rank;
    }
    if (m->counts.of[e->rank]++ == 0) {
        m->oldest[e->rank] = e->number;
    }
    m->counts.all++;
    m->last = e->number;
}

enum status
charter_refused_count(struct store_txn *txn, const char *network,
                      struct charter_refused_counts *out)
{
    struct meet m = {0};
    enum status st = charter_refused_each(txn, network, use_meet, &m);
    *out = m.counts;
    return st;
}

static enum status
drop(struct store_txn *txn, const char *network, uint64_t number)
{
    uint8_t name[NUMBER_BYTES];
    put_be64(name, number);
    return store_kv_drop(txn, SPACE_REFUSED, text_view(network),
                         (struct view){name, NUMBER_BYTES});
}

enum status
charter_refused_forget(struct store_txn *txn, const char *network, const struct hash *hash)
{
    struct meet m = {.hash = hash};
    enum status st = charter_refused_each(txn, network, use_meet, &m);
    return st == STATUS_OK && m.same != 0 && m.same_rank < CHARTER_REFUSED_AGAINST
               ? drop(txn, network, m.same)
               : st;
}

bool
charter_refused_counts_as(enum status why)
{
    return why == STATUS_REFUSED || why == STATUS_ROLLBACK || why == STATUS_FORK ||
           why == STATUS_UNKNOWN_KEY || why == STATUS_THRESHOLD ||
           why == STATUS_BAD_SIGNATURE || why == STATUS_EXPIRED;
}

static enum status
write_row(struct store_txn *txn, const char *network, const Hr__RefusedDocument *m,
          uint64_t number)
{
    uint8_t name[NUMBER_BYTES];
    size_t count = 0;
    uint8_t *bytes = xmalloc(CHARTER_REFUSED_WRITE_BYTES);
    put_be64(name, number);
    enum status st = pb_pack(&m->base, bytes, CHARTER_REFUSED_WRITE_BYTES, &count);
    if (st == STATUS_OK) {
        st = store_kv_put(txn, SPACE_REFUSED, text_view(network),
                          (struct view){name, NUMBER_BYTES}, (struct view){bytes, count});
    }
    free(bytes);
    return st;
}

enum status
charter_refused_put(struct store_txn *txn, const char *network, const struct charter *c,
                    struct view bytes, enum status why, const char *reason, const char *from,
                    int64_t at_s)
{
    static const size_t most[CHARTER_REFUSED_RANKS] = {
        CHARTER_REFUSED_NOISE_MAX, CHARTER_REFUSED_SIGNED_MAX, CHARTER_REFUSED_AGAINST_MAX};
    struct note note;
    struct charter_header header;
    if (charter_note_read(bytes, &note) != STATUS_OK ||
        charter_header_parse(note.text, &header) != STATUS_OK) {
        return STATUS_OK; /* not a charter note: it proves nothing */
    }
    uint64_t lines = known_lines(c, header.kind, &note);
    enum charter_refused_rank rank = rank_of(why, lines);
    for (size_t i = 0; rank == CHARTER_REFUSED_NOISE && i < note.signature_count; i++) {
        lines |= i < NOISE_LINES ? UINT64_C(1) << i : 0;
    }
    struct meet m = {.hash = &header.hash};
    enum status st = charter_refused_each(txn, network, use_meet, &m);
    if (st != STATUS_OK || (m.same != 0 && m.same_rank >= rank)) {
        return st;
    }
    uint8_t *cut = xmalloc(CHARTER_REFUSED_BYTES_MAX);
    size_t count = 0;
    if (lines != 0) {
        st = note_write(&note, lines, cut, CHARTER_REFUSED_BYTES_MAX, &count);
    } else if (note.text.count + 1 <= CHARTER_REFUSED_BYTES_MAX) {
        memcpy(cut, note.text.bytes, note.text.count);
        cut[note.text.count] = '\n';
        count = note.text.count + 1;
    }
    if (st == STATUS_TOO_BIG || st == STATUS_MALFORMED) {
        free(cut);
        return STATUS_OK; /* only names of unknown signers can be that long */
    }
    if (st == STATUS_OK && m.same != 0) {
        st = drop(txn, network, m.same);
    } else if (st == STATUS_OK && m.counts.of[rank] >= most[rank]) {
        st = drop(txn, network, m.oldest[rank]);
    }
    if (st == STATUS_OK) {
        Hr__RefusedDocument row = HR__REFUSED_DOCUMENT__INIT;
        row.status = (uint32_t)why;
        row.rank = (uint32_t)rank;
        row.at = at_s > 0 ? (uint64_t)at_s : 0;
        row.from = (char *)(uintptr_t)from;
        row.reason = (char *)(uintptr_t)reason;
        row.chinese = !words_english();
        row.note = (ProtobufCBinaryData){count, cut};
        st = write_row(txn, network, &row, m.last + 1);
    }
    free(cut);
    return st;
}

/* ---- alarms ---------------------------------------------------------------------- */

struct open_count {
    const struct charter *c;
    size_t count;
};

static void
use_open(void *ctx, const struct charter_refused *e)
{
    struct open_count *o = ctx;
    const struct charter_header *h = &e->header;
    const struct charter_document *held = charter_document(o->c, h->kind);
    if (e->rank != CHARTER_REFUSED_AGAINST || e->closed[0] != '\0') {
        return;
    }
    bool settled = charter_is_void(o->c, h) ||
                   (held != NULL && (held->header.version > h->version ||
                                     hash_equal(&held->header.hash, &h->hash)));
    o->count += settled ? 0 : 1;
}

enum status
charter_refused_open(struct store_txn *txn, const struct charter *c, size_t *count)
{
    struct open_count o = {.c = c};
    enum status st = charter_refused_each(txn, charter_network(c), use_open, &o);
    *count = o.count;
    return st;
}

enum status
charter_refused_close(struct store_txn *txn, const char *network, uint64_t number,
                      const char *why)
{
    uint8_t name[NUMBER_BYTES];
    struct view value;
    struct refused_row r;
    put_be64(name, number);
    enum status st = store_kv_get(txn, SPACE_REFUSED, text_view(network),
                                  (struct view){name, NUMBER_BYTES}, &value);
    if (st == STATUS_OK && (st = open_row(value, &r)) == STATUS_OK) {
        Hr__RefusedDocument closed = *r.m;
        closed.closed = (char *)(uintptr_t)why;
        st = write_row(txn, network, &closed, number);
        pb_close(&r.box);
    }
    return st;
}
