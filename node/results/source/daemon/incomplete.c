/* source/daemon/incomplete.c: the one place that decides whether this node's results may be
 * incomplete.  It tells the connected members, so that their look-ups do not say "nothing
 * found". */
#include "proto/base.h"

#include "node/core/archive/daemon/missing.h"
#include "node/core/charter/rights.h"
#include "node/core/engine/parts.h"
#include "node/core/logs/linked.h"
#include "node/results/publish/backlog.h"
#include "node/results/publish/daemon/outbox.h"
#include "node/results/publish/journal/settings.h"
#include "node/results/publish/returned.h"
#include "node/results/source/daemon/sources.h"
#include "proto/day.h"
#include "proto/timer.h"
#include "proto/wire.pb-c.h"

enum {
    REPEAT_MS = 1000,
    SEARCH_SHARE = 100, /* After a search, pause this many times as long as it took. */
    /* Only reports this recent are awaited, so that one that is never resent does not warn the
     * network for ever. */
    RESEND_DAYS = 3,
    BLOCKED_S = 600 /* Senders repeat what was refused, so a shorter outage is no gap. */
};

struct incomplete_log {
    int64_t checked_ms, search_after_ms, gaps_after_ms;
    struct gaps gaps;
    bool told_gaps;
    /* No recent report still has to be resent after a rollback, so the search can be
     * skipped. */
    bool resent;
};

struct resend_search {
    const struct network *network;
    bool found;
};

extern const struct part engine_incomplete_part;

static struct incomplete_log *
state_of(const struct network *network)
{
    return network_state(network, &engine_incomplete_part);
}

/* Since when the daemon has been unable to take results, or 0.  That is kept in memory, because
 * a full disk has no room for it. */
static int64_t *
blocked_s_of(const struct engine *engine)
{
    return engine_state(engine, &engine_incomplete_part);
}

static void
note_blocked(const struct engine *engine)
{
    int64_t *since_s = blocked_s_of(engine);
    const bool lacks_port = (engine->config->mllp[0] != '\0' && engine->mllp[0] == '\0') ||
                            (engine->config->http[0] != '\0' && engine->http[0] == '\0');
    const int64_t now_s = engine_now_ms() / 1000;
    if (!engine->daemon || (engine->room < ROOM_RESERVE && !lacks_port)) {
        *since_s = 0;
    } else if (*since_s == 0 || *since_s > now_s) {
        *since_s = now_s;
    }
}

static bool
note_recent(void *ctx, const struct ledger_entry *entry)
{
    struct resend_search *search = ctx;
    struct label label;
    search->found = label_open(search->network->ledger_key, &entry->sealed,
                               (struct view){entry->label, entry->label_count}, &label) &&
                    (int64_t)label.day + RESEND_DAYS >= engine_now_ms() / 1000 / DAY_S;
    return !search->found;
}

/* Return whether a recent report still has to be resent after a rollback, or the search failed.
 * Until the laboratory resends, reports that reached no member may also be missing without a
 * trace. */
static bool
awaits_resend(const struct network *network, struct store_txn *txn)
{
    struct resend_search search = {.network = network};
    bool cut;
    return returned_each_waiting(txn, network->name, RETURNED_LOOKED_AT_MAX, note_recent,
                                 &search, &cut) != STATUS_OK ||
           search.found;
}

bool
engine_lacks_results(struct network *network, struct store_txn *txn)
{
    const enum signgate_state gate =
        signgate_state(gossip_gate(network->gossip), network->pub.origin);
    struct incomplete_log *state = state_of(network);
    struct store_log log;
    uint64_t first;
    const bool is_stopped = gate != SIGNGATE_OPEN && gate != SIGNGATE_WAITING;
    if (is_stopped || returned_pending(txn, network->name, &first) != STATUS_OK ||
        first != NO_LEAF) {
        state->resent = false;
        return true;
    }
    if (settings_admit(txn, network->name, NULL) != STATUS_OK ||
        outbox_has_reports(network, txn)) {
        return true;
    }

    /* After every start, signing waits for the witnesses.  Results are hidden only if the log
     * has unsigned entries. */
    const bool has_unsigned = gate == SIGNGATE_WAITING &&
                              store_log_get(txn, network->pub.id, &log) == STATUS_OK &&
                              log.size > network->pub.signed_size;
    const int64_t began_ms = net_time_ms();
    if (!state->resent && began_ms >= state->search_after_ms) {
        state->resent = !awaits_resend(network, txn);
        state->search_after_ms = began_ms + SEARCH_SHARE * (net_time_ms() - began_ms);
    }

    return has_unsigned || !state->resent ||
           !linked_pub(network->charter, text_view(network->pub.origin));
}

