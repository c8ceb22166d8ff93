#include "node/core/engine/rpc.h"

#include "proto/base.h"

#include "node/core/engine/acting.h"
#include "node/core/engine/engine.h"
#include "proto/list.h"
#include "store/archive.h"

/* One object, note or blob that a handler has sent. */
struct held {
    bool is_note;
    char *name; /* the blob's name; NULL for an object or a note */
    uint8_t *bytes;
    size_t count;
};

struct run {
    struct rpc rpc;
    struct job job;
    const struct part_call *row;
    struct call call;
    struct call_sink holder, *caller;
    struct held *held;
    size_t count, room, count_of_read;
    bool is_ended; /* A handler has ended the call. */
    bool is_refused;
};

static void
hold(struct run *run, bool is_note, char *name, struct view bytes)
{
    uint8_t *copy = xmemdup(bytes.bytes, bytes.count);
    list_grow(&run->held, &run->room, run->count + 1, sizeof *run->held);
    run->held[run->count++] = (struct held){is_note, name, copy, bytes.count};
}

static void
on_data(void *run, struct view json)
{
    hold(run, false, NULL, json);
}

static void
on_note(void *run, struct view json)
{
    hold(run, true, NULL, json);
}

static void
on_blob(void *run, const char *name, struct view bytes)
{
    hold(run, false, xstrdup(name), bytes);
}

static void
on_done(void *ctx, int exit_code)
{
    struct run *run = ctx;
    run->is_ended = true;
    run->rpc.exit_code = exit_code;
}

static void
keep_only(struct run *run, size_t count)
{
    while (run->count > count) {
        const struct held *held = &run->held[--run->count];
        free_secret(held->bytes, held->count);
        free(held->name);
    }
}

static void
send_held(const struct run *run)
{
    struct call_sink *sink = run->caller;
    for (size_t i = 0; i < run->count; i++) {
        const struct held *held = &run->held[i];
        if (held->name != NULL) {
            sink->blob(sink->ctx, held->name, (struct view){held->bytes, held->count});
        } else {
            (held->is_note ? sink->note : sink->data)(sink->ctx,
                                                      (struct view){held->bytes, held->count});
        }
    }
    sink->done(sink->ctx, run->rpc.exit_code);
}

static void
finish(void *ctx, enum status st)
{
    struct run *run = ctx;
    const struct part_call *row = run->row;
    char why[ENGINE_ROOM_CHARS];
    if (st == STATUS_OK && row->committed != NULL) {
        row->committed(&run->rpc);
    }
    if (st == STATUS_OK || run->is_refused) {
        send_held(run);
    } else if (row->failure == 0) {
        engine_fail(run->caller, CALL_STORE, "{s:i,s:i}", "why", (int)st, "status", (int)st);
    } else {
        engine_fail(run->caller, row->failure, "{s:s,s:i}", "why",
                    engine_why(run->rpc.engine, st, why), "status", (int)st);
    }

    keep_only(run, 0);
    free_secret(run->rpc.state, row->state_bytes);
    free(run->held);
    free(run);
}

/* Run one handler of an RPC.  A failed read of the store overrides the handler's result,
 * because the handler may have mistaken it for "not found". */
static enum status
run_handler(struct run *run, enum status (*handler)(struct rpc *, struct store_txn *),
            struct store_txn *txn)
{
    run->is_ended = run->is_refused = false;
    run->rpc.exit_code = 0;
    const enum status st = handler(&run->rpc, txn);
    TRY(store_archive_status(txn));
    assert(!run->is_ended || st != STATUS_OK);
    run->is_refused = run->is_ended;
    return st;
}

static enum status
write_job(struct store_txn *txn, void *ctx)
{
    struct run *run = ctx;
    /* Discard the output of any earlier attempt at this write. */
    keep_only(run, run->count_of_read);
    return run_handler(run, run->row->write, txn);
}

void
rpc_run(const struct part_call *row, struct engine *engine, struct network *network,
        const struct call *call, struct call_sink *sink)
{
    struct run *run = xmalloc(sizeof *run);
    *run = (struct run){.rpc = {engine, network, &run->call, call->args, acting_member(call),
                                &run->holder, xcalloc(1, row->state_bytes + 1), row->bytes, 0},
                        .row = row,
                        .call = *call,
                        .holder = {run, on_data, on_note, on_blob, on_done},
                        .caller = sink};
    for (size_t i = 0; i < call->blob_count; i++) {
        run->rpc.bytes += call->blobs[i].count;
    }

    enum status st = STATUS_OK;
    if (row->read != NULL) {
        struct store_txn *txn = NULL;
        st = store_begin_read(engine->store, &txn);
        THEN(st, run_handler(run, row->read, txn));
        store_abort(txn);
    }
    if (st != STATUS_OK || row->write == NULL) {
        finish(run, st);
        return;
    }

    run->count_of_read = run->count;
    engine_write(engine, &run->job, row->purpose, run->rpc.bytes, write_job, finish, run);
}

enum status
rpc_answer(struct rpc *rpc, json_t *object)
{
    engine_answer(rpc->sink, object);
    return STATUS_OK;
}

enum status
rpc_end(struct rpc *rpc, int exit_code)
{
    rpc->sink->done(rpc->sink->ctx, exit_code);
    return STATUS_REFUSED;
}

enum status
rpc_refuse(struct rpc *rpc, int exit_code, enum call_reason reason, json_t *values)
{
    engine_note(rpc->sink, reason, "o", values == NULL ? json_object() : values);
    return rpc_end(rpc, exit_code);
}
