#include "node/core/net/net.h"

#include <assert.h>
#include <sodium.h>
#include <stdlib.h>
#include <string.h>

#include "node/core/net/addresses_io.h"
#include "node/core/net/connection_io.h"
#include "node/core/net/echo.h"
#include "proto/memory.h"
#include "proto/words.h"

enum { RENEW_AGAIN_MS = 60 * 1000 }; /* pause after the next session could not be opened */

int64_t
net_time_ms(void)
{
    return loop_now_ms();
}

struct session_time
net_session_time(void)
{
    return (struct session_time){loop_now_ms(), loop_clock_ms()};
}

struct loop *
net_loop(struct net *n)
{
    return n->loop;
}

/* ---- caps ----------------------------------------------------------------------- */

/* Get the family and address of the peer; of an IPv6 address only the first 64 bits, because
 * one household has all addresses that begin so.  Zeros if there is no address. */
static void
address_of(nng_stream *stream, uint8_t out[CONNECTION_ADDRESS_BYTES])
{
    nng_sockaddr a;
    memset(out, 0, CONNECTION_ADDRESS_BYTES);
    if (nng_stream_get_addr(stream, NNG_OPT_REMADDR, &a) != 0) {
        return;
    }
    if (a.s_family == NNG_AF_INET) {
        out[0] = 4;
        memcpy(out + 1, &a.s_in.sa_addr, sizeof a.s_in.sa_addr);
    } else if (a.s_family == NNG_AF_INET6) {
        out[0] = 6;
        memcpy(out + 1, a.s_in6.sa_addr, 8);
    }
}

/* Make room by closing the oldest connection that is not open yet, if `address` is given
 * only one from there.  So nobody can keep others out by holding connections without
 * speaking. */
static bool
evict(struct net *n, const uint8_t *address)
{
    for (struct connection *p = n->oldest; p != NULL; p = p->younger) {
        if (!p->dialled && !p->announced && !p->closing &&
            (address == NULL || memcmp(p->address, address, CONNECTION_ADDRESS_BYTES) == 0)) {
            n->stats.evicted++;
            connection_end(p, STATUS_BUSY, _("closed to make room before it was open"));
            return true;
        }
    }
    return false;
}

static bool
room_for(struct net *n, const uint8_t address[CONNECTION_ADDRESS_BYTES])
{
    size_t strangers = 0, here = 0, all = 0;
    for (const struct connection *p = n->oldest; p != NULL; p = p->younger) {
        if (!p->closing) {
            all++;
            strangers += !p->dialled && !p->announced;
            /* of a member only SESSIONS_PER_MEMBER_MAX are open; a county may have one address
             */
            here += !p->dialled && !p->announced &&
                    memcmp(p->address, address, CONNECTION_ADDRESS_BYTES) == 0;
        }
    }
    if (here >= n->options.sessions_per_address_max) {
        return evict(n, address);
    }
    /* The room beyond SESSIONS_MAX is for members: strangers cannot fill it. */
    const bool crowded = all >= SESSIONS_MAX && strangers >= SESSIONS_PER_ADDRESS_MAX;
    return (all < n->options.sessions_max && !crowded) || evict(n, NULL);
}

/* How many turns ago a caller from this address was answered; more than CONNECTION_TURNS if
 * that is longer ago than we remember, or never happened. */
static size_t
turns_ago(const struct net *n, const uint8_t address[CONNECTION_ADDRESS_BYTES])
{
    size_t ago = 1;
    while (ago <= CONNECTION_TURNS && memcmp(n->turns[(n->turn - ago) % CONNECTION_TURNS],
                                             address, CONNECTION_ADDRESS_BYTES) != 0) {
        ago++;
    }
    return ago;
}

/* Answer one of the callers whose keys must be looked at: a crowd of them would hold up the
 * open sessions.  First comes the address whose last turn was longest ago, and of its callers
 * the newest, who has not given up. */
static void
net_admit(struct net *n)
{
    struct connection *next = NULL;
    size_t longest = 0;
    for (struct connection *p = n->knock_count > 0 ? n->youngest : NULL;
         p != NULL && longest <= CONNECTION_TURNS; p = p->older) {
        size_t ago = p->knock > 0 && !p->closing ? turns_ago(n, p->address) : 0;
        if (ago > longest) {
            next = p;
            longest = ago;
        }
    }
    if (next != NULL) {
        size_t count = next->knock;
        memcpy(n->turns[n->turn++ % CONNECTION_TURNS], next->address, sizeof next->address);
        next->knock = 0;
        n->knock_count--;
        connection_take(next, count);
    }
}

