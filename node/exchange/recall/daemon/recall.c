/* recall/daemon/recall.c: passes events to the recall machine and carries out its actions. */
#include "node/exchange/recall/daemon/recall.h"
#include "node/exchange/bundle/mail.h"

#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "crypto/record.h"
#include "node/core/engine/parts.h"
#include "node/core/logs/candidates.h"
#include "node/core/logs/kept.h"
#include "node/exchange/recall/daemon/dispute.h"
#include "node/exchange/recall/daemon/unread.h"
#include "node/exchange/recall/doubt.h"
#include "node/exchange/recall/watch.h"
#include "node/results/rules/facts.h"
#include "proto/frame.h"
#include "proto/memory.h"
#include "proto/text.h"
#include "proto/timer.h"
#include "store/log.h"

extern const struct part engine_recall_part;

enum { UNTOLD_MAX = 64 };

struct recall_state {
    struct recall *machine;
    /* Writes of the recall machine whose outcome could not be reported because the store could
     * not be read.  The next tick reports them as failed: repeating such a write does no harm.
     */
    uint64_t untold[UNTOLD_MAX];
    size_t untold_count;
    bool changed;     /* the recall machine must read its rows again */
    uint64_t watched; /* 1 + the entries that gossip had stored when all were checked */
    int64_t watched_ms;
    int64_t said_ms;        /* when a failure was last logged */
    uint64_t signed_size;   /* size of our signed pub log that the recall machine knows */
    uint64_t unsigned_size; /* the same of the whole log, while it may not be signed */
};

static inline struct recall_state *
recall_in(const struct network *n)
{
    return network_state(n, &engine_recall_part);
}

static size_t
log_keys(void *ctx, struct view origin, struct note_key *keys, size_t max)
{
    struct network *n = ctx;
    return n->charter == NULL ? 0 : charter_log_keys(n->charter, origin, keys, max);
}

/* Keep the words of a doubt beside its entry: a salt, and the text behind it. */
static enum status
keep_words(void *ctx, struct store_txn *txn, uint64_t exch, struct view words)
{
    const struct network *n = ctx;
    char text[DOUBT_TEXT_BYTES_MAX + 1];
    Hr__Kept kept = HR__KEPT__INIT;
    snprintf(text, sizeof text, "%.*s", (int)(words.count - STORE_SALT_BYTES),
             (const char *)words.bytes + STORE_SALT_BYTES);
    kept.note = text;
    enum status st = kept_put(txn, n->ledger_key, n->exch.id, exch, words.bytes, &kept);
    sodium_memzero(text, sizeof text);
    return st;
}

/* Seal such words to the newest key of a member, whoever carries them. */
static size_t
seal_words(void *ctx, struct store_txn *txn, uint32_t exch_log, uint64_t exch,
           const char *institution, uint8_t *out, size_t max)
{
    const struct network *n = ctx;
    const Hr__MemberRow *m = charter_member(n->charter, institution);
    const Hr__PublicKeys *keys = m == NULL ? NULL : charter_keys_newest(m);
    uint8_t words[DOUBT_WORDS_BYTES_MAX];
    struct pb_box box;
    Hr__Kept *kept;
    pb_box_init(&box);
    enum status st = kept_get(txn, n->ledger_key, exch_log, exch, &box.arena, words, &kept);
    size_t count = 0, text = st == STATUS_OK ? strlen(kept->note) : 0;
    if (text > 0 && text <= DOUBT_TEXT_BYTES_MAX && keys != NULL &&
        keys->box.len == KEY_BYTES && STORE_SALT_BYTES + text + crypto_box_SEALBYTES <= max) {
        memcpy(words + STORE_SALT_BYTES, kept->note, text);
        count = STORE_SALT_BYTES + text;
        count = crypto_box_seal(out, words, count, keys->box.data) == 0
                    ? count + crypto_box_SEALBYTES
                    : 0;
    }
    sodium_memzero(words, sizeof words);
    pb_close(&box);
    return count;
}

