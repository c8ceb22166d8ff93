/* engine/admission.h: the time between a node's request to join and its approval. */
#ifndef NODE_ENGINE_ADMISSION_H
#define NODE_ENGINE_ADMISSION_H

#include "node/core/engine/core.h"

/* Has this node answered an invitation to the network, and heard of no decision yet? */
bool admission_is_awaited(const struct network *network);

#endif
