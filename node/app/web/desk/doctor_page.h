/* web/desk/doctor_page.h: shows the answer of a physician's look-up. */
#ifndef NODE_WEB_DOCTOR_PAGE_H
#define NODE_WEB_DOCTOR_PAGE_H

#include "node/app/web/turn.h"

/* Return a copy of a view's question that asks for all reports instead of an order. */
json_t *doctor_question_without_order(const struct live_view *view);

/* Redirect to the result in `now` that matches result `row` of the view `id`, or else to `now`
 * itself. */
void doctor_go_to_same_result(struct turn *turn, const char *id, size_t row,
                              const struct live_view *now);

/* Serve a page of a look-up.  `path` is the view's id, alone or followed by /print,
 * /grounds, /chart.zip or the index of a result. */
void doctor_get_page(struct turn *turn, const char *path);

/* Redirect a session that the HIS launched, which has no search form, to its latest answer. */
void doctor_get_last_answer(struct turn *turn);

#endif
