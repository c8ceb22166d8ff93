/* live/api.h: the calls of programs.  For live/site.h only. */
#ifndef NODE_LIVE_API_H
#define NODE_LIVE_API_H

#include "node/live/turn.h"

/* Answer a request for /api/v1/NAME. */
void api_answer(struct turn *t, const char *name);

#endif
