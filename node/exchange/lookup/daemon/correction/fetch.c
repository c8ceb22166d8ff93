/* lookup/daemon/correction/fetch.c: gets the new version of a used report that was corrected.
 *
 * The node looks the patient up for the items that were used, one report at a time.  The
 * request is logged by both sides like any other, or travels with the next bundle; nothing is
 * decided. */
#include "proto/base.h"
#include "proto/day.h"

#include "crypto/tlog/origin.h"
#include "node/core/digest/collection.h"
#include "node/core/engine/parts.h"
#include "node/exchange/bundle/state.h"
#include "node/exchange/lookup/daemon/correction/correction.h"
#include "node/exchange/recall/daemon/all_networks.h"
#include "node/exchange/recall/proof.h"
#include "node/exchange/recall/watch.h"
#include "store/archive.h"

enum {
    ROWS_AT_ONCE = 16,
    /* The first pause between passes.  It doubles while a correction stays unresolved. */
    PAUSE_MIN_MS = 250,
    PAUSE_MAX_MS = 3600 * 1000
};
/* Stop fetching a correction this long after its notice arrived.  A physician's look-up can
 * still get the new value. */
static const uint64_t GIVE_UP_MS = UINT64_C(90) * DAY_MS;

struct correction_fetch {
    struct network *network; /* NULL until the store has been read */
    int64_t due_ms, pause_ms;
    bool again;              /* An event during this pass calls for another pass. */
    bool open;               /* This pass left a correction unresolved. */
    struct recall_row heard; /* the cursor of this pass over the RECALL_HEARD rows */
    /* Each member that this node acts for makes its own look-up, in the order of their
     * codes. */

    /* Keep the cursor on this recall: `member` has looked it up, and other members may
     * follow. */
    bool stays;
    char member[INSTITUTION_CHARS_MAX + 1];
    bool begun;
    json_t *args; /* the arguments of the running look-up, or NULL if none runs */
    struct call_sink sink;
    /* The arguments of a waiting `recall` call; NULL if `recall-compare` waits. */
    const json_t *waiting_args;
    struct call_sink *waiting; /* the call that waits for the end of the pass, or NULL */
};

extern const struct part engine_correction_part;

static struct correction_fetch *
fetch_state_of(const struct network *network)
{
    return network_state(network, &engine_correction_part);
}

/* Schedule an early pass, after an event that may have made a corrected value available. */
static void
correction_fetch_soon(struct network *network)
{
    struct correction_fetch *fetch = fetch_state_of(network);
    int64_t soon_ms = net_time_ms() + PAUSE_MIN_MS;
    fetch->again = true;
    fetch->pause_ms = PAUSE_MIN_MS;
    fetch->due_ms = fetch->due_ms < soon_ms ? fetch->due_ms : soon_ms;
}

/* ---- the look-up ---- */

/* Note when the issuer was asked in vain, so that it is not asked again at once. */
static enum status
note_tried(const struct lookup_run *run, struct store_txn *txn)
{
    const struct network *network = run->network;
    struct correction_walk walk = {0};
    enum status st = STATUS_OK;
    while (st == STATUS_OK && correction_walk_next(run, txn, &walk)) {
        struct pb_box box;
        pb_box_init(&box);
        const struct correction correction = correction_of(network, txn, &walk.use, &box.arena);
        const bool asked = walk.use.item[0] == '\0' ||
                           lookup_item_place(run->lookup, walk.use.item) != SIZE_MAX;
        if (asked && correction.open && correction.kept->followed != NULL) {
            Hr__Followed followed = *correction.kept->followed;
            followed.tries++;
            followed.tried_ms = run->at_ms;
            followed.print =
                followed.state == CORRECTION_AWAITED ? correction.version : followed.print;
            st = correction_put(network, txn, &walk.use, &followed);
        }
        pb_close(&box);
    }
    return st;
}

static enum status
write_findings(struct store_txn *txn, void *ctx)
{
    struct lookup_run *run = ctx;
    TRY(correction_follow(run, txn));
    TRY(note_tried(run, txn));
    return engine_waiting_write(run, txn);
}

static void
ignore_json(void *ctx, struct view json)
{
    (void)ctx, (void)json;
}

static void
ignore_blob(void *ctx, const char *name, struct view bytes)
{
    (void)ctx, (void)name, (void)bytes;
}

static void
lookup_done(void *ctx, int exit_code)
{
    struct correction_fetch *fetch = ctx;
    (void)exit_code; /* The next pass finds whatever is still unresolved. */
    json_decref(fetch->args);
    fetch->args = NULL;
}

/* ---- what to look up ---- */

/* Return the leaf index of the newest version of a recalled report.  A report that was reissued
 * under a new network key continues in the entry after its withdrawal. */
