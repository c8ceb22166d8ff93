#include "node/exchange/recall/recovery.h"

#include "proto/base.h"

#include "crypto/tlog/origin.h"
#include "node/core/upgrade/entry.h"
#include "node/core/upgrade/glance.h"
#include "node/exchange/recall/state.h"
#include "node/exchange/recall/sweep_rows.h"
#include "proto/day.h"
#include "proto/frame.h"
#include "store/log.h"

enum {
    SKEW_MS = 3600000, /* the clocks of two members may differ by this much */
    /* What one recovery request costs of a peer's rate limit.  The cost is high, because the
     * request makes this node read all acknowledged recalls. */
    REQUEST_ROWS = RECALL_BUDGET / 4
};

/* ---- the restored node ---- */

/* When the last entry of a log was written; 0: that is not known. */
static uint64_t
last_entry_ms(struct store_txn *txn, const char *origin)
{
    struct store_log log;
    struct view bytes;
    struct glance glance;
    if (store_log_find(txn, text_view(origin), &log) != STATUS_OK || log.size == 0 ||
        store_entry_get(txn, log.id, log.size - 1, &bytes) != STATUS_OK) {
        return 0;
    }
    return glance_read(bytes, &glance) == STATUS_OK ? glance.at_ms : 0;
}

enum status
restored_gap_read(struct store_txn *txn, uint32_t exch_log, struct restored_gap *out)
{
    struct view bytes;
    struct pb_box box;
    TRY(store_entry_get(txn, exch_log, 0, &bytes));
    enum status st = exch_open(&box, bytes);
    const Hr__ExchEntry *entry = box.message;
    if (st == STATUS_OK && entry->what_case == HR__EXCH_ENTRY__WHAT_RECOVERED &&
        entry->recovered->previous[0] != '\0') {
        /* If a rollback was noticed late, the previous log has newer entries after the gap, so
         * its end does not tell when the gap began. */
        out->since_ms =
            entry->recovered->missing > 0 ? 0 : last_entry_ms(txn, entry->recovered->previous);
        out->until_ms = entry->recovered->at_ms;
    } else {
        st = STATUS_NOT_FOUND;
    }

    pb_close(&box);
    return st;
}

static enum status
get_row(struct store_txn *txn, const char *network, enum recall_kind kind, const char *who,
        struct recall_row *out)
{
    *out = recall_row_of(kind, who, "", 0);
    return recall_row_get(txn, network, out);
}

static enum status
put_row(struct store_txn *txn, const struct recall_place *place, enum recall_kind kind,
        const char *who, struct restored_gap gap)
{
    struct recall_row row = recall_row_of(kind, who, "", 0);
    row.by = gap.since_ms;
    row.then_ms = gap.until_ms;
    row.at_ms = place->at_ms;
    return recall_row_put(txn, place->network, &row);
}

static bool
has_expired(const struct recall_place *place, struct restored_gap gap)
{
    return gap.until_ms + RESTORED_MS_MAX < place->at_ms;
}

bool
restored_is_due(struct store_txn *txn, const struct recall_place *place, const char *who,
                struct restored_gap gap)
{
    struct recall_row row;
    return has_expired(place, gap)
               ? get_row(txn, place->network, RECALL_GAP_OPEN, who, &row) == STATUS_OK
               : get_row(txn, place->network, RECALL_GAP, who, &row) != STATUS_OK ||
                     row.then_ms != gap.until_ms;
}

enum status
restored_ask(struct store_txn *txn, const struct recall_place *place, const char *who,
             struct restored_gap gap)
{
    struct recall_row row;
    if (!restored_is_due(txn, place, who, gap)) {
        return STATUS_OK;
    }
    if (has_expired(place, gap)) {
        row = recall_row_of(RECALL_GAP_OPEN, who, "", 0);
        return recall_row_drop(txn, place->network, &row);
    }

