/* engine/turn.c: one turn of the loop: events, one transaction, signatures, answers. */
#include <stdlib.h>
#include <string.h>

#include "crypto/tlog/checkpoint.h"
#include "node/core/engine/clock.h"
#include "node/core/engine/engine.h"
#include "node/core/engine/pacing.h"
#include "node/core/engine/parts.h"
#include "proto/memory.h"
#include "proto/text.h"
#include "proto/timer.h"
#include "proto/words.h"
#include "store/archive.h"
#include "store/index.h"

enum {
    INDEX_ROWS_AT_ONCE = 100000,
    INDEX_NOW = 50000,
    INDEX_SLICE_ROWS = 1000,        /* Beside look-ups, a turn writes only so many, */
    INDEX_BACKLOG = 10 * INDEX_NOW, /* unless entries come faster than that. */
    ASKING_TURN_MS = 50,
    SIGN_SHARE = 10,     /* a slow disk signs for a tenth of the time, */
    SIGN_REST_MS = 1000, /* and at least so often */
    CHECK_LOOK_MS = 1000
};

/* ---- group commit ---- */

/* Let a job write, or end it, in the language of whoever queued it. */
static enum status
job_write(struct job *j, struct store_txn *txn)
{
    bool before = words_speak(j->english);
    enum status st = j->write(txn, j->ctx);
    (void)words_speak(before);
    TRY(store_archive_status(txn)); /* The job may have taken an unreadable entry for "no". */
    return st;
}

static void
job_done(struct job *j, enum status st)
{
    bool before = words_speak(j->english);
    j->done(j->ctx, st);
    (void)words_speak(before);
}

/* Write a list of jobs in one transaction. */
static enum status
commit_all(struct engine *e, struct job *list, enum store_purpose purpose)
{
    uint64_t bytes = 0;
    struct store_txn *txn;
    for (struct job *j = list; j != NULL; j = j->next) {
        bytes += j->bytes;
    }
    enum status st = store_begin_write(e->store, purpose, bytes, &txn);
    if (st != STATUS_OK) {
        return st;
    }
    for (struct job *j = list; j != NULL; j = j->next) {
        if ((st = job_write(j, txn)) != STATUS_OK) {
            engine_txn_drop(e);
            store_abort(txn);
            return st;
        }
    }
    if ((st = engine_txn_flush(e, txn)) != STATUS_OK) {
        store_abort(txn);
        return st;
    }
    for (struct job *j = list; j != NULL; j = j->next) {
        if (j->written != NULL) {
            j->written(j->ctx);
        }
    }
    if (e->send_early) { /* the questions travel while the disk writes */
        parts_send(e);
        net_flush(e->net);
    }
    const int64_t begun_ms = net_time_ms();
    st = store_commit(txn);
    pacing_committed(e, bytes, net_time_ms() - begun_ms);
    e->committed += st == STATUS_OK;
    return st;
}

static void
finish(struct job *list, enum status st)
{
    while (list != NULL) {
        struct job *next = list->next;
        job_done(list, st);
        list = next;
    }
}

/* Open the store again after an I/O error in a commit.  It is unknown whether the commit
 * took place, so nothing is acknowledged, and work continues from what is on the disk. */
static void
mend(struct engine *e, enum status st)
{
    if (!store_poisoned(e->store)) {
        return;
    }
    if (st != STATUS_NO_SPACE ||
        timer_every(&e->mend_said_ms, net_time_ms(), ENGINE_SAY_AGAIN_MS)) {
        engine_error(e, "the store: %s while writing; opening it again", status_text(st));
    }
    enum status again = store_reopen(e->store);
    if (again != STATUS_OK) {
        engine_error(e, "the store cannot be opened again: %s; stopping", status_text(again));
        e->stop = true;
    }
}

/* Log once that the store is full.  Each caller also gets the status of its own write. */
static void
refused(struct engine *e, enum store_purpose purpose, enum status st)
{
    if (st == STATUS_NO_SPACE && !e->stop) {
        parts_no_room(e, purpose);
    }
}