/* The sender may know an older key of ours. */
static size_t
open_words(void *ctx, struct view sealed, uint8_t *out, size_t max)
{
    const struct network *n = ctx;
    for (size_t i = 0; i < n->generation_count; i++) {
        const struct dh_key *box = &n->generations[i].box;
        if (sealed.count >= crypto_box_SEALBYTES &&
            sealed.count - crypto_box_SEALBYTES <= max &&
            crypto_box_seal_open(out, sealed.bytes, sealed.count, box->public_key,
                                 box->secret_key) == 0) {
            return sealed.count - crypto_box_SEALBYTES;
        }
    }
    return 0;
}

/* Whether others can have records that this home does not know to have given them. */
static bool
records_are_shared(void *ctx, struct store_txn *txn)
{
    const struct network *n = ctx;
    struct charter_settings settings = {0};
    uint64_t missing; /* entries that a restore lost (engine/recover.c) */
    if (store_kv_get_u64(txn, SPACE_HOME, text_view(n->name), text_view("missing"), &missing) ==
            STATUS_OK &&
        missing > 0) {
        return true;
    }
    if (n->charter != NULL) {
        charter_settings(n->charter, &settings);
    }
    return settings.replication == CHARTER_FULL;
}

/* Find the salt of a record that lies here. */
static bool
salt_of_record(struct store_txn *txn, const char *origin, uint64_t leaf,
               uint8_t out[SALT_BYTES])
{
    struct store_log log;
    struct view entry, record;
    struct hash sealed;
    bool held;
    bool found = store_log_find(txn, text_view(origin), &log) == STATUS_OK &&
                 store_entry_get(txn, log.id, leaf, &entry) == STATUS_OK &&
                 candidates_sealed(entry, &sealed, &held) &&
                 store_record_get(txn, log.id, leaf, &sealed, &record) == STATUS_OK;
    const uint8_t *salt = found ? record_salt(record) : NULL;
    if (salt != NULL) {
        memcpy(out, salt, SALT_BYTES);
    }
    return salt != NULL;
}

/* Find it, or that of a record which a patient brought: it was kept beside the decision. */
static bool
find_seen(void *ctx, struct store_txn *txn, const char *origin, uint64_t leaf,
          uint8_t out[SALT_BYTES])
{
    const struct network *n = ctx;
    struct recall_row use = recall_row_of(RECALL_USE, "", origin, leaf);
    bool begun = false, found = salt_of_record(txn, origin, leaf, out);
    while (!found && recall_row_next(txn, n->name, RECALL_LEAF, &use, &begun) == STATUS_OK) {
        struct pb_box box;
        Hr__Kept *kept;
        pb_box_init(&box);
        found = kept_get(txn, n->ledger_key, use.exch_log, use.exch, &box.arena, NULL, &kept) ==
                    STATUS_OK &&
                kept->seen.len == SALT_BYTES;
        if (found) {
            memcpy(out, kept->seen.data, SALT_BYTES);
        }
        pb_close(&box);
    }
    return found;
}

static struct recall_options
options_of(struct network *n)
{
    return (struct recall_options){.network = n->name,
                                   .institution = n->engine->institution,
                                   .pub_origin = n->pub.origin,
                                   .ctx = n,
                                   .log_keys = log_keys,
                                   .seal = seal_words,
                                   .shared = records_are_shared,
                                   .seen = find_seen};
}

static enum status
on_open(struct network *n, struct store_txn *txn)
{
    const struct recall_options o = options_of(n);
    return recall_open(&o, net_time_ms(), txn, &recall_in(n)->machine);
}

static void
on_close(struct engine *e)
{
    for (struct network *n = e->networks; n < e->networks + e->network_count; n++) {
        recall_close(recall_in(n)->machine);
        recall_in(n)->machine = NULL;
    }
}

struct recall *
engine_recall_machine(const struct network *n)
{
    return recall_in(n)->machine;
}

void
engine_recall_changed(struct network *n)
{
    recall_in(n)->changed = true;
}

enum status
engine_recall_check(const struct network *n, struct store_txn *txn)
{
    struct recall *machine = recall_in(n)->machine;
    return machine == NULL ? STATUS_OK : recall_scan_check(machine, txn);
}

