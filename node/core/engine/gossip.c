/* engine/gossip.c: passes events to the gossip machine and carries out the actions that it
 * returns. */
#include <sodium.h>
#include <stdlib.h>
#include <string.h>

#include "node/core/charter/refused.h"
#include "node/core/engine/adopt.h"
#include "node/core/engine/clock.h"
#include "node/core/engine/engine.h"
#include "node/core/engine/intake.h"
#include "node/core/engine/pacing.h"
#include "node/core/engine/parts.h"
#include "proto/bigend.h"
#include "proto/log.pb-c.h"
#include "proto/memory.h"
#include "proto/pbcheck.h"
#include "proto/text.h"
#include "proto/wire.pb-c.h"
#include "proto/words.h"
#include "store/charter.h"

/* One update of the machine.  It lives until the outcome of each of its actions was
 * reported to the machine. */
struct gossip_run {
    struct gossip_run *next;
    struct network *network;
    struct gossip_update update;
    size_t open; /* actions whose outcome is not reported yet */
};

/* One store action waiting for the next transaction. */
struct gossip_job {
    struct job job;
    struct gossip_run *run;
    const struct gossip_action *action;
    struct charter_intake *intake; /* of a large document; else NULL */
    enum status outcome;
    bool adopted;
    char reason[CHARTER_REASON_CHARS];
};

enum { RELAY_SLOTS = 4096, RANGE_ENTRIES = 2 };

/* Whether a peer has fetched entries of a log since this node last stored some.  Logs may share
 * a slot, and a wrong guess costs only a commit or a second. */
struct relays {
    bool was_fetched[RELAY_SLOTS];
};

extern const struct part engine_gossip_part;

static bool *
was_fetched(const struct network *n, struct view origin)
{
    struct relays *relays = network_state(n, &engine_gossip_part);
    struct hash hash;
    sha256(origin.bytes, origin.count, &hash);
    return &relays->was_fetched[get_be16(hash.bytes) % RELAY_SLOTS];
}

static void
note_relay(const struct network *n, const struct gossip_event *event)
{
    if (event->type != GOSSIP_FRAME || event->kind != FRAME_RANGE) {
        return;
    }
    struct pb_box box;
    if (pb_open(&box, &hr__range_ask__descriptor, event->message, MESSAGE_BYTES_MAX) ==
        STATUS_OK) {
        const Hr__RangeAsk *ask = box.message;
        *was_fetched(n, text_view(ask->origin)) |= ask->what == RANGE_ENTRIES;
    }
    pb_close(&box);
}

static void
run_free(struct engine *e, struct gossip_run *run)
{
    for (struct gossip_run **at = &e->gossip_runs; *at != NULL; at = &(*at)->next) {
        if (*at == run) {
            *at = run->next;
            break;
        }
    }
    gossip_update_free(&run->update);
    free(run);
}

static void
on_close(struct engine *e)
{
    while (e->gossip_runs != NULL) {
        run_free(e, e->gossip_runs);
    }
    for (size_t i = 0; i < e->network_count; i++) {
        gossip_close(e->networks[i].gossip);
        e->networks[i].gossip = NULL;
    }
}

/* Log an adopted document, so that an audit sees by which rules we decided.  This happens
 * in the transaction that stores the document: after a crash between two transactions the
 * entry would be missing. */
enum status
engine_log_adopted(struct network *n, struct store_txn *txn,
                   const struct charter_header *header)
{
    Hr__CharterAdopted a = HR__CHARTER_ADOPTED__INIT;
    Hr__ExchEntry entry = HR__EXCH_ENTRY__INIT;
    a.at_ms = (uint64_t)engine_now_ms();
    a.kind = (char *)(uintptr_t)charter_kind_text(header->kind);
    a.version = header->version;
    a.hash = (ProtobufCBinaryData){HASH_BYTES, (uint8_t *)(uintptr_t)header->hash.bytes};
    entry.what_case = HR__EXCH_ENTRY__WHAT_CHARTER_ADOPTED;
    entry.charter_adopted = &a;
    return engine_exch_log(n, txn, &entry, NULL);
}

