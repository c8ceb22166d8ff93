/* recall/delivery.c: sends each institution its queued recalls, reliance notices, disputes and
 * recovery requests. */
#include "proto/base.h"

#include "node/core/logs/parties.h"
#include "node/exchange/recall/proof.h"
#include "node/exchange/recall/state.h"
#include "proto/frame.h"
#include "proto/list.h"
#include "proto/timer.h"

static bool
send_rely(struct recall_context *context, struct peer *peer, const struct recall_row *row)
{
    struct recall_row relied =
        recall_row_for(recall_row_of(RECALL_RELIED, "", row->origin, row->leaf), row->item);
    const bool only_reminds =
        row->item[0] == '\0' && (!recall_has_row(context, &relied) || relied.at_ms == 0);
    recall_send_rely(context, peer->session, row->origin, row->leaf,
                     only_reminds ? "" : party_code(context->r->options.institution, row->item),
                     false);
    return true;
}

static bool
send_notice(struct recall_context *context, struct peer *peer, const struct recall_row *row)
{
    uint8_t bytes[RECALL_MESSAGE_BYTES_MAX];
    size_t count;
    enum status made = recall_proof_make(context->e->txn, row->origin, row->leaf, row->by,
                                         bytes, sizeof bytes, &count);
    peer->early = peer->early || made == STATUS_NOT_FOUND;
    if (made == STATUS_OK) {
        recall_send_bytes(context, peer->session, FRAME_RECALL, bytes, count);
    }
    return made == STATUS_OK;
}

/* The kinds of rows that are queued for another hospital, corrections first, each with the
 * function that sends it.  That function returns false if it sent nothing. */
static const struct {
    enum recall_kind kind;
    bool (*send)(struct recall_context *context, struct peer *peer,
                 const struct recall_row *row);
} sent[RECALL_SENT_KINDS] = {{RECALL_TELLING, send_notice},
                             {RECALL_RELY_OPEN, send_rely},
                             {RECALL_DOUBT_SEND, recall_send_doubt},
                             {RECALL_GAP_OPEN, restored_send_request}};

/* Mark the peers that have queued rows.  `fresh` says that some rows are new, so that they are
 * sent sooner. */
void
recall_find_work(struct recall_context *context, bool fresh)
{
    for (size_t i = 0; i < RECALL_SENT_KINDS; i++) {
        char who[INSTITUTION_CHARS_MAX + 1] = "";
        enum status st;
        while ((st = recall_row_next_who(context->e->txn, context->r->options.network,
                                         sent[i].kind, who)) == STATUS_OK) {
            struct peer *peer = recall_peer_find(context, who);
            if (peer != NULL) {
                recall_peer_work(context, peer);
                peer->due_ms = peer->early ? context->e->now_ms : peer->due_ms;
                if (fresh) {
                    recall_peer_hurry(context, peer);
                }
            }
        }
        context->status = st == STATUS_NOT_FOUND ? context->status : st;
    }
}

/* Send the next batch of a peer's unanswered rows of one kind.  Returns false if there are
 * none. */
static bool
send_some(struct recall_context *context, struct peer *peer, size_t kind)
{
    struct recall_pass *pass = &peer->pass[kind];
    for (int lap = 0; lap < 2; lap++) {
        unsigned seen = 0;
        bool from_start = !pass->begun;
        enum status st = STATUS_OK;
        if (from_start) {
            pass->at = recall_row_of(sent[kind].kind, peer->institution, "", 0);
        }
        while (seen < RECALL_SEND_AT_ONCE &&
               (st = recall_row_next(context->e->txn, context->r->options.network, RECALL_FIRST,
                                     &pass->at, &pass->begun)) == STATUS_OK) {
            peer->waiting += sent[kind].send(context, peer, &pass->at);
            seen++;
        }
        pass->begun = pass->begun && st == STATUS_OK;
        if (seen > 0 || from_start) {
            return seen > 0;
        }
    }
    return false;
}

void
recall_send_waiting(struct recall_context *context, uint64_t since_ms,
                    struct recall_given *given)
{
    struct peer peer = {.session = 0};
    struct recall_row *row = &given->at;
    memcpy(peer.institution, context->e->institution, strlen(context->e->institution) + 1);

    while (context->status == STATUS_OK && context->u->count < RECALL_LETTER_MAX &&
           given->kind < RECALL_SENT_KINDS) {
        if (!given->begun) {
            *row = recall_row_of(sent[given->kind].kind, peer.institution, "", 0);
        }
        enum status st = recall_row_next(context->e->txn, context->r->options.network,
                                         RECALL_FIRST, row, &given->begun);
        if (st == STATUS_NOT_FOUND) {
            given->kind++;
            given->begun = false;
        } else if (st != STATUS_OK) {
            context->status = st;
        } else if (row->at_ms >= since_ms) {
            peer.early = false;
            (void)sent[given->kind].send(context, &peer, row);
            bool oldest = given->left_ms == 0 || row->at_ms < given->left_ms;
            given->left_ms = peer.early && oldest ? row->at_ms : given->left_ms;
        }
    }
}

static bool
has_work(struct recall_context *context, const struct peer *peer)
{
    bool any = false;
    for (size_t i = 0; i < RECALL_SENT_KINDS && !any; i++) {
        enum status st =
            recall_row_any(context->e->txn, context->r->options.network, RECALL_FIRST,
                           recall_row_of(sent[i].kind, peer->institution, "", 0), &any);
        context->status = st == STATUS_OK ? context->status : st;
    }
    return any;
}

static void
try_peer(struct recall_context *context, struct peer *peer, unsigned *dials)
{
    peer->early = false;
    peer->waiting = 0;
    peer->tried_ms = context->e->now_ms == 0 ? 1 : context->e->now_ms;
    if (peer->session != 0) {
        peer->work = false;
        for (size_t i = 0; i < RECALL_SENT_KINDS; i++) {
            peer->work = send_some(context, peer, i) || peer->work;
        }
    } else if (!(peer->work = has_work(context, peer))) {
        return;
    } else if (*dials < RECALL_DIALS_AT_ONCE) {
        struct recall_action *action = recall_act(context, RECALL_DIAL);
        memcpy(action->institution, peer->institution, sizeof action->institution);
        ++*dials;
    } else {
        peer->due_ms = context->e->now_ms + RECALL_BACKOFF_MS;
        return;
    }

    peer->due_ms = context->e->now_ms +
                   timer_pause(&peer->backoff_ms, RECALL_BACKOFF_MS, RECALL_BACKOFF_MS_MAX);
}

void
recall_try_peers(struct recall_context *context)
{
    unsigned dials = 0;
    for (size_t i = 0; i < context->r->peer_count; i++) {
        struct peer *peer = &context->r->peers[i];
        if (peer->work && context->e->now_ms >= peer->due_ms) {
            try_peer(context, peer, &dials);
        }
    }
}
