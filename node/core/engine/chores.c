/* engine/chores.c: runs the background writes of all parts (struct part_chore). */
#include "proto/base.h"

#include "node/core/engine/parts.h"
#include "proto/timer.h"
#include "store/archive.h"

enum { CHORES_MAX = 12, REST_MS = 20, PAUSE_MIN_MS = 2000, PAUSE_MAX_MS = 60000 };

struct chore {
    struct job job;
    const struct part_chore *row; /* NULL ends the list */
    struct network *network;
    int64_t next_ms; /* when to look for work next; INT64_MAX while the job is queued */
    int64_t pause_ms;
};

extern const struct part engine_chores_part;

static enum status
write_slice(struct store_txn *txn, void *ctx)
{
    const struct chore *chore = ctx;
    return chore->row->write(chore->network, txn);
}

static void
slice_written(void *ctx, enum status st)
{
    struct chore *chore = ctx;
    if (st == STATUS_OK) {
        chore->pause_ms = 0;
        chore->next_ms = net_time_ms() + REST_MS;
    } else {
        chore->next_ms =
            net_time_ms() + timer_pause(&chore->pause_ms, PAUSE_MIN_MS, PAUSE_MAX_MS);
    }
    if (chore->row->written != NULL) {
        chore->row->written(chore->network, st);
    }
}

static int64_t
due_ms(const struct chore *chore)
{
    const bool may_run = chore->row->may_run == NULL ? chore->network->engine->daemon
                                                     : chore->row->may_run(chore->network);
    return may_run ? chore->next_ms : INT64_MAX;
}

static void
begin_slice(struct engine *engine, struct chore *chore, int64_t now_ms)
{
    struct store_txn *txn = NULL;
    enum status st = store_begin_read(engine->store, &txn);
    const bool found = st == STATUS_OK && chore->row->find(chore->network, txn);
    THEN(st, store_archive_status(txn));
    store_abort(txn);
    if (found) {
        chore->next_ms = INT64_MAX;
        engine_write(engine, &chore->job, chore->row->purpose, chore->row->bytes, write_slice,
                     slice_written, chore);
    } else if (st != STATUS_OK) {
        chore->next_ms = now_ms + timer_pause(&chore->pause_ms, PAUSE_MIN_MS, PAUSE_MAX_MS);
    } else {
        chore->next_ms = now_ms + chore->row->period_ms;
    }
}

static struct chore *
chores_of(const struct network *network)
{
    return network_state(network, &engine_chores_part);
}

static enum status
on_open(struct network *network, struct store_txn *txn)
{
    size_t count = 0;
    (void)txn;
    for (const struct part *const *part = network->engine->parts; *part != NULL; part++) {
        if ((*part)->chore != NULL) {
            assert(count < CHORES_MAX);
            chores_of(network)[count++] =
                (struct chore){.row = (*part)->chore, .network = network};
        }
    }
    return STATUS_OK;
}

static void
on_tick(struct engine *engine, int64_t now_ms)
{
    for (struct network *network = engine->networks;
         network < engine->networks + engine->network_count; network++) {
        for (struct chore *chore = chores_of(network); chore->row != NULL; chore++) {
            if (now_ms >= chore->next_ms && now_ms >= due_ms(chore)) {
                begin_slice(engine, chore, now_ms);
            }
        }
    }
}

static int64_t
deadline_ms(const struct engine *engine)
{
    int64_t soonest = INT64_MAX;
    for (const struct network *network = engine->networks;
         network < engine->networks + engine->network_count; network++) {
        for (const struct chore *chore = chores_of(network); chore->row != NULL; chore++) {
            soonest = due_ms(chore) < soonest ? due_ms(chore) : soonest;
        }
    }
    return soonest;
}

const struct part engine_chores_part = {.network_bytes =
                                            (CHORES_MAX + 1) * sizeof(struct chore),
                                        .open = on_open,
                                        .tick = on_tick,
                                        .deadline_ms = deadline_ms};
