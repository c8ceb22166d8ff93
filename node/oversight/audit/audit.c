#include "node/oversight/audit/audit.h"

#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "crypto/tlog/checkpoint.h"
#include "crypto/tlog/origin.h"
#include "node/core/charter/store.h"
#include "node/core/logs/linked.h"
#include "proto/list.h"
#include "proto/memory.h"
#include "proto/text.h"
#include "proto/words.h"
#include "store/kv.h"

const char *
audit_kind_text(enum audit_kind kind)
{
    return kind == AUDIT_DAMAGE    ? "damage"
           : kind == AUDIT_UNKNOWN ? "unknown"
                                   : "contradiction";
}

void
audit_report(struct audit_sink *s, enum audit_kind kind, const char *part, struct view origin,
             const uint64_t *index, const char *format, ...)
{
    struct audit_finding f = {.kind = kind, .part = part, .origin = origin, .head = s->head};
    va_list args;

    if (index != NULL) {
        f.has_index = true;
        f.index = *index;
    }
    va_start(args, format);
    vsnprintf(f.what, sizeof f.what, format, args);
    va_end(args);
    s->damages += kind == AUDIT_DAMAGE;
    s->contradictions += kind == AUDIT_CONTRADICTION;
    s->unknowns += kind == AUDIT_UNKNOWN;
    s->finding(s->context, &f);
    s->head = (struct view){NULL, 0};
}

/* ---- keys ---- */

static void
add_witness(const Hr__MemberRow *m, const char *network, struct audit_keys *out)
{
    char name[KEY_NAME_CHARS_MAX + 1];
    struct note_key key;

    origin_witness_name(network, m->institution, name);
    for (size_t i = m->n_keys; i-- > 0 && out->count < AUDIT_KEYS_MAX;) {
        const ProtobufCBinaryData *k = &m->keys[i]->witness;
        bool twice = false;
        if (k->len != KEY_BYTES ||
            note_key_make(text_view(name), NOTE_KEY_COSIGNATURE, k->data, &key) != STATUS_OK) {
            continue;
        }
        for (size_t j = 0; j < out->count; j++) {
            twice =
                twice || (out->keys[j].id == key.id && strcmp(out->keys[j].name, name) == 0);
        }
        if (!twice) {
            out->keys[out->count++] = key;
        }
    }
}

void
audit_keys_of(const struct charter *c, struct view origin, const char *self,
              struct audit_keys *out)
{
    struct origin o;

    memset(out, 0, sizeof *out);
    if (c == NULL || origin_parse(origin, &o) != STATUS_OK) {
        return;
    }
    out->log_count = charter_log_keys(c, origin, out->keys, AUDIT_KEYS_MAX / 2);
    out->count = out->log_count;
    for (size_t i = 0; i < out->log_count; i++) {
        const Hr__PublicKeys *k =
            charter_log_key_set(charter_member(c, o.institution), out->keys[i].public_key);
        if (k != NULL && k->revoked) {
            struct charter_witness witnesses[WITNESSES_MAX];
            int64_t at_s = charter_log_key_end(k);
            size_t count = charter_witnesses(c, o.institution, at_s - 1, witnesses);
            out->revoked[i] = (struct audit_revoked){at_s, count / 2 + 1};
        }
    }
    for (size_t i = 0; i < charter_member_count(c); i++) {
        const Hr__MemberRow *m = charter_member_at(c, i);
        bool us = self != NULL && strcmp(m->institution, self) == 0;
        if (m->institution[0] != '\0' && strcmp(m->institution, o.institution) != 0 &&
            (us || charter_has_role(m, "witness"))) {
            add_witness(m, o.network, out);
        }
    }
}

void
audit_keys_set(struct audit_keys *keys, const struct note_key *key)
{
    size_t others = keys->count - keys->log_count;
    others = others < AUDIT_KEYS_MAX ? others : AUDIT_KEYS_MAX - 1;
    memmove(&keys->keys[1], &keys->keys[keys->log_count], others * sizeof *key);
    keys->keys[0] = *key;
    memset(keys->revoked, 0, sizeof keys->revoked);
    keys->count = others + 1;
    keys->log_count = 1;
}

