/* gossip/fetch.c: brings our copy of a log up to a verified head. */
#include <string.h>

#include "node/core/gossip/range.h"
#include "node/core/gossip/state.h"
#include "proto/frame.h"
#include "proto/pbcheck.h"
#include "proto/wire.pb-c.h"

enum { STARVED_MS = 10 * 1000 };

/* Only one log of each author is synced at a time, so that no author can take all places. */
static bool
has_sync_place(struct step *s, const struct glog *log)
{
    const struct gossip *g = s->g;
    const bool holds_many = g->auditor || g->witness;
    const size_t syncs = g->syncs,
                 most = holds_many ? GOSSIP_SYNCS_LARGE_MAX : GOSSIP_SYNCS_MAX;
    for (size_t i = 0; i < g->log_count && syncs > 0 && syncs < most; i++) {
        const struct glog *other = g->logs[i];
        if (other->sync != NULL &&
            strcmp(other->parts.institution, log->parts.institution) == 0) {
            return false;
        }
    }
    if (syncs >= most) {
        s->g->places_wanted_ms = s->e->now_ms;
        return false;
    }
    return true;
}

static void
sync_begin(struct step *s, struct glog *log)
{
    struct gossip *g = s->g;
    const struct ghead *aim;
    if (log->sync != NULL || log->wanted.note.count == 0 || log->wanted.size <= log->size ||
        log->ticket != 0 || s->e->now_ms < log->pause_until_ms ||
        s->e->now_ms < log->yields_until_ms || !log_wants_entries(g, log) ||
        digest_is_awaited(s, log) || (aim = log_aim(s, log)) == NULL) {
        return;
    }
    log->waits = !log->own && log->size >= log->admitted && !budget_left(s, log, false);
    if (log->waits || !has_sync_place(s, log)) {
        return;
    }
    ghead_set(&log->target, bytes_view(&aim->note), aim->size, &aim->root);
    log->sync = sync_open(log->size, log->target.size, &log->target.root);
    sync_try_tail(log->sync);
    log->proven = false;
    log->rate_ms = s->e->now_ms;
    log->rate_size = log->size;
    g->syncs++;
}

static bool
sync_ask_send(struct step *s, struct glog *log, const struct sync_ask *ask)
{
    uint32_t session = log_pick_source(s, log, log->target.size, ask->prefer, 0);
    struct gpeer *p = session == 0 ? NULL : peer_find(s->g, session);
    struct greq *r = range_ask_send(s, log, p, GREQ_SYNC, ask, log->target.size);
    if (r == NULL) {
        return false;
    }
    r->sync = log->sync;
    return true;
}

static void
sync_pump(struct step *s, struct glog *log)
{
    struct sync_ask ask;
    size_t most = log->proven ? GOSSIP_SYNC_ASKS_MAX : GOSSIP_SYNC_ASKS_FIRST;
    while (s->st == STATUS_OK && sync_asked(log->sync) < most && sync_next(log->sync, &ask)) {
        if (!sync_ask_send(s, log, &ask)) {
            sync_abandon(log->sync, &ask);
            break;
        }
    }
    if (sync_asked(log->sync) > 0 || sync_holds_entries(log->sync) || log->ticket != 0 ||
        s->e->now_ms < log->pause_until_ms) {
        /* what is here waits for the store, not for a source */
        log->starved_since_ms = 0;
    } else if (log->starved_since_ms == 0) {
        log->starved_since_ms = s->e->now_ms;
    } else {
        const struct ghead *aim = log_aim(s, log);
        if (s->e->now_ms - log->starved_since_ms >= STARVED_MS ||
            (aim != NULL && aim->size != log->target.size)) {
            /* give the place to another log; the stored entries stay */
            log_drop_sync(s->g, log);
        }
    }
}

/* A log that hardly grows gives its place to others that wait for one. */
static void
sync_measure(struct step *s, struct glog *log)
{
    if (s->e->now_ms - log->rate_ms < GOSSIP_RATE_MS || log->ticket != 0) {
        return;
    }
    bool slow = log->size - log->rate_size < TILE_HASHES && !log->own;
    log->rate_ms = s->e->now_ms;
    log->rate_size = log->size;
    if (slow && s->g->places_wanted_ms != 0 &&
        s->e->now_ms - s->g->places_wanted_ms < GOSSIP_RATE_MS) {
        log->yields_until_ms = s->e->now_ms + GOSSIP_YIELD_MS;
        log_drop_sync(s->g, log);
    }
}

