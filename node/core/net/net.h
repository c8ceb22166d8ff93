/* net.h: sessions with the other members, over nng streams (DESIGN 11).
 *
 * One thread, the one that calls net_run, owns a net: every function here but
 * net_wake is called by it, and all events are delivered on it, inside net_run.
 * It may call any function but net_run and net_close from within an event.
 *
 * A session gives one event NET_UP, then NET_FRAME for each frame, then one NET_DOWN; a dialled
 * session that could not be opened gives only NET_DOWN.  If there are several sessions with one
 * institution, send on the one that came up last: after an hour (SESSION_AGE_MS_MAX) the side
 * that dialled opens the next one by itself, and the old one is closed when no request is in
 * flight on it.  In all other cases the caller must dial again. */
#ifndef NODE_NET_NET_H
#define NODE_NET_NET_H

#include <stddef.h>
#include <stdint.h>

#include "crypto/keys.h"
#include "node/core/net/session.h"
#include "proto/frame.h"
#include "proto/limits.h"
#include "proto/status.h"
#include "proto/view.h"

struct net;
struct loop;

enum net_event_type { NET_UP = 1, NET_DOWN = 2, NET_FRAME = 3 };

/* The pointers are valid only during the call. */
struct net_event {
    enum net_event_type type;
    uint32_t session; /* from 1, never used again */
    bool dialled;     /* by us */
    const char *network;
    const char *institution;
    uint8_t instance[INSTANCE_BYTES]; /* of the peer's process (HELLO); zero before UP */
    /* name and version that the peer gives of its software; printable */
    const char *software;
    int64_t skew_ms;    /* the peer's clock minus ours, at HELLO */
    struct frame frame; /* NET_FRAME */
    enum status status; /* NET_DOWN: STATUS_OK if it was closed normally */
    /* NET_DOWN: one line for the log, without text of the peer */
    const char *reason;
};

struct net_options {
    struct session_options session; /* An `open_ms_max` of 0 means SESSION_OPEN_MS_MAX. */
    void (*event)(void *ctx, const struct net_event *e); /* It gets session.ctx. */
    /* 0 means the limit of proto/limits.h */
    size_t sessions_max;             /* SESSIONS_MAX */
    size_t sessions_per_address_max; /* SESSIONS_PER_ADDRESS_MAX; open ones do not count */
    int64_t age_ms_max;              /* SESSION_AGE_MS_MAX */
};

struct net_stats {
    size_t sessions; /* open now */
    size_t opening;  /* connected or being dialled, not open */
    uint64_t accepted;
    uint64_t evicted;       /* closed before they were open, to make room */
    uint64_t refused;       /* refused because of a limit */
    uint64_t failed;        /* ended before they were open */
    uint64_t accept_errors; /* a pause followed each of them */
    uint64_t frames_in;
    uint64_t frames_out;
    uint64_t bytes_in; /* on the wire */
    uint64_t bytes_out;
    uint64_t writes; /* calls that wrote to a stream */
};

/* Make a net.  `o` is copied, but what its pointers lead to must outlive the net.
 *
 * STATUS_OK, STATUS_NO_MEMORY, or STATUS_IO: no thread could be started. */
MUST_USE enum status net_open(const struct net_options *o, struct net **out);

/* Listen at `url` (tcp://ADDRESS:PORT, port 0 for any; ipc://PATH).  `port`, unless NULL, is
 * set to the port of a tcp address.
 *
 * STATUS_OK
 * STATUS_MALFORMED    not a URL of these kinds.
 * STATUS_BUSY         the address is in use.
 * STATUS_UNAVAILABLE  the address is not ours.
 * STATUS_IO, STATUS_NO_MEMORY */
MUST_USE enum status net_listen(struct net *n, const char *url, uint16_t *port);

/* Begin a session with the member of `network` that has this session key.  The event NET_UP or
 * NET_DOWN reports the result.
 *
 * STATUS_OK
 * STATUS_MALFORMED  the URL or one of the names is invalid.
 * STATUS_NOT_FOUND  we have no keys in `network`.
 * STATUS_BUSY       there are sessions_max already.
 * STATUS_NO_MEMORY */
MUST_USE enum status net_dial(struct net *n, const char *network, const char *institution,
                              const char *url, const uint8_t session_public[KEY_BYTES],
                              uint32_t *session);

/* Whether a session with this member is being dialled and not open yet. */
bool net_is_dialling(const struct net *n, const char *network, const char *institution);

/* The clock of this member minus ours, as its newest session began.  False: none is open. */
MUST_USE bool net_skew_ms(const struct net *n, const char *network, const char *institution,
                          int64_t *skew_ms);

/* Return a request id that no session has in flight: 1 to INT32_MAX.  Callers may count others
 * of their own above. */
uint32_t net_next_request(struct net *n);

/* Queue a frame; the next net_run or net_flush sends it with all other waiting frames.  `kind`
 * without FRAME_ANSWER: a request (request != 0) or a push (request == 0), `last` true.  With
 * it: an answer to a request that came on this session, in as many frames as it takes, `last`
 * on the final one.  Each request that came must be answered: a peer may have
 * REQUESTS_IN_FLIGHT_MAX unanswered ones, and is cut off when it sends more.
 *
 * STATUS_OK
 * STATUS_NOT_FOUND  the session is not open, or that request is not in flight.
 * STATUS_EXISTS     a request of this id is in flight already.
 * STATUS_TOO_BIG    over the limits of a frame.
 * STATUS_BUSY       SESSION_QUEUE_BYTES_MAX wait for this member, in all its sessions, or too
 *                   many requests of ours are in flight: try again later, elsewhere, or close
 *                   the session. */
MUST_USE enum status net_send(struct net *n, uint32_t session, uint32_t request, uint8_t kind,
                              bool last, struct view message, struct view raw);

/* Send all waiting frames now, as far as that is possible without waiting. */
void net_flush(struct net *n);

/* End a session.  NET_DOWN with STATUS_OK follows within the next net_run.  Queued frames
 * may be lost.  If there is no such session, nothing happens. */
void net_close_session(struct net *n, uint32_t session);

/* End a session that we dialled, as soon as no request is in flight on it. */
void net_close_when_idle(struct net *n, uint32_t session);

/* Call `member` again for all open sessions, and end those whose peer is no longer a member
 * or has an old key that is no longer accepted.  Call it after the charter has changed, and
 * from time to time. */
void net_recheck(struct net *n);

/* Send the waiting frames, then deliver events.  Returns when at least one event was
 * delivered, net_wake was called, or `timeout_ms` have passed (0: at once; negative: no
 * limit). */
void net_run(struct net *n, int timeout_ms);

/* Make net_run return.  May be called by any thread, also before net_run. */
void net_wake(struct net *n);

/* Milliseconds that only ever rise (CLOCK_MONOTONIC). */
int64_t net_time_ms(void);

void net_stats(const struct net *n, struct net_stats *out);

/* The loop that the net runs on, for other code that runs there (node/core/net/control.h). */
struct loop *net_loop(struct net *n);

/* End everything; there are no more events.  Waits for nng at most NET_CLOSE_MS_MAX, and
 * then leaves objects that hang in nng unfreed (RELIABILITY N9).  NULL does nothing. */
void net_close(struct net *n);

#endif
