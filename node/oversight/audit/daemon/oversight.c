/* audit/daemon/oversight.c: schedules the worker that keeps the lists of lists/lists_io.h, and
 * raises the task about decisions that relied on quality facts which no longer hold.
 *
 * The daemon reads no log for this.  Whoever has updated the lists reports their totals, which
 * the store keeps for the next start. */
#include "proto/base.h"

#include "node/core/engine/parts.h"
#include "node/core/engine/rpc.h"
#include "node/core/engine/warnings.h"
#include "node/core/logs/kept.h"
#include "node/core/logs/parties.h"
#include "node/exchange/recall/daemon/all_networks.h"
#include "node/exchange/recall/daemon/recall.h"
#include "node/oversight/audit/impact.h"
#include "node/oversight/audit/lists/lists_io.h"
#include "proto/bigend.h"
#include "proto/json/json_set.h"
#include "store/kv.h"

enum {
    PERIOD_MS = 10 * 60 * 1000,
    RETRY_MS = 60 * 1000,
    /* So long after a decision its physician may still accept it, so the worker hurries. */
    OPEN_VISIT_S = 86400,
    HURRY_MS = 10 * 1000,
    STORED_BYTES = 8 + HASH_BYTES + 4 * 8
};

/* The totals of our own decisions under one quality document. */
struct totals {
    uint64_t version;
    struct hash document;
    uint64_t entries, count, recognized, untold;
    uint64_t ever_recognized; /* as lists_count_ever_recognized; UINT64_MAX: not known */
    uint64_t extent;          /* of the task, which returns after "Noted" when this changes */
};

struct oversight {
    bool is_known;
    struct totals totals;
    int64_t due_ms;                  /* when the worker runs next */
    int64_t began_ms;                /* when it ran last */
    char newest[CHARTER_TIME_CHARS]; /* the time of the newest row, or "" */
    char error[FILE_ERROR_CHARS];    /* why its last run failed, or "" */
};

static const char NAME[] = "quality", EXTENT[] = "extent", EVER_RECOGNIZED[] = "recognized";

extern const struct part engine_oversight_part;

static struct oversight *
state_of(const struct network *network)
{
    return network_state(network, &engine_oversight_part);
}

static const struct charter_header *
quality_of(const struct network *network)
{
    const struct charter_document *quality =
        network->charter == NULL ? NULL : charter_document(network->charter, CHARTER_QUALITY);
    return quality == NULL ? NULL : &quality->header;
}

/* Whether there is a quality document that the totals do not follow yet. */
static bool
is_behind(const struct network *network)
{
    const struct oversight *state = state_of(network);
    const struct charter_header *quality = quality_of(network);
    return quality != NULL &&
           (!state->is_known || !hash_equal(&quality->hash, &state->totals.document));
}

/* ---- the stored totals ---- */

static enum status
write_totals(struct rpc *rpc, struct store_txn *txn)
{
    const struct totals *totals = &state_of(rpc->network)->totals;
    uint8_t bytes[STORED_BYTES];
    put_be64(bytes, totals->version);
    memcpy(bytes + 8, totals->document.bytes, HASH_BYTES);
    put_be64(bytes + 8 + HASH_BYTES, totals->entries);
    put_be64(bytes + 16 + HASH_BYTES, totals->count);
    put_be64(bytes + 24 + HASH_BYTES, totals->recognized);
    put_be64(bytes + 32 + HASH_BYTES, totals->untold);

    const struct view network = text_view(rpc->network->name);
    TRY(store_kv_put_u64(txn, SPACE_IMPACT, network, text_view(EXTENT), totals->extent));
    TRY(store_kv_put_u64(txn, SPACE_IMPACT, network, text_view(EVER_RECOGNIZED),
                         totals->ever_recognized));
    return store_kv_put(txn, SPACE_IMPACT, network, text_view(NAME),
                        (struct view){bytes, sizeof bytes});
}

