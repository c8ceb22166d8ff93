/* web/access/basis_form.h: the page that asks a doctor for the legal basis of a look-up, or
 * for a name, when the network's policy requires one and the hospital's system sent none. */
#ifndef NODE_LIVE_BASIS_FORM_H
#define NODE_LIVE_BASIS_FORM_H

#include "node/app/web/turn.h"
#include "node/exchange/order/answer.h"

/* A look-up has failed with the message `why`.  If the access policy is the cause, return a
 * placeholder answer whose page shows the form; otherwise return NULL.  This calls the
 * daemon. */
MUST_USE struct order_answer *basis_form_for(struct turn *turn, const json_t *question,
                                             const char *why);

void basis_form_put(struct page *page, const struct live_session *session,
                    const struct live_view *view);

/* Return a copy of the view's request, with the user and legal basis from the submitted
 * form. */
MUST_USE json_t *basis_form_read(const struct turn *turn, const struct live_view *view);

/* Write the line that names a look-up's legal basis, or nothing if no basis was stated. */
void basis_line_put(struct page *page, const Hr__Answer__Basis *basis);

#endif
