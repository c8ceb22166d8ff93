/* import/sheets/table_header.h: recognizes the header rows of a table of results. */
#ifndef NODE_IMPORT_SHEETS_TABLE_HEADER_H
#define NODE_IMPORT_SHEETS_TABLE_HEADER_H

#include "node/results/import/sheets/table.h"

enum status table_warn(struct table *table, const char *reason, enum problem_cause cause);
/* Warn about the current table's columns that are inferred, unread or duplicates. */
enum status table_tell_header(struct table *table);
/* Is this row a header, alone or together with the row above?  If not, remember what it lacks,
 * for the error if no row is one. */
enum status table_try_header(struct table *table, const struct csv_row *row, bool *is_header);
/* Could this row among the results be another header?  Without a profile, result rows are
 * recognized by a long number: a patient's, a report's or a time. */
bool table_may_be_header(const struct table *table, const struct csv_row *row);

#endif