static void
on_accepted(void *owner, nng_stream *stream)
{
    struct net *n = owner;
    uint8_t address[CONNECTION_ADDRESS_BYTES], secret[KEY_BYTES];
    address_of(stream, address);
    n->stats.accepted++;
    if (!room_for(n, address)) {
        n->stats.refused++;
        loop_drop(n->loop, stream);
        return;
    }
    randombytes_buf(secret, sizeof secret);
    struct session *session = session_answer(&n->options.session, secret, net_session_time());
    struct connection *p = connection_new(n, session, false);
    sodium_memzero(secret, sizeof secret);
    memcpy(p->address, address, sizeof address);
    connection_begin(p, stream);
}

/* The usual cause is that no file descriptors are left: close a connection to free one. */
static void
on_accept_failed(void *owner, enum status st)
{
    struct net *n = owner;
    (void)st;
    n->stats.accept_errors++;
    (void)evict(n, NULL);
}

static const struct loop_listener_events listener_events = {on_accepted, on_accept_failed};

static enum status
listen_one(struct net *n, const char *url, uint16_t *port)
{
    if (n->listener_count == sizeof n->listeners / sizeof n->listeners[0]) {
        return STATUS_TOO_BIG;
    }
    struct loop_listener *k;
    TRY(loop_listen(n->loop, url, &listener_events, n, &k));
    n->listeners[n->listener_count++] = k;
    if (port != NULL) {
        *port = loop_listener_port(k);
    }
    return STATUS_OK;
}

/* Where one of several addresses cannot be had, as that of IPv6 on many machines, the others
 * do. */
enum status
net_listen(struct net *n, const char *url, uint16_t *port)
{
    char all[ADDRESSES_MAX][ADDRESS_CHARS_MAX + 1];
    enum status st = STATUS_UNAVAILABLE;
    if ((strncmp(url, "tcp://", 6) != 0 && strncmp(url, "ipc://", 6) != 0) ||
        strlen(url) > ADDRESS_CHARS_MAX) {
        return STATUS_MALFORMED;
    }
    const size_t count = addresses_of(url, all);
    for (size_t i = 0; i < count; i++) {
        const enum status one = listen_one(n, all[i], port);
        st = st == STATUS_OK ? st : one;
    }
    return st;
}

/* ---- dialling --------------------------------------------------------------------- */

static void
on_dialled(void *owner, enum status st, nng_stream *stream)
{
    struct connection *p = owner;
    p->dial = NULL;
    if (st != STATUS_OK) {
        connection_end(p, STATUS_UNAVAILABLE, _("no connection could be made"));
    } else {
        connection_begin(p, stream);
    }
}

enum status
net_dial(struct net *n, const char *network, const char *institution, const char *url,
         const uint8_t session_public[KEY_BYTES], uint32_t *session)
{
    uint8_t secret[KEY_BYTES];
    struct session *made;
    *session = 0;
    if (strlen(url) > ADDRESS_CHARS_MAX ||
        (strncmp(url, "tcp://", 6) != 0 && strncmp(url, "ipc://", 6) != 0)) {
        return STATUS_MALFORMED;
    }
    size_t open = n->connection_count;
    for (const struct connection *p = n->oldest; p != NULL && open >= n->options.sessions_max;
         p = p->younger) {
        open -= p->closing;
    }
    if (open >= n->options.sessions_max && !evict(n, NULL)) {
        return STATUS_BUSY;
    }
    randombytes_buf(secret, sizeof secret);
    enum status st = session_dial(&n->options.session, network, institution, session_public,
                                  secret, net_session_time(), &made);
    sodium_memzero(secret, sizeof secret);
    if (st != STATUS_OK) {
        return st;
    }
    struct connection *p = connection_new(n, made, true);
    memcpy(p->url, url, strlen(url) + 1);
    st = loop_dial(n->loop, url, n->options.session.open_ms_max, on_dialled, p, &p->dial);
    if (st != STATUS_OK) {
        connection_end(p, st, _("the address is not one"));
    }
    *session = p->id;
    return STATUS_OK;
}

