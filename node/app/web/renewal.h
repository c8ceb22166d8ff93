/* web/renewal.h: reloads and renews the TLS certificate.  New connections get the new one, and
 * open connections keep theirs. */
#ifndef NODE_LIVE_RENEWAL_H
#define NODE_LIVE_RENEWAL_H

#include "node/core/net/listen.h"

struct renewal;

/* Reload the certificate and key files if they have changed, if the last load failed, or after
 * 30 days.  If they hold this node's own root certificate, each load issues a server
 * certificate. *renewal is NULL before the first call.  After a failure, which `error`
 * explains, the earlier certificate stays in use. */
MUST_USE enum status renewal_update(struct renewal **renewal, const char *certificate,
                                    const char *key, char error[LIVE_ERROR_CHARS]);
/* Set the newest certificate on a GnuTLS session before its handshake.  Any thread may call
 * this. */
void renewal_apply(const struct renewal *renewal, void *session);
void
renewal_close(struct renewal *renewal); /* Call this only after all TLS sessions have ended. */

#endif
