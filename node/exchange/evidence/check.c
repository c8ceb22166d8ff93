/* evidence/check.c: checks evidence against the charter's root. */
#include <sodium.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "proto/base.h"

#include "crypto/record.h"
#include "node/core/charter/hosts.h"
#include "node/core/charter/store.h"
#include "node/core/logs/forkproof.h"
#include "node/core/logs/parties.h"
#include "node/core/logs/sealed_report.h"
#include "node/core/upgrade/entry.h"
#include "node/exchange/evidence/format.h"
#include "node/exchange/evidence/impl.h"
#include "node/exchange/evidence/making.h"
#include "node/exchange/evidence/roots.h"
#include "proto/formats.h"
#include "proto/log.pb-c.h"
#include "proto/memory.h"
#include "proto/text.h"
#include "proto/words.h"

enum { DOCUMENTS_MAX = 1024, ROWS_MAX = 65536, HEAP_BYTES_MAX = 32 * 1024 * 1024 };

static const int64_t seconds_max = INT64_C(65535) * 86400; /* the same limit as in look-ups */

bool
evidence_is(struct view file)
{
    return text_begins(file, "huren evidence v");
}

enum status
evidence_body(struct view file, struct pb_arena *arena, const Hr__Evidence **out)
{
    ProtobufCMessage *m;
    if (file.count < EVIDENCE_HEAD_BYTES ||
        memcmp(file.bytes, EVIDENCE_HEAD, EVIDENCE_HEAD_BYTES) != 0) {
        return STATUS_NEWER;
    }
    struct view body = {file.bytes + EVIDENCE_HEAD_BYTES, file.count - EVIDENCE_HEAD_BYTES};
    enum status st = pb_unpack(&hr__evidence__descriptor, body, EVIDENCE_BYTES_MAX, arena, &m);
    *out = st == STATUS_OK ? (const Hr__Evidence *)m : NULL;
    return st == STATUS_OK && (*out)->format > FORMAT_EVIDENCE ? STATUS_NEWER : st;
}

enum status
evidence_no(struct checking *k, enum status st, const char *format, ...)
{
    va_list args;
    va_start(args, format);
    vsnprintf(k->reason, EVIDENCE_REASON_CHARS, format, args);
    va_end(args);
    return st;
}

void
evidence_forget(struct checking *k)
{
    charter_free(k->charter);
    for (size_t i = 0; k->documents != NULL && i < k->document_count; i++) {
        charter_document_free(&k->documents[i]);
    }
    free(k->documents);
    pb_free(&k->arena);
}

/* ---- the charter in the file ---- */

/* Whether a document of this kind and version has already been read. */
static bool
is_there(const struct checking *k, const struct charter_header *header)
{
    for (size_t i = 0; i < k->document_count; i++) {
        if (k->documents[i].header.kind == header->kind &&
            k->documents[i].header.version == header->version) {
            return true;
        }
    }
    return false;
}

