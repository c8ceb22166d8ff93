#include "node/exchange/evidence/forkfile.h"

#include <sodium.h>
#include <stdlib.h>
#include <string.h>

#include "crypto/base64.h"
#include "node/core/logs/forkproof.h"
#include "node/exchange/evidence/impl.h"
#include "node/exchange/evidence/making.h"
#include "node/exchange/evidence/roots.h"
#include "node/results/rules/pack/file.h"
#include "proto/memory.h"
#include "proto/text.h"
#include "proto/words.h"

#define FORK_HEAD "huren fork v1\n"
#define PACK_FORK_HEAD "huren pack fork v1\n"
enum { NOTES_MAX = 512, ROWS_MAX = 4096, KEYS_MAX = 32, HEAP_BYTES_MAX = 8 * 1024 * 1024 };

bool
forkfile_is(struct view file)
{
    return text_begins(file, FORK_HEAD) || text_begins(file, PACK_FORK_HEAD);
}

/* ---- making ---- */

static enum status
add_member(struct making *m, const char *institution)
{
    const struct charter_document *d = charter_document(m->charter, CHARTER_MEMBERS);
    uint32_t index;
    if (d == NULL || charter_row_index(m->charter, CHARTER_MEMBERS, text_view(institution),
                                       &index) != STATUS_OK) {
        return STATUS_NOT_FOUND;
    }
    making_add_note(m, d);
    making_add_row(m, d, index);
    return STATUS_OK;
}

/* Encode the file with this first line and with what `m` has collected.  *out is malloced. */
static enum status
encode(const struct making *m, Hr__ForkFile *file, const char *head, uint8_t **out,
       size_t *count)
{
    TRY(m->status);
    file->charter = m->e.charter;
    file->n_charter = m->e.n_charter;
    file->rows = m->e.rows;
    file->n_rows = m->e.n_rows;
    size_t head_bytes = strlen(head);
    size_t body = hr__fork_file__get_packed_size(file);
    if (file->n_charter > NOTES_MAX || file->n_rows > ROWS_MAX ||
        head_bytes + body > FORKFILE_BYTES_MAX) {
        return STATUS_TOO_BIG;
    }
    *out = xmalloc(head_bytes + body);
    memcpy(*out, head, head_bytes);
    *count = head_bytes + hr__fork_file__pack(file, *out + head_bytes);
    return STATUS_OK;
}

enum status
forkfile_make(const struct charter *c, struct view proof, uint8_t **out, size_t *count)
{
    struct making *m = making_open(c);
    Hr__ForkFile file = HR__FORK_FILE__INIT;
    struct forkproof *p = xcalloc(1, sizeof *p);
    struct origin o;
    *out = NULL;
    enum status st = forkproof_read(proof, p);
    if (st == STATUS_OK) {
        file.proof = pb_bytes(proof);
        making_add_roots(m);
        st = origin_parse(p->a.origin, &o);
        THEN(st, add_member(m, o.institution));
        THEN(st, encode(m, &file, FORK_HEAD, out, count));
        forkproof_free(p);
    }
    free(p);
    making_close(m);
    return st;
}

enum status
forkfile_make_pack(const struct charter *c, const struct forkfile_text texts[2], uint8_t **out,
                   size_t *count)
{
    struct making *m = making_open(c);
    Hr__ForkFile file = HR__FORK_FILE__INIT;
    ProtobufCBinaryData lines[2] = {pb_bytes(texts[0].lines), pb_bytes(texts[1].lines)};
    file.packs = lines;
    file.n_packs = 2;
    *out = NULL;
    making_add_roots(m);
    making_add_note(m, texts[0].policy);
    making_add_row(m, texts[0].policy, texts[0].row);
    /* One document may name both texts, and one row may if they are annexes. */
    if (texts[0].policy->header.version != texts[1].policy->header.version) {
        making_add_note(m, texts[1].policy);
    }
    making_add_row(m, texts[1].policy, texts[1].row);
    const enum status st = encode(m, &file, PACK_FORK_HEAD, out, count);
    making_close(m);
    return st;
}

/* ---- checking ---- */

static enum status
check_head(struct checking *k, struct view note, const struct note_key *keys, size_t count,
           const Hr__MemberRow *m, const char *which, bool *ended)
{
    enum status st = STATUS_UNKNOWN_KEY;
    struct checkpoint_opened head;
    size_t by = 0;
    for (size_t i = 0; i < count && st != STATUS_OK; i++) {
        by = i;
        st =
            checkpoint_open(note, text_view(k->e->origin), &keys[i], 1, k->known->now_s, &head);
    }
    if (st != STATUS_OK) {
        return evidence_no(k, st, _("the %s head was not signed by the log %s: %s"), which,
                           k->e->origin, status_text(st));
    }
    int64_t to = charter_log_key_to(m, keys[by].public_key);
    *ended = *ended || (to > 0 && to <= k->known->now_s);
    return STATUS_OK;
}