    /* Extend the request to cover a recent earlier gap, whose own request may be unanswered or
     * lost. */
    if (get_row(txn, place->network, RECALL_GAP, who, &row) == STATUS_OK &&
        row.then_ms + RESTORED_MS_MAX >= place->at_ms && row.by < gap.since_ms) {
        gap.since_ms = row.by;
    }

    enum status st = put_row(txn, place, RECALL_GAP, who, gap);
    return st == STATUS_OK && strcmp(who, place->institution) != 0
               ? put_row(txn, place, RECALL_GAP_OPEN, who, gap)
               : st;
}

bool
restored_lately(struct store_txn *txn, const char *network, const char *institution,
                uint64_t at_ms, struct restored_gap *out)
{
    struct recall_row row;
    bool any = get_row(txn, network, RECALL_GAP, institution, &row) == STATUS_OK;
    *out = (struct restored_gap){row.by, row.then_ms};
    return any && at_ms <= row.then_ms + RESTORED_MS_MAX;
}

bool
restored_is_recent(const struct recall_context *context)
{
    struct restored_gap gap;
    const struct recall_options *options = &context->r->options;
    return restored_lately(context->e->txn, options->network, options->institution,
                           (uint64_t)context->e->now_s * 1000, &gap);
}

/* ---- the other hospitals ---- */

/* Queue the recalls that `who` acknowledged since `since_ms` for sending again. */
static enum status
requeue_recalls(struct store_txn *txn, const struct recall_place *place, const char *who,
                uint64_t since_ms)
{
    struct recall_row told = recall_row_of(RECALL_TOLD, "", "", 0);
    bool begun = false;
    enum status st;
    while ((st = recall_row_next(txn, place->network, RECALL_ALL, &told, &begun)) ==
           STATUS_OK) {
        if (told.then_ms + SKEW_MS < since_ms || strcmp(told.who, who) != 0) {
            continue;
        }
        struct recall_row telling = recall_row_of(RECALL_TELLING, who, told.origin, told.leaf);
        telling.by = told.by;
        telling.at_ms = place->at_ms;
        TRY(st = recall_row_drop(txn, place->network, &told));
        TRY(st = recall_row_put(txn, place->network, &telling));
    }
    return st == STATUS_NOT_FOUND ? STATUS_OK : st;
}

/* Reopen this node's own recovery request to `who`, if there is an unexpired one, because the
 * restore of `who` may have lost it after answering. */
static enum status
ask_again(struct store_txn *txn, const struct recall_place *place, const char *who)
{
    struct recall_row asked;
    enum status st = get_row(txn, place->network, RECALL_GAP, who, &asked);
    const struct restored_gap gap = {asked.by, asked.then_ms};
    st = st == STATUS_OK && !has_expired(place, gap)
             ? put_row(txn, place, RECALL_GAP_OPEN, who, gap)
             : st;
    return st == STATUS_NOT_FOUND ? STATUS_OK : st;
}

/* Store a peer's recovery request, and queue its recalls again.  Resending the RELY messages is
 * left to the background sweep, because a node has far more uses than recalls. */
static enum status
store_request(struct store_txn *txn, const struct recall_place *place,
              const struct recall_store *store)
{
    struct recall_row before;
    struct restored_gap gap = {store->by, store->to};
    const uint64_t oldest_ms =
        place->at_ms > 2 * RESTORED_MS_MAX ? place->at_ms - 2 * RESTORED_MS_MAX : 0;
    gap.since_ms = gap.since_ms < oldest_ms ? oldest_ms : gap.since_ms;
    TRY(requeue_recalls(txn, place, store->who, gap.since_ms));
    TRY(ask_again(txn, place, store->who));
    if (get_row(txn, place->network, RECALL_RESTORED, store->who, &before) == STATUS_OK &&
        before.at_ms + DAY_MS > place->at_ms && before.by < gap.since_ms) {
        /* Keep the earlier start, because the sweep may not have finished the previous
         * request. */
        gap.since_ms = before.by;
    }

    TRY(sweep_review_request(txn, place->network, REVIEW_FORGOTTEN));
    return put_row(txn, place, RECALL_RESTORED, store->who, gap);
}

