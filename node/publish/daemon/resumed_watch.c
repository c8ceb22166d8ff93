/* resumed_watch.c: notices when a resumed node has the current policy (resumed.h). */
#include "node/gossip/catch_up.h"
#include "node/publish/daemon/resumed.h"
#include "proto/timer.h"

enum { LOOK_MS = 250, WRITE_BYTES = 4096 };

struct resumed_state {
    struct job job;
    bool is_queued;
    int64_t looked_ms;
};

extern const struct part engine_resumed_part;

/* A node without other witnesses believes any member. */
static bool
has_current_policy(struct network *n)
{
    const struct signgate *gate = gossip_gate(n->gossip);
    const size_t witnesses = gate->witness_count;
    const size_t count = witnesses > 0 ? witnesses : charter_member_count(n->charter);
    size_t heard = 0;
    for (size_t i = 0; i < count; i++) {
        const char *member =
            witnesses > 0 ? gate->witnesses[i] : charter_member_at(n->charter, i)->institution;
        const bool is_connected = n->engine->net != NULL &&
                                  net_skew_ms(n->engine->net, n->name, member, &(int64_t){0});
        heard += is_connected && !gossip_catches_up_with(n->gossip, member);
    }
    return heard > witnesses / 2 && !gossip_awaits_documents(n->gossip);
}

static enum status
write_end(struct store_txn *txn, void *network)
{
    struct publisher *p;
    TRY(engine_publisher(network, txn, &p));
    return resumed_confirm(network, p);
}

static void
ended(void *ctx, enum status st)
{
    struct network *n = ctx;
    struct resumed_state *s = network_state(n, &engine_resumed_part);
    s->is_queued = false;
    if (st == STATUS_OK) {
        engine_say(n->engine, "%s: the policy is current, and decides on summaries again",
                   n->name);
    }
}

static void
on_tick(struct engine *e, int64_t now_ms)
{
    for (struct network *n = e->networks; n < e->networks + e->network_count; n++) {
        struct resumed_state *s = network_state(n, &engine_resumed_part);
        struct store_txn *txn;
        if (s->is_queued || !timer_every(&s->looked_ms, now_ms, LOOK_MS) ||
            store_begin_read(e->store, &txn) != STATUS_OK) {
            continue;
        }
        const bool is_resumed = resumed_is_unconfirmed(n, txn);
        store_abort(txn);
        if (is_resumed && engine_can_publish(n) && has_current_policy(n)) {
            s->is_queued = true;
            engine_write(e, &s->job, STORE_EXCHANGE, WRITE_BYTES, write_end, ended, n);
        }
    }
}

const struct part engine_resumed_part = {.network_bytes = sizeof(struct resumed_state),
                                         .tick = on_tick};
