#include "node/core/gossip/gossip.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

#include "node/core/gossip/range.h"
#include "node/core/gossip/rotation.h"
#include "node/core/gossip/state.h"
#include "proto/frame.h"
#include "proto/memory.h"
#include "proto/words.h"

/* ---- life -------------------------------------------------------------------------- */

void
gossip_configure(struct gossip *g, const struct gossip_options *options)
{
    char(*only)[INSTITUTION_CHARS_MAX + 1] =
        options->only == NULL ? NULL : xcalloc(options->only_count + 1, sizeof *only);
    for (size_t i = 0; i < options->only_count; i++) {
        strncpy(only[i], options->only[i], INSTITUTION_CHARS_MAX);
    }
    free(g->only);
    g->only = only;
    g->only_count = options->only_count;
    g->tick_ms = options->tick_ms > 0 ? options->tick_ms : GOSSIP_TICK_MS;
    g->entries_day = options->entries_day > 0 ? options->entries_day : GOSSIP_ENTRIES_DAY;
}

enum status
gossip_open(const struct gossip_options *options, int64_t now_ms, struct store_txn *txn,
            struct gossip **out)
{
    *out = NULL;
    struct gossip *g = xcalloc(1, sizeof *g);
    assert(strlen(options->network) <= NETWORK_CHARS_MAX);
    assert(strlen(options->institution) <= INSTITUTION_CHARS_MAX);
    strcpy(g->network, options->network);
    strcpy(g->institution, options->institution);
    memcpy(g->instance, options->instance, INSTANCE_BYTES);
    g->cosign_s = options->cosign_s > 0 ? options->cosign_s : GOSSIP_COSIGN_S;
    g->full = options->full;
    g->sessions_wanted = options->sessions_wanted;
    g->is_signed = options->is_signed;
    g->ctx = options->ctx;
    g->next_ticket = 1;
    g->next_round_ms = g->next_pulse_ms = now_ms;
    g->frontier_dirty = true;
    gossip_configure(g, options);
    signgate_init(&g->gate, &options->gate, now_ms);
    struct gossip_update unused;
    gossip_update_init(&unused);
    struct gossip_event none = {.now_ms = now_ms, .txn = txn};
    struct step s = {.g = g, .e = &none, .u = &unused};
    char pub[ORIGIN_CHARS_MAX + 1];
    if (options->fresh != NULL) {
        signgate_log_add(&g->gate, options->fresh, true);
    }
    origin_pub(g->network, g->institution, pub);
    signgate_log_add(&g->gate, pub, false);
    (void)log_add(&s, text_view(pub));
    logs_load(&s);
    gossip_update_free(&unused);
    if (s.st != STATUS_OK) {
        gossip_close(g);
        return s.st;
    }
    *out = g;
    return STATUS_OK;
}

void
gossip_close(struct gossip *g)
{
    if (g == NULL) {
        return;
    }
    for (size_t i = 0; i < g->log_count; i++) {
        log_free(g->logs[i]);
    }
    for (size_t i = 0; i < g->want_count; i++) {
        bytes_clear(&g->wants[i].bytes);
    }
    gossip_charter_free(g);
    for (size_t i = 0; i < g->peer_count; i++) {
        free(g->peers[i].claims);
    }
    frontier_free(&g->frontier);
    frontier_free(&g->pair_frontier);
    free(g->logs);
    free(g->peers);
    free(g->members);
    free(g->dials);
    free(g->only);
    free(g);
}

static int
compare_members(const void *a, const void *b)
{
    const struct gossip_member *x = a, *y = b;
    return strcmp(x->institution, y->institution);
}

