/* engine/cancelled.h: member lists that another version cancelled before they took effect.  The
 * authority's node saves each as a file, and warns until somebody deletes that file. */
#ifndef NODE_ENGINE_CANCELLED_H
#define NODE_ENGINE_CANCELLED_H

#include "node/core/engine/core.h"

/* On the authority's node, save as files the future member lists that the new charter `after`
 * cancels.  A failure is not returned, because it must not hold up a revocation. */
void cancelled_save(const struct network *network, struct store_txn *txn,
                    const struct charter *after);
void cancelled_warn(const struct network *network, json_t *status);

#endif
