/* lookup/daemon/receipt.c: sends the receipts that we owe and takes those of others
 * (receipts.h). */
#include <stdio.h>
#include <stdlib.h>

#include "node/core/engine/pacing.h"
#include "node/core/engine/parts.h"
#include "node/core/engine/warnings.h"
#include "node/core/logs/receipted.h"
#include "node/core/net/echo.h"
#include "node/exchange/lookup/daemon/lookup.h"
#include "node/exchange/lookup/receipts.h"
#include "proto/memory.h"
#include "proto/text.h"
#include "proto/timer.h"
#include "proto/words.h"

static_assert((int)RECEIPT_HEAD_BYTES_MAX == (int)ENGINE_HEAD_BYTES_MAX, "one kind of heads");

static enum status
on_open(struct network *n, struct store_txn *txn)
{
    lookups_in(n)->receipts = receipts_new();
    TRY(receipts_load(lookups_in(n)->receipts, txn, n->name));
    return receipts_open(lookups_in(n)->receipts, txn, n->exch.id);
}

static void
on_close(struct engine *e)
{
    for (struct network *n = e->networks; n < e->networks + e->network_count; n++) {
        receipts_free(lookups_in(n)->receipts);
        lookups_in(n)->receipts = NULL;
        patience_free(&lookups_in(n)->patience);
        asked_free(&lookups_in(n)->asked);
    }
}

/* Between members of this node both entries stand in one log, so nobody owes a receipt. */
static bool
is_this_node(const struct network *n, const char *institution)
{
    return strcmp(institution, n->engine->institution) == 0;
}

void
engine_receipt_owe(struct network *n, const char *institution, uint64_t index)
{
    if (!is_this_node(n, institution)) {
        receipts_owe(lookups_in(n)->receipts, institution, index);
        pacing_postpone(n->engine);
    }
}

bool
engine_receipt_expect(struct network *n, const char *institution, const char *origin,
                      uint64_t index, const struct hash *leaf)
{
    return is_this_node(n, institution) || receipts_expect(lookups_in(n)->receipts, institution,
                                                           origin, index, leaf, net_time_ms());
}

void
engine_receipt_log(struct network *n, const char *institution, const char *origin)
{
    size_t lost =
        receipts_log(lookups_in(n)->receipts, institution, origin, engine_now_ms() / 1000);
    if (lost > 0 && engine_may_say(n, institution)) {
        engine_warn(
            n->engine,
            "%s: %s goes on in another exchange log, %s (a power failure or a restore?): "
            "%zu receipts of the one before will not come",
            n->name, institution, origin, lost);
    }
}

static void
on_peer(struct network *n, const struct net_event *ev)
{
    if (lookups_in(n)->receipts != NULL) {
        receipts_peer(lookups_in(n)->receipts, ev->session, ev->institution,
                      ev->type == NET_UP ? ev->instance : NULL, net_time_ms());
    }
}

uint32_t
engine_session(struct network *n, const char *institution)
{
    if (is_this_node(n, institution)) {
        return net_echo_session(n->engine->net, n->name, n->engine->institution);
    }
    return lookups_in(n)->receipts == NULL
               ? 0
               : receipts_session(lookups_in(n)->receipts, institution);
}

/* ---- sending our receipts ---- */

static enum status
pay(struct network *n, const struct receipts_payment *p)
{
    struct store_txn *txn;
    size_t bytes;
    uint8_t *message = xmalloc(MESSAGE_BYTES_MAX);
    enum status st = store_begin_read(n->engine->store, &txn);
    if (st == STATUS_OK) {
        st = receipts_pack(txn, n->exch.id, (struct view){n->exch.head, n->exch.head_count}, p,
                           message, MESSAGE_BYTES_MAX, &bytes);
        store_abort(txn);
    }
    if (st == STATUS_OK) {
        st = net_send(n->engine->net, p->session, 0, FRAME_RECEIPT, true,
                      (struct view){message, bytes}, (struct view){NULL, 0});
    }
    free(message);
    return st;
}

