/* csv.h: rows of a CSV file, over libcsv.
 * Source: RFC 4180, with what spreadsheets write: any line end, comma, semicolon
 * or tab.  Pure.  The text must be UTF-8 (proto/encoding/charset.h comes first). */
#ifndef PROTO_CSV_H
#define PROTO_CSV_H

#include "proto/status.h"
#include "proto/view.h"

/* What a workbook shows beyond the texts of its cells travels in control characters, which
 * csv_read takes out.  The first four stand at the beginning of a row, in this order. */
enum csv_mark {
    CSV_SHEET = 0x10,  /* the rest of the line names a sheet, whose rows count from 1 again */
    CSV_HIDDEN = 0x11, /* the row is hidden, by hand or by a filter */
    CSV_STRUCK = 0x12, /* a text of the row is struck out */
    CSV_REMARK = 0x14, /* two of them enclose the comments of the row's cells */
    CSV_MERGED = 0x13, /* a whole cell: the cell to its left covers it */
    CSV_BREAK = 0x0B   /* a line break within a cell, which does not count as a line */
};
/* The bytes of an empty cell that the cell to its left covers. */
extern const uint8_t csv_merged[1];

struct csv_row {
    uint32_t line;            /* line of the file where the row begins, from 1 */
    size_t count;             /* cells */
    const struct view *cells; /* blanks at their ends are gone; valid in the callback */
    struct view raw;          /* the row as it stands in the text */
    uint32_t sheet;           /* how many sheets have begun */
    struct view sheet_name, remark;
    bool hidden, struck;
};

struct csv_error {
    uint32_t line;
    const char *reason; /* static */
};

/* Call `row` for each row that is not empty.  If it returns anything but STATUS_OK, reading
 * ends with that status.
 *
 * STATUS_OK        read to the end.
 * STATUS_MALFORMED a quote is never closed; *error says where it began.
 * STATUS_TOO_BIG   more than CSV_COLUMNS_MAX cells or a cell above
 *                  CSV_CELL_BYTES_MAX; *error says where.
 * STATUS_NO_MEMORY */
MUST_USE enum status csv_read(struct view text, char delimiter,
                              enum status (*row)(void *user, const struct csv_row *r),
                              void *user, struct csv_error *error);

/* The same for tables that programs write: a comma, cells as they stand, rows without text,
 * too, and quotes only as RFC 4180 has them. */
MUST_USE enum status csv_read_strict(struct view text,
                                     enum status (*row)(void *user, const struct csv_row *r),
                                     void *user, struct csv_error *error);

/* Return the delimiter: comma, semicolon or tab, whichever is most frequent outside quotes
 * in the first line.  A line with fewer than two of them is a title and is skipped. */
char csv_delimiter(struct view text);

#endif
