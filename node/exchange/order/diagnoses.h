/* order/diagnoses.h: chooses what an order's page prints of the other hospitals' pathology and
 * tumour genetics, under the patient's name.  The arguments are as in impressions.h.  Pure. */
#ifndef NODE_ORDER_DIAGNOSES_H
#define NODE_ORDER_DIAGNOSES_H

#include "node/exchange/order/impressions.h"

struct diagnoses {
    /* The rows to print.  Those of one specimen are adjacent, in the order of reporting.  The
     * specimens with a tumour come first, and otherwise the newest.  The caller frees `rows`.
     */
    const struct order_row **rows;
    size_t count;
    /* These count the reports without a row: those that have no room, those whose words are not
     * known, and those that may be another patient's. */
    size_t further, unread, misfiled;
    size_t withdrawn; /* the reports that their issuers have withdrawn */
    bool withheld;    /* A report, or a part of one, is intimate. */
};

/* Return whether the inventory has any diagnosis, even one that a line shows. */
bool diagnoses_exist(const Hr__Answer__Lookup *order);
struct diagnoses diagnoses_choose(const struct order_values *order,
                                  const struct order_values *fetched);

bool diagnoses_share_specimen(const struct order_row *one, const struct order_row *other);
/* Return whether a text speaks of a tumour, even if it denies one. */
bool diagnosis_names_tumour(struct view text);
/* Append the sentences of `text` that name a tumour, and the first others.  An ellipsis stands
 * for the rest.  Return whether nothing was left out. */
bool diagnosis_shorten(struct view text, struct page *out);

#endif
