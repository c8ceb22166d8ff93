/* engine/witness_routes.h: adjusts the waits for witnesses that this node reaches only by USB
 * drive. */
#ifndef NODE_ENGINE_WITNESS_ROUTES_H
#define NODE_ENGINE_WITNESS_ROUTES_H

#include "node/core/engine/engine.h"

/* Return the extra time, beyond the policy's, that a result may wait for cosignatures by USB
 * drive.  It is 0 if the online witnesses suffice for every log. */
int64_t witness_routes_delay_s(struct network *network, struct store_txn *txn);

/* Whether too few witnesses are online for a start to wait for their answers. */
bool witness_routes_need_drive(struct network *network, struct store_txn *txn);

/* Whether the signing gate still waits after a clean start, although some witnesses have
 * answered and all others use USB drives. */
bool witness_routes_only_drive_left(struct network *network);

#endif