enum status
restored_store(struct store_txn *txn, const struct recall_place *place,
               const struct recall_store *store)
{
    struct recall_row open;
    if (store->type == RECALL_STORE_RESTORED) {
        return store_request(txn, place, store);
    }
    enum status st = get_row(txn, place->network, RECALL_GAP_OPEN, store->who, &open);
    st = st == STATUS_OK && open.then_ms == store->to
             ? recall_row_drop(txn, place->network, &open)
             : st;
    return st == STATUS_NOT_FOUND ? STATUS_OK : st;
}

bool
restored_forgot(struct store_txn *txn, const char *network, const char *issuer,
                const struct recall_row *use)
{
    struct recall_row restored,
        relied = recall_row_of(RECALL_RELIED, "", use->origin, use->leaf);
    struct recall_row open = recall_row_of(RECALL_RELY_OPEN, issuer, use->origin, use->leaf);
    if (get_row(txn, network, RECALL_RESTORED, issuer, &restored) != STATUS_OK ||
        use->at_ms > restored.at_ms || recall_row_get(txn, network, &open) == STATUS_OK) {
        return false;
    }

    uint64_t confirmed_ms =
        recall_row_get(txn, network, &relied) == STATUS_OK ? relied.then_ms : 0;
    struct recall_row heard = recall_row_of(RECALL_HEARD, "", use->origin, use->leaf);
    const uint64_t heard_ms =
        recall_row_get(txn, network, &heard) == STATUS_OK ? heard.at_ms : 0;
    uint64_t last_ms = use->at_ms > heard_ms ? use->at_ms : heard_ms;
    last_ms = confirmed_ms > last_ms ? confirmed_ms : last_ms;
    return confirmed_ms <= restored.at_ms && last_ms + SKEW_MS >= restored.by;
}

/* ---- messages ---- */

static bool
send_recovery_message(struct recall_context *context, uint32_t session, Hr__Rely *rely)
{
    char origin[ORIGIN_CHARS_MAX + 1];
    Hr__WireLeaf leaf = HR__WIRE_LEAF__INIT;
    origin_pub(context->r->options.network, context->r->options.institution, origin);
    leaf.origin = origin;
    leaf.index = UINT64_MAX;
    rely->leaf = &leaf;
    rely->kept = true;
    bool sent = recall_send_message(context, session, FRAME_RELY, &rely->base);
    rely->leaf = NULL;
    return sent;
}

bool
restored_send_request(struct recall_context *context, struct peer *peer,
                      const struct recall_row *row)
{
    Hr__Rely rely = HR__RELY__INIT;
    rely.restored_ms = row->then_ms;
    rely.lost_since_ms = row->by;
    return send_recovery_message(context, peer->session, &rely);
}

void
restored_send_answer(struct recall_context *context, uint32_t session, uint64_t restored_ms)
{
    Hr__Rely rely = HR__RELY__INIT;
    rely.restored_ms = restored_ms;
    rely.repeats = true;
    (void)send_recovery_message(context, session, &rely);
}

void
restored_take(struct recall_context *context, struct peer *peer, const Hr__Rely *rely)
{
    struct recall_row row = recall_row_of(rely->repeats ? RECALL_GAP_OPEN : RECALL_RESTORED,
                                          peer->institution, "", 0);
    struct recall_store store =
        recall_store_of(rely->repeats ? RECALL_STORE_REPEATS : RECALL_STORE_RESTORED,
                        peer->institution, "", 0, rely->lost_since_ms);
    const bool known = recall_has_row(context, &row) && row.then_ms == rely->restored_ms;
    store.to = rely->restored_ms;
    if (!rely->repeats && known) {
        restored_send_answer(context, context->e->session, rely->restored_ms);
    } else if (!recall_under_way(context->r, &store) &&
               (rely->repeats ? known : recall_peer_budget(context, peer, REQUEST_ROWS))) {
        (void)recall_write(context, peer, context->e->session, &store);
    }
}