/* Commit, and enlarge the map as often as the jobs fill it.  One further try is always worth
 * it, because a check of the pages gives up its snapshot when room is short. */
static enum status
commit_growing(struct engine *e, struct job *list, enum store_purpose purpose)
{
    enum status st = commit_all(e, list, purpose);
    for (bool grown = true; grown && st == STATUS_NO_SPACE && !store_poisoned(e->store);) {
        grown = store_grow(e->store, purpose);
        st = commit_all(e, list, purpose);
    }
    return st;
}

/* A commit may use the reserve only if all its jobs may. */
static enum store_purpose
purpose_of(const struct job *list)
{
    while (list != NULL && list->purpose == STORE_EXCHANGE) {
        list = list->next;
    }
    return list == NULL ? STORE_EXCHANGE : STORE_PUBLISH;
}

static void
commit_list(struct engine *e, struct job *list)
{
    const enum store_purpose purpose = purpose_of(list);
    enum status st = commit_growing(e, list, purpose);
    if (st == STATUS_OK || list->next == NULL || store_poisoned(e->store)) {
        mend(e, st);
        refused(e, purpose, st);
        finish(list, st);
        return;
    }
    while (list != NULL) { /* one job failed, so write each alone */
        struct job *next = list->next;
        list->next = NULL;
        st = commit_growing(e, list, list->purpose);
        mend(e, st);
        refused(e, list->purpose, st);
        job_done(list, st);
        list = next;
    }
}

/* Commit exchange entries first: they may use the reserve, and a failed publication must
 * not make them fail.  Deferred jobs join the first commit. */
static void
commit_jobs(struct engine *e)
{
    for (parts_changed(e); e->jobs != NULL && !e->stop; parts_changed(e)) {
        struct job *lists[2] = {NULL, NULL};
        struct job **ends[2] = {&lists[0], &lists[1]};
        struct job *j = e->jobs;
        e->jobs = NULL;
        e->jobs_end = &e->jobs;
        while (j != NULL) {
            struct job *next = j->next;
            int which = j->purpose == STORE_EXCHANGE ? 0 : 1;
            j->next = NULL;
            *ends[which] = j;
            ends[which] = &j->next;
            j = next;
        }
        (void)pacing_take(e, lists[0] != NULL ? ends[0] : ends[1]);
        if (lists[0] != NULL) {
            commit_list(e, lists[0]);
        }
        if (lists[1] != NULL) {
            commit_list(e, lists[1]);
        }
        parts_send(e);
        net_flush(e->net);
    }
}

void
engine_drop_jobs(struct engine *e)
{
    for (int round = 0; round < 1000; round++) {
        (void)pacing_take(e, e->jobs_end);
        if (e->jobs == NULL) {
            return;
        }
        struct job *list = e->jobs;
        e->jobs = NULL;
        e->jobs_end = &e->jobs;
        finish(list, STATUS_UNAVAILABLE);
    }
}

void
engine_stop(struct engine *e)
{
    if (e->asking_until_ms != 0) {
        return; /* the next start asks the witnesses again */
    }
    engine_sign(e, true);
    parts_stop(e);
    commit_jobs(e);
}

/* ---- signing ---- */

/* Sign the committed head of one log.  A new snapshot is read: each new leaf is hashed
 * again from its bytes, and the root is computed from the tiles (DESIGN 6).
 * STATUS_NOT_YET: the exchange log is empty.  An empty pub log is signed, so that others know
 * that this hospital has published nothing. */