/* Make a charter document from its note and the rows that the file proves. */
static enum status
read_document(struct checking *k, struct view note_bytes, struct charter_document *out)
{
    char why[CHARTER_REASON_CHARS] = "";
    struct note note;
    struct charter_header header;
    enum status st = note_parse(note_bytes, &note);
    st = st == STATUS_OK ? charter_header_parse(note.text, &header) : st;
    if (st != STATUS_OK) {
        return evidence_no(k, STATUS_MALFORMED,
                           _("a charter note in the file is not readable"));
    }
    if (is_there(k, &header)) { /* this also bounds the work per file */
        return evidence_no(k, STATUS_MALFORMED,
                           _("a charter document occurs twice in the file"));
    }
    size_t count = 0;
    for (size_t i = 0; i < k->e->n_rows; i++) {
        const Hr__ProvenRow *r = k->e->rows[i];
        count += r->version == header.version &&
                 strcmp(r->kind, charter_kind_text(header.kind)) == 0;
    }
    struct charter_proven_row *rows = xcalloc(count + 1, sizeof *rows);
    struct hash(*proofs)[TREE_PROOF_HASHES_MAX] = xcalloc(count + 1, sizeof *proofs);
    size_t n = 0;
    for (size_t i = 0; i < k->e->n_rows; i++) {
        const Hr__ProvenRow *r = k->e->rows[i];
        if (r->version != header.version ||
            strcmp(r->kind, charter_kind_text(header.kind)) != 0) {
            continue;
        }
        if (!forkproof_hashes(r->proof, r->n_proof, proofs[n], TREE_PROOF_HASHES_MAX)) {
            st =
                evidence_no(k, STATUS_MALFORMED, _("a proof of a charter row is not readable"));
            goto cleanup;
        }
        size_t at = n++;
        while (at > 0 && rows[at - 1].index > r->index) { /* sort by index */
            rows[at] = rows[at - 1];
            at--;
        }
        rows[at] =
            (struct charter_proven_row){pb_view(r->row), r->index, proofs[n - 1], r->n_proof};
    }
    st = charter_document_make_part(note_bytes, rows, n, out, why);
    if (st != STATUS_OK) {
        st = evidence_no(
            k, st, _("the charter's %s version %llu in the file does not hold: %s"),
            charter_kind_text(header.kind), (unsigned long long)header.version, why);
    }
cleanup:
    free(rows);
    free(proofs);
    return st;
}

/* A replaced official can still sign under the old root.  The node knows better if it has
 * another text of that version, or if it would not adopt the document under its newest root. */
static enum status
compare_with_node(struct checking *k, const struct charter_header *h)
{
    const struct charter *node = k->known->charter;
    if (node == NULL || charter_document(node, CHARTER_MEMBERS) == NULL) {
        return STATUS_OK;
    }

    const struct charter_document *held = charter_document(node, h->kind);
    const bool is_new = held == NULL || h->version > held->header.version;
    const bool is_under_old_root = charter_signed_under(k->charter, h->kind) <
                                   charter_document(node, CHARTER_ROOT)->header.version;
    const enum status st = charter_store_vet(k->known->txn, h);
    if (st == STATUS_FORK || (is_new && is_under_old_root)) {
        return evidence_no(k, STATUS_REFUSED,
                           _("the charter's %s version %llu in the file contradicts this "
                             "node's charter; tell the authority"),
                           _(charter_kind_text(h->kind)), (unsigned long long)h->version);
    }
    return st;
}

/* Check that the charter uses every document of the file exactly once, and that every row
 * belongs to one of them.  Otherwise an attacker could change an unused part without being
 * noticed. */
static enum status
check_parts(struct checking *k)
{
    size_t rows = 0;
    for (size_t i = 0; i < k->document_count; i++) {
        const struct charter_document *d = &k->documents[i];
        const struct charter_document *used =
            d->header.kind == CHARTER_ROOT ? charter_root_version(k->charter, d->header.version)
                                           : charter_document(k->charter, d->header.kind);
        rows += d->row_count;
        if (used == NULL || !hash_equal(&used->header.hash, &d->header.hash)) {
            return evidence_no(
                k, STATUS_THRESHOLD,
                _("the charter's %s version %llu in the file lacks the signatures "
                  "that the trusted root requires"),
                charter_kind_text(d->header.kind), (unsigned long long)d->header.version);
        }
        TRY(compare_with_node(k, &d->header));
    }
    if (rows != k->e->n_rows) {
        return evidence_no(k, STATUS_MALFORMED,
                           _("a charter row in the file belongs to no document in it"));
    }
    return STATUS_OK;
}

enum status
evidence_read_documents(struct checking *k)
{
    if (k->e->n_charter > DOCUMENTS_MAX || k->e->n_rows > ROWS_MAX) {
        return evidence_no(k, STATUS_TOO_BIG,
                           _("more charter documents or rows than evidence may hold"));
    }
    k->documents = xcalloc(k->e->n_charter + 1, sizeof *k->documents);
    enum status st = STATUS_OK;
    for (size_t i = 0; st == STATUS_OK && i < k->e->n_charter; i++) {
        st = read_document(k, pb_view(k->e->charter[i]), &k->documents[k->document_count]);
        k->document_count += st == STATUS_OK;
    }
    return st;
}

