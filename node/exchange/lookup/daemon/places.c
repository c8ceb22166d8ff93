/* lookup/daemon/places.c: asks the holders of logs that this node does not hold for the entries
 * of one patient, before the look-up begins. */
#include "node/exchange/lookup/daemon/places.h"

#include "proto/base.h"
#include "proto/day.h"
#include <sodium.h>

#include "node/core/digest/shelf.h"
#include "node/core/engine/parts.h"
#include "node/exchange/lookup/daemon/lookup.h"

enum {
    ALL_MS = LOOKUP_SILENT_MS, /* timeout for all requests of one look-up together */
    FIRST_MS = ALL_MS / 2,     /* timeout for one holder, after which the next is asked */
    HEADS_MAX = 256,
    HOLDERS_MAX = 3 /* the issuer and two witnesses */
};

/* These caches are shared by all look-ups in one network. */
struct places_here {
    struct places_cache cache; /* used to answer the requests of other nodes */
    /* `heads` caches the hashes of the latest checkpoints that were verified since `since_ms`.
     * It is cleared after LOOKUP_COUNTED_S, or when the charter changes. */
    int64_t since_ms;
    size_t next;
    struct hash heads[HEADS_MAX];
};

/* Return the network's caches, which are allocated at their first use. */
static struct places_here *
caches_of(struct network *network)
{
    if (lookups_in(network)->places == NULL) {
        lookups_in(network)->places = xcalloc(1, sizeof(struct places_here));
    }
    return lookups_in(network)->places;
}

/* The state of one request for log entries, which goes to one holder of the log after
 * another. */
struct asking {
    bool over;
    size_t tried; /* how many holders have been asked */
    char institution[HOLDERS_MAX][INSTITUTION_CHARS_MAX + 1];
    /* The IDs for the holder that was asked last.  `session` is 0 until it is connected. */
    uint32_t session, request;
    int64_t until_ms;
};

struct places_run {
    struct places *places;
    struct asking *asking; /* one element for each of places->questions */
    int64_t until_ms;
    void (*then)(struct lookup_run *run);
};

void
engine_places_over(struct places_run *run)
{
    if (run == NULL) {
        return;
    }
    free(run->asking);
    places_free(run->places);
    free(run);
}

const struct places *
engine_places_found(const struct places_run *run)
{
    return run == NULL ? NULL : run->places;
}

/* ---- asking ---- */

/* Send question `index` to its current holder.  Without a session, dial the holder; on_peer
 * then sends the question. */
static void
send_question(struct lookup_run *run, size_t index)
{
    struct network *network = run->network;
    struct asking *asking = &run->places->asking[index];
    assert(asking->tried > 0 && asking->tried <= HOLDERS_MAX);
    const char *institution = asking->institution[asking->tried - 1];
    uint8_t number[PLACES_NUMBER_BYTES], *message = xmalloc(MESSAGE_BYTES_MAX);
    size_t count;

    asking->session = engine_session(network, institution);
    asking->request = 0;
    if (asking->session == 0) {
        engine_dial(network, institution);
    } else {
        randombytes_buf(number, sizeof number);
        uint32_t request = net_next_request(network->engine->net);
        if (places_ask(run->places->places, &run->places->places->questions[index], number,
                       message, MESSAGE_BYTES_MAX, &count) == STATUS_OK &&
            net_send(network->engine->net, asking->session, request, FRAME_PLACES, true,
                     (struct view){message, count}, (struct view){NULL, 0}) == STATUS_OK) {
            asking->request = request;
        }
    }

    free(message);
    patience_asked(&lookups_in(network)->patience, institution, asking->session,
                   asking->request, net_time_ms());
}

/* Return the next node to ask for question `index`, or NULL if none is left.  The issuer comes
 * first, then its witnesses, of which connected ones are preferred. */
