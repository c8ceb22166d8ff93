/* erase/table_rows.h: cuts one patient's rows out of a table whose columns are unknown.  Pure.
 */
#ifndef NODE_ERASE_TABLE_ROWS_H
#define NODE_ERASE_TABLE_ROWS_H

#include "proto/base.h"

typedef bool patient_test(const void *user, struct view text);

/* Remove her rows in place, and return the size of the rest.  A table may name a patient only
 * in her first row, so her rows last until that column has another person's number.  Returns 0
 * if the text is no table with a row for each result, or has nobody else.
 *
 * *is_exact says that each removed row names her, so that nobody else has lost one. */
size_t table_rows_cut(uint8_t *text, size_t bytes, patient_test *names_her, const void *user,
                      bool *is_exact);

#endif