bool
net_is_dialling(const struct net *n, const char *network, const char *institution)
{
    for (const struct connection *p = n->youngest; p != NULL; p = p->older) {
        const struct session_peer *who = session_peer(p->session);
        if (p->dialled && !p->announced && !p->closing &&
            strcmp(who->institution, institution) == 0 && strcmp(who->network, network) == 0) {
            return true;
        }
    }
    return false;
}

bool
net_skew_ms(const struct net *n, const char *network, const char *institution, int64_t *skew_ms)
{
    for (const struct connection *p = n->youngest; p != NULL; p = p->older) {
        const struct session_peer *who = session_peer(p->session);
        if (p->announced && !p->closing && strcmp(who->institution, institution) == 0 &&
            strcmp(who->network, network) == 0) {
            *skew_ms = who->skew_ms;
            return true;
        }
    }
    return false;
}

void
net_renew(struct net *n, struct connection *p, int64_t now_ms)
{
    const struct session_peer *who = session_peer(p->session);
    uint32_t id;
    p->renew_ms = now_ms + RENEW_AGAIN_MS;
    if (net_dial(n, who->network, who->institution, p->url, who->session_public, &id) ==
        STATUS_OK) {
        struct connection *next = net_find(n, id);
        next->replaces = p->id;
    }
}

void
net_connection_up(struct net *n, struct connection *p)
{
    const struct session_peer *who = session_peer(p->session);
    struct connection *before = p->replaces == 0 ? NULL : net_find(n, p->replaces);
    if (before != NULL) {
        before->old = true;
        n->timer_ms = 0; /* net_run checks the new connection's timer soon */
    }
    /* Only the newest sessions of a member are kept. */
    size_t same = 0;
    struct connection *older;
    for (struct connection *q = n->youngest; q != NULL; q = older) {
        const struct session_peer *other = session_peer(q->session);
        older = q->older;
        if (q->announced && !q->closing && strcmp(other->network, who->network) == 0 &&
            strcmp(other->institution, who->institution) == 0 &&
            ++same > SESSIONS_PER_MEMBER_MAX) {
            connection_end(q, STATUS_OK, _("the member has newer sessions"));
        }
    }
}

/* ---- frames ------------------------------------------------------------------------ */

uint32_t
net_next_request(struct net *n)
{
    n->last_request = n->last_request == INT32_MAX ? 1 : n->last_request + 1;
    return n->last_request;
}

/* Whether the frame fits into the queue of the member, which all its sessions share.  The sum
 * is only made when this session has a long queue itself. */
static bool
fits_queue(const struct net *n, const struct connection *p, const struct frame *f)
{
    enum { SHORT = SESSION_QUEUE_BYTES_MAX / 32 };
    size_t waiting = session_waiting(p->session) + frame_bytes(f);
    const struct session_peer *who = session_peer(p->session);
    for (const struct connection *q = waiting <= SHORT ? NULL : n->oldest; q != NULL;
         q = q->younger) {
        const struct session_peer *other = session_peer(q->session);
        if (q != p && strcmp(other->institution, who->institution) == 0 &&
            strcmp(other->network, who->network) == 0) {
            waiting += session_waiting(q->session);
        }
    }
    return waiting <= SESSION_QUEUE_BYTES_MAX;
}

enum status
net_send(struct net *n, uint32_t session, uint32_t request, uint8_t kind, bool last,
         struct view message, struct view raw)
{
    struct connection *p = net_find(n, session);
    struct frame f = {request, kind, last, message, raw};
    if (p == NULL) {
        return echo_send(n, session, &f);
    }
    if (p->closing) {
        return STATUS_NOT_FOUND;
    }
    enum status st = fits_queue(n, p, &f) ? session_send(p->session, &f) : STATUS_BUSY;
    if (st == STATUS_OK) {
        n->stats.frames_out++;
        connection_touch(p);
    }
    return st;
}

void
net_close_session(struct net *n, uint32_t session)
{
    struct connection *p = net_find(n, session);
    if (p != NULL) {
        connection_end(p, STATUS_OK, _("closed by us"));
    }
}

void
net_close_when_idle(struct net *n, uint32_t session)
{
    struct connection *p = net_find(n, session);
    if (p != NULL) {
        p->old = true;
        n->timer_ms = 0;
    }
}

