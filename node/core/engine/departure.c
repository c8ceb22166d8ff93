#include "node/core/engine/departure.h"

#include "crypto/tlog/origin.h"
#include "proto/base.h"

/* Return a network in which the hospital remains, preferably one to which it publishes, or
 * NULL. */
static const struct network *
find_remaining(const struct engine *engine)
{
    const struct network *first = NULL;
    for (const struct network *network = engine->networks;
         network < engine->networks + engine->network_count; network++) {
        if (network->current_key == NULL || network->left) {
            continue;
        }
        if (config_publishes_to(engine->config, network->name)) {
            return network;
        }
        first = first == NULL ? network : first;
    }
    return first;
}

bool
departure_is_complete(const struct network *network)
{
    return network->left && !config_publishes_to(network->engine->config, network->name) &&
           find_remaining(network->engine) != NULL;
}

void
departure_redirect(struct engine *engine, json_t *args)
{
    const struct network *network = engine_network(engine, json_text(args, "network"));
    if (json_flag(args, "default_network") && network != NULL &&
        departure_is_complete(network)) {
        json_set_text(args, "network", find_remaining(engine)->name);
    }
}

static enum status
add_deleted(struct engine *engine, struct store_txn *txn)
{
    struct store_log log = {.origin = text_view("")};
    enum status st;
    while ((st = store_log_next(txn, log.origin, &log)) == STATUS_OK) {
        struct origin origin;
        if ((log.flags & STORE_LOG_OWN) == 0 || log.size == 0 ||
            origin_parse(log.origin, &origin) != STATUS_OK ||
            strcmp(origin.institution, engine->institution) != 0 ||
            engine_stored_network(engine, origin.network) != NULL) {
            continue;
        }
        TRY(engine_stored_count(engine) < ENGINE_NETWORKS_MAX ? STATUS_OK : STATUS_TOO_BIG);
        struct network *network = &engine->networks[engine_stored_count(engine)];
        snprintf(network->name, sizeof network->name, "%s", origin.network);
        network->deleted = true;
        engine->deleted_count++;
    }
    return none_is_fine(st);
}

enum status
departure_find_deleted(struct engine *engine)
{
    struct store_txn *txn;
    TRY(store_begin_read(engine->store, &txn));
    const enum status st = add_deleted(engine, txn);
    store_abort(txn);
    return st;
}
