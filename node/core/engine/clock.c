/* engine/clock.c: compares this machine's clock with those of the connected members.
 *
 * A peer states its time only when a session opens.  A node whose clock jumps therefore opens
 * new sessions, which gives both sides a fresh reading. */
#include "node/core/engine/clock.h"

#include "proto/base.h"

#include "node/core/engine/parts.h"
#include "node/core/upgrade/glance.h"
#include "proto/timer.h"

#include <stdckdint.h>

enum {
    COUNT_MS = 1000,
    CHECK_MS = 2000, /* Peers get this long to confirm a jump. */
    /* How often peers are asked for their time while the clock is unconfirmed.  Peers of
     * earlier releases do not report their own clock jumps. */
    ASK_AGAIN_MS = 300000,
    STEADY_MS = 3600 * 1000 /* After this time without peers, the node believes its clock. */
};

struct clock_reading {
    struct network *network;
    uint32_t session;
    char institution[INSTITUTION_CHARS_MAX + 1];
    int64_t offset_ms;
    bool votes; /* A member has one vote, however many sessions it opens. */
};

struct clock_watch {
    struct clock_reading readings[SESSIONS_MAX];
    size_t count, voters;
    int64_t own_ms;    /* The offset of the system clock at the last tick. */
    int64_t logged_ms; /* The time of the newest own exchange entry at the start. */
    /* These times are monotonic, and 0 means never. */
    int64_t began_ms, jumped_ms, counted_ms, asked_ms, had_peers_ms;
};

extern const struct part engine_clock_part;

static struct clock_watch *
watch_of(const struct engine *engine)
{
    return engine_state(engine, &engine_clock_part);
}

static const Hr__MemberRow *
member_of(const struct clock_reading *reading)
{
    return charter_member(reading->network->charter, reading->institution);
}

/* Return a lower bound for the true time: the issue time of the newest charter document, less
 * the allowed skew. */
static int64_t
earliest_s(const struct engine *engine)
{
    int64_t newest_s = 0;
    for (size_t i = 0; i < engine->network_count; i++) {
        const struct charter *charter = engine->networks[i].charter;
        if (charter != NULL && charter_newest_issued_s(charter) > newest_s) {
            newest_s = charter_newest_issued_s(charter);
        }
    }
    return newest_s - CHARTER_SKEW_S_MAX;
}

static enum status
on_open(struct network *network, struct store_txn *txn)
{
    struct clock_watch *watch = watch_of(network->engine);
    struct store_log log;
    struct view entry;
    struct glance newest;
    if (network->engine->daemon && store_log_get(txn, network->exch.id, &log) == STATUS_OK &&
        log.size > 0 && store_entry_get(txn, log.id, log.size - 1, &entry) == STATUS_OK &&
        glance_read(entry, &newest) == STATUS_OK && (int64_t)newest.at_ms > watch->logged_ms) {
        watch->logged_ms = (int64_t)newest.at_ms;
    }
    return STATUS_OK;
}

bool
engine_clock_looks_slow(const struct engine *engine)
{
    return !engine_clock_vote()->has_agreed &&
           engine_system_ms() <
               watch_of(engine)->logged_ms - CHARTER_SKEW_S_MAX * INT64_C(1000);
}

static void
count_votes(struct engine *engine)
{
    struct clock_watch *watch = watch_of(engine);
    struct clock_vote *vote = engine_clock_vote();
    struct peer_clock peers[SESSIONS_MAX];
    const int64_t now_ms = net_time_ms();
    const bool was_outvoted = vote->verdict == CLOCK_OUTVOTED;
    watch->voters = 0;
    for (const struct clock_reading *reading = watch->readings;
         reading < watch->readings + watch->count; reading++) {
        const Hr__MemberRow *member = reading->votes ? member_of(reading) : NULL;
        if (member != NULL && member->left[0] == '\0') {
            peers[watch->voters++] =
                (struct peer_clock){reading->offset_ms, charter_has_role(member, "witness")};
            watch->had_peers_ms = now_ms;
        }
    }

    const bool still_wrong = was_outvoted && engine_clock_error_ms() != 0;
    if (watch->voters == 0 && still_wrong && now_ms - watch->had_peers_ms < STEADY_MS) {
        return; /* Keep the verdict, because losing all peers does not correct the clock. */
    }

    clock_vote_count(vote, engine_system_offset_ms(), earliest_s(engine) * 1000 - now_ms,
                     engine_clock_looks_slow(engine), peers, watch->voters);
    if (!was_outvoted && vote->verdict == CLOCK_OUTVOTED) {
        engine_warn(engine,
                    "the clock of this machine is off by %lld s; the node uses the time of the "
                    "other members",
                    (long long)(engine_clock_error_ms() / 1000));
    }
}

