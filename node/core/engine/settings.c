/* engine/settings.c: applies config.yaml to the engine, and reloads it when it changes. */
#include "proto/base.h"

#include "node/core/engine/engine.h"
#include "node/core/engine/parts.h"
#include "proto/day.h"
#include "proto/timer.h"

enum { LOOK_MS = 500 };

void
engine_configure_network(struct network *network, const struct config_network *configured)
{
    network->config = configured;
    network->witnessed = (struct witnessed_policy){
        .wanted = configured->witnesses == 0 ? WITNESSED_MAJORITY : configured->witnesses,
        .wait_s = 3600 * (int64_t)(configured->witness_hours == 0 ? WITNESSED_WAIT_HOURS
                                                                  : configured->witness_hours)};
    if (configured->witnesses == CONFIG_NO_WITNESS) {
        network->witnessed.wanted = 0;
    }
}

struct gossip_options
engine_gossip_options(const struct network *network)
{
    return (struct gossip_options){.tick_ms = network->config->tick_ms,
                                   .entries_day = network->config->entries_day,
                                   .only = network->config->peers,
                                   .only_count = network->config->peer_count};
}

int64_t
engine_oldest_s(const struct network *network)
{
    struct charter_settings settings = {0};
    int64_t keep_s = (int64_t)network->engine->config->keep_years * 1461 * DAY_S / 4, look_s;
    if (keep_s == 0) {
        return 0;
    }
    if (network->charter != NULL) {
        charter_settings(network->charter, &settings);
    }
    /* Keep whatever look-ups can still find.  They search whole quarters, hence 92 more
     * days. */
    look_s = ((int64_t)settings.look_back_days + 92) * DAY_S;
    return engine_now_ms() / 1000 - (keep_s > look_s ? keep_s : look_s);
}

/* Whether configuration `config` needs a restart, because it changes the institution, the
 * networks, their listening addresses or the store's size. */
static bool
needs_start(const struct engine *engine, const struct config *config)
{
    bool same = strcmp(config->institution, engine->institution) == 0 &&
                config->network_count == engine->network_count &&
                config->store_bytes_max == engine->config->store_bytes_max;
    for (size_t i = 0; same && i < engine->network_count; i++) {
        same = strcmp(config->networks[i].name, engine->networks[i].name) == 0 &&
               strcmp(config->networks[i].listen, engine->networks[i].config->listen) == 0;
    }
    return !same;
}

void
engine_look_at_config(struct engine *engine, int64_t now_ms)
{
    char error[CONFIG_ERROR_CHARS];
    struct config *config;
    if (!timer_every(&engine->config_looked_ms, now_ms, LOOK_MS)) {
        return;
    }
    if (!config_changed(engine->path, &engine->config_seen)) {
        return;
    }
    if (config_load(engine->path, &config, error, sizeof error) != STATUS_OK) {
        engine_warn(engine, "%s; what it said before stays in force", error);
        return;
    }
    if (needs_start(engine, config)) {
        engine_warn(engine,
                    "config.yaml changes the networks, their addresses or the size of the "
                    "store: restart huren serve to apply it. Until then the previous "
                    "configuration stays in effect");
        config_free(config);
        return;
    }

    for (size_t i = 0; i < engine->network_count; i++) {
        struct network *network = &engine->networks[i];
        engine_configure_network(network, &config->networks[i]);
        const struct gossip_options options = engine_gossip_options(network);
        gossip_configure(network->gossip, &options);
    }

    config_free(engine->config);
    engine->config = config;
}

/* Handle the RPC "listening", by which the HTTP and MLLP servers report their addresses. */
static void
engine_listening_call(struct engine *engine, const struct call *call, struct call_sink *sink)
{
    const char *http = json_string_value(json_object_get(call->args, "http"));
    const char *mllp = json_string_value(json_object_get(call->args, "mllp"));
    if (http != NULL) {
        snprintf(engine->http, sizeof engine->http, "%s", http);
    }
    if (mllp != NULL) {
        snprintf(engine->mllp, sizeof engine->mllp, "%s", mllp);
    }
    sink->done(sink->ctx, 0);
}

static const struct part_call calls[] = {{"listening", .engine = engine_listening_call,
                                          .appends_no_entry = true, .for_clinics = true},
                                         {0}};

const struct part engine_configured_part = {.calls = calls};