/* ---- adoption of charter documents ---- */

static const struct charter_document *
prepared(const struct gossip_job *j)
{
    return j->intake == NULL ? NULL : charter_intake_document(j->intake);
}

static enum status
adopt(struct store_txn *txn, struct gossip_job *j)
{
    struct network *n = j->run->network;
    struct note note;
    struct charter_header header;
    enum status st =
        engine_adopt_one(txn, n->name, n->charter, j->action, prepared(j),
                         engine_now_ms() / 1000, &j->outcome, &j->adopted, j->reason);
    if (st == STATUS_OK && j->adopted && j->outcome == STATUS_OK &&
        note_parse(j->action->note, &note) == STATUS_OK &&
        charter_header_parse(note.text, &header) == STATUS_OK) {
        st = engine_log_adopted(n, txn, &header);
    }
    return st;
}

/* ---- jobs ---- */

static enum status
write_action(struct store_txn *txn, void *ctx)
{
    struct gossip_job *j = ctx;
    struct network *n = j->run->network;
    if (j->action->type == GOSSIP_ADOPT) {
        return adopt(txn, j);
    }
    /* A cosignature's time never falls again, so it waits while the time is in dispute. */
    const bool knows_time = engine_clock_vote()->verdict != CLOCK_DISPUTED;
    j->outcome = gossip_apply(txn, j->action, knows_time ? &n->witness : NULL, n->name,
                              engine_now_ms() / 1000);
    return j->outcome == STATUS_GAP || j->outcome == STATUS_REFUSED ? STATUS_OK : j->outcome;
}

static void
after_adoption(struct network *n, const struct gossip_job *j)
{
    const struct gossip_action *a = j->action;
    enum charter_kind kind = (enum charter_kind)(a->charter_kind - 1);
    if (!j->adopted) {
        if (j->outcome != STATUS_OK && j->outcome != STATUS_EXISTS &&
            j->outcome != STATUS_ROLLBACK) {
            engine_warn(n->engine, "%s: charter %s version %llu from %s: %s%s%s", n->name,
                        charter_kind_text(kind), (unsigned long long)a->version,
                        a->institution == NULL ? _("a peer") : a->institution,
                        status_text(j->outcome), j->reason[0] != '\0' ? ": " : "", j->reason);
        }
        return;
    }
    struct store_txn *txn;
    enum status st = store_begin_read(n->engine->store, &txn);
    if (st == STATUS_OK) {
        st = engine_reload_charter(n, txn, prepared(j));
        store_abort(txn);
    }
    if (st != STATUS_OK) {
        engine_error(n->engine, "%s: reading the charter again: %s", n->name, status_text(st));
        return;
    }
    if (j->outcome == STATUS_OK) {
        engine_say(n->engine, "%s: adopted charter %s version %llu%s%s", n->name,
                   charter_kind_text(kind), (unsigned long long)a->version,
                   j->reason[0] != '\0' ? ": " : "", j->reason);
        n->changed |= kind == CHARTER_QUALITY ? CHANGED_QUALITY : 0;
    } else {
        engine_say(n->engine, "%s: charter %s version %llu: more signatures from %s", n->name,
                   charter_kind_text(kind), (unsigned long long)a->version,
                   a->institution == NULL ? _("a peer") : a->institution);
    }
}

/* ---- actions that write to the store ---------------------------------------------------- */

/* A bundle that is being applied must not be reported as applied whole. */
static void
count_lost_action(struct network *n, enum status st)
{
    n->stored.failed++;
    n->stored.why = st;
}

