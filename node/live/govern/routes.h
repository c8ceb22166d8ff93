/* live/govern/routes.h: the pages of the authority's signing officials. */
#ifndef NODE_LIVE_GOVERN_ROUTES_H
#define NODE_LIVE_GOVERN_ROUTES_H

#include "node/live/route.h"

extern const struct route govern_routes[];

#endif
