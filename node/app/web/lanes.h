/* web/lanes.h: chooses the queue (lane) of each request, and so whether a child process answers
 * it.  Pure. */
#ifndef NODE_LIVE_LANES_H
#define NODE_LIVE_LANES_H

#include "node/app/web/message.h"
#include "node/app/web/route.h"

enum live_lane lane_of_page(const struct route *route);
/* Return the queue for an API call whose token has this role. */
enum live_lane lane_of_call(const struct live_request *request, enum live_role role);

#endif
