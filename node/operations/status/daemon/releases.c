/* status/daemon/releases.c: notes which release each member announced when its last session
 * began.
 *
 * The RPC "releases" takes {network?, dial: [INSTITUTION]}, dials the listed members that are
 * not connected, and answers {INSTITUTION: "huren 0.5.0", ...}. */
#include "node/core/engine/parts.h"
#include "proto/base.h"

extern const struct part engine_releases_part;

static json_t **
releases_in(const struct network *network)
{
    return network_state(network, &engine_releases_part);
}

static void
on_peer(struct network *network, const struct net_event *ev)
{
    if (ev->type != NET_UP) {
        return;
    }
    if (*releases_in(network) == NULL) {
        *releases_in(network) = json_object();
    }
    json_object_set_new(*releases_in(network), ev->institution, json_string(ev->software));
}

static void
releases_call(struct network *network, const struct call *call, struct call_sink *sink)
{
    const json_t *dial = json_object_get(call->args, "dial");
    for (size_t i = 0; network->engine->daemon && i < json_array_size(dial); i++) {
        const char *member = json_string_value(json_array_get(dial, i));
        int64_t skew_ms;
        if (member != NULL &&
            !net_skew_ms(network->engine->net, network->name, member, &skew_ms)) {
            /* The member is not connected, and may have changed its release since its last
             * session. */
            json_object_del(*releases_in(network), member);
            engine_dial(network, member);
        }
    }

    engine_answer(sink, *releases_in(network) == NULL ? json_object()
                                                      : json_copy(*releases_in(network)));
    sink->done(sink->ctx, 0);
}

static void
on_close(struct engine *engine)
{
    for (size_t i = 0; i < engine->network_count; i++) {
        json_decrefp(releases_in(&engine->networks[i]));
    }
}

static const struct part_call calls[] = {
    {"releases", .network = releases_call, .only_reads = true}, {0}};

const struct part engine_releases_part = {
    .network_bytes = sizeof(json_t *), .calls = calls, .peer = on_peer, .close = on_close};
