/* audit/cli/stale.h: names the hospitals whose exchange logs are not current on this node. */
#ifndef NODE_AUDIT_CLI_STALE_H
#define NODE_AUDIT_CLI_STALE_H

#include "node/oversight/figures/overview_io.h"

/* Whether this node seems meant to hold the logs of other nodes: it has one of them, or no
 * hospital's log at all. */
bool stale_expects_others(const struct overview *overview);
/* Return a malloced sentence that names the hospitals whose entries of `month` may be missing,
 * or NULL if there are none. */
char *stale_sentence(const struct overview *overview, int32_t month);
/* Like stale_sentence, for the data directory `home`.  Its figures are updated first, unless
 * they are recent and complete. */
char *stale_sentence_now(const char *home, int32_t month, int64_t now_ms);

#endif
