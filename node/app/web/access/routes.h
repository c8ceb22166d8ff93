/* web/access/routes.h: the review list of emergency accesses, and the clerk's page about one
 * patient. */
#ifndef NODE_LIVE_ACCESS_ROUTES_H
#define NODE_LIVE_ACCESS_ROUTES_H

#include "node/app/web/route.h"

extern const struct route access_routes[];

/* The handlers in emergencies.c. */
void emergencies_get(struct turn *turn);
void emergencies_post(struct turn *turn);

/* The handlers in clerk.c. */
void clerk_get(struct turn *turn);
void clerk_post(struct turn *turn);

#endif
