#include "node/results/publish/daemon/contests.h"

#include "node/core/engine/warnings.h"
#include "node/core/ledger/continued.h"
#include "proto/bigend.h"
#include "proto/day.h"
#include "store/kv.h"

enum { TASK_S = 30 * DAY_S, NAME_BYTES = 16, NAMED_MAX = 200 };

enum status
contests_note(const struct network *network, struct store_txn *txn, uint64_t leaf)
{
    uint8_t name[NAME_BYTES];
    put_be64(name, (uint64_t)(engine_now_ms() / 1000));
    put_be64(name + 8, leaf);
    return store_kv_put(txn, SPACE_CONTESTS, text_view(network->name),
                        (struct view){name, sizeof name}, text_view(""));
}

/* Whether an entry is current, or was replaced only by confirmations. */
static bool
is_open(const struct network *network, struct store_txn *txn, uint64_t leaf)
{
    struct ledger_row row;
    return ledger_get(txn, network->pub.id, leaf, &row) == STATUS_OK &&
           ledger_still_stands(txn, network->pub.id, row);
}

void
contests_warn(const struct network *network, struct store_txn *txn, json_t *status)
{
    uint8_t start[8];
    put_be64(start, (uint64_t)(engine_now_ms() / 1000 - TASK_S));
    struct view name = {start, sizeof start}, row;
    json_auto_t *entries = json_array();
    struct warning warning = {WARNING_SOON, "contested", .command = "huren help import",
                              .details = "/todo/reports", .entries = entries};
    size_t count = 0;

    while (store_kv_next(txn, SPACE_CONTESTS, text_view(network->name), name, &name, &row) ==
               STATUS_OK &&
           name.count == NAME_BYTES) {
        const uint64_t leaf = get_be64(name.bytes + 8);
        if (!is_open(network, txn, leaf)) {
            continue;
        }
        if (count++ == 0) {
            warning.since_s = (int64_t)get_be64(name.bytes);
        }
        if (count <= NAMED_MAX) {
            json_array_append_new(entries, json_integer((json_int_t)leaf));
        }
    }

    if (count > 0) {
        warning_raise(status, ENDS_BY_ITSELF, warning,
                      _("Reports have two values, and no time or status tells which is right "
                        "(%zu). Ask the laboratory to send the right value as corrected."),
                      count);
    }
}
