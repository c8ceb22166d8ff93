#include "proto/encoding/csv.h"

#include <csv.h>
#include <stdlib.h>
#include <string.h>

#include "proto/limits.h"
#include "proto/list.h"
#include "proto/memory.h"
#include "proto/text.h"
#include "proto/words.h"

enum {
    CELLS_FIRST_BYTES = 1024,
    CELL_BLOCK_BYTES = 64 * 1024
}; /* by default libcsv grows by 128 bytes at a time */

static const char marks[] = {',', ';', '\t'};
const uint8_t csv_merged[1];

struct reader {
    struct csv_row marked; /* what the marks say of the current row */
    enum status (*row)(void *user, const struct csv_row *r);
    void *user;
    enum status status;
    uint32_t row_line;
    const uint8_t *row_start, *row_end;
    uint8_t *bytes; /* the cells of the row, one after another */
    size_t used, room, count;
    size_t *starts; /* where each cell begins in `bytes`, and where the last one ends */
    struct view *cells;
    bool row_done; /* the line just read completed its row */
    bool strict;
};

static void
take_cell(void *cell, size_t n, void *user)
{
    struct reader *r = user;
    if (r->status != STATUS_OK) {
        return;
    }
    if (r->count == CSV_COLUMNS_MAX || n > CSV_CELL_BYTES_MAX) {
        r->status = STATUS_TOO_BIG;
        return;
    }
    list_grow(&r->bytes, &r->room, r->used + n, 1);
    if (n > 0) {
        memcpy(r->bytes + r->used, cell, n);
    }
    for (uint8_t *at = r->bytes + r->used, *end = at + n;
         !r->strict && (at = memchr(at, CSV_BREAK, (size_t)(end - at))) != NULL;) {
        *at = '\n';
    }
    r->used += n;
    r->count++;
    r->starts[r->count] = r->used;
}

static void
take_row(int end, void *user)
{
    struct reader *r = user;
    (void)end;
    r->row_done = true;
    if (r->status != STATUS_OK) {
        return;
    }
    size_t filled = 0;
    for (size_t i = 0; i < r->count; i++) {
        struct view cell = {r->bytes + r->starts[i], r->starts[i + 1] - r->starts[i]};
        r->cells[i] = r->strict ? cell : text_trim(cell);
        if (!r->strict && cell.count == 1 && cell.bytes[0] == CSV_MERGED) {
            r->cells[i] = (struct view){csv_merged, 0};
        }
        filled += r->cells[i].count;
    }
    if (filled > 0 || r->strict) {
        struct csv_row row = r->marked;
        row.line = r->row_line;
        row.count = r->count;
        row.cells = r->cells;
        row.raw = (struct view){r->row_start, (size_t)(r->row_end - r->row_start)};
        r->status = r->row(r->user, &row);
    }
    r->used = 0;
    r->count = 0;
}

/* Length of the first line with its end: LF, CR or CRLF. */
static size_t
line_length(struct view v)
{
    for (size_t i = 0; i < v.count; i++) {
        if (v.bytes[i] == '\n') {
            return i + 1;
        }
        if (v.bytes[i] == '\r') {
            return i + 1 < v.count && v.bytes[i + 1] == '\n' ? i + 2 : i + 1;
        }
    }
    return v.count;
}

/* Take the marks off the first line of a row. */
static struct view
take_marks(struct csv_row *row, struct view line)
{
    row->hidden = line.count > 0 && line.bytes[0] == CSV_HIDDEN;
    line = view_from(line, row->hidden);
    row->struck = line.count > 0 && line.bytes[0] == CSV_STRUCK;
    line = view_from(line, row->struck);
    const uint8_t *end = line.count > 1 && line.bytes[0] == CSV_REMARK
                             ? memchr(line.bytes + 1, CSV_REMARK, line.count - 1)
                             : NULL;
    size_t taken = end == NULL ? 0 : (size_t)(end + 1 - line.bytes);
    row->remark = (struct view){line.bytes + (taken > 0), taken > 0 ? taken - 2 : 0};
    return view_from(line, taken);
}

static enum status
read_rows(struct view text, char delimiter, bool strict,
          enum status (*row)(void *user, const struct csv_row *r), void *user,
          struct csv_error *error)
{
    struct csv_parser parser;
    *error = (struct csv_error){0};
    if (csv_init(&parser, strict ? CSV_STRICT | CSV_STRICT_FINI : 0) != 0) {
        return STATUS_NO_MEMORY;
    }
    csv_set_delim(&parser, (unsigned char)delimiter);
    csv_set_blk_size(&parser, CELL_BLOCK_BYTES);