static void
action_done(void *ctx, enum status st)
{
    struct gossip_job *j = ctx;
    struct gossip_run *run = j->run;
    struct network *n = run->network;
    enum status told = st != STATUS_OK ? st : j->outcome;
    if (j->action->type == GOSSIP_ADOPT && st == STATUS_OK) {
        after_adoption(n, j);
        n->changed |= j->adopted ? CHANGED_CHARTER : 0;
    } else if (j->action->type == GOSSIP_STORE_BLOB && st == STATUS_OK) {
        n->changed |= CHANGED_BLOBS;
    } else if (j->action->type == GOSSIP_STORE_DIGESTS) {
        parts_changed_now(n, CHANGED_DIGESTS);
    }
    struct gossip_event event = {
        .type = GOSSIP_STORED, .ticket = j->action->ticket, .status = told};
    if (told == STATUS_OK) {
        const struct gossip_action *a = j->action;
        n->stored.actions++;
        n->stored.entries += a->type == GOSSIP_STORE_ENTRIES ? a->count : 0;
        n->stored.records += a->type == GOSSIP_STORE_RECORDS ? a->count : 0;
    }
    if (st != STATUS_OK) {
        count_lost_action(n, st);
    }
    charter_intake_free(j->intake);
    if (j->action->ticket != 0) {
        engine_gossip(n, &event);
    }
    free(j);
    if (--run->open == 0) {
        run_free(n->engine, run);
    }
}

/* Nobody waits for cosignatures, or for the few entries that a neighbour publishes at a time. A
 * larger batch is a part of catching up, which must not pause after each.  Nor may a log wait
 * at each node through which it travels. */
static bool
may_share_commit(const struct network *n, const struct gossip_action *a)
{
    enum { FEW_ENTRIES = 16 };
    const bool is_own = text_is(a->origin, n->exch.origin) || text_is(a->origin, n->pub.origin);
    const bool has_few_entries =
        a->type == GOSSIP_STORE_ENTRIES && a->count > 0 && a->count < FEW_ENTRIES && !is_own;
    const bool is_relayed = !is_own && *was_fetched(n, a->origin);
    return n->bundle.session == 0 && !is_relayed &&
           (a->type == GOSSIP_STORE_COSIGNED || has_few_entries);
}

static void
write_job(void *ctx, struct charter_intake *intake, bool closing)
{
    struct gossip_job *j = ctx;
    const struct gossip_action *a = j->action;
    if (closing) {
        free(j); /* on_close frees its run */
        return;
    }
    j->intake = intake;
    uint64_t bytes = a->type == GOSSIP_ADOPT ? CHARTER_REFUSED_WRITE_BYTES : 4096;
    bytes += a->note.count + a->other.count + a->raw.count;
    bytes += intake == NULL ? 0 : a->count * sizeof(struct hash);
    for (size_t i = 0; i < a->count && a->entries != NULL && intake == NULL; i++) {
        bytes += a->entries[i].count + 96;
    }
    const struct network *n = j->run->network;
    const bool our_exchange = text_is(a->origin, n->exch.origin);
    const bool shares_commit = may_share_commit(n, a);
    if (a->type == GOSSIP_STORE_ENTRIES && a->count > 0) {
        *was_fetched(n, a->origin) = false;
    }
    if (shares_commit) {
        pacing_write(n->engine, &j->job, our_exchange ? STORE_EXCHANGE : STORE_PUBLISH, bytes,
                     write_action, action_done, j);
        return;
    }
    /* Root and members documents are small and can end keys, so they may use the reserve of
     * a full disk.  So may our own head, which thus shares the commit of keep_head. */
    const bool ends_keys =
        a->type == GOSSIP_ADOPT &&
        (a->charter_kind == STORE_CHARTER_ROOT || a->charter_kind == STORE_CHARTER_MEMBERS);
    const bool our_head = a->type == GOSSIP_STORE_ENTRIES && a->count == 0 &&
                          (our_exchange || text_is(a->origin, n->pub.origin));
    engine_write(n->engine, &j->job, ends_keys || our_head ? STORE_EXCHANGE : STORE_PUBLISH,
                 bytes, write_action, action_done, j);
}

