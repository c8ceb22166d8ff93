/* probes.h: finds out which hospitals answer (logs/coverage.h).
 *
 * A hospital that has a session with this node gets a small request when it falls quiet, so its
 * failure shows within seconds, or at once if the session ends.  The others are dialled in
 * turn, each every few minutes. Probes never depend on look-ups, whose times they would reveal.
 */
#ifndef NODE_LOOKUP_PROBES_H
#define NODE_LOOKUP_PROBES_H

#include "node/core/engine/core.h"

/* Return what engine_heard and the probes know of the member with charter index `place`. */
struct coverage_member probes_facts(const struct network *network, size_t place);

/* Return whether the member with charter index `place` has results that are missing here: it
 * says so, or entries that it signed are overdue.  `place` may be that of an unknown member. */
bool probes_miss_results(const struct network *network, size_t place);

/* Return the seconds between the first and the last failed dial to the hospital with charter
 * index `place` since it was last reached.  Return 0 if none has failed, or while it has a
 * lasting session. */
int64_t probes_unreached_s(const struct network *network, size_t place);

/* Return whether the hospital with charter index `place` has stopped answering. */
bool probes_fail(const struct network *network, size_t place);

#endif
