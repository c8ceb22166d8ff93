/* net/connection_io.h: one connection of a net: a session and the stream that carries it.
 * Shared by net/net_io.c and net/connection_io.c; everything runs on the thread of the
 * net. */
#ifndef NODE_NET_CONNECTION_IO_H
#define NODE_NET_CONNECTION_IO_H

#include <stdint.h>

#include "node/core/net/loop_io.h"
#include "node/core/net/net.h"
#include "node/core/net/session.h"

enum { CONNECTION_BUCKETS = 1024, CONNECTION_ADDRESS_BYTES = 17, CONNECTION_TURNS = 256 };

struct connection {
    struct net *net;
    uint32_t id;
    struct connection *older, *younger; /* all connections of the net, in order of id */
    struct connection *bucket_next;     /* in the hash table by id */
    struct connection *dirty_next;      /* in the list of connections that have work to do */
    struct session *session;
    struct loop_stream *stream; /* NULL until connected */
    struct loop_dial *dial;     /* while connecting */
    bool dirty, receiving, sending, closing;
    size_t knock;       /* received bytes that wait for net_admit (session_is_knock) */
    bool announced;     /* NET_UP was delivered */
    bool old;           /* a younger session has replaced it */
    enum status status; /* why the connection ends */
    const char *reason;
    int64_t up_ms;
    int64_t renew_ms;  /* when to dial the next session, if we dialled */
    uint32_t replaces; /* the older session that this one replaces, or 0 */
    bool dialled;
    char url[ADDRESS_CHARS_MAX + 1]; /* that we dialled */
    /* of an accepted one: family and address; zeros for ipc */
    uint8_t address[CONNECTION_ADDRESS_BYTES];
};

struct net {
    struct net_options options;
    struct loop *loop;
    struct loop_listener *listeners[32];
    size_t listener_count;
    struct connection *oldest, *youngest;
    struct connection *buckets[CONNECTION_BUCKETS];
    struct connection *dirty;
    struct echo *echoes;
    size_t connection_count;
    size_t knock_count; /* connections that wait for net_admit */
    uint64_t turn;      /* how many callers net_admit has answered */
    /* From which addresses the last of them called: number t at t % CONNECTION_TURNS. */
    uint8_t turns[CONNECTION_TURNS][CONNECTION_ADDRESS_BYTES];
    uint32_t last_id;
    uint32_t last_request;
    int64_t timer_ms; /* when net_run must next check the connections' timers */
    bool delivered;   /* an event was delivered since net_run began */
    bool closing;
    struct net_stats stats;
};

/* Add a connection to the net's tables, still without a stream. */
struct connection *connection_new(struct net *n, struct session *session, bool dialled);

/* Give the connection its connected stream.  If that fails, the connection ends itself. */
void connection_begin(struct connection *p, nng_stream *stream);

/* Mark the connection as having work to do when the net settles. */
void connection_touch(struct connection *p);

/* Take the bytes that were received. */
void connection_take(struct connection *p, size_t count);

/* End the connection when the net settles.  If this is called more than once, the first
 * reason counts. */
void connection_end(struct connection *p, enum status st, const char *reason);

/* Send what waits.  With `receive`, also start the next receive. */
void connection_work(struct connection *p, bool receive);

/* Report the end of the session (NET_DOWN), and remove, close and free the connection. */
void connection_bury(struct connection *p);

/* Check the timers of a connection.  Returns when to check again. */
int64_t connection_tick(struct connection *p, int64_t now_ms);

struct connection *net_find(const struct net *n, uint32_t id);

/* The session of this connection was opened: use it for this member from now on
 * (net/net_io.c). */
void net_connection_up(struct net *n, struct connection *p);

/* Dial the session that replaces `p` (net/net_io.c). */
void net_renew(struct net *n, struct connection *p, int64_t now_ms);

struct session_time net_session_time(void);

#endif
