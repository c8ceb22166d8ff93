/* serve/workers.h: the daemon starts its child processes, and logs each one that fails. */
#ifndef NODE_SERVE_WORKERS_H
#define NODE_SERVE_WORKERS_H

#include "node/core/engine/core.h"

/* Reap the workers that have ended, and start those that are wanted.  Call this in each
 * iteration of the event loop.  `home` must stay valid until workers_end. */
void workers_supervise(struct engine *engine, const char *home);

/* End all workers and wait for them.  Close the engine first, which ends their calls. */
void workers_end(void);

#endif
