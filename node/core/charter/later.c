/* charter/later.c: see charter/later.h.  A named value has the day and the hash of the file. */
#include "node/core/charter/later.h"

#include "node/core/charter/build.h"
#include "proto/base.h"
#include "proto/bigend.h"
#include "proto/charter.pb-c.h"
#include "proto/pbcheck.h"
#include "store/kv.h"

enum { NAME_BYTES = 9, VALUE_BYTES = 8 + HASH_BYTES };

static struct view
name_of(enum charter_kind kind, uint64_t version, uint8_t out[NAME_BYTES])
{
    out[0] = (uint8_t)kind;
    put_be64(out + 1, version);
    return (struct view){out, NAME_BYTES};
}

static bool
read_entry(struct view name, struct view value, struct charter_later *out)
{
    if (name.count != NAME_BYTES || value.count != VALUE_BYTES ||
        name.bytes[0] >= CHARTER_KIND_COUNT) {
        return false;
    }
    *out = (struct charter_later){.kind = (enum charter_kind)name.bytes[0],
                                  .version = get_be64(name.bytes + 1),
                                  .valid_from_s = (int64_t)get_be64(value.bytes)};
    memcpy(out->file.bytes, value.bytes + 8, HASH_BYTES);
    return true;
}

/* Forget what is kept of this kind and version; if `only` is given, only that very file. */
static enum status
drop(struct store_txn *txn, const struct charter_header *h, const struct hash *only)
{
    uint8_t bytes[NAME_BYTES];
    struct view network = text_view(h->network), value;
    struct view name = name_of(h->kind, h->version, bytes);
    struct charter_later entry;
    enum status st = store_kv_get(txn, SPACE_LATER, network, name, &value);
    if (st != STATUS_OK) {
        return st == STATUS_NOT_FOUND ? STATUS_OK : st;
    }
    bool whole = read_entry(name, value, &entry);
    if (whole && only != NULL && !hash_equal(&entry.file, only)) {
        return STATUS_OK;
    }
    st = whole ? store_blob_drop(txn, &entry.file) : STATUS_OK;
    st = st == STATUS_NOT_FOUND ? STATUS_OK : st;
    return st == STATUS_OK ? store_kv_drop(txn, SPACE_LATER, network, name) : st;
}

enum status
charter_later_put(struct store_txn *txn, const struct charter_document *d)
{
    uint8_t name[NAME_BYTES], value[VALUE_BYTES];
    struct hash hash;
    size_t count;
    uint8_t *file = charter_file_make(d->note, d->rows, d->row_count, &count);
    enum status st = drop(txn, &d->header, NULL);
    st = st == STATUS_OK ? store_blob_put(txn, (struct view){file, count}, &hash) : st;
    free(file);
    if (st != STATUS_OK) {
        return st;
    }
    put_be64(value, (uint64_t)d->header.valid_from_s);
    memcpy(value + 8, hash.bytes, HASH_BYTES);
    return store_kv_put(txn, SPACE_LATER, text_view(d->header.network),
                        name_of(d->header.kind, d->header.version, name),
                        (struct view){value, sizeof value});
}

enum status
charter_later_next(struct store_txn *txn, const char *network, struct charter_later *at)
{
    uint8_t after[NAME_BYTES];
    struct view name = name_of(at->kind, at->version, after), value;
    enum status st = store_kv_next(txn, SPACE_LATER, text_view(network), name, &name, &value);
    return st != STATUS_OK ? st : read_entry(name, value, at) ? STATUS_OK : STATUS_CORRUPT;
}

bool
charter_later_is_overtaken(struct store_txn *txn, const struct charter *c,
                           const struct charter_later *one)
{
    const struct charter_document *held = charter_document(c, one->kind);
    struct charter_later at = *one;
    while (charter_later_next(txn, charter_network(c), &at) == STATUS_OK &&
           at.kind == one->kind) {
        if (at.valid_from_s <= one->valid_from_s) {
            return true;
        }
    }
    return held != NULL && held->header.version >= one->version;
}

