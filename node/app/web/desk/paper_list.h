/* web/desk/paper_list.h: shows the paper reports of a patient's folder
 * (lookup/daemon/folder.h).
 */
#ifndef NODE_DESK_PAPER_LIST_H
#define NODE_DESK_PAPER_LIST_H

#include "node/app/web/desk/desk.h"
#include "node/app/web/desk/phrase.h"

#define SHEETS_EACH(one, answer)                                                               \
    for (Hr__Answer__Sheet *const *one = (answer)->folder == NULL ? NULL                       \
                                                                  : (answer)->folder->sheets;  \
         one != NULL && one < (answer)->folder->sheets + (answer)->folder->n_sheets; one++)

/* Return whether two rows are of one paper report, and have the same typed result. */
static inline bool
paper_is_same_sheet(const struct order_row *a, const struct order_row *b)
{
    const bool is_same_report = strcmp(a->issuer_name, b->issuer_name) == 0 &&
                                strcmp(a->examined_at, b->examined_at) == 0 &&
                                strcmp(a->report_id, b->report_id) == 0;
    return a->result->paper && b->result->paper && is_same_report &&
           strcmp(a->findings, b->findings) == 0;
}

/* Return the part of a paper report that a row is of, or NULL if it is no longer in the folder.
 */
const Hr__Answer__Sheet *paper_sheet_of(const Hr__Answer__Lookup *answer,
                                        const struct order_row *row);
/* Write the typed result of a line's paper report, under its part's name unless that is the
 * line's. */
void paper_put_result(const struct desk *desk, const struct line *line,
                      const struct order_row *row);
/* Return the sheet that the value of a Remove button names, or NULL. */
const Hr__Answer__Sheet *paper_sheet_named(const Hr__Answer__Lookup *answer, const char *key);
/* Return a report's hospital, day and number. */
struct phrase paper_source(const Hr__Answer__Sheet *sheet);

/* Return the number of the patient's paper reports that may be shown, and are not removed. */
size_t paper_list_count(const Hr__Answer__Lookup *answer);
/* List them, with the typed results that no order line shows.  In an order's form, each has a
 * button that removes it. */
void paper_list_put(const struct desk *desk);

/* Let the next page say which of the view's ordered reports `now` no longer has. */
void paper_list_tell_lost(const struct live_view *view, const Hr__Answer__Lookup *now);

#endif
