/* charter/store.c: see charter/store.h. */
#include "node/core/charter/store.h"
#include "node/core/charter/excerpt.h"

#include <assert.h>
#include <stdlib.h>

#include "node/core/charter/build.h"
#include "node/core/charter/impl.h"
#include "proto/list.h"
#include "proto/memory.h"
#include "proto/text.h"

enum { DOCUMENTS_MAX = 4096, VOID_MAX = 64, EARLIER_MAX = 64 };

enum store_charter
charter_store_kind(enum charter_kind kind)
{
    static const enum store_charter kinds[CHARTER_KIND_COUNT] = {
        [CHARTER_ROOT] = STORE_CHARTER_ROOT,
        [CHARTER_MEMBERS] = STORE_CHARTER_MEMBERS,
        [CHARTER_QUALITY] = STORE_CHARTER_QUALITY,
        [CHARTER_POLICY] = STORE_CHARTER_POLICY};
    assert(kind < CHARTER_KIND_COUNT);
    return kinds[kind];
}

/* Documents that point into the store's snapshot, or that `how` lent. */
struct document_list {
    struct charter_loading how;
    size_t count, room;
    struct charter_document *documents;
};

/* The document with this note that is in memory already; NULL: there is none. */
static const struct charter_document *
unchanged(const struct charter_loading *how, enum charter_kind kind, uint64_t version,
          struct view note)
{
    const struct charter_document *d = how->before == NULL ? NULL
                                       : kind == CHARTER_ROOT
                                           ? charter_root_version(how->before, version)
                                           : charter_document(how->before, kind);
    if (how->adopted != NULL && view_equal(how->adopted->note, note)) {
        d = how->adopted;
    }
    return d != NULL && d->whole && view_equal(d->note, note) ? d : NULL;
}

static enum status
read_document(struct store_txn *txn, const struct store_charter_key *key, struct view note,
              uint32_t row_count, struct charter_document *out, char *reason)
{
    size_t got = row_count;
    struct view *rows = xcalloc((size_t)row_count + 1, sizeof *rows);
    enum status st = store_charter_rows(txn, key, 0, rows, &got);
    if (st == STATUS_OK) {
        st = charter_document_reopen(note, rows, row_count, out, reason);
        st = st == STATUS_OK ? st : STATUS_CORRUPT;
    }
    free(rows);
    return st;
}

static void
drop_last(struct document_list *list)
{
    struct charter_document *d = &list->documents[--list->count];
    if (unchanged(&list->how, d->header.kind, d->header.version, d->note) == NULL) {
        charter_document_free(d);
    }
}

/* Add the newest document whose version is at most *version, and set *version to its
 * version. */
static enum status
add_newest(struct store_txn *txn, const char *network, enum charter_kind kind,
           uint64_t *version, struct document_list *list, char *reason)
{
    struct store_charter_key key = {
        .network = text_view(network), .kind = charter_store_kind(kind), .version = *version};
    struct view note;
    uint32_t rows;
    enum status st = store_charter_newest(txn, &key, &note, &rows);
    if (st != STATUS_OK) {
        return st;
    }
    if (list->count == DOCUMENTS_MAX) {
        return STATUS_TOO_BIG;
    }
    list_grow(&list->documents, &list->room, list->count + 1, sizeof *list->documents);
    const struct charter_document *held = unchanged(&list->how, kind, key.version, note);
    if (held != NULL) {
        list->documents[list->count] = *held;
    } else if (kind == CHARTER_QUALITY && list->how.excerpt_for != NULL) {
        st = charter_excerpt_read(txn, &key, note, rows, list->how.excerpt_for,
                                  &list->documents[list->count]);
    } else {
        st = read_document(txn, &key, note, rows, &list->documents[list->count], reason);
    }
    list->count += st == STATUS_OK ? 1 : 0;
    *version = key.version;
    return st;
}

/* The same, but leave out documents that were issued after `until_s`. */
static enum status
add_newest_until(struct store_txn *txn, const char *network, enum charter_kind kind,
                 int64_t until_s, uint64_t *version, struct document_list *list, char *reason)
{
    for (;;) {
        enum status st = add_newest(txn, network, kind, version, list, reason);
        if (st != STATUS_OK || list->documents[list->count - 1].header.issued_at_s <= until_s) {
            return st;
        }
        drop_last(list);
        if (*version <= 1) {
            return STATUS_NOT_FOUND;
        }
        --*version;
    }
}