    /* A table's rows are also read singly, so clearing these arrays would cost much. */
    struct reader *r =
        &(struct reader){.row = row,
                         .user = user,
                         .bytes = xmalloc(CELLS_FIRST_BYTES),
                         .room = CELLS_FIRST_BYTES,
                         .starts = xmalloc((CSV_COLUMNS_MAX + 1) * sizeof(size_t)),
                         .cells = xmalloc(CSV_COLUMNS_MAX * sizeof(struct view)),
                         .strict = strict};
    r->starts[0] = 0;
    uint32_t line = 0;
    size_t open_bytes = 0; /* bytes of a row that continues on the next line, within quotes */
    while (text.count > 0 && r->status == STATUS_OK) {
        struct view one = {text.bytes, line_length(text)};
        text = view_from(text, one.count);
        line++;
        if (open_bytes == 0 && !strict && one.bytes[0] == CSV_SHEET) {
            r->marked.sheet++;
            r->marked.sheet_name = text_trim(view_from(one, 1));
            line = 0;
            continue;
        }
        if (open_bytes == 0) {
            r->row_line = line;
            r->row_start = one.bytes;
            one = strict ? one : take_marks(&r->marked, one);
        }
        r->row_end = one.bytes + one.count;
        r->row_done = false;
        if (csv_parse(&parser, one.bytes, one.count, take_cell, take_row, r) != one.count) {
            r->status = csv_error(&parser) == CSV_ENOMEM ? STATUS_NO_MEMORY : STATUS_MALFORMED;
        }
        /* libcsv calls nobody for an empty line. */
        bool between = r->row_done || (open_bytes == 0 && text_trim(one).count == 0);
        open_bytes = between ? 0 : open_bytes + one.count;
        if (open_bytes > (size_t)CSV_CELL_BYTES_MAX * 4 && r->status == STATUS_OK) {
            r->status = STATUS_TOO_BIG;
        }
    }
    if (r->status == STATUS_OK &&
        open_bytes > 0) { /* the last line had no end, or a quote is open */
        r->row_done = false;
        (void)csv_parse(&parser, "\n", 1, take_cell, take_row, r);
        r->status = r->status == STATUS_OK && !r->row_done ? STATUS_MALFORMED : r->status;
    }
    error->line = r->row_line;
    error->reason = r->status == STATUS_MALFORMED && strict
                        ? _("a quotation mark stands where none may, or is never closed")
                    : r->status == STATUS_MALFORMED
                        ? _("a quoted cell is never closed; the rows "
                            "from here on were not read")
                    : r->status == STATUS_TOO_BIG
                        ? _("a row has more than 512 cells, or a cell more than 16 MiB")
                        : status_text(r->status);
    enum status st = r->status;
    csv_free(&parser);
    free(r->bytes);
    free(r->starts);
    free(r->cells);
    return st;
}

enum status
csv_read(struct view text, char delimiter,
         enum status (*row)(void *user, const struct csv_row *r), void *user,
         struct csv_error *error)
{
    return read_rows(text, delimiter, false, row, user, error);
}

enum status
csv_read_strict(struct view text, enum status (*row)(void *user, const struct csv_row *r),
                void *user, struct csv_error *error)
{
    return read_rows(text, ',', true, row, user, error);
}

/* Count the possible delimiters of one line, outside quotes; return where the next line
 * begins. */
static size_t
count_marks(struct view text, size_t counts[3])
{
    bool quoted = false;
    size_t i = 0;
    for (; i < text.count && (quoted || (text.bytes[i] != '\n' && text.bytes[i] != '\r'));
         i++) {
        quoted = quoted != (text.bytes[i] == '"');
        for (size_t k = 0; k < 3 && !quoted; k++) {
            counts[k] += text.bytes[i] == (uint8_t)marks[k];
        }
    }
    return i + 1;
}

/* Do all of the first lines, from the first one on that has the mark, have as many of it? */
static bool
is_steady(struct view text, size_t mark)
{
    size_t each = 0, lines = 0;
    for (size_t read = 0; read < 30 && text.count > 0; read++) {
        size_t counts[3] = {0}, n = count_marks(text, counts);
        if (n > 1 && (counts[mark] > 0 || each > 0)) {
            if (each > 0 && counts[mark] != each) {
                return false;
            }
            each = counts[mark];
            lines++;
        }
        n = n > text.count ? text.count : n;
        text = view_from(text, n);
    }
    return lines > 1;
}

char
csv_delimiter(struct view text)
{
    struct view whole = text;
    size_t best = 0;
    for (size_t most = 0, lines = 0; most < 2 && lines < 30 && text.count > 0; lines++) {
        size_t counts[3] = {0}, n = count_marks(text, counts);
        for (size_t k = 0; k < 3; k++) { /* a title line has at most one */
            best = counts[k] > most ? k : best;
            most = counts[k] > most ? counts[k] : most;
        }
        n = n > text.count ? text.count : n;
        text = view_from(text, n);
    }
    /* A list in a cell (葡萄糖;钠;钾) may have more of another mark than a table of two
     * columns. */
    if (!is_steady(whole, best)) {
        for (size_t k = 0; k < 3; k++) {
            if (k != best && is_steady(whole, k)) {
                return marks[k];
            }
        }
    }
    return marks[best];
}
