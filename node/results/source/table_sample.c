#include "node/results/source/table_sample.h"

#include "node/core/table/columns.h"

enum { TITLE_ROWS_MAX = 30 };

/* The header is the first row that is about as wide as the widest.  Titles are narrower. */
static size_t
find_header(const struct sheet *sheet)
{
    size_t widest = 0, row = 0;
    for (size_t i = 0; i < sheet->row_count && i < TITLE_ROWS_MAX; i++) {
        widest = sheet_filled(sheet, i) > widest ? sheet_filled(sheet, i) : widest;
    }
    while (4 * sheet_filled(sheet, row) < 3 * widest) {
        row++;
    }
    return row;
}

static bool
repeats_headings(const struct rows *rows, const struct sheet *sheet, size_t row)
{
    bool same = sheet->rows[row].count == rows->width;
    for (size_t i = 0; same && i < rows->width; i++) {
        same = strcmp(rows_heading(rows, i), sheet_cell(sheet, row, i)) == 0;
    }
    return same;
}

/* Add the rows of a sheet, unless the sample has other headings already. */
static enum status
add_sheet(struct rows *rows, const struct sheet *sheet)
{
    struct view cells[CSV_COLUMNS_MAX];
    const size_t header = find_header(sheet);
    if (rows->width == 0 && sheet_filled(sheet, header) >= 3) {
        TRY(rows_begin(rows, cells, sheet_cells(sheet, header, cells)));
    }
    if (!repeats_headings(rows, sheet, header)) {
        return STATUS_OK;
    }

    for (size_t row = header + 1; row < sheet->row_count && rows->count < SAMPLE_ROWS_MAX;
         row++) {
        for (size_t i = 0; i < rows->width; i++) {
            cells[i] = text_view(sheet_cell(sheet, row, i));
        }
        if (!repeats_headings(rows, sheet, row) && !columns_is_note(cells, rows->width)) {
            TRY(rows_add(rows, cells));
        }
    }
    return STATUS_OK;
}

enum status
sample_add_table(struct rows *rows, const char *name, struct view text,
                 char error[SHEET_PLACE_CHARS])
{
    struct sheet all = {0}, part;
    enum status st = sheet_read(text, name, &all, error, SHEET_PLACE_CHARS);
    for (size_t at = 0; st == STATUS_OK && sheet_part(&all, &at, &part);) {
        st = part.row_count == 0 ? STATUS_OK : add_sheet(rows, &part);
    }
    sheet_free(&all);
    return st;
}