static enum status
load_list(const struct document_list *list, struct charter **out, char *reason)
{
    const struct charter_document **others = xcalloc(list->count + 1, sizeof *others);
    const struct charter_document *trusted = NULL;
    for (size_t i = 0; i < list->count; i++) {
        const struct charter_document *d = &list->documents[i];
        others[i] = d;
        if (d->header.kind == CHARTER_ROOT &&
            (trusted == NULL || d->header.version < trusted->header.version)) {
            trusted = d;
        }
    }
    enum status st = trusted == NULL ? STATUS_NOT_FOUND
                                     : charter_load(trusted, others, list->count, out, reason);
    free(others);
    return st == STATUS_OK || st == STATUS_NOT_FOUND ? st : STATUS_CORRUPT;
}

/* Add all roots, down to the first one that was adopted. */
static enum status
add_roots(struct store_txn *txn, const char *network, struct document_list *list, char *reason)
{
    uint64_t version = UINT64_MAX;
    enum status st;
    do {
        st = add_newest(txn, network, CHARTER_ROOT, &version, list, reason);
    } while (st == STATUS_OK && version-- > 1);
    return st == STATUS_NOT_FOUND && list->count > 0 ? STATUS_OK : st;
}

static void
free_list(struct document_list *list)
{
    while (list->count > 0) {
        drop_last(list);
    }
    free(list->documents);
}

enum status
charter_store_load_one(struct store_txn *txn, const char *network, enum charter_kind kind,
                       uint64_t *version, struct charter **out,
                       char reason[CHARTER_REASON_CHARS])
{
    struct document_list list = {0};
    uint64_t found = *version;
    *out = NULL;
    reason[0] = 0;
    enum status st = add_roots(txn, network, &list, reason);
    st = st == STATUS_OK && kind != CHARTER_ROOT
             ? add_newest(txn, network, kind, &found, &list, reason)
             : st;
    st = st == STATUS_OK ? load_list(&list, out, reason) : st;
    *version = st == STATUS_OK ? found : *version;
    free_list(&list);
    return st;
}

static enum status
load(struct store_txn *txn, const char *network, int64_t until_s, struct charter_loading how,
     bool rules_only, struct charter **out, char reason[CHARTER_REASON_CHARS])
{
    struct document_list list = {.how = how};
    uint64_t lowest[CHARTER_KIND_COUNT];
    *out = NULL;
    reason[0] = 0;
    enum status st = add_roots(txn, network, &list, reason);
    for (unsigned k = CHARTER_ROOT + 1; st == STATUS_OK && k < CHARTER_KIND_COUNT; k++) {
        lowest[k] = UINT64_MAX;
        st = rules_only && k != CHARTER_POLICY
                 ? STATUS_NOT_FOUND
                 : add_newest_until(txn, network, (enum charter_kind)k, until_s, &lowest[k],
                                    &list, reason);
        lowest[k] = st == STATUS_NOT_FOUND ? 0 : lowest[k];
        st = st == STATUS_NOT_FOUND ? STATUS_OK : st;
    }
    /* If the newest version of a kind is void, try older versions. */
    for (unsigned tries = 0; st == STATUS_OK && tries < VOID_MAX; tries++) {
        bool more = false;
        charter_free(*out);
        *out = NULL;
        st = load_list(&list, out, reason);
        for (unsigned k = CHARTER_ROOT + 1; st == STATUS_OK && k < CHARTER_KIND_COUNT; k++) {
            if (lowest[k] > 1 && charter_document(*out, (enum charter_kind)k) == NULL) {
                lowest[k]--;
                st = add_newest_until(txn, network, (enum charter_kind)k, until_s, &lowest[k],
                                      &list, reason);
                more = st == STATUS_OK || more;
                lowest[k] = st == STATUS_NOT_FOUND ? 0 : lowest[k];
                st = st == STATUS_NOT_FOUND ? STATUS_OK : st;
            }
        }
        if (!more) {
            break;
        }
    }
    if (st != STATUS_OK) {
        charter_free(*out);
        *out = NULL;
    }
    free_list(&list);
    return st;
}

enum status
charter_store_load(struct store_txn *txn, const char *network, struct charter **out,
                   char reason[CHARTER_REASON_CHARS])
{
    return load(txn, network, INT64_MAX, (struct charter_loading){0}, false, out, reason);
}