enum status
gossip_set_members(struct gossip *g, const struct gossip_member *members, size_t count,
                   const struct gossip_settings *settings)
{
    if (count > MEMBERS_MAX) {
        return STATUS_TOO_BIG;
    }
    struct gossip_member *sorted = xcalloc(count + 1, sizeof *sorted);
    struct gdial *dials = xcalloc(count + 1, sizeof *dials);
    if (count > 0) {
        memcpy(sorted, members, count * sizeof *sorted);
        qsort(sorted, count, sizeof *sorted, compare_members);
    }
    for (size_t i = 0; i < count; i++) {
        const struct gossip_member *old = member_find(g, sorted[i].institution);
        if (old != NULL) {
            dials[i] = g->dials[old - g->members];
        }
    }
    free(g->members);
    free(g->dials);
    g->members = sorted;
    g->dials = dials;
    g->member_count = count;
    g->cosign_s = settings->cosign_s > 0 ? settings->cosign_s : GOSSIP_COSIGN_S;
    g->log_entries_day =
        settings->log_entries_day > 0 ? settings->log_entries_day : GOSSIP_LOG_ENTRIES_DAY;
    g->log_bytes_day =
        settings->log_bytes_day > 0 ? settings->log_bytes_day : GOSSIP_LOG_BYTES_DAY;
    const struct gossip_member *self = member_find(g, g->institution);
    g->witness = self != NULL && self->witness && !self->left;
    g->auditor = self != NULL && self->auditor && !self->left;
    g->full = settings->full && self != NULL && self->records;
    g->digest = settings->digest;
    witness_keys_of_all(g->members, g->member_count, g->network, &g->witnesses);
    g->keys_for = NULL;
    g->members_revision++;
    const char *others[WITNESSES_MAX];
    size_t n = 0;
    for (size_t i = 0; i < g->witnesses.witness_count; i++) {
        if (strcmp(g->witnesses.names[i], g->institution) != 0) {
            others[n++] = g->witnesses.names[i];
        }
    }
    signgate_witnesses(&g->gate, others, n);
    g->gate.unreachable = true;
    g->slow_witness = false;
    for (size_t i = 0; i < n; i++) {
        const bool listens = member_find(g, others[i])->address_count > 0;
        g->gate.unreachable = g->gate.unreachable && !listens;
        g->slow_witness = g->slow_witness || !listens;
    }
    g->frontier_dirty = true;
    g->reload = true; /* with the next event, notes are checked again under the new keys */
    return STATUS_OK;
}

enum status
gossip_own_log(struct gossip *g, struct view origin, bool fresh)
{
    struct origin parts;
    TRY(origin_parse(origin, &parts));
    if (strcmp(parts.network, g->network) != 0 ||
        strcmp(parts.institution, g->institution) != 0) {
        return STATUS_REFUSED;
    }
    char name[ORIGIN_CHARS_MAX + 1];
    origin_write(&parts, name);
    signgate_log_add(&g->gate, name, fresh);
    return STATUS_OK;
}

/* ---- events ---------------------------------------------------------------------------- */

static void
on_tick(struct step *s)
{
    struct gossip *g = s->g;
    gate_tell(s, (struct view){0});
    round_settle(s);
    request_timeouts(s);
    bool round = s->e->now_ms >= g->next_round_ms;
    if (round) {
        peer_dial_tick(s);
        const bool awaits = peer_awaits_witnesses(g);
        for (size_t i = 0; awaits && i < g->peer_count && s->st == STATUS_OK; i++) {
            gate_ask(s, &g->peers[i]);
        }
    }
    round_tick(s);
    round_claims_pump(s);
    blob_pump(s);
    gossip_charter_pump(s);
    /* Among many logs, the first ones must not always take the free places for fetching. */
    const size_t first = (uint32_t)step_random(s);
    for (size_t i = 0; i < g->log_count && s->st == STATUS_OK; i++) {
        log_pump(s, g->logs[(first + i) % g->log_count]);
    }
    g->next_pulse_ms = s->e->now_ms + GOSSIP_PULSE_MS;
}

static bool
peer_oversees(const struct range_asker *asker, const char *node)
{
    return member_oversees(asker->ctx, asker->institution, node);
}

/* A request of a peer. */
static void
on_ask(struct step *s, struct gpeer *p)
{
    const struct gossip_event *e = s->e;
    const struct gossip_member *m = member_find(s->g, p->institution);
    struct range_asker asker = {.network = s->g->network,
                                .institution = p->institution,
                                .oversees = peer_oversees,
                                .ctx = s->g,
                                .full = s->g->full && m != NULL && m->records,
                                .left = m != NULL && m->left,
                                .brief = true,
                                .newest_only = !s->g->slow_witness};
    size_t bytes = 0;
    if (!peer_spend(s, p, GOSSIP_BUDGET_REQUESTS, 1) ||
        !peer_spend(s, p, GOSSIP_BUDGET_BYTES, 0)) {
        if (!peer_overdrawn(s, p)) {
            step_fail(s, range_refuse(e->session, e->request, e->kind, STATUS_BUSY, s->u));
        }
        return;
    }
    if (e->kind == FRAME_FRONTIER) {
        round_answer_ask(s, p);
        return;
    }
    if (e->kind == FRAME_HEAD) {
        gate_answer(s, p, e->message);
    }
    enum status st =
        range_answer(e->txn, &asker, e->session, e->request, e->kind, e->message, s->u, &bytes);
    (void)peer_spend(s, p, GOSSIP_BUDGET_BYTES, (int64_t)bytes);
    if (st == STATUS_TOO_BIG) { /* an honest peer never asks for so much */
        if (peer_spend(s, p, GOSSIP_BUDGET_WORDS, 1)) {
            gossip_update_say(s->u, 0, _("%s asked for more than one request may ask for"),
                              p->institution);
        }
        gossip_update_say(s->u, e->session, _("a request beyond its limits"));
    } else if (st == STATUS_MALFORMED) {
        peer_strike(s, e->session, _("a request that is malformed"));
    } else {
        step_fail(s, st);
    }
}

