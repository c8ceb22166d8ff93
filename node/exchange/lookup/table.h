/* lookup/table.h: what the table of an order (table.c) shares with that of all reports
 * (short_reports.c). */
#ifndef NODE_LOOKUP_TABLE_H
#define NODE_LOOKUP_TABLE_H

#include "node/exchange/lookup/answer/show.h"
#include "proto/page.h"

/* A callback that writes the line for the answer's result at index `at`. */
typedef void table_line(struct page *page, const struct lookup_told *told, size_t at);

bool table_of_one_report(const Hr__Answer__Result *a, const Hr__Answer__Result *b);

/* Write each result i for which due[i] is set, grouped by report and with all its caveats.
 * This clears `due`. */
void table_put_reports(struct page *page, const struct lookup_told *told, bool *due,
                       table_line *line);

/* Write a value's flags, or else an arrow if it is outside its reference interval. */
void table_put_flags(struct page *page, const Hr__Answer__Row *row);

/* Write the verdict and the decision's ID of a result that has a decision. */
void table_put_verdict(struct page *page, const Hr__Answer__Result *result,
                       const struct lookup_again *again);

#endif
