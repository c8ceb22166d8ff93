/* web/operator/setup.h: the operator's daily set-up: uploads, tests of the PACS and the alarm,
 * and access tokens. */
#ifndef NODE_LIVE_OPERATOR_SETUP_H
#define NODE_LIVE_OPERATOR_SETUP_H

#include "node/app/web/route.h"

extern const struct route setup_routes[];

void setup_get(struct turn *turn);
void tokens_get(struct turn *turn);
void tokens_post(struct turn *turn);

/* Return the action that a form posted to /tokens requests, as a static string. */
const char *tokens_action(const struct turn *turn);

/* Return the length of the log of tokens, which is the revision of a form that changes them. */
size_t tokens_revision(struct turn *turn);
/* Return why the form with this `action` on the token `id`, or on the holder in its field
 * `name`, is outdated; or NULL if it is not. */
const char *tokens_outdated(struct turn *turn, const char *action, const char *id);

#endif
