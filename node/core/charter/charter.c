/* charter.c: making a charter from documents.  See charter.h. */
#include "node/core/charter/charter.h"

#include <assert.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "node/core/charter/impl.h"
#include "proto/list.h"
#include "proto/memory.h"
#include "proto/words.h"

/* How many times more memory unpacked rows take than packed ones, at most.  Rows of many
 * empty submessages are the worst case. */
enum { UNPACKED_TIMES = 64 };

/* ---- copies of documents -------------------------------------------------- */

void
charter_stored_free(struct charter_stored *s)
{
    if (s != NULL && atomic_fetch_sub(&s->users, 1) == 1) {
        charter_document_free(&s->doc);
        pb_free(&s->arena);
        free(s->rows);
        free(s);
    }
}

struct charter_stored *
charter_stored_new(const struct charter_document *d)
{
    size_t total = d->note.count;
    for (size_t i = 0; i < d->row_count; i++) {
        total += d->rows[i].count;
    }
    struct charter_stored *s = xmalloc(sizeof *s + total);
    atomic_init(&s->users, 1);
    s->written_leaves = NULL;
    pb_arena_init(&s->arena, s->arena_memory, sizeof s->arena_memory,
                  (size_t)1024 * 1024 + UNPACKED_TIMES * (total + d->row_count));
    s->rows = xcalloc(d->row_count + 1, sizeof *s->rows);
    s->doc = *d;
    s->doc.kept = s;
    s->doc.rows = xcalloc(d->row_count + 1, sizeof *s->doc.rows);
    s->doc.indexes =
        d->indexes == NULL ? NULL : xmemdup(d->indexes, d->row_count * sizeof *d->indexes);
    memcpy(s->bytes, d->note.bytes, d->note.count);
    s->doc.note.bytes = s->bytes;
    return s;
}

enum status
charter_stored_add(struct charter_stored *s, size_t i, struct view row,
                   char reason[CHARTER_REASON_CHARS])
{
    struct view last = i == 0 ? s->doc.note : s->doc.rows[i - 1];
    uint8_t *at = s->bytes + (last.bytes - s->bytes) + last.count;
    if (row.count > 0) {
        memcpy(at, row.bytes, row.count);
    }
    s->doc.rows[i] = (struct view){at, row.count};
    return charter_row_decode(s->doc.header.kind, s->doc.header.network, s->doc.rows[i],
                              &s->arena, &s->rows[i], reason);
}

/* Copy a document with everything that it points to, and unpack its rows; or share the copy
 * that another charter has.  The caller frees *out, also after a failure. */
static enum status
stored_take(const struct charter_document *d, struct charter_stored **out, char *reason)
{
    struct charter_stored *s = d->kept;
    if (s != NULL && s->doc.rows == d->rows && view_equal(s->doc.note, d->note)) {
        atomic_fetch_add(&s->users, 1);
        *out = s;
        return STATUS_OK;
    }
    enum status st = STATUS_OK;

    *out = charter_stored_new(d);
    for (size_t i = 0; st == STATUS_OK && i < d->row_count; i++) {
        st = charter_stored_add(*out, i, d->rows[i], reason);
    }
    return st;
}

void
charter_free(struct charter *c)
{
    if (c == NULL) {
        return;
    }
    for (size_t i = 0; i < c->root_count; i++) {
        charter_stored_free(c->roots[i]);
    }
    for (unsigned k = 0; k < CHARTER_KIND_COUNT; k++) {
        charter_stored_free(c->owned[k]);
    }
    free(c->roots);
    free(c->sessions);
    free(c);
}

/* ---- roots ---------------------------------------------------------------- */

struct loader {
    const struct charter_document *const *docs;
    size_t count;
    const struct charter_document **chain; /* lowest version first */
    size_t chain_count;
    const struct charter_document *draft; /* taken as signed; NULL: none */
    char *reason;
};

/* Whether `d` is the next root after `last`: a threshold of both roots' keys signed it, and
 * it names `last` as the previous root. */
static bool
follows(const struct charter_document *last, const struct charter_document *d)
{
    char ignored[CHARTER_REASON_CHARS];

    return charter_check_signed(last, CHARTER_ROOT, d->note, "", ignored) == STATUS_OK &&
           charter_check_signed(d, CHARTER_ROOT, d->note, "", ignored) == STATUS_OK &&
           charter_root_follows(d, &last->header.hash);
}

/* Find the root that follows `last`; *out is NULL if there is none.
 * STATUS_OK, STATUS_FORK (two roots follow it). */
