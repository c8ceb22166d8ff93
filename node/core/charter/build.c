/* charter/build.c: see charter/build.h. */
#include "node/core/charter/build.h"

#include <stdio.h>
#include <stdlib.h>

#include "node/core/charter/impl.h"
#include "proto/list.h"
#include "proto/memory.h"
#include "proto/text.h"
#include "proto/words.h"

struct built_row {
    uint8_t key[CHARTER_KEY_BYTES_MAX];
    size_t key_count;
    struct view packed;
};

static int
compare_rows(const void *a, const void *b)
{
    const struct built_row *x = a, *y = b;
    return view_compare((struct view){x->key, x->key_count},
                        (struct view){y->key, y->key_count});
}

static enum status
pack_rows(enum charter_kind kind, ProtobufCMessage *const *rows, size_t count,
          struct built_row *built, char *reason)
{
    for (size_t i = 0; i < count; i++) {
        if (!charter_row_key_fits(kind, rows[i])) {
            return charter_say(reason, STATUS_TOO_BIG,
                               _("row %zu: its name or code is too long"), i + 1);
        }
        size_t bytes = protobuf_c_message_get_packed_size(rows[i]);
        if (bytes > CHARTER_ROW_BYTES_MAX) {
            return charter_say(reason, STATUS_TOO_BIG, _("row %zu is too big"), i + 1);
        }
        uint8_t *packed = xmalloc(bytes + 1);
        built[i].packed = (struct view){packed, protobuf_c_message_pack(rows[i], packed)};
        built[i].key_count = charter_row_key(kind, rows[i], built[i].key);
    }
    list_sort(built, count, sizeof *built, compare_rows);
    return STATUS_OK;
}

/* Encode the file, then decode it to check that it is a valid document. */
static enum status
encode_file(struct view note, const struct view *rows, size_t count, uint8_t **file,
            size_t *file_count, char *reason)
{
    struct charter_document d;
    size_t bytes = charter_file_bytes(note, rows, count);
    if (bytes > CHARTER_FILE_BYTES_MAX) {
        return charter_say(reason, STATUS_TOO_BIG, _("the document is too big"));
    }
    uint8_t *out = xmalloc(bytes);
    charter_file_encode(note, rows, count, out);
    enum status st = charter_document_decode((struct view){out, bytes}, &d, reason);
    charter_document_free(&d);
    if (st != STATUS_OK) {
        free(out);
        return st;
    }
    *file = out;
    *file_count = bytes;
    return STATUS_OK;
}

enum status
charter_build(struct charter_header *header, ProtobufCMessage *const *rows, size_t row_count,
              uint8_t **file, size_t *file_count, char reason[CHARTER_REASON_CHARS])
{
    uint8_t note[CHARTER_TEXT_BYTES_MAX + 1];
    size_t note_count;
    struct built_row *built = NULL;
    struct view *packed = NULL;
    enum status st;
    *file = NULL;
    *file_count = 0;
    reason[0] = '\0';
    if (row_count > CHARTER_ROWS_MAX) {
        return charter_say(reason, STATUS_TOO_BIG, _("over %d rows"), CHARTER_ROWS_MAX);
    }
    built = xcalloc(row_count + 1, sizeof *built);
    packed = xcalloc(row_count + 1, sizeof *packed);
    if ((st = pack_rows(header->kind, rows, row_count, built, reason)) != STATUS_OK) {
        goto cleanup;
    }
    for (size_t i = 0; i < row_count; i++) {
        packed[i] = built[i].packed;
    }
    header->row_count = (uint32_t)row_count;
    charter_rows_root(packed, row_count, &header->tree);
    charter_header_encode(header, note, &note_count);
    note[note_count++] = '\n';
    st = encode_file((struct view){note, note_count}, packed, row_count, file, file_count,
                     reason);
cleanup:
    for (size_t i = 0; i < row_count; i++) {
        free((void *)(uintptr_t)built[i].packed.bytes);
    }
    free(built);
    free(packed);
    return st;
}

enum status
charter_sign(struct view file, const struct note_signer *signer, uint8_t **out,
             size_t *out_count, char reason[CHARTER_REASON_CHARS])
{
    struct charter_document d;
    struct note note;
    uint8_t line[NOTE_LINE_BYTES_MAX], *more = NULL;
    size_t line_count = 0, count = 0;
    *out = NULL;
    *out_count = 0;
    enum status st = charter_document_decode(file, &d, reason);
    if (st != STATUS_OK) {
        return st;
    }
    if (charter_note_has(d.note, signer->key.id, text_view(signer->key.name))) {
        st = charter_say(reason, STATUS_EXISTS, _("%s has signed already"), signer->key.name);
        goto cleanup;
    }
    more = xmalloc(NOTE_BYTES_MAX);
    if ((st = charter_note_read(d.note, &note)) == STATUS_OK) {
        if (note.signature_count == 0) {
            st = note_sign(signer, note.text, more, NOTE_BYTES_MAX, &count);
        } else if ((st = note_sign_line(signer, note.text, line, sizeof line, &line_count)) ==
                   STATUS_OK) {
            st = note_add_line(d.note, (struct view){line, line_count}, more, NOTE_BYTES_MAX,
                               &count);
        }
    }
    if (st == STATUS_OK) {
        st = encode_file((struct view){more, count}, d.rows, d.row_count, out, out_count,
                         reason);
    } else {
        snprintf(reason, CHARTER_REASON_CHARS, _("cannot sign: %s"), status_text(st));
    }
cleanup:
    free(more);
    charter_document_free(&d);
    return st;
}

uint8_t *
charter_file_make(struct view note, const struct view *rows, size_t row_count, size_t *count)
{
    *count = charter_file_bytes(note, rows, row_count);
    uint8_t *file = xmalloc(*count);
    charter_file_encode(note, rows, row_count, file);
    return file;
}
