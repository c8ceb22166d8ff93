/* /dicomweb/HANDLE/...: one opened study for the hospital's own viewer.  The access handle is
 * the only credential, so no cookie or token counts here.  Pure. */
#ifndef NODE_LIVE_DESK_DICOMWEB_H
#define NODE_LIVE_DESK_DICOMWEB_H

#include "node/app/web/turn.h"

void dicomweb_answer(struct turn *turn);

#endif