/* Send the receipts of a network that a signed head covers.  Returns the number of messages. */
static size_t
pay_all(struct network *n)
{
    struct receipts_payment p;
    const char *after = NULL;
    size_t sent = 0;
    while (lookups_in(n)->receipts != NULL && n->exch.has_head &&
           receipts_next(lookups_in(n)->receipts, after, n->exch.signed_size, &p)) {
        if (pay(n, &p) == STATUS_OK) {
            receipts_paid(lookups_in(n)->receipts, &p);
            sent++;
        } else {
            after = p.institution; /* try again later or over another session */
        }
    }
    return sent;
}

bool
engine_receipt_named(struct network *n, const char *institution, const Hr__LookupTell *tell)
{
    struct store_txn *txn;
    if (n->gossip != NULL && !gossip_spend(n->gossip, institution, GOSSIP_BUDGET_RECEIPTS,
                                           (int64_t)tell->n_owed, net_time_ms())) {
        return false; /* each costs a proof, and a member could name some in every answer */
    }
    enum status st = store_begin_read(n->engine->store, &txn);
    if (st == STATUS_OK) {
        st = receipts_named(lookups_in(n)->receipts, txn, n->exch.id, institution, tell);
        store_abort(txn);
    }
    if (st != STATUS_OK) {
        engine_warn(n->engine, "%s: receipts for %s: %s", n->name, institution,
                    status_text(st));
    }
    return pay_all(n) > 0;
}

static bool
engine_receipts_open(const struct engine *e)
{
    for (size_t i = 0; i < e->network_count; i++) {
        const struct network *n = &e->networks[i];
        if (lookups_in(n)->receipts != NULL && receipts_open_any(lookups_in(n)->receipts) &&
            n->gossip != NULL && gossip_may_sign(n->gossip, text_view(n->exch.origin))) {
            return true;
        }
    }
    return false;
}

/* ---- storing what is due to us ---- */

static enum status
write_due(struct store_txn *txn, void *ctx)
{
    struct engine *e = ctx;
    enum status st = STATUS_OK;
    for (size_t i = 0; st == STATUS_OK && i < e->network_count; i++) {
        const struct network *n = &e->networks[i];
        st = receipts_save(lookups_in(n)->receipts, txn, n->name, net_time_ms());
    }
    return st;
}

static void
due_written(void *ctx, enum status st)
{
    struct engine *e = ctx;
    for (size_t i = 0; st == STATUS_OK && i < e->network_count; i++) {
        receipts_saved(lookups_in(&e->networks[i])->receipts, net_time_ms());
    }
    lookups_of(e)->due_job.write = NULL; /* it can be queued again */
}

/* Queue a write if members owe us receipts that the store does not know of.  A command without
 * a daemon writes nothing: it ends before the receipts for its look-up can come. */
static void
save_due(struct engine *e, bool all)
{
    bool unsaved = false;
    for (size_t i = 0; i < e->network_count; i++) {
        const struct network *n = &e->networks[i];
        unsaved = unsaved || (lookups_in(n)->receipts != NULL &&
                              receipts_unsaved(lookups_in(n)->receipts, all, net_time_ms()));
    }
    if (unsaved && e->daemon && lookups_of(e)->due_job.write == NULL) {
        engine_write(e, &lookups_of(e)->due_job, STORE_EXCHANGE, 64 * 1024, write_due,
                     due_written, e);
    }
}

static void
after_signing(struct engine *e, int64_t now_ms)
{
    for (size_t i = 0; i < e->network_count; i++) {
        (void)pay_all(&e->networks[i]);
    }
    if (timer_every(&lookups_of(e)->due_saved_ms, now_ms, RECEIPT_SAVE_MS)) {
        save_due(e, false);
    }
}

static void
on_stop(struct engine *e)
{
    save_due(e, true);
}

/* ---- taking receipts ---- */

struct keep_job {
    struct job job;
    struct receipts_head head;
};

static enum status
write_keep(struct store_txn *txn, void *ctx)
{
    struct keep_job *j = ctx;
    return receipted_keep(txn, (struct view){j->head.note, j->head.count});
}

static void
keep_note(struct network *n, const struct receipts_head *head)
{
    if (head->count == 0) {
        return;
    }
    struct keep_job *j = xcalloc(1, sizeof *j);
    j->head = *head;
    /* The next receipt holds a newer head of the same log. */
    pacing_write(n->engine, &j->job, STORE_EXCHANGE, 1024, write_keep, engine_written, j);
}

