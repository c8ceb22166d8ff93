/* lookup/daemon/places.h: look-ups in logs that this node does not store (lookup/places.h). */
#ifndef NODE_ENGINE_PLACES_H
#define NODE_ENGINE_PLACES_H

#include "node/core/engine/engine.h"
#include "node/exchange/lookup/places.h"

struct lookup_run;
struct places_run; /* the state of one look-up's requests to the holders of logs */

/* Search a network's digests without sending a request. *out is NULL if none lists the
 * patient. */
MUST_USE enum status engine_places_search(const struct lookup_run *run, struct network *network,
                                          struct places **out);
/* Search the digests, and request the patient's entries from the nodes that hold the logs.  If
 * this sets run->places, `then` is called after all answers or a timeout; otherwise there was
 * nothing to request.  On STATUS_NO_MEMORY or a store error, it is unknown who has results. */
MUST_USE enum status engine_places_begin(struct lookup_run *run,
                                         void (*then)(struct lookup_run *run));
void engine_places_over(struct places_run *run); /* Free `run`, which may be NULL. */
/* Return what the holders of the logs answered, or NULL if no request was made. */
const struct places *engine_places_found(const struct places_run *run);

#endif