static uint64_t
newest_version(const struct network *network, struct store_txn *txn,
               const struct recall_row *heard)
{
    struct store_log log;
    const uint64_t reissue = recall_reissued(txn, network->name, heard->origin, heard->leaf);
    uint64_t at = reissue != 0 ? reissue : heard->leaf, by, heard_ms, rest;
    uint8_t what;
    const bool copied = store_log_find(txn, text_view(heard->origin), &log) == STATUS_OK;
    for (int i = 0;
         i < RECALL_VERSIONS_MAX && recall_known(txn, network->name, heard->origin, at, &by,
                                                 &what, &heard_ms) == STATUS_OK;
         i++) {
        struct view entry;
        struct hash sealed;
        bool held;
        const bool goes_on = copied && store_entry_get(txn, log.id, by, &entry) == STATUS_OK &&
                             !candidates_sealed(entry, &sealed, &held) &&
                             recall_rest(txn, log.id, at, by, &rest) == STATUS_OK;
        at = goes_on ? rest : by;
    }
    return at;
}

/* Return whether entry `leaf` is still to arrive in the local copy of its log, since a notice
 * may come before its entry.  Return false if the copy is missing or empty, or if digests cover
 * the entry: the copy then no longer grows, and a look-up gets the entry from another
 * member. */
static bool
awaits_entry(struct store_txn *txn, const char *network, const char *origin, uint64_t leaf)
{
    struct store_log copy;
    struct digest_cover digests;
    if (store_log_find(txn, text_view(origin), &copy) != STATUS_OK || copy.size == 0 ||
        leaf < copy.size) {
        return false;
    }
    return digest_covered(txn, network, text_view(origin), &digests) != STATUS_OK ||
           digests.to <= leaf;
}

enum reach { REACH_NOT, REACH_SUMMARY, REACH_ASKING, REACH_HERE };

/* Return how the newest version of the recalled report can be obtained now. */
static enum reach
new_version_reach(struct network *network, struct store_txn *txn,
                  const struct recall_row *heard)
{
    struct origin origin;
    struct store_log log;
    struct charter_settings settings;
    if (origin_parse(text_view(heard->origin), &origin) != STATUS_OK) {
        return REACH_NOT;
    }

    charter_settings(network->charter, &settings);
    const uint64_t by = newest_version(network, txn, heard);
    bool copied =
        store_log_find(txn, text_view(heard->origin), &log) == STATUS_OK && log.size > 0;
    if (awaits_entry(txn, network->name, heard->origin, by)) {
        return REACH_NOT;
    }

    if (strcmp(origin.institution, network->engine->institution) == 0) {
        /* The issuer is on this node too, but may refuse, so the backoff applies. */
        return REACH_ASKING;
    }
    if (copied && store_record_has(txn, log.id, by) == STATUS_OK) {
        return REACH_HERE;
    }
    if (settings.replication == CHARTER_FULL ||
        bundle_has_courier(txn, network->name, origin.institution, engine_now_ms()) ||
        (network->engine->daemon && engine_session(network, origin.institution) != 0)) {
        return REACH_ASKING;
    }

    return copied && network->engine->daemon && !settings.private_summaries ? REACH_SUMMARY
                                                                            : REACH_NOT;
}

/* Return whether it is time to retry.  The backoff starts at one second and doubles. */
static bool
is_retry_due(const Hr__Followed *followed, uint64_t now_ms)
{
    return followed == NULL || followed->tries == 0 ||
           now_ms >= followed->tried_ms +
                         (UINT64_C(500) << (followed->tries < 24 ? followed->tries : 24));
}

/* Return whether an awaited version has had no look-up yet.  A first one is worthwhile even if
 * only the summary can be read, because that may say that the version is critical. */
static bool
is_untried(const struct correction *correction)
{
    const Hr__Followed *followed = correction->kept->followed;
    return correction->state == CORRECTION_AWAITED &&
           (followed == NULL || followed->print != correction->version);
}

static void
add_item(struct correction_fetch *fetch, const Hr__Kept *kept, const char *member,
         const char *item)
{
    const int order =
        fetch->args == NULL ? 0 : strcmp(member, json_text(fetch->args, "member"));
    if (order > 0 || (fetch->stays && strcmp(member, fetch->member) <= 0)) {
        return;
    }

    if (order < 0) {
        json_decref(fetch->args);
        fetch->args = NULL;
    }
    if (fetch->args == NULL) {
        fetch->args = json_pack("{s:s,s:s,s:s,s:s,s:[]}", "member", member, "type", kept->type,
                                "value", kept->value, "purpose", "treatment", "items");
    }

    json_t *items = json_object_get(fetch->args, "items");
    JSON_EACH (listed, items) {
        if (strcmp(json_string_value(listed), item) == 0) {
            return;
        }
    }

    if (item[0] != '\0' && json_array_size(items) < LOOKUP_ITEMS_MAX) {
        json_array_append_new(items, json_string(item));
    }
}

