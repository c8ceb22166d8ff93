/* web/help.h: serves the manual that the program embeds.  It is public, and needs no sign-in.
 */
#ifndef NODE_LIVE_HELP_H
#define NODE_LIVE_HELP_H

#include "node/app/web/turn.h"

#define HELP_PATH "/help/"

/* Serve a page of the manual.  Return false, without a response, if the path names none. */
bool help_answer(struct turn *turn);

#endif
