/* source/daemon/source_calls.c: the calls by which an import or a poll keeps a source's
 * register.
 *
 * Each call names a `source`.  The blobs are encoded sightings, unless stated otherwise.
 *   source-state    merges `poll` into the state of each network, and answers with the latest
 *                   state and `networks`: [{name, fed, ready}]
 *   source-compare  answers with one blob: a `struct compared` for each sighting
 *   source-settle, source-count
 *   source-vanish   its blobs are keys; with `keep`, nothing is withdrawn
 *   source-miss     its blobs are the keys of vanished reports that await the operator's answer
 *   source-end      withdraws the stand-ins of a removed database, and answers with `withdrew`
 *   source-recent   its blob is a place; answers with one blob of the next `struct recent`
 *   source-wordings answers with `wordings`, those of all networks that await an answer
 *   source-orphans  names none; answers with {NAME: the end of its last counted day} for the
 *                   sources without a profile, because release 0.6.0 did not note a removal */
#include "proto/base.h"
#include "proto/day.h"

#include "node/core/engine/rpc.h"
#include "node/results/publish/claims.h"
#include "node/results/publish/daemon/outbox.h"
#include "node/results/publish/daemon/publishing.h"
#include "node/results/publish/daemon/targets.h"
#include "node/results/publish/journal/settings.h"
#include "node/results/source/daemon/sources.h"
#include "node/results/source/register.h"
#include "node/results/source/wordings.h"
#include "store/cursor.h"
#include "store/index.h"

enum { RECENT_AT_ONCE = 2000 };

struct source_job {
    struct job job;
    struct network *network;
    struct call call;
    struct call_sink *sink;
    json_t *state;
    bool withdrew;
    bool paused;
    struct compared compared[];
};

static bool
is_call(const struct call *call, const char *command)
{
    return strcmp(call->command, command) == 0;
}

static bool
may_withdraw(const struct call *call)
{
    return is_call(call, "source-compare") || is_call(call, "source-vanish") ||
           is_call(call, "source-miss") || is_call(call, "source-end");
}

static enum status
write_blob(struct source_job *job, struct source_register *sources, size_t index)
{
    const struct call *call = &job->call;
    struct sighting sighting;
    if (is_call(call, "source-vanish") && call->blobs[index].count == SIGHTING_KEY_BYTES) {
        return register_vanish(sources, call->blobs[index].bytes,
                               !json_flag(call->args, "keep"));
    }
    if (is_call(call, "source-miss") && call->blobs[index].count == SIGHTING_KEY_BYTES) {
        return register_miss(sources, call->blobs[index].bytes);
    }
    if (!sighting_decode(call->blobs[index], true, &sighting)) {
        return STATUS_MALFORMED;
    }
    if (is_call(call, "source-compare")) {
        return register_compare(sources, sighting, json_flag(call->args, "retry"),
                                &job->compared[index]);
    }
    if (json_flag(call->args, "recounts")) {
        return register_recount(sources, &sighting);
    }

    return is_call(call, "source-settle") ? register_settle(sources, &sighting)
                                          : register_count(sources, sighting);
}

static enum status
write_call(struct store_txn *txn, void *ctx)
{
    struct source_job *job = ctx;
    struct source_register sources =
        sources_register(job->network, txn, json_text(job->call.args, "source"));
    job->paused = may_withdraw(&job->call) && !is_call(&job->call, "source-end") &&
                  settings_admit(txn, sources.network, sources.source) == STATUS_NOT_YET;
    if (job->paused) {
        return STATUS_NOT_YET;
    }

    TRY(register_load(&sources));
    json_decref(job->state);
    job->state = sources.state;
    sources.profile_changed = json_flag(job->call.args, "profile_changed");
    sources.hold_below = json_number(job->call.args, "hold_below");
    sources.aged_until_day = json_number(job->call.args, "aged_until_day");
    sources.keeps_lost_rows = json_flag(job->call.args, "keep") && sources.hold_below == 0;
    if (may_withdraw(&job->call) || is_call(&job->call, "source-settle")) {
        TRY(job->network->current_key == NULL
                ? STATUS_UNAVAILABLE
                : engine_publisher(job->network, txn, &sources.publisher));
    }

    const uint64_t appended = sources.publisher == NULL ? 0 : sources.publisher->appended;
    for (size_t i = 0; i < job->call.blob_count; i++) {
        TRY(write_blob(job, &sources, i));
    }

    TRY(is_call(&job->call, "source-end") ? register_end_waiting(&sources) : STATUS_OK);
    job->withdrew = sources.publisher != NULL && sources.publisher->appended > appended;
    if (sources.has_news) {
        TRY(feeds_note(txn, sources.network, sources.source, sources.now_s));
    }
    return register_save(&sources);
}