static enum status
sign_log(struct network *n, struct own_log *log)
{
    struct store_txn *txn;
    struct store_log row;
    struct view entries[TILE_HASHES];
    size_t got = 0;
    struct hash root;
    TRY(store_begin_read(n->engine->store, &txn));
    enum status st = store_log_get(txn, log->id, &row);
    st = st == STATUS_OK && row.size == 0 && log != &n->pub ? STATUS_NOT_YET : st;
    for (uint64_t i = log->signed_size; st == STATUS_OK && i < row.size; i += got) {
        /* store_entries_get hashes each entry and compares it with its leaf in the tree. */
        st = store_entries_get(txn, log->id, i, TILE_HASHES, entries, &got);
        st = st == STATUS_OK && got == 0 ? STATUS_CORRUPT : st;
    }
    st = st == STATUS_OK ? store_root_at(txn, log->id, row.size, &root) : st;
    if (st == STATUS_OK && !hash_equal(&root, &row.root)) {
        st = STATUS_CORRUPT;
    }
    if (st == STATUS_OK) {
        struct checkpoint c = {
            .origin = text_view(log->origin), .size = row.size, .root = root};
        size_t count;
        st = checkpoint_sign(&log->signer, &c, log->head, sizeof log->head, &count);
        log->head_count = st == STATUS_OK ? count : log->head_count;
    }
    if (st == STATUS_OK) {
        log->signed_size = row.size;
        log->has_head = true;
        log->dirty = false;
    }
    store_abort(txn);
    return st;
}

struct head_job {
    struct job job;
    uint32_t log;
    size_t count;
    uint8_t note[ENGINE_HEAD_BYTES_MAX];
};

static enum status
write_head(struct store_txn *txn, void *ctx)
{
    struct head_job *j = ctx;
    return store_note_put(txn, j->log, STORE_NOTE_HEAD, (struct view){j->note, j->count});
}

static void
keep_head(struct network *n, const struct own_log *log)
{
    struct head_job *j = xcalloc(1, sizeof *j);
    j->log = log->id;
    j->count = log->head_count;
    memcpy(j->note, log->head, log->head_count);
    /* If this failed, the same head can be signed again. */
    engine_write(n->engine, &j->job, STORE_EXCHANGE, 1024, write_head, engine_written, j);
}

/* Whether there is a head to sign and the signing gate allows it (DESIGN 10).  Before the
 * first charter nothing is signed, because nobody could verify it, not even this home's
 * audit. */
static bool
may_sign(const struct network *n, const struct own_log *log)
{
    return log->dirty && n->gossip != NULL && n->charter != NULL &&
           gossip_may_sign(n->gossip, text_view(log->origin));
}

/* When this log is to be signed.  Whoever waits for an answer does not wait for the signature
 * as well, which comes a moment later, for all that was logged until then.  A command that runs
 * without a daemon signs before it ends. */
static int64_t
sign_at_ms(const struct network *n, struct own_log *log, int64_t now_ms)
{
    if (!may_sign(n, log)) {
        return INT64_MAX;
    }
    if (!n->engine->daemon) {
        return now_ms;
    }
    if (log->sign_ms == 0) {
        log->sign_ms = now_ms + ENGINE_SIGN_MS;
    }
    const int64_t at_ms = log->sign_ms > log->rest_ms ? log->sign_ms : log->rest_ms;
    const int64_t postponed_ms = pacing_sign_ms(n->engine, log->sign_ms - ENGINE_SIGN_MS);
    return log == &n->exch && postponed_ms > at_ms ? postponed_ms : at_ms;
}

static void
sign_and_tell(struct network *n, struct own_log *log)
{
    enum status st = sign_log(n, log);
    if (st == STATUS_NOT_YET) { /* the log is empty because its first entry was not committed */
        log->dirty = false;
        return;
    }
    if (st != STATUS_OK) {
        engine_error(n->engine, "%s: not signed: %s; run huren audit verify", log->origin,
                     status_text(st));
        /* Try again only when something changes, or at once if memory was short. */
        log->dirty = st == STATUS_NO_MEMORY;
        return;
    }
    keep_head(n, log);
    parts_signed_head(n, log);
}

void
engine_sign(struct engine *e, bool now)
{
    for (size_t i = 0; i < 2 * e->network_count; i++) {
        struct network *n = &e->networks[i / 2];
        struct own_log *log = i % 2 == 0 ? &n->pub : &n->exch;
        int64_t begun_ms = net_time_ms(), at_ms = sign_at_ms(n, log, begun_ms);
        if (at_ms <= begun_ms || (now && at_ms != INT64_MAX)) {
            sign_and_tell(n, log);
            int64_t rest_ms = SIGN_SHARE * (net_time_ms() - begun_ms);
            rest_ms = rest_ms < ENGINE_SIGN_MS ? ENGINE_SIGN_MS
                      : rest_ms > SIGN_REST_MS ? SIGN_REST_MS
                                               : rest_ms;
            log->rest_ms = begun_ms + rest_ms;
            log->sign_ms = 0;
        }
    }
}

