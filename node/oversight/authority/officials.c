/* authority/officials.c: see authority/officials.h. */
#include "node/oversight/authority/officials.h"

#include "proto/base.h"
#include <sodium.h>

#include "crypto/keys.h"
#include "node/core/charter/build.h"
#include "proto/charter.pb-c.h"

static const char *const threshold_names[CHARTER_KIND_COUNT] = {
    "threshold/root", "threshold/members", "threshold/quality", "threshold/policy"};

static enum status
add(struct officials *all, const Hr__RootRow *row)
{
    if (all->count == CHARTER_KEYS_MAX) {
        return STATUS_TOO_BIG;
    }
    struct official *official = &all->at[all->count++];
    snprintf(official->name, sizeof official->name, "%s", row->name);
    memcpy(official->public_key, row->public_key.data, KEY_BYTES);
    for (size_t i = 0; i < row->n_roles; i++) {
        enum charter_kind kind;
        if (charter_kind_parse(text_view(row->roles[i]), &kind)) {
            official->signs[kind] = true;
        }
    }
    return STATUS_OK;
}

enum status
officials_read(const struct charter_document *root, struct officials *out)
{
    char reason[CHARTER_REASON_CHARS];
    enum status st = STATUS_OK;
    memset(out, 0, sizeof *out);
    for (size_t i = 0; st == STATUS_OK && i < root->row_count; i++) {
        struct pb_box box;
        st = charter_row_open(&root->header, root->rows[i], &box, reason);
        const Hr__RootRow *row = st == STATUS_OK ? (const Hr__RootRow *)box.message : NULL;
        if (row != NULL && row->public_key.len == KEY_BYTES) {
            st = add(out, row);
        }
        for (size_t kind = 0; row != NULL && kind < CHARTER_KIND_COUNT; kind++) {
            if (strcmp(row->name, threshold_names[kind]) == 0) {
                out->thresholds[kind] = row->threshold;
            }
        }
        pb_close(&box);
    }
    return st;
}

const struct official *
officials_find(const struct officials *all, const uint8_t public_key[KEY_BYTES])
{
    for (size_t i = 0; i < all->count; i++) {
        if (memcmp(all->at[i].public_key, public_key, KEY_BYTES) == 0) {
            return &all->at[i];
        }
    }
    return NULL;
}

const struct official *
officials_find_key(const struct officials *all, const struct keyfile *key)
{
    struct sign_key pair;
    keys_sign_key(key->secret, &pair);
    const struct official *official = officials_find(all, pair.public_key);
    sodium_memzero(&pair, sizeof pair);
    return official;
}

bool
official_keeps_keys(const struct official *official)
{
    return official != NULL &&
           (official->signs[CHARTER_ROOT] || official->signs[CHARTER_MEMBERS]);
}

bool
official_has_signed(const struct official *official, const struct charter_document *document)
{
    struct note note;
    if (charter_note_read(document->note, &note) != STATUS_OK) {
        return false;
    }
    for (size_t i = 0; i < note.signature_count; i++) {
        const struct note_signature *signature = &note.signatures[i];
        if (signature->payload_count == SIGNATURE_BYTES &&
            note_ed25519_check(official->public_key, note.text, signature->payload) ==
                STATUS_OK) {
            return true;
        }
    }
    return false;
}

void
official_fingerprint(const uint8_t public_key[KEY_BYTES], char out[OFFICIAL_FINGERPRINT_CHARS])
{
    sodium_bin2hex(out, OFFICIAL_FINGERPRINT_CHARS, public_key, OFFICIAL_FINGERPRINT_CHARS / 2);
}

bool
official_is_reserve(const struct official *official)
{
    return !official->signs[CHARTER_MEMBERS] && !official->signs[CHARTER_QUALITY] &&
           !official->signs[CHARTER_POLICY];
}

bool
official_name_is_valid(const char *name)
{
    return keys_vet_name(name, INSTITUTION_CHARS_MAX) == STATUS_OK &&
           strchr(name, '/') == NULL && strcmp(name, "previous") != 0;
}

size_t
officials_who_sign(const struct officials *all, enum charter_kind kind)
{
    size_t count = 0;
    for (size_t i = 0; i < all->count; i++) {
        count += all->at[i].signs[kind];
    }
    return count;
}

bool
officials_equal(const struct officials *a, const struct officials *b)
{
    return a->count == b->count && memcmp(a->at, b->at, a->count * sizeof *a->at) == 0 &&
           memcmp(a->thresholds, b->thresholds, sizeof a->thresholds) == 0;
}

/* ---- writing ---- */

/* A root has a row for each key, a threshold row and a void list for each kind of document, and
 * a row that names the previous root. */
enum { ROWS_MAX = CHARTER_KEYS_MAX + 2 * CHARTER_KIND_COUNT + 1 };

struct root_rows {
    Hr__RootRow at[ROWS_MAX];
    ProtobufCMessage *list[ROWS_MAX];
    size_t count;
};

static Hr__RootRow *
add_row(struct root_rows *rows, const char *name)
{
    assert(rows->count < ROWS_MAX);
    Hr__RootRow *row = &rows->at[rows->count];
    hr__root_row__init(row);
    row->name = text_lend(name);
    rows->list[rows->count++] = &row->base;
    return row;
}

static enum status
keep_voids(struct root_rows *rows, const struct charter_document *previous,
           struct pb_arena *arena, char *reason)
{
    for (size_t i = 0; i < previous->row_count; i++) {
        ProtobufCMessage *message;
        TRY(charter_row_decode(CHARTER_ROOT, previous->header.network, previous->rows[i], arena,
                               &message, reason));
        const Hr__RootRow *row = (const Hr__RootRow *)message;
        if (text_begins(text_view(row->name), "void/")) {
            *add_row(rows, row->name) = *row;
        }
    }
    return STATUS_OK;
}

enum status
officials_write(struct officials *all, struct charter_header *header,
                const struct charter_document *previous, uint8_t **file, size_t *count,
                char reason[CHARTER_REASON_CHARS])
{
    struct root_rows rows = {.count = 0};
    char *roles[CHARTER_KEYS_MAX][CHARTER_KIND_COUNT];
    for (enum charter_kind kind = 0; kind < CHARTER_KIND_COUNT; kind++) {
        add_row(&rows, threshold_names[kind])->threshold = all->thresholds[kind];
    }

    for (size_t i = 0; i < all->count; i++) {
        Hr__RootRow *row = add_row(&rows, all->at[i].name);
        row->public_key = (ProtobufCBinaryData){KEY_BYTES, all->at[i].public_key};
        row->roles = roles[i];
        for (enum charter_kind kind = 0; kind < CHARTER_KIND_COUNT; kind++) {
            if (all->at[i].signs[kind]) {
                row->roles[row->n_roles++] = text_lend(charter_kind_text(kind));
            }
        }
    }
    if (previous == NULL) {
        return charter_build(header, rows.list, rows.count, file, count, reason);
    }

    struct hash hash = previous->header.hash;
    Hr__RootRow *link = add_row(&rows, "previous");
    link->hashes = &(ProtobufCBinaryData){HASH_BYTES, hash.bytes};
    link->n_hashes = 1;
    struct pb_arena arena;
    max_align_t memory[64];
    pb_arena_init(&arena, (uint8_t *)memory, sizeof memory, CHARTER_FILE_BYTES_MAX);
    enum status st = keep_voids(&rows, previous, &arena, reason);
    THEN(st, charter_build(header, rows.list, rows.count, file, count, reason));
    pb_free(&arena);
    return st;
}