static bool
read_totals(const struct network *network, struct store_txn *txn, struct totals *out)
{
    struct view row;
    if (store_kv_get(txn, SPACE_IMPACT, text_view(network->name), text_view(NAME), &row) !=
            STATUS_OK ||
        row.count != STORED_BYTES) {
        return false;
    }

    out->version = get_be64(row.bytes);
    memcpy(out->document.bytes, row.bytes + 8, HASH_BYTES);
    out->entries = get_be64(row.bytes + 8 + HASH_BYTES);
    out->count = get_be64(row.bytes + 16 + HASH_BYTES);
    out->recognized = get_be64(row.bytes + 24 + HASH_BYTES);
    out->untold = get_be64(row.bytes + 32 + HASH_BYTES);

    const struct view name = text_view(network->name);
    enum status st = store_kv_get_u64(txn, SPACE_IMPACT, name, text_view(EXTENT), &out->extent);
    THEN(st, store_kv_get_u64(txn, SPACE_IMPACT, name, text_view(EVER_RECOGNIZED),
                              &out->ever_recognized));
    if (st != STATUS_OK || out->extent == 0) {
        /* Release 0.17.0 stored neither, and its task had this extent. */
        out->extent = out->count + out->recognized;
        out->ever_recognized = UINT64_MAX;
    }
    return true;
}

/* ---- when the worker runs ---- */

static enum status
on_open(struct network *network, struct store_txn *txn)
{
    struct oversight *state = state_of(network);
    const struct charter_header *quality = quality_of(network);
    *state = (struct oversight){0};
    state->is_known = quality != NULL && read_totals(network, txn, &state->totals) &&
                      hash_equal(&quality->hash, &state->totals.document);

    char path[FILE_PATH_CHARS_MAX];
    lists_path(network->engine->path, network->name, path);
    const bool lacks_lists = quality != NULL && !file_changed(path, &(struct file_seen){0});
    state->due_ms = is_behind(network) || lacks_lists ? 0 : net_time_ms() + PERIOD_MS;
    return STATUS_OK; /* Totals that could not be read are counted again. */
}

static void
on_changed(struct network *network, unsigned what)
{
    if ((what & (CHANGED_CHARTER | CHANGED_QUALITY)) != 0 && is_behind(network)) {
        state_of(network)->due_ms = 0;
    }
}

/* A new entry of ours may accept a recent decision that is on the list. */
static void
on_signed_head(struct network *network, const struct own_log *log)
{
    struct oversight *state = state_of(network);
    char oldest_open[CHARTER_TIME_CHARS];
    if (log != &network->exch || state->newest[0] == '\0') {
        return;
    }

    charter_time_text(engine_now_ms() / 1000 - OPEN_VISIT_S, oldest_open);
    if (strcmp(state->newest, oldest_open) >= 0 && state->due_ms > state->began_ms + HURRY_MS) {
        state->due_ms = state->began_ms + HURRY_MS;
    }
}

static bool
has_work(const struct engine *engine)
{
    for (size_t i = 0; i < engine->network_count; i++) {
        const struct network *network = &engine->networks[i];
        if (network->charter != NULL && net_time_ms() >= state_of(network)->due_ms) {
            return true;
        }
    }
    return false;
}

/* ---- calls ---- */

/* Answer with what a reader of the lists must know.  The worker says that it `begins`. */
static enum status
tell_facts(struct rpc *rpc, struct store_txn *txn)
{
    const struct network *network = rpc->network;
    (void)txn;
    if (json_flag(rpc->args, "needs_quality") && quality_of(network) == NULL) {
        return rpc_refuse(rpc, 2, CALL_NO_QUALITY, NULL);
    }
    if (json_flag(rpc->args, "begins")) {
        state_of(network)->began_ms = net_time_ms();
        state_of(network)->due_ms = net_time_ms() + PERIOD_MS;
    }

    return rpc_answer(rpc,
                      json_pack("{s:s,s:s,s:s,s:I,s:I}", "network", network->name,
                                "institution", rpc->engine->institution, "pub",
                                network->pub.origin, "now_ms", (json_int_t)engine_now_ms(),
                                "hours", (json_int_t)engine_recall_hours(network, rpc->args)));
}

