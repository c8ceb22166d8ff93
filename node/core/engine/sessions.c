/* engine/sessions.c: sessions with members: who may connect, and who gets what they send. */
#include <stdio.h>
#include <string.h>
#include <sys/resource.h>

#include "node/core/charter/rights.h"
#include "node/core/engine/clock.h"
#include "node/core/engine/engine.h"
#include "node/core/engine/gate.h"
#include "node/core/engine/parts.h"
#include "node/core/gossip/rotation.h"
#include "node/core/net/control.h"
#include "proto/words.h"

/* A guest's name follows this character, which no institution code has. */
enum { GUEST_MARK = '+' };

static bool
may_connect(void *ctx, const char *network, const uint8_t session_public[KEY_BYTES],
            char institution[INSTITUTION_CHARS_MAX + 1])
{
    struct engine *e = ctx;
    struct network *n = engine_network(e, network);
    if (n == NULL || n->charter == NULL) {
        return false;
    }
    const Hr__MemberRow *m =
        charter_member_by_session(n->charter, session_public, engine_now_ms() / 1000);
    if (m == NULL) {
        institution[0] = GUEST_MARK;
        return parts_is_guest(n, session_public, institution + 1);
    }
    snprintf(institution, INSTITUTION_CHARS_MAX + 1, "%s", m->institution);
    return true;
}

static bool
may_open(void *ctx, const char *network, const char *institution)
{
    struct network *n = engine_network(ctx, network);
    return n == NULL || n->gossip == NULL || institution[0] == GUEST_MARK ||
           gossip_spend(n->gossip, institution, GOSSIP_BUDGET_SESSIONS, 0, net_time_ms());
}

static const struct network_keys *
our_keys(void *ctx, const char *network)
{
    struct network *n = engine_network(ctx, network);
    return n == NULL ? NULL : n->dialling ? &n->generations[n->dial] : &n->keys;
}

/* The number of sessions for which there are file descriptors.  Some are kept for files,
 * the store, connections being accepted and commands: without them the node could neither
 * write nor answer `huren status`. */
static size_t
sessions_max(void)
{
    /* An auditor has a session with each member, and two if both sides dial at once. */
    enum { OTHERS = 48, LEAST = 8, MOST = 2 * MEMBERS_MAX };
    struct rlimit limit;
    if (getrlimit(RLIMIT_NOFILE, &limit) != 0) {
        return MOST;
    }
    if (limit.rlim_cur < MOST + OTHERS && limit.rlim_cur < limit.rlim_max) {
        limit.rlim_cur =
            limit.rlim_max < MOST + 2 * OTHERS ? limit.rlim_max : MOST + 2 * OTHERS;
        (void)setrlimit(RLIMIT_NOFILE, &limit);
        (void)getrlimit(RLIMIT_NOFILE, &limit);
    }
    if (limit.rlim_cur >= MOST + OTHERS) {
        return MOST;
    }
    return limit.rlim_cur > OTHERS + LEAST ? (size_t)limit.rlim_cur - OTHERS : LEAST;
}

static void
peer_changed(struct network *n, const struct net_event *ev)
{
    bool up = ev->type == NET_UP;
    struct gossip_event event = {.type = up ? GOSSIP_PEER_UP : GOSSIP_PEER_DOWN,
                                 .session = ev->session,
                                 .institution = ev->institution,
                                 .instance = ev->instance,
                                 .dialled = ev->dialled};
    if (n->gossip != NULL) {
        gossip_limit_sessions(n->gossip, sessions_max() / n->engine->network_count);
    }
    engine_gossip(n, &event);
    if (!up && ev->dialled && ev->status != STATUS_OK) {
        struct gossip_event failed = {.type = GOSSIP_DIAL_FAILED,
                                      .institution = ev->institution};
        engine_gossip(n, &failed);
    }
    if (strcmp(ev->institution, n->engine->institution) == 0) {
        return; /* the peer is this node or a copy of it; gossip closes the session */
    }
    parts_peer(n, ev);
    if (up && (ev->skew_ms > 60000 || ev->skew_ms < -60000) &&
        engine_may_say(n, ev->institution)) {
        engine_warn(n->engine, "%s: the clock of %s differs from ours by %lld s", n->name,
                    ev->institution, (long long)(ev->skew_ms / 1000));
    }
}

/* Count the frame for the member's budget, and close the session if that is far overdrawn. */
static bool
sends_too_much(struct network *n, const struct net_event *ev)
{
    if (n->gossip == NULL ||
        gossip_spend(n->gossip, ev->institution, GOSSIP_BUDGET_REQUESTS, 1, net_time_ms()) ||
        !gossip_overdrawn(n->gossip, ev->institution)) {
        return false;
    }
    net_close_session(n->engine->net, ev->session);
    return true;
}

