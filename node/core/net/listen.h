/* net/listen.h: where this node can be reached by others than members. */
#ifndef NODE_LIVE_LISTEN_H
#define NODE_LIVE_LISTEN_H

#include "proto/status.h"

enum { LIVE_ERROR_CHARS = 512 };

/* Who can connect to an address. */
enum live_reach {
    LIVE_THIS_MACHINE, /* it is on loopback */
    LIVE_NETWORK,      /* one address of this machine */
    LIVE_EVERYWHERE    /* 0.0.0.0 or ::, which is every address of this machine */
};

/* Listen at HOST:PORT or [IPV6]:PORT; port 0 takes a free one.  *fd does not block.
 *
 * STATUS_OK
 * STATUS_REFUSED      *reach is wider than `widest`; nothing was opened, and `error` is empty.
 * STATUS_MALFORMED    it is no address; `error` has one line.
 * STATUS_UNAVAILABLE  it is not found, or cannot be listened at; `error` has one line. */
MUST_USE enum status live_listen(const char *address, enum live_reach widest,
                                 enum live_reach *reach, int *fd, unsigned *port,
                                 char error[LIVE_ERROR_CHARS]);

struct sockaddr;

/* Is this an address of loopback, also in the form of IPv6? */
bool live_is_near(const struct sockaddr *address);

/* Read an address, or a network such as 10.1.0.0/16.  False: it is neither. */
struct live_peers {
    unsigned char bytes[16]; /* of IPv6, in which those of IPv4 begin with ::ffff */
    unsigned bits;           /* that must be the same */
};
bool live_peers_read(const char *text, struct live_peers *out);
bool live_peers_have(const struct live_peers *p, const struct sockaddr *address);

/* As many connections as this process may have files open, at most LIVE_CONNECTIONS_MAX. Raises
 * the soft limit of files. */
enum { LIVE_CONNECTIONS_MAX = 16384 };
unsigned live_connections_max(void);

#endif
