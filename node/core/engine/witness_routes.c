#include "node/core/engine/witness_routes.h"

struct routes {
    size_t all, by_line;
};

/* Count all witnesses and the online ones, leaving out `except`, which may be NULL. */
static struct routes
count_routes(struct network *network, struct store_txn *txn, const char *except)
{
    struct charter_witness witnesses[WITNESSES_MAX];
    struct routes routes = {
        .all = charter_witnesses(network->charter, except, engine_now_ms() / 1000, witnesses)};
    for (size_t i = 0; i < routes.all; i++) {
        routes.by_line +=
            !engine_coverage(network, txn, witnesses[i].member->institution).by_drive;
    }
    return routes;
}

int64_t
witness_routes_delay_s(struct network *network, struct store_txn *txn)
{
    if (network->charter == NULL || network->witnessed.wait_s == 0) {
        return 0;
    }
    /* One of the online witnesses may be the issuer, which cannot cosign its own log. */
    const struct routes routes = count_routes(network, txn, NULL);
    if (routes.by_line == routes.all ||
        routes.by_line > witnessed_wanted(&network->witnessed, routes.all - 1)) {
        return 0;
    }
    /* A checkpoint leaves on one USB drive, and its cosignatures return on the next. */
    return COVERAGE_DRIVE_S + witnessed_unheard_s(network->charter,
                                                  network->engine->institution,
                                                  network->heard.at_s, engine_now_ms() / 1000);
}

bool
witness_routes_need_drive(struct network *network, struct store_txn *txn)
{
    /* A daemon has the time to ask even a minority, which may know of a rollback. */
    const struct routes routes = count_routes(network, txn, network->engine->institution);
    return network->engine->daemon ? routes.by_line == 0 : 2 * routes.by_line <= routes.all;
}

bool
witness_routes_only_drive_left(struct network *network)
{
    const struct signgate *gate = gossip_gate(network->gossip);
    if (!gate->options.clean || signgate_state(gate, network->pub.origin) != SIGNGATE_WAITING) {
        return false;
    }

    unsigned heard = UINT16_MAX;
    for (const struct signgate_log *log = gate->logs; log < gate->logs + gate->log_count;
         log++) {
        if (strcmp(log->origin, network->pub.origin) == 0 ||
            strcmp(log->origin, network->exch.origin) == 0) {
            heard &= log->heard;
        }
    }

    struct store_txn *txn;
    if (heard == 0 || store_begin_read(network->engine->store, &txn) != STATUS_OK) {
        return false;
    }

    bool only_drive = true;
    for (size_t i = 0; only_drive && i < gate->witness_count; i++) {
        only_drive =
            (heard >> i & 1) != 0 || engine_coverage(network, txn, gate->witnesses[i]).by_drive;
    }

    store_abort(txn);
    return only_drive;
}