static enum status
find_next_root(const struct loader *l, const struct charter_document *last,
               const struct charter_document **out)
{
    *out = NULL;
    for (size_t i = 0; i < l->count; i++) {
        const struct charter_document *d = l->docs[i];
        if (d->header.kind != CHARTER_ROOT || !d->whole ||
            d->header.version != last->header.version + 1 ||
            (*out != NULL && hash_equal(&(*out)->header.hash, &d->header.hash))) {
            continue;
        }
        if (!follows(last, d)) {
            continue;
        }
        if (*out != NULL) {
            return charter_say(l->reason, STATUS_FORK,
                               _("two signed texts of root %" PRIu64
                                 " of %s: the keys of the root are "
                                 "misused; call the authority"),
                               d->header.version, d->header.network);
        }
        *out = d;
    }
    return STATUS_OK;
}

/* Find the root that `first` names as the previous one; NULL if it is missing. */
static const struct charter_document *
find_previous_root(const struct loader *l, const struct charter_document *first)
{
    for (size_t i = 0; i < l->count; i++) {
        const struct charter_document *d = l->docs[i];
        if (d->header.kind == CHARTER_ROOT && d->whole &&
            d->header.version + 1 == first->header.version &&
            charter_root_follows(first, &d->header.hash)) {
            return d;
        }
    }
    return NULL;
}

/* Collect the chain of roots: from the trusted root down to the lowest, then up to the
 * highest. */
static enum status
walk_roots(struct loader *l, const struct charter_document *trusted)
{
    char what[CHARTER_WHAT_CHARS];
    const struct charter_document *d;
    charter_what(&trusted->header, what);
    enum status st =
        charter_check_signed(trusted, CHARTER_ROOT, trusted->note, what, l->reason);
    if (st != STATUS_OK) {
        return st;
    }
    l->chain = xcalloc(l->count + 1, sizeof *l->chain);
    for (size_t i = 0; i < l->count; i++) {
        d = l->docs[i];
        if (d->header.kind == CHARTER_ROOT && d->header.version == trusted->header.version &&
            !hash_equal(&d->header.hash, &trusted->header.hash)) {
            return charter_say(l->reason, STATUS_FORK,
                               _("%s is not the one that is trusted here"), what);
        }
    }
    /* Fill the array from its end, so that the lowest version comes first. */
    size_t at = l->count;
    for (d = trusted; d != NULL && l->chain_count <= l->count;) {
        l->chain[at--] = d;
        l->chain_count++;
        d = find_previous_root(l, d);
    }
    memmove(l->chain, &l->chain[at + 1], l->chain_count * sizeof *l->chain);
    for (;;) {
        st = find_next_root(l, l->chain[l->chain_count - 1], &d);
        if (st != STATUS_OK || d == NULL) {
            return st;
        }
        assert(l->chain_count <= l->count);
        l->chain[l->chain_count++] = d;
    }
}

/* ---- the others ----------------------------------------------------------- */

/* Return the version of the newest root whose keys signed the document with their
 * threshold.  It is 0 if there is none, or if a root declares the document void. */
static uint64_t
signed_under(const struct loader *l, const struct charter_document *d)
{
    char ignored[CHARTER_REASON_CHARS];

    for (size_t i = 0; i < l->chain_count; i++) {
        if (charter_root_voids(l->chain[i], d->header.kind, &d->header.hash)) {
            return 0;
        }
    }
    for (size_t i = l->chain_count; i-- > 0;) {
        if (charter_check_signed(l->chain[i], d->header.kind, d->note, "", ignored) ==
            STATUS_OK) {
            return l->chain[i]->header.version;
        }
    }
    return 0;
}

/* Find the highest version of a kind that is properly signed and not void; *best is NULL if
 * there is none. */
static void
find_document(const struct loader *l, enum charter_kind kind,
              const struct charter_document **best, uint64_t *under)
{
    *best = NULL;
    *under = 0;
    for (size_t i = 0; i < l->count; i++) {
        const struct charter_document *d = l->docs[i];
        uint64_t root;
        if (d->header.kind != kind ||
            (*best != NULL && d->header.version <= (*best)->header.version)) {
            continue;
        }
        if (d == l->draft) {
            root = l->chain[l->chain_count - 1]->header.version;
        } else {
            root = signed_under(l, d);
        }
        if (root != 0) {
            *best = d;
            *under = root;
        }
    }
}

/* ---- rows in memory ------------------------------------------------------- */

static int
compare_sessions(const void *a, const void *b)
{
    return memcmp(((const struct charter_session *)a)->key,
                  ((const struct charter_session *)b)->key, KEY_BYTES);
}

