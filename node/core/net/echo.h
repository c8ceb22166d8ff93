/* echo.h: a node's session with itself, over which the members of one host ask each other.
 *
 * What net_send gets for such a session comes back as NET_FRAME in the next net_run.  The
 * session has no NET_UP and never ends, so gossip and receipts do not know of it. */
#ifndef NODE_NET_ECHO_H
#define NODE_NET_ECHO_H

#include "node/core/net/net.h"

/* Return the id of the node's session with itself in this network, creating it on first use.
 * `network` and `institution` must outlive `net`. */
uint32_t net_echo_session(struct net *net, const char *network, const char *institution);

/* ---- for net_io.c ---- */

/* Queue a copy of a frame.  STATUS_NOT_FOUND: `session` is not an echo session. */
MUST_USE enum status echo_send(struct net *net, uint32_t session, const struct frame *frame);
/* Deliver the frames that wait now. */
void echo_deliver(struct net *net);
void echo_close(struct net *net);

#endif
