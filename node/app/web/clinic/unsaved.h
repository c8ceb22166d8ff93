/* web/clinic/unsaved.h: keeps a typed report that arrives after its session has ended, until
 * its author has signed in again.
 *
 * The form names its author with a MAC under the hash of her token, so nobody else can leave a
 * form for her, and the MAC outlasts a restart.  Only the memory of the web server's main
 * process holds the form, for LIVE_IDLE_S.  Pure. */
#ifndef NODE_LIVE_CLINIC_UNSAVED_H
#define NODE_LIVE_CLINIC_UNSAVED_H

#include "node/app/web/turn.h"

#define UNSAVED_PATH "/today/type"

/* Write the hidden field that names the session's user. */
void unsaved_put_author(struct page *page, const struct turn *turn);

/* Keep the request's body if it is such a form, and then set turn.keeps_form.  Call this for a
 * POST that no session vouches for. */
void unsaved_keep(struct turn *turn);

/* Let `answer` answer a signed-in user.  If she asks for the page with the form, the request
 * gets her kept form as its body.  If she sends that form again, it is forgotten. */
void unsaved_answer(struct turn *turn, void (*answer)(struct turn *turn));

/* Forget the forms whose time is over. */
void unsaved_sweep(struct site *site, int64_t now_s);

#endif
