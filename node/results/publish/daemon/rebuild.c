/* publish/daemon/rebuild.c: replays the entries that came back after a restore, before the
 * first write that depends on them (journal/rebuild.h). */
#include "node/results/publish/journal/rebuild.h"

#include "node/results/publish/critical.h"
#include "node/results/publish/daemon/publishing.h"
#include "proto/base.h"
#include "store/index.h"
#include "store/kv.h"

enum { INDEX_AT_ONCE = 100000, BYTES_PER_ENTRY = 2048, RETRY_MS = 10000 };

extern const struct part engine_rebuild_part;

struct rebuild_state {
    uint64_t looked; /* 1 + the number of entries that gossip had stored at the last check */
    uint64_t first;  /* the first entry to replay as of the last check, or NO_LEAF */
    /* The value of `looked` when the entries were last searched for critical values. */
    uint64_t judged;
    int64_t retry_ms;
};

static enum status
replay(struct network *network, struct store_txn *txn, uint64_t first, bool *erased)
{
    struct publisher publisher;
    publishing_in(network)->context.now_s = engine_now_ms() / 1000;
    enum status st =
        publisher_begin(&publisher, engine_publish_context(network), txn, network->pub.id);
    TRY(st);
    st = rebuild_from(&publisher, first, erased);
    publisher_end(&publisher);
    if (st == STATUS_OK && *erased) {
        st = store_kv_put_u64(txn, SPACE_HOME, text_view(""), text_view(STORE_WIPE_NAME),
                              (uint64_t)engine_now_ms());
    }

    TRY(st);
    return returned_replayed(txn, network->name, engine_now_ms() / 1000);
}

static enum status
note_critical(struct network *network, struct store_txn *txn, uint64_t first)
{
    struct publisher publisher;
    publishing_in(network)->context.now_s = engine_now_ms() / 1000;
    TRY(publisher_begin(&publisher, engine_publish_context(network), txn, network->pub.id));
    enum status st = STATUS_OK;
    for (uint64_t leaf = first; st == STATUS_OK && leaf < publisher.next; leaf++) {
        publisher_forget(&publisher);
        st = critical_note_returned(&publisher, leaf);
    }
    publisher_end(&publisher);
    return st;
}

/* Replay the entries from `first` on, or with `only_critical` just record their critical
 * corrections.  This uses a transaction of its own, so that no job sees a half-applied
 * replay. */
static enum status
rebuild(struct network *network, uint64_t first, bool only_critical)
{
    struct store *store = network->engine->store;
    struct store_txn *txn;
    bool erased = false;
    enum status st;
    while ((st = store_index_some(store, INDEX_AT_ONCE)) == STATUS_OK) {
    }

    if (st == STATUS_NOT_FOUND) {
        st = store_begin_write(store, STORE_EXCHANGE,
                               (network->stored.entries + 512) * BYTES_PER_ENTRY, &txn);
    }

    TRY(st);
    st = only_critical ? note_critical(network, txn, first)
                       : replay(network, txn, first, &erased);
    st = store_finish(txn, st);
    publishing_in(network)->erased_again = st == STATUS_OK && erased;
    return st;
}

/* Record the critical corrections ahead of the replay.  The replay may wait days for an offline
 * witness, but a telephone call must not. */
static void
note_critical_early(struct network *network, struct rebuild_state *state, int64_t now_ms)
{
    if (state->judged == state->looked || network->gossip == NULL ||
        signgate_state(gossip_gate(network->gossip), network->pub.origin) != SIGNGATE_HELD) {
        return;
    }
    const enum status st = rebuild(network, state->first, true);
    if (st == STATUS_OK) {
        state->judged = state->looked;
    } else {
        state->retry_ms = now_ms + RETRY_MS;
        engine_error(network->engine, "%s: %s", network->name, status_text(st));
    }
}

static void
rebuild_if_due(struct network *network, int64_t now_ms)
{
    struct rebuild_state *state = network_state(network, &engine_rebuild_part);
    struct store_txn *txn;
    if (state->looked != network->stored.entries + 1 &&
        store_begin_read(network->engine->store, &txn) == STATUS_OK) {
        state->looked = returned_pending(txn, network->name, &state->first) == STATUS_OK
                            ? network->stored.entries + 1
                            : 0;
        store_abort(txn);
    }

    if (state->looked == 0 || state->first == NO_LEAF ||
        (network->current_key == NULL && !engine_can_journal(network))) {
        return;
    }

    enum status *rebuilt = &publishing_in(network)->rebuilt;
    *rebuilt = *rebuilt == STATUS_OK ? STATUS_NOT_YET : *rebuilt;
    if (now_ms < state->retry_ms) {
        return;
    }
    if (!engine_can_journal(network)) {
        note_critical_early(network, state, now_ms);
        return;
    }

    *rebuilt = rebuild(network, state->first, false);
    if (*rebuilt == STATUS_OK) {
        state->first = NO_LEAF;
        parts_changed_now(network, CHANGED_REBUILT);
    } else {
        state->retry_ms = now_ms + RETRY_MS;
        engine_error(
            network->engine,
            "%s: nothing is published until the decisions in the restored log are applied: %s",
            network->name, status_text(*rebuilt));
    }
}

static void
on_tick(struct engine *engine, int64_t now_ms)
{
    for (size_t i = 0; i < engine->network_count; i++) {
        rebuild_if_due(&engine->networks[i], now_ms);
    }
}

const struct part engine_rebuild_part = {.network_bytes = sizeof(struct rebuild_state),
                                         .tick = on_tick};