static void
call_done(void *ctx, enum status st)
{
    struct source_job *job = ctx;
    struct call_sink *sink = job->sink;
    char why[ENGINE_ROOM_CHARS];
    if (st != STATUS_OK) {
        engine_note(sink, CALL_NOT_STORED, "{s:s}", "why",
                    job->paused ? settings_paused_text()
                                : engine_why(job->network->engine, st, why));
    } else if (is_call(&job->call, "source-compare")) {
        sink->blob(sink->ctx, "compared",
                   (struct view){(const uint8_t *)job->compared,
                                 job->call.blob_count * sizeof *job->compared});
    } else if (is_call(&job->call, "source-end")) {
        engine_answer(sink, json_pack("{s:b}", "withdrew", job->withdrew));
    }

    if (st == STATUS_OK && job->withdrew) {
        job->network->pub.dirty = true;
    }

    json_decref(job->state);
    free(job);
    sink->done(sink->ctx, st == STATUS_OK ? 0 : 2);
}

static bool
names_source(const struct call *call, struct call_sink *sink)
{
    if (strlen(json_text(call->args, "source")) > PROFILE_NAME_BYTES_MAX) {
        engine_fail(sink, CALL_STORE, "{s:i}", "why", (int)STATUS_TOO_BIG);
        return false;
    }
    return true;
}

/* Return whether a clinic's access token is used for a source that the clinic does not own.  A
 * clinic may post in the layout of a shared source, but that source's counts and notices belong
 * to the host. */
static bool
is_clinic_at_hosts_source(const struct network *network, const json_t *args)
{
    if (!json_has_text(args, "token") || !json_has_text(args, "member")) {
        return false;
    }
    const struct profile *profile =
        profiles_find(sources_profiles(network->engine), text_view(json_text(args, "source")));
    const char *owner = profile == NULL ? NULL : profile->constants[FIELD_INSTITUTION];
    return owner == NULL || !json_says(args, "member", owner);
}

static void
on_write(struct network *network, const struct call *call, struct call_sink *sink)
{
    if (is_clinic_at_hosts_source(network, call->args)) {
        sink->done(sink->ctx, 0);
        return;
    }
    if (!names_source(call, sink) ||
        (may_withdraw(call) && !engine_may_publish(network, sink))) {
        return;
    }

    struct source_job *source_job =
        xcalloc(1, sizeof *source_job + call->blob_count * sizeof *source_job->compared);
    source_job->network = network;
    source_job->call = *call;
    source_job->sink = sink;
    engine_write(network->engine, &source_job->job, STORE_PUBLISH,
                 1024 * (call->blob_count + 16), write_call, call_done, source_job);
}

static void
on_count(struct engine *engine, const struct call *call, struct call_sink *sink)
{
    struct network *lead = targets_require_lead(engine, call, sink);
    if (lead != NULL) {
        on_write(lead, call, sink);
    }
}

static int64_t
polled_s(const json_t *state)
{
    return json_number(json_object_get(state, "poll"), "polled");
}

static enum status
write_state(struct rpc *rpc, struct store_txn *txn)
{
    struct engine *engine = rpc->engine;
    const struct network *lead = targets_require_lead(engine, rpc->call, rpc->sink);
    if (lead == NULL || !names_source(rpc->call, rpc->sink)) {
        return STATUS_REFUSED;
    }

    json_auto_t *change = json_pack("{s:O*}", "poll", json_object_get(rpc->args, "poll"));
    json_auto_t *networks = json_array(), *latest = NULL;
    for (size_t i = 0; i < engine->network_count; i++) { /* Start with the lead network. */
        struct network *network =
            &engine->networks[((size_t)(lead - engine->networks) + i) % engine->network_count];
        struct source_register source =
            sources_register(network, txn, json_text(rpc->args, "source"));
        TRY(register_load(&source));
        json_auto_t *state = source.state;
        json_object_update_recursive(state, change);
        TRY(register_save(&source));
        if (latest == NULL || polled_s(state) > polled_s(latest)) {
            json_decref(latest);
            latest = json_incref(state);
        }
        json_array_append_new(
            networks,
            json_pack("{s:s,s:b,s:b}", "name", network->name, "fed",
                      config_publishes_to(engine->config, network->name), "ready",
                      targets_is_open(network, txn) && !outbox_has_reports(network, txn)));
    }

    json_object_set(latest, "networks", networks);
    return rpc_answer(rpc, json_incref(latest));
}

/* Handle "source-end".  If the network has no stand-ins to withdraw, succeed even if the node
 * cannot publish. */
static void
on_end(struct network *network, const struct call *call, struct call_sink *sink)
{
    struct store_txn *txn = NULL;
    enum status st = store_begin_read(network->engine->store, &txn);
    THEN(st, store_kv_any(txn, SPACE_STAND_INS, network->name));
    store_abort(txn);
    if (st == STATUS_NOT_FOUND) {
        sink->done(sink->ctx, 0);
        return;
    }
    on_write(network, call, sink);
}

