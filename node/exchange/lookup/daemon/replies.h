/* lookup/daemon/replies.h: passes the issuers' replies, and changes of their sessions, to the
 * look-ups that wait for them. */
#ifndef NODE_LOOKUP_DAEMON_REPLIES_H
#define NODE_LOOKUP_DAEMON_REPLIES_H

#include "node/exchange/lookup/daemon/lookup.h"

/* Process one frame of an issuer's reply.  After the last frame, every holder in that request
 * that has not answered is marked silent. */
void engine_lookup_frame(struct network *network, const struct net_event *ev);

/* Send waiting requests when a session begins, and requeue unanswered ones when it ends. */
void engine_lookup_peer(struct network *network, const struct net_event *ev);

#endif