/* ---- the turn ---- */

static int64_t
earlier(int64_t a, int64_t b)
{
    return a < b ? a : b;
}

static bool
index_is_due(struct engine *e, int64_t now_ms)
{
    const uint64_t pending = store_index_pending(e->store);
    const bool idle = e->index_soon || now_ms - e->idle_since_ms >= ENGINE_INDEX_IDLE_MS;
    return (pending >= INDEX_NOW || (pending > 0 && idle)) && now_ms >= e->index_after_ms;
}

static int
wait_ms(struct engine *e, int timeout_ms)
{
    int64_t now = net_time_ms();
    if (e->asking_until_ms != 0 || engine_clock_awaits_votes(e)) {
        return timeout_ms < ASKING_TURN_MS ? timeout_ms : ASKING_TURN_MS;
    }
    int64_t until = now + timeout_ms;
    for (size_t i = 0; i < e->network_count; i++) {
        struct network *n = &e->networks[i];
        until = earlier(until, sign_at_ms(n, &n->pub, now));
        until = earlier(until, sign_at_ms(n, &n->exch, now));
    }
    until = earlier(until, parts_deadline_ms(e));
    if (e->jobs != NULL || until <= now || (e->daemon && index_is_due(e, now))) {
        return 0;
    }
    return until - now > timeout_ms ? timeout_ms : (int)(until - now);
}

/* Mostly the store is checked while it is in use.  If it is damaged, stop: the next
 * start checks it first, and names the damage. */
static void
look_at_check(struct engine *e, int64_t now_ms)
{
    unsigned percent;
    if (!timer_every(&e->checked_ms, now_ms, CHECK_LOOK_MS)) {
        return;
    }
    if (store_checked(e->store, &percent) == STATUS_CORRUPT) {
        engine_error(e, "the store: %s; huren audit verify names the places; stopping",
                     status_text(STATUS_CORRUPT));
        e->stop = true;
    }
}

/* Do work that can wait until the loop is idle. */
static void
house_keeping(struct engine *e, int64_t now_ms)
{
    look_at_check(e, now_ms);
    if (index_is_due(e, now_ms)) {
        const bool yields =
            pacing_has_lookups(e) && store_index_pending(e->store) < INDEX_BACKLOG;
        enum status st =
            store_index_some(e->store, yields ? store_index_slice(e->store, INDEX_SLICE_ROWS)
                                              : INDEX_ROWS_AT_ONCE);
        /* Look-ups also find results that have no index rows yet. */
        if (st != STATUS_OK && st != STATUS_NOT_FOUND) {
            e->index_after_ms = now_ms + ENGINE_FULL_MS;
            mend(e, st);
            refused(e, STORE_PUBLISH, st);
        }
        if (st != STATUS_OK && st != STATUS_NOT_FOUND && st != STATUS_NO_SPACE) {
            engine_error(e, "writing the index: %s", status_text(st));
        }
    }
    int dead;
    if (timer_every(&e->readers_checked_ms, now_ms, ENGINE_READERS_MS) &&
        store_reader_check(e->store, &dead) == STATUS_OK && dead > 0) {
        engine_say(e, "the store: %d readers that died were cleared", dead);
    }
}

void
engine_turn(struct engine *e, int timeout_ms)
{
    net_run(e->net, wait_ms(e, timeout_ms));
    int64_t now = net_time_ms();
    parts_tick(e, now);
    if (engine_clock_awaits_votes(e) || !engine_recover_decided(e, now)) {
        return;
    }
    if (e->jobs != NULL) {
        e->idle_since_ms = now;
    }
    commit_jobs(e);
    engine_sign(e, false);
    commit_jobs(e);
    parts_after(e, now);
    house_keeping(e, now);
}
