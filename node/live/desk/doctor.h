/* live/desk/doctor.h: the doctor's pages: a look-up, its answer, and what is done with a
 * result. */
#ifndef NODE_LIVE_DOCTOR_H
#define NODE_LIVE_DOCTOR_H

#include "node/live/turn.h"
#include "node/order/rows.h"

/* The entry of the menu.  The functions below also answer launched sessions. */
extern const struct route doctor_routes[];

void doctor_get(struct turn *t, const char *path);
/* The form is proven to come from a page of this session. */
void doctor_post(struct turn *t, const char *path);
/* Open the page that the hospital's system asked for. */
void doctor_open(struct turn *t, const char *id);
/* Return a copy of a page's question for a compact look-up. */
json_t *doctor_question(const struct turn *t, const json_t *question);
/* Look up for a page that is opened later, if at all.  Returns the answer, or NULL and *why. */
struct order_answer *doctor_look_up(struct turn *t, json_t *question, char **why);
/* Say that the page has ended, and give back what was typed there. */
void doctor_ended(struct turn *t);

/* doctor_record.c: the forms that record outcomes: of one result, of the whole page, and undo.
 */
void doctor_post_outcome(struct turn *t, struct live_view *v);
void doctor_post_take(struct turn *t, struct live_view *v);
void doctor_post_undo(struct turn *t, struct live_view *v);
void doctor_post_read(struct turn *t, struct live_view *v);
/* Keep the choices of an order's form, whichever button sent it, and log the noted alarms. */
void doctor_keep_form(const struct turn *t, struct live_view *v);
/* Forget the kept choice of each line that offers this result, because it is out of date. */
void doctor_forget_choice(struct live_view *v, size_t result);
void doctor_refuse_foreign(struct turn *t);

/* doubt.c: the form to doubt a result; nothing if that was just done here. */
void doubt_form(struct page *p, const struct live_session *s, const struct live_view *v,
                const struct order_row *r);
/* It was posted. */
void doubt_post(struct turn *t, struct live_view *v);

/* doctor_orders.c: what was recorded of a result stays recorded when the same patient is looked
 * up again. */
void doctor_carry_on(const struct live_session *s, struct live_view *v);
/* Ask the store whether the results that were accepted in a session, or in `only` one of its
 * views, still stand, and take back the lines of those that do not.  Return false if the store
 * could not be asked. */
MUST_USE bool doctor_check_accepted(struct turn *t, const struct live_session *s,
                                    const struct live_view *only);
/* The answer of the call `orders` (live/answers.json).  NULL: there is none yet. */
json_t *doctor_orders(const struct live_session *s, const struct policy_set *policy);

/* The same for a link that need not be opened.  NULL: it has to be. */
json_t *doctor_orders_unopened(const struct site_options *o, const struct live_launch *l);

#endif
