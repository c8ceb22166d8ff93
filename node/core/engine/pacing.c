/* engine/pacing.c: deferred writes, postponed signatures, and the duration of commits. */
#include "node/core/engine/pacing.h"

#include "proto/base.h"

#include "node/core/engine/parts.h"

enum {
    /* How long signing may still wait after an RPC, which may be a look-up or precede one. */
    CALL_GRACE_MS = 20,
    LOOKUPS_MS = 5 * 60 * 1000,
    SMALL_COMMIT_BYTES = 1024 * 1024
};

struct pacing {
    struct job *deferred, **deferred_end;
    int64_t write_ms;   /* When the deferred jobs get a commit of their own. */
    int64_t watched_ms; /* No write is deferred until then. */
    int64_t sign_ms;    /* Signing of the exchange logs is postponed until this time. */
    int64_t lookups_ms; /* Further look-ups are expected until then. */
    size_t receipts;    /* the receipts owed since an exchange log was last signed */
    int64_t commit_ms[PACING_SAMPLES];
    size_t commits;
};

extern const struct part engine_pacing_part;

static struct pacing *
pacing_of(const struct engine *engine)
{
    return engine_state(engine, &engine_pacing_part);
}

void
pacing_write(struct engine *engine, struct job *job, enum store_purpose purpose, uint64_t bytes,
             enum status (*write)(struct store_txn *txn, void *ctx),
             void (*done)(void *ctx, enum status st), void *ctx)
{
    struct pacing *pacing = pacing_of(engine);
    struct job **queue_end = engine->jobs_end;
    engine_write(engine, job, purpose, bytes, write, done, ctx);
    if (!engine->daemon || net_time_ms() < pacing->watched_ms) {
        return;
    }
    *queue_end = NULL;
    engine->jobs_end = queue_end;
    if (pacing->deferred == NULL) {
        pacing->deferred_end = &pacing->deferred;
        pacing->write_ms = net_time_ms() + PACING_WRITE_MS;
    }
    *pacing->deferred_end = job;
    pacing->deferred_end = &job->next;
}

struct job **
pacing_take(struct engine *engine, struct job **end)
{
    /* engine->states may be NULL if the engine failed to open. */
    if (engine->states == NULL || pacing_of(engine)->deferred == NULL) {
        return end;
    }
    struct pacing *pacing = pacing_of(engine);
    *end = pacing->deferred;
    pacing->deferred = NULL;
    return pacing->deferred_end;
}

void
pacing_postpone(struct engine *engine)
{
    struct pacing *pacing = pacing_of(engine);
    pacing->receipts++;
    pacing->sign_ms =
        pacing->receipts > PACING_RECEIPTS_MAX ? 0 : net_time_ms() + PACING_SIGN_MS;
}

int64_t
pacing_sign_ms(const struct engine *engine, int64_t grown_ms)
{
    const int64_t latest_ms = grown_ms + PACING_SIGN_MS;
    return pacing_of(engine)->sign_ms < latest_ms ? pacing_of(engine)->sign_ms : latest_ms;
}

void
pacing_called(struct engine *engine)
{
    const int64_t soon_ms = net_time_ms() + CALL_GRACE_MS;
    if (pacing_of(engine)->sign_ms > soon_ms) {
        pacing_of(engine)->sign_ms = soon_ms;
    }
}

void
pacing_looked_up(struct engine *engine)
{
    pacing_of(engine)->lookups_ms = net_time_ms() + LOOKUPS_MS;
}

bool
pacing_has_lookups(const struct engine *engine)
{
    return engine->daemon && net_time_ms() < pacing_of(engine)->lookups_ms;
}

static void
pace_call(struct engine *engine, const struct call *call, struct call_sink *sink)
{
    (void)call;
    engine_answer(sink, json_pack("{s:b}", "lookups", pacing_has_lookups(engine)));
    sink->done(sink->ctx, 0);
}

void
pacing_committed(struct engine *engine, uint64_t bytes, int64_t took_ms)
{
    struct pacing *pacing = pacing_of(engine);
    if (bytes <= SMALL_COMMIT_BYTES) {
        pacing->commit_ms[pacing->commits++ % PACING_SAMPLES] = took_ms;
    }
}

static int
compare_times(const void *a, const void *b)
{
    const int64_t *one = a, *other = b;
    return (*one > *other) - (*one < *other);
}

int64_t
pacing_commit_ms(const struct engine *engine)
{
    int64_t sorted[PACING_SAMPLES];
    memcpy(sorted, pacing_of(engine)->commit_ms, sizeof sorted);
    qsort(sorted, PACING_SAMPLES, sizeof *sorted, compare_times);
    return sorted[PACING_SAMPLES / 2];
}

static bool
has_deferred(const struct engine *engine)
{
    return pacing_of(engine)->deferred != NULL;
}

static int64_t
deadline_ms(const struct engine *engine)
{
    return has_deferred(engine) ? pacing_of(engine)->write_ms : INT64_MAX;
}

static void
release_deferred(struct engine *engine)
{
    engine->jobs_end = pacing_take(engine, engine->jobs_end);
}

static void
on_tick(struct engine *engine, int64_t now_ms)
{
    if (now_ms >= deadline_ms(engine)) {
        release_deferred(engine);
    }
}

/* After a status request, stop deferring writes for a moment, so that a program that polls
 * until the node is idle need not wait for a timer. */
static void
on_status(const struct engine *engine, json_t *status)
{
    (void)status;
    pacing_of(engine)->write_ms = 0;
    pacing_of(engine)->watched_ms = net_time_ms() + PACING_WRITE_MS;
}

static void
on_signed_head(struct network *network, const struct own_log *log)
{
    if (log == &network->exch) {
        pacing_of(network->engine)->receipts = 0;
    }
}

static const struct part_call calls[] = {
    {"pace", .engine = pace_call, .appends_no_entry = true, .for_clinics = true}, {0}};

const struct part engine_pacing_part = {.calls = calls,
                                        .state_bytes = sizeof(struct pacing),
                                        .status = on_status,
                                        .owes = has_deferred,
                                        .tick = on_tick,
                                        .signed_head = on_signed_head,
                                        .stop = release_deferred,
                                        .deadline_ms = deadline_ms};
