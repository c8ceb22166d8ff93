#include "node/oversight/enrol/ask_io.h"

#include "proto/base.h"
#include <sodium.h>

#include "node/core/net/net.h"

enum { ASK_MS = 60 * 1000, TURN_MS = 1000 };

struct asking {
    const struct invitation *invitation;
    struct view request;
    struct network_keys keys; /* only the session key is set */
    struct net *net;
    struct asked *out;
    int64_t began_ms;
    bool up, done;
    enum status status;
};

static bool
is_authority(void *ctx, const char *network, const uint8_t session_public[KEY_BYTES],
             char institution[INSTITUTION_CHARS_MAX + 1])
{
    const struct asking *asking = ctx;
    (void)network;
    strcpy(institution, asking->invitation->authority);
    return memcmp(session_public, asking->invitation->session, KEY_BYTES) == 0;
}

static const struct network_keys *
our_keys(void *ctx, const char *network)
{
    (void)network;
    return &((const struct asking *)ctx)->keys;
}

static void
on_event(void *ctx, const struct net_event *ev)
{
    struct asking *asking = ctx;
    struct net_stats stats;
    if (asking->done) {
        return;
    }

    if (ev->type == NET_UP) {
        asking->up = true;
        asking->status = net_send(asking->net, ev->session, net_next_request(asking->net),
                                  FRAME_CHARTER, true, (struct view){NULL, 0}, asking->request);
    } else if (ev->type == NET_DOWN) {
        net_stats(asking->net, &stats);
        bool closed = !asking->up && stats.bytes_out > 0 &&
                      net_time_ms() - asking->began_ms < SESSION_OPEN_MS_MAX;
        asking->status = closed ? STATUS_REFUSED : STATUS_UNAVAILABLE;
    } else if (ev->frame.kind == (FRAME_CHARTER | FRAME_ANSWER)) {
        asking->status =
            control_bytes_add(&asking->out->received, ev->frame.raw, REPLY_BYTES_MAX);
        asking->done = ev->frame.last;
    }
    asking->done = asking->done || asking->status != STATUS_OK;
}

enum status
enrol_ask(const struct invitation *invitation, struct view request, struct asked *out)
{
    struct asking asking = {.invitation = invitation, .request = request, .out = out};
    struct net_options options = {.session = {.ctx = &asking,
                                              .member = is_authority,
                                              .keys = our_keys,
                                              .software = "huren"},
                                  .event = on_event};
    uint32_t session;
    *out = (struct asked){0};
    invitation_key(invitation, &asking.keys.session);
    randombytes_buf(options.session.instance, sizeof options.session.instance);
    enum status st = net_open(&options, &asking.net);
    asking.began_ms = net_time_ms();
    if (st == STATUS_OK) {
        st = net_dial(asking.net, invitation->network, invitation->authority,
                      invitation->address, invitation->session, &session);
    }

    while (st == STATUS_OK && !asking.done) {
        net_run(asking.net, TURN_MS);
        st = !asking.done && net_time_ms() - asking.began_ms > ASK_MS ? STATUS_UNAVAILABLE
                                                                      : asking.status;
    }

    net_close(asking.net);
    keys_wipe(&asking.keys);
    TRY(st);
    return reply_decode((struct view){out->received.bytes, out->received.count}, &out->reply);
}
