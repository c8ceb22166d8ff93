/* import/codes/dictionary.h: converts the order dictionary of a hospital's information system
 * into `order` rows of the code map.  A code maps to its order's name.  A name maps to its
 * member tests, or to "-" for a drug or fee.  So the operator's answer about a name applies to
 * its codes too, and a later release can interpret the names afresh.  Pure. */
#ifndef NODE_IMPORT_CODES_DICTIONARY_H
#define NODE_IMPORT_CODES_DICTIONARY_H

#include "node/results/import/codes/order_items.h"

enum { DICTIONARY_ROWS_MAX = 80000, DICTIONARY_ERROR_CHARS = 512 };

bool dictionary_is_heading(struct view heading);

/* Return whether `one`, an entry from ordered_read, belongs to a panel whose members the
 * hospital still has to list. */
bool dictionary_lacks_members(const struct ordered_book *book, const json_t *one);

/* Return the orders of a table as an array, or NULL with an error.  Each has "code", "name",
 * any "members" and "uses" and, if it is no test, "skipped": drug or fee. */
json_t *dictionary_read(const struct ordered_book *book, struct view table, const char *file,
                        char error[DICTIONARY_ERROR_CHARS]);

/* Return the rows that the code map needs for these orders, as an object from code to meaning.
 * A row that the operator wrote stays, unless the last table with its code said something else
 * than this one does.  `former` is the previous table, or NULL.  `said` has the meanings that
 * earlier tables gave, and receives those of both tables. */
json_t *dictionary_rows(const struct ordered_book *book, const json_t *orders,
                        const json_t *former, json_t *said);

/* Report how `book` interprets the orders.  The result has the counts "orders" and "open", and
 * the arrays "understood" {name, items}, "skipped" (orders) and "questions" {name or word,
 * examples, orders, uses}, most used first.  A question about a word is "needed" if the name
 * stays unknown without that word.  A panel that lacks members counts as understood, but gets a
 * question with "choices".  So does such a panel in `sent`, an optional array {name} of orders
 * that programs sent. "categories" maps each category that names no tests to the set of names
 * or codes of its unknown orders. */
json_t *dictionary_survey(const struct ordered_book *book, const json_t *orders,
                          const json_t *sent);

#endif
