#include "node/results/rules/daemon/items.h"

#include "proto/base.h"

#include "node/results/rules/home.h"
#include "proto/list.h"

struct items_job {
    struct job job;
    struct network *network;
    size_t count, room;
    struct network_item *items;
};

static enum status
write_items(struct store_txn *txn, void *ctx)
{
    const struct items_job *job = ctx;
    enum status st = STATUS_OK;
    for (size_t i = 0; st == STATUS_OK && i < job->count; i++) {
        st = policy_home_put_item(txn, job->network->name, &job->items[i]);
    }
    return st;
}

/* After the write, reload the catalog from the store, so that the daemon and the commands know
 * the same items. */
static void
items_written(void *ctx, enum status st)
{
    struct items_job *job = ctx;
    struct engine *engine = job->network->engine;
    struct store_txn *txn = NULL;
    if (st == STATUS_OK) {
        policy_set_renew(&engine->policy);
    }

    THEN(st, store_begin_read(engine->store, &txn));
    THEN(st, policy_home_add_items(txn, engine->policy));
    store_abort(txn);
    size_t known = 0;
    for (size_t i = 0; i < job->count; i++) {
        known +=
            policy_set_item_in(engine->policy, job->network->name, job->items[i].code) != NULL;
    }

    const bool complete = st == STATUS_OK && known == job->count;
    engine_log(engine, complete ? LOG_LEVEL_INFO : LOG_LEVEL_WARNING,
               "%s: %zu of the %zu items that the network defines are in the catalog: %s",
               job->network->name, known, job->count, status_text(st));
    free(job->items);
    free(job);
}

/* Collect the items of an annex.  If several annexes define an item, the first describes it,
 * but any can make it sensitive. */
static void
collect(struct items_job *job, const struct policy_annex *annex)
{
    size_t count = 0;
    const struct network_item *items = annex == NULL ? NULL : policy_annex_items(annex, &count);
    for (size_t i = 0; i < count; i++) {
        size_t at;
        LIST_PLACE(at, job->count, strcmp(job->items[at].code, items[i].code) < 0);
        if (at == job->count || strcmp(job->items[at].code, items[i].code) != 0) {
            list_insert(&job->items, &job->count, &job->room, at, sizeof *job->items);
            job->items[at] = items[i];
        } else if (items[i].sensitive[0] != '\0') {
            memcpy(job->items[at].sensitive, items[i].sensitive, sizeof items[i].sensitive);
        }
    }
}

void
engine_items_look(struct network *network, struct store_txn *txn)
{
    struct items_job *items_job = xcalloc(1, sizeof *items_job);
    bool stored = true;
    for (size_t i = 0; i < charter_pack_count(network->charter); i++) {
        const Hr__PolicyRow *row = charter_pack_at(network->charter, i);
        for (size_t k = 0; k < row->n_annexes; k++) {
            collect(items_job, policy_set_annex(network->engine->policy, row->pack,
                                                row->annexes[k]->hash.data));
        }
    }

    for (size_t i = 0; stored && i < items_job->count; i++) {
        stored = policy_home_has_item(txn, network->name, &items_job->items[i]);
    }
    if (stored) {
        free(items_job->items);
        free(items_job);
        return;
    }

    items_job->network = network;
    engine_write(network->engine, &items_job->job, STORE_PUBLISH,
                 65536 + 2 * items_job->count * sizeof *items_job->items, write_items,
                 items_written, items_job);
}