/* The times of the decisions with these inputs. */
static json_t *
moments_of(const json_t *inputs)
{
    json_t *list = json_array();
    for (size_t i = 0; i < json_array_size(inputs); i++) {
        json_array_append(list, json_object_get(json_array_get(inputs, i), "at"));
    }
    return list;
}

enum status
evidence_read_charter(struct checking *k)
{
    enum status st = evidence_read_documents(k);
    THEN(st, roots_join(k->known, k->documents, k->document_count, &k->charter, k->reason));
    if (st == STATUS_OK && charter_document(k->charter, CHARTER_MEMBERS) == NULL) {
        st = evidence_no(k, STATUS_THRESHOLD,
                         _("no members document in the file carries the signatures that the "
                           "trusted root requires"));
    }
    return st == STATUS_OK ? check_parts(k) : st;
}

enum status
evidence_charter(const Hr__Evidence *e, const struct knowledge *known, struct charter **out,
                 char *reason)
{
    struct checking *k = xcalloc(1, sizeof *k);
    k->e = e;
    k->known = known;
    k->reason = reason;
    pb_arena_init(&k->arena, k->memory, sizeof k->memory, 0);
    const enum status st = evidence_read_charter(k);
    if (st == STATUS_OK) {
        *out = k->charter;
        k->charter = NULL;
    }
    evidence_forget(k);
    free(k);
    return st;
}

/* ---- who made it ---- */

/* A maker may not yet have heard that its keys were replaced, so a newer charter counts only
 * for a revocation. */
static bool
was_revoked(const struct checking *k, const char *institution, const Hr__PublicKeys *keys,
            int64_t at_s)
{
    const Hr__MemberRow *m = charter_member(claim_signers(k->known, k->charter), institution);
    const Hr__PublicKeys *newer = m == NULL ? NULL : charter_log_key_set(m, keys->log.data);
    return newer == NULL || (newer->revoked && at_s >= charter_log_key_end(newer));
}

/* The key must have been in force when the file was made. */
static bool
is_signed_by(const struct checking *k, const Hr__MemberRow *m, struct view text)
{
    const int64_t made_s = (int64_t)(k->e->made_at_ms / 1000);
    for (size_t i = 0; i < m->n_keys; i++) {
        const int64_t end = charter_log_key_end(m->keys[i]);
        const bool in_force = (end == 0 || made_s < end) &&
                              made_s >= (int64_t)m->keys[i]->from - CHARTER_SKEW_S_MAX;
        if (in_force && !was_revoked(k, m->institution, m->keys[i], made_s) &&
            m->keys[i]->statement.len == KEY_BYTES &&
            crypto_sign_verify_detached(k->e->signature.data, text.bytes, text.count,
                                        m->keys[i]->statement.data) == 0) {
            return true;
        }
    }
    return false;
}

static enum status
check_maker(struct checking *k)
{
    const Hr__MemberRow *m = charter_member(k->charter, k->e->made_by);
    if (m == NULL) {
        return evidence_no(k, STATUS_REFUSED,
                           _("who made the file is not a member in this charter"));
    }
    if (k->e->signature.len != crypto_sign_BYTES) {
        return evidence_no(k, STATUS_BAD_SIGNATURE, _("its maker did not sign it"));
    }
    size_t count;
    uint8_t *text = making_signed_text(k->e, &count);
    const struct view signed_text = {text, count};
    const Hr__MemberRow *host =
        charter_member(k->charter, charter_node_at(m, (int64_t)(k->e->made_at_ms / 1000)));
    const bool good = is_signed_by(k, m, signed_text) ||
                      (host != NULL && host != m && is_signed_by(k, host, signed_text));
    free(text);
    return good ? STATUS_OK
                : evidence_no(
                      k, STATUS_BAD_SIGNATURE,
                      _("it was altered after %s made it, or signed with a key that was not "
                        "in force then: its signature does not match"),
                      m->institution);
}

