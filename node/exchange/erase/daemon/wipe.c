/* erase/daemon/wipe.c: overwrites erased personal data in the store's file (store_wipe).
 *
 * A deletion writes a marker to the store (SPACE_HOME, "wipe").  The daemon wipes soon after,
 * and again after its next start, because its memory still holds old pages and may write parts
 * of them back.  That last wipe has two rounds with a commit between them, because the pages
 * that the newest commit has freed cannot be wiped yet.
 */
#include "proto/base.h"
#include <time.h>

#include "node/core/engine/parts.h"
#include "node/core/home/progress_io.h"
#include "node/exchange/erase/daemon/erase.h"
#include "store/kv.h"

extern const struct part engine_wipe_part;

struct wipe_state {
    int64_t wipe_look_ms; /* when to look for data to wipe again */
    uint64_t wiping;      /* the marker value that the running wipe is for; 0 if none runs */
    unsigned rounds;      /* wipe rounds done or skipped since the daemon started */
    bool asked;           /* whether a wipe was requested since the last one began */
    bool wipe_at_end;     /* whether a command without a daemon must wipe before it exits */
};

static inline struct wipe_state *
wipe_of(const struct engine *engine)
{
    return engine_state(engine, &engine_wipe_part);
}

enum {
    /* The wipe marker's value for "wipe again after the next start".  Any higher value asks for
     * a wipe as soon as possible. */
    ONCE_MORE = 1,
    ROUNDS_AT_START = 2,
    LOOK_MS = 6 * 3600 * 1000,
    POLL_MS = 1000
};

struct wiping {
    struct job job;
    uint64_t noted; /* the value of the wipe marker when this wipe began */
    /* True in the final round, when no deleted data can be left in this process's memory. */
    bool last;
};

static enum status
write_done(struct store_txn *txn, void *ctx)
{
    const struct wiping *wiping = ctx;
    uint64_t now;
    TRY(store_kv_get_u64(txn, SPACE_HOME, text_view(""), text_view(STORE_WIPE_NAME), &now));
    if (now != wiping->noted) {
        return STATUS_OK; /* New deletions keep the marker. */
    }
    if (wiping->last) {
        return store_kv_drop(txn, SPACE_HOME, text_view(""), text_view(STORE_WIPE_NAME));
    }
    return store_kv_put_u64(txn, SPACE_HOME, text_view(""), text_view(STORE_WIPE_NAME),
                            ONCE_MORE);
}

void
engine_wipe_soon(struct engine *engine)
{
    wipe_of(engine)->wipe_look_ms = 0;
    wipe_of(engine)->asked = true;
    wipe_of(engine)->wipe_at_end = !engine->daemon;
}

/* Whether the wipe has ended and succeeded.  The store does not wipe a damaged file, so the
 * wipe then remains pending. */
static bool
is_wiped(struct store *store)
{
    unsigned percent;
    return store_wiped(store) && store_checked(store, &percent) == STATUS_OK;
}

/* Wait until the wipe has gone through the whole store file, and show its progress to the
 * user. */
static void
wait_wiped(struct store *store)
{
    const struct timespec pause = {0, 10 * 1000000L};
    unsigned percent, shown = 0;
    progress_step(_("writing zeros over what was deleted"), 100);
    while (!store_wiped(store)) {
        (void)nanosleep(&pause, NULL);
        (void)store_checked(store, &percent);
        progress_done(percent > shown ? percent - shown : 0);
        shown = percent > shown ? percent : shown;
    }
}

/* Wipe the store before a command exits, while no other process uses it.  Two rounds are
 * needed: a commit frees pages that can be wiped only after the next commit, and may write back
 * old data from memory. */
static void
on_close(struct engine *engine)
{
    if (wipe_of(engine)->wipe_at_end) {
        progress_begin();
    }

    for (int round = 0; wipe_of(engine)->wipe_at_end && round < 2; round++) {
        struct store_txn *txn;
        enum status st = store_begin_write(engine->store, STORE_EXCHANGE, 4096, &txn);
        if (st != STATUS_OK) {
            break; /* The daemon will wipe after its next start. */
        }
        st = round == 0
                 ? store_kv_put_u64(txn, SPACE_HOME, text_view(""), text_view(STORE_WIPE_NAME),
                                    ONCE_MORE)
                 : store_kv_drop(txn, SPACE_HOME, text_view(""), text_view(STORE_WIPE_NAME));
        if (store_commit(txn) != STATUS_OK || st != STATUS_OK) {
            break;
        }
        store_wipe(engine->store);
        wait_wiped(engine->store);
        if (!is_wiped(engine->store)) {
            fprintf(stderr, "%s\n",
                    _("huren: the store is damaged, so its file may still hold what was "
                      "deleted; see huren help restore"));
            break;
        }
    }
    progress_end();
}

static uint64_t
read_wipe_marker(struct engine *engine)
{
    struct store_txn *txn;
    uint64_t number = 0;
    if (store_begin_read(engine->store, &txn) == STATUS_OK) {
        number = store_kv_get_u64(txn, SPACE_HOME, text_view(""), text_view(STORE_WIPE_NAME),
                                  &number) == STATUS_OK
                     ? number
                     : 0;
        store_abort(txn);
    }
    return number;
}

static void
end_round(struct engine *engine)
{
    struct wipe_state *state = wipe_of(engine);
    struct wiping *wiping = xcalloc(1, sizeof *wiping);
    state->rounds++;
    wiping->noted = state->wiping;
    wiping->last = state->wiping == ONCE_MORE && state->rounds == ROUNDS_AT_START;
    engine_write(engine, &wiping->job, STORE_EXCHANGE, 4096, write_done, engine_written,
                 wiping);
    state->wiping = 0;
}

static void
begin_round(struct engine *engine)
{
    struct wipe_state *state = wipe_of(engine);
    const uint64_t number = read_wipe_marker(engine);
    state->asked = false;
    if (number > ONCE_MORE || (number == ONCE_MORE && state->rounds < ROUNDS_AT_START)) {
        state->wiping = number;
        store_wipe(engine->store);
    } else {
        state->rounds = ROUNDS_AT_START;
    }
}

static void
on_tick(struct engine *engine, int64_t now_ms)
{
    struct wipe_state *state = wipe_of(engine);
    if (!engine->daemon || now_ms < state->wipe_look_ms) {
        return;
    }
    if (state->wiping == 0) {
        begin_round(engine);
    } else if (is_wiped(engine->store)) {
        end_round(engine);
    }
    const bool has_work = state->wiping != 0 || state->asked || state->rounds < ROUNDS_AT_START;
    state->wipe_look_ms = now_ms + (has_work ? POLL_MS : LOOK_MS);
}

static int64_t
deadline_ms(const struct engine *engine)
{
    return wipe_of(engine)->wiping != 0 ? wipe_of(engine)->wipe_look_ms : INT64_MAX;
}

const struct part engine_wipe_part = {.state_bytes = sizeof(struct wipe_state),
                                      .close = on_close,
                                      .tick = on_tick,
                                      .deadline_ms = deadline_ms};
