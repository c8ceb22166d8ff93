/* web/sign_in/passwords.h: handles the forms that carry a password or an invitation.  Each form
 * carries all of its credentials, so no session exists before a sign-in is complete.  The forms
 * run in LANE_PASSWORDS, and passwords are hashed without the site's lock. */
#ifndef NODE_LIVE_SIGN_IN_PASSWORDS_H
#define NODE_LIVE_SIGN_IN_PASSWORDS_H

#include "node/app/web/turn.h"

/* Handle /login/password and /login/invitation.  Return false if the request was not
 * handled. */
bool passwords_answer(struct turn *turn);

#endif
