/* engine/fan_out.h: runs one RPC in all networks of the acting member, and answers once.
 *
 * Each handler gets its own network in the argument "network", and the one that the user named,
 * or "", in "named_network".  All handlers begin in the same turn. */
#ifndef NODE_ENGINE_FAN_OUT_H
#define NODE_ENGINE_FAN_OUT_H

#include "node/core/engine/parts.h"

struct fan_out {
    /* Add the objects of one network's answer to the list `all`.  The named or default network
     * comes first. */
    void (*combine)(json_t *all, json_t *objects, const json_t *args);
    bool even_if_named;   /* A call that names a network also runs in the others. */
    bool needs_key;       /* Networks whose current key this node lacks are left out. */
    bool answers_in_part; /* If one network fails, the caller still gets the others' answer. */
    /* The highest exit code counts, a failed network's objects are still combined, and the last
     * note of each successful network is passed on. */
    bool reports_faults;
};

typedef void fan_out_step(struct engine *, const struct part_call *, const struct call *,
                          struct call_sink *);

/* Call `run` for each network.  The exit code is 2 if any network failed, and otherwise the
 * lowest one (but see reports_faults).  Returns false, having done nothing, if the call does
 * not fan out. */
bool fan_out_run(struct engine *engine, const struct part_call *row, const struct call *call,
                 struct call_sink *sink, fan_out_step *run);

/* A `combine` for answers of one object.  It adds numbers, unites lists, and sets a flag that
 * any network sets.  Other members keep their first value. */
void fan_out_sum(json_t *all, json_t *objects, const json_t *args);

/* A `combine` that lists each distinct object once.  A hospital is listed once, too. */
void fan_out_unite(json_t *all, json_t *objects, const json_t *args);

#endif
