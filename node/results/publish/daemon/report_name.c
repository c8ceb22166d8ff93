#include "node/results/publish/daemon/report_name.h"

#include "proto/base.h"
#include "proto/day.h"

#include "node/core/engine/rpc.h"
#include "node/core/ledger/ledger.h"

void
report_name_add(const struct network *network, struct store_txn *txn, const char *member,
                json_t *row)
{
    const uint64_t leaf = (uint64_t)json_number(row, "leaf");
    struct ledger_entry entry;
    struct ledger_row stored;
    struct label label;
    char day[CHARTER_DATE_CHARS];
    const bool is_own =
        (!json_has_text(row, "origin") || json_says(row, "origin", network->pub.origin)) &&
        ledger_entry(txn, network->pub.id, leaf, &entry) == STATUS_OK &&
        strcmp(entry.member, member) == 0;
    const bool is_erased = is_own &&
                           ledger_get(txn, network->pub.id, leaf, &stored) == STATUS_OK &&
                           stored.type == LEDGER_ERASED;
    if (!is_own || is_erased ||
        !label_open(network->ledger_key, &entry.sealed,
                    (struct view){entry.label, entry.label_count}, &label)) {
        return;
    }

    charter_date((int64_t)label.day * DAY_S, day);
    json_object_update_missing_new(
        row, json_pack("{s:s,s:s}", "report_id", label.number, "day", day));
}

static enum status
name_entries(struct rpc *rpc, struct store_txn *txn)
{
    JSON_EACH (leaf, json_object_get(rpc->args, "entries")) {
        json_t *row = json_pack("{s:I}", "leaf", json_integer_value(leaf));
        report_name_add(rpc->network, txn, rpc->member, row);
        TRY(rpc_answer(rpc, row));
    }
    return STATUS_OK;
}

static const struct part_call calls[] = {
    {"report-names", .read = name_entries, .appends_no_entry = true}, {0}};

const struct part engine_report_name_part = {.calls = calls};
