#include "node/results/publish/daemon/outbox.h"

#include "node/results/publish/daemon/snapshot.h"
#include "node/results/publish/daemon/targets.h"
#include "node/results/publish/journal/last_decision.h"
#include "node/results/publish/sealed_io.h"
#include "node/results/publish/standing.h"
#include "proto/bigend.h"
#include "store/cursor.h"

/* This bit is set in all serial numbers except those of opt-outs and opt-ins, which therefore
 * sort first. */
static const uint64_t IN_TURN = UINT64_C(1) << 63;

static const char key_label[] = "huren outbox v1";

bool
outbox_has_reports(const struct network *network, struct store_txn *txn)
{
    return store_kv_any(txn, SPACE_OUTBOX, network->name) != STATUS_NOT_FOUND;
}

static bool
has_request_from(const struct network *network, struct store_txn *txn, uint64_t first)
{
    uint8_t serial[OUTBOX_SERIAL_BYTES];
    struct view name, row;
    put_be64(serial, first);
    const enum status st = store_kv_next(txn, SPACE_OUTBOX, text_view(network->name),
                                         (struct view){serial, sizeof serial}, &name, &row);
    if (st != STATUS_OK) {
        return st != STATUS_NOT_FOUND;
    }
    return name.count < OUTBOX_SERIAL_BYTES || get_be64(name.bytes) < IN_TURN;
}

bool
outbox_has_request(const struct network *network, struct store_txn *txn)
{
    return has_request_from(network, txn, 0);
}

bool
outbox_has_opt_out(const struct network *network, struct store_txn *txn)
{
    struct queued_report report = {0};
    bool has = false;
    while (!has && has_request_from(network, txn, get_be64(report.serial) + 1)) {
        has = outbox_next(network, txn, &report) != STATUS_OK ||
              !json_flag(json_object_get(report.call.args, "opt_out"), "in");
    }
    outbox_close(&report);
    return has;
}

bool
outbox_is_needed(struct network *network, struct store_txn *txn, bool has_others)
{
    const bool is_closed =
        has_others ? !targets_is_open(network, txn) : targets_awaits_policy(network, txn);
    return is_closed || outbox_has_reports(network, txn);
}

static enum status
put_rows(struct store_txn *txn, struct view network, uint64_t turn, struct view sealed)
{
    uint8_t name[OUTBOX_SERIAL_BYTES + 8];
    uint64_t serial;
    TRY(store_kv_get_u64(txn, SPACE_HOME, network, text_view("outbox"), &serial));
    put_be64(name, turn | ++serial);
    for (size_t at = 0; at < sealed.count; at += STORE_KV_VALUE_BYTES_MAX) {
        struct view row = view_from(sealed, at);
        row.count = row.count < STORE_KV_VALUE_BYTES_MAX ? row.count : STORE_KV_VALUE_BYTES_MAX;
        put_be64(name + OUTBOX_SERIAL_BYTES, at);
        TRY(store_kv_put(txn, SPACE_OUTBOX, network, (struct view){name, sizeof name}, row));
    }
    return store_kv_put_u64(txn, SPACE_HOME, network, text_view("outbox"), serial);
}

static enum status
put_sealed(const struct network *network, struct store_txn *txn, uint64_t turn, json_t *args,
           struct view blob)
{
    json_set_number(args, "queued", engine_now_ms() / 1000);

    const size_t length = json_dumpb(args, NULL, 0, JSON_COMPACT),
                 count = length + 1 + blob.count;
    uint8_t *sealed = xcalloc(1, SEAL_BYTES + count), *plain = sealed + SEAL_BYTES;
    (void)json_dumpb(args, (char *)plain, length, JSON_COMPACT);
    memcpy(plain + length + 1, blob.bytes, blob.count);
    sealed_close(network->ledger_key, key_label, sealed, SEAL_BYTES + count);
    const enum status st = put_rows(txn, text_view(network->name), turn,
                                    (struct view){sealed, SEAL_BYTES + count});
    free(sealed);
    publishing_in(network)->outbox_is_empty = false;
    return st;
}

static enum status
note_decision(const struct network *network, struct store_txn *txn)
{
    return last_decision_put(txn, network->name,
                             (struct last_decision){engine_now_ms() / 1000, LEAF_IN_OUTBOX});
}

enum status
outbox_put(const struct publish_run *run, size_t index)
{
    json_auto_t *args = json_copy(run->call->args);
    json_t *meta = json_array_get(json_object_get(args, "reports"), index);
    if (json_object_get(meta, "merge") != NULL && json_number(meta, "sent") == 0) {
        json_set_number(meta, "sent", engine_now_ms() / 1000);
    }
    if (json_object_get(meta, "merge") != NULL) {
        TRY(note_decision(run->network, run->txn));
    }
    json_object_set_new(args, "reports", json_pack("[O]", meta));
    json_set_flag(args, "takes_new", !run->said[index].only_changes);
    return put_sealed(run->network, run->txn, IN_TURN, args, run->call->blobs[index]);
}