static void
queue_action(struct gossip_run *run, const struct gossip_action *a)
{
    struct gossip_job *j = xcalloc(1, sizeof *j);
    j->run = run;
    j->action = a;
    run->open++;
    if (a->type != GOSSIP_ADOPT ||
        !engine_intake(run->network->engine, a->note, a->entries, a->count, write_job, j)) {
        write_job(j, NULL, false);
    }
}

/* ---- actions ---- */

static void
dial(struct network *n, const struct gossip_action *a)
{
    uint32_t session;
    if (net_is_dialling(n->engine->net, n->name, a->institution)) {
        return; /* a look-up needs it, too; the outcome is told to gossip */
    }
    enum status st =
        engine_net_dial(n, a->institution, a->address, a->session_public, &session);
    if (st != STATUS_OK) {
        struct gossip_event event = {.type = GOSSIP_DIAL_FAILED, .institution = a->institution};
        engine_gossip(n, &event);
    }
}

/* A fork that was just committed also becomes an entry of our exchange log. */
struct fork_job {
    struct job job;
    struct network *network;
    size_t a_count, b_count;
    uint8_t notes[]; /* one behind the other */
};

static enum status
write_fork(struct store_txn *txn, void *ctx)
{
    struct fork_job *j = ctx;
    Hr__Fork f = HR__FORK__INIT;
    Hr__ExchEntry entry = HR__EXCH_ENTRY__INIT;
    f.at_ms = (uint64_t)engine_now_ms();
    f.note_a = (ProtobufCBinaryData){j->a_count, j->notes};
    f.note_b = (ProtobufCBinaryData){j->b_count, j->notes + j->a_count};
    entry.what_case = HR__EXCH_ENTRY__WHAT_FORK;
    entry.fork = &f;
    return engine_exch_log(j->network, txn, &entry, NULL);
}

static void
log_fork(struct network *n, const struct gossip_action *a)
{
    engine_error(n->engine,
                 "%s: FORK: two heads of %.*s contradict each other; the log is frozen",
                 n->name, (int)a->origin.count, (const char *)a->origin.bytes);
    struct fork_job *j = xcalloc(1, sizeof *j + a->note.count + a->other.count);
    *j = (struct fork_job){.network = n, .a_count = a->note.count, .b_count = a->other.count};
    memcpy(j->notes, a->note.bytes, j->a_count);
    memcpy(j->notes + j->a_count, a->other.bytes, j->b_count);
    engine_write(n->engine, &j->job, STORE_EXCHANGE, 4096, write_fork, engine_written, j);
}

static void
log_gate(struct network *n)
{
    const enum signgate_state pub = signgate_state(gossip_gate(n->gossip), n->pub.origin);
    const enum signgate_state exch = signgate_state(gossip_gate(n->gossip), n->exch.origin);
    const bool blocked = pub >= SIGNGATE_HELD || exch >= SIGNGATE_HELD;

    engine_log(n->engine, blocked ? LOG_LEVEL_WARNING : LOG_LEVEL_INFO,
               "%s: log of results: %s; exchange log: %s", n->name, signgate_text(pub),
               signgate_text(exch));
}

/* Keep an ask for the command that reads the bundle.  A push is of no use to it. */
static void
send_to_bundle(struct network *n, const struct gossip_action *a)
{
    const struct frame f = {a->request, a->kind, a->last, a->message, a->raw};
    const bool asks = a->session == n->bundle.session && a->request != 0;
    const enum status st = asks ? frame_queue_add(&n->bundle.asks, &f) : STATUS_OK;
    if (st != STATUS_OK) {
        n->bundle.closed = true;
        count_lost_action(n, st);
    }
}