/* Whether the roles of a member allow this frame.  If not, a push is dropped, and a request
 * gets a refusal.  Answers are allowed, because we asked for them. */
static bool
may_send(struct network *n, const struct net_event *ev)
{
    const Hr__MemberRow *m = charter_member(n->charter, ev->institution);
    if ((ev->frame.kind & FRAME_ANSWER) != 0 ||
        charter_may_send(m, ev->frame.kind, engine_now_ms() / 1000)) {
        return true;
    }
    if (!sends_too_much(n, ev) && ev->frame.request != 0) {
        parts_forbidden(n, ev);
    }
    return false;
}

static void
net_event(void *ctx, const struct net_event *ev)
{
    struct engine *e = ctx;
    struct network *n = engine_network(e, ev->network);
    if (n == NULL) {
        return;
    }
    if (ev->institution[0] == GUEST_MARK) {
        parts_guest(n, ev->institution + 1, ev);
        return;
    }
    if (ev->type != NET_FRAME) {
        peer_changed(n, ev);
        return;
    }
    if (!may_send(n, ev)) {
        return;
    }
    const bool answers_gossip = ev->frame.kind == (FRAME_RANGE | FRAME_ANSWER) &&
                                ev->frame.request >= GOSSIP_REQUEST_ID_FIRST;
    const struct part_frame *taker = answers_gossip ? NULL : parts_frame(e, ev->frame.kind);
    /* Taking a request may date an entry.  The queue has no room for a frame's raw bytes. */
    const bool must_wait = ev->frame.raw.count == 0 && engine_clock_awaits_votes(e);
    if (taker != NULL &&
        (taker->pace == PACE_AT_ONCE || (taker->pace == PACE_COUNTED && !must_wait))) {
        if (taker->pace == PACE_AT_ONCE || !sends_too_much(n, ev)) {
            taker->session(n, ev);
        }
        return;
    }
    if (taker != NULL || ((ev->frame.kind & FRAME_ANSWER) == 0 && ev->frame.request != 0)) {
        engine_queue_frame(n, ev->session, ev->institution, &ev->frame);
        return;
    }
    struct gossip_event event = {.type = GOSSIP_FRAME,
                                 .session = ev->session,
                                 .institution = ev->institution,
                                 .request = ev->frame.request,
                                 .kind = ev->frame.kind,
                                 .last = ev->frame.last,
                                 .message = ev->frame.message,
                                 .raw = ev->frame.raw};
    engine_gossip(n, &event);
}

enum status
engine_net_open(struct engine *e, char *error, size_t error_bytes)
{
    struct net_options o = {.session = {.ctx = e,
                                        .member = may_connect,
                                        .may_open = may_open,
                                        .keys = our_keys,
                                        .keys_more = engine_keys_more,
                                        .software = "huren " HR_RELEASE},
                            .event = net_event,
                            .sessions_max = sessions_max()};
    memcpy(o.session.instance, e->instance, sizeof o.session.instance);
    enum status st = net_open(&o, &e->net);
    if (st != STATUS_OK) {
        snprintf(error, error_bytes, _("starting the network: %s"), status_text(st));
    }
    return st;
}

static void
control_call_in(void *ctx, const struct call *call, struct call_sink *sink)
{
    engine_gate_call(ctx, call, sink);
}

enum status
engine_listen(struct engine *e, char *error, size_t error_bytes)
{
    char path[HOME_IO_PATH_CHARS];
    enum status st = home_io_path(e->path, "control", path);
    if (st == STATUS_OK && e->control == NULL) {
        st = control_listen(e->net, path, control_call_in, e, &e->control);
    }
    if (st == STATUS_TOO_BIG) {
        snprintf(error, error_bytes,
                 _("listening for commands at %.200s: the path is too long for a socket (107 "
                   "bytes): name the data directory by a shorter one, such as a symbolic link"),
                 path);
        return st;
    }
    if (st != STATUS_OK) {
        snprintf(error, error_bytes, _("listening for commands at %s: %s"), path,
                 status_text(st));
        return st;
    }
    for (size_t i = 0; i < e->network_count; i++) {
        struct network *n = &e->networks[i];
        const char *url = n->config->listen;
        for (size_t k = 0; k < i; k++) {
            n->listening = n->listening || strcmp(e->networks[k].config->listen, url) == 0;
        }
        if (url[0] == '\0' || n->listening) {
            continue;
        }
        if ((st = net_listen(e->net, url, NULL)) != STATUS_OK) {
            snprintf(error, error_bytes,
                     st == STATUS_UNAVAILABLE
                         ? _("listening at %s: this machine does not have that address (yet)")
                         : _("listening at %s: %s; change listen in %s/config.yaml"),
                     url, status_text(st), e->path);
            return st;
        }
        n->listening = true;
    }
    return STATUS_OK;
}
