#include "node/exchange/evidence/slip.h"

#include <sodium.h>
#include <stdlib.h>
#include <string.h>
#include <zstd.h>
#include <zstd_errors.h>

#include "crypto/base64.h"
#include "crypto/keys.h"
#include "crypto/record.h"
#include "crypto/tlog/origin.h"
#include "node/core/logs/entry.h"
#include "node/core/logs/entry_proof.h"
#include "node/core/upgrade/entry.h"
#include "proto/bigend.h"
#include "proto/memory.h"
#include "proto/text.h"
#include "store/log.h"

enum { ZSTD_LEVEL = 19, LINES_MAX = WITNESSES_MAX + 1, FORMAT = 1 };

static const char SIGNATURE_MARK[] = "\xe2\x80\x94 ";

/* ---- making ---- */

/* The institution in the name of a witness's key; NULL: it is not one of this network. */
static char *
witness_of(struct view name, const char *network, char out[KEY_NAME_CHARS_MAX + 1])
{
    char again[KEY_NAME_CHARS_MAX + 1];
    size_t before = strlen(network) + 1;
    if (name.count <= before || name.count > KEY_NAME_CHARS_MAX) {
        return NULL;
    }
    memcpy(out, name.bytes + before, name.count - before);
    out[name.count - before] = '\0';
    out[strcspn(out, "/")] = '\0';
    if (keys_vet_name(out, INSTITUTION_CHARS_MAX) != STATUS_OK) {
        return NULL;
    }
    origin_witness_name(network, out, again);
    return text_is(name, again) ? out : NULL;
}

/* The lines of a head: that of its log, and as many of witnesses as are wanted. */
struct lines {
    size_t count;
    Hr__SlipLine at[LINES_MAX], *list[LINES_MAX];
    char names[LINES_MAX][KEY_NAME_CHARS_MAX + 1];
    uint8_t bytes[LINES_MAX][NOTE_KEY_ID_BYTES + NOTE_PAYLOAD_BYTES];
};

static void
take_lines(const struct note *note, const char *origin, const char *network, size_t witnesses,
           struct lines *out)
{
    size_t of_witnesses = 0;
    out->count = 0;
    for (size_t i = 0; i < note->signature_count && out->count < LINES_MAX; i++) {
        const struct note_signature *s = &note->signatures[i];
        Hr__SlipLine *line = &out->at[out->count];
        uint8_t *bytes = out->bytes[out->count];
        bool own = text_is(s->name, origin);
        char *witness = own ? NULL : witness_of(s->name, network, out->names[out->count]);
        if ((!own && (witness == NULL || of_witnesses == witnesses)) ||
            s->payload_count > NOTE_PAYLOAD_BYTES) {
            continue;
        }
        of_witnesses += !own;
        hr__slip_line__init(line);
        line->witness = own ? line->witness : witness;
        put_be32(bytes, s->id);
        memcpy(bytes + NOTE_KEY_ID_BYTES, s->payload, s->payload_count);
        line->signature = (ProtobufCBinaryData){NOTE_KEY_ID_BYTES + s->payload_count, bytes};
        out->list[out->count++] = line;
    }
}

/* Compress the report of a record.  *out is malloced. */
static enum status
pack_report(struct view record, const uint8_t k[KEY_BYTES], const char *network,
            const char *institution, ProtobufCBinaryData *out)
{
    size_t count = 0, room = ZSTD_compressBound(record.count);
    uint8_t *plain = xmalloc(record.count + 1);
    *out = (ProtobufCBinaryData){0, xmalloc(room)};
    enum status st =
        record_open_with_k(record, k, network, institution, plain, record.count, &count);
    if (st == STATUS_OK) {
        out->len = ZSTD_compress(out->data, room, plain, count, ZSTD_LEVEL);
        st = ZSTD_isError(out->len) ? STATUS_NO_MEMORY : STATUS_OK;
        sodium_memzero(plain, count);
    }
    free(plain);
    return st;
}