/* Write the newest rows to the daemon's log.  They contain no patient data. */
static void
say_rows(const struct network *network, const struct totals *totals, const json_t *rows)
{
    engine_say(network->engine,
               "%s: by quality %" PRIu64 ", %" PRIu64
               " recorded decisions would be weaker today, %" PRIu64
               " of them recognized since",
               network->name, totals->version, totals->count, totals->recognized);
    JSON_EACH (row, rows) {
        char line[IMPACT_LINE_CHARS];
        impact_line(row, line);
        engine_say(network->engine, "%s: relied on a quality result: %s", network->name, line);
    }
    if (totals->count > json_array_size(rows)) {
        engine_say(network->engine, "%s: and %" PRIu64 " more: huren charter impact",
                   network->name, totals->count - json_array_size(rows));
    }
}

/* Whether a physician has accepted a decision of which the operator may not know yet. */
static bool
has_new_acceptances(const struct totals *before, const struct totals *now)
{
    /* A list that was made anew counts from the start, and so cannot tell. */
    const bool is_made_anew = now->ever_recognized < before->ever_recognized;
    const bool is_replayed = !hash_equal(&now->document, &before->document);
    return now->recognized > before->recognized ||
           now->ever_recognized > before->ever_recognized ||
           (is_made_anew && is_replayed && now->recognized > 0);
}

static uint64_t
next_extent(const struct totals *before, const struct totals *now)
{
    if (before->extent == 0) {
        return now->count + now->recognized;
    }
    return before->extent + has_new_acceptances(before, now);
}

/* Take the result of an update: its "error", or the "totals" and newest "rows" of our own
 * decisions.  Only totals that have changed are written. */
static enum status
take_report(struct rpc *rpc, struct store_txn *txn)
{
    struct oversight *state = state_of(rpc->network);
    (void)txn;
    snprintf(state->error, sizeof state->error, "%s", json_text(rpc->args, "error"));
    if (state->error[0] != '\0') {
        state->due_ms = net_time_ms() + RETRY_MS;
    }

    const struct charter_header *quality = quality_of(rpc->network);
    const json_t *given = json_object_get(rpc->args, "totals");
    if (quality == NULL ||
        (uint64_t)json_number(given, "quality_version") != quality->version) {
        return rpc_end(rpc, 0);
    }

    const struct totals before = state->totals;
    struct totals now = {.version = quality->version,
                         .document = quality->hash,
                         .entries = (uint64_t)json_number(given, "entries"),
                         .count = (uint64_t)json_number(given, "count"),
                         .recognized = (uint64_t)json_number(given, "recognized"),
                         .untold = (uint64_t)json_number(given, "untold")};
    now.ever_recognized = (uint64_t)json_number(rpc->args, "ever_recognized");
    now.extent = next_extent(&before, &now);
    const json_t *rows = json_object_get(rpc->args, "rows");
    snprintf(state->newest, sizeof state->newest, "%s",
             json_text(json_array_get(rows, 0), "at"));

    const bool is_news = is_behind(rpc->network) || now.count != before.count;
    state->totals = now;
    state->is_known = true;
    if (is_news && now.count > 0 && rpc->engine->daemon) {
        say_rows(rpc->network, &now, rows);
    }

    const bool has_changed = is_news || now.recognized != before.recognized ||
                             now.untold != before.untold ||
                             now.ever_recognized != before.ever_recognized;
    return has_changed ? STATUS_OK : rpc_end(rpc, 0);
}

/* Set "person" and "encounter" to what is kept of an entry, unless they are set. */
static void
add_kept(const struct network *network, struct store_txn *txn, const char *origin,
         uint64_t entry, json_t *names)
{
    struct store_log log;
    struct pb_box box;
    Hr__Kept *kept;
    pb_box_init(&box);
    if (store_log_find(txn, text_view(origin), &log) == STATUS_OK &&
        kept_get(txn, network->ledger_key, log.id, entry, &box.arena, NULL, &kept) ==
            STATUS_OK) {
        json_auto_t *found = json_object();
        json_set_stated(found, "person", kept->person);
        json_set_stated(found, "encounter", kept->encounter);
        json_object_update_missing(names, found);
    }
    pb_close(&box);
}

