#include "node/core/charter/intake.h"

#include "proto/base.h"

#include "crypto/tlog/treebuild.h"
#include "node/core/charter/impl.h"
#include "store/charter.h"

struct charter_intake {
    struct charter_stored *stored;
    const struct view *rows;
    struct hash *leaves;
    struct tree_edge edge; /* the Merkle tree over the rows that have been checked so far */
    uint64_t bytes;
    size_t slice, slices; /* the index of the slice to write next, and the number of slices */
};

enum status
charter_intake_begin(struct view note, const struct view *rows, size_t row_count,
                     struct charter_intake **out)
{
    struct charter_document document = {.note = note,
                                        .whole = true,
                                        .row_count = row_count,
                                        .rows = (struct view *)(uintptr_t)rows};
    struct note parsed;
    *out = NULL;
    if (row_count <= CHARTER_SLICE_ROWS || row_count > CHARTER_ROWS_MAX ||
        note_parse(note, &parsed) != STATUS_OK ||
        charter_header_parse(parsed.text, &document.header) != STATUS_OK ||
        document.header.kind != CHARTER_QUALITY || document.header.row_count != row_count) {
        return STATUS_UNSUPPORTED;
    }

    struct charter_intake *in = xcalloc(1, sizeof *in);
    in->leaves = xcalloc(row_count, sizeof *in->leaves);
    in->stored = charter_stored_new(&document);
    in->rows = rows;
    in->slices = (row_count + CHARTER_SLICE_ROWS - 1) / CHARTER_SLICE_ROWS;
    *out = in;
    return STATUS_OK;
}

void
charter_intake_free(struct charter_intake *in)
{
    if (in == NULL) {
        return;
    }
    in->stored->written_leaves = NULL;
    charter_stored_free(in->stored);
    free(in->leaves);
    free(in);
}

const struct charter_document *
charter_intake_document(const struct charter_intake *in)
{
    return &in->stored->doc;
}

static bool
is_before(const Hr__QualityRow *a, const Hr__QualityRow *b)
{
    int order = strcmp(a->institution, b->institution);
    return order != 0 ? order < 0 : strcmp(a->item, b->item) < 0;
}

enum status
charter_intake_check(struct charter_intake *in)
{
    struct charter_stored *stored = in->stored;
    char ignored[CHARTER_REASON_CHARS];
    size_t from = (size_t)in->edge.size, left = stored->doc.row_count - from;
    size_t count = left < CHARTER_SLICE_ROWS ? left : CHARTER_SLICE_ROWS;
    enum status st = STATUS_OK;
    tree_leaf_hashes(in->rows + from, count, in->leaves + from);
    for (size_t i = from; st == STATUS_OK && i < from + count; i++) {
        in->bytes += in->rows[i].count;
        st = charter_stored_add(stored, i, in->rows[i], ignored);
        if (st == STATUS_OK && i > 0 &&
            !is_before((const Hr__QualityRow *)stored->rows[i - 1],
                       (const Hr__QualityRow *)stored->rows[i])) {
            st = STATUS_MALFORMED;
        }
        THEN(st, tree_edge_append(&in->edge, &in->leaves[i], NULL, NULL));
    }
    if (st != STATUS_OK || count < left) {
        return st != STATUS_OK ? st : STATUS_NOT_YET;
    }

    struct hash root;
    tree_edge_root(&in->edge, &root);
    return hash_equal(&root, &stored->doc.header.tree) ? STATUS_OK : STATUS_BAD_PROOF;
}

/* A slice is a range of hashes, so that it changes neighbouring pages of the store. */
enum status
charter_intake_write(const struct charter_intake *in, struct store_txn *txn)
{
    const struct charter_document *document = &in->stored->doc;
    enum status st = STATUS_OK;
    for (size_t i = 0; st == STATUS_OK && i < document->row_count; i++) {
        const uint8_t *hash = in->leaves[i].bytes;
        if ((((size_t)hash[0] << 8 | hash[1]) * in->slices) >> 16 == in->slice) {
            st = store_charter_row_put(txn, &in->leaves[i], document->rows[i]);
        }
    }
    return st;
}

uint64_t
charter_intake_slice_bytes(const struct charter_intake *in)
{
    return in->bytes / in->slices + (uint64_t)CHARTER_SLICE_ROWS * 256;
}

bool
charter_intake_written(struct charter_intake *in)
{
    if (++in->slice < in->slices) {
        return true;
    }
    in->stored->written_leaves = in->leaves;
    return false;
}
