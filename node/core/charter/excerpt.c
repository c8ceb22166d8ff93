#include "node/core/charter/excerpt.h"

#include "proto/base.h"

struct reader {
    struct store_txn *txn;
    struct hash *leaves;
    size_t count;
    enum status status; /* the first failure */
};

/* Return the institution of a row.  A checked row begins with that field, whose length takes
 * one byte. */
static struct view
institution_at(struct reader *reader, size_t index, struct view *row)
{
    static_assert(INSTITUTION_CHARS_MAX < 128, "the length is a varint of one byte");
    THEN(reader->status, store_charter_row_by_hash(reader->txn, &reader->leaves[index], row));
    if (reader->status == STATUS_NOT_FOUND ||
        (reader->status == STATUS_OK && (row->count < 2 || row->count - 2 < row->bytes[1]))) {
        reader->status = STATUS_CORRUPT;
    }
    return reader->status == STATUS_OK ? (struct view){row->bytes + 2, row->bytes[1]}
                                       : text_view("");
}

/* Return the index of the first row after `from` that belongs to another institution, or
 * reader->count.  Hospitals have similar numbers of rows, so the search begins `guess` rows
 * ahead. */
static size_t
end_of(struct reader *reader, size_t from, struct view institution, size_t guess)
{
    size_t inside = from, outside = reader->count, step = 1, at = from + guess;
    while (inside + 1 < outside && reader->status == STATUS_OK) {
        struct view row;
        at = at > inside && at < outside ? at : inside + (outside - inside) / 2;
        if (view_equal(institution_at(reader, at, &row), institution)) {
            inside = at;
            at += step;
        } else {
            outside = at;
            at -= step < at ? step : at;
        }
        step *= step < reader->count ? 2 : 1;
    }
    return outside;
}

enum status
charter_excerpt_read(struct store_txn *txn, const struct store_charter_key *key,
                     struct view note, uint32_t row_count, const char *institution,
                     struct charter_document *out)
{
    struct reader reader = {txn, xcalloc((size_t)row_count + 1, sizeof *reader.leaves),
                            row_count, STATUS_OK};
    struct note parsed;
    *out = (struct charter_document){.note = note,
                                     .rows = xcalloc((size_t)row_count + 1, sizeof *out->rows),
                                     .indexes =
                                         xcalloc((size_t)row_count + 1, sizeof *out->indexes)};
    if (note_parse(note, &parsed) != STATUS_OK ||
        charter_header_parse(parsed.text, &out->header) != STATUS_OK ||
        out->header.row_count != row_count) {
        reader.status = STATUS_CORRUPT;
    } else {
        reader.status = store_charter_leaves(txn, key, 0, reader.leaves, &reader.count);
    }

    for (size_t at = 0, length = 1; reader.status == STATUS_OK && at < reader.count;
         at += length) {
        struct view whose = institution_at(&reader, at, &out->rows[out->row_count]);
        out->indexes[out->row_count++] = (uint32_t)at;
        length = text_is(whose, institution) ? 1 : end_of(&reader, at, whose, length) - at;
    }

    free(reader.leaves);
    if (reader.status != STATUS_OK) {
        charter_document_free(out);
    }
    return reader.status;
}