enum status
charter_store_load_rules(struct store_txn *txn, const char *network, struct charter **out,
                         char reason[CHARTER_REASON_CHARS])
{
    return load(txn, network, INT64_MAX, (struct charter_loading){0}, true, out, reason);
}

enum status
charter_store_load_at(struct store_txn *txn, const char *network, int64_t at_s,
                      struct charter **out, char reason[CHARTER_REASON_CHARS])
{
    return load(txn, network, at_s + CHARTER_SKEW_S_MAX, (struct charter_loading){0}, false,
                out, reason);
}

enum status
charter_store_reload(struct store_txn *txn, const char *network, struct charter_loading how,
                     struct charter **out, char reason[CHARTER_REASON_CHARS])
{
    return load(txn, network, INT64_MAX, how, false, out, reason);
}

enum status
charter_store_notice(struct store_txn *txn, const struct charter *c,
                     const struct charter_document *next, int64_t now_s,
                     char reason[CHARTER_REASON_CHARS])
{
    const struct charter_document *held =
        c == NULL ? NULL : charter_document(c, CHARTER_POLICY);
    struct document_list list = {0};
    if (next->header.kind != CHARTER_POLICY || held == NULL ||
        next->header.version <= held->header.version) {
        return STATUS_OK;
    }
    uint64_t version = held->header.version + 1;
    int64_t until_s = now_s;
    enum status st = STATUS_OK;
    while (st == STATUS_OK && version-- > 1 && list.count < EARLIER_MAX &&
           until_s >= now_s - CHARTER_RETURN_S) {
        st = add_newest(txn, charter_network(c), CHARTER_POLICY, &version, &list, reason);
        if (st == STATUS_OK) {
            const struct charter_header *h = &list.documents[list.count - 1].header;
            until_s = h->issued_at_s;
            if (charter_is_void(c, h)) {
                charter_document_free(&list.documents[--list.count]);
            }
        }
    }
    st = st == STATUS_NOT_FOUND ? STATUS_OK : st;
    st = st == STATUS_OK ? charter_check_notice(next, list.documents, list.count, now_s, reason)
                         : st;
    free_list(&list);
    return st;
}

enum status
charter_store_put(struct store_txn *txn, const struct charter_document *d)
{
    struct store_charter_key key = {.network = text_view(d->header.network),
                                    .kind = charter_store_kind(d->header.kind),
                                    .version = d->header.version};
    if (d->kept != NULL && d->kept->doc.rows == d->rows && d->kept->written_leaves != NULL) {
        return store_charter_put_listed(txn, &key, d->note, d->rows, d->kept->written_leaves,
                                        d->row_count);
    }
    return store_charter_put(txn, &key, d->note, d->rows, d->row_count);
}

enum status
charter_store_vet(struct store_txn *txn, const struct charter_header *header)
{
    struct store_charter_key key = {.network = text_view(header->network),
                                    .kind = charter_store_kind(header->kind),
                                    .version = header->version};
    struct charter_header kept;
    struct view bytes;
    struct note note;
    uint32_t rows;
    enum status st = store_charter_get(txn, &key, &bytes, &rows);
    if (st == STATUS_NOT_FOUND) {
        return STATUS_OK;
    }
    if (st == STATUS_OK && (note_parse(bytes, &note) != STATUS_OK ||
                            charter_header_parse(note.text, &kept) != STATUS_OK)) {
        st = STATUS_CORRUPT;
    }
    return st != STATUS_OK || hash_equal(&kept.hash, &header->hash) ? st : STATUS_FORK;
}

enum status
charter_store_file(struct store_txn *txn, const char *network, enum charter_kind kind,
                   uint64_t version, uint8_t **file, size_t *file_count)
{
    struct store_charter_key key = {
        .network = text_view(network), .kind = charter_store_kind(kind), .version = version};
    struct view note;
    uint32_t count;
    *file = NULL;
    enum status st = store_charter_get(txn, &key, &note, &count);
    if (st != STATUS_OK) {
        return st;
    }
    size_t got = count;
    struct view *rows = xcalloc((size_t)count + 1, sizeof *rows);
    st = store_charter_rows(txn, &key, 0, rows, &got);
    if (st == STATUS_OK) {
        *file = charter_file_make(note, rows, count, file_count);
    }
    free(rows);
    return st;
}
