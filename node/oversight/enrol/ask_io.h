/* enrol/ask_io.h: sends one request to the authority, over a session that is authenticated with
 * an invitation's key. */
#ifndef NODE_ENROL_ASK_IO_H
#define NODE_ENROL_ASK_IO_H

#include "node/core/home/invitation.h"
#include "node/core/net/control_input.h"
#include "node/oversight/enrol/reply.h"

struct asked {
    struct reply reply;
    /* The buffer that `reply` points into.  The caller frees its bytes. */
    struct control_bytes received;
};

/* Send a request; an empty one only asks for the state of the invitation.
 *
 * STATUS_UNAVAILABLE  the authority was not reached, or did not answer in time.
 * STATUS_REFUSED      it closed the connection, as it does for a stranger.
 * STATUS_NO_MEMORY, or a status of net_dial or reply_decode. */
MUST_USE enum status enrol_ask(const struct invitation *invitation, struct view request,
                               struct asked *out);

#endif