static enum status
append(void *ctx, struct store_txn *txn, struct view entry, uint64_t *index)
{
    struct network *n = ctx;
    recall_in(n)->changed = true;
    return engine_exch_append(n, txn, entry, index, NULL);
}

static void
note_heard(void *ctx, const struct recall_store *s)
{
    unread_heard(ctx, s->origin, s->leaf);
    unread_touch(ctx, s->origin,
                 s->by); /* The recall of the next version may have come first. */
}

struct recall_place
engine_recall_place(struct network *n)
{
    return (struct recall_place){.network = n->name,
                                 .institution = n->engine->institution,
                                 .exch_log = n->exch.id,
                                 .at_ms = (uint64_t)engine_now_ms(),
                                 .ctx = n,
                                 .append = append,
                                 .heard = note_heard,
                                 .doubted = dispute_publish,
                                 .keep = keep_words,
                                 .open = open_words};
}

/* ---- actions ---- */

struct recall_job {
    struct job job;
    struct network *network;
    uint64_t ticket;
    struct recall_store store;
};

static void step(struct network *n, struct recall_event *event);

static enum status
write_store(struct store_txn *txn, void *ctx)
{
    struct recall_job *j = ctx;
    struct recall_place place = engine_recall_place(j->network);
    return recall_apply(txn, &place, &j->store);
}

static void
store_done(void *ctx, enum status st)
{
    struct recall_job *j = ctx;
    if (st != STATUS_OK && st != STATUS_UNAVAILABLE && st != STATUS_NO_SPACE) {
        engine_warn(j->network->engine, "%s: recalls: what was to be written: %s",
                    j->network->name, status_text(st));
    }
    struct recall_event event = {.type = RECALL_STORED, .ticket = j->ticket, .status = st};
    step(j->network, &event);
    if (j->store.type == RECALL_STORE_HEARD || j->store.type == RECALL_STORE_FOUND ||
        j->store.type == RECALL_STORE_SCAN) {
        j->network->changed |= CHANGED_RECALLS;
    }
    recall_store_free(&j->store);
    free(j);
}

static void
keep_untold(struct network *n, uint64_t ticket)
{
    if (recall_in(n)->untold_count == UNTOLD_MAX) {
        engine_error(n->engine, "stopped: %s", status_text(STATUS_NO_MEMORY));
        n->engine->stop = true;
        return;
    }
    recall_in(n)->untold[recall_in(n)->untold_count++] = ticket;
}

static void
queue(struct network *n, struct recall_action *a)
{
    struct recall_job *j = xcalloc(1, sizeof *j);
    j->network = n;
    j->ticket = a->ticket;
    j->store = recall_store_take(a);
    engine_write(n->engine, &j->job, STORE_EXCHANGE,
                 a->store.type == RECALL_STORE_SCAN ? 65536 : 2048 + j->store.message.count,
                 write_store, store_done, j);
}

static void
step(struct network *n, struct recall_event *event)
{
    struct recall_update u = {0};
    struct engine *e = n->engine;
    if (recall_in(n)->machine == NULL || n->charter == NULL) {
        return;
    }
    enum status st = store_begin_read(e->store, &event->txn);
    if (st == STATUS_OK) {
        event->now_ms = net_time_ms();
        event->now_s = engine_now_ms() / 1000;
        st = recall_step(recall_in(n)->machine, event, &u);
        store_abort(event->txn);
    } else if (event->type == RECALL_STORED) {
        keep_untold(n, event->ticket);
    }
    if (st != STATUS_OK &&
        timer_every(&recall_in(n)->said_ms, net_time_ms(), ENGINE_SAY_AGAIN_MS)) {
        char why[ENGINE_ROOM_CHARS];
        engine_warn(e, "%s: recalls: %s", n->name, engine_why(e, st, why));
    }
    for (size_t i = 0; i < u.count; i++) {
        struct recall_action *a = &u.actions[i];
        switch (a->type) {
        case RECALL_SEND:
            /* If the queue is full or the session lost, the machine sends it again until it
             * is answered. */
            (void)!net_send(e->net, a->session, 0, a->kind, true, a->message,
                            (struct view){NULL, 0});
            break;
        case RECALL_DIAL:
            if (e->daemon) { /* other commands dial only members that they ask */
                engine_dial(n, a->institution);
            }
            break;
        case RECALL_SAY:
            engine_warn(e, "%s: %s", n->name, a->text);
            break;
        case RECALL_STORE:
            queue(n, a);
            break;
        }
    }
    recall_update_free(&u);
}

