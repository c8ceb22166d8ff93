/* lookup/daemon/paper_acceptors.h: finds the colleagues who have accepted the paper reports of
 * a look-up's folder, so that a page can name them before it removes one. */
#ifndef NODE_LOOKUP_DAEMON_PAPER_ACCEPTORS_H
#define NODE_LOOKUP_DAEMON_PAPER_ACCEPTORS_H

#include "node/exchange/lookup/daemon/lookup.h"

/* Let the object `acceptors` map a report's words to the staff number of somebody other than
 * the asking physician, or to "" if she stated none.  It knows the acceptances of this visit,
 * and in other visits those whose test has not been done or monitored since. */
MUST_USE enum status paper_acceptors_find(const struct lookup_run *run, json_t *acceptors);

#endif
