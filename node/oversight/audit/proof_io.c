#include "node/oversight/audit/proof_io.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "crypto/base64.h"
#include "crypto/tlog/tilereader.h"
#include "crypto/tlog/tlogproof.h"
#include "node/core/home/file_io.h"
#include "node/oversight/audit/held.h"
#include "proto/memory.h"
#include "proto/text.h"

enum { BUNDLE_BYTES_MAX = TILE_HASHES * (ENTRY_BYTES_MAX + 2) };

/* ---- one proof ----------------------------------------------------------------------------
 */

struct proving {
    const char *path; /* NULL: `held` */
    struct held held;
    uint8_t *note;
    size_t note_count;
    uint64_t size;
    struct tile_reader reader;
};

static enum status
read_part(struct proving *p, const char *name, size_t max, uint8_t **bytes, size_t *count)
{
    char error[FILE_ERROR_CHARS];
    if (p->path == NULL) {
        return held_read(&p->held, name, max, bytes, count);
    }
    return sources_read(p->path, name, max, bytes, count, error);
}

static enum status
fetch(void *ctx, const struct tile *tile, struct hash hashes[TILE_HASHES])
{
    char path[TILE_PATH_BYTES_MAX];
    uint8_t *bytes = NULL;
    size_t count = 0;
    tile_path(tile, path);
    enum status st = read_part(ctx, path, TILE_BYTES, &bytes, &count);
    if (st == STATUS_OK && count == tile->width * sizeof *hashes) {
        memcpy(hashes, bytes, count);
    } else if (st == STATUS_OK) {
        st = STATUS_CORRUPT;
    }
    free(bytes);
    return st;
}

/* Read the entry; it lives in *bundle, which is malloced. */
static enum status
read_entry(struct proving *p, uint64_t index, uint8_t **bundle, struct view *entry)
{
    uint64_t tile = index / TILE_HASHES;
    char path[TILE_PATH_BYTES_MAX];
    size_t count = 0;
    tile_entries_path(tile, tile_width(0, tile, p->size), path);
    enum status st = read_part(p, path, BUNDLE_BYTES_MAX, bundle, &count);
    struct view rest = {*bundle, count};
    for (uint64_t i = 0; st == STATUS_OK && i <= index % TILE_HASHES; i++) {
        st = tile_bundle_next(&rest, entry);
    }
    return st;
}

/* The entry in base64: as a proof carries it, so that one file is enough. */
static enum status
read_extra(struct proving *p, uint64_t index, char **out)
{
    uint8_t *bundle = NULL;
    struct view entry = {NULL, 0};
    enum status st = read_entry(p, index, &bundle, &entry);
    *out = st == STATUS_OK ? xcalloc(1, (entry.count + 2) / 3 * 4 + 1) : NULL;
    if (*out != NULL) {
        (void)base64_encode(entry, (uint8_t *)*out);
    }
    free(bundle);
    return st;
}

static enum status
prove(struct proving *p, const struct hash *root, uint64_t index, uint8_t *out, size_t *count)
{
    struct tlogproof proof = {
        .index = index, .has_extra = true, .checkpoint = {p->note, p->note_count}};
    char *entry = NULL;
    enum status st = read_extra(p, index, &entry);
    st = st == STATUS_OK ? tile_reader_open(p->size, root, fetch, p, &p->reader) : st;
    if (st == STATUS_OK) {
        proof.extra = text_view(entry);
        st = tree_prove_inclusion(p->size, index, tile_read_node, &p->reader, proof.hashes,
                                  &proof.hash_count);
    }
    st = st == STATUS_OK ? tlogproof_encode(&proof, out, TLOGPROOF_BYTES_MAX, count) : st;
    free(entry);
    return st;
}

/* Read the signed head of the log. */
static enum status
read_head(struct proving *p, struct hash *root)
{
    struct checkpoint head;
    enum status st = read_part(p, "checkpoint", NOTE_BYTES_MAX, &p->note, &p->note_count);
    THEN(st, checkpoint_peek((struct view){p->note, p->note_count}, &head));
    if (st == STATUS_OK) {
        p->size = head.size;
        *root = head.root;
    }
    return st;
}

