/* import/sheets/table_header.h: recognizes the header rows of a table of results. */
#ifndef NODE_IMPORT_SHEETS_TABLE_HEADER_H
#define NODE_IMPORT_SHEETS_TABLE_HEADER_H

#include "node/results/import/sheets/table.h"

enum status table_warn(struct table *t, const char *reason);
/* Say which columns of the current table are not read, and which mean the same. */
enum status table_tell_header(struct table *t);
/* Is this row a header, alone or together with the row above?  If not, remember what it lacks,
 * for the error if no row is one. */
enum status table_try_header(struct table *t, const struct csv_row *row, bool *is_header);
/* Can this line between results be a header?  Results have a number of many digits: of a
 * person, a report or a time. */
bool table_may_be_header(const struct table *t, const struct csv_row *row);

#endif
