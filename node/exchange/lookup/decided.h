/* lookup/decided.h: which of a result's logged decisions may take its outcome.  Pure. */
#ifndef NODE_LOOKUP_DECIDED_H
#define NODE_LOOKUP_DECIDED_H

#include "node/exchange/lookup/lookup.h"

/* Return whether a decision on `result` asks to recognize it, although another pack has
 * weakened that verdict or leads with a bar. */
bool decided_is_overruled(const struct lookup_result *result,
                          const struct hr_decision *decision);

#endif