static enum status
pack_slip(const Hr__Slip *s, uint8_t **out, size_t *count)
{
    size_t bytes = hr__slip__get_packed_size(s);
    if (bytes > SLIP_BYTES_MAX) {
        return STATUS_TOO_BIG;
    }
    *out = xmalloc(bytes + 1);
    *count = hr__slip__pack(s, *out);
    return STATUS_OK;
}

/* Whether a reader of this slip makes the same head, entry and record again. */
static enum status
check_again(struct view slip, struct view entry, struct view head, struct view record)
{
    struct pb_box box;
    Hr__Evidence e;
    struct note made, kept;
    pb_box_init(&box);
    enum status st = slip_open(slip, &box.arena, &e);
    if (st == STATUS_OK) {
        bool same = view_equal((struct view){e.entry.data, e.entry.len}, entry) &&
                    view_equal((struct view){e.record.data, e.record.len}, record) &&
                    note_parse((struct view){e.checkpoint.data, e.checkpoint.len}, &made) ==
                        STATUS_OK &&
                    note_parse(head, &kept) == STATUS_OK && view_equal(made.text, kept.text);
        st = same ? STATUS_OK : STATUS_UNSUPPORTED;
    }
    pb_close(&box);
    return st;
}

enum status
slip_make(struct store_txn *txn, const char *network, const struct candidate *c,
          struct view record, const uint8_t k[KEY_BYTES], size_t witnesses, uint8_t **out,
          size_t *count)
{
    struct view head, entry;
    struct note note;
    struct checkpoint checkpoint;
    struct hash proof[TREE_PROOF_HASHES_MAX];
    size_t hashes = 0;
    uint8_t rest[ENTRY_BYTES_MAX];
    Hr__Slip s = HR__SLIP__INIT;
    *out = NULL;
    enum status st = proven_head(txn, c->log, c->leaf, &head, &checkpoint);
    st = st == STATUS_OK ? note_parse(head, &note) : st;
    st = st == STATUS_OK ? store_entry_get(txn, c->log, c->leaf, &entry) : st;
    st = st == STATUS_OK ? store_prove_inclusion(txn, c->log, c->leaf, checkpoint.size,
                                                 &checkpoint.root, proof, &hashes)
                         : st;
    if (st != STATUS_OK) {
        return st;
    }
    size_t at = 0;
    while (at + HASH_BYTES <= entry.count &&
           memcmp(entry.bytes + at, c->sealed.bytes, HASH_BYTES) != 0) {
        at++;
    }
    const uint8_t *salt = record_salt(record);
    if (at + HASH_BYTES > entry.count || entry.count > sizeof rest || salt == NULL) {
        return STATUS_MALFORMED;
    }
    memcpy(rest, entry.bytes, at);
    memcpy(rest + at, entry.bytes + at + HASH_BYTES, entry.count - at - HASH_BYTES);
    struct lines *lines = xcalloc(1, sizeof *lines);
    take_lines(&note, c->origin, network, witnesses, lines);
    s.format = FORMAT;
    s.origin = (char *)(uintptr_t)c->origin;
    s.index = c->leaf;
    s.size = checkpoint.size;
    s.entry = (ProtobufCBinaryData){entry.count - HASH_BYTES, rest};
    s.sealed_at = (uint32_t)at;
    s.r = (ProtobufCBinaryData){SALT_BYTES, (uint8_t *)(uintptr_t)salt};
    s.k = (ProtobufCBinaryData){KEY_BYTES, (uint8_t *)(uintptr_t)k};
    s.inclusion = (ProtobufCBinaryData){hashes * HASH_BYTES, proof[0].bytes};
    s.lines = lines->list;
    s.n_lines = lines->count;
    st = pack_report(record, k, network, c->institution, &s.report);
    st = st == STATUS_OK ? pack_slip(&s, out, count) : st;
    st = st == STATUS_OK ? check_again((struct view){*out, *count}, entry, head, record) : st;
    free(s.report.data);
    free(lines);
    if (st != STATUS_OK) {
        free(*out);
        *out = NULL;
    }
    return st;
}