/* ---- events ---- */

static void
on_frame(struct network *n, const struct net_event *ev)
{
    const struct frame *f = &ev->frame;
    struct recall_event event = {.type = RECALL_FRAME,
                                 .session = ev->session,
                                 .institution = ev->institution,
                                 .kind = f->kind,
                                 .message = f->message};
    if (f->request == 0) {
        step(n, &event);
        return;
    }
    /* These kinds are pushes, not requests, so a request gets an empty answer. */
    if (net_send(n->engine->net, ev->session, f->request, f->kind | FRAME_ANSWER, true,
                 (struct view){NULL, 0}, (struct view){NULL, 0}) != STATUS_OK) {
        net_close_session(n->engine->net, ev->session);
    }
}

enum status
engine_recall_waiting(struct network *n, struct store_txn *txn, const char *to,
                      uint64_t since_ms, struct recall_given *given, struct recall_update *u)
{
    const struct recall_options options = options_of(n);
    const struct recall_event event = {
        .now_s = engine_now_ms() / 1000, .txn = txn, .institution = to};
    return recall_waiting(&options, &event, since_ms, given, u);
}

static enum status
on_letter(struct letter_part *part)
{
    struct network *n = part->network;
    const struct recall_place place = engine_recall_place(n);
    const struct mail_place mail = {n->name, n->engine->institution, engine_now_ms()};
    const struct recall_event event = {.type = RECALL_FRAME,
                                       .now_ms = net_time_ms(),
                                       .now_s = engine_now_ms() / 1000,
                                       .txn = part->txn,
                                       .institution = part->sender,
                                       .kind = part->frame->kind,
                                       .message = part->frame->message};
    struct recall_update u = {0};
    enum status st = recall_take(recall_in(n)->machine, &event, &place, &u);
    for (size_t i = 0; st == STATUS_OK && i < u.count; i++) {
        const struct recall_action *a = &u.actions[i];
        if (a->type == RECALL_SEND) {
            const struct frame f = {.kind = a->kind, .last = true, .message = a->message};
            st = mail_post(part->txn, &mail, part->sender, &f);
        } else if (a->type == RECALL_SAY) {
            memcpy(part->why, a->text, sizeof a->text);
        }
    }
    recall_update_free(&u);
    recall_in(n)->changed = true;
    n->changed |= CHANGED_RECALLS;
    return st;
}

static void
on_peer(struct network *n, const struct net_event *ev)
{
    struct recall_event event = {.type = ev->type == NET_UP ? RECALL_PEER_UP : RECALL_PEER_DOWN,
                                 .session = ev->session,
                                 .institution = ev->institution};
    step(n, &event);
}

static void
watch_copies(struct network *n, int64_t now_ms)
{
    struct recall_state *s = recall_in(n);
    struct store_txn *txn;
    if (n->engine->daemon && s->watched != n->stored.entries + 1 &&
        timer_every(&s->watched_ms, now_ms, RECALL_WATCH_MS) &&
        store_begin_read(n->engine->store, &txn) == STATUS_OK) {
        s->watched = recall_watch_copies(s->machine, txn, now_ms) ? 0 : n->stored.entries + 1;
        store_abort(txn);
    }
}

/* A new signed head starts the scan for recalls.  While a clean start waits for its witnesses,
 * new entries do, so that the operator sees who still has to be told. */