/* Whether enough witnesses signed the head before its key was revoked. */
static bool
was_seen(const struct audit_keys *keys, const struct note *head, const struct audit_revoked *r)
{
    struct note_verified v;
    size_t seen = 0;
    if (note_verify(head, keys->keys, keys->count, r->at_s - 1, &v) != STATUS_OK) {
        return false;
    }
    for (size_t i = 0; i < v.count; i++) {
        bool counts = v.signers[i].key >= keys->log_count && v.signers[i].time_s < r->at_s;
        for (size_t k = 0; counts && k < i; k++) { /* a witness may have had several keys */
            counts = strcmp(keys->keys[v.signers[k].key].name,
                            keys->keys[v.signers[i].key].name) != 0;
        }
        seen += counts;
    }
    return seen >= r->witnesses;
}

bool
audit_by_author(const struct audit_keys *keys, const struct note *head)
{
    struct note_verified v;
    bool is = false;
    if (note_verify(head, keys->keys, keys->count, INT64_MAX, &v) != STATUS_OK) {
        return false;
    }
    for (size_t i = 0; !is && i < v.count; i++) {
        const size_t key = v.signers[i].key;
        is = key < keys->log_count &&
             (keys->revoked[key].at_s == 0 || was_seen(keys, head, &keys->revoked[key]));
    }
    return is;
}

/* ---- heads ---- */

/* Check the form, origin and signatures of one note.  If this returns false, a finding was
 * reported. */
static bool
check_note(struct view bytes, struct view origin, const struct audit_keys *keys,
           const char *part, const char *name, struct checkpoint *head, struct audit_sink *sink)
{
    struct note note;
    struct note_verified verified;
    bool by_log = false;

    if (note_parse(bytes, &note) != STATUS_OK ||
        checkpoint_parse(note.text, head) != STATUS_OK) {
        audit_report(sink, AUDIT_DAMAGE, part, origin, NULL, _("%s is no checkpoint"), name);
        return false;
    }
    if (!view_equal(head->origin, origin)) {
        audit_report(sink, AUDIT_DAMAGE, part, origin, NULL, _("%s is of another log"), name);
        return false;
    }
    if (keys->log_count == 0) {
        audit_report(sink, AUDIT_UNKNOWN, part, origin, NULL,
                     _("%s cannot be verified: no charter here names a key of this log"), name);
        return true;
    }
    enum status st = note_verify(&note, keys->keys, keys->count, INT64_MAX, &verified);
    for (size_t i = 0; st == STATUS_OK && i < verified.count; i++) {
        by_log = by_log || verified.signers[i].key < keys->log_count;
        sink->cosignatures += verified.signers[i].key >= keys->log_count;
    }
    if (st == STATUS_OK && !by_log) {
        st = STATUS_UNKNOWN_KEY;
    }
    if (st != STATUS_OK) {
        audit_report(sink, AUDIT_DAMAGE, part, origin, NULL, _("%s of size %llu: %s"), name,
                     (unsigned long long)head->size,
                     st == STATUS_UNKNOWN_KEY ? _("not signed by a key of this log")
                                              : status_text(st));
        return false;
    }
    return true;
}

static enum status
check_head(struct store_txn *txn, const struct store_log *log, enum store_note kind,
           const char *name, const struct audit_keys *keys, struct audit_sink *sink)
{
    struct view bytes;
    struct checkpoint head;
    struct hash root;
    enum status st = store_note_get(txn, log->id, kind, &bytes);

    if (st == STATUS_NOT_FOUND || st == STATUS_CORRUPT) {
        return STATUS_OK; /* the store's own check reports damaged rows */
    }
    if (st != STATUS_OK || !check_note(bytes, log->origin, keys, "head", name, &head, sink)) {
        return st;
    }
    if (head.size > log->size) {
        if ((log->flags & STORE_LOG_OWN) != 0) {
            audit_report(sink, AUDIT_DAMAGE, "head", log->origin, &head.size,
                         _("%s is larger than the log: %llu of %llu entries are here"), name,
                         (unsigned long long)log->size, (unsigned long long)head.size);
        }
        return STATUS_OK; /* in another member's log these entries are not fetched yet */
    }
    st = store_root_at(txn, log->id, head.size, &root);
    if (st == STATUS_OK && !hash_equal(&root, &head.root)) {
        bool forked = (log->flags & STORE_LOG_FROZEN) != 0 && head.size > log->serve_to;
        audit_report(sink, forked ? AUDIT_CONTRADICTION : AUDIT_DAMAGE, "head", log->origin,
                     &head.size, _("%s of size %llu has another root than the entries"), name,
                     (unsigned long long)head.size);
    } else if (st == STATUS_OK) {
        sink->heads++;
    }
    return st == STATUS_CORRUPT || st == STATUS_NOT_FOUND ? STATUS_OK : st;
}

