/* table/book_io.h: a decoded workbook.  The decoder of each format fills it in any order, and
 * table/workbook_io.c writes it as text.  Rows and columns count from 0. */
#ifndef NODE_TABLE_BOOK_IO_H
#define NODE_TABLE_BOOK_IO_H

#include "proto/base.h"

#include "node/core/table/workbook_io.h"

enum {
    BOOK_SHEETS_MAX = 1024,
    BOOK_NAME_BYTES = 256,
    BOOK_ROWS_MAX = 2500000,
    BOOK_BYTES_MAX = 256 * 1024 * 1024 /* the limit on the total text of a workbook */
};

/* The kinds of book_cell, in the order in which they are written within a row. */
enum book_kind { BOOK_HIDDEN, BOOK_STRUCK, BOOK_REMARK, BOOK_TEXT };

struct book_cell {
    uint32_t row, at, count; /* `at` and `count` locate the cell's text in book.texts. */
    uint16_t column;
    uint8_t kind;
};

struct book_area {
    uint32_t row, column, last_row, last_column;
};

struct book_sheet {
    char name[BOOK_NAME_BYTES];
    bool hidden;
    struct book_cell *cells;
    size_t cell_count, cell_room;
    struct book_area *merged;
    size_t merged_count, merged_room;
    /* Why the sheet cannot be read, or "".  This is an error only if the sheet is selected. */
    char fault[300];
};

/* A workbook that is being decoded.  After the first failure, `status` stays set and no more
 * text or cells are added, so decoders need to check it only now and then. */
struct book {
    struct book_sheet sheets[BOOK_SHEETS_MAX], *sheet; /* `sheet` is the one being filled. */
    size_t sheet_count;
    uint8_t *texts;
    size_t used, room, cell_count;
    size_t begin; /* the offset in `texts` of the text that is being assembled */
    /* whether the current text's last piece is superscript, and whether any piece is struck
     * out */
    bool raised, struck;
    bool days_from_1904;
    enum status status;
    const char *why;
};

/* Whether a piece of text is superscript (`raised`) or struck out. */
struct book_font {
    bool raised, struck;
};

/* A finished text in book.texts, which several cells may share. */
struct book_text {
    uint32_t at, count;
    bool struck;
};

void book_fail(struct book *book, enum status st, const char *why);
void book_damaged(struct book *book);
/* Call list_grow, unless the book has failed; return false in that case. */
bool book_grow(struct book *book, void *list, size_t *room, size_t count, size_t each);

/* Begin a sheet. */
void book_sheet(struct book *book, struct view name, bool hidden);
/* Mark the current sheet as unreadable because of one cell.  Only the first fault is kept. */
void book_fault(struct book *book, uint32_t row, uint32_t column, const char *why);

/* book_piece appends to the current text, and book_end finishes that text.  Superscript digits
 * after a digit become a power: 10^3. */
void book_piece(struct book *book, struct view text, struct book_font font);
struct book_text book_end(struct book *book);

/* book_put puts a finished text into a cell of the current sheet. book_number appends a
 * formatted number to the current text. */
void book_put(struct book *book, uint32_t row, uint32_t column, enum book_kind kind,
              struct book_text text);
void book_number(struct book *book, double number, const char *format, bool days_from_1904);
void book_hide(struct book *book, uint32_t row);
void book_merge(struct book *book, struct book_area area);

/* Repeat merged cells in each of their rows, and sort the cells by row, kind and column. */
void book_settle(struct book *book, struct book_sheet *sheet);
void book_free(struct book *book);

/* The decoders of .xlsx and .xls files. */
void xlsx_read(struct view file, struct book *book);
void xls_read(struct view file, struct book *book);
/* The decoders of HTML and of Excel 2003 XML, which take UTF-8. */
void page_read(struct view text, struct book *book);
void xml2003_read(struct view text, struct book *book);

/* Load the code pages that xls_read may need, for the rest of this process. */
void xls_load_code_pages(void);
/* Is the file one of bare records, as Excel 2 to 4 and old hospital systems write? */
bool xls_is_bare(struct view file);
/* Is this the name of an element of HTML? */
bool page_is_element(struct view name);

#endif