static void
perform(struct gossip_run *run, const struct gossip_action *a)
{
    struct network *n = run->network;
    struct engine *e = n->engine;
    switch (a->type) {
    case GOSSIP_SEND:
        if (a->session >= BUNDLE_SESSION_FIRST) {
            send_to_bundle(n, a);
        } else {
            (void)!net_send(e->net, a->session, a->request, a->kind, a->last, a->message,
                            a->raw);
        }
        break;
    case GOSSIP_DIAL:
        if (e->daemon) { /* a command without a daemon dials only the members that it asks */
            dial(n, a);
        }
        break;
    case GOSSIP_CLOSE:
        if (a->session >= BUNDLE_SESSION_FIRST) {
            n->bundle.closed = n->bundle.closed || a->session == n->bundle.session;
        } else {
            net_close_session(e->net, a->session);
        }
        break;
    case GOSSIP_SAY:
        engine_warn(e, "%s: %s", n->name, a->text);
        break;
    case GOSSIP_STORE_ENTRIES:
    case GOSSIP_STORE_RECORDS:
    case GOSSIP_STORE_DIGESTS:
    case GOSSIP_STORE_COSIGNED:
    case GOSSIP_COSIGN:
    case GOSSIP_STORE_BLOB:
    case GOSSIP_STORE_RECORDS_TO:
    case GOSSIP_STORE_FLOOR:
    case GOSSIP_STORE_FORK:
    case GOSSIP_ADOPT:
        queue_action(run, a);
        break;
    case GOSSIP_FORK:
        log_fork(n, a);
        break;
    case GOSSIP_GATE:
        log_gate(n);
        n->changed |= CHANGED_GATE;
        break;
    case GOSSIP_RECOVERED:
        engine_say(e, "%s: %.*s is whole again", n->name, (int)a->origin.count,
                   (const char *)a->origin.bytes);
        break;
    }
}

void
engine_gossip(struct network *n, struct gossip_event *event)
{
    struct engine *e = n->engine;
    if (n->gossip == NULL) {
        return;
    }
    note_relay(n, event);
    struct gossip_run *run = xcalloc(1, sizeof *run);
    run->network = n;
    run->open = 1; /* this function counts as one until it ends */
    gossip_update_init(&run->update);
    enum status st = store_begin_read(e->store, &event->txn);
    if (st == STATUS_OK) {
        event->now_ms = net_time_ms();
        event->now_s = engine_now_ms() / 1000;
        randombytes_buf(&event->random, sizeof event->random);
        st = gossip_step(n->gossip, event, &run->update);
        store_abort(event->txn);
    }
    if (st != STATUS_OK) {
        engine_warn(e, "%s: gossip: %s", n->name, status_text(st));
        if (n->bundle.session != 0 && event->session == n->bundle.session) {
            count_lost_action(n, st);
        }
    }
    run->next = e->gossip_runs;
    e->gossip_runs = run;
    for (size_t i = 0; i < run->update.count; i++) {
        perform(run, &run->update.actions[i]);
    }
    if (--run->open == 0) {
        run_free(e, run);
    }
}

static void
on_tick(struct engine *e, int64_t now_ms)
{
    for (size_t i = 0; i < e->network_count; i++) {
        struct network *n = &e->networks[i];
        if (n->gossip != NULL && e->daemon && now_ms >= gossip_deadline_ms(n->gossip)) {
            struct gossip_event event = {.type = GOSSIP_TICK};
            engine_gossip(n, &event);
        }
    }
}

static int64_t
deadline_ms(const struct engine *e)
{
    int64_t soonest = INT64_MAX;
    for (size_t i = 0; e->daemon && i < e->network_count; i++) {
        const struct gossip *g = e->networks[i].gossip;
        int64_t at = g == NULL ? INT64_MAX : gossip_deadline_ms(g);
        soonest = at < soonest ? at : soonest;
    }
    return soonest;
}

static void
on_signed_head(struct network *n, const struct own_log *log)
{
    struct gossip_event event = {.type = GOSSIP_OWN_HEAD,
                                 .origin = text_view(log->origin),
                                 .note = {log->head, log->head_count}};
    engine_gossip(n, &event);
}

const struct part engine_gossip_part = {
    .network_bytes = sizeof(struct relays),
    .signed_head = on_signed_head,
    .close = on_close,
    .tick = on_tick,
    /* Gossip dials the peers that vote on the time.  Later parts may date entries. */
    .delays_later_ticks = engine_clock_awaits_votes,
    .deadline_ms = deadline_ms,
};
