#include "node/results/publish/daemon/unsettled.h"

#include "node/core/engine/warnings.h"
#include "node/results/publish/unsettled.h"
#include "proto/bigend.h"
#include "proto/day.h"
#include "store/kv.h"

enum { TASK_S = 30 * DAY_S, NAMED_MAX = 200 };

static bool
is_current(const struct network *network, struct store_txn *txn, uint64_t leaf)
{
    struct ledger_row row;
    return ledger_get(txn, network->pub.id, leaf, &row) == STATUS_OK && ledger_is_live(&row);
}

void
unsettled_warn(const struct network *network, struct store_txn *txn, json_t *status)
{
    const int64_t now_s = engine_now_ms() / 1000;
    uint8_t start[9] = {UNSETTLED_PREFIX};
    put_be64(start + 1, (uint64_t)(now_s - TASK_S));
    struct view name = {start, sizeof start}, row;
    json_auto_t *entries = json_array();
    struct warning warning = {WARNING_SOON, "unsettled", .command = "huren help quarantine",
                              .details = "/todo/reports", .entries = entries};
    size_t count = 0;

    while (store_kv_next(txn, SPACE_CONTESTS, text_view(network->name), name, &name, &row) ==
               STATUS_OK &&
           name.count == UNSETTLED_NAME_BYTES) {
        const int64_t due_s = (int64_t)get_be64(name.bytes + 1);
        const uint64_t leaf = get_be64(name.bytes + 9);
        if (due_s > now_s || !is_current(network, txn, leaf)) {
            continue;
        }
        if (count++ == 0) {
            warning.since_s = due_s;
        }
        if (count <= NAMED_MAX) {
            json_array_append_new(entries, json_integer((json_int_t)leaf));
        }
    }

    if (count > 0) {
        warning_raise(status, ENDS_BY_ITSELF, warning,
                      _("Other hospitals are warned that reports may be another patient's, or "
                        "are being corrected (%zu). Ask the laboratory to withdraw the wrong "
                        "ones, and to send the right ones again as corrected."),
                      count);
    }
}
