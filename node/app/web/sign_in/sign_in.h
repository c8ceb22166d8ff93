/* web/sign_in/sign_in.h: begins a session with a token, a password or a single sign-on
 * proxy. */
#ifndef NODE_LIVE_SIGN_IN_SIGN_IN_H
#define NODE_LIVE_SIGN_IN_SIGN_IN_H

#include "node/app/web/turn.h"

enum { SIGN_IN_BODY_BYTES = 4096 };

/* Does the request post a password or an invitation? */
bool sign_in_hashes(const struct live_request *request);
/* Whether the request posts any of the sign-in forms.  Such a request belongs to no session. */
bool sign_in_is_posted(const struct live_request *request);
void sign_in_by_token(struct turn *turn);
/* The account that a valid proxy names, or NULL. */
const struct live_token *sign_in_proxied_account(struct turn *turn);
/* Begin the session of the user whom a proxy names.  False: the request has been answered, with
 * the sign-in page or a refusal. */
bool sign_in_by_proxy(struct turn *turn);
/* Whether this session's way of signing in still holds.  If it began by proxy or a proxy names
 * a user, that user must be the session's.  Otherwise a password must be unchanged, and at
 * level 3 a person must have given a code. */
bool sign_in_holds(struct turn *turn, const struct live_session *session);

/* If the token's clinic has left the network, clear turn.token, end the session and return
 * false.  Other requests may be answered meanwhile. */
bool sign_in_admit_member(struct turn *turn);
/* Begin a session for turn.token. */
void sign_in_begin(struct turn *turn, enum live_sign_in how);
/* Sign out, and go to the first page. */
void sign_in_end(struct turn *turn);
/* As turn_field, but without the blanks around a pasted value. */
char *sign_in_field(const struct turn *turn, const char *name, char *out, size_t cap);

#endif
