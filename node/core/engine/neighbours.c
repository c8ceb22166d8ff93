#include "node/core/engine/neighbours.h"

#include "proto/base.h"

#include "node/core/engine/parts.h"
#include "node/core/gossip/rotation.h"
#include "proto/list.h"
#include "proto/timer.h"

enum { LOOK_MS = 1000, GRACE_MS = 5000, HOUR_MS = 3600 * 1000, NAMED_MAX = 20 };

struct neighbours {
    struct neighbour *all;
    size_t count, room;
    int64_t looked_ms, hour_began_ms;
    size_t losses_this_hour;
};

extern const struct part engine_neighbours_part;

void
neighbour_observe(struct network *network, struct neighbour *one, enum neighbour_link link,
                  int64_t now_ms)
{
    struct neighbours *neighbours = network_state(network, &engine_neighbours_part);
    if (link == NEIGHBOUR_CONNECTED) {
        if (one->is_logged_as_lost) {
            engine_say(network->engine, "%s: %s is connected again", network->name,
                       one->institution);
        }
        one->is_logged_as_lost = false;
        one->connected_ms = now_ms;
    }

    const bool is_lost =
        link == NEIGHBOUR_UNREACHABLE && now_ms - one->connected_ms >= GRACE_MS;
    if (!is_lost || one->is_logged_as_lost) {
        return;
    }

    if (timer_every(&neighbours->hour_began_ms, now_ms, HOUR_MS)) {
        neighbours->losses_this_hour = 0;
    }
    if (neighbours->losses_this_hour < NAMED_MAX) {
        engine_warn(network->engine, "%s: the connection to %s is lost", network->name,
                    one->institution);
        one->is_logged_as_lost = true;
    } else if (neighbours->losses_this_hour == NAMED_MAX) {
        engine_warn(network->engine, "%s: more connections are lost; see huren status",
                    network->name);
    }
    neighbours->losses_this_hour++;
}

static void
observe_all(struct network *network, struct neighbours *neighbours, int64_t now_ms)
{
    json_auto_t *connected = json_object();
    for (size_t i = 0; i < gossip_peer_count(network->gossip); i++) {
        struct gossip_peer_state peer;
        gossip_peer_get(network->gossip, i, &peer);
        json_set_flag(connected, peer.institution, true);
    }

    for (size_t i = 0; i < neighbours->count; i++) {
        const char *institution = neighbours->all[i].institution;
        enum neighbour_link link = NEIGHBOUR_IDLE;
        if (json_flag(connected, institution)) {
            link = NEIGHBOUR_CONNECTED;
        } else if (gossip_misses(network->gossip, institution)) {
            link = NEIGHBOUR_UNREACHABLE;
        }
        neighbour_observe(network, &neighbours->all[i], link, now_ms);
    }
}

static void
on_tick(struct engine *engine, int64_t now_ms)
{
    for (struct network *network = engine->networks;
         network < engine->networks + engine->network_count; network++) {
        struct neighbours *neighbours = network_state(network, &engine_neighbours_part);
        if (neighbours->count > 0 && network->gossip != NULL &&
            timer_every(&neighbours->looked_ms, now_ms, LOOK_MS)) {
            observe_all(network, neighbours, now_ms);
        }
    }
}

static void
on_peer(struct network *network, const struct net_event *ev)
{
    struct neighbours *neighbours = network_state(network, &engine_neighbours_part);
    bool is_new = network->engine->daemon && ev->type == NET_UP;
    for (size_t i = 0; is_new && i < neighbours->count; i++) {
        is_new = strcmp(neighbours->all[i].institution, ev->institution) != 0;
    }

    if (is_new) {
        list_grow(&neighbours->all, &neighbours->room, neighbours->count + 1,
                  sizeof *neighbours->all);
        struct neighbour *one = &neighbours->all[neighbours->count++];
        *one = (struct neighbour){.connected_ms = net_time_ms()};
        snprintf(one->institution, sizeof one->institution, "%s", ev->institution);
    }
}

static void
on_close(struct engine *engine)
{
    for (size_t i = 0; i < engine->network_count; i++) {
        const struct neighbours *neighbours =
            network_state(&engine->networks[i], &engine_neighbours_part);
        free(neighbours->all);
    }
}

const struct part engine_neighbours_part = {.network_bytes = sizeof(struct neighbours),
                                            .peer = on_peer,
                                            .tick = on_tick,
                                            .close = on_close};