static json_t *
head_json(const struct checkpoint *c)
{
    uint8_t root[BASE64_CHARS(HASH_BYTES) + 1] = {0};
    (void)base64_encode((struct view){c->root.bytes, HASH_BYTES}, root);
    return json_pack("{s:I,s:s}", "size", (json_int_t)c->size, "root", (const char *)root);
}

static enum status
check_proof(struct checking *k, const struct forkproof *p, json_t **json)
{
    struct note_key keys[KEYS_MAX];
    char origin[ORIGIN_CHARS_MAX + 1] = "";
    bool ended = false;
    if (p->a.origin.count > ORIGIN_CHARS_MAX ||
        origin_parse(p->a.origin, &k->origin) != STATUS_OK) {
        return evidence_no(k, STATUS_MALFORMED, _("the two heads are of no log of a network"));
    }
    memcpy(origin, p->a.origin.bytes, p->a.origin.count);
    Hr__Evidence e = *k->e;
    e.origin = origin;
    k->e = &e;
    if (strcmp(k->origin.network, charter_network(k->charter)) != 0) {
        return evidence_no(k, STATUS_REFUSED,
                           _("the log belongs to another network than the trusted root"));
    }
    const struct charter *signers = claim_signers(k->known, k->charter);
    const Hr__MemberRow *m = charter_member(signers, k->origin.institution);
    size_t count = m == NULL ? 0 : charter_log_keys(signers, text_view(origin), keys, KEYS_MAX);
    if (count == 0) {
        return evidence_no(k, STATUS_REFUSED, _("%s is not a member of %s in this charter"),
                           k->origin.institution, k->origin.network);
    }
    enum status st = check_head(k, p->note_a, keys, count, m, "smaller", &ended);
    st = st == STATUS_OK ? check_head(k, p->note_b, keys, count, m, "larger", &ended) : st;
    if (st != STATUS_OK) {
        return st;
    }
    if (!p->proven) {
        return evidence_no(
            k, STATUS_BAD_PROOF,
            _("both heads are signed by the log, but the file does not show that "
              "they contradict each other"));
    }
    *json =
        json_pack("{s:b,s:s,s:s,s:s,s:o,s:o,s:b,s:I}", "fork", true, "origin", origin,
                  "institution", m->institution, "name", m->name, "smaller", head_json(&p->a),
                  "larger", head_json(&p->b), "key_ended", ended, "members_version",
                  (json_int_t)charter_document(signers, CHARTER_MEMBERS)->header.version);
    return *json == NULL ? STATUS_NO_MEMORY : STATUS_OK;
}

static enum status
check_log(struct checking *k, const Hr__ForkFile *f, json_t **json)
{
    enum status st = evidence_read_charter(k);
    if (st != STATUS_OK) {
        return st;
    }
    struct forkproof *p = xcalloc(1, sizeof *p);
    st = forkproof_read((struct view){f->proof.data, f->proof.len}, p);
    if (st == STATUS_OK) {
        st = check_proof(k, p, json);
        forkproof_free(p);
    } else {
        st =
            evidence_no(k, st, _("the proof in the file is not readable: %s"), status_text(st));
    }
    free(p);
    return st;
}

/* ---- checking: two texts of a pack ---- */

/* Check that the authority signed the document, under any root in the chain.  A document
 * that a later root declares void counts, too, because it was signed all the same. */
static enum status
check_signed(struct checking *k, const struct charter_document *d)
{
    if (charter_was_signed(k->charter, d)) {
        return STATUS_OK;
    }
    return evidence_no(k, STATUS_THRESHOLD,
                       _("policy %llu in the file lacks the signatures that the trusted "
                         "root requires"),
                       (unsigned long long)d->header.version);
}

static bool
names(const Hr__PolicyRow *row, const struct pack_header *text)
{
    if (strcmp(row->pack, text->id) != 0) {
        return false;
    }
    if (!text->annex) {
        return row->hash.len == HASH_BYTES &&
               memcmp(row->hash.data, text->address.bytes, HASH_BYTES) == 0;
    }
    for (size_t i = 0; i < row->n_annexes; i++) {
        if (row->annexes[i]->hash.len == HASH_BYTES &&
            memcmp(row->annexes[i]->hash.data, text->address.bytes, HASH_BYTES) == 0) {
            return true;
        }
    }
    return false;
}

/* Find the policy document in the file that names this text; *out is NULL if there is none. */
static enum status
find_policy(struct checking *k, const struct pack_header *text,
            const struct charter_document **out)
{
    char why[CHARTER_REASON_CHARS];
    *out = NULL;
    for (size_t i = 0; i < k->document_count; i++) {
        const struct charter_document *d = &k->documents[i];
        for (size_t r = 0; d->header.kind == CHARTER_POLICY && r < d->row_count; r++) {
            struct pb_box box;
            enum status st = charter_row_open(&d->header, d->rows[r], &box, why);
            bool found = st == STATUS_OK && names(box.message, text);
            pb_close(&box);
            if (st != STATUS_OK || found) {
                *out = found ? d : NULL;
                return st;
            }
        }
    }
    return STATUS_OK;
}

