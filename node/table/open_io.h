/* table/open_io.h: a file that holds a table, as text.  Workbooks are decoded
 * (table/workbook_io.h); text stays in its character set. */
#ifndef NODE_TABLE_OPEN_IO_H
#define NODE_TABLE_OPEN_IO_H

#include <stdbool.h>

#include "node/home/file_io.h"
#include "proto/status.h"
#include "proto/view.h"

/* The sheet that the user names for this command, or NULL. */
void table_wish_sheet(const char *sheet);

/* Read a file as file_read does.  `known` tells whether a text is a heading that the reader
 * knows; of several sheets, that with most of them is taken.  On success `error` is empty, or
 * tells the user which sheet was taken.  STATUS_MALFORMED: the workbook cannot be read. */
MUST_USE enum status table_open(const char *path, size_t bytes_max,
                                bool (*known)(struct view heading), uint8_t **out,
                                size_t *count, char error[FILE_ERROR_CHARS]);

/* The same for bytes that are in memory.  *out is allocated; a workbook is freed and replaced
 * by its text.  `path` names the file in messages. */
MUST_USE enum status table_decode(const char *path, bool (*known)(struct view heading),
                                  uint8_t **out, size_t *count, char error[FILE_ERROR_CHARS]);

/* The name of the sheet that was read last; "" if it says nothing. */
const char *table_sheet(void);

/* May a file of this name hold a table?  Is it one that is written as a workbook? */
bool table_is_name(const char *path);
bool table_is_book(const char *path);

#endif
