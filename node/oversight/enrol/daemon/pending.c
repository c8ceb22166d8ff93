/* enrol/daemon/pending.c: the daemon of a hospital that awaits its admission runs
 * `huren join --wait`, which fetches the documents. */
#include "node/core/engine/parts.h"
#include "node/core/home/pending_io.h"
#include "proto/timer.h"

enum { LOOK_MS = 1000 };

struct pending {
    int64_t looked_ms;
    /* A stored invitation names the authority's address, and a network of this node. */
    bool asks;
};

extern const struct part engine_enrol_pending_part;

static void
on_tick(struct engine *engine, int64_t now_ms)
{
    struct pending *pending = engine_state(engine, &engine_enrol_pending_part);
    struct invitation invitation;
    char error[FILE_ERROR_CHARS];
    if (engine->daemon && timer_every(&pending->looked_ms, now_ms, LOOK_MS)) {
        pending->asks = pending_read(engine->path, &invitation, error) == STATUS_OK &&
                        invitation.address[0] != '\0' &&
                        engine_network(engine, invitation.network) != NULL;
    }
}

static bool
has_work(const struct engine *engine)
{
    return ((const struct pending *)engine_state(engine, &engine_enrol_pending_part))->asks;
}

const struct part engine_enrol_pending_part = {.state_bytes = sizeof(struct pending),
                                               .worker = "join",
                                               .has_work = has_work,
                                               .tick = on_tick};
