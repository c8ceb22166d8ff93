/* engine/neighbours.h: logs the loss and the return of a neighbour, which is a member that has
 * had a session with this daemon. */
#ifndef NODE_ENGINE_NEIGHBOURS_H
#define NODE_ENGINE_NEIGHBOURS_H

#include "node/core/engine/core.h"

struct neighbour {
    char institution[INSTITUTION_CHARS_MAX + 1];
    int64_t connected_ms; /* when the neighbour last had a session */
    bool is_logged_as_lost;
};

/* A large network also ends healthy sessions, so a neighbour without one may be merely idle. */
enum neighbour_link { NEIGHBOUR_CONNECTED, NEIGHBOUR_IDLE, NEIGHBOUR_UNREACHABLE };

/* Log a neighbour's loss or return.  A loss counts after five seconds.  The log names at most
 * 20 losses an hour; further ones share one line, and are named later if they last. */
void neighbour_observe(struct network *network, struct neighbour *one, enum neighbour_link link,
                       int64_t now_ms);

#endif
