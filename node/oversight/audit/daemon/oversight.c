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
#include "store/kv.h"

enum {
    PERIOD_MS = 10 * 60 * 1000,
    RETRY_MS = 60 * 1000,
    STORED_BYTES = 8 + HASH_BYTES + 4 * 8
};

/* The totals of our own decisions under one quality document. */
struct totals {
    uint64_t version;
    struct hash document;
    uint64_t entries, count, recognized, untold;
};

struct oversight {
    bool is_known;
    struct totals totals;
    int64_t due_ms;               /* when the worker runs next */
    char error[FILE_ERROR_CHARS]; /* why its last run failed, or "" */
};

static const char NAME[] = "quality";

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
    return store_kv_put(txn, SPACE_IMPACT, text_view(rpc->network->name), text_view(NAME),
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
    const struct totals now = {.version = quality->version,
                               .document = quality->hash,
                               .entries = (uint64_t)json_number(given, "entries"),
                               .count = (uint64_t)json_number(given, "count"),
                               .recognized = (uint64_t)json_number(given, "recognized"),
                               .untold = (uint64_t)json_number(given, "untold")};
    const bool is_news = is_behind(rpc->network) || now.count != before.count;
    state->totals = now;
    state->is_known = true;
    if (is_news && now.count > 0 && rpc->engine->daemon) {
        say_rows(rpc->network, &now, json_object_get(rpc->args, "rows"));
    }

    const bool has_changed =
        is_news || now.recognized != before.recognized || now.untold != before.untold;
    return has_changed ? STATUS_OK : rpc_end(rpc, 0);
}

/* Add who made a decision, and in which visit.  Of a clinic's, add only the clinic. */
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

    struct pb_box box;
    Hr__Kept *kept;
    pb_box_init(&box);
    if (kept_get(txn, network->ledger_key, log.id, entry, &box.arena, NULL, &kept) ==
        STATUS_OK) {
        json_set_text(names, "person", kept->person);
        json_set_text(names, "encounter", kept->encounter);
    }
    pb_close(&box);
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
                                   .extent = (int64_t)(totals->count + totals->recognized)},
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
                                           .worker = "oversight",
                                           .has_work = has_work};
