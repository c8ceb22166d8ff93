/* source/rows.h: a table of text cells, which is what every source delivers.  Pure. */
#ifndef NODE_SOURCE_ROWS_H
#define NODE_SOURCE_ROWS_H

#include "proto/base.h"

/* How a database delivers a column. */
enum storage { STORAGE_TEXT, STORAGE_BITS, STORAGE_BYTES };

/* A table that owns copies of its texts.  Start with it zeroed.  The texts are UTF-8, except
 * for a database's cells before cells_decode. */
struct rows {
    size_t width, count; /* the numbers of columns and of data rows */
    size_t *starts;      /* where each heading, and then each cell, begins in `texts` */
    size_t start_room;
    char *texts;
    size_t used, room;
    uint8_t storage[CSV_COLUMNS_MAX]; /* the enum storage of each column */
};

/* Set the headings, once and before any row.  STATUS_TOO_BIG: there are more than
 * CSV_COLUMNS_MAX. */
MUST_USE enum status rows_begin(struct rows *rows, const struct view *headings, size_t width);

/* Append a row of `width` cells.  Control characters other than tabs and line breaks become
 * blanks.  STATUS_TOO_BIG: a cell exceeds CSV_CELL_BYTES_MAX. */
MUST_USE enum status rows_add(struct rows *rows, const struct view *cells);

/* Return a heading or a cell.  The pointer is valid until the table changes. */
const char *rows_heading(const struct rows *rows, size_t column);
const char *rows_cell(const struct rows *rows, size_t row, size_t column);
/* Fill `out` with all headings, or with all cells of a row, and return it. */
const struct view *rows_headings(const struct rows *rows, struct view *out);
const struct view *rows_cells(const struct rows *rows, size_t row, struct view *out);

/* Write the table as CSV, which import_bytes reads.  Row i is record i + 2 of the import, even
 * if cells have line breaks.  The caller frees the text. */
MUST_USE uint8_t *rows_csv(const struct rows *rows, size_t *count);

/* Free the table and leave it zeroed. */
void rows_free(struct rows *rows);

#endif