static enum status
write_evidence(struct view bytes, const char *folder, const char *id, unsigned number,
               const char *suffix)
{
    char path[FILE_PATH_CHARS_MAX], error[FILE_ERROR_CHARS];

    if ((size_t)snprintf(path, sizeof path, "%s/%s-%u.%s", folder, id, number, suffix) >=
        sizeof path) {
        return STATUS_OK;
    }
    enum status st = file_write(path, bytes, 0600, true, error);
    return st == STATUS_NOT_FOUND ? STATUS_IO : st; /* the folder is gone */
}

static enum status
write_one(struct proving *p, const struct trail_place *place, const char *folder,
          const char *id, unsigned number)
{
    struct hash root;
    uint8_t *out = xmalloc(TLOGPROOF_BYTES_MAX);
    size_t count = 0;
    enum status st = read_head(p, &root);
    if (st == STATUS_OK && place->has_entry) {
        st = prove(p, &root, place->entry, out, &count);
    }
    bool proven = st == STATUS_OK;
    if (proven && place->has_entry) {
        st = write_evidence((struct view){out, count}, folder, id, number, "tlog-proof");
    } else if (proven) {
        st = proof_write_head((struct view){p->note, p->note_count}, folder, id, number);
    }
    free(out);
    return proven || st == STATUS_NO_MEMORY ? st : STATUS_OK;
}

enum status
proof_write_head(struct view head, const char *folder, const char *id, unsigned number)
{
    return head.count == 0 ? STATUS_OK : write_evidence(head, folder, id, number, "checkpoint");
}

/* The folder in which this log was handed over; NULL: the home may hold it. */
static const char *
folder_of(const struct sources *s, const char *origin)
{
    for (size_t i = 0; i < s->count; i++) {
        if (s->at[i].origin != NULL && strcmp(s->at[i].origin, origin) == 0) {
            return s->at[i].path;
        }
    }
    return NULL;
}

static void
close_log(struct proving *p)
{
    held_close(&p->held);
    free(p->note);
    free(p);
}

enum status
proof_write(const struct sources *s, struct store *store, const struct trail_place *place,
            const char *folder, const char *id, unsigned number)
{
    if (place->log == NULL || (folder_of(s, place->log) == NULL && store == NULL)) {
        return STATUS_OK;
    }
    struct proving *p = xcalloc(1, sizeof *p); /* too large for the stack */
    p->path = folder_of(s, place->log);
    enum status st =
        p->path == NULL ? held_open(store, text_view(place->log), &p->held) : STATUS_OK;
    if (st == STATUS_OK) {
        st = write_one(p, place, folder, id, number);
    }
    close_log(p);
    return st == STATUS_NOT_FOUND ? STATUS_OK : st;
}

static enum status
open_log(struct proving *p, const struct sources *s, struct store *store, const char *origin,
         struct hash *root)
{
    p->path = folder_of(s, origin);
    TRY(p->path == NULL ? held_open(store, text_view(origin), &p->held) : STATUS_OK);
    return read_head(p, root);
}

enum status
proof_make(const struct sources *s, struct store *store, const char *origin, uint64_t index,
           uint8_t *out, size_t *count)
{
    struct proving *p = xcalloc(1, sizeof *p);
    struct hash root;
    enum status st = open_log(p, s, store, origin, &root);
    THEN(st, index < p->size ? STATUS_OK : STATUS_NOT_FOUND);
    THEN(st, prove(p, &root, index, out, count));
    close_log(p);
    return st;
}

enum status
proof_scan(const struct sources *s, struct store *store, const char *origin,
           void (*take)(void *ctx, uint64_t index, struct view entry), void *ctx)
{
    struct proving *p = xcalloc(1, sizeof *p);
    struct hash root;
    enum status st = open_log(p, s, store, origin, &root);
    for (uint64_t i = 0; st == STATUS_OK && i < p->size;) {
        char path[TILE_PATH_BYTES_MAX];
        uint8_t *bundle = NULL;
        struct view rest = {NULL, 0}, entry;
        const unsigned width = tile_width(0, i / TILE_HASHES, p->size);
        tile_entries_path(i / TILE_HASHES, width, path);
        st = read_part(p, path, BUNDLE_BYTES_MAX, &bundle, &rest.count);
        rest.bytes = bundle;
        for (const uint64_t end = i + width; st == STATUS_OK && i < end; i++) {
            st = tile_bundle_next(&rest, &entry);
            if (st == STATUS_OK) {
                take(ctx, i, entry);
            }
        }
        free(bundle);
    }
    close_log(p);
    return st;
}

