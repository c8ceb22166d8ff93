#include "node/results/source/rows.h"

#include "proto/encoding/csv.h"
#include "proto/list.h"
#include "proto/memory.h"

/* Store one line of texts; line 0 has the headings. */
static enum status
store_line(struct rows *rows, size_t line, const struct view *cells)
{
    size_t bytes = 0;
    for (size_t i = 0; i < rows->width; i++) {
        if (cells[i].count > CSV_CELL_BYTES_MAX) {
            return STATUS_TOO_BIG;
        }
        bytes += cells[i].count + 1;
    }

    list_grow(&rows->starts, &rows->start_room, (line + 1) * rows->width, sizeof *rows->starts);
    list_grow(&rows->texts, &rows->room, rows->used + bytes, 1);
    for (size_t i = 0; i < rows->width; i++) {
        rows->starts[line * rows->width + i] = rows->used;
        for (size_t k = 0; k < cells[i].count; k++) {
            const uint8_t byte = cells[i].bytes[k];
            const bool control = byte < ' ' && byte != '\t' && byte != '\n' && byte != '\r';
            rows->texts[rows->used++] = (char)(control ? ' ' : byte);
        }
        rows->texts[rows->used++] = '\0';
    }
    return STATUS_OK;
}

enum status
rows_begin(struct rows *rows, const struct view *headings, size_t width)
{
    assert(rows->used == 0);
    if (width > CSV_COLUMNS_MAX) {
        return STATUS_TOO_BIG;
    }
    rows->width = width;
    return store_line(rows, 0, headings);
}

enum status
rows_add(struct rows *rows, const struct view *cells)
{
    TRY(store_line(rows, rows->count + 1, cells));
    rows->count++;
    return STATUS_OK;
}

const char *
rows_heading(const struct rows *rows, size_t column)
{
    assert(column < rows->width);
    return rows->texts + rows->starts[column];
}

const char *
rows_cell(const struct rows *rows, size_t row, size_t column)
{
    assert(row < rows->count && column < rows->width);
    return rows->texts + rows->starts[(row + 1) * rows->width + column];
}

static const struct view *
view_line(const struct rows *rows, size_t line, struct view *out)
{
    for (size_t i = 0; i < rows->width; i++) {
        out[i] = text_view(rows->texts + rows->starts[line * rows->width + i]);
    }
    return out;
}

const struct view *
rows_headings(const struct rows *rows, struct view *out)
{
    return view_line(rows, 0, out);
}

const struct view *
rows_cells(const struct rows *rows, size_t row, struct view *out)
{
    assert(row < rows->count);
    return view_line(rows, row + 1, out);
}

/* Write a cell in quotes, and return its end. */
static uint8_t *
put_cell(uint8_t *out, const char *text)
{
    *out++ = '"';
    for (const char *at = text; *at != '\0'; at++) {
        if (at[0] == '\r' && at[1] == '\n') {
            continue;
        }
        if (*at == '"') {
            *out++ = '"';
        }
        *out++ = *at == '\n' || *at == '\r' ? CSV_BREAK : (uint8_t)*at;
    }
    *out++ = '"';
    return out;
}

uint8_t *
rows_csv(const struct rows *rows, size_t *count)
{
    static const uint8_t byte_order_mark[] = {0xEF, 0xBB, 0xBF};
    const size_t cells = (rows->count + 1) * rows->width;
    uint8_t *text = xmalloc(sizeof byte_order_mark + 2 * rows->used + cells + 1);
    memcpy(text, byte_order_mark, sizeof byte_order_mark);
    uint8_t *end = text + sizeof byte_order_mark;
    for (size_t i = 0; i < cells; i++) {
        end = put_cell(end, rows->texts + rows->starts[i]);
        *end++ = (i + 1) % rows->width == 0 ? '\n' : ',';
    }
    *end = '\0';
    *count = (size_t)(end - text);
    return text;
}

void
rows_free(struct rows *rows)
{
    free(rows->starts);
    free(rows->texts);
    *rows = (struct rows){0};
}
