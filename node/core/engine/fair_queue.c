/* engine/fair_queue.c: serves look-ups and other requests of members in turn.
 *
 * A member's requests beyond TURN_BYTES in one turn of the loop wait for the next turns, in
 * order.  Between them the requests of all others are served, so a member that asks much
 * does not delay the rest.  While nobody else asks, turns follow each other at once and the
 * member loses no time.  Receipts keep their place among the member's questions. */
#include <stdlib.h>
#include <string.h>

#include "node/core/engine/clock.h"
#include "node/core/engine/engine.h"
#include "node/core/engine/pacing.h"
#include "node/core/engine/parts.h"
#include "proto/memory.h"

enum {
    /* Some hundred questions, or sixteen ranges of entries. */
    TURN_BYTES = 16 * 1024,
    QUESTION_BYTES = 64, /* added to the size of each request */
    RANGE_BYTES = 1024,  /* the same for a request with a large answer */
    /* Most that may wait for one member; beyond it the session is closed. */
    WAITING_BYTES_MAX = 8 * 1024 * 1024,
};

struct waiting_request {
    struct waiting_request *next;
    uint32_t session, request;
    uint8_t kind;
    size_t count;
    uint8_t bytes[];
};

struct fair_queue {
    struct fair_queue *next;
    char institution[INSTITUTION_CHARS_MAX + 1];
    size_t taken; /* bytes served in this turn */
    size_t waiting_bytes;
    struct waiting_request *first, **last;
};

static struct fair_queue *
queue_of(struct network *n, const char *institution)
{
    for (struct fair_queue *q = n->queues; q != NULL; q = q->next) {
        if (strcmp(q->institution, institution) == 0) {
            return q;
        }
    }
    struct fair_queue *q = xcalloc(1, sizeof *q);
    memcpy(q->institution, institution, strlen(institution) + 1);
    q->last = &q->first;
    q->next = n->queues;
    n->queues = q;
    return q;
}

static void
take(struct network *n, struct fair_queue *q, uint32_t session, const struct frame *f)
{
    bool large = f->kind == FRAME_RANGE || f->kind == FRAME_BLOB || f->kind == FRAME_CHARTER ||
                 f->kind == FRAME_FRONTIER || f->kind == FRAME_DIGEST;
    q->taken += f->message.count + (large ? RANGE_BYTES : QUESTION_BYTES);
    if (f->kind == FRAME_LOOKUP) {
        pacing_looked_up(n->engine);
    }
    const struct part_frame *taker = parts_frame(n->engine, f->kind);
    if (taker != NULL) {
        const struct net_event ev = {.type = NET_FRAME,
                                     .session = session,
                                     .network = n->name,
                                     .institution = q->institution,
                                     .frame = *f};
        taker->session(n, &ev);
    } else {
        struct gossip_event event = {.type = GOSSIP_FRAME,
                                     .session = session,
                                     .institution = q->institution,
                                     .request = f->request,
                                     .kind = f->kind,
                                     .last = f->last,
                                     .message = f->message};
        engine_gossip(n, &event);
    }
}

void
engine_queue_frame(struct network *n, uint32_t session, const char *institution,
                   const struct frame *f)
{
    struct fair_queue *q = queue_of(n, institution);
    if (q->first == NULL && q->taken < TURN_BYTES && !engine_clock_awaits_votes(n->engine)) {
        take(n, q, session, f);
        return;
    }
    size_t bytes = sizeof(struct waiting_request) + f->message.count;
    if (q->waiting_bytes + bytes > WAITING_BYTES_MAX) {
        net_close_session(n->engine->net, session);
        return;
    }
    struct waiting_request *w = xmalloc(bytes);
    *w = (struct waiting_request){
        .session = session, .request = f->request, .kind = f->kind, .count = f->message.count};
    if (w->count > 0) {
        memcpy(w->bytes, f->message.bytes, w->count);
    }
    *q->last = w;
    q->last = &w->next;
    q->waiting_bytes += bytes;
}

/* Take the next waiting request; the caller frees it. */
static struct waiting_request *
pop(struct fair_queue *q)
{
    struct waiting_request *w = q->first;
    q->first = w->next;
    if (q->first == NULL) {
        q->last = &q->first;
    }
    q->waiting_bytes -= sizeof *w + w->count;
    return w;
}

static void
after_signing(struct engine *e, int64_t now_ms)
{
    (void)now_ms;
    for (size_t i = 0; i < e->network_count; i++) {
        for (struct fair_queue *q = e->networks[i].queues; q != NULL; q = q->next) {
            q->taken = 0;
            while (q->first != NULL && q->taken < TURN_BYTES) {
                struct waiting_request *w = pop(q);
                struct frame f = {.request = w->request,
                                  .kind = w->kind,
                                  .last = true,
                                  .message = {w->bytes, w->count}};
                take(&e->networks[i], q, w->session, &f);
                free(w);
            }
        }
    }
}

static int64_t
deadline_ms(const struct engine *e)
{
    for (size_t i = 0; i < e->network_count; i++) {
        for (const struct fair_queue *q = e->networks[i].queues; q != NULL; q = q->next) {
            if (q->first != NULL) {
                return 0;
            }
        }
    }
    return INT64_MAX;
}

static void
on_peer(struct network *n, const struct net_event *ev)
{
    struct fair_queue *q = ev->type == NET_UP ? NULL : queue_of(n, ev->institution);
    if (q == NULL) {
        return;
    }
    struct waiting_request **at = &q->first;
    while (*at != NULL) {
        struct waiting_request *w = *at;
        const struct part_frame *taker = parts_frame(n->engine, w->kind);
        if (w->session == ev->session && (taker == NULL || taker->pace != PACE_KEPT)) {
            *at = w->next; /* its session is gone, so nobody waits for the answer */
            q->waiting_bytes -= sizeof *w + w->count;
            free(w);
        } else {
            at = &w->next;
        }
    }
    q->last = at;
}

static void
on_close(struct engine *e)
{
    for (struct network *n = e->networks; n < e->networks + e->network_count; n++) {
        while (n->queues != NULL) {
            struct fair_queue *q = n->queues;
            n->queues = q->next;
            while (q->first != NULL) {
                free(pop(q));
            }
            free(q);
        }
    }
}

const struct part engine_queue_part = {
    .close = on_close,
    .peer = on_peer,
    .after = after_signing,
    .deadline_ms = deadline_ms,
};
