/* web/connection_io.h: the state that server_io.c and request_io.c share. */
#ifndef NODE_WEB_CONNECTION_IO_H
#define NODE_WEB_CONNECTION_IO_H

#include <pthread.h>
#include <stdatomic.h>

#include "node/app/web/microhttpd_io.h"
#include "node/app/web/server.h"
#include "node/core/net/stream.h"
#include "proto/base.h"

enum {
    /* The number of worker threads.  Most of them wait for the daemon, and share its
     * commits. */
    WORKERS = 64,
    /* How many bodies above LIVE_BODY_BYTES_MAX may be held at once.  Pages and API clients are
     * counted separately. */
    BUNDLES_MAX = 8,
    LIST_CHARS = 512 /* the buffer size for the joined values of a repeated header */
};

/* The HTTP status and the reason with which a request is refused. */
struct refusal {
    unsigned status;
    const char *why; /* a static string, or NULL for the default text of the status */
};

/* One connection, and its present request. */
struct visit {
    struct live_server *server;
    struct visit *next, *before; /* links in the list of all connections */
    struct visit *behind;        /* the next request in the queue */
    struct MHD_Connection *connection;
    int fd;
    /* When the connection times out; INT64_MAX while the response is being computed. */
    int64_t until_ms;
    enum { VISIT_READS, VISIT_WAITS, VISIT_ADMITTED, VISIT_ANSWERED } state;
    struct live_request request;
    struct live_answer answer;
    /* For a streamed response, the kind of piece that its file now holds. */
    enum live_piece piece;
    off_t piece_sent;
    char path[LIVE_DICOMWEB_CHARS_MAX + 1];
    /* This is a DICOMweb request.  Any origin may send it, since the secret in the path
     * authorizes it. */
    bool dicomweb;
    size_t address_size; /* the length of the URL before decoding */
    bool plain;          /* All header lines end normally, and the body is not chunked. */
    /* Whether live_is_standard accepts the path, and whether it is a FHIR path. */
    bool standard, fhir;
    bool cross;  /* The request's origin is permitted, or the request is for DICOMweb. */
    bool unread; /* The request has a body that has not been admitted. */
    bool bundle; /* The body counts towards the limit BUNDLES_MAX. */
    char accept[LIST_CHARS], languages[LIST_CHARS], encodings[LIST_CHARS], prefer[LIST_CHARS];
    char *query; /* the allocated query string, or NULL if the URL has none */
    /* The refusal to send once the whole body has arrived.  Its status is 0 if there is
     * none. */
    struct refusal refusal;
    uint8_t *body;
    size_t body_size, body_room, body_max;
    unsigned long long length; /* the Content-Length, or 0 if the request has none */
};

struct visit_queue {
    struct visit *first, *last;
    size_t waiting, working;
};

struct live_server {
    struct live_server_options options;
    char url[LIVE_URL_CHARS];
    const char *own; /* points to the HOST:PORT part of `url` */
    /* libmicrohttpd needs a TLS certificate and key to start; `renewal` then overrides them. */
    char *certificate, *key;
    struct renewal *renewal;
    char prefix[LIVE_URL_CHARS]; /* the path prefix of the public URL */
    struct MHD_Daemon *daemon;
    struct lingering *linger;
    atomic_uint delayed; /* the number of responses being delayed; see DELAYED_MAX */
    /* The numbers of large bodies now held, indexed by visit.standard.  Only the reading thread
     * uses them. */
    size_t bundles[2];
    pthread_mutex_t lock; /* protects all fields below */
    pthread_cond_t work;
    struct visit *visits;
    struct visit_queue queues[LANES];
    bool closing;
    size_t worker_count;
    pthread_t workers[WORKERS];
};

/* libmicrohttpd calls this with the request's URL before decoding it. */
void *request_note_address(void *ctx, const char *address, struct MHD_Connection *connection);
/* Read the request line and headers.  Return the reason to refuse the request at once, if any.
 * A permitted CORS preflight is returned as the status 204. */
struct refusal request_read_head(struct visit *visit, const char *url, const char *method,
                                 const char *version);
/* Prepare to receive the body of a request whose headers have been admitted. */
struct refusal request_begin_body(struct visit *visit);
/* Append received bytes to the body.  The size of a chunked body is not known in advance. */
void request_add_to_body(struct visit *visit, const char *bytes, size_t count);

#endif