/* Set fetch->args for a look-up if a used value of the recalled leaf fetch->heard is
 * unresolved, and its new version is here or a request for it is due. */
static void
prepare_lookup(struct correction_fetch *fetch, struct store_txn *txn, uint64_t now_ms)
{
    struct network *network = fetch->network;
    struct recall_row use =
        recall_row_of(RECALL_USE, "", fetch->heard.origin, fetch->heard.leaf);
    const bool may_retry = fetch->waiting == NULL || !network->engine->daemon;
    bool begun = false;

    /* Come back while the correcting entry is missing, because only that entry shows whether it
     * also replaces a version that was already compared. */
    fetch->open =
        fetch->open || awaits_entry(txn, network->name, fetch->heard.origin, fetch->heard.by);
    while (recall_row_next(txn, network->name, RECALL_LEAF, &use, &begun) == STATUS_OK) {
        struct pb_box box;
        pb_box_init(&box);
        const struct correction correction = correction_of(network, txn, &use, &box.arena);
        if (correction.open && correction.kept->value[0] != '\0') {
            enum reach reach = new_version_reach(network, txn, &fetch->heard);
            if (reach == REACH_HERE && correction_is_only_announced(&correction)) {
                reach = REACH_ASKING;
            }
            fetch->open = true;
            const bool is_time = (reach != REACH_NOT && is_untried(&correction)) ||
                                 (may_retry && reach == REACH_ASKING &&
                                  is_retry_due(correction.kept->followed, now_ms));
            if (reach == REACH_HERE || is_time) {
                add_item(fetch, correction.kept, use.who, use.item);
            }
        }
        pb_close(&box);
    }

    fetch->stays = fetch->args != NULL;
    snprintf(fetch->member, sizeof fetch->member, "%s", json_text(fetch->args, "member"));
    if (fetch->args != NULL) {
        /* No item leads to unmapped results.  correction_narrow keeps "all" to the used
         * reports. */
        json_set_flag(fetch->args, "all",
                      json_array_size(json_object_get(fetch->args, "items")) == 0);

        /* Name the report, so that it is opened however many newer ones there are. */
        json_object_set_new(fetch->args, "report",
                            json_sprintf("%s/%" PRIu64, fetch->heard.origin,
                                         newest_version(network, txn, &fetch->heard)));
    }
}

static void
rewind_pass(struct correction_fetch *fetch)
{
    fetch->begun = fetch->stays = fetch->open = fetch->again = false;
    fetch->heard = recall_row_of(RECALL_HEARD, "", "", 0);
}

static void
end_pass(struct correction_fetch *fetch, int64_t now_ms)
{
    fetch->due_ms = fetch->open || fetch->again ? now_ms + fetch->pause_ms : INT64_MAX;
    fetch->pause_ms = fetch->pause_ms < PAUSE_MAX_MS ? 2 * fetch->pause_ms : fetch->pause_ms;
    rewind_pass(fetch);
    struct call_sink *sink = fetch->waiting;
    fetch->waiting = NULL;
    if (sink != NULL && fetch->waiting_args != NULL) {
        engine_recall_list(fetch->network, fetch->waiting_args, sink);
    } else if (sink != NULL) {
        sink->done(sink->ctx, 0);
    }
}

static void
advance_pass(struct correction_fetch *fetch, int64_t now_ms)
{
    struct network *network = fetch->network;
    struct store_txn *txn;
    uint64_t wall_ms = (uint64_t)engine_now_ms();
    enum status st = store_begin_read(network->engine->store, &txn);
    if (st == STATUS_OK) {
        for (int i = 0; st == STATUS_OK && fetch->args == NULL && i < ROWS_AT_ONCE; i++) {
            if (!fetch->stays) {
                st = recall_row_next(txn, network->name, RECALL_ALL, &fetch->heard,
                                     &fetch->begun);
            }
            if (st == STATUS_OK &&
                (fetch->stays || fetch->heard.at_ms + GIVE_UP_MS > wall_ms)) {
                prepare_lookup(fetch, txn, wall_ms);
            }
        }
        fetch->open = fetch->open || store_archive_status(txn) != STATUS_OK;
        store_abort(txn);
    }

    if (fetch->args != NULL) {
        const struct call call = {.command = "lookup", .args = fetch->args};
        engine_lookup_start(network, &call, &fetch->sink, write_findings);
    } else if (st != STATUS_OK) {
        fetch->open = fetch->open || st != STATUS_NOT_FOUND;
        end_pass(fetch, now_ms);
    }
}

