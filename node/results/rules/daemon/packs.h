/* packs.h: the rule packs that the daemon uses (struct engine has the loaded set). */
#ifndef NODE_ENGINE_PACKS_H
#define NODE_ENGINE_PACKS_H

#include "node/core/engine/core.h"

/* Use the packs that the charter names and that have arrived, and let gossip request the
 * others.  Returns whether none is missing. */
bool engine_packs_look(struct network *network);

#endif
