/* worklist/daemon/resending.c: after a restore has put saved entries back (saved_io.h), runs
 * the worker that resends their reports.  That waits until the network's log is back, and
 * the waiting opt-outs are applied.
 *
 *   worklist-restored  answers with each `network` that is due, and the `members` with entries
 *   worklist-resent    notes that the call's network is done */
#include "node/core/engine/rpc.h"
#include "node/results/publish/daemon/outbox.h"
#include "node/results/publish/daemon/publishing.h"
#include "node/results/worklist/saved_io.h"
#include "proto/timer.h"
#include "store/cursor.h"

enum { LOOK_MS = 250 };

struct resending {
    int64_t looked_ms;
    bool is_due;
    bool is_over; /* No network waits, and only a restore can change that. */
};

extern const struct part engine_resending_part;

static bool
waits(const struct network *n, struct store_txn *txn)
{
    struct view value;
    return store_kv_get(txn, SPACE_HOME, text_view(n->name), text_view(SAVED_RESEND_NAME),
                        &value) == STATUS_OK;
}

static bool
is_due(struct network *n, struct store_txn *txn)
{
    return waits(n, txn) && engine_can_publish(n) && engine_is_rebuilt(n, txn) &&
           !outbox_has_request(n, txn);
}

static void
on_tick(struct engine *e, int64_t now_ms)
{
    struct resending *s = engine_state(e, &engine_resending_part);
    struct store_txn *txn;
    if (!e->daemon || s->is_over || !timer_every(&s->looked_ms, now_ms, LOOK_MS) ||
        store_begin_read(e->store, &txn) != STATUS_OK) {
        return;
    }

    *s = (struct resending){.looked_ms = s->looked_ms, .is_over = true};
    for (struct network *n = e->networks; n < e->networks + e->network_count; n++) {
        s->is_over &= !waits(n, txn);
        s->is_due |= is_due(n, txn);
    }
    store_abort(txn);
}

static bool
has_work(const struct engine *e)
{
    const struct resending *s = engine_state(e, &engine_resending_part);
    return s->is_due;
}

static enum status
list_due(struct rpc *r, struct store_txn *txn)
{
    struct engine *e = r->engine;
    for (struct network *n = e->networks; n < e->networks + e->network_count; n++) {
        if (!is_due(n, txn)) {
            continue;
        }

        json_t *members = json_object();
        struct cursor c = cursor_under(txn, SPACE_WORKLIST, n->name, text_view(""));
        while (cursor_next(&c)) {
            const uint8_t *slash = memchr(c.name.bytes, '/', c.name.count);
            assert(slash != NULL);
            json_object_setn_new(members, (const char *)c.name.bytes,
                                 (size_t)(slash - c.name.bytes), json_true());
        }
        engine_answer(r->sink, json_pack("{s:s,s:o}", "network", n->name, "members", members));
        TRY(c.status);
    }
    return STATUS_OK;
}

static enum status
write_done(struct rpc *r, struct store_txn *txn)
{
    return none_is_fine(store_kv_drop(txn, SPACE_HOME, text_view(r->network->name),
                                      text_view(SAVED_RESEND_NAME)));
}

static const struct part_call calls[] = {
    {"worklist-restored", .read = list_due, .without_network = true, .only_reads = true},
    {"worklist-resent", .write = write_done, .purpose = STORE_PUBLISH, .bytes = 4096,
     .only_reads = true},
    {0}};

const struct part engine_resending_part = {.state_bytes = sizeof(struct resending),
                                           .calls = calls,
                                           .worker = "restore",
                                           .has_work = has_work,
                                           .tick = on_tick};
