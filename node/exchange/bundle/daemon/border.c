#include "node/exchange/bundle/daemon/border.h"

#include "node/core/engine/parts.h"
#include "node/core/logs/heard.h"
#include "node/exchange/bundle/file.h"
#include "node/exchange/bundle/lines.h"
#include "node/exchange/lookup/daemon/letters.h"
#include "node/results/publish/daemon/publishing.h"
#include "node/results/source/daemon/sources.h"
#include "proto/memory.h"
#include "proto/timer.h"

enum { TICK_MS = 1000, LINE_MEMBERS_MAX = 256 };

struct border {
    int64_t ticked_ms;
    /* The sum of the timestamps of the states last forwarded to peers, to detect a change. */
    int64_t passed_sum;
};

extern const struct part engine_border_part;

/* Return whether this node has all entries of this member that the state's maker had, or their
 * digests.  Return false for the maker itself if it says that it lacks results. */
static bool
has_results(const struct network *network, struct store_txn *txn,
            const struct bundle_state *state, const char *institution)
{
    if (state->m->withholds && strcmp(institution, state->m->institution) == 0) {
        return false;
    }

    struct view rest = state->lines, text;
    while (line_take(&rest, &text) == STATUS_OK) {
        struct frontier_line line;
        struct origin origin;
        struct store_log log;
        if (frontier_read(text, &line) != STATUS_OK || line.what != FRONTIER_LOG ||
            origin_parse(line.name, &origin) != STATUS_OK || origin.log != ORIGIN_PUB ||
            strcmp(origin.institution, institution) != 0 || line.number == 0) {
            continue;
        }
        bool held =
            store_log_find(txn, line.name, &log) == STATUS_OK && log.size >= line.number;
        for (size_t i = 0; !held && i < gossip_log_count(network->gossip); i++) {
            struct gossip_log_state known;
            /* Add 1 to digest_to, because the digest itself is the entry that follows its
             * range. */
            gossip_log_get(network->gossip, i, &known);
            held = known.far && text_is(line.name, known.origin) &&
                   known.digest_to + 1 >= line.number;
        }
        if (!held) {
            return false;
        }
    }
    return true;
}

enum status
border_say(struct network *network, struct store_txn *txn, struct pb_arena *memory,
           Hr__State *state)
{
    const int64_t *heard_s;
    TRY(engine_heard(network, txn, &heard_s));
    state->withholds = network->current_key != NULL &&
                       (engine_lacks_results(network, txn) || !engine_is_rebuilt(network, txn));
    state->by_line = pb_new_list(memory, &hr__state_line__descriptor, LINE_MEMBERS_MAX);
    if (state->by_line == NULL) {
        return STATUS_NO_MEMORY;
    }

    for (size_t i = 0; i < network->heard.count && state->n_by_line < LINE_MEMBERS_MAX; i++) {
        const struct coverage_member *member = &network->heard.members[i];
        const int64_t copy_s = network->heard.copy_s[i];
        if (member->session_s != 0 && copy_s > 0 &&
            !coverage_of(&network->heard.us, member).by_drive) {
            Hr__StateLine *line = state->by_line[state->n_by_line++];
            line->institution = charter_member_at(network->charter, i)->institution;
            line->known_until = copy_s < member->session_s ? copy_s : member->session_s;
        }
    }
    return STATUS_OK;
}

static enum status
note_arrival(const struct network *network, struct store_txn *txn, const char *institution)
{
    const int64_t now_s = engine_now_ms() / 1000;
    return heard_note(txn, network->name, institution, HEARD_ARRIVED, now_s, now_s);
}

/* Record what another node's state says of an online member.  Such a member writes no USB
 * drive, so a newer date here counts as the arrival of one. */
static enum status
note_line(struct network *network, struct store_txn *txn, const Hr__StateLine *line)
{
    int64_t known_s;
    TRY(heard_get(txn, network->name, line->institution, HEARD_COMPLETE, engine_now_ms() / 1000,
                  &known_s));
    if (line->known_until > known_s) {
        TRY(note_arrival(network, txn, line->institution));
    }
    return engine_note_heard(network, txn, line->institution, line->known_until);
}

