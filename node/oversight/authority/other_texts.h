/* authority/other_texts.h: puts the texts that a table has besides its data into the form in
 * which an official is asked about them.  Pure. */
#ifndef NODE_AUTHORITY_OTHER_TEXTS_H
#define NODE_AUTHORITY_OTHER_TEXTS_H

#include "proto/base.h"

#include "node/core/table/sheet.h"

enum { OTHER_KEY_BYTES = 200 };

/* Write a short name by which an answer refers to `text`: its beginning, and a hash of all of
 * it and of `beside`.  So the answer applies to no other text. */
void other_key(const char *text, const char *beside, char out[OTHER_KEY_BYTES]);
/* Return such a key without its hash, and any other text whole. */
struct view other_key_text(const char *key);

/* If a workbook's sheet holds no table (table/workbook_io.h), remove that mark from its name,
 * and return true. */
bool other_unmark(struct sheet *part);

/* Each of these returns one allocated text, which is cut short after some pages.  It joins the
 * cells of a row, all texts of a sheet with its name, or the distinct cells of a column below
 * its heading.  Cells that are mere numbers are left out of rows and sheets. */
NEW_MEMORY char *other_of_row(const struct sheet *sheet, size_t row);
NEW_MEMORY char *other_of_sheet(const struct sheet *sheet);
/* Returns NULL if the column is empty from the row `begin` on. */
char *other_of_column(const struct sheet *sheet, size_t begin, size_t column,
                      struct view heading);

/* Whether a row is a line of comment, which begins with "#". */
bool other_is_comment(const struct sheet *sheet, size_t row);

/* Whether a text that stands alone is a note, sum or signature, and so no heading. */
bool other_is_note(const char *text);

/* Whether a row begins with a signature. */
bool other_is_signature(const struct sheet *sheet, size_t row);

/* Return the first text of a row. */
const char *other_first(const struct sheet *sheet, size_t row);

/* Like sheet_row_prefix, for a row of this sheet, whose name may be "". */
struct row_prefix other_row_prefix(const char *file, const char *sheet, uint32_t line);

/* Return the index of the last row that has several cells and is no note, or 0. */
size_t other_last_data(const struct sheet *sheet);

#endif