static void
on_frame(struct step *s)
{
    const struct gossip_event *e = s->e;
    struct gpeer *p = peer_find(s->g, e->session);
    uint8_t kind = e->kind & (uint8_t)~FRAME_ANSWER;
    if (p == NULL || (kind != FRAME_FRONTIER && kind != FRAME_HEAD && kind != FRAME_RANGE &&
                      kind != FRAME_CHARTER && kind != FRAME_BLOB && kind != FRAME_DIGEST)) {
        return;
    }
    struct gdial *d = member_dial(s->g, p->institution);
    if (d != NULL) {
        d->heard_s = e->now_s;
    }
    if ((e->kind & FRAME_ANSWER) != 0) {
        request_answered(s);
    } else if (e->request != 0) {
        on_ask(s, p);
    } else if (!peer_spend(s, p, GOSSIP_BUDGET_REQUESTS, 1)) {
        /* the message is dropped: other peers, or the next round, will bring the news again */
        (void)peer_overdrawn(s, p);
    } else if (kind == FRAME_HEAD) {
        head_told(s, p, e->message, NULL);
    } else if (kind == FRAME_FRONTIER) {
        round_told(s, p);
    }
    round_claims_pump(s);
}

static void
on_own_head(struct step *s)
{
    struct witness_head head;
    struct glog *log = log_add(s, s->e->origin);
    if (log == NULL || !log->own) {
        return;
    }
    signgate_log_add(&s->g->gate, log->origin, false);
    log_load(s, log);
    if (witness_recall(s->e->note, s->e->origin, log_keys(s->g, log), s->e->now_s, &head) !=
        STATUS_OK) {
        return;
    }
    if (log->has_head && log->head_size >= head.size) {
        log->changed_s = s->e->now_s;
        log->push_due = true; /* the engine has already stored the note */
        log->push_hops = 0;
    } else if (head.size <= log->size &&
               signgate_state(&s->g->gate, log->origin) == SIGNGATE_OPEN) {
        ghead_set(&log->wanted, s->e->note, head.size, &head.root);
        log->wanted_hops = 0;
    }
    log_due(s->g, log);
}

static void
on_stored(struct step *s)
{
    for (size_t i = 0; i < s->g->log_count; i++) {
        if (s->g->logs[i]->ticket != 0 && s->g->logs[i]->ticket == s->e->ticket) {
            log_stored(s, s->g->logs[i]);
            return;
        }
    }
    if (!blob_stored(s)) {
        gossip_charter_stored(s);
    }
}

enum status
gossip_step(struct gossip *g, const struct gossip_event *event, struct gossip_update *u)
{
    struct step s = {.g = g, .e = event, .u = u, .rng = event->random, .st = STATUS_OK};
    assert(event->txn != NULL);
    if (g->reload) {
        g->reload = false;
        logs_load(&s);
    }
    switch (event->type) {
    case GOSSIP_TICK:
        on_tick(&s);
        break;
    case GOSSIP_PEER_UP:
        peer_up(&s);
        break;
    case GOSSIP_PEER_DOWN:
        peer_down(&s);
        break;
    case GOSSIP_DIAL_FAILED:
        peer_dial_failed(&s);
        break;
    case GOSSIP_FRAME:
        on_frame(&s);
        break;
    case GOSSIP_STORED:
        on_stored(&s);
        break;
    case GOSSIP_OWN_HEAD:
        on_own_head(&s);
        break;
    case GOSSIP_RELOAD:
        logs_load(&s);
        break;
    case GOSSIP_WANT_BLOB:
        blob_want(&s);
        break;
    case GOSSIP_RESUME:
        signgate_resume(&g->gate);
        gate_tell(&s, (struct view){0});
        break;
    }
    round_push_documents(&s);
    while (g->due_first != NULL) {
        struct glog *log = g->due_first;
        g->due_first = log->next_due;
        log->due = false;
        log_pump(&s, log);
    }
    return s.st;
}

int64_t
gossip_deadline_ms(const struct gossip *g)
{
    if (g->requests_out > 0 || g->syncs > 0) {
        return g->next_pulse_ms < g->next_round_ms ? g->next_pulse_ms : g->next_round_ms;
    }
    return g->next_round_ms;
}

/* ---- questions -------------------------------------------------------------------------- */

bool
gossip_may_sign(const struct gossip *g, struct view origin)
{
    char name[ORIGIN_CHARS_MAX + 1];
    if (origin.count > ORIGIN_CHARS_MAX) {
        return false;
    }
    memcpy(name, origin.bytes, origin.count);
    name[origin.count] = '\0';
    return signgate_state(&g->gate, name) == SIGNGATE_OPEN;
}

