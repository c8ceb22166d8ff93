/* web/linger.h: closes a connection whose client is still sending a body that was refused.
 *
 * Closing it at once would send a TCP reset, and many clients would then report a broken pipe
 * instead of the answer (RFC 9112, 9.6).  One thread discards the bytes for a few seconds. */
#ifndef NODE_LIVE_LINGER_H
#define NODE_LIVE_LINGER_H

struct lingering;

/* Start the thread that drains sockets.  Return NULL if that fails. */
struct lingering *linger_open(void);
/* Keep a duplicate of the socket open.  Does nothing if too many linger already. */
void linger_add(struct lingering *lingering, int fd);
void linger_close(struct lingering *lingering); /* `lingering` may be NULL. */

#endif