static enum status
check_heads_of(struct store_txn *txn, const struct store_log *log, const struct charter *c,
               const char *self, struct audit_sink *sink)
{
    static const struct {
        enum store_note kind;
        const char *name;
    } kinds[] = {{STORE_NOTE_HEAD, N_("the newest head")},
                 {STORE_NOTE_COSIGNED, N_("the cosigned head")},
                 {STORE_NOTE_WITNESSED, N_("the head that we cosigned")},
                 {STORE_NOTE_OFFERED, N_("the offered head")}};
    struct audit_keys *keys = xmalloc(sizeof *keys);
    enum status st = STATUS_OK;

    audit_keys_of(c, log->origin, self, keys);
    for (size_t i = 0; i < sizeof kinds / sizeof *kinds && st == STATUS_OK; i++) {
        st = check_head(txn, log, kinds[i].kind, _(kinds[i].name), keys, sink);
    }
    if (st == STATUS_OK && (log->flags & STORE_LOG_FROZEN) != 0) {
        audit_report(sink, AUDIT_CONTRADICTION, "fork", log->origin, &log->serve_to,
                     _("its author signed two histories; what follows entry %llu is disputed"),
                     (unsigned long long)log->serve_to);
    }
    if (st == STATUS_OK && c != NULL && !linked_log(c, txn, log->origin)) {
        audit_report(sink, AUDIT_CONTRADICTION, "unlinked", log->origin, NULL,
                     _("it goes on for an earlier log of its author, and the members document "
                       "does not name it yet"));
    }
    free(keys);
    return st;
}

enum status
audit_heads(struct store_txn *txn, const char *network, const struct charter *c,
            const char *self, struct audit_sink *sink)
{
    char after[ORIGIN_CHARS_MAX + 1] = "";
    struct store_log log;
    struct origin o;
    enum status st;

    while ((st = store_log_next(txn, text_view(after), &log)) == STATUS_OK) {
        memcpy(after, log.origin.bytes, log.origin.count);
        after[log.origin.count] = '\0';
        if (origin_parse(log.origin, &o) == STATUS_OK && strcmp(o.network, network) == 0 &&
            (st = check_heads_of(txn, &log, c, self, sink)) != STATUS_OK) {
            return st;
        }
    }
    return st == STATUS_NOT_FOUND || st == STATUS_CORRUPT ? STATUS_OK : st;
}

enum status
audit_receipts(struct store_txn *txn, uint8_t space, const char *network,
               const struct charter *c, struct audit_sink *sink)
{
    struct view name, note_bytes, after = text_view("");
    enum status st;

    while ((st = store_kv_next(txn, space, text_view(network), after, &name, &note_bytes)) ==
           STATUS_OK) {
        struct checkpoint head;
        struct audit_keys *keys = xmalloc(sizeof *keys);
        struct origin o;
        after = name;
        if (checkpoint_peek(note_bytes, &head) != STATUS_OK ||
            origin_parse(head.origin, &o) != STATUS_OK ||
            !(view_equal(name, head.origin) ||
              view_equal(name, text_view(o.institution)))) { /* as version 1 named it */
            audit_report(sink, AUDIT_DAMAGE, "receipt", text_view(network), NULL,
                         _("a receipt is no head of the log under whose name it is kept"));
        } else {
            audit_keys_of(c, head.origin, NULL, keys);
            sink->receipts += check_note(note_bytes, head.origin, keys, "receipt",
                                         _("the receipt"), &head, sink);
        }
        free(keys);
    }
    return st == STATUS_NOT_FOUND || st == STATUS_CORRUPT ? STATUS_OK : st;
}

/* ---- charter ---- */

struct documents {
    size_t count, room;
    struct charter_document *at;
};