static void
say_lost(struct network *n, const char *institution, size_t lost)
{
    if (lost > 0 && engine_may_say(n, institution)) {
        engine_warn(n->engine,
                    "%s: %s was killed before it had logged %zu questions (a power failure?): "
                    "their receipts will not come",
                    n->name, institution, lost);
    }
}

static void
engine_receipt_frame(struct network *n, const struct net_event *ev)
{
    const struct frame *f = &ev->frame;
    struct receipts_head head = {.key_unknown = false};
    if (n->gossip != NULL &&
        !gossip_spend(n->gossip, ev->institution, GOSSIP_BUDGET_RECEIPTS, 1, net_time_ms())) {
        if (gossip_overdrawn(n->gossip, ev->institution)) {
            net_close_session(n->engine->net, ev->session);
        }
        return; /* the member sends its receipts again in the next session */
    }
    bool ok = n->charter != NULL &&
              receipts_take(lookups_in(n)->receipts, n->charter, ev->institution, f->message,
                            engine_now_ms() / 1000, &head);
    if (ok) {
        keep_note(n, &head);
        say_lost(n, ev->institution, head.lost);
    } else if (n->gossip != NULL) {
        (void)gossip_spend(n->gossip, ev->institution, GOSSIP_BUDGET_RECEIPTS,
                           GOSSIP_BAD_RECEIPT - 1, net_time_ms());
    }
    if (!ok && engine_may_say(n, ev->institution)) {
        engine_warn(
            n->engine,
            head.key_unknown
                ? "%s: a receipt of %s is not signed with a key that the members document "
                  "here has in force; it will come again (were keys exchanged?)"
                : _("%s: a receipt of %s does not hold"),
            n->name, ev->institution);
    }
}

/* List members whose receipts were written off because they lost their exchange log. */
static json_t *
lost_json(const struct network *n)
{
    json_t *list = json_array();
    const struct receipts *receipts = lookups_in(n)->receipts;
    size_t count =
        n->charter == NULL || receipts == NULL ? 0 : charter_member_count(n->charter);
    for (size_t i = 0; i < count; i++) {
        const char *institution = charter_member_at(n->charter, i)->institution;
        uint64_t lost = receipts_lost(receipts, institution);
        if (lost > 0) {
            json_array_append_new(list, json_pack("{s:s,s:I}", "institution", institution,
                                                  "receipts", (json_int_t)lost));
        }
    }
    return list;
}

/* List members that were often asked for results, but whose results no decision used. */
static json_t *
asked_json(const struct network *n, json_t *status)
{
    enum { ASKED_AGAIN = 1000 }; /* A noted task returns after at most so many look-ups. */
    json_t *list = json_array();
    for (size_t i = 0; i < lookups_in(n)->asked.count; i++) {
        const struct asked_issuer *issuer = &lookups_in(n)->asked.issuers[i];
        if (asked_in_vain(&lookups_in(n)->asked, issuer)) {
            json_array_append_new(list,
                                  json_pack("{s:s,s:I}", "institution", issuer->institution,
                                            "lookups", (json_int_t)issuer->asked));
            warning_raise(
                status, ENDS_BY_NOTED,
                (struct warning){WARNING_WATCH, "asked_in_vain", .about = issuer->institution,
                                 .extent = (int64_t)issuer->asked / ASKED_AGAIN + 1,
                                 .command = "huren status"},
                _("%s was often asked for results (%lld look-ups), and none was ever used: do "
                  "its entries stand for real examinations?"),
                warning_member_name(n->charter, issuer->institution), (long long)issuer->asked);
        }
    }
    return list;
}

static void
on_changed(struct network *n, unsigned what)
{
    struct lookups_network *s = lookups_in(n);
    if ((what & CHANGED_RETIRED) != 0) {
        memset(&s->counts, 0, sizeof s->counts);
        s->unheard_at_s = 0;
    }
    if ((what & CHANGED_DIGESTS) != 0) {
        s->counts.searched.changes = 0; /* no log has changed, but what look-ups search has */
    }
    if ((what & CHANGED_EXCH) != 0 && s->receipts != NULL) {
        receipts_forget(s->receipts); /* the receipts that we owe can no longer be proved */
    }
}