/* ---- one entry ---- */

static enum status
read_handed(const char *folder, uint64_t index, uint8_t **bytes, size_t *count)
{
    struct proving *p = xcalloc(1, sizeof *p);
    uint8_t *bundle = NULL;
    struct view entry = {NULL, 0};
    struct hash root;
    p->path = folder;
    enum status st = read_head(p, &root);
    if (st == STATUS_OK && index < p->size) {
        st = read_entry(p, index, &bundle, &entry);
        st = st == STATUS_NOT_FOUND ? STATUS_UNAVAILABLE : st; /* the file was lost */
    } else if (st == STATUS_OK) {
        st = STATUS_NOT_FOUND;
    }
    if (st == STATUS_OK) {
        held_copy(entry, bytes, count);
    }
    free(bundle);
    close_log(p);
    return st;
}

static enum status
read_held(struct store_txn *txn, const char *origin, uint64_t index, uint8_t **bytes,
          size_t *count)
{
    struct store_log log;
    struct view entry, note;
    enum status st = store_log_find(txn, text_view(origin), &log);
    bool here = st == STATUS_OK && index < log.size;
    /* The rest of a log may still be on its way. */
    bool ends = st == STATUS_OK && log.size > 0 && !here &&
                store_note_get(txn, log.id, STORE_NOTE_HEAD, &note) == STATUS_OK &&
                checkpoint_size(note) <= index;
    st = here   ? store_entry_get(txn, log.id, index, &entry)
         : ends ? STATUS_NOT_FOUND
                : STATUS_UNAVAILABLE;
    if (st == STATUS_OK) {
        held_copy(entry, bytes, count);
    }
    return st;
}

enum status
proof_entry(const struct sources *s, struct store_txn *txn, const char *origin, uint64_t index,
            uint8_t **bytes, size_t *count)
{
    const char *folder = folder_of(s, origin);
    *bytes = NULL;
    return folder != NULL ? read_handed(folder, index, bytes, count)
           : txn != NULL  ? read_held(txn, origin, index, bytes, count)
                          : STATUS_UNAVAILABLE;
}

/* ---- a sample ---- */

struct drawing {
    struct proving *p;
    uint8_t *bundle; /* in which the last entry lives */
};

/* Read an entry and check it against the head. */
static enum status
read_proven(void *ctx, uint64_t index, struct view *entry)
{
    struct drawing *d = ctx;
    struct hash wanted, is;
    free(d->bundle);
    d->bundle = NULL;
    enum status st = read_entry(d->p, index, &d->bundle, entry);
    st = st == STATUS_OK ? tile_read_node(&d->p->reader, 0, index, &wanted) : st;
    if (st == STATUS_OK) {
        tree_leaf_hash(entry->bytes, entry->count, &is);
    }
    return st == STATUS_OK && !hash_equal(&wanted, &is) ? STATUS_BAD_PROOF : st;
}

enum status
proof_draw(const char *folder, const struct hash *root, const struct hash *seed, size_t wanted,
           struct proof_sample *out)
{
    struct drawing d = {.p = xcalloc(1, sizeof *d.p)};
    struct hash is;
    uint64_t drawn[SAMPLE_ENTRIES_MAX];
    size_t count = 0;
    *out = (struct proof_sample){.entries = NULL};
    d.p->path = folder;
    enum status st = read_head(d.p, &is);
    st = st == STATUS_OK && root != NULL && !hash_equal(root, &is) ? STATUS_REFUSED : st;
    st = st == STATUS_OK && d.p->size == 0 ? STATUS_NOT_FOUND : st;
    st = st == STATUS_OK ? tile_reader_open(d.p->size, &is, fetch, d.p, &d.p->reader) : st;
    st = st == STATUS_OK ? sample_draw(seed, d.p->size, wanted, read_proven, &d, drawn, &count)
                         : st;
    st = st == STATUS_OK && count == 0 ? STATUS_NOT_FOUND : st;
    for (size_t i = 0; st == STATUS_OK && i < count; i++) {
        struct view entry;
        st = read_proven(&d, drawn[i], &entry);
        st = st == STATUS_OK ? sample_add(drawn[i], entry, &out->entries, &out->entries_count)
                             : st;
    }
    out->head = d.p->note;
    out->head_count = d.p->note_count;
    out->size = d.p->size;
    free(d.bundle);
    free(d.p);
    return st;
}
