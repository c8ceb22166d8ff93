/* office/tables.h: the tables that an office uploads: names of departments and physicians, and
 * prices.  Every row of an upload is taken, found to repeat another, or refused with a reason.
 *
 * A table is kept as a JSON object (proto/FORMATS.md).  Its member "rows" holds arrays of
 * OFFICE_CELLS texts, sorted by key.  Pure. */
#ifndef NODE_OFFICE_TABLES_H
#define NODE_OFFICE_TABLES_H

#include "proto/base.h"

#include "node/core/table/sheet.h"
#include "node/results/import/codes/order_items.h"

enum office_list { OFFICE_DEPARTMENTS, OFFICE_PHYSICIANS, OFFICE_PRICES, OFFICE_LISTS };

/* The cells of a row in each uploaded table:
 *
 *              key            value  extra
 * departments  national code  name   "no" if it is not ranked, "yes" if it is, or ""
 * physicians   staff number   name   department
 * prices       item code      yuan   first day, or "" */
enum office_cell { OFFICE_KEY, OFFICE_VALUE, OFFICE_EXTRA, OFFICE_CELLS };

enum {
    OFFICE_LIST_ROWS_MAX = 100000,
    OFFICE_REFUSED_KEPT = 2000, /* the most refused rows to list; others are only counted */
    OFFICE_TEXT_CHARS = 200,
    OFFICE_ERROR_CHARS = 700
};

/* Return the table's name in URLs and file names: "departments", "physicians" or "prices". */
const char *office_list_name(enum office_list list);
bool office_list_is_heading(struct view heading);

/* Read each sheet of an upload.  `orders` resolves the names in a price list.  On success *out
 * is a new reference, even if every row was refused.  After STATUS_MALFORMED or STATUS_TOO_BIG,
 * `error` says what is wrong. */
MUST_USE enum status office_list_read(enum office_list list, const struct sheet *book,
                                      const struct ordered_book *orders, json_t **out,
                                      char error[OFFICE_ERROR_CHARS]);

/* Return the row with this key, or NULL; `table` may be NULL.  A numeric key also finds a row
 * that lacks its leading zeros, which spreadsheets drop, and any other key a row that differs
 * only in the case of its letters. */
const json_t *office_list_find(const json_t *table, const char *key);
/* A cell of a row; "" if the row is NULL. */
const char *office_list_cell(const json_t *row, enum office_cell cell);

/* Return whether the department with this code is ranked.  Unless its row of the uploaded table
 * says otherwise, the emergency department (code 20) is not, because the rules allow most of
 * its repeats.  `row` may be NULL. */
bool office_department_is_ranked(const json_t *row, const char *code);

#endif