enum status
outbox_put_end(const struct network *network, struct store_txn *txn, const char *owner)
{
    json_auto_t *args = json_pack("{s:s}", "ends", owner);
    return put_sealed(network, txn, IN_TURN, args, text_view(""));
}

enum status
outbox_put_opt_out(const struct network *network, struct store_txn *txn, json_t *request)
{
    json_auto_t *args = json_pack("{s:O}", "opt_out", request);
    TRY(note_decision(network, txn));
    return put_sealed(network, txn, 0, args, text_view(""));
}

void
outbox_close(struct queued_report *report)
{
    json_decref(report->call.args);
    free(report->bytes);
}

enum status
outbox_next(const struct network *network, struct store_txn *txn, struct queued_report *report)
{
    const struct view serial = {report->serial, OUTBOX_SERIAL_BYTES};
    struct view name, row;
    put_be64(report->serial, get_be64(report->serial) + 1);
    TRY(store_kv_next(txn, SPACE_OUTBOX, text_view(network->name), serial, &name, &row));
    TRY(name.count > OUTBOX_SERIAL_BYTES && row.count > SEAL_BYTES ? STATUS_OK
                                                                   : STATUS_CORRUPT);

    outbox_close(report);
    *report = (struct queued_report){.call = {.blobs = &report->blob, .blob_count = 1}};
    memcpy(report->serial, name.bytes, OUTBOX_SERIAL_BYTES);

    size_t count = 0;
    struct cursor cursor = cursor_under(txn, SPACE_OUTBOX, network->name, serial);
    for (; cursor_next(&cursor); count += cursor.value.count) {
        report->bytes = xrealloc(report->bytes, count + cursor.value.count);
        memcpy(report->bytes + count, cursor.value.bytes, cursor.value.count);
    }

    TRY(cursor.status);
    assert(report->bytes != NULL);

    const uint8_t *plain = report->bytes + SEAL_BYTES;
    if (sealed_open(network->ledger_key, key_label, report->bytes, count)) {
        report->call.args = json_loads((const char *)plain, 0, NULL);
        report->blob = view_from((struct view){plain, count - SEAL_BYTES},
                                 strlen((const char *)plain) + 1);
    }
    return STATUS_OK;
}

enum status
outbox_drop(const struct network *network, struct store_txn *txn,
            const struct queued_report *report)
{
    return store_kv_drop_under(txn, SPACE_OUTBOX, network->name,
                               (struct view){report->serial, OUTBOX_SERIAL_BYTES});
}

/* ---- erasing ---- */

static enum status
is_published(struct network *network, struct store_txn *txn, const char *member,
             const Hr__Report *report, bool *is)
{
    struct rows rows = {0};
    struct publisher publisher;
    TRY(snapshot_publisher(network, member, txn, &publisher));
    const enum status st = standing_rows_of(&publisher, report, &rows);
    *is = rows.count > 0;
    publisher_end(&publisher);
    return st;
}

static enum status
is_to_erase(struct network *network, struct store_txn *txn, const struct call *call,
            const struct quarantine_erasure *erasure, outbox_filter *concerns, bool *is)
{
    const json_t *meta = json_array_get(json_object_get(call->args, "reports"), 0);
    const bool may_be_report = meta != NULL || call->args == NULL;
    *is = may_be_report && json_number(call->args, "queued") < erasure->before_s;
    if (!*is || concerns == NULL || call->args == NULL) {
        return STATUS_OK;
    }

    struct pb_box box;
    bool is_change =
        json_object_get(meta, "merge") != NULL || json_number(meta, "withdraw") != 0;
    enum status st = pb_open(&box, &hr__report__descriptor, publish_packed_report(call, 0),
                             REPORT_BYTES_MAX);
    const Hr__Report *report = box.message;
    if (st == STATUS_OK) {
        const char *issuer = report->institution[0] != '\0'
                                 ? report->institution
                                 : acting_institution(network, acting_member(call));
        *is = strcmp(issuer, acting_institution(network, erasure->member)) == 0 &&
              report->patient != NULL &&
              concerns(erasure->ctx, report->patient, json_object_get(meta, "numbers"));
    }

    if (*is && !is_change && !targets_awaits_start(network)) {
        THEN(st, is_published(network, txn, erasure->member, report, &is_change));
    }

    *is &= !is_change || network->deleted;
    pb_close(&box);
    return st;
}

enum status
outbox_erase(struct engine *engine, struct store_txn *txn,
             const struct quarantine_erasure *erasure, outbox_filter *concerns, uint64_t *count)
{
    for (struct network *network = engine->networks, *end = targets_end(engine); network < end;
         network++) {
        struct queued_report report = {0};
        enum status st = STATUS_OK;
        while (st == STATUS_OK && (st = outbox_next(network, txn, &report)) == STATUS_OK) {
            bool erases;
            st = is_to_erase(network, txn, &report.call, erasure, concerns, &erases);
            *count += erases;
            THEN(st, erases && !erasure->look ? outbox_drop(network, txn, &report) : STATUS_OK);
        }
        outbox_close(&report);
        TRY(none_is_fine(st));
    }
    return STATUS_OK;
}
