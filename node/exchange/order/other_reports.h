/* order/other_reports.h: what a line shows without a verdict, so that a name which is not
 * understood never looks like a search that found nothing.  Pure. */
#ifndef NODE_ORDER_OTHER_REPORTS_H
#define NODE_ORDER_OTHER_REPORTS_H

#include "node/exchange/order/lines.h"

/* Return whether a result is an alternative assay for an ordered test, as troponin I is for
 * troponin T. */
static inline bool
result_is_other_assay(const Hr__Answer__Result *result)
{
    return result->unjudged && text_begins(text_view(result->item), "LAB.") &&
           strcmp(result->answers, hr_answer_name(HR_ANSWERS_NOT)) == 0;
}

/* Return whether a row is a value that cannot answer its line, but is shown with it: another
 * assay's, or one that the order rejects, such as a glucose after a meal. */
static inline bool
row_is_other_value(const struct order_row *row)
{
    return result_is_other_assay(row->result) ||
           (row->result->misfits && row->laboratory && !row->in_words && !row->result->older);
}

/* Return whether a result has no verdict, but may be the ordered examination. */
bool row_may_be_ordered(const struct order_row *row);
/* Return whether another hospital has a recent result without a verdict that may be the line's
 * examination. */
bool line_asks_to_compare(const struct order_values *values, const struct line *line);

/* Return whether a line has a test whose name is not understood. */
bool line_is_unknown(const struct line *line);
/* Return whether the line has an unknown test, and another hospital has a listed report of the
 * last week that has no result in the answer. */
bool line_lists_news(const struct order_values *values, const struct line *line);

#endif