/* The call `recall`.  Without a daemon nothing runs in the background, so it first fetches
 * the new values that can be had without the network. */
static void
recall_call(struct network *network, const struct call *call, struct call_sink *sink)
{
    struct correction_fetch *fetch = fetch_state_of(network);
    if (network->engine->daemon || fetch->network == NULL || fetch->waiting != NULL ||
        network->charter == NULL) {
        engine_recall_list(network, call->args, sink);
    } else {
        fetch->waiting_args = call->args;
        fetch->waiting = sink;
        fetch->due_ms = 0;

        /* Usually the pass ends in this loop, without starting a look-up. */
        while (fetch->waiting != NULL && fetch->args == NULL) {
            advance_pass(fetch, net_time_ms());
        }
    }
}

/* The call `recall-compare` ends when the logs have been swept for corrections that came
 * without a notice, and each new version has been compared with the values that were used, or
 * asked for once.  While another call waits, it answers {busy}. */
static void
compare_call(struct network *network, const struct call *call, struct call_sink *sink)
{
    struct correction_fetch *fetch = fetch_state_of(network);
    (void)call;
    if (fetch->waiting != NULL) {
        engine_answer(sink, json_pack("{s:b}", "busy", true));
    }
    if (fetch->network == NULL || fetch->waiting != NULL || network->charter == NULL) {
        sink->done(sink->ctx, 0);
        return;
    }

    recall_sweep_soon(engine_recall_machine(network), net_time_ms());
    rewind_pass(fetch);
    fetch->waiting_args = NULL;
    fetch->waiting = sink;
    fetch->due_ms = 0;
    /* Start the next pass soon, because it makes the retries that this pass skips. */
    fetch->pause_ms = PAUSE_MIN_MS;
}

/* ---- hooks of engine_correction_part ---- */

static int64_t
due_ms(const struct network *network)
{
    const struct correction_fetch *fetch = fetch_state_of(network);
    bool runs = fetch->network != NULL && fetch->args == NULL && network->charter != NULL &&
                (network->engine->daemon || fetch->waiting != NULL);
    const bool awaits_sweep = fetch->waiting != NULL &&
                              recall_is_sweeping(engine_recall_machine(network), net_time_ms());
    return runs && !awaits_sweep ? fetch->due_ms : INT64_MAX;
}

static enum status
on_open(struct network *network, struct store_txn *txn)
{
    struct correction_fetch *fetch = fetch_state_of(network);
    (void)txn;
    *fetch = (struct correction_fetch){
        .network = network,
        .pause_ms = PAUSE_MIN_MS,
        .heard = recall_row_of(RECALL_HEARD, "", "", 0),
        .sink = {fetch, ignore_json, ignore_json, ignore_blob, lookup_done}};
    return STATUS_OK;
}

/* No look-up is running here, because the engine closes the look-ups before this part. */
static void
on_close(struct engine *engine)
{
    for (struct network *network = engine->networks;
         network < engine->networks + engine->network_count; network++) {
        if (fetch_state_of(network)->waiting != NULL) {
            engine_fail(fetch_state_of(network)->waiting, CALL_ENDED, "{}");
        }
        *fetch_state_of(network) = (struct correction_fetch){0};
    }
}

static void
on_peer(struct network *network, const struct net_event *ev)
{
    if (ev->type == NET_UP && fetch_state_of(network)->due_ms != INT64_MAX) {
        correction_fetch_soon(network);
    }
}

static void
on_tick(struct engine *engine, int64_t now_ms)
{
    for (struct network *network = engine->networks;
         network < engine->networks + engine->network_count; network++) {
        if (now_ms >= due_ms(network)) {
            advance_pass(fetch_state_of(network), now_ms);
        }
    }
}

static int64_t
deadline_ms(const struct engine *engine)
{
    int64_t next = INT64_MAX;
    for (const struct network *network = engine->networks;
         network < engine->networks + engine->network_count; network++) {
        next = due_ms(network) < next ? due_ms(network) : next;
    }
    return next;
}

static void
on_changed(struct network *network, unsigned what)
{
    if ((what & CHANGED_RECALLS) != 0) {
        correction_fetch_soon(network);
    }
}

static const struct part_call calls[] = {
    {"recall", .network = recall_call, .fan_out = &recall_all_networks,
     .appends_no_entry = true, .for_clinics = true},
    {"recall-compare", .network = compare_call, .appends_no_entry = true},
    {0}};

const struct part engine_correction_part = {
    .calls = calls,
    .changed = on_changed,
    .network_bytes = sizeof(struct correction_fetch),
    .open = on_open,
    .close = on_close,
    .peer = on_peer,
    .tick = on_tick,
    .deadline_ms = deadline_ms,
};
