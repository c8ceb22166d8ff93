#include "node/exchange/lookup/daemon/other_indexes.h"

#include "node/core/charter/hosts.h"
#include "node/exchange/lookup/daemon/lookup.h"
#include "node/exchange/lookup/daemon/places.h"
#include "node/exchange/lookup/entries.h"
#include "store/archive.h"

static enum status
read_index(const struct lookup_run *run, const struct lookup_place *place, json_t *issuers,
           uint64_t *version)
{
    struct store_txn *txn;
    struct lookup *lookup;
    TRY(store_begin_read(run->network->engine->store, &txn));
    enum status st = lookup_find(&run->question, place, txn, &lookup);
    THEN(st, entries_version(lookup, txn, version));
    for (size_t i = 0; st == STATUS_OK && i < lookup->candidates.count; i++) {
        json_set_flag(issuers, lookup->candidates.at[i].institution, true);
    }
    lookup_free(lookup);
    if (store_accept_damage(txn)) {
        st = STATUS_CORRUPT;
    }
    store_abort(txn);
    return st;
}

static void
read_network(struct lookup_run *run, struct network *network, const struct lookup_place *place)
{
    struct other_indexes *indexes = &run->others;
    json_auto_t *issuers = json_object();
    struct places *digests = NULL;
    uint64_t version = 0;
    enum status st = read_index(run, place, issuers, &version);
    THEN(st, engine_places_search(run, network, &digests));
    for (size_t i = 0; digests != NULL && i < digests->question_count; i++) {
        json_set_flag(issuers, digests->questions[i].institution, true);
        version += digests->questions[i].count;
    }

    places_free(digests);
    json_object_del(issuers, place->institution);
    indexes->all[indexes->count++] = network->name;
    if (st != STATUS_OK || json_object_size(issuers) > 0) {
        indexes->with_entries[indexes->with_entries_count++] = network->name;
        indexes->version += (uint32_t)version + 1;
    }
}

void
other_indexes_read(struct lookup_run *run)
{
    struct engine *engine = run->network->engine;
    for (struct network *network = engine->networks;
         network < engine->networks + engine->network_count; network++) {
        const struct lookup_place place = engine_lookup_place(run, network);
        if (network != run->network && network->current_key != NULL && !network->left &&
            charter_hosts_at(network->charter, engine->institution, place.institution,
                             run->question.at_s)) {
            read_network(run, network, &place);
        }
    }
}
