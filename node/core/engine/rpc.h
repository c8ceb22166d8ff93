/* engine/rpc.h: runs an RPC that reads the store, writes it in one transaction, or does both.
 *
 * The engine calls the handlers of the RPC's row (struct part_call), and ends the call.  It
 * holds back what they send to `sink` until all has succeeded, so the caller of a failed call
 * gets only the reason.  A handler ends a call early by rpc_end or rpc_refuse, or returns a
 * failure after a helper has ended the call on `sink`.  Nothing is written then. */
#ifndef NODE_ENGINE_RPC_H
#define NODE_ENGINE_RPC_H

#include "node/core/engine/parts.h"

struct rpc {
    struct engine *engine;
    struct network *network;
    const struct call *call;
    const json_t *args;
    const char *member; /* the acting member (acting.h) */
    struct call_sink *sink;
    void *state;    /* the handlers' own state; zeroed at the start and wiped at the end */
    uint64_t bytes; /* the estimated size of the write, which the `read` handler may raise */
    int exit_code;  /* A handler sets it to 1 if the answer is no. */
};

void rpc_run(const struct part_call *row, struct engine *engine, struct network *network,
             const struct call *call, struct call_sink *sink);

/* Add an object to the answer, and release it.  Returns STATUS_OK. */
enum status rpc_answer(struct rpc *rpc, json_t *object);

/* End the call without writing anything.  Returns STATUS_REFUSED. */
enum status rpc_end(struct rpc *rpc, int exit_code);
/* End the call as rpc_end does, and send `reason` with `values`.  Takes ownership of `values`,
 * which may be NULL. */
enum status rpc_refuse(struct rpc *rpc, int exit_code, enum call_reason reason, json_t *values);

#endif
