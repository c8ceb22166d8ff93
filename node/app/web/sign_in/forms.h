/* web/sign_in/forms.h: the pages on which people sign in and set their passwords.
 *
 * `alert` and `done` are translated sentences, or NULL. */
#ifndef NODE_LIVE_SIGN_IN_FORMS_H
#define NODE_LIVE_SIGN_IN_FORMS_H

#include "node/app/web/turn.h"
#include "node/core/tokens/account.h"

/* The room for a typed invitation with blanks.  A full-width character takes three bytes. */
enum { FORMS_INVITATION_CHARS = 2 * 3 * ACCOUNT_INVITATION_CHARS };

void forms_sign_in(struct turn *turn, const char *alert, const char *done);
/* `account` is NULL until a valid invitation has been entered. */
void forms_invitation(struct turn *turn, const struct live_token *account, const char *alert);
/* This form changes the password of an account, and adds an authenticator if it needs one. */
void forms_renewal(struct turn *turn, const struct live_token *account, const char *alert);

/* The value of the field `member` for the node's own institution. */
#define FORMS_HOST "-"
/* Let the browser preselect the institution of turn.token from now on. */
void forms_remember_member(struct turn *turn);

/* Show that form again from its own fields, so that it tells nothing about the account. */
void forms_renewal_again(struct turn *turn, const char *alert);
/* Confirm that the password was changed. */
void forms_renewed(struct turn *turn);

#endif
