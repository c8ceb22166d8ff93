#include "node/core/net/echo.h"

#include <sodium.h>
#include <stdlib.h>
#include <string.h>

#include "node/core/net/connection_io.h"
#include "proto/memory.h"

struct echoed {
    struct echoed *next;
    struct frame frame; /* points into `bytes` */
    uint8_t bytes[];
};

struct echo {
    struct echo *next;
    uint32_t session;
    const char *network, *institution;
    struct echoed *first, **end;
};

uint32_t
net_echo_session(struct net *net, const char *network, const char *institution)
{
    for (const struct echo *echo = net->echoes; echo != NULL; echo = echo->next) {
        if (strcmp(echo->network, network) == 0) {
            return echo->session;
        }
    }
    struct echo *echo = xmalloc(sizeof *echo);
    *echo =
        (struct echo){net->echoes, ++net->last_id, network, institution, NULL, &echo->first};
    net->echoes = echo;
    return echo->session;
}

static struct view
copy_to(uint8_t *to, struct view from)
{
    if (from.count > 0) {
        memcpy(to, from.bytes, from.count);
    }
    return (struct view){to, from.count};
}

enum status
echo_send(struct net *net, uint32_t session, const struct frame *frame)
{
    struct echo *echo = net->echoes;
    while (echo != NULL && echo->session != session) {
        echo = echo->next;
    }
    if (echo == NULL) {
        return STATUS_NOT_FOUND;
    }
    struct echoed *copy = xmalloc(sizeof *copy + frame->message.count + frame->raw.count);
    *copy = (struct echoed){.frame = *frame};
    copy->frame.message = copy_to(copy->bytes, frame->message);
    copy->frame.raw = copy_to(copy->bytes + frame->message.count, frame->raw);
    *echo->end = copy;
    echo->end = &copy->next;
    return STATUS_OK;
}

/* Free a frame, which may hold keys, and return the next one. */
static struct echoed *
discard(struct echoed *one)
{
    struct echoed *next = one->next;
    sodium_memzero(one->bytes, one->frame.message.count + one->frame.raw.count);
    free(one);
    return next;
}

void
echo_deliver(struct net *net)
{
    for (struct echo *echo = net->echoes; echo != NULL; echo = echo->next) {
        struct echoed *one = echo->first;
        echo->first = NULL;
        echo->end = &echo->first;
        for (; one != NULL; one = discard(one)) {
            const struct net_event event = {.type = NET_FRAME,
                                            .session = echo->session,
                                            .network = echo->network,
                                            .institution = echo->institution,
                                            .frame = one->frame};
            net->delivered = true;
            net->options.event(net->options.session.ctx, &event);
        }
    }
}

void
echo_close(struct net *net)
{
    while (net->echoes != NULL) {
        struct echo *echo = net->echoes;
        net->echoes = echo->next;
        while (echo->first != NULL) {
            echo->first = discard(echo->first);
        }
        free(echo);
    }
}
