/* erase/daemon/wipe.c: what was deleted for somebody's sake leaves the file of the store
 * (store_wipe).
 *
 * A deletion notes a number in the store (SPACE_HOME, "wipe").  The daemon wipes soon after,
 * and again after its next start: its own memory still holds pages of before, and may write
 * parts of them again.  That last wipe has two rounds with a commit between them, because the
 * pages that the newest commit has freed cannot be wiped yet. */
#include "proto/base.h"
#include <time.h>

#include "node/core/engine/parts.h"
#include "node/core/home/progress_io.h"
#include "node/exchange/erase/daemon/erase.h"
#include "store/kv.h"

extern const struct part engine_wipe_part;

struct wipe_state {
    int64_t wipe_look_ms; /* when to look for data to wipe again */
    uint64_t wiping;      /* what is being wiped, 0: nothing */
    unsigned rounds;      /* that are done since the start, or were not needed */
    bool asked;           /* for a wipe, since the last one began */
    bool wipe_at_end;     /* a command deleted something */
};

static inline struct wipe_state *
wipe_of(const struct engine *e)
{
    return engine_state(e, &engine_wipe_part);
}

enum {
    ONCE_MORE = 1, /* after the next start; higher numbers: at the next occasion */
    ROUNDS_AT_START = 2,
    LOOK_MS = 6 * 3600 * 1000,
    POLL_MS = 1000
};

struct wiping {
    struct job job;
    uint64_t noted; /* what the wiping was for */
    bool last;      /* nothing of it can be in the memory of this process */
};

static enum status
write_done(struct store_txn *txn, void *ctx)
{
    const struct wiping *w = ctx;
    uint64_t now;
    enum status st =
        store_kv_get_u64(txn, SPACE_HOME, text_view(""), text_view(STORE_WIPE_NAME), &now);
    return st != STATUS_OK || now != w->noted ? st /* more was deleted meanwhile */
           : w->last ? store_kv_drop(txn, SPACE_HOME, text_view(""), text_view(STORE_WIPE_NAME))
                     : store_kv_put_u64(txn, SPACE_HOME, text_view(""),
                                        text_view(STORE_WIPE_NAME), ONCE_MORE);
}

void
engine_wipe_soon(struct engine *e)
{
    wipe_of(e)->wipe_look_ms = 0;
    wipe_of(e)->asked = true;
    wipe_of(e)->wipe_at_end = !e->daemon;
}

/* The store leaves a damaged file alone, so the wipe is still owed. */
static bool
is_wiped(struct store *store)
{
    unsigned percent;
    return store_wiped(store) && store_checked(store, &percent) == STATUS_OK;
}

/* Wait until the file is read from end to end, which whoever waits for the command sees. */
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

/* The process of a command ends at once, and nobody else has the store.  Each commit frees
 * pages that can only be wiped after the next one, and may write parts of what the memory held.
 */
static void
on_close(struct engine *e)
{
    if (wipe_of(e)->wipe_at_end) {
        progress_begin();
    }
    for (int round = 0; wipe_of(e)->wipe_at_end && round < 2; round++) {
        struct store_txn *txn;
        enum status st = store_begin_write(e->store, STORE_EXCHANGE, 4096, &txn);
        if (st != STATUS_OK) {
            break; /* the next daemon does it */
        }
        st = round == 0
                 ? store_kv_put_u64(txn, SPACE_HOME, text_view(""), text_view(STORE_WIPE_NAME),
                                    ONCE_MORE)
                 : store_kv_drop(txn, SPACE_HOME, text_view(""), text_view(STORE_WIPE_NAME));
        if (store_commit(txn) != STATUS_OK || st != STATUS_OK) {
            break;
        }
        store_wipe(e->store);
        wait_wiped(e->store);
        if (!is_wiped(e->store)) {
            fprintf(stderr, "%s\n",
                    _("huren: the store is damaged, so its file may still hold what was "
                      "deleted; see huren help restore"));
            break;
        }
    }
    progress_end();
}

static uint64_t
noted(struct engine *e)
{
    struct store_txn *txn;
    uint64_t number = 0;
    if (store_begin_read(e->store, &txn) == STATUS_OK) {
        number = store_kv_get_u64(txn, SPACE_HOME, text_view(""), text_view(STORE_WIPE_NAME),
                                  &number) == STATUS_OK
                     ? number
                     : 0;
        store_abort(txn);
    }
    return number;
}

static void
end_round(struct engine *e)
{
    struct wipe_state *s = wipe_of(e);
    struct wiping *w = xcalloc(1, sizeof *w);
    s->rounds++;
    w->noted = s->wiping;
    w->last = s->wiping == ONCE_MORE && s->rounds == ROUNDS_AT_START;
    engine_write(e, &w->job, STORE_EXCHANGE, 4096, write_done, engine_written, w);
    s->wiping = 0;
}

static void
begin_round(struct engine *e)
{
    struct wipe_state *s = wipe_of(e);
    const uint64_t number = noted(e);
    s->asked = false;
    if (number > ONCE_MORE || (number == ONCE_MORE && s->rounds < ROUNDS_AT_START)) {
        s->wiping = number;
        store_wipe(e->store);
    } else {
        s->rounds = ROUNDS_AT_START;
    }
}

static void
on_tick(struct engine *e, int64_t now_ms)
{
    struct wipe_state *s = wipe_of(e);
    if (!e->daemon || now_ms < s->wipe_look_ms) {
        return;
    }
    if (s->wiping == 0) {
        begin_round(e);
    } else if (is_wiped(e->store)) {
        end_round(e);
    }
    const bool has_work = s->wiping != 0 || s->asked || s->rounds < ROUNDS_AT_START;
    s->wipe_look_ms = now_ms + (has_work ? POLL_MS : LOOK_MS);
}

static int64_t
deadline_ms(const struct engine *e)
{
    return wipe_of(e)->wiping != 0 ? wipe_of(e)->wipe_look_ms : INT64_MAX;
}

const struct part engine_wipe_part = {.state_bytes = sizeof(struct wipe_state),
                                      .close = on_close,
                                      .tick = on_tick,
                                      .deadline_ms = deadline_ms};
