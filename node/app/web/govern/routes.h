/* web/govern/routes.h: the pages of the authority's signing officials. */
#ifndef NODE_LIVE_GOVERN_ROUTES_H
#define NODE_LIVE_GOVERN_ROUTES_H

#include "node/app/web/route.h"

extern const struct route govern_routes[];

/* What a form for /govern/do asks for, as a static word; "" if it is unknown. */
const char *govern_form_action(const struct turn *turn);

#endif