static enum status
read_document(struct store_txn *txn, const struct store_charter_key *key, struct view note,
              uint32_t row_count, struct documents *list, struct audit_sink *sink)
{
    char reason[CHARTER_REASON_CHARS] = "";
    struct view *rows = NULL;
    size_t got = row_count;
    enum status st = STATUS_CORRUPT;

    if (row_count <= CHARTER_ROWS_MAX) {
        rows = xcalloc(row_count, sizeof *rows);
        st = store_charter_rows(txn, key, 0, rows, &got);
    }
    list_grow(&list->at, &list->room, list->count + 1, sizeof *list->at);
    if (st == STATUS_OK) {
        st = charter_document_make(note, rows, row_count, &list->at[list->count], reason);
        list->count += st == STATUS_OK;
    }
    if (st != STATUS_OK && st != STATUS_NO_MEMORY) {
        audit_report(
            sink, AUDIT_DAMAGE, "charter", key->network, &key->version,
            _("%s version %llu: %s"), charter_kind_text((enum charter_kind)(key->kind - 1)),
            (unsigned long long)key->version, reason[0] != '\0' ? reason : status_text(st));
        st = STATUS_OK;
    }
    free(rows);
    return st;
}

static enum status
read_kind(struct store_txn *txn, const char *network, enum charter_kind kind,
          struct documents *list, struct audit_sink *sink)
{
    struct store_charter_key key = {text_view(network), charter_store_kind(kind), UINT64_MAX};
    struct view note;
    uint32_t rows;
    enum status st;

    while ((st = store_charter_newest(txn, &key, &note, &rows)) == STATUS_OK) {
        if ((st = read_document(txn, &key, note, rows, list, sink)) != STATUS_OK ||
            key.version == 0) {
            return st;
        }
        key.version--;
    }
    return st == STATUS_NOT_FOUND || st == STATUS_CORRUPT ? STATUS_OK : st;
}

/* Whether a threshold signed this document.  To find out, make a charter from only the
 * roots and this document, and see whether the charter accepts it. */
static bool
is_signed(const struct documents *roots, const struct charter_document *trusted,
          const struct charter_document *d)
{
    const struct charter_document **all = xcalloc(roots->count + 1, sizeof *all);
    char reason[CHARTER_REASON_CHARS];
    struct charter *c = NULL;

    bool is = false;
    for (size_t i = 0; i < roots->count; i++) {
        all[i] = &roots->at[i];
    }
    all[roots->count] = d;
    enum status st = charter_load(trusted, all, roots->count + 1, &c, reason);
    if (st == STATUS_OK) {
        is = d->header.kind == CHARTER_ROOT ? charter_root_version(c, d->header.version) != NULL
                                            : charter_document(c, d->header.kind) != NULL;
    }
    charter_free(c);
    free(all);
    return is;
}

static void
check_documents(const char *network, const struct documents *roots,
                const struct documents *others, struct audit_sink *sink)
{
    const struct charter_document *trusted = NULL;

    for (size_t i = 0; i < roots->count; i++) {
        if (trusted == NULL || roots->at[i].header.version < trusted->header.version) {
            trusted = &roots->at[i];
        }
    }
    for (size_t i = 0; i < roots->count + others->count; i++) {
        const struct charter_document *d =
            i < roots->count ? &roots->at[i] : &others->at[i - roots->count];
        const bool is = trusted != NULL && is_signed(roots, trusted, d);
        if (!is) {
            audit_report(
                sink, AUDIT_CONTRADICTION, "charter", text_view(network), &d->header.version,
                _("%s version %llu is void, or not signed by a threshold of the roots here"),
                charter_kind_text(d->header.kind), (unsigned long long)d->header.version);
        }
        sink->documents += is;
    }
}

enum status
audit_charter(struct store_txn *txn, const char *network, struct charter **out,
              struct audit_sink *sink)
{
    struct documents roots = {0}, others = {0};
    char reason[CHARTER_REASON_CHARS] = "";
    enum status st = read_kind(txn, network, CHARTER_ROOT, &roots, sink);

    *out = NULL;
    for (unsigned k = CHARTER_ROOT + 1; st == STATUS_OK && k < CHARTER_KIND_COUNT; k++) {
        st = read_kind(txn, network, (enum charter_kind)k, &others, sink);
    }
    if (st == STATUS_OK) {
        check_documents(network, &roots, &others, sink);
        st = charter_store_load(txn, network, out, reason);
        if (st == STATUS_CORRUPT) {
            audit_report(sink, AUDIT_DAMAGE, "charter", text_view(network), NULL,
                         _("the documents here make no charter: %s"), reason);
        }
        st = st == STATUS_NOT_FOUND || st == STATUS_CORRUPT ? STATUS_OK : st;
    }
    for (size_t i = 0; i < roots.count; i++) {
        charter_document_free(&roots.at[i]);
    }
    for (size_t i = 0; i < others.count; i++) {
        charter_document_free(&others.at[i]);
    }
    free(roots.at);
    free(others.at);
    return st;
}