void
log_pump(struct step *s, struct glog *log)
{
    if (s->st != STATUS_OK || log->frozen) {
        if (log->frozen) {
            log_drop_sync(s->g, log);
        }
        return;
    }
    if (log->size >= log->awaited_size || log->wanted.size < log->awaited_size) {
        log->awaited_size = log->wanted.size;
        log->awaited_ms = s->e->now_ms;
    }
    digest_pump(s, log);
    sync_begin(s, log);
    if (log->sync != NULL) {
        sync_pump(s, log);
    }
    if (log->sync != NULL) {
        sync_measure(s, log);
    }
    log_store(s, log);
    record_pump(s, log);
    if (!log->push_due || s->e->now_ms - log->pushed_ms < 1000) {
        return;
    }
    if (log_is_announced(s->g, log)) {
        spread_push(s, log);
    } else {
        head_push(s, log);
    }
}

/* Let the sync ask again for what was not delivered. For a slow request this was
 * done before. */
static void
ask_again(struct glog *log, const struct greq *r)
{
    if (!r->slow) {
        sync_abandon(log->sync, &r->ask);
    }
}

void
sync_given_up(struct step *s, const struct greq *r)
{
    struct glog *log = r->log;
    if (log->sync != NULL && log->sync == r->sync) {
        ask_again(log, r);
        log_due(s->g, log);
    }
}

void
sync_is_slow(struct step *s, struct greq *r)
{
    struct glog *log = r->log;
    if (r->slow || log->sync == NULL || log->sync != r->sync ||
        log_pick_source(s, log, log->target.size, 0, r->session) == 0) {
        return;
    }
    r->slow = true; /* if its answer arrives first after all, it is still used */
    sync_abandon(log->sync, &r->ask);
    log_due(s->g, log);
}

/* Does this answer hold fewer entries than were asked for, although more would fit?  Who gives
 * its copy in crumbs is no source of it: one entry a second would pass for an answer in time.
 */
static bool
is_crumb(struct step *s, const struct greq *r, const Hr__RangeTell *tell, struct view raw)
{
    const struct gpeer *p = peer_find(s->g, r->session);
    return r->ask.what == SYNC_ENTRIES && tell->count < r->ask.count &&
           raw.count + 2 + ENTRY_BYTES_MAX <= RANGE_RAW_BYTES_MAX && p != NULL && !p->bundle;
}

void
sync_answered(struct step *s, const struct greq *r, struct view message, struct view raw)
{
    struct glog *log = r->log;
    if (log->sync == NULL || log->sync != r->sync) {
        return; /* the sync that asked has ended in the meantime */
    }
    struct pb_box box;
    uint32_t blame = r->session;
    enum status st = pb_open(&box, &hr__range_tell__descriptor, message, MESSAGE_BYTES_MAX);
    const Hr__RangeTell *tell = box.message;
    if (st == STATUS_OK && (tell->status != STATUS_OK || is_crumb(s, r, tell, raw))) {
        /* The peer does not have the range, or does not serve it now: ask another one. */
        log_source_drop(log, r->session);
        ask_again(log, r);
    } else if (st == STATUS_OK) {
        struct store_tile_source own = {s->e->txn, log->id};
        st = sync_answer(log->sync, &r->ask, raw, tell->count, r->session, store_tile_read,
                         &own, &blame);
    } else {
        ask_again(log, r);
    }
    pb_close(&box);
    switch ((int)st) {
    case STATUS_OK:
        break;
    case STATUS_MALFORMED:
    case STATUS_BAD_PROOF:
    case STATUS_TOO_BIG:
        if (blame != 0) {
            log_source_drop(log, blame);
            peer_strike(s, blame, _("a range that does not belong to the log's tree"));
        }
        break;
    case STATUS_FORK: {
        struct bytes theirs = log->target.note;
        struct sync_fork at;
        bool seen = sync_fork(log->sync, &at);
        log->target = (struct ghead){.size = 0};
        /* our copy contradicts that head, so it cannot be completed: freeze it as it is */
        log->fork_after = 0;
        head_fork(s, log, bytes_view(&theirs), seen ? &at : NULL);
        bytes_clear(&theirs);
        log_drop_sync(s->g, log);
        break;
    }
    default:
        step_fail(s, st);
        break;
    }
    log_due(s->g, log);
}