static const char *
next_holder(struct lookup_run *run, size_t index)
{
    struct network *network = run->network;
    const struct asking *asking = &run->places->asking[index];
    const char *issuer = run->places->places->questions[index].institution, *best = NULL;
    struct charter_witness witnesses[WITNESSES_MAX];
    if (asking->tried == 0) {
        return issuer;
    }

    size_t count =
        charter_witnesses(network->charter, issuer, engine_now_ms() / 1000, witnesses);
    size_t first = count == 0 ? 0 : randombytes_uniform((uint32_t)count);
    for (size_t k = 0; k < count && asking->tried < HOLDERS_MAX; k++) {
        const char *one = witnesses[(first + k) % count].member->institution;
        bool asked = strcmp(one, network->engine->institution) == 0;
        for (size_t t = 0; t < asking->tried; t++) {
            asked = asked || strcmp(asking->institution[t], one) == 0;
        }
        if (!asked && (best == NULL || (engine_session(network, best) == 0 &&
                                        engine_session(network, one) != 0))) {
            best = one;
        }
    }
    return best;
}

/* Ask the next holder, or end the question. */
static void
ask_next(struct lookup_run *run, size_t index)
{
    struct asking *asking = &run->places->asking[index];
    const char *holder = next_holder(run, index);
    int64_t now_ms = net_time_ms();
    if (holder == NULL) {
        asking->over = true;
        return;
    }
    memcpy(asking->institution[asking->tried], holder, strlen(holder) + 1);
    asking->tried++;
    int64_t wait_ms = patience_ms(&lookups_in(run->network)->patience, holder);
    int64_t first_ms = patience_scaled(&lookups_in(run->network)->patience, FIRST_MS);
    asking->until_ms = now_ms + (wait_ms < first_ms ? wait_ms : first_ms);
    send_question(run, index);
}

/* If all questions have ended, resume the look-up in its caller's language and return true. */
static bool
resume_if_done(struct lookup_run *run)
{
    struct places_run *places_run = run->places;
    for (size_t i = 0; i < places_run->places->question_count; i++) {
        if (!places_run->asking[i].over) {
            return false;
        }
    }
    const bool was_english = words_speak(run->english);
    places_sort(places_run->places);
    run->state = RUN_ASKING;
    places_run->then(run);
    (void)words_speak(was_english);
    return true;
}

/* ---- starting a search ---- */

enum status
engine_places_search(const struct lookup_run *run, struct network *network, struct places **out)
{
    struct charter_settings settings;
    struct patient_keys patients[NETWORK_KEY_EPOCHS_MAX];
    struct store_txn *txn;
    uint32_t first = 0, last = 0;

    *out = NULL;
    charter_settings(network->charter, &settings);
    int64_t from_s = run->question.at_s - (int64_t)settings.look_back_days * DAY_S;
    enum status st = store_begin_read(network->engine->store, &txn);
    TRY(st);

    const int64_t last_s = INT64_C(65535) * DAY_S;

    /* An invalid question finds nothing here, and the look-up itself reports the error. */
    bool valid =
        network->epoch_count > 0 && run->question.at_s >= 0 && run->question.at_s <= last_s;
    if (valid) { /* A network in which every node holds every log has no digests. */
        st =
            shelf_any(txn, network->name, from_s <= 0 ? 0 : (uint32_t)(from_s / DAY_S), &valid);
    }
    if (valid) {
        lookup_quarters(run->question.at_s, settings.look_back_days, &first, &last);
    }

    for (size_t i = 0; valid && i < network->epoch_count; i++) {
        valid = token_patient_keys(&network->epochs[i], run->question.type, run->question.value,
                                   &patients[i]) == STATUS_OK;
    }

    if (valid) {
        THEN(st, places_search(txn, network->name, patients, network->epoch_count, first, last,
                               from_s, out));
    }

    store_abort(txn);
    sodium_memzero(patients, sizeof patients);
    return st;
}

enum status
engine_places_begin(struct lookup_run *run, void (*then)(struct lookup_run *run))
{
    struct places *places = NULL;
    enum status st = engine_places_search(run, run->network, &places);
    if (st != STATUS_OK || places == NULL) {
        return st;
    }

    struct places_run *places_run = xcalloc(1, sizeof *places_run);
    places_run->places = places;
    places_run->asking = xcalloc(places->question_count, sizeof *places_run->asking);
    places_run->then = then;
    places_run->until_ms =
        net_time_ms() + patience_scaled(&lookups_in(run->network)->patience, ALL_MS);
    run->places = places_run;
    run->state = RUN_SEARCHING;
    for (size_t i = 0; i < places->question_count; i++) {
        ask_next(run, i);
    }
    return STATUS_OK;
}

