/* web/start_page.h: the start page of `huren demo`, whose links sign their visitor in.
 *
 * It exists only where the demo has written demo.json into the data directory, only for callers
 * on this machine, and only below /demo/KEY with that file's random key.  Pure. */
#ifndef NODE_LIVE_START_PAGE_H
#define NODE_LIVE_START_PAGE_H

#include "node/app/web/turn.h"

/* Serve /demo/`rest`.  Return false, without a response, if there is no such page or its
 * person's token is refused. */
MUST_USE bool start_page_answer(struct turn *turn, const char *rest);

#endif