static enum status
check_text(struct checking *k, const struct pack_header *text, json_t *texts)
{
    const struct charter_document *d;
    char hex[2 * HASH_BYTES + 1], issued[CHARTER_TIME_CHARS];
    enum status st = find_policy(k, text, &d);
    if (st == STATUS_OK && d == NULL) {
        st = evidence_no(k, STATUS_REFUSED,
                         _("no policy document in the file names one of the two texts"));
    }
    st = st == STATUS_OK ? check_signed(k, d) : st;
    if (st == STATUS_OK) {
        sodium_bin2hex(hex, sizeof hex, text->address.bytes, HASH_BYTES);
        charter_time_text(d->header.issued_at_s, issued);
        json_array_append_new(texts,
                              json_pack("{s:s,s:I,s:s}", "address", hex, "policy_version",
                                        (json_int_t)d->header.version, "issued_at", issued));
    }
    return st;
}

static enum status
check_pack(struct checking *k, const Hr__ForkFile *f, json_t **json)
{
    struct pack_header text[2];
    for (size_t i = 0; i < 2; i++) {
        if (f->n_packs != 2 ||
            pack_header_decode((struct view){f->packs[i].data, f->packs[i].len}, &text[i]) !=
                STATUS_OK) {
            return evidence_no(k, STATUS_MALFORMED,
                               _("the lines of the pack are not readable"));
        }
    }
    if (strcmp(text[0].id, text[1].id) != 0 || text[0].version != text[1].version ||
        text[0].annex != text[1].annex || hash_equal(&text[0].address, &text[1].address)) {
        return evidence_no(k, STATUS_BAD_PROOF,
                           _("the file does not hold two texts of one version of a pack"));
    }
    enum status st = evidence_read_documents(k);
    THEN(st, roots_join(k->known, k->documents, k->document_count, &k->charter, k->reason));
    json_auto_t *texts = json_array();
    for (size_t i = 0; st == STATUS_OK && i < 2; i++) {
        st = check_text(k, &text[i], texts);
    }
    if (st != STATUS_OK) {
        return st;
    }
    *json = json_pack("{s:b,s:s,s:I,s:b,s:s,s:O}", "fork", true, "pack", text[0].id, "version",
                      (json_int_t)text[0].version, "annex", text[0].annex, "network",
                      charter_network(k->charter), "texts", texts);
    return *json == NULL ? STATUS_NO_MEMORY : STATUS_OK;
}

static enum status
unpack(struct view file, struct pb_arena *arena, ProtobufCMessage **out)
{
    const char *head = text_begins(file, PACK_FORK_HEAD) ? PACK_FORK_HEAD : FORK_HEAD;
    return pb_unpack(&hr__fork_file__descriptor, view_from(file, strlen(head)),
                     FORKFILE_BYTES_MAX, arena, out);
}

enum status
forkfile_network(struct view file, char out[NETWORK_CHARS_MAX + 1])
{
    struct pb_box box;
    struct note note;
    struct charter_header header;
    ProtobufCMessage *any = NULL;
    assert(forkfile_is(file));
    pb_arena_init(&box.arena, box.memory, sizeof box.memory, HEAP_BYTES_MAX);

    enum status st = unpack(file, &box.arena, &any);
    const Hr__ForkFile *f = (const Hr__ForkFile *)any;
    THEN(st, f->n_charter > 0 ? STATUS_OK : STATUS_MALFORMED);
    THEN(st, note_parse((struct view){f->charter[0].data, f->charter[0].len}, &note));
    THEN(st,
         charter_header_parse(note.text, &header) == STATUS_OK ? STATUS_OK : STATUS_MALFORMED);
    if (st == STATUS_OK) {
        memcpy(out, header.network, sizeof header.network);
    }
    pb_close(&box);
    return st;
}

static enum status
check_file(struct checking *k, struct view file, json_t **json)
{
    ProtobufCMessage *any;
    Hr__Evidence e = HR__EVIDENCE__INIT;
    bool pack = text_begins(file, PACK_FORK_HEAD);
    enum status st = unpack(file, &k->arena, &any);
    if (st != STATUS_OK) {
        return evidence_no(k, st, _("the file is damaged: %s"), status_text(st));
    }
    const Hr__ForkFile *f = (const Hr__ForkFile *)any;
    e.charter = f->charter;
    e.n_charter = f->n_charter;
    e.rows = f->rows;
    e.n_rows = f->n_rows;
    k->e = &e;
    return pack ? check_pack(k, f, json) : check_log(k, f, json);
}

enum status
forkfile_check(struct view file, const struct knowledge *known, json_t **json,
               char reason[EVIDENCE_REASON_CHARS])
{
    struct checking *k = xcalloc(1, sizeof *k);
    enum status st;
    *json = NULL;
    reason[0] = '\0';
    k->reason = reason;
    k->known = known;
    pb_arena_init(&k->arena, k->memory, sizeof k->memory, HEAP_BYTES_MAX);
    if (file.count > FORKFILE_BYTES_MAX || !forkfile_is(file)) {
        st = evidence_no(k, STATUS_UNSUPPORTED, _("not a fork proof of a version known here"));
    } else {
        st = check_file(k, file, json);
    }
    evidence_forget(k);
    free(k);
    return st;
}
