/* engine/later.h: adopts postdated charter documents when no daemon runs to do so on its
 * timer. */
#ifndef NODE_ENGINE_LATER_H
#define NODE_ENGINE_LATER_H

#include "node/core/engine/core.h"

/* Whether a postdated charter document is now due for adoption. */
bool engine_later_is_due(struct engine *engine);
/* Adopt up to 16 postdated documents that are due, and run the event loop until that is
 * done. */
void engine_later_adopt(struct engine *engine);

#endif
