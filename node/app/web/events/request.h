/* web/events/request.h: records requests in the event log.  Most requests that only read are
 * left out, but refusals, sign-ins and downloads are recorded. */
#ifndef NODE_LIVE_EVENTS_REQUEST_H
#define NODE_LIVE_EVENTS_REQUEST_H

#include "node/app/web/turn.h"

/* Call `answer`, and record its outcome in the event log if it belongs there.  Other requests
 * may be answered meanwhile. */
void request_record(struct turn *turn, void (*answer)(struct turn *turn));

/* Return the part of the path that a log may have, which names no patient and no secret. */
struct view request_logged_path(const struct turn *turn);

#endif