static void
on_network_status(struct network *n, json_t *o)
{
    const struct receipts *receipts = lookups_in(n)->receipts;
    json_t *peers = json_object_get(o, "peers");
    for (size_t i = 0; i < json_array_size(peers); i++) {
        json_t *peer = json_array_get(peers, i);
        size_t due =
            receipts == NULL ? 0 : receipts_due(receipts, json_text(peer, "institution"));
        json_object_set_new(peer, "receipts_due", json_integer((json_int_t)due));
    }
    json_object_set_new(o, "asked_in_vain", asked_json(n, o));
    json_object_set_new(o, "receipts_lost", lost_json(n));
}

/* A request may wait for a signature and its commit before its own commit begins. */
static void
warn_of_slow_disk(const struct engine *e, json_t *status)
{
    enum { COMMITS_PER_ANSWER = 3 };
    if (e->network_count == 0) {
        return;
    }
    const int64_t commit_ms = pacing_commit_ms(e);
    const int64_t timeout_ms =
        patience_scaled(&lookups_in(e->networks)->patience, LOOKUP_PERSON_MS);
    if (COMMITS_PER_ANSWER * commit_ms >= timeout_ms) {
        warning_raise(status, ENDS_IN_SHELL,
                      (struct warning){WARNING_WATCH, "slow_disk",
                                       .command = "huren help hospital", .advice = true},
                      _("The disk takes %lld ms to complete a write, and a look-up waits only "
                        "%lld ms, so other hospitals may miss results. Move the data directory "
                        "to an SSD, or reduce the other load on this disk"),
                      (long long)commit_ms, (long long)timeout_ms);
    }
}

static void
on_status(const struct engine *engine, json_t *status)
{
    enum { REMINDED_S = 86400 };
    warn_of_slow_disk(engine, status);
    if (engine_now_ms() / 1000 - lookups_of(engine)->visit_unstated_s < REMINDED_S) {
        warning_raise(status, ENDS_BY_ITSELF,
                      (struct warning){WARNING_SOON, "visit_unstated",
                                       .command = "huren help connect", .advice = true},
                      _("Orders arrive without the kind of visit, so no result is preselected "
                        "for them. Ask the vendor of your HIS to send it."));
    }
}

static const struct part_frame frames[] = {
    {FRAME_RECEIPT, PACE_KEPT, engine_receipt_frame, NULL}, {0}};

/* Slow lines and overloaded machines need a longer look-up timeout than the default. */
static enum status
read_timeout(struct engine *e, char *error, size_t error_bytes)
{
    enum { TIMEOUT_MAX_MS = 8000 }; /* a receipt is due after ten seconds */
    const char *text = getenv("HUREN_LOOKUP_TIMEOUT_MS");
    char *end = NULL;
    if (text == NULL || text[0] == '\0') {
        return STATUS_OK;
    }
    long timeout_ms = strtol(text, &end, 10);
    if (*end != '\0' || timeout_ms < LOOKUP_SILENT_MS || timeout_ms > TIMEOUT_MAX_MS) {
        snprintf(error, error_bytes,
                 _("HUREN_LOOKUP_TIMEOUT_MS must be a number from %d to %d"), LOOKUP_SILENT_MS,
                 TIMEOUT_MAX_MS);
        return STATUS_MALFORMED;
    }
    for (size_t i = 0; i < e->network_count; i++) {
        lookups_in(&e->networks[i])->patience.timeout_ms = timeout_ms;
    }
    return STATUS_OK;
}

const struct part engine_receipt_part = {
    .begin = read_timeout,
    .frames = frames,
    .status = on_status,
    .network_status = on_network_status,
    .changed = on_changed,
    .state_bytes = sizeof(struct lookups),
    .network_bytes = sizeof(struct lookups_network),
    .owes = engine_receipts_open,
    .open = on_open,
    .close = on_close,
    .peer = on_peer,
    .after = after_signing,
    .stop = on_stop,
};
