#include "node/exchange/lookup/daemon/replies.h"

#include <sodium.h>
#include <string.h>

#include "node/core/upgrade/entry.h"
#include "node/exchange/lookup/history.h"
#include "node/exchange/lookup/listing.h"
#include "proto/wire.pb-c.h"

/* Pass the records of one Answered entry to the look-up; *raw then begins after them. */
static bool
take_records(struct lookup_run *run, struct lookup_holder *lookup_holder,
             const Hr__Answered *answered, const Hr__LookupTell *tell, struct view *raw)
{
    for (size_t i = 0; answered->n_doubts == answered->n_leaves && i < answered->n_doubts;
         i++) {
        lookup_doubted(run->lookup, lookup_holder->holder, answered->leaves[i]->origin,
                       answered->leaves[i]->index, answered->doubts[i]);
    }

    for (size_t i = 0; i < answered->n_leaves; i++) {
        struct view record;
        if (!engine_told_record(raw, &record)) {
            return false;
        }
        const uint8_t *key = engine_told_key(tell, answered->leaves[i]);
        enum status st =
            lookup_record(run->lookup, lookup_holder->holder, answered->leaves[i]->origin,
                          answered->leaves[i]->index, record, key);
        lookups_in(run->network)->records_given += st == STATUS_OK;
        lookups_in(run->network)->bytes_given += record.count;
        lookup_holder->gave = lookup_holder->gave || st == STATUS_OK;
        if (st == STATUS_BAD_PROOF && engine_may_say(run->network, lookup_holder->node)) {
            engine_warn(run->network->engine, "%s: %s gave another record than it published",
                        run->network->name, lookup_holder->node);
        }
    }

    for (size_t i = 0; i < answered->n_corrected; i++) {
        lookup_replaced(run->lookup, lookup_holder->holder, answered->corrected[i]->origin,
                        answered->corrected[i]->index, true);
    }

    for (size_t i = 0; i < answered->n_withdrawn; i++) {
        lookup_replaced(run->lookup, lookup_holder->holder, answered->withdrawn[i]->origin,
                        answered->withdrawn[i]->index, false);
    }

    for (size_t i = 0; i < answered->n_held; i++) {
        lookup_restricted(run->lookup, lookup_holder->holder, answered->held[i]->origin,
                          answered->held[i]->index);
    }

    for (size_t i = 0; i < answered->n_missing; i++) {
        lookup_overflowed(run->lookup, lookup_holder->holder, answered->missing[i]->origin,
                          answered->missing[i]->index);
    }
    return true;
}

static bool
take_listing(struct lookup_run *run, const struct lookup_holder *lookup_holder,
             const Hr__Answered *answered, struct view *raw)
{
    struct view items;
    if (!engine_told_record(raw, &items)) {
        return false;
    }
    lookups_in(run->network)->records_given += answered->summaries > 0;
    return listing_take(&run->lookup->candidates, run->lookup->patients, lookup_holder->holder,
                        answered, items);
}

/* Find the holder, and its look-up, that awaits the reply to this session's request.  `asked`
 * is the hash of the holder's question; NULL matches the first holder. */
static struct lookup_holder *
find_holder(struct network *network, uint32_t session, uint32_t request,
            const ProtobufCBinaryData *asked, struct lookup_run **run)
{
    for (*run = lookups_of(network->engine)->runs; *run != NULL; *run = (*run)->next) {
        for (size_t i = 0; (*run)->network == network && i < (*run)->holder_count; i++) {
            struct lookup_holder *holder = &(*run)->holders[i];
            if (holder->state == ASK_SENT && holder->session == session &&
                holder->request == request &&
                (asked == NULL ||
                 (asked->len == HASH_BYTES &&
                  memcmp(asked->data, holder->asked.bytes, HASH_BYTES) == 0))) {
                return holder;
            }
        }
    }
    return NULL;
}

static void
handle_refusal(struct lookup_run *run, struct lookup_holder *lookup_holder, uint32_t reason,
               bool paid)
{
    if (reason == REASON_RECEIPT && !lookup_holder->again && paid) {
        lookup_holder->again = true;
        lookup_holder->state = ASK_READY;
        run->network->engine->send_early = true;
        return;
    }

    lookup_holder->state = ASK_OVER;
    lookup_holder->refused = true;
    lookup_holder->reason = reason;

    if (lookup_holder->listing) {
        (void)listing_take(&run->lookup->candidates, run->lookup->patients,
                           lookup_holder->holder, NULL, (struct view){NULL, 0});
    }

    for (size_t i = 0; i < run->lookup->leaf_count; i++) {
        const struct candidate *candidate = &run->lookup->leaves[i].c;
        if (&run->holders[run->lookup->leaves[i].question] != lookup_holder) {
            continue;
        }
        if (reason == REASON_HELD) {
            lookup_restricted(run->lookup, lookup_holder->holder, candidate->origin,
                              candidate->leaf);
        } else {
            lookup_without(run->lookup, lookup_holder->holder, candidate->origin,
                           candidate->leaf, LOOKUP_MISSING);
        }
    }
}

/* Process entry `index` of a reply.  Return false if it is invalid or matches no pending
 * question. */