/* ---- the log ---- */

static enum status
check_log(struct checking *k)
{
    struct hash path[TREE_PROOF_HASHES_MAX];
    if (origin_parse(text_view(k->e->origin), &k->origin) != STATUS_OK ||
        k->origin.log != ORIGIN_PUB) {
        return evidence_no(k, STATUS_MALFORMED,
                           _("the origin in the file is not that of a log of results"));
    }
    if (!forkproof_hashes(k->e->inclusion, k->e->n_inclusion, path, TREE_PROOF_HASHES_MAX)) {
        return evidence_no(k, STATUS_MALFORMED, _("the inclusion proof is not readable"));
    }

    const struct claim claim = {.origin = k->e->origin,
                                .checkpoint = pb_view(k->e->checkpoint),
                                .carried = k->charter,
                                .has_entry = true,
                                .index = k->e->index,
                                .entry = pb_view(k->e->entry),
                                .path = path,
                                .path_count = k->e->n_inclusion};
    TRY(claim_judge(k->known, &claim, &k->judged, k->reason));
    k->found->cosigned_by = k->judged.cosigned_by;
    k->found->cosigned_of = k->judged.cosigned_of;
    k->found->compared = k->judged.compared;
    k->found->disputed = k->judged.disputed;
    return STATUS_OK;
}

/* ---- the record ---- */

static const ProtobufCBinaryData *
sealed_of(const Hr__PubEntry *e)
{
    return e->what_case == HR__PUB_ENTRY__WHAT_PUBLISH   ? &e->publish->sealed
           : e->what_case == HR__PUB_ENTRY__WHAT_CORRECT ? &e->correct->sealed
                                                         : NULL;
}

const Hr__Item *
evidence_row(const struct checking *k, size_t at)
{
    for (size_t i = 0; i < k->report->n_items; i++) {
        if (strcmp(k->report->items[i]->code, k->e->item) == 0 && at-- == 0) {
            return k->report->items[i];
        }
    }
    return NULL;
}

static enum status
check_record(struct checking *k)
{
    const struct charter *signers = claim_signers(k->known, k->charter);
    ProtobufCMessage *m;
    if (pub_is_newer(pb_view(k->e->entry))) {
        return evidence_no(k, STATUS_NEWER, "%s", status_text(STATUS_NEWER));
    }
    enum status st = pb_unpack(&hr__pub_entry__descriptor, pb_view(k->e->entry),
                               ENTRY_BYTES_MAX, &k->arena, &m);
    if (st != STATUS_OK) {
        return evidence_no(k, st, _("the entry is not readable"));
    }
    k->issuer = party_code(k->origin.institution, ((const Hr__PubEntry *)m)->member);
    if (!charter_ever_hosts(signers, k->origin.institution, k->issuer)) {
        return evidence_no(k, STATUS_REFUSED,
                           _("the report names another institution than its log"));
    }
    const ProtobufCBinaryData *sealed = sealed_of((const Hr__PubEntry *)m);
    if (sealed == NULL || sealed->len != HASH_BYTES) {
        return evidence_no(k, STATUS_MALFORMED, _("the entry publishes no result"));
    }
    if (k->e->record.len == 0 && k->e->k.len == 0) {
        return STATUS_OK; /* record and key were removed: nothing more to check */
    }
    struct view record = pb_view(k->e->record);
    struct hash hash;
    record_sealed(record, &hash);
    if (memcmp(hash.bytes, sealed->data, HASH_BYTES) != 0) {
        return evidence_no(k, STATUS_BAD_PROOF,
                           _("the record is not the one that was published"));
    }
    if (k->e->k.len != KEY_BYTES) {
        return evidence_no(k, STATUS_MALFORMED, _("the record's key is missing"));
    }
    Hr__Report *report;
    st = sealed_report_open((struct sealed_report){record, k->origin.network, k->issuer},
                            k->e->k.data, &k->arena, &report);
    if (st == STATUS_BAD_KEY) {
        return evidence_no(k, STATUS_BAD_PROOF,
                           _("the record does not open with the key in the file"));
    }
    if (st != STATUS_OK) {
        return evidence_no(k, st, _("the report is not readable"));
    }
    k->report = report;
    if (strcmp(k->report->institution, k->issuer) != 0 ||
        !lookup_node_may_issue(signers, k->origin.institution, k->report)) {
        return evidence_no(k, STATUS_BAD_PROOF,
                           _("the report names another institution than its log"));
    }
    if (k->e->item[0] != '\0' && evidence_row(k, 0) == NULL) {
        return evidence_no(k, STATUS_MALFORMED, _("the file is about no row of its report"));
    }
    k->found->opened = true;
    return STATUS_OK;
}