/* ---- answers and timeouts ---- */

/* The cache holds the checkpoints of all logs, so a cached one must also name the right log. */
static bool
checkpoint_has_origin(struct view bytes, const char *origin)
{
    struct checkpoint head;
    return checkpoint_peek(bytes, &head) == STATUS_OK && text_is(head.origin, origin);
}

static bool
verify_checkpoint_cached(void *ctx, const char *origin, struct view note)
{
    struct network *network = ctx;
    struct places_here *here = caches_of(network);
    struct hash hash;
    sha256(note.bytes, note.count, &hash);
    if (net_time_ms() - here->since_ms > LOOKUP_COUNTED_S * 1000) {
        memset(here->heads, 0, sizeof here->heads);
        here->since_ms = net_time_ms();
    }

    for (size_t i = 0; i < HEADS_MAX; i++) {
        if (hash_equal(&here->heads[i], &hash)) {
            return checkpoint_has_origin(note, origin);
        }
    }

    bool is = gossip_is_head(network->gossip, text_view(origin), note, engine_now_ms() / 1000);
    if (is) {
        here->heads[here->next++ % HEADS_MAX] = hash;
    }
    return is;
}

/* Read the answer to question `index`, and ask the next holder if a token is unanswered or
 * denied.
 */
static void
take_answer(struct lookup_run *run, size_t index, const char *institution,
            const struct frame *frame)
{
    struct network *network = run->network;
    struct places *places = run->places->places;
    struct places_question *question = &places->questions[index];
    bool contradicts;
    enum status st = places_take(places, question, frame->message, frame->raw,
                                 verify_checkpoint_cached, network, &contradicts);
    bool issuer = strcmp(institution, question->institution) == 0;
    if (st != STATUS_OK && st != STATUS_NOT_FOUND && engine_may_say(network, institution)) {
        engine_warn(network->engine, "%s: %s answers for %s: %s", network->name, institution,
                    question->institution, status_text(st));
    } else if (((issuer && places_open(question, false)) || contradicts) &&
               engine_may_say(network, question->institution)) {
        engine_warn(network->engine,
                    "%s: %s does not give entries that its own digest names: it lost them, or "
                    "keeps them back",
                    network->name, question->institution);
    }

    if (places_open(question, true)) {
        ask_next(run, index);
    } else {
        run->places->asking[index].over = true;
    }
}

/* Return how many questions a look-up has, or 0 if it is not waiting for holders. */
static size_t
question_count(const struct lookup_run *run)
{
    return run->state == RUN_SEARCHING ? run->places->places->question_count : 0;
}

static void
on_places_answer(struct network *network, const struct net_event *ev)
{
    const struct frame *frame = &ev->frame;
    patience_answered(&lookups_in(network)->patience, ev->institution, ev->session,
                      frame->request, net_time_ms(), PATIENCE_GAVE);
    for (struct lookup_run *run = lookups_of(network->engine)->runs; run != NULL;
         run = run->next) {
        size_t count = run->network == network ? question_count(run) : 0;
        for (size_t i = 0; i < count; i++) {
            const struct asking *asking = &run->places->asking[i];
            if (!asking->over && asking->session == ev->session &&
                asking->request == frame->request && asking->request != 0) {
                take_answer(run, i, ev->institution, frame);
                (void)resume_if_done(run);
                return;
            }
        }
    }
}

static void
on_tick(struct engine *engine, int64_t now_ms)
{
    struct lookup_run *next;
    for (struct lookup_run *run = lookups_of(engine)->runs; run != NULL; run = next) {
        next = run->next;
        size_t count = question_count(run);
        for (size_t i = 0; i < count; i++) {
            struct asking *asking = &run->places->asking[i];
            if (!asking->over && now_ms >= run->places->until_ms) {
                asking->over = true;
            } else if (!asking->over && now_ms >= asking->until_ms) {
                ask_next(run, i);
            }
        }
        if (count > 0 && resume_if_done(run)) {
            /* Start over, because resuming may have changed the list of runs. */
            next = lookups_of(engine)->runs;
        }
    }
}

