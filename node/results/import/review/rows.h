/* review/rows.h: makes the rows of the review from reports, orders and the code map.  Pure. */
#ifndef NODE_IMPORT_REVIEW_ROWS_H
#define NODE_IMPORT_REVIEW_ROWS_H

#include "node/results/import/codes/order_items.h"
#include "node/results/import/import.h"
#include "node/results/import/review/list.h"

/* Note the results of a published report, whose `reading` is as in import/again.h.  A report
 * that `repeats` an earlier one is not counted.  Return whether the rows need review_explain.
 */
bool review_note(struct review_list *list, const struct import_options *options,
                 const Hr__Report *report, const json_t *reading, bool repeats);

/* Give all rows today's items.  The rows of orders and of unused codes are made anew, from the
 * code map and the `orders` of dictionary_read, which may be NULL. */
void review_explain(struct review_list *list, const struct import_options *options,
                    const struct ordered_book *book, const json_t *orders);

/* Give one row its current items.  Rows of orders and of unused codes are left unchanged. */
void review_explain_row(struct review_list *list, const struct import_options *options,
                        struct review_line *row);

/* If the row's results have no item, pass one without a value to the handler's `unmapped`. */
void review_tell_unmapped(const struct import_options *options, const struct review_line *row,
                          const struct import_handler *handler);

#endif
