/* table/sheet_builder.h: builds a table in memory, for code that also reads tables from files.
 * Pure. */
#ifndef NODE_TABLE_SHEET_BUILDER_H
#define NODE_TABLE_SHEET_BUILDER_H

#include "node/core/table/sheet.h"

/* A zeroed builder is empty. */
struct sheet_builder {
    struct sheet sheet;
};

/* Begin a row with these cells. */
#define SHEET_ROW(builder, ...)                                                                \
    sheet_builder_row(builder, (const char *const[]){__VA_ARGS__, NULL})
void sheet_builder_row(struct sheet_builder *builder, const char *const *cells);
/* Add a UTF-8 copy of `text`, without the blanks at its ends, to the last row. */
void sheet_builder_cell(struct sheet_builder *builder, const char *text);
/* Add an element to the last cell, which is a list separated by semicolons. */
void sheet_builder_element(struct sheet_builder *builder, const char *text);
void sheet_builder_free(struct sheet_builder *builder);

#endif