enum status
border_note(struct network *network, struct store_txn *txn, const struct bundle_state *state,
            bool is_new)
{
    const int64_t made_s = (int64_t)(state->m->at_ms / 1000);
    const Hr__MemberRow *us = charter_member(network->charter, network->engine->institution);
    network->heard.at_ms = 0;
    if (is_new) {
        TRY(note_arrival(network, txn, state->m->institution));
    }
    if (has_results(network, txn, state, state->m->institution)) {
        TRY(engine_note_heard(network, txn, state->m->institution, made_s));
    }

    /* Ignore what a former member's state says about other members. */
    const Hr__MemberRow *maker = charter_member(network->charter, state->m->institution);
    const bool is_member = maker != NULL && charter_is_member(maker, engine_now_ms() / 1000);
    if (!is_member || us == NULL || us->n_addresses > 0 ||
        state->m->n_by_line > LINE_MEMBERS_MAX) {
        return STATUS_OK;
    }

    for (size_t i = 0; i < state->m->n_by_line; i++) {
        const Hr__StateLine *line = state->m->by_line[i];
        const Hr__MemberRow *member = charter_member(network->charter, line->institution);
        if (member != NULL && member != us && line->known_until <= made_s &&
            has_results(network, txn, state, line->institution)) {
            TRY(note_line(network, txn, line));
        }
    }
    return STATUS_OK;
}

/* ---- forwarding offline members' states to online peers ---- */

struct state_job {
    struct job job;
    struct network *network;
    size_t message_bytes, line_bytes;
    uint8_t bytes[];
};

static enum status
keep_state(struct store_txn *txn, void *ctx)
{
    const struct state_job *job = ctx;
    struct network *network = job->network;
    const struct mail_place place = engine_mail_place(network);
    struct bundle_state state;
    bool news = false;
    enum status st = bundle_state_open(
        (struct view){job->bytes, job->message_bytes},
        (struct view){job->bytes + job->message_bytes, job->line_bytes}, network->name, &state);
    THEN(st, bundle_state_keep(txn, &state, &news));
    if (news) {
        THEN(st, mail_acknowledged(txn, &place, &state));
        THEN(st, heard_note(txn, network->name, state.m->institution, HEARD_PASSED_ON,
                            place.now_ms / 1000, (int64_t)(state.m->at_ms / 1000)));
    }

    THEN(st, border_note(network, txn, &state, news));
    bundle_state_close(&state);
    return st;
}

static void
queue_state(struct network *network, const struct bundle_state *state)
{
    const size_t bytes = state->message.count + state->lines.count;
    struct state_job *state_job = xcalloc(1, sizeof *state_job + bytes);
    *state_job = (struct state_job){.network = network,
                                    .message_bytes = state->message.count,
                                    .line_bytes = state->lines.count};
    memcpy(state_job->bytes, state->message.bytes, state->message.count);
    if (state->lines.count > 0) {
        memcpy(state_job->bytes + state->message.count, state->lines.bytes, state->lines.count);
    }
    engine_write(network->engine, &state_job->job, STORE_EXCHANGE, 2 * bytes + 8192, keep_state,
                 engine_written, state_job);
}

static bool
is_news(struct network *network, const Hr__State *state)
{
    const size_t place = charter_member_place(network->charter, state->institution);
    const bool known = network->heard.at_ms != 0 && place < network->heard.count &&
                       network->heard.members[place].state_s > (int64_t)(state->at_ms / 1000);
    return !known && strcmp(state->institution, network->engine->institution) != 0;
}

static void
on_state(struct network *network, const struct net_event *ev)
{
    struct bundle_state state;
    if (bundle_state_open(ev->frame.message, ev->frame.raw, network->name, &state) ==
            STATUS_OK &&
        is_news(network, state.m) &&
        bundle_state_check(&state, network->charter, engine_now_ms() / 1000) == STATUS_OK) {
        queue_state(network, &state);
    }
    bundle_state_close(&state);
}