/* Add the visit of a decision, and who recorded its outcome or else looked it up.  Of a
 * clinic's, add only the clinic. */
static void
add_user(const struct network *network, struct store_txn *txn, const json_t *row, json_t *names)
{
    const uint64_t entry = (uint64_t)json_number(row, "entry");
    struct store_log log;
    struct parties parties;
    if (store_log_find(txn, text_view(json_text(row, "exch")), &log) != STATUS_OK ||
        !parties_read(txn, log.id, entry, &parties)) {
        return;
    }
    if (parties.member[0] != '\0') {
        json_set_text(names, "person", warning_member_name(network->charter, parties.member));
        return;
    }

    add_kept(network, txn, json_text(row, "outcome_exch"),
             (uint64_t)json_number(row, "outcome_entry"), names);
    add_kept(network, txn, json_text(row, "exch"), entry, names);
}

/* Answer with the names that belong to each of the "rows" of the list of decisions. */
static enum status
name_decisions(struct rpc *rpc, struct store_txn *txn)
{
    JSON_EACH (row, json_object_get(rpc->args, "rows")) {
        json_t *names =
            json_pack("{s:s}", "issuer_name",
                      warning_member_name(rpc->network->charter, json_text(row, "issuer")));
        add_user(rpc->network, txn, row, names);
        TRY(rpc_answer(rpc, names));
    }
    return STATUS_OK;
}

static const struct part_call calls[] = {
    {"oversight-network", .read = tell_facts, .appends_no_entry = true},
    {"oversight-networks", .read = tell_facts, .fan_out = &recall_all_networks,
     .appends_no_entry = true},
    {"oversight-report", .read = take_report, .write = write_totals, .purpose = STORE_EXCHANGE,
     .bytes = 512, .appends_no_entry = true},
    {"decision-names", .read = name_decisions, .appends_no_entry = true},
    {0}};

/* ---- the status ---- */

static void
warn_of_decisions(const struct network *network, const struct totals *totals, json_t *status)
{
    const struct charter_header *quality = quality_of(network);
    warning_raise(status, ENDS_BY_NOTED,
                  (struct warning){WARNING_SOON, "impact",
                                   .since_s = quality == NULL ? 0 : quality->issued_at_s,
                                   .command = "huren charter impact", .in_alarms = true,
                                   .details = "/todo/decisions",
                                   .extent = (int64_t)totals->extent},
                  _("%" PRIu64 " recorded decisions relied on quality results that are no "
                    "longer valid (version %" PRIu64
                    " of the quality record). Physicians accepted %" PRIu64
                    " of them. To list them, run huren charter impact."),
                  totals->count, totals->version, totals->recognized);
}

static void
on_network_status(struct network *network, json_t *status)
{
    const struct oversight *state = state_of(network);
    const struct totals *totals = &state->totals;
    const bool has_failed = state->error[0] != '\0';
    if (has_failed) {
        warning_raise(
            status, ENDS_IN_SHELL,
            (struct warning){WARNING_SOON, "oversight", .command = "huren charter impact"},
            _("The exchange logs could not be read, so decisions after a failed "
              "quality round may be missing from the tasks: %s"),
            state->error);
    }
    if (state->is_known && totals->count > 0) {
        warn_of_decisions(network, totals, status);
    }

    json_t *impact = json_pack("{s:b}", "running",
                               network->engine->daemon && is_behind(network) && !has_failed);
    if (state->is_known) {
        json_set_number(impact, "quality_version", totals->version);
        json_set_number(impact, "entries", totals->entries);
        json_set_number(impact, "count", totals->count);
        json_set_number(impact, "recognized", totals->recognized);
        json_set_number(impact, "untold", totals->untold);
    }
    json_object_set_new(status, "impact", impact);
}

const struct part engine_oversight_part = {.network_bytes = sizeof(struct oversight),
                                           .calls = calls,
                                           .network_status = on_network_status,
                                           .open = on_open,
                                           .changed = on_changed,
                                           .signed_head = on_signed_head,
                                           .worker = "oversight",
                                           .has_work = has_work};