/* ---- reading ---- */

/* Make the record again from the report.  It lives in the arena. */
static enum status
make_record(const Hr__Slip *s, const struct origin *o, struct pb_arena *arena,
            ProtobufCBinaryData *out)
{
    unsigned long long size = ZSTD_getFrameContentSize(s->report.data, s->report.len);
    if (size == ZSTD_CONTENTSIZE_UNKNOWN || size == ZSTD_CONTENTSIZE_ERROR) {
        return STATUS_MALFORMED;
    }
    if (size > REPORT_BYTES_MAX) {
        return STATUS_TOO_BIG;
    }
    uint8_t *plain = xmalloc((size_t)size + 1);
    uint8_t *record = pb_take(arena, record_bytes((size_t)size));
    enum status st = record == NULL ? arena->trouble : STATUS_OK;
    if (st == STATUS_OK) {
        size_t n = ZSTD_decompress(plain, (size_t)size, s->report.data, s->report.len);
        st = ZSTD_getErrorCode(n) == ZSTD_error_memory_allocation ? STATUS_NO_MEMORY
             : ZSTD_isError(n)
                 ? STATUS_MALFORMED
                 : record_seal_again((struct view){plain, n}, s->r.data, s->k.data, o->network,
                                     o->institution, record, record_bytes((size_t)size),
                                     &out->len);
        out->data = record;
        sodium_memzero(plain, (size_t)size);
    }
    free(plain);
    return st;
}

/* Put the hash of the record back into its entry. */
static enum status
make_entry(const Hr__Slip *s, struct view record, struct pb_arena *arena,
           ProtobufCBinaryData *out)
{
    struct hash sealed;
    uint8_t *entry = pb_take(arena, s->entry.len + HASH_BYTES);
    if (entry == NULL) {
        return arena->trouble;
    }
    record_sealed(record, &sealed);
    memcpy(entry, s->entry.data, s->sealed_at);
    memcpy(entry + s->sealed_at, sealed.bytes, HASH_BYTES);
    memcpy(entry + s->sealed_at + HASH_BYTES, s->entry.data + s->sealed_at,
           s->entry.len - s->sealed_at);
    *out = (ProtobufCBinaryData){s->entry.len + HASH_BYTES, entry};
    return STATUS_OK;
}

/* A hosted member's record is bound to its own code, which the entry names. */
static enum status
find_issuer(const Hr__Slip *s, struct pb_arena *arena, struct origin *issuer)
{
    ProtobufCBinaryData entry = {0, NULL};
    struct pb_box box;
    TRY(make_entry(s, text_view(""), arena, &entry));
    const enum status st = pub_open(&box, (struct view){entry.data, entry.len});
    const Hr__PubEntry *e = box.message;
    if (st == STATUS_OK && e->member[0] != '\0') {
        strcpy(issuer->institution, e->member);
    }
    pb_close(&box);
    return STATUS_OK; /* The check of the entry follows. */
}

/* Write a signature line.  False: it cannot be one. */
static bool
write_line(const Hr__SlipLine *line, const char *network, const char *origin, uint8_t *out,
           size_t *count)
{
    char name[KEY_NAME_CHARS_MAX + 1];
    if (line->signature.len <= NOTE_KEY_ID_BYTES ||
        line->signature.len > NOTE_KEY_ID_BYTES + NOTE_PAYLOAD_BYTES ||
        (line->witness[0] != '\0' &&
         keys_vet_name(line->witness, INSTITUTION_CHARS_MAX) != STATUS_OK)) {
        return false;
    }
    if (line->witness[0] != '\0') {
        origin_witness_name(network, line->witness, name);
    }
    const char *by = line->witness[0] != '\0' ? name : origin;
    size_t mark = sizeof SIGNATURE_MARK - 1, chars = strlen(by);
    memcpy(out + *count, SIGNATURE_MARK, mark);
    memcpy(out + *count + mark, by, chars);
    out[*count + mark + chars] = ' ';
    *count += mark + chars + 1;
    *count +=
        base64_encode((struct view){line->signature.data, line->signature.len}, out + *count);
    out[(*count)++] = '\n';
    return true;
}