static void
index_members(struct charter *c)
{
    const struct charter_document *d = c->docs[CHARTER_MEMBERS];
    size_t count = 0;
    if (d == NULL) {
        return;
    }
    for (size_t i = 0; i < d->row_count; i++) {
        count += ((const Hr__MemberRow *)c->rows[CHARTER_MEMBERS][i])->n_keys;
    }
    c->sessions = xcalloc(count + 1, sizeof *c->sessions);
    for (size_t i = 0; i < d->row_count; i++) {
        const Hr__MemberRow *m = (const Hr__MemberRow *)c->rows[CHARTER_MEMBERS][i];
        if (m->institution[0] == 0) {
            c->members_from = 1; /* row 0, with the empty key, holds the epochs */
        }
        for (size_t j = 0; j < m->n_keys; j++) {
            struct charter_session *s = &c->sessions[c->session_count++];
            memcpy(s->key, m->keys[j]->session.data, KEY_BYTES);
            s->member = m;
            s->keys = m->keys[j];
        }
    }
    list_sort(c->sessions, c->session_count, sizeof *c->sessions, compare_sessions);
}

/* ---- load ----------------------------------------------------------------- */

static enum status
build(struct charter *c, const struct loader *l)
{
    c->roots = xcalloc(l->chain_count, sizeof *c->roots);
    for (size_t i = 0; i < l->chain_count; i++) {
        enum status st = stored_take(l->chain[i], &c->roots[c->root_count++], l->reason);
        if (st != STATUS_OK) {
            return st;
        }
    }
    c->rows[CHARTER_ROOT] = c->roots[c->root_count - 1]->rows;
    c->docs[CHARTER_ROOT] = &c->roots[c->root_count - 1]->doc;
    c->signed_under[CHARTER_ROOT] = c->docs[CHARTER_ROOT]->header.version;
    for (unsigned k = CHARTER_ROOT + 1; k < CHARTER_KIND_COUNT; k++) {
        const struct charter_document *d;
        find_document(l, (enum charter_kind)k, &d, &c->signed_under[k]);
        if (d != NULL) {
            TRY(stored_take(d, &c->owned[k], l->reason));
            c->docs[k] = &c->owned[k]->doc;
            c->rows[k] = c->owned[k]->rows;
        }
    }
    index_members(c);
    return STATUS_OK;
}

static enum status
load(const struct charter_document *trusted, const struct charter_document *const *others,
     size_t count, const struct charter_document *draft, struct charter **out,
     char reason[CHARTER_REASON_CHARS])
{
    struct loader l = {.docs = others, .count = count, .draft = draft, .reason = reason};
    struct charter *c = NULL;
    enum status st;
    *out = NULL;
    reason[0] = 0;
    if (trusted->header.kind != CHARTER_ROOT || !trusted->whole) {
        return charter_say(reason, STATUS_REFUSED,
                           _("what is to be trusted is not a whole root"));
    }
    for (size_t i = 0; i < count; i++) {
        if (strcmp(others[i]->header.network, trusted->header.network) != 0) {
            char what[CHARTER_WHAT_CHARS];
            charter_what(&others[i]->header, what);
            return charter_say(reason, STATUS_REFUSED, _("%s: the network here is %s"), what,
                               trusted->header.network);
        }
    }
    st = walk_roots(&l, trusted);
    if (st == STATUS_OK) {
        c = xcalloc(1, sizeof *c);
        st = build(c, &l);
    }
    free(l.chain);
    if (st != STATUS_OK) {
        if (reason[0] == 0) {
            snprintf(reason, CHARTER_REASON_CHARS, "%s", status_text(st));
        }
        charter_free(c);
        return st;
    }
    *out = c;
    return STATUS_OK;
}

enum status
charter_load(const struct charter_document *trusted,
             const struct charter_document *const *others, size_t count, struct charter **out,
             char reason[CHARTER_REASON_CHARS])
{
    return load(trusted, others, count, NULL, out, reason);
}

static enum status
with(const struct charter *c, const struct charter_document *d, bool draft,
     struct charter **out, char reason[CHARTER_REASON_CHARS])
{
    size_t count = 0;
    const struct charter_document **docs =
        xcalloc(c->root_count + CHARTER_KIND_COUNT + 1, sizeof *docs);
    const struct charter_document *trusted = &c->roots[0]->doc;
    *out = NULL;
    docs[count++] = d; /* first, so that it replaces our copy of the same text */
    for (size_t i = 0; i < c->root_count; i++) {
        docs[count++] = &c->roots[i]->doc;
    }
    for (unsigned k = CHARTER_ROOT + 1; k < CHARTER_KIND_COUNT; k++) {
        if (c->docs[k] != NULL) {
            docs[count++] = c->docs[k];
        }
    }
    if (d->header.kind == CHARTER_ROOT && hash_equal(&d->header.hash, &trusted->header.hash)) {
        trusted = d;
    }
    enum status st = load(trusted, docs, count, draft ? d : NULL, out, reason);
    free(docs);
    return st;
}

enum status
charter_with(const struct charter *c, const struct charter_document *d, struct charter **out,
             char reason[CHARTER_REASON_CHARS])
{
    return with(c, d, false, out, reason);
}

enum status
charter_with_draft(const struct charter *c, const struct charter_document *d,
                   struct charter **out, char reason[CHARTER_REASON_CHARS])
{
    return with(c, d, true, out, reason);
}