bool
charter_later_next_cancelled(struct store_txn *txn, const struct charter *c,
                             const struct charter_header *draft, struct charter_later *at)
{
    while (draft->kind == CHARTER_MEMBERS &&
           charter_later_next(txn, draft->network, at) == STATUS_OK) {
        if (at->kind == draft->kind && draft->version >= at->version &&
            draft->valid_from_s < at->valid_from_s && !charter_later_is_overtaken(txn, c, at)) {
            return true;
        }
    }
    return false;
}

enum status
charter_later_drop(struct store_txn *txn, const struct charter_document *d)
{
    struct hash hash;
    size_t count;
    uint8_t *file = charter_file_make(d->note, d->rows, d->row_count, &count);
    sha256(file, count, &hash);
    free(file);
    return drop(txn, &d->header, &hash);
}

static enum status
read_document(struct store_txn *txn, const struct charter_later *at,
              struct charter_document *out)
{
    char reason[CHARTER_REASON_CHARS];
    struct view file;
    TRY(store_blob_get(txn, &at->file, &file));
    return charter_document_decode(file, out, reason);
}

enum status
charter_later_offer(struct store_txn *txn, const struct charter_document *d)
{
    const struct charter_header *h = &d->header;
    struct charter_later at = {.kind = h->kind, .version = h->version - 1};
    const enum status st = charter_later_next(txn, h->network, &at);
    if (st != STATUS_OK && st != STATUS_NOT_FOUND) {
        return st;
    }
    bool is_news = true;
    if (st == STATUS_OK && at.kind == h->kind && at.version == h->version) {
        struct charter_document kept;
        TRY(read_document(txn, &at, &kept));
        /* The same text may come with the signatures of new officials. */
        is_news = h->issued_at_s > kept.header.issued_at_s ||
                  (hash_equal(&h->hash, &kept.header.hash) && !view_equal(d->note, kept.note));
        charter_document_free(&kept);
    }
    return is_news ? charter_later_put(txn, d) : STATUS_OK;
}

static void
add_pack(struct later_policies *all, const ProtobufCBinaryData *hash)
{
    if (hash->len == HASH_BYTES && all->pack_count < LATER_PACKS_MAX) {
        memcpy(all->packs[all->pack_count++].bytes, hash->data, HASH_BYTES);
    }
}

static enum status
add_row(struct later_policies *all, struct view bytes)
{
    struct pb_box box;
    const enum status st = pb_open(&box, &hr__policy_row__descriptor, bytes, bytes.count);
    const Hr__PolicyRow *row = box.message;
    if (st == STATUS_OK) {
        add_pack(all, &row->hash);
        for (size_t i = 0; i < row->n_annexes; i++) {
            add_pack(all, &row->annexes[i]->hash);
        }
    }
    pb_close(&box);
    return st;
}

enum status
charter_later_policies(struct store_txn *txn, const char *network, struct later_policies *out)
{
    struct charter_later at = {.kind = CHARTER_POLICY};
    enum status st;
    size_t count = 0;
    out->file_count = out->pack_count = 0;
    for (struct charter_later next = at;
         charter_later_next(txn, network, &next) == STATUS_OK;) {
        if (++count >
            LATER_POLICIES_MAX) { /* Leave out the lowest, which newer ones replace. */
            TRY(charter_later_next(txn, network, &at));
        }
    }
    while ((st = charter_later_next(txn, network, &at)) == STATUS_OK &&
           at.kind == CHARTER_POLICY && out->file_count < LATER_POLICIES_MAX) {
        struct charter_document d;
        TRY(read_document(txn, &at, &d));
        out->files[out->file_count++] = at.file;
        for (size_t i = 0; st == STATUS_OK && i < d.row_count; i++) {
            st = add_row(out, d.rows[i]);
        }
        charter_document_free(&d);
        TRY(st);
    }
    return st == STATUS_NOT_FOUND ? STATUS_OK : st;
}