/* Make the signed head again: its root follows from the entry and its path. */
static enum status
make_head(const Hr__Slip *s, const struct origin *o, Hr__Evidence *e, struct pb_arena *arena)
{
    struct hash leaf, proof[TREE_PROOF_HASHES_MAX] = {{{0}}};
    struct checkpoint c = {.origin = text_view(s->origin), .size = s->size};
    size_t room = CHECKPOINT_TEXT_BYTES_MAX + 1 + LINES_MAX * NOTE_LINE_BYTES_MAX;
    uint8_t *note = pb_take(arena, room);
    e->inclusion = pb_take(arena, (TREE_PROOF_HASHES_MAX + 1) * sizeof *e->inclusion);
    if (note == NULL || e->inclusion == NULL) {
        return arena->trouble;
    }
    e->n_inclusion = s->inclusion.len / HASH_BYTES;
    for (size_t i = 0; i < e->n_inclusion; i++) {
        e->inclusion[i] = (ProtobufCBinaryData){HASH_BYTES, s->inclusion.data + i * HASH_BYTES};
        memcpy(proof[i].bytes, e->inclusion[i].data, HASH_BYTES);
    }
    tree_leaf_hash(e->entry.data, e->entry.len, &leaf);
    size_t count = 0;
    enum status st =
        tree_root_of_inclusion(s->size, &leaf, s->index, proof, e->n_inclusion, &c.root);
    st = st == STATUS_OK ? checkpoint_encode(&c, note, CHECKPOINT_TEXT_BYTES_MAX, &count) : st;
    if (st != STATUS_OK) {
        return st;
    }
    note[count++] = '\n';
    for (size_t i = 0; i < s->n_lines; i++) {
        if (!write_line(s->lines[i], o->network, s->origin, note, &count)) {
            return STATUS_MALFORMED;
        }
    }
    e->checkpoint = (ProtobufCBinaryData){count, note};
    return STATUS_OK;
}

enum status
slip_open(struct view slip, struct pb_arena *arena, Hr__Evidence *out)
{
    ProtobufCMessage *m;
    struct origin o;
    hr__evidence__init(out);
    enum status st = pb_unpack(&hr__slip__descriptor, slip, SLIP_BYTES_MAX, arena, &m);
    if (st != STATUS_OK) {
        return st;
    }
    const Hr__Slip *s = (const Hr__Slip *)m;
    if (s->format != FORMAT) {
        return s->format > FORMAT ? STATUS_NEWER : STATUS_UNSUPPORTED;
    }
    if (origin_parse(text_view(s->origin), &o) != STATUS_OK || s->r.len != SALT_BYTES ||
        s->k.len != KEY_BYTES || s->sealed_at > s->entry.len ||
        s->entry.len + HASH_BYTES > PUB_ENTRY_BYTES_MAX || s->n_lines == 0 ||
        s->n_lines > LINES_MAX || s->inclusion.len % HASH_BYTES != 0 ||
        s->inclusion.len > TREE_PROOF_HASHES_MAX * HASH_BYTES) {
        return STATUS_MALFORMED;
    }
    out->format = 1;
    out->origin = s->origin;
    out->index = s->index;
    out->k = s->k;
    struct origin issuer = o;
    TRY(find_issuer(s, arena, &issuer));
    st = make_record(s, &issuer, arena, &out->record);
    st = st == STATUS_OK ? make_entry(s, (struct view){out->record.data, out->record.len},
                                      arena, &out->entry)
                         : st;
    return st == STATUS_OK ? make_head(s, &o, out, arena) : st;
}
