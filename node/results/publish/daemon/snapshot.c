#include "node/results/publish/daemon/snapshot.h"

#include <sodium.h>

enum status
snapshot_publisher(struct network *network, const char *member, struct store_txn *txn,
                   struct publisher *publisher)
{
    TRY(publisher_begin(publisher, engine_publish_context(network), txn, network->pub.id));
    publisher->acting = *publisher->context;
    publisher->acting.now_s = engine_now_ms() / 1000;
    publisher->context = &publisher->acting;
    publish_act_for(&publisher->acting, member);
    return STATUS_OK;
}

/* Add the documents that another network links to the patient. */
static enum status
link_from(struct network *other, struct publisher *publisher, const Hr__Identifier *id,
          struct linked *out)
{
    struct publisher there;
    struct linked found = {.count = 0};
    TRY(snapshot_publisher(other, publisher->context->member, publisher->txn, &there));
    enum status st = linked_find(&there, id, &found);
    publisher_end(&there);
    for (size_t i = 1; i < found.count; i++) {
        const size_t next = out->count;
        THEN(st,
             linked_add(publisher,
                        &(Hr__Identifier){.type = found.at[i].type, .value = found.at[i].value},
                        out));
        if (out->count > next) {
            out->at[next].uncertain = linked_is_uncertain(&found, i);
        }
    }

    sodium_memzero(&found, sizeof found);
    return st;
}

enum status
snapshot_link_others(struct network *network, struct publisher *publisher,
                     const Hr__Identifier *id, struct linked *out)
{
    TRY(linked_add(publisher, id, out));
    for (size_t i = 0; i < engine_stored_count(network->engine); i++) {
        struct network *other = &network->engine->networks[i];
        if (other != network && other->current_key != NULL) {
            TRY(link_from(other, publisher, id, out));
        }
    }
    return STATUS_OK;
}

enum status
snapshot_linked(struct network *network, const char *member, struct store_txn *txn,
                const Hr__Identifier *id, struct linked *out)
{
    struct publisher publisher;
    *out = (struct linked){.count = 0};
    TRY(snapshot_publisher(network, member, txn, &publisher));
    enum status st = linked_find(&publisher, id, out);
    THEN(st, snapshot_link_others(network, &publisher, id, out));
    publisher_end(&publisher);
    return st;
}