static enum status
find_stopped_feeds(const struct network *network, struct store_txn *txn, struct gaps *gaps)
{
    struct feed all[FEEDS_MAX];
    size_t count = 0;
    enum status st = STATUS_OK;
    while (st == STATUS_OK && count < FEEDS_MAX && network->engine->up_s > 0) {
        st = feeds_next(txn, network->name, count == 0 ? NULL : all[count - 1].name,
                        &all[count]);
        count += st == STATUS_OK;
    }

    for (size_t i = 0; i < count; i++) {
        if (!feed_is_silent(&all[i], network->engine->up_s, engine_now_ms() / 1000)) {
            continue;
        }
        const char *clinic = sources_clinic_of(network, all[i].name);
        bool retired = false;
        for (size_t k = 0; !retired && k < count; k++) {
            retired = feed_is_successor(&all[k], &all[i]) &&
                      strcmp(sources_clinic_of(network, all[k].name), clinic) == 0;
        }
        if (!retired) {
            gaps_add(gaps, clinic, (struct gap){.since_s = (int64_t)all[i].last * FEED_STEP_S});
        }
    }
    return st == STATUS_NOT_FOUND ? STATUS_OK : st;
}

/* Collect this node's gaps from a full disk or closed port, missing log blocks, polled sources,
 * silent feeds and the backlog of waiting reports. */
static enum status
find_gaps(struct network *network, struct store_txn *txn, struct gaps *gaps)
{
    struct store_log log;
    const int64_t blocked_s = *blocked_s_of(network->engine);
    const Hr__MemberRow *us = charter_member(network->charter, network->engine->institution);
    if (engine_now_ms() / 1000 - blocked_s >= BLOCKED_S && us != NULL &&
        charter_may(us, RIGHT_RESULTS)) {
        gaps_add(gaps, "", (struct gap){blocked_s, .unreadable = true});
    }

    gaps_add(gaps, "",
             (struct gap){.since_s = missing_block_since_s(network->engine, network->pub.id)});
    TRY(sources_find_gaps(network, txn, gaps));
    TRY(find_stopped_feeds(network, txn, gaps));
    TRY(store_log_get(txn, network->pub.id, &log));
    return backlog_find_gaps(txn, network->name, log.size, engine_now_ms() / 1000, gaps);
}

const struct gaps *
engine_own_gaps(struct network *network, struct store_txn *txn, bool fresh)
{
    enum { PAUSE_MS_MAX = 10000 };
    struct incomplete_log *state = state_of(network);
    const int64_t began_ms = net_time_ms();
    if (network->current_key != NULL && (fresh || began_ms >= state->gaps_after_ms)) {
        struct gaps gaps = {0};
        if (find_gaps(network, txn, &gaps) == STATUS_OK) {
            state->gaps = gaps;
        }
        const int64_t pause_ms = REPEAT_MS / 2 + SEARCH_SHARE * (net_time_ms() - began_ms);
        state->gaps_after_ms = began_ms + (pause_ms < PAUSE_MS_MAX ? pause_ms : PAUSE_MS_MAX);
    }
    return &state->gaps;
}

static void
tell_peers(struct network *network, bool lacks, const struct gaps *gaps)
{
    uint8_t bytes[ORIGIN_CHARS_MAX + 16 + GAPS_MAX * (INSTITUTION_CHARS_MAX + 24)];
    struct gaps_message list;
    Hr__HeadTell notice;
    hr__head_tell__init(&notice);
    notice.origin = network->pub.origin;

    /* Release 0.5.0 knows only STATUS_NOT_YET, which also stops peers from preselecting
     * results. */
    notice.status = lacks || gaps->at[0].unreadable ? STATUS_NOT_YET : STATUS_UNAVAILABLE;
    notice.gaps = list.list;
    notice.n_gaps = gaps_encode(gaps, &list);
    if (!lacks && notice.n_gaps == 0 && !state_of(network)->told_gaps) {
        return;
    }

    /* Remember that gaps were announced, so that one more notice is sent when they end. */
    state_of(network)->told_gaps = notice.n_gaps > 0;
    const struct view message = {bytes, hr__head_tell__pack(&notice, bytes)};
    for (size_t i = 0; i < gossip_peer_count(network->gossip); i++) {
        struct gossip_peer_state peer;
        gossip_peer_get(network->gossip, i, &peer);
        if (peer.session < BUNDLE_SESSION_FIRST) {
            (void)!net_send(network->engine->net, peer.session, 0, FRAME_HEAD, true, message,
                            (struct view){0});
        }
    }
}

static void
on_tick(struct engine *engine, int64_t now_ms)
{
    note_blocked(engine);
    for (struct network *network = engine->networks;
         engine->daemon && network < engine->networks + engine->network_count; network++) {
        struct store_txn *txn;
        if (network->gossip == NULL || network->current_key == NULL ||
            !timer_every(&state_of(network)->checked_ms, now_ms, REPEAT_MS) ||
            store_begin_read(engine->store, &txn) != STATUS_OK) {
            continue;
        }
        const bool lacks = engine_lacks_results(network, txn);
        const struct gaps *gaps = engine_own_gaps(network, txn, false);
        store_abort(txn);
        tell_peers(network, lacks, gaps);
    }
}

static void
on_peer(struct network *network, const struct net_event *ev)
{
    if (ev->type == NET_UP) {
        state_of(network)->checked_ms = 0;
    }
}

static void
on_changed(struct network *network, unsigned what)
{
    if ((what & CHANGED_GATE) != 0) {
        *state_of(network) = (struct incomplete_log){0};
    }
}

const struct part engine_incomplete_part = {.state_bytes = sizeof(int64_t),
                                            .network_bytes = sizeof(struct incomplete_log),
                                            .tick = on_tick,
                                            .peer = on_peer,
                                            .changed = on_changed};
