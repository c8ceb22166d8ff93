/* engine/gate.h: delays calls that write until peers have had time to confirm the node's log
 * and clock. */
#ifndef NODE_ENGINE_GATE_H
#define NODE_ENGINE_GATE_H

#include "node/core/engine/core.h"

/* Run a client's call as engine_call does.  The call may first wait some seconds for the peers'
 * answers: after a start if it writes, and after a jump of the clock even if it only reads. */
void engine_gate_call(struct engine *engine, const struct call *call, struct call_sink *sink);

#endif