void
net_recheck(struct net *n)
{
    for (struct connection *p = n->oldest; p != NULL; p = p->younger) {
        const struct session_peer *who = session_peer(p->session);
        char institution[INSTITUTION_CHARS_MAX + 1] = "";
        if (p->announced && !p->closing &&
            (!n->options.session.member(n->options.session.ctx, who->network,
                                        who->session_public, institution) ||
             strcmp(institution, who->institution) != 0)) {
            connection_end(p, STATUS_REFUSED, _("not a member of the network any more"));
        }
    }
}

/* Do the work that was put off, once for each connection.  Work that is put off meanwhile is
 * done the next time. */
static void
net_settle(struct net *n)
{
    struct connection *p = n->dirty, *next;
    n->dirty = NULL;
    for (; p != NULL; p = next) {
        next = p->dirty_next;
        p->dirty = false;
        if (p->closing) {
            connection_bury(p);
        } else {
            connection_work(p, true);
        }
    }
}

void
net_flush(struct net *n)
{
    for (struct connection *p = n->dirty, *next; p != NULL; p = next) {
        next = p->dirty_next;
        if (!p->closing) {
            connection_work(p, false);
        }
    }
}

static void
net_tick(struct net *n, int64_t now_ms)
{
    if (now_ms < n->timer_ms) {
        return;
    }
    int64_t next_ms = INT64_MAX, at_ms;
    n->timer_ms = INT64_MAX; /* connections that begin meanwhile lower it */
    for (struct connection *p = n->oldest; p != NULL; p = p->younger) {
        at_ms = p->closing ? INT64_MAX : connection_tick(p, now_ms);
        next_ms = at_ms < next_ms ? at_ms : next_ms;
    }
    n->timer_ms = next_ms < n->timer_ms ? next_ms : n->timer_ms;
}

void
net_run(struct net *n, int timeout_ms)
{
    int64_t now_ms = loop_now_ms();
    int64_t end_ms = timeout_ms < 0 ? INT64_MAX : now_ms + timeout_ms;
    bool woken;
    n->delivered = false;
    do {
        net_tick(n, now_ms);
        net_admit(n);
        echo_deliver(n);
        net_settle(n);
        int64_t until_ms = n->timer_ms < end_ms ? n->timer_ms : end_ms;
        /* Do not wait if events were delivered or work was put off. */
        bool more = n->delivered || n->dirty != NULL || n->knock_count > 0;
        woken = loop_run(n->loop, more ? now_ms : until_ms);
        now_ms = loop_now_ms();
    } while (!n->delivered && !woken && now_ms < end_ms);
    net_flush(n);
}

void
net_wake(struct net *n)
{
    loop_wake(n->loop);
}

/* ---- whole --------------------------------------------------------------------------- */

void
net_stats(const struct net *n, struct net_stats *out)
{
    *out = n->stats;
    out->sessions = out->opening = 0;
    for (const struct connection *p = n->oldest; p != NULL; p = p->younger) {
        out->sessions += p->announced && !p->closing;
        out->opening += !p->announced && !p->closing;
    }
}

enum status
net_open(const struct net_options *o, struct net **out)
{
    *out = NULL;
    assert(o->session.member != NULL && o->session.keys != NULL && o->event != NULL);
    struct net *n = xcalloc(1, sizeof *n);
    if (sodium_init() < 0) {
        free(n);
        return STATUS_IO;
    }
    enum status st = loop_open(&n->loop);
    if (st != STATUS_OK) {
        free(n);
        return st;
    }
    n->options = *o;
    n->timer_ms = INT64_MAX;
    if (n->options.sessions_max == 0) {
        n->options.sessions_max = SESSIONS_MAX;
    }
    if (n->options.sessions_per_address_max == 0) {
        n->options.sessions_per_address_max = SESSIONS_PER_ADDRESS_MAX;
    }
    if (n->options.session.open_ms_max == 0) {
        n->options.session.open_ms_max = SESSION_OPEN_MS_MAX;
    }
    if (n->options.age_ms_max == 0) {
        n->options.age_ms_max = SESSION_AGE_MS_MAX;
    }
    *out = n;
    return STATUS_OK;
}

void
net_close(struct net *n)
{
    if (n == NULL) {
        return;
    }
    n->closing = true;
    for (size_t i = 0; i < n->listener_count; i++) {
        loop_listener_close(n->listeners[i]);
    }
    struct connection *younger;
    for (struct connection *p = n->oldest; p != NULL; p = younger) {
        younger = p->younger;
        connection_bury(p);
    }
    echo_close(n);
    loop_close(n->loop, NET_CLOSE_MS_MAX);
    free(n);
}
