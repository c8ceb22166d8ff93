/* web/standards/hooks.h: the services of CDS Hooks 2.0 (cds-hooks.hl7.org/2.0).  For
 * web/site.h only.
 */
#ifndef NODE_LIVE_HOOKS_H
#define NODE_LIVE_HOOKS_H

#include "node/app/web/turn.h"

/* Answer a request for /cds-services and what is below it; `path` is the rest. */
void hooks_answer(struct turn *turn, const char *path);

/* Record the feedback in `body`.  `caller` identifies the client, to check its cards' UUIDs. */
void hooks_feedback(struct turn *turn, struct view caller, const json_t *body);

#endif