static int64_t
deadline_ms(const struct engine *engine)
{
    int64_t soonest = INT64_MAX;
    for (const struct lookup_run *run = lookups_of(engine)->runs; run != NULL;
         run = run->next) {
        size_t count = question_count(run);
        for (size_t i = 0; i < count; i++) {
            const struct asking *asking = &run->places->asking[i];
            int64_t until_ms = asking->until_ms < run->places->until_ms ? asking->until_ms
                                                                        : run->places->until_ms;
            soonest = !asking->over && until_ms < soonest ? until_ms : soonest;
        }
    }
    return soonest;
}

/* Send the waiting questions when their holder connects, and give up on one that disconnects.
 */
static void
on_peer(struct network *network, const struct net_event *ev)
{
    for (struct lookup_run *run = lookups_of(network->engine)->runs; run != NULL;
         run = run->next) {
        size_t count = run->network == network ? question_count(run) : 0;
        for (size_t i = 0; i < count; i++) {
            struct asking *asking = &run->places->asking[i];
            if (asking->over ||
                strcmp(asking->institution[asking->tried - 1], ev->institution) != 0) {
                continue;
            }
            if (ev->type == NET_UP && asking->request == 0) {
                send_question(run, i);
            } else if (ev->type != NET_UP &&
                       (asking->session == 0 || asking->session == ev->session)) {
                asking->until_ms = 0; /* Time out now, so the next tick asks another holder. */
            }
        }
    }
}

/* A new charter may revoke a log's key, so its checkpoints must be verified again. */
static void
on_changed(struct network *network, unsigned what)
{
    if ((what & CHANGED_CHARTER) != 0 && lookups_in(network)->places != NULL) {
        memset(lookups_in(network)->places->heads, 0,
               sizeof lookups_in(network)->places->heads);
    }
}

static void
on_close(struct engine *engine)
{
    for (struct network *network = engine->networks;
         network < engine->networks + engine->network_count; network++) {
        if (lookups_in(network)->places != NULL) {
            places_cache_free(&lookups_in(network)->places->cache);
        }
        free(lookups_in(network)->places);
        lookups_in(network)->places = NULL;
    }
}

/* ---- requests from other nodes ---- */

static void
send_answer(struct network *network, uint32_t session, uint32_t request,
            const struct places_told *told)
{
    enum status st =
        net_send(network->engine->net, session, request, FRAME_PLACES | FRAME_ANSWER, true,
                 (struct view){told->message, told->message_count},
                 (struct view){told->raw, told->raw_count});
    if (st != STATUS_OK && st != STATUS_NOT_FOUND) {
        net_close_session(network->engine->net, session);
    }
}

static void
on_places_request(struct network *network, const struct net_event *ev)
{
    const struct frame *frame = &ev->frame;
    enum { ENTRY_BYTES = 128 }; /* charged to the peer's rate limit for each entry read */
    struct places_told told = {.message = NULL};
    struct store_txn *txn;
    int64_t now_ms = net_time_ms();
    bool may =
        network->gossip != NULL &&
        gossip_spend(network->gossip, ev->institution, GOSSIP_BUDGET_REQUESTS, 1, now_ms) &&
        gossip_spend(network->gossip, ev->institution, GOSSIP_BUDGET_BYTES, 0, now_ms);
    if (may && store_begin_read(network->engine->store, &txn) == STATUS_OK) {
        enum status st = places_answer(txn, network->name, &caches_of(network)->cache,
                                       frame->message, &told);
        store_abort(txn);
        (void)gossip_spend(network->gossip, ev->institution, GOSSIP_BUDGET_BYTES,
                           (int64_t)(told.raw_count + ENTRY_BYTES * told.entries), now_ms);
        if (st != STATUS_OK) {
            places_told_free(&told); /* The empty answer makes the peer ask another holder. */
        }
    }

    send_answer(network, ev->session, frame->request, &told);
    places_told_free(&told);
}

static const struct part_frame frames[] = {
    {FRAME_PLACES, PACE_QUEUED, on_places_request, NULL},
    {FRAME_PLACES | FRAME_ANSWER, PACE_AT_ONCE, on_places_answer, NULL},
    {0}};

const struct part engine_places_part = {.frames = frames,
                                        .close = on_close,
                                        .changed = on_changed,
                                        .peer = on_peer,
                                        .tick = on_tick,
                                        .deadline_ms = deadline_ms};