static bool
is_on_drive(const struct network *network, size_t place)
{
    const struct coverage_member *member = &network->heard.members[place];
    return !member->listens && member->state_s != 0 &&
           coverage_of(&network->heard.us, member).by_drive;
}

static bool
pass_states(struct network *network, struct store_txn *txn, uint32_t session)
{
    enum status st = STATUS_OK;
    for (size_t i = 0; st == STATUS_OK && i < network->heard.count; i++) {
        const char *institution = charter_member_at(network->charter, i)->institution;
        struct bundle_state state = {0};
        if (is_on_drive(network, i) &&
            bundle_state_newest(txn, network->name, institution, &state) == STATUS_OK) {
            st = net_send(network->engine->net, session, 0, BUNDLE_STATE, true, state.message,
                          state.lines);
        }
        bundle_state_close(&state);
    }
    return st == STATUS_OK;
}

/* Process a member's stored state again once the results that it lists have arrived, since the
 * state may arrive first. */
static void
date_again(struct network *network, struct store_txn *txn, size_t place)
{
    const char *institution = charter_member_at(network->charter, place)->institution;
    const struct coverage_member *member = &network->heard.members[place];
    struct bundle_state state = {0};
    if (member->complete_s < member->state_s && member->state_s <= network->heard.us.now_s &&
        bundle_state_newest(txn, network->name, institution, &state) == STATUS_OK &&
        (int64_t)(state.m->at_ms / 1000) > member->complete_s &&
        has_results(network, txn, &state, institution)) {
        queue_state(network, &state);
    }
    bundle_state_close(&state);
}

static void
follow_states(struct network *network, struct store_txn *txn)
{
    struct border *border = network_state(network, &engine_border_part);
    int64_t sum = 0;
    bool passed = true;
    for (size_t i = 0; i < network->heard.count; i++) {
        if (is_on_drive(network, i)) {
            sum += network->heard.members[i].state_s;
            date_again(network, txn, i);
        }
    }

    for (size_t i = 0; sum != border->passed_sum && i < gossip_peer_count(network->gossip);
         i++) {
        struct gossip_peer_state peer;
        gossip_peer_get(network->gossip, i, &peer);
        passed &=
            peer.session >= BUNDLE_SESSION_FIRST || pass_states(network, txn, peer.session);
    }
    border->passed_sum = passed ? sum : 0;
}

/* Open a read transaction and refresh network->heard.  Return false, with nothing open, on
 * failure, outside the daemon, without a charter or a peer, or if it is known that no member is
 * offline. */
static bool
begin_read(struct network *network, struct store_txn **txn)
{
    const int64_t *heard_s;
    bool any = network->heard.at_ms == 0;
    for (size_t i = 0; !any && i < network->heard.count; i++) {
        any = is_on_drive(network, i);
    }
    if (!any || !network->engine->daemon || network->charter == NULL ||
        network->gossip == NULL || gossip_peer_count(network->gossip) == 0 ||
        store_begin_read(network->engine->store, txn) != STATUS_OK) {
        return false;
    }
    if (engine_heard(network, *txn, &heard_s) != STATUS_OK) {
        store_abort(*txn);
        return false;
    }
    return true;
}

static void
on_tick(struct engine *engine, int64_t now_ms)
{
    for (struct network *network = engine->networks;
         network < engine->networks + engine->network_count; network++) {
        struct border *border = network_state(network, &engine_border_part);
        struct store_txn *txn;
        if (timer_every(&border->ticked_ms, now_ms, TICK_MS) && begin_read(network, &txn)) {
            follow_states(network, txn);
            store_abort(txn);
        }
    }
}

static void
on_peer(struct network *network, const struct net_event *ev)
{
    struct store_txn *txn;
    if (ev->type == NET_UP && begin_read(network, &txn)) {
        (void)pass_states(network, txn, ev->session);
        store_abort(txn);
    }
}

static const struct part_frame frames[] = {{BUNDLE_STATE, PACE_COUNTED, on_state, NULL}, {0}};

const struct part engine_border_part = {
    .network_bytes = sizeof(struct border), .frames = frames, .tick = on_tick, .peer = on_peer};