enum status
evidence_check_parts(struct checking *k)
{
    enum status st = check_log(k);
    return st == STATUS_OK ? check_record(k) : st;
}

static enum status
check_all(struct checking *k, struct view file)
{
    enum status st = evidence_body(file, &k->arena, &k->e);
    if (st == STATUS_NEWER) {
        return evidence_no(k, st, "%s", status_text(st));
    }
    if (st != STATUS_OK) {
        return evidence_no(k, st, _("the file is damaged: %s"), status_text(st));
    }
    st = evidence_read_charter(k);
    THEN(st, evidence_check_parts(k));
    THEN(st, check_maker(k));
    if (st == STATUS_OK && k->e->made_at_ms / 1000 > (uint64_t)seconds_max) {
        st =
            evidence_no(k, STATUS_MALFORMED, _("the file states an impossible time of making"));
    }
    json_auto_t *decisions = json_array();
    json_auto_t *inputs = json_array(); /* of the decisions: the asker's part is only stated */
    k->missing = json_array();
    st = st == STATUS_OK ? evidence_check_decisions(k, decisions, inputs) : st;
    if (st == STATUS_OK) {
        struct charter_witness witnesses[WITNESSES_MAX];
        k->found->shows_no_witness = charter_witnesses(k->charter, k->origin.institution,
                                                       k->known->now_s, witnesses) == 0;

        char made[26];
        charter_time_text((int64_t)(k->e->made_at_ms / 1000), made);
        k->found->replayed = k->found->decisions > k->found->decisions_unknown;
        k->found->json = evidence_describe(k);
        json_t *claims =
            json_pack("{s:s,s:s,s:o,s:O}", "made_at", made, "made_by", k->e->made_by,
                      "decided_at", moments_of(inputs), "inputs", inputs);
        json_object_set_new(k->found->json, "decisions", json_array());
        json_object_set(k->report == NULL ? claims : k->found->json, "decisions", decisions);
        json_object_set_new(k->found->json, "claims", claims);
        if (json_array_size(k->missing) > 0) {
            json_object_set(k->found->json, "missing", k->missing);
        }
    }
    json_decref(k->missing);
    return st;
}

enum status
evidence_check(struct view file, const struct knowledge *known, const struct policy_set *policy,
               struct evidence_found *found, char reason[EVIDENCE_REASON_CHARS])
{
    *found = (struct evidence_found){0};
    reason[0] = '\0';
    struct checking *k = xcalloc(1, sizeof *k);
    enum status st;
    k->found = found;
    k->reason = reason;
    k->policy = policy;
    k->known = known;
    pb_arena_init(&k->arena, k->memory, sizeof k->memory, HEAP_BYTES_MAX);
    if (file.count > EVIDENCE_BYTES_MAX) {
        st = evidence_no(k, STATUS_TOO_BIG, _("over %d bytes, which no evidence takes"),
                         EVIDENCE_BYTES_MAX);
    } else if (!evidence_is(file)) {
        st = evidence_no(k, STATUS_UNSUPPORTED, _("not an evidence file"));
    } else {
        st = check_all(k, file);
    }
    if (k->no_memory) {
        json_decref(found->json);
        found->json = NULL;
        st = evidence_no(k, STATUS_NO_MEMORY, "%s", status_text(STATUS_NO_MEMORY));
    }
    evidence_forget(k);
    free(k);
    return st;
}