static enum status
list_orphans(struct rpc *rpc, struct store_txn *txn)
{
    const struct profiles *all = sources_profiles(rpc->engine);
    json_t *orphans = json_object();
    enum status st = sources_are_readable(rpc->engine) ? STATUS_OK : STATUS_MALFORMED;
    for (size_t i = 0; i < rpc->engine->network_count; i++) {
        THEN(st, register_list_sources(txn, rpc->engine->networks[i].name, orphans));
    }
    for (size_t i = 0; i < all->count; i++) {
        (void)json_object_del(orphans, all->at[i]->name);
    }
    engine_answer(rpc->sink, orphans);
    return st;
}

struct dating {
    struct store_txn *txn;
    int64_t day;
};

static bool
take_day(void *ctx, uint32_t log, uint64_t leaf)
{
    struct dating *dating = ctx;
    struct ledger_row row;
    const bool known = ledger_get(dating->txn, log, leaf, &row) == STATUS_OK && row.day != 0;
    dating->day = known ? row.day : dating->day;
    return !known;
}

static enum status
list_recent(struct source_register *sources, struct view after, struct call_sink *sink)
{
    struct recent list[RECENT_AT_ONCE] = {0};
    uint8_t place[SIGHTING_PLACE_BYTES];
    struct sighting sighting;
    size_t count = 0;
    enum status st = STATUS_OK;
    memcpy(place, after.bytes, sizeof place);
    while (count < RECENT_AT_ONCE &&
           (st = register_next(sources, place, &sighting)) == STATUS_OK) {
        const bool reached_log = sighting.counted.fate == FATE_PUBLISHED ||
                                 sighting.counted.fate == FATE_IN_TRANSIT ||
                                 fate_keeps_published(sighting.counted.fate);
        struct dating dating = {
            sources->txn,
            (sighting.reported_s != 0 ? sighting.reported_s : sighting.sent_s) / DAY_S};
        uint8_t handle[HANDLE_BYTES];
        TRY(claims_handle(sources->txn, sources->network, place + 8, handle));
        TRY(store_index_find(sources->txn, handle, take_day, &dating));
        list[count] = (struct recent){.first = sighting.first,
                                      .day = dating.day,
                                      .group = sighting.group,
                                      .published = reached_log && sighting.shape.count > 0};
        memcpy(list[count++].place, place, sizeof place);
    }

    sink->blob(sink->ctx, "recent", (struct view){(const uint8_t *)list, count * sizeof *list});
    return st == STATUS_NOT_FOUND ? STATUS_OK : st;
}

static enum status
on_recent(struct rpc *rpc, struct store_txn *txn)
{
    if (!names_source(rpc->call, rpc->sink)) {
        return STATUS_REFUSED;
    }
    struct source_register sources =
        sources_register(rpc->network, txn, json_text(rpc->args, "source"));
    const bool has_place =
        rpc->call->blob_count == 1 && rpc->call->blobs[0].count == SIGHTING_PLACE_BYTES;
    return has_place ? list_recent(&sources, rpc->call->blobs[0], rpc->sink) : STATUS_MALFORMED;
}

static enum status
list_wordings(struct rpc *call, struct store_txn *txn)
{
    const struct profile *profile = profiles_find(sources_profiles(call->engine),
                                                  text_view(json_text(call->args, "source")));
    json_auto_t *all = json_array();
    for (size_t i = 0; profile != NULL && i < call->engine->network_count; i++) {
        struct source_register source =
            sources_register(&call->engine->networks[i], txn, profile->name);
        TRY(register_load(&source));
        json_auto_t *unanswered = wordings_unanswered(source.state, profile, source.now_s);
        json_array_extend(all, unanswered);
        json_decref(source.state);
    }
    return rpc_answer(call, json_pack("{s:O}", "wordings", all));
}

static const struct part_call calls[] = {
    {"source-state", .write = write_state, .purpose = STORE_PUBLISH, .bytes = 16384,
     .failure = CALL_NOT_STORED, .without_network = true, .appends_no_entry = true},
    {"source-compare", .network = on_write},
    {"source-settle", .network = on_write},
    {"source-count", .engine = on_count, .for_clinics = true},
    {"source-vanish", .network = on_write},
    {"source-miss", .network = on_write},
    {"source-orphans", .read = list_orphans, .without_network = true, .appends_no_entry = true,
     .for_clinics = true},
    {"source-wordings", .read = list_wordings, .without_network = true,
     .appends_no_entry = true, .for_clinics = true},
    {"source-end", .network = on_end},
    {"source-recent", .read = on_recent, .appends_no_entry = true},
    {0}};

const struct part engine_source_calls_part = {.calls = calls};