static void
add_reading(struct clock_watch *watch, struct network *network, const struct net_event *ev)
{
    struct clock_reading fresh = {.network = network, .session = ev->session, .votes = true};
    snprintf(fresh.institution, sizeof fresh.institution, "%s", ev->institution);
    if (watch->count == SESSIONS_MAX ||
        ckd_add(&fresh.offset_ms, ev->skew_ms, engine_system_offset_ms())) {
        return;
    }
    for (struct clock_reading *reading = watch->readings;
         reading < watch->readings + watch->count; reading++) {
        if (strcmp(reading->institution, fresh.institution) == 0) {
            reading->offset_ms = fresh.offset_ms;
            reading->votes = false;
            /* Otherwise each jump of the clock would leave a further session behind. */
            if (reading->network == network && ev->dialled) {
                net_close_when_idle(network->engine->net, reading->session);
            }
        }
    }
    watch->readings[watch->count++] = fresh;
}

static void
remove_reading(struct clock_watch *watch, const struct net_event *ev)
{
    bool voted = false;
    for (size_t i = 0; i < watch->count; i++) {
        if (watch->readings[i].session == ev->session) {
            voted = watch->readings[i].votes;
            watch->readings[i] = watch->readings[--watch->count];
        }
    }
    for (size_t i = 0; voted && i < watch->count; i++) {
        if (strcmp(watch->readings[i].institution, ev->institution) == 0) {
            watch->readings[i].votes = true;
            return;
        }
    }
}

static void
on_peer(struct network *network, const struct net_event *ev)
{
    if (!network->engine->daemon) {
        return;
    }
    if (ev->type == NET_UP) {
        add_reading(watch_of(network->engine), network, ev);
    } else {
        remove_reading(watch_of(network->engine), ev);
    }
    count_votes(network->engine);
}

static void
ask_peers_again(struct engine *engine)
{
    const struct clock_watch *watch = watch_of(engine);
    for (const struct clock_reading *reading = watch->readings;
         reading < watch->readings + watch->count; reading++) {
        const Hr__MemberRow *member = member_of(reading);
        if (member == NULL || member->n_addresses == 0) {
            net_close_session(engine->net,
                              reading->session); /* The member will dial us again. */
        } else if (reading->votes) {
            engine_dial(reading->network, reading->institution);
        }
    }
}

static void
on_tick(struct engine *engine, int64_t now_ms)
{
    struct clock_watch *watch = watch_of(engine);
    const int64_t own_ms = engine_system_offset_ms();
    if (watch->began_ms == 0) {
        watch->began_ms = watch->asked_ms = now_ms;
    } else if (clocks_differ(own_ms, watch->own_ms)) {
        watch->jumped_ms = watch->asked_ms = now_ms;
        count_votes(engine);
        ask_peers_again(engine);
    }

    watch->own_ms = own_ms;
    if (timer_every(&watch->counted_ms, now_ms, COUNT_MS)) {
        count_votes(engine);
    }
    if (engine_clock_vote()->verdict != CLOCK_CONFIRMED &&
        timer_every(&watch->asked_ms, now_ms, ASK_AGAIN_MS)) {
        ask_peers_again(engine);
    }
}

bool
engine_clock_differs(const struct engine *engine)
{
    const bool against_several =
        engine_clock_vote()->verdict == CLOCK_DISPUTED && watch_of(engine)->voters > 1;
    return against_several || engine_clock_error_ms() != 0;
}

static bool
expects_peers(const struct engine *engine)
{
    for (size_t i = 0; i < engine->network_count; i++) {
        if (!gossip_gate(engine->networks[i].gossip)->unreachable) {
            return true;
        }
    }
    return false;
}

bool
engine_clock_is_trusted(const struct engine *engine)
{
    const struct clock_watch *watch = watch_of(engine);
    const enum clock_verdict verdict = engine_clock_vote()->verdict;
    if (verdict != CLOCK_ALONE) {
        return verdict == CLOCK_CONFIRMED && engine_clock_error_ms() == 0;
    }
    if (watch->jumped_ms != 0) {
        return net_time_ms() - watch->jumped_ms >= STEADY_MS;
    }
    return !expects_peers(engine) || net_time_ms() - watch->began_ms >= STEADY_MS;
}

bool
engine_clock_awaits_votes(const struct engine *engine)
{
    const int64_t began_ms = watch_of(engine)->began_ms;
    const bool is_starting = began_ms == 0 || net_time_ms() - began_ms < ENGINE_ASKING_MS;
    if (!engine->daemon || !is_starting || engine_clock_vote()->has_agreed) {
        return false;
    }

    struct net_stats stats;
    net_stats(engine->net, &stats);
    return stats.opening > 0 || engine_clock_vote()->verdict == CLOCK_DISPUTED;
}

bool
engine_clock_is_being_checked(const struct engine *engine)
{
    const struct clock_watch *watch = watch_of(engine);
    const bool unnoticed = clocks_differ(engine_system_offset_ms(), watch->own_ms);
    return engine_clock_differs(engine) &&
           (unnoticed || net_time_ms() - watch->jumped_ms < CHECK_MS);
}

const struct part engine_clock_part = {.state_bytes = sizeof(struct clock_watch),
                                       .open = on_open,
                                       .peer = on_peer,
                                       .tick = on_tick};