static bool
take_entry(struct network *network, uint32_t session, uint32_t request,
           const Hr__LookupTell *tell, size_t index, struct view *raw, bool paid)
{
    struct pb_box box;
    struct lookup_run *run;
    struct lookup_holder *lookup_holder = NULL;
    struct view bytes = {tell->answered[index].data, tell->answered[index].len};
    bool ok = exch_open(&box, bytes) == STATUS_OK;
    const Hr__ExchEntry *entry = box.message;
    bool answered = ok && entry->what_case == HR__EXCH_ENTRY__WHAT_ANSWERED;
    if (answered || (ok && entry->what_case == HR__EXCH_ENTRY__WHAT_REFUSED)) {
        lookup_holder =
            find_holder(network, session, request,
                        answered ? &entry->answered->asked : &entry->refused->asked, &run);
    }

    /* Use the answer only after recording that its sender owes a receipt for it. */
    if (lookup_holder != NULL) {
        struct hash leaf;
        tree_leaf_hash(bytes.bytes, bytes.count, &leaf);
        ok = engine_receipt_expect(network, lookup_holder->node, tell->exch_origin,
                                   tell->exch_index[index], &leaf);
    }

    ok = ok && lookup_holder != NULL;

    if (ok && answered) {
        ok = lookup_holder->listing
                 ? take_listing(run, lookup_holder, entry->answered, raw)
                 : take_records(run, lookup_holder, entry->answered, tell, raw);
        lookup_holder->state = ok ? ASK_OVER : lookup_holder->state;
        if (ok && index < tell->n_same_patient && tell->same_patient[index] == 1 &&
            entry->answered->n_leaves > 0) {
            history_confirm(run->lookup, lookup_holder->holder,
                            entry->answered->leaves[0]->origin);
        }
    } else if (ok) {
        const Hr__Refused *refused = entry->refused;
        handle_refusal(run, lookup_holder,
                       refused->denied != 0 && refused->denied <= BASIS_NO_USER
                           ? REASON_DENIED + refused->denied
                           : refused->reason,
                       paid);
    }

    pb_close(&box);
    return ok;
}

void
engine_lookup_frame(struct network *network, const struct net_event *ev)
{
    const struct frame *frame = &ev->frame;
    struct lookup_run *run;
    struct lookup_holder *lookup_holder =
        find_holder(network, ev->session, frame->request, NULL, &run);
    uint64_t given = lookups_in(network)->records_given;
    struct pb_box box;
    struct view raw = frame->raw;
    bool ok = pb_open(&box, &hr__lookup_tell__descriptor, frame->message, MESSAGE_BYTES_MAX) ==
              STATUS_OK;
    const Hr__LookupTell *tell = box.message;
    ok = ok && tell->n_answered == tell->n_exch_index;
    bool paid = ok && tell->n_owed > 0 && engine_receipt_named(network, ev->institution, tell);

    if (lookup_holder == NULL || strcmp(lookup_holder->node, ev->institution) != 0) {
        patience_answered(&lookups_in(network)->patience, ev->institution, ev->session,
                          frame->request, net_time_ms(), PATIENCE_UNSEEN);
        pb_close(&box);
        return; /* too late: the look-up ended without this answer */
    }

    for (size_t i = 0; ok && i < tell->n_answered; i++) {
        ok = take_entry(network, ev->session, frame->request, tell, i, &raw, paid);
    }

    /* A frame without records counts only if it is the last, since the next may have some. */
    if (frame->last || lookups_in(network)->records_given > given) {
        patience_answered(&lookups_in(network)->patience, ev->institution, ev->session,
                          frame->request, net_time_ms(),
                          lookups_in(network)->records_given > given ? PATIENCE_GAVE
                                                                     : PATIENCE_NOTHING);
    }

    uint32_t refused = ok ? tell->refused : 0;
    pb_close(&box);
    if (!ok && engine_may_say(network, ev->institution)) {
        engine_warn(network->engine, "%s: an answer of %s is not what it should be",
                    network->name, ev->institution);
    }

    while ((frame->last || !ok) &&
           (lookup_holder = find_holder(network, ev->session, frame->request, NULL, &run)) !=
               NULL) {
        lookup_holder->state = ASK_SILENT;
        lookup_holder->reason = refused;
        lookup_silent(run->lookup, lookup_holder->holder);
    }
}

/* Stop waiting for a member that was already unreachable and whose dial has failed again. */
static void
stop_waiting_for(struct network *network, const char *institution)
{
    for (struct lookup_run *run = lookups_of(network->engine)->runs; run != NULL;
         run = run->next) {
        for (size_t i = 0; run->network == network && i < run->holder_count; i++) {
            struct lookup_holder *holder = &run->holders[i];
            if (holder->state == ASK_READY && strcmp(holder->node, institution) == 0) {
                holder->until_ms = 0;
            }
        }
    }
}

/* Note whether a member can be reached.  `instance` is zero if a dial led to no session. */
static void
update_reachability(struct network *network, const struct net_event *ev)
{
    bool up = ev->type == NET_UP;
    bool failed = !up && ev->dialled && sodium_is_zero(ev->instance, sizeof ev->instance) &&
                  engine_session(network, ev->institution) == 0;
    if (failed && !patience_is_reachable(&lookups_in(network)->patience, ev->institution)) {
        stop_waiting_for(network, ev->institution);
    }
    if (up || failed) {
        patience_reached(&lookups_in(network)->patience, ev->institution, up);
    }
}

void
engine_lookup_peer(struct network *network, const struct net_event *ev)
{
    bool up = ev->type == NET_UP;
    update_reachability(network, ev);
    for (struct lookup_run *run = lookups_of(network->engine)->runs; run != NULL;
         run = run->next) {
        for (size_t i = 0; run->network == network && i < run->holder_count; i++) {
            struct lookup_holder *holder = &run->holders[i];
            if (strcmp(holder->node, ev->institution) != 0) {
                continue;
            }
            if (up && holder->state == ASK_READY) {
                network->engine->send_early = true;
            } else if (!up && holder->state == ASK_SENT && holder->session == ev->session) {
                /* Asking twice does no harm, so ask again if the session comes back in
                 * time. */
                holder->state = ASK_READY;
            }
        }
    }
}