static void
watch_unsigned(struct network *n)
{
    struct recall_state *s = recall_in(n);
    struct store_txn *txn;
    struct store_log log;
    if (!n->pub.dirty || n->gossip == NULL || !gossip_gate(n->gossip)->options.clean ||
        signgate_state(gossip_gate(n->gossip), n->pub.origin) != SIGNGATE_WAITING ||
        store_begin_read(n->engine->store, &txn) != STATUS_OK) {
        return;
    }
    if (store_log_get(txn, n->pub.id, &log) == STATUS_OK && log.size != s->unsigned_size) {
        s->unsigned_size = log.size;
        s->changed = true;
    }
    store_abort(txn);
}

static void
on_tick(struct engine *e, int64_t now_ms)
{
    for (size_t i = 0; i < e->network_count; i++) {
        struct network *n = &e->networks[i];
        if (recall_in(n)->machine == NULL || n->charter == NULL) {
            continue;
        }
        for (size_t left = recall_in(n)->untold_count; left > 0; left--) {
            struct recall_event event = {.type = RECALL_STORED,
                                         .ticket = recall_in(n)->untold[0],
                                         .status = STATUS_NO_MEMORY};
            recall_in(n)->untold_count--;
            memmove(recall_in(n)->untold, recall_in(n)->untold + 1,
                    recall_in(n)->untold_count * sizeof *recall_in(n)->untold);
            step(n, &event);
        }
        watch_copies(n, now_ms);
        watch_unsigned(n);
        bool changed = recall_in(n)->changed || recall_in(n)->signed_size != n->pub.signed_size;
        if (changed || now_ms >= recall_deadline_ms(recall_in(n)->machine)) {
            struct recall_event event = {.type = changed ? RECALL_CHANGED : RECALL_TICK};
            recall_in(n)->changed = false;
            recall_in(n)->signed_size = n->pub.signed_size;
            step(n, &event);
        }
    }
}

static int64_t
deadline_ms(const struct engine *e)
{
    int64_t next = INT64_MAX;
    for (size_t i = 0; i < e->network_count; i++) {
        const struct network *n = &e->networks[i];
        int64_t due = recall_in(n)->machine == NULL || n->charter == NULL
                          ? INT64_MAX
                          : recall_deadline_ms(recall_in(n)->machine);
        if (due != INT64_MAX && e->daemon && recall_in(n)->watched != n->stored.entries + 1) {
            int64_t watch = recall_in(n)->watched_ms + RECALL_WATCH_MS;
            due = watch < due ? watch : due;
        }
        next = due < next ? due : next;
    }
    return next;
}

uint64_t
engine_recall_hours(const struct network *n, const json_t *args)
{
    json_t *given = json_object_get(args, "hours");
    if (json_is_integer(given) && json_integer_value(given) >= 0) {
        return (uint64_t)json_integer_value(given);
    }
    return n->config != NULL && n->config->recall_hours != 0 ? n->config->recall_hours
                                                             : RECALL_OVERDUE_HOURS;
}

json_t *
engine_recall_time(uint64_t ms)
{
    char text[26];
    if (ms == 0) {
        return json_null();
    }
    charter_time_text((int64_t)(ms / 1000), text);
    return json_string(text);
}

static const struct part_frame frames[] = {{FRAME_RELY, PACE_COUNTED, on_frame, on_letter},
                                           {FRAME_RECALL, PACE_COUNTED, on_frame, on_letter},
                                           {FRAME_DOUBT, PACE_COUNTED, on_frame, on_letter},
                                           {0}};

/* Whether entries have arrived that were not yet searched for corrections. */
static bool
owes_search(const struct engine *e)
{
    bool owes = false;
    for (const struct network *n = e->networks; n < e->networks + e->network_count; n++) {
        const bool runs = e->daemon && recall_in(n)->machine != NULL && n->charter != NULL;
        owes |= runs && recall_in(n)->watched != n->stored.entries + 1;
    }
    return owes;
}

const struct part engine_recall_part = {
    .owes = owes_search,
    .network_bytes = sizeof(struct recall_state),
    .frames = frames,
    .open = on_open,
    .close = on_close,
    .peer = on_peer,
    .tick = on_tick,
    .deadline_ms = deadline_ms,
};
