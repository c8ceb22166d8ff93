/* order/impressions.h: chooses the reports that an order's page fetches although nobody ordered
 * them, and says which of their words it may print.  They get no verdict.  Pure.
 *
 * `order` is the order's own answer, `fetched` is the answer to impressions_wanted, and
 * `report` is an entry of the order's inventory. */
#ifndef NODE_ORDER_IMPRESSIONS_H
#define NODE_ORDER_IMPRESSIONS_H

#include "node/exchange/order/rows.h"
#include "proto/page.h"

/* Return whether a result is of pathology or of a tumour's genes. */
bool row_is_diagnosis(const struct order_row *row);
bool result_is_of_listed(const Hr__Answer__Result *result, const Hr__Answer__Listed *report);

/* Return the reports of the answer's inventory that the page should fetch, as a list of
 * {"origin", "leaf"}: recent examinations, diagnoses, and blood counts. */
json_t *impressions_wanted(const struct order_answer *answer);
/* Return whether a report has one of the main tests of a blood count, and whether the page
 * shows it although no line orders one. */
bool listed_has_count(const Hr__Answer__Listed *report);
bool impression_wants_count(const Hr__Answer__Lookup *order, const Hr__Answer__Listed *report);
bool order_asks_for(const Hr__Answer__Lookup *order, const char *item);
/* Return whether a line or a banner shows all of a diagnosis. */
bool impression_is_in_order(const Hr__Answer__Lookup *order, const Hr__Answer__Listed *report);

/* Return the rows that the page has fetched, which may be none.  They need order_values_free.
 */
struct order_values impressions_read(const struct order_values *order);

/* Return whether a hospital, or its own issuer, doubts a row. */
bool impression_row_is_doubted(const struct order_row *row);

enum impression_state {
    IMPRESSION_UNREAD,   /* It was not fetched, or a part of it is sensitive. */
    IMPRESSION_MISFILED, /* It may be another patient's. */
    IMPRESSION_DOUBTED,
    IMPRESSION_RELIABLE
};
enum impression_state impression_state_of(const struct order_values *order,
                                          const struct order_values *fetched,
                                          const Hr__Answer__Listed *report);

/* Return a row whose words may be printed for a report, or NULL.  `after` is NULL at first.  A
 * diagnosis has a further row for each gene, and for each part with words of its own.  Only a
 * diagnosis is printed in spite of a doubt, and then needs its caveats. */
const struct order_row *impression_of(const struct order_values *order,
                                      const struct order_values *fetched,
                                      const Hr__Answer__Listed *report,
                                      const struct order_row *after);

/* Return whether the order's department may not see the name of an item, which is a catalog
 * code or the name of an unmapped examination. */
bool impression_name_is_withheld(const struct order_values *order, const char *item);
/* Return whether a row's name, or else its subject, is intimate for that department.  A
 * critical finding is always shown. */
bool impression_row_name_is_withheld(const struct order_values *order,
                                     const struct order_row *row);
bool impression_row_is_withheld(const struct order_values *order, const struct order_row *row);
/* Return whether the page would print more of a report if it were not intimate. */
bool impression_is_withheld(const struct order_values *order,
                            const struct order_values *fetched,
                            const Hr__Answer__Listed *report);

/* Return a report's impression or, if it has none, its other words. */
const char *impression_text(const struct order_row *row);
/* Cut the first sentence, with its end, off `rest`. */
struct view impression_cut_sentence(struct view *rest);
/* Append the words of a row from impression_of to `out`, as plain text.  An intimate clause
 * is left out with the rest of its sentence, so that it does not hide the other findings.
 * Return whether nothing was left out. */
bool impression_write(const struct order_values *order, const struct order_row *row,
                      struct page *out);

/* Return whether a report that the page does not list, such as this hospital's own, may have
 * repeated or reread the examination of a row from impression_of. */
bool impression_may_be_outdated(const struct order_values *order, const struct order_row *row);

#endif
