/* web/standards/caller.h: authorizes the hospital system behind a CDS Hooks or FHIR call.  For
 * web/site.h only. */
#ifndef NODE_LIVE_CALLER_H
#define NODE_LIVE_CALLER_H

#include "node/app/web/turn.h"

/* Check that the request has the role integration, by a token of this node or by a JWT
 * (web/standards/jwt.h).  Return 0 if so, or else the HTTP status 401 or 403.  The reason for
 * rejecting a token is for the operator's log, and must not reach the client. */
unsigned caller_find(struct turn *turn);

/* Select the response's language: Chinese, unless Accept-Language lists English with no Chinese
 * before it. */
void caller_speak(const struct turn *turn);

#endif
