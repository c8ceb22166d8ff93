/* web/health.h: the monitoring endpoints /healthz, /readyz and /metrics. */
#ifndef NODE_LIVE_HEALTH_H
#define NODE_LIVE_HEALTH_H

#include "proto/base.h"

#include "node/app/web/turn.h"

/* Serve a monitoring endpoint to a client that is on this machine or has a token.  This
 * switches the request's language to English. */
void health_answer(struct turn *turn);

#endif
