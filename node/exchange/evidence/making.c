#include "node/exchange/evidence/making.h"

#include <stdlib.h>
#include <string.h>

#include "node/exchange/evidence/format.h"
#include "proto/imaging.h"
#include "proto/list.h"
#include "proto/memory.h"
#include "proto/text.h"

struct making *
making_open(const struct charter *charter)
{
    struct making *making = xcalloc(1, sizeof *making);
    making->charter = charter;
    hr__evidence__init(&making->e);
    making->e.charter = making->notes;
    making->e.rows = making->rows;
    return making;
}

void
making_close(struct making *making)
{
    for (size_t i = 0; i < making->block_count; i++) {
        free(making->blocks[i]);
    }
    free(making->blocks);
    free_secret(making, sizeof *making);
}

void *
making_take(struct making *making, size_t bytes)
{
    list_grow(&making->blocks, &making->block_room, making->block_count + 1,
              sizeof *making->blocks);
    return making->blocks[making->block_count++] = xcalloc(1, bytes + 1);
}

ProtobufCBinaryData
making_copy(struct making *making, const void *bytes, size_t count)
{
    uint8_t *copy = making_take(making, count);
    if (count > 0) {
        memcpy(copy, bytes, count);
    }
    return (ProtobufCBinaryData){count, copy};
}

ProtobufCBinaryData *
making_hashes(struct making *making, const struct hash *list, size_t count)
{
    ProtobufCBinaryData *out = making_take(making, count * (sizeof *out + HASH_BYTES));
    for (size_t i = 0; i < count; i++) {
        out[i] = (ProtobufCBinaryData){HASH_BYTES, (uint8_t *)(out + count) + i * HASH_BYTES};
        memcpy(out[i].data, list[i].bytes, HASH_BYTES);
    }
    return out;
}

uint8_t *
making_pack(const Hr__Evidence *evidence, size_t *count)
{
    uint8_t *file = xmalloc(EVIDENCE_HEAD_BYTES + hr__evidence__get_packed_size(evidence));
    memcpy(file, EVIDENCE_HEAD, EVIDENCE_HEAD_BYTES);
    *count = EVIDENCE_HEAD_BYTES + hr__evidence__pack(evidence, file + EVIDENCE_HEAD_BYTES);
    return file;
}

uint8_t *
making_signed_text(const Hr__Evidence *evidence, size_t *count)
{
    Hr__Evidence rest = *evidence;
    rest.record = rest.k = rest.signature = (ProtobufCBinaryData){0, NULL};
    return making_pack(&rest, count);
}

void
making_add_note(struct making *making, const struct charter_document *document)
{
    THEN(making->status, making->e.n_charter == MAKING_NOTES_MAX ? STATUS_TOO_BIG : STATUS_OK);
    if (making->status == STATUS_OK) {
        making->notes[making->e.n_charter++] =
            making_copy(making, document->note.bytes, document->note.count);
    }
}

void
making_add_row(struct making *making, const struct charter_document *document, uint32_t index)
{
    struct hash proof[TREE_PROOF_HASHES_MAX];
    size_t count = 0;
    for (size_t i = 0; i < making->e.n_rows; i++) {
        if (making->rows[i]->version == document->header.version &&
            making->rows[i]->index == index &&
            strcmp(making->rows[i]->kind, charter_kind_text(document->header.kind)) == 0) {
            return;
        }
    }

    THEN(making->status, making->e.n_rows == MAKING_ROWS_MAX ? STATUS_TOO_BIG : STATUS_OK);
    THEN(making->status, charter_document_prove(document, index, proof, &count));
    if (making->status != STATUS_OK) {
        return;
    }

    Hr__ProvenRow *row = making_take(making, sizeof *row);
    hr__proven_row__init(row);
    row->kind = text_lend(charter_kind_text(document->header.kind));
    row->version = document->header.version;
    row->index = index;
    row->row = making_copy(making, document->rows[index].bytes, document->rows[index].count);
    row->proof = making_hashes(making, proof, count);
    row->n_proof = count;
    making->rows[making->e.n_rows++] = row;
}

void
making_add_roots(struct making *making)
{
    const struct charter_document *document;
    for (uint64_t v = charter_first_root(making->charter);
         (document = charter_root_version(making->charter, v)) != NULL; v++) {
        making_add_note(making, document);
        for (uint32_t i = 0; i < document->row_count; i++) {
            making_add_row(making, document, i);
        }
    }
}

void
making_add_row_of(struct making *making, enum charter_kind kind, const char *institution,
                  const char *item)
{
    uint8_t key[CHARTER_KEY_BYTES_MAX + 1];
    size_t length = strlen(institution);
    if (length + (item == NULL ? 0 : 1 + strlen(item)) > CHARTER_KEY_BYTES_MAX) {
        return; /* Names come from a log and may be too long to be any row's key. */
    }

    memcpy(key, institution, length);
    if (item != NULL) {
        key[length++] = '\0';
        memcpy(key + length, item, strlen(item));
        length += strlen(item);
    }

    uint32_t index;
    const struct charter_document *document = charter_document(making->charter, kind);
    if (document != NULL && document->whole &&
        charter_row_index(making->charter, kind, (struct view){key, length}, &index) ==
            STATUS_OK) {
        making_add_row(making, document, index);
    }
}

/* If a key of `institution` was revoked, add the rows of all members.  A majority of its
 * witnesses must have seen its checkpoint in time, and only the full list shows how many there
 * are. */
static void
add_witnesses_of_revoked(struct making *making, const char *institution)
{
    const struct charter_document *document =
        charter_document(making->charter, CHARTER_MEMBERS);
    const Hr__MemberRow *row = charter_member(making->charter, institution);
    bool revoked = false;
    for (size_t i = 0; row != NULL && i < row->n_keys; i++) {
        revoked = revoked || row->keys[i]->revoked;
    }
    for (uint32_t i = 0;
         revoked && document != NULL && document->whole && i < document->row_count; i++) {
        making_add_row(making, document, i);
    }
}

void
making_add_signers(struct making *making, const char *node, int64_t now_s)
{
    struct charter_witness witnesses[WITNESSES_MAX];
    const size_t count = charter_witnesses(making->charter, node, now_s, witnesses);
    making_add_row_of(making, CHARTER_MEMBERS, node, NULL);
    for (size_t i = 0; i < count; i++) {
        making_add_row_of(making, CHARTER_MEMBERS, witnesses[i].member->institution, NULL);
    }
    add_witnesses_of_revoked(making, node);
}

void
making_add_quality(struct making *making, const char *issuer, const char *item)
{
    char modality[IMAGING_MODALITY_CHARS];
    imaging_modality(item, modality);
    making_add_row_of(making, CHARTER_QUALITY, issuer, "");
    making_add_row_of(making, CHARTER_QUALITY, issuer, item);
    making_add_row_of(making, CHARTER_QUALITY, issuer, modality);
}