bool
gossip_settled(const struct gossip *g)
{
    for (size_t i = 0; i < g->log_count; i++) {
        if (g->logs[i]->floor > g->logs[i]->floor_stored && !g->logs[i]->frozen) {
            return false;
        }
    }
    return !g->witness || g->gate.options.clean || g->gate.options.born || g->floors_known;
}

const struct signgate *
gossip_gate(const struct gossip *g)
{
    return &g->gate;
}

int64_t
gossip_heard_s(const struct gossip *g, const char *institution)
{
    const struct gossip_member *m = member_find(g, institution);
    return m == NULL ? 0 : g->dials[m - g->members].heard_s;
}

uint64_t
gossip_shown_members(const struct gossip *g, const char *institution)
{
    const struct gossip_member *m = member_find(g, institution);
    return m == NULL ? 0 : g->dials[m - g->members].shown[1].version; /* root comes first */
}

bool
gossip_fails(const struct gossip *g, const char *institution)
{
    const struct gossip_member *m = member_find(g, institution);
    return m != NULL && g->dials[m - g->members].pause_ms > 0;
}

bool
gossip_misses(const struct gossip *g, const char *institution)
{
    const struct gossip_member *m = member_find(g, institution);
    if (m == NULL || m->left) {
        return false;
    }

    /* A member without an address cannot be dialled, but in a small network it dials everybody.
     */
    const bool should_dial_us =
        m->address_count == 0 && g->member_count - 1 <= GOSSIP_SESSIONS_ALL_MAX;
    return should_dial_us || gossip_fails(g, institution);
}

size_t
gossip_log_count(const struct gossip *g)
{
    return g->log_count;
}

void
gossip_log_get(const struct gossip *g, size_t number, struct gossip_log_state *out)
{
    assert(number < g->log_count);
    const struct glog *log = g->logs[number];
    uint64_t wanted = log->wanted.size > log->target.size ? log->wanted.size : log->target.size;
    wanted = log->far ? log->size : wanted; /* nothing of it is missing */
    *out = (struct gossip_log_state){
        .origin = log->origin,
        .size = log->size,
        .head_size = log->head_size,
        .wanted_size = wanted > log->head_size ? wanted : log->head_size,
        .cosigned_size = log->cosigned_size,
        .cosigned_by = log->cosigned_n,
        .offered_size = log->offered_size > log->cosigned_size ? log->offered_size : 0,
        .offered_by = log->offered_size > log->cosigned_size ? log->offered_n : 0,
        .own = log->own,
        .frozen = log->frozen,
        .unlinked = !log_is_linked(g, log),
        .misfit = log->misfit,
        .waits = log->waits,
        .changed_s = log->changed_s,
        .known = log->has_head || log->far,
        .far = log->far,
        .digest_to = log->digests.to,
        .digest_until_s = log->digests.until_s,
        .records_to = record_wanted(g, log) ? log->records_to_stored : log->size,
    };
}

bool
gossip_is_head(struct gossip *g, struct view origin, struct view note, int64_t now_s)
{
    struct witness_head head;
    struct origin parts;
    struct glog *log = log_find(g, origin);
    if (log != NULL) {
        return witness_open(note, origin, log_keys(g, log), now_s, &head) == STATUS_OK;
    }
    char name[ORIGIN_CHARS_MAX + 1] = "";
    struct witness_keys *keys = xcalloc(1, sizeof *keys);
    bool is =
        origin_parse(origin, &parts) == STATUS_OK && strcmp(parts.network, g->network) == 0;
    if (is) {
        struct witness_author author;
        memcpy(name, origin.bytes, origin.count);
        witness_author_keys(member_find(g, parts.institution), name, &author);
        witness_keys_of_log(&author, parts.institution, &g->witnesses, keys);
        is = witness_open(note, origin, keys, now_s, &head) == STATUS_OK;
    }
    free(keys);
    return is;
}

void
gossip_witness_heard(struct gossip *g, const char *origin, const char *witness, bool cosigned)
{
    struct gdial *d = member_dial(g, witness);
    signgate_heard(&g->gate, origin, witness);
    if (d != NULL) {
        d->told = d->told || cosigned;
    }
}

size_t
gossip_peer_count(const struct gossip *g)
{
    return g->peer_count;
}

void
gossip_peer_get(const struct gossip *g, size_t number, struct gossip_peer_state *out)
{
    assert(number < g->peer_count);
    const struct gpeer *p = &g->peers[number];
    *out = (struct gossip_peer_state){.institution = p->institution,
                                      .session = p->session,
                                      .outstanding = p->outstanding,
                                      .strikes = p->strikes,
                                      .silent = p->silent};
}
